"""Two defaults of DRBD that nearly all clusters have, and how a record shows them at work."""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise

from quorate.plan.elements import Volume
from quorate.plan.timers import HANDLER_POLL_S
from quorate.record.boots import life_of
from quorate.record.events import JournalLine
from quorate.record.journal_lines import confirmations, requested
from quorate.record.timeline import Record
from quorate.storage.kind import Absence, Resync, Retry

SLOW_FLOORS_KIB = range(250, 1024)
NOT_OUTDATED = "Refusing to be Primary while peer is not outdated"
TOO_EARLY = f"(?:{NOT_OUTDATED}|Multiple primaries not allowed by config)"
"""DRBD says the first if it misses the peer during the attempt, and else the second."""
LOST = r"conn\( \w+ -> (NetworkFailure|Timeout|BrokenPipe) "
CONNECTED = r"conn\( \w+ -> Connected \)"
PARTED = r"conn\( \w+ -> (NetworkFailure|Timeout|BrokenPipe|ProtocolError|TearDown) "
MET = r"conn\( \w+ -> (WFReportParams|Connected) "
COPIES = r"Began resync as \w+ \(will sync (\d+) KB"
BEGAN = r"Began resync as \w*Sync(?:Source|S) \(will sync (\d+) KB"
ORDER_S = 1.0
"""A line of the kernel can overtake one of the agent on its way into the journal."""


def refusal(reason: str) -> str:
    """Return a pattern for the agent's lines about a promotion that DRBD refuses for `reason`."""
    return (
        r"^drbd\(\S+\): (?:ERROR: (\S+): (Called drbdadm .* primary \1|Exit code 11"
        rf"|Command output:|Command stderr: .*{reason})"
        r"|Command 'drbdsetup\S* primary \d+' terminated with exit code 11)"
    )


def retries(record: Record) -> Iterator[Retry]:
    """Yield each refused promotion that a lower `ping-int` would have spared."""
    if record.topology.timers.drbd_ping_int_s <= 1 or not record.faults:
        return
    pattern = re.compile(refusal(TOO_EARLY))
    errors = [line for line in record.of(JournalLine) if pattern.search(f"{line.who}: {line.text}")]
    for volume in record.topology.volumes.values():
        agents = {
            (line.node, line.who)
            for line in errors
            if line.text.startswith(f"ERROR: {volume.name}: ")
        }
        for agent in sorted(agents):
            yield from _retries_on_node(
                record, volume, [line for line in errors if (line.node, line.who) == agent]
            )


def _retries_on_node(
    record: Record, volume: Volume, errors: Sequence[JournalLine]
) -> Iterator[Retry]:
    """Yield each promotion of `volume` that succeeded after the `errors` of one node's agent."""
    limit_s = record.topology.timers.disconnect_s + HANDLER_POLL_S
    kernel = [line for line in _kernel_lines(record, volume) if line.node == errors[0].node]
    losses_s = [line.at_s for line in kernel if re.search(LOST, line.text)]
    promotions_s = [line.at_s for line in kernel if "role( Secondary -> Primary )" in line.text]
    connections_s = [line.at_s for line in kernel if re.search(CONNECTED, line.text)]
    for before_s, promoted_s in pairwise([record.faults[0].at_s, *promotions_s]):
        lines = [line for line in errors if before_s < line.at_s - ORDER_S <= promoted_s]
        if not any(re.search(TOO_EARLY, line.text) for line in lines):
            continue
        refused = lines[0]
        since_s = max([before_s, *(at_s for at_s in connections_s if at_s < refused.at_s)])
        if any(refused.at_s - limit_s <= lost_s <= promoted_s for lost_s in losses_s):
            is_fenced = _was_fenced(record, volume, since_s, refused)
            yield Retry(volume.name, lines, promoted_s, limit_s, is_fenced)


def _was_fenced(record: Record, volume: Volume, since_s: float, refused: JournalLine) -> bool:
    """Return whether the peer's fencing was confirmed before the first attempt to promote."""
    asked = (
        line.at_s
        for line, resource in requested(record, "promote")
        if (resource, line.node) == (volume.resource, refused.node) and line.at_s > since_s
    )
    attempt_s, peers = min([refused.at_s, *asked]), {*volume.nodes} - {refused.node}
    fenced_s = (line.at_s for line, node in confirmations(record) if node in peers)
    return any(since_s < at_s <= attempt_s for at_s in fenced_s)


def last_resync(record: Record, volume: Volume) -> Resync | None:
    """Return the last resync of a volume as its source has logged it, if it has ended."""
    lines = _kernel_lines(record, volume)
    begun = [(line, int(match[1])) for line in lines if (match := re.search(BEGAN, line.text))]
    if not begun:
        return None
    began, kib = begun[-1]
    for line in lines[lines.index(began) :]:
        if "Resync done" in line.text and life_of(line) == life_of(began):
            return Resync(began.at_s, line.at_s, kib)
    return None


def unsynced_absence(record: Record, volume: Volume) -> Absence | None:
    """Return the last time in which a node had no peer, if no resync has copied anything since."""
    lines = [line for line in _kernel_lines(record, volume) if _is_between_replicas(volume, line)]
    parted = [line for line in lines if re.search(PARTED, line.text)]
    if not parted:
        return None
    later = [line for line in lines if line.at_s >= parted[-1].at_s]
    if any((match := re.search(COPIES, line.text)) and int(match[1]) for line in later):
        return None
    met_s = (line.at_s for line in later if re.search(MET, line.text))
    return Absence(parted[-1].node, parted[-1].at_s, min(met_s, default=record.observed_until_s))


def _is_between_replicas(volume: Volume, line: JournalLine) -> bool:
    """Return whether `line` is about a connection between two data nodes of `volume`.

    DRBD 9 names the peer, which may be a tiebreaker without a disk.
    """
    peer = re.match(r"drbd \S+(?: drbd\d+)?(?: (\S+))?: ", line.text)
    if peer and peer[1] and peer[1] not in volume.nodes:
        return False
    return line.node in volume.nodes


def _kernel_lines(record: Record, volume: Volume) -> list[JournalLine]:
    """Return the kernel's lines about `volume`, from the time when the cluster had settled."""
    prefix = re.compile(rf"drbd {re.escape(volume.name)}[/ :]|block drbd{volume.minor}:")
    lines = (line for line in record.of(JournalLine) if line.at_s >= record.settled_s)
    return [line for line in lines if line.who == "kernel" and prefix.match(line.text)]
