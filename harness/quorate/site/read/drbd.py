"""What DRBD's files mean, in the syntax of 8.3, 8.4 and 9."""

import re
from collections.abc import Iterator, Mapping, Sequence
from copy import copy
from functools import cached_property
from itertools import combinations
from pathlib import PurePath

from quorate.site.read.sections import Directive
from quorate.survival.drbd_handler import script_wait_s

CONNECTIONS = ("connection", "connection-mesh")
OPTIONS_OF_9 = (
    "node-id", "quorum", "on-no-quorum", "quorum-minimum-redundancy", "quorum-lost", "auto-promote",
    "auto-promote-timeout", "on-suspended-primary-outdated", "peer-ack-window", "peer-ack-delay",
    "twopc-timeout", "twopc-retry-timeout", "max-io-depth", "transport", "allow-remote-read", "tls",
    "load-balance-paths", "bitmap", "block-size", "disconnected",
)  # fmt: skip
"""The options and handlers that only DRBD 9 has."""
OPTIONS_OF_8_3 = ("rate", "outdate-peer", "no-disk-flushes", "no-md-flushes", "no-disk-barrier")
"""The options that DRBD 8.4 has renamed."""


class Options:
    """The options in effect for a resource, for one of its hosts, or for a connection."""

    def __init__(
        self, section: Directive, common: Directive, hosts: list[str], *overrides: Directive
    ) -> None:
        self.section, self.common, self.hosts = section, common, hosts
        self.name, self.place = section.value, section.place
        host_sections = [on for on in section.all("on") if {*on.value.split()} & {*hosts}]
        general = [entry for entry in section.entries if entry.name not in ("on", *CONNECTIONS)]
        layers = Directive("", self.place, entries=[common, *general, *host_sections, *overrides])
        self._options = {entry.name: entry for _, entry in layers.walk() if not entry.is_section}

    def __getitem__(self, name: str) -> Directive:
        """Return the option `name` of any section: versions differ in where they want it."""
        return self._options.get(name) or Directive("", self.place)

    def with_values(self, values: Mapping[str, Directive]) -> Options:
        """Return a copy of these options in which `values` take precedence."""
        changed = copy(self)
        changed._options = {**self._options, **values}
        return changed

    def tells(self, name: str) -> bool:
        """Return whether the value of the option `name` is known: stated, or surely the default.

        Without hosts, only a part of a resource was given, and the option may be in the rest.
        """
        return bool(self[name] or self.hosts or self.section["floating"])

    def word(self, name: str) -> str:
        """Return the first word of the option `name`.

        The rest may be a secret, if a `;` is missing.
        """
        return self[name].value.partition(" ")[0]

    def shown(self, name: str) -> str:
        """Return the first word of the option `name`, unless it may be a secret."""
        word = self.word(name)
        return word if re.fullmatch(r"[-/.0-9A-Z_a-z]*", word) else "…"

    def stated(self, name: str) -> str:
        """Return the option `name` for a message, as `r0: protocol A` or `r0: no fencing`."""
        if self[name]:
            return f"{self.name}: {name} {self.shown(name)}"
        unless = "" if self.common else " (no `common` section was given)"
        return f"{self.name}: no {name}{unless}"

    @property
    def two_primaries(self) -> bool:
        """Whether both replicas may be primary."""
        return bool(self["allow-two-primaries"]) and self.word("allow-two-primaries") != "no"

    @property
    def fences(self) -> bool:
        """Whether DRBD calls the fence-peer handler."""
        return self.word("fencing") in ("resource-only", "resource-and-stonith")

    @property
    def protocol(self) -> str:
        """The replication protocol in effect: A, B or C."""
        stated = self.word("protocol").upper()
        return stated if stated in ("A", "B") else "C"

    @property
    def is_asynchronous(self) -> bool:
        """Whether a write is acknowledged before it is on the peer's disk."""
        return self.protocol != "C"

    @property
    def against_protocol(self) -> str:
        """The name of an option that the kernel refuses with the protocol, or "".

        `drbdadm dump` accepts these. See _check_net_options() in DRBD 8.4 and 9.
        """
        refused = {
            "allow-two-primaries": self.two_primaries and self.is_asynchronous,
            "fencing": self.word("fencing") == "resource-and-stonith" and self.protocol == "A",
            "on-congestion": self.word("on-congestion") not in ("", "block")
            and self.tells("protocol")
            and self.protocol != "A",
        }
        return next((name for name, is_refused in refused.items() if is_refused), "")

    @property
    def handler(self) -> Directive:
        """The fence-peer handler."""
        return self["fence-peer"] or self["outdate-peer"]

    @property
    def handler_wait_s(self) -> int:
        """How long crm-fence-peer.sh waits for a fencing; 0 if it is not used."""
        return script_wait_s(self.handler.value) if self.fences else 0


class Drbd(Options):
    """A resource of DRBD, with what it inherits."""

    def __init__(self, section: Directive, common: Directive) -> None:
        hosts = [name for on in section.all("on") for name in on.value.split()]
        super().__init__(section, common, hosts)

    def all(self, *names: str) -> list[Directive]:
        """Return the options with one of `names`, of all hosts, volumes and connections."""
        entries = (entry for part in (self.common, self.section) for _, entry in part.walk())
        return [entry for entry in entries if entry.name in names and not entry.is_section]

    @cached_property
    def on(self) -> dict[str, Options]:
        """The options in effect on each host, by its name."""
        return {host: Options(self.section, self.common, [host]) for host in self.hosts}

    @cached_property
    def connections(self) -> list[Options]:
        """The options of each connected pair of hosts. Without a section for that, all are."""
        connections = []
        for section in self.section.all(*CONNECTIONS):
            host_entries = [entry for _, entry in section.walk() if entry.name == "host"]
            ends = [entry.value.partition(" ")[0] for entry in host_entries]
            hosts = dict.fromkeys(ends or section["hosts"].value.split() or self.hosts)
            connections += [
                Options(self.section, self.common, list(pair), section)
                for pair in combinations(hosts, 2)
            ]
        all_pairs = combinations(self.hosts, 2)
        return connections or [Options(self.section, self.common, list(pair)) for pair in all_pairs]

    @cached_property
    def diskless(self) -> set[str]:
        """The hosts without a disk: tiebreakers and clients."""
        return {host for host, options in self.on.items() if options.word("disk") == "none"}

    @cached_property
    def has_syntax_of_9(self) -> bool:
        """Whether the resource has an option or a section that DRBD 8 does not know."""
        return any(self[name] for name in OPTIONS_OF_9) or bool(self.section.all(*CONNECTIONS))

    @cached_property
    def has_syntax_of_8_3(self) -> bool:
        """Whether the resource has an option or a section that DRBD 8.4 has replaced."""
        has_syncer = self.section["syncer"] or self.common["syncer"]
        return bool(has_syncer) or any(self[name] for name in OPTIONS_OF_8_3)

    @cached_property
    def is_version_9(self) -> bool:
        """Whether the resource has the syntax of DRBD 9, or calls one of its scripts."""
        hooks = ("fence-peer", "unfence-peer", "after-resync-target")
        return self.has_syntax_of_9 or any(self.word(hook).endswith(".9.sh") for hook in hooks)

    @cached_property
    def devices(self) -> set[str]:
        """The paths of the resource's block devices, such as /dev/drbd0."""
        return devices_in(self.section)


def devices_in(section: Directive) -> set[str]:
    """Return the paths of the block devices that a section names."""
    values = " ".join(entry.value for _, entry in section.walk() if entry.name == "device")
    minors = (f"/dev/drbd{minor}" for minor in re.findall(r"minor (\d+)", values))
    return {*re.findall(r"/dev/drbd\S*", values), *minors}


def resources(files: Sequence[Directive]) -> Iterator[Drbd]:
    """Yield each DRBD resource in `files`, with the `common` section of the nearest folder."""
    commons = [common for file in files for common in file.all("common")]
    for file in files:
        folders = {*PurePath(file.place.file).parents}
        shared_folders = [
            len(folders & {*PurePath(common.place.file).parents}) for common in commons
        ]
        common = commons[shared_folders.index(max(shared_folders))] if commons else file["common"]
        yield from (Drbd(section, common) for section in file.all("resource"))
