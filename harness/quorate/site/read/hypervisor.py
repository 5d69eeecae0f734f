"""What a node's libvirt can run: the output of `virsh capabilities`, and its answers about CPUs."""

import hashlib
import re
from contextlib import suppress
from functools import cached_property

from lxml import etree

from quorate.site.read import xml
from quorate.site.read.running import Running
from quorate.site.read.source import Unreadable


class Capabilities:
    """What libvirt on one node can run. An answer is None where it is not known."""

    def __init__(self, node: Running) -> None:
        self._node, self._source = node, node.outputs.get("virsh-capabilities")
        self.is_absent = bool(self._source and self._source.text.strip() == "absent")

    @cached_property
    def _root(self) -> xml.Element | None:
        """The XML of `virsh capabilities`, or None if it is missing or damaged."""
        with suppress(Unreadable):
            return xml.parse_all(self._source)[0] if self._source else None
        return None

    def _architectures(self, guest: xml.Guest) -> list[xml.Element]:
        """Return the node's <arch> elements for the architecture of `guest`."""
        if self._root is None:
            return []
        wanted = guest.root.xpath("string(os/type/@arch)") or self._root.findtext("host/cpu/arch")
        return [arch for arch in self._root.iterfind("guest/arch") if arch.get("name") == wanted]

    def runs_type(self, guest: xml.Guest) -> bool | None:
        """Return whether the node has the kind of virtualization of `guest`, such as KVM."""
        offered = {
            domain.get("type")
            for arch in self._architectures(guest)
            for domain in arch.iter("domain")
        }
        return None if self._root is None else guest.root.get("type") in offered

    def has_machine(self, guest: xml.Guest) -> bool | None:
        """Return whether the node has the machine type of `guest`.

        Only the usual emulator is known.
        """
        emulator = guest.root.findtext("devices/emulator") or ""
        for arch in self._architectures(guest):
            usual = ("", "/usr/bin/kvm", *(path.text for path in arch.iter("emulator")))
            if emulator in usual:
                return machine_of(guest) in ("", *(known.text for known in arch.iter("machine")))
        return None

    def cpu_refusal(self, guest: xml.Guest) -> str | None:
        """Return what the node's CPU lacks for `guest`; "" if nothing, None if unknown."""
        question = cpu_question(guest)
        if not question:
            return ""
        answer = self._node.outputs.get(cpu_answer(question))
        if answer and re.search("superset|identical", answer.text):
            return ""
        if not (answer and re.search("incompatible|[Uu]nknown CPU", answer.text)):
            return None
        features = re.search(r"required features: ([\w., -]+)", answer.text)
        return features[1].strip() if features else f"the model {guest.root.findtext('cpu/model')}"

    @property
    def cpu(self) -> set[str]:
        """The model and the further features of the node's own CPU."""
        if self._root is None:
            return set()
        features = {feature.get("name", "") for feature in self._root.iterfind("host/cpu/feature")}
        return {self._root.findtext("host/cpu/model") or "", *features} - {""}


def machine_of(guest: xml.Guest) -> str:
    """Return a guest's machine type, or ""."""
    return str(guest.root.xpath("string(os/type/@machine)"))


def cpu_question(guest: xml.Guest) -> str:
    """Return the <cpu> of `guest` that libvirt compares with the node's at a start, or ""."""
    cpu = guest.root.find("cpu")
    if cpu is None or cpu.get("mode", "custom") != "custom" or not cpu.findtext("model"):
        return ""
    if cpu.get("check", "partial" if guest.root.get("type") == "kvm" else "none") == "none":
        return ""
    question = etree.Element("cpu", mode="custom", match="exact")
    etree.SubElement(question, "model").text = cpu.findtext("model")
    for feature in cpu.iterfind("feature"):
        etree.SubElement(
            question, "feature", {str(key): str(value) for key, value in feature.items()}
        )
    return etree.tostring(question, encoding="unicode")


def cpu_answer(question: str) -> str:
    """Return the name of the collected output that answers the CPU `question`."""
    return f"virsh-cpu-{hashlib.sha256(question.encode()).hexdigest()[:8]}"
