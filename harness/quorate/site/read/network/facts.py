"""The lines of collect_network.sh, and the one form into which each program's files are read."""

import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import NamedTuple

from quorate.site.read.running import ENABLED, Running
from quorate.site.read.source import Place
from quorate.site.remedy import Code, Names

VIRTUAL = ("bridge", "vlan", "bond")
OF_GUESTS = re.compile(r"(vnet|tap|vif|macvtap|veth)[\d*]")
"""The ports of VMs and containers, also as a pattern names them."""


class Flaw(NamedTuple):
    """Why a boot does not do something."""

    text: str
    fix: Names = frozendict()
    """The words of the remedy, if it is one command or one line."""
    is_sure: bool = True


class Step(NamedTuple):
    """What a file says that a boot does: it makes the interface `device`, or gives it `port`."""

    place: Place
    device: str
    port: str = ""
    """The port of a VLAN is its parent. One that does not exist is named as its file names it."""
    flaw: Flaw | None = None


class Settings:
    """The values of one file, or of one interface."""

    def __init__(self, name: str, place: Place) -> None:
        self.name, self.place = name, place
        self.pairs: list[tuple[str, str]] = []

    def __contains__(self, key: str) -> bool:
        """Return whether there is a value for `key`."""
        return any(name == key for name, _ in self.pairs)

    def last(self, *keys: str) -> str:
        """Return the last value with one of `keys`, which is the one that counts; or ""."""
        return next((value for key, value in reversed(self.pairs) if key in keys), "")

    def words(self, *keys: str) -> list[str]:
        """Return the words of all values with one of `keys`."""
        return [word for key, value in self.pairs if key in keys for word in value.split()]


class Facts:
    """The network files and the interfaces of one node."""

    def __init__(self, node: Running) -> None:
        self.links, self.place = node.interfaces, node.place("network")
        self._all: dict[str, dict[str, Settings]] = {}
        for place, line in node.lines("network", r"(\w+)\t([^\t]*)\t([^\t]*)\t?(.*)"):
            named = self._all.setdefault(line[1], {})
            named.setdefault(line[2], Settings(line[2], place)).pairs.append((line[3], line[4]))

    def of(self, program: str) -> dict[str, Settings]:
        """Return the files or interfaces of `program`, such as "netplan", by their names."""
        return self._all.get(program, {})

    def _single_fact(self, program: str, name: str) -> str:
        """Return the one-word fact on `name` under `program`, as a unit's state; or ""."""
        return self.of(program)[name].pairs[0][0] if name in self.of(program) else ""

    def kind(self, name: str) -> str:
        """Return the kind of the interface `name`: `card`, one of `VIRTUAL`, `other`, or ""."""
        return self._single_fact("kind", self.real(name))

    def real(self, name: str) -> str:
        """Return the main name of the interface that has the name or alternative name `name`."""
        return self.links[name].name if name in self.links else name

    def cards(self, pattern: str = "*", address: str = "") -> list[str]:
        """Return the non-virtual interfaces that match `pattern`, and the MAC `address` if any."""
        named = (link for name, link in self.links.items() if fnmatchcase(name, pattern))
        names = (link.name for link in named if not address or link.address == address.lower())
        return [name for name in dict.fromkeys(names) if self.kind(name) not in VIRTUAL]

    def starts(self, *units: str) -> bool:
        """Return whether one of the systemd `units` starts at a boot."""
        return any(self._single_fact("unit", unit) in ENABLED for unit in units)

    def unit_flaw(self, *units: str) -> Flaw | None:
        """Return why none of the systemd `units` starts at a boot, or None if one does."""
        if self.starts(*units):
            return None
        for unit in units:
            if (state := self._single_fact("unit", unit)) in (
                "disabled",
                "enabled-runtime",
                "masked",
            ):
                verbs = ("unmask", "enable") if state == "masked" else ("enable",)
                command = " && ".join(f"systemctl {verb} {unit}" for verb in verbs)
                return Flaw(f"{unit} is {state}", {"COMMAND": Code(command)})
        return Flaw(f"it is not known whether {units[0]} starts", is_sure=False)


def with_common_flaw(flaw: Flaw | None, steps: Iterator[Step]) -> Iterator[Step]:
    """Yield `steps`, each with `flaw` in place of its own if `flaw` is not None."""
    yield from (step._replace(flaw=flaw or step.flaw) for step in steps)


def line_flaw(text: str, line: str, file: str) -> Flaw:
    """Return a flaw with `text` whose fix is to write `line` into `file`."""
    return Flaw(text, {"LINE": Code(line), "FILE": file})
