"""The parser of the node agents' lines, which yields events."""

import re
from collections.abc import Callable, Iterator, Mapping
from typing import NamedTuple

from quorate.plan.topology import Topology
from quorate.record.boots import Life
from quorate.record.events import (
    Blind,
    DomainChange,
    GuestLoad,
    NodeLoad,
    NodeSample,
    Qemu,
    ReplicaChange,
    StreamOpened,
)
from quorate.storage.catalogue import STORAGES, storage_of

AgentEvent = NodeSample | GuestLoad | NodeLoad | ReplicaChange | DomainChange | Blind | StreamOpened
LINE = re.compile(r"boot=(?P<boot>\S+) at=(?P<at>\d+\.\d{6}) (?P<fact>.+)")
PROCESS = r"[^\s/@,]+/\d+@\d+\.\d\d"
SAMPLE = re.compile(
    rf"runs=(?P<runs>(?:{PROCESS}(?:,{PROCESS})*)?) open=(?P<open>\S*) primary=(?P<primary>\S*)"
    r"(?: signs=(?P<signs>[\d,]+))?"
    r"(?: served=(?P<served>\S*))?"
    r"(?: free=(?P<free_mib>\d+) waited=(?P<processor_s>[\d.]+)\+(?P<memory_s>[\d.]+)"
    r"\+(?P<disk_s>[\d.]+) calculation=(?P<calculation_ms>[\d.]+))?"
)
SERVED = re.compile(r"(?P<guest>[^\s/,]+)/(?P<pid>\d+):(?P<ran_s>\d+\.\d+)\+(?P<waited_s>\d+\.\d+)")
DOMAIN = re.compile(r"event '(?P<event>[^']+)' for domain '(?P<guest>[^']+)'(?:: (?P<detail>.*))?")
"""A line of `virsh event`: `event 'lifecycle' for domain 'web': Stopped Destroyed`."""
STREAMS = {**{storage.name: storage.name for storage in STORAGES.values()}, "domain": "libvirt"}
"""The program behind each of the agent's streams."""


class Line(NamedTuple):
    """A line of an agent, with the time of its node's clock."""

    boot: str
    epoch_s: float
    fact: str


def parse(text: str) -> Line | None:
    """Return boot id, time and fact of the agent's line `text`; None if it was cut short."""
    match = LINE.fullmatch(text.strip())
    return Line(match["boot"], float(match["at"]), match["fact"]) if match else None


def events(
    fact: str,
    life: Life,
    at_s: float,
    *,
    topology: Topology,
    monotonic: Callable[[float], float],
) -> Iterator[AgentEvent]:
    """Yield the events in the `fact` of an agent's line; none if the line was cut short.

    Domains and volumes get the names of their guests. `monotonic` converts the node's
    seconds since the epoch to monotonic seconds of this machine.
    """
    storage, names = storage_of(topology), topology.by_domain
    kind, _, text = fact.partition("=")
    if sample := SAMPLE.fullmatch(fact):
        yield NodeSample(
            at_s=at_s,
            **life._asdict(),
            runs=_parse_processes(sample["runs"], names, monotonic),
            open=_guests(sample["open"], topology),
            primary=_guests(sample["primary"], topology),
            signs=_parse_signs(sample["signs"] or "", topology),
        )
        yield from _parse_guest_loads(sample["served"] or "", names, life, at_s)
        if sample["free_mib"]:
            yield _node_load(sample, life, at_s)
    elif kind == storage.name and storage.read_change:
        if changed := storage.read_change(text, life, at_s):
            guests = [name for name, disk in topology.disks.items() if disk.name == changed.guest]
            for name in guests or [changed.guest]:
                yield changed.model_copy(update={"guest": name})
    elif kind == "domain" and (change := DOMAIN.fullmatch(text)):
        yield DomainChange(
            at_s=at_s,
            **life._asdict(),
            guest=names.get(change["guest"], change["guest"]),
            event=change["event"],
            detail=change["detail"] or "",
        )
    elif kind == "ended" and text in STREAMS:
        reason = f"the stream of {text} events has ended"
        yield Blind(at_s=at_s, observer=STREAMS[text], part=life.node, reason=reason)
    elif kind == "opened" and text in STREAMS:
        yield StreamOpened(at_s=at_s, **life._asdict(), stream=STREAMS[text])


def signs_of(topology: Topology) -> list[tuple[str, str]]:
    """Return each guest with each of its signs, in the order in which the agent numbers them."""
    return [(name, sign) for name, guest in topology.guests.items() for sign in guest.signs]


def _parse_signs(numbers: str, topology: Topology) -> tuple[tuple[str, str], ...]:
    """Return the guest and the sign for each of an agent's `numbers`, such as `0,2`."""
    reported = numbers.split(",")
    return tuple(pair for number, pair in enumerate(signs_of(topology)) if str(number) in reported)


def _parse_guest_loads(
    served: str, names: Mapping[str, str], life: Life, at_s: float
) -> Iterator[GuestLoad]:
    """Parse `web/1234:6.279+5.748,...`: run time and wait, in seconds, of each process."""
    for load in SERVED.finditer(served):
        yield GuestLoad(
            at_s=at_s,
            **life._asdict(),
            guest=names.get(load["guest"], load["guest"]),
            pid=int(load["pid"]),
            ran_s=float(load["ran_s"]),
            waited_s=float(load["waited_s"]),
        )


def _node_load(sample: re.Match[str], life: Life, at_s: float) -> NodeLoad:
    """Return the load that an agent's `sample` line reports, as an event."""
    return NodeLoad(
        at_s=at_s,
        **life._asdict(),
        free_mib=int(sample["free_mib"]),
        processor_s=float(sample["processor_s"]),
        memory_s=float(sample["memory_s"]),
        disk_s=float(sample["disk_s"]),
        calculation_ms=float(sample["calculation_ms"]),
    )


def _parse_processes(
    runs: str, names: Mapping[str, str], monotonic: Callable[[float], float]
) -> tuple[Qemu, ...]:
    """Parse `web/1234@1795386596.47,...`. The same guest may be listed twice."""
    processes = []
    for text in filter(None, runs.split(",")):
        domain, pid, began = re.split("[/@]", text)
        guest = names.get(domain, domain)
        processes.append(Qemu(guest=guest, pid=int(pid), began_s=monotonic(float(began))))
    return tuple(sorted(processes, key=lambda process: (process.guest, process.pid)))


def _guests(minors: str, topology: Topology) -> tuple[str, ...]:
    """Return the guests of these minor numbers. One that is not in the topology is named by it."""
    numbers = {minor for minor in minors.split(",") if minor}
    known = {name: str(v.minor) for name, v in topology.disks.items() if str(v.minor) in numbers}
    return tuple(sorted([*known, *(f"drbd{minor}" for minor in numbers - {*known.values()})]))
