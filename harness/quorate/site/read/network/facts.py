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
    """What a file says that a boot does: it makes an interface, or gives it a port."""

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
        return any(own == key for own, _ in self.pairs)

    def last(self, *keys: str) -> str:
        """Return the value that counts, or ""."""
        return next((value for key, value in reversed(self.pairs) if key in keys), "")

    def words(self, *keys: str) -> list[str]:
        """Return the words of all values."""
        return [word for key, value in self.pairs if key in keys for word in value.split()]


class Facts:
    """One node."""

    def __init__(self, own: Running) -> None:
        self.links, self.place = own.interfaces, own.place("network")
        self._all: dict[str, dict[str, Settings]] = {}
        for place, line in own.lines("network", r"(\w+)\t([^\t]*)\t([^\t]*)\t?(.*)"):
            named = self._all.setdefault(line[1], {})
            named.setdefault(line[2], Settings(line[2], place)).pairs.append((line[3], line[4]))

    def of(self, program: str) -> dict[str, Settings]:
        """Return the files or the interfaces of a program, by their names."""
        return self._all.get(program, {})

    def _word(self, program: str, name: str) -> str:
        return self.of(program)[name].pairs[0][0] if name in self.of(program) else ""

    def kind(self, name: str) -> str:
        """Return `card`, one of `VIRTUAL` or `other`; "" if the node has no such interface."""
        return self._word("kind", self.real(name))

    def real(self, name: str) -> str:
        """Return the first name of an interface, for any of its names."""
        return self.links[name].name if name in self.links else name

    def cards(self, pattern: str = "*", address: str = "") -> list[str]:
        """Return the interfaces that have a name, and a hardware address if one is given."""
        named = (one for name, one in self.links.items() if fnmatchcase(name, pattern))
        found = (one.name for one in named if not address or one.address == address.lower())
        return [name for name in dict.fromkeys(found) if self.kind(name) not in VIRTUAL]

    def starts(self, *units: str) -> bool:
        """Return whether one of some units starts at a boot."""
        return any(self._word("unit", unit) in ENABLED for unit in units)

    def unit_flaw(self, *units: str) -> Flaw | None:
        """Return why none of some units starts at a boot."""
        if self.starts(*units):
            return None
        for unit in units:
            if (state := self._word("unit", unit)) in ("disabled", "enabled-runtime", "masked"):
                verbs = ("unmask", "enable") if state == "masked" else ("enable",)
                command = " && ".join(f"systemctl {verb} {unit}" for verb in verbs)
                return Flaw(f"{unit} is {state}", {"COMMAND": Code(command)})
        return Flaw(f"it is not known whether {units[0]} starts", is_sure=False)


def unless(flaw: Flaw | None, steps: Iterator[Step]) -> Iterator[Step]:
    """Yield some steps. Each gets a flaw that they have in common."""
    yield from (step._replace(flaw=flaw or step.flaw) for step in steps)


def line_flaw(text: str, line: str, file: str) -> Flaw:
    """Return a flaw that one line in a file fixes."""
    return Flaw(text, {"LINE": Code(line), "FILE": file})
