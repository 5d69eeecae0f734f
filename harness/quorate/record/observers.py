"""What each observer watches, and how closely. Observers keep to it, and the judge checks it."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from quorate.record.boots import AGENT
from quorate.record.events import (
    Access,
    HostLoad,
    IcmpSample,
    NodeSample,
    PowerChange,
    Read,
    ReadHeld,
    Watching,
    Write,
)
from quorate.record.events.client import ServiceRead, Terms
from quorate.record.journal_lines import joins, memberships
from quorate.record.power import STARTED, Stretch, away, losses_of_power, off, suspended
from quorate.record.timeline import Record

JOINING_S = 15.0
"""Time after the first membership of a boot in which no agent is required. The agent is started
over SSH and was seen 8 s after the membership."""
BOOTING_S = 120.0
"""Time after power-on in which no agent is required, if the boot shows no membership. Until then
the node runs nothing of the cluster."""
SHUTDOWN_S = 6.0
"""Time before a node that shuts down is off in which no agent is required. systemd has ended all
processes by then. An emulated node was off 3 s later."""


@dataclass(frozen=True)
class Watched:
    """A part that an observer watches, with its observations and the periods that do not count."""

    name: str
    seen_s: Sequence[float]
    exempt: Sequence[Stretch] = ()
    held_s: Sequence[float] = ()
    """Moments at which the observer held a request back. They count for its rate."""
    limits: Watching | None = None
    """Those of a part with a pace of its own, instead of the observer's."""


@dataclass(frozen=True)
class Scope:
    """What an observer watches. A test needs each one that its target can offer."""

    name: str
    limits: Watching
    """A longer gap, or a lower rate, makes the test invalid."""
    parts: Callable[[Record], Iterator[Watched]] = lambda _: iter(())
    """Yields its parts. There is none if it only reads at the end."""
    access: Access | None = None
    """Of what it would miss an outage in a gap."""


def terms_of(record: Record, service: str) -> Terms:
    """Return the terms of the client of `service`, such as its patience; or the defaults."""
    return record.opened.services.get(service) or Terms()


def _client_limits(record: Record, service: str) -> Watching | None:
    """Return the limits for the client of `service`, which waits for each answer; or None."""
    terms = record.opened.services.get(service)
    return Watching(longest_hole_s=WRITES.limits.longest_hole_s * terms.patience) if terms else None


def _watched_reads(record: Record) -> Iterator[Watched]:
    """Yield each guest and each service, with the times of the reads sent to it."""
    for guest in record.opened.guests:
        held_s = [read.at_s for read in record.of(ReadHeld) if read.guest == guest]
        asked_s = [read.at_s for read in record.of(Read) if read.guest == guest]
        yield Watched(guest, asked_s, held_s=held_s)
    for service in record.opened.services:
        asked_s = [read.at_s for read in record.of(ServiceRead) if read.service == service]
        yield Watched(service, asked_s, limits=_client_limits(record, service))


def pinged(record: Record) -> list[str]:
    """Return the guests that get pings. The firewall of the user's own VM may drop them."""
    with_own_image = {name for name, guest in record.topology.guests.items() if guest.image}
    return [name for name in record.opened.guests if name not in with_own_image]


def _watched_pings(record: Record) -> Iterator[Watched]:
    """Yield each guest that gets pings, with their times."""
    for guest in pinged(record):
        yield Watched(guest, [ping.at_s for ping in record.of(IcmpSample) if ping.guest == guest])


def _watched_writes(record: Record) -> Iterator[Watched]:
    """Yield each store, with the times of the writes sent to it."""
    for store in record.opened.stores:
        sent_s = [write.at_s for write in record.of(Write) if write.store == store]
        yield Watched(store, sent_s, limits=_client_limits(record, store))


def _watched_loads(record: Record) -> Iterator[Watched]:
    """Yield each node, with the times at which its load on the host was measured."""
    for node in record.opened.nodes:
        loads = [
            load.at_s
            for load in record.of(HostLoad)
            if node in load.waited and node in load.stalled_s
        ]
        yield Watched(node, loads, [*off(record, node), *suspended(record, node)])


def _watched_agents(record: Record) -> Iterator[Watched]:
    """Yield each data node, with the times of its agent's samples, and when none is due."""
    for node in record.opened.data_nodes:
        exempt = [*off(record, node), *suspended(record, node), *away(record, node)]
        exempt += [*booting(record, node), *blinded(record, node), *shutting_down(record, node)]
        samples = [sample.at_s for sample in record.of(NodeSample) if sample.node == node]
        yield Watched(node, samples, exempt)


READS = Scope("http_probe", Watching(longest_hole_s=1, least_hz=10), _watched_reads, "reads")
ECHOES = Scope("icmp_probe", Watching(longest_hole_s=1, least_hz=9), _watched_pings, "reads")
WRITES = Scope("write_workload", Watching(longest_hole_s=4), _watched_writes, "writes")
HOST_LOAD = Scope("host_load", Watching(longest_hole_s=3), _watched_loads)
AGENTS = Scope(AGENT, Watching(longest_hole_s=3), _watched_agents)
JOURNALS = Scope("journals", Watching(longest_hole_s=3))
CONSOLES = Scope("consoles", Watching(longest_hole_s=60))
POWER_LOG = Scope("power_log", Watching(longest_hole_s=60))
FINAL_STATE = Scope("final_state", Watching(longest_hole_s=60))
COPIES = "copies"
"""The part of `FINAL_STATE` that compares disks. Only a hypervisor can offer it."""
OBSERVERS = (
    *(READS, ECHOES, WRITES, HOST_LOAD, AGENTS, JOURNALS, CONSOLES, POWER_LOG, FINAL_STATE),
)


def booting(record: Record, node: str) -> Iterator[Stretch]:
    """Yield the period from each power-on of `node` until an agent is required.

    No agent is required before Pacemaker's controller has joined: it starts nothing until then.
    """
    members_s = [line.at_s for line in memberships(record) if line.node == node]
    joined_s = [line.at_s for line in joins(record) if line.node == node]
    for change in record.of(PowerChange):
        if change.node == node and change.change == STARTED:
            no_later_s = change.at_s + BOOTING_S
            member_s = next((at_s for at_s in members_s if at_s > change.at_s), no_later_s)
            join_s = next((at_s for at_s in joined_s if at_s > change.at_s), change.at_s)
            required_s = max(member_s + JOINING_S, join_s)
            yield Stretch(change.at_s, min(required_s, no_later_s))


def blinded(record: Record, node: str) -> Iterator[Stretch]:
    """Yield the periods in which a fault kept `node` from being observed.

    Each lasts from the fault until the node's next loss of power.
    """
    for fault in record.faults:
        if fault.blinds and node in fault.victims:
            yield Stretch(fault.at_s, _next_loss_s(record, node, fault.at_s, record.end_s))


def shutting_down(record: Record, node: str) -> Iterator[Stretch]:
    """Yield the last seconds of each shutdown of the node that a fault caused."""
    for fault in record.faults:
        if fault.form.get("kind") == "shutdown" and node in fault.victims:
            off_s = _next_loss_s(record, node, fault.at_s, fault.at_s)
            yield Stretch(max(fault.at_s, off_s - SHUTDOWN_S), off_s)


def _next_loss_s(record: Record, node: str, since_s: float, otherwise_s: float) -> float:
    """Return the first loss of power of `node` from `since_s` on, or else `otherwise_s`."""
    losses_s = (loss.from_s for loss in losses_of_power(record, node))
    return next((at_s for at_s in losses_s if at_s >= since_s), otherwise_s)
