"""What DRBD's files mean, in the syntax of 8.3, 8.4 and 9."""

import re
from collections.abc import Iterator, Sequence
from functools import cached_property
from pathlib import PurePath

from quorate.site.read.sections import Entry


class Drbd:
    """A resource of DRBD, with what it inherits."""

    def __init__(self, section: Entry, common: Entry) -> None:
        self.section, self.common = section, common
        self.name, self.place = section.value, section.place
        self.hosts = [name for on in section.all("on") for name in on.value.split()]
        found = (entry for part in (common, section) for _, entry in part.walk())
        self._options = Entry("options", self.place, entries=[e for e in found if not e.is_section])

    def __getitem__(self, name: str) -> Entry:
        """Return an option of any section: versions differ in where they want it."""
        return self._options[name]

    def all(self, *names: str) -> list[Entry]:
        """Return the options of these names, of all hosts and volumes."""
        return self._options.all(*names)

    def stated(self, name: str) -> str:
        """Return an option in words, also if it is not there."""
        unless = "" if self.common else " (no `common` section was given)"
        return f"{self.name}: {self[name] or f'no {name}{unless}'}"

    @property
    def two_primaries(self) -> bool:
        """Whether both replicas may be primary."""
        option = self["allow-two-primaries"]
        return bool(option) and option.value != "no"

    @cached_property
    def devices(self) -> set[str]:
        """The paths of its block devices."""
        values = " ".join(entry.value for entry in self.all("device"))
        minors = (f"/dev/drbd{minor}" for minor in re.findall(r"minor (\d+)", values))
        return {*re.findall(r"/\S+", values), *minors}


def resources(files: Sequence[Entry]) -> Iterator[Drbd]:
    """Yield all resources. With files of several nodes, each takes the nearest `common`."""
    commons = [common for file in files for common in file.all("common")]
    for file in files:
        folders = {*PurePath(file.place.file).parents}
        near = [len(folders & {*PurePath(common.place.file).parents}) for common in commons]
        common = commons[near.index(max(near))] if commons else file["common"]
        yield from (Drbd(section, common) for section in file.all("resource"))
