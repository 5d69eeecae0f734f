"""The options that DRBD has loaded: the output of `drbdsetup show --show-defaults`."""

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

from quorate.site.read import sections
from quorate.site.read.sections import Directive
from quorate.site.read.source import Source, Unreadable

UNITS = {"": 1, "s": 512, "k": 2**10, "m": 2**20, "g": 2**30}
AMOUNT = re.compile(r"(\d{1,18})([skmg]?)")


class Loaded(NamedTuple):
    """An option of a resource, of one of its volumes or of one of its connections."""

    entry: Directive
    is_default: bool

    def equals(self, written: str) -> bool:
        """Return whether the value `written` in a file means the same as the loaded one.

        A bare number has the option's unit.
        """
        loaded, written = self.entry.value.lower(), written.lower() or "yes"
        loaded_amount, written_amount = AMOUNT.fullmatch(loaded), AMOUNT.fullmatch(written)
        if loaded_amount and written_amount:
            return (
                int(loaded_amount[1]) * UNITS[loaded_amount[2]]
                == int(written_amount[1]) * UNITS[written_amount[2] or loaded_amount[2]]
            )
        return loaded == written


class LoadedResource(NamedTuple):
    """A resource in the kernel."""

    options: dict[str, list[Loaded]]
    disks: list[Directive]
    addresses: list[Directive]


def resources(source: Source) -> dict[str, LoadedResource]:
    """Return each resource in the output `source`, by its name."""
    lines = source.text.split("\n")
    with suppress(Unreadable):
        shown = sections.parse(source, []).all("resource")
        return {section.value: _loaded_resource(section, lines) for section in shown}
    return {}


def _loaded_resource(section: Directive, lines: list[str]) -> LoadedResource:
    """Return the options, disks and addresses in `section`. `lines` are those of the output."""
    resource = LoadedResource({}, [], [])
    for within, entry in _settings(section):
        if within in ("options", "net", "disk") and not entry.name.startswith("_"):
            is_default = bool(re.search(r"; *#.*\bdefault$", lines[entry.place.line - 1].rstrip()))
            resource.options.setdefault(entry.name, []).append(Loaded(entry, is_default))
        elif entry.name == "disk" and entry.value.startswith("/"):
            resource.disks.append(entry)
        elif entry.value.startswith("ipv4 "):
            resource.addresses.append(entry)
    return resource


def _settings(section: Directive) -> Iterator[tuple[str, Directive]]:
    """Yield each option at any depth of `section`, after the name of the section that holds it."""
    for entry in section.entries:
        if entry.is_section:
            yield from _settings(entry)
        else:
            yield section.name, entry
