"""XML files: the CIB, and libvirt's definition of a guest."""

import re

from lxml import etree

from quorate.site.read.source import Place, Source, Unreadable
from quorate.survival import guest_memory

Element = etree._Element
FROM_FILE = "quorate-file"
"""The attribute that names an element's file, where a CIB is joined from several."""


def parse_all(source: Source) -> list[Element]:
    """Return the top elements of `source`, at least one. No entity or other file is read.

    Raises:
        Unreadable: it is damaged.
    """
    prolog = r"^[^<]+|<\?xml[^>]*>|<!DOCTYPE[^[>]*>"
    text = re.sub(prolog, lambda match: "\n" * match[0].count("\n"), source.text)
    if "<!ENTITY" in text:
        raise Unreadable("it defines entities; save it again with cibadmin or virsh")
    parser = etree.XMLParser(resolve_entities=False, remove_comments=True, remove_pis=True)
    try:
        tops = etree.fromstring(f"<all>{text[: text.rfind('>') + 1]}</all>".encode(), parser)
    except etree.XMLSyntaxError as error:  # its message may quote a part of a password
        raise Unreadable(
            f"XML is damaged or cut off in line {error.lineno}; save it again"
        ) from None
    if not len(tops):
        raise Unreadable("the XML is cut off; save it again")
    elements = list(tops)
    for top in elements:
        top.tail = None
        tops.remove(top)
    return elements


def place_of(file: str, element: Element) -> Place:
    """Return the place of `element`: its line in `file`, or in the file that it came from."""
    return Place(element.get(FROM_FILE, file), getattr(element, "sourceline", None) or 1)


class Guest:
    """libvirt's definition of a VM, with its name, disks and networks."""

    def __init__(self, source: Source) -> None:
        self.root, self.file = parse_all(source)[0], source.name
        self.name, self.place = self.root.findtext("name") or "", self.at(self.root)
        self.disks: dict[str, Place] = {}
        for disk in self.root.iterfind("devices/disk"):
            if disk.get("device", "disk") == "disk":
                for backing in disk.iterfind("source"):
                    self.disks[backing.get("dev") or backing.get("file") or ""] = self.at(backing)
        sources = self.root.iterfind("devices/interface/source")
        self.networks = [
            interface.get("network") or interface.get("bridge") or "" for interface in sources
        ]

    def at(self, element: Element) -> Place:
        """Return the file and line of `element`."""
        return place_of(self.file, element)

    @property
    def memory_mib(self) -> int:
        """The memory at which its balloon holds the VM; 0 if the file does not say."""
        return guest_memory.taken_mib(self.root)

    @property
    def maximum_mib(self) -> int:
        """The memory that the VM boots with; 0 if the file does not say."""
        return guest_memory.boot_mib(self.root)
