"""The rules of I1 to I6: one copy, fencing, quorum, no lost write."""

from collections.abc import Mapping, Sequence

from quorate.record.finding import Finding
from quorate.record.rules.promises import with_restart
from quorate.record.rules.rule import DELIBERATE, TIMING, By, both, rule, says

MOST_SHOWN = 10
"""Longest list of numbers in a sentence."""


@rule("I1.two_nodes")
def ran_on_two(f: Finding, *, nodes: list[str], sign: str = "") -> str:
    """Word the finding that a guest ran on two `nodes` at once."""
    ran = f"had its {sign}" if sign else "ran"
    return f"{f.subject} {ran} on {both(nodes)} at {f.from_s:.1f} s, for {f.value:.1f} s"


@rule("I1.one_node")
def ran_twice(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that one node had two processes of a guest."""
    return f"{f.subject} ran twice on {both(nodes)} at {f.from_s:.1f} s, for {f.value:.1f} s"


@rule("I1.survey")
def ran_by_survey(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that a guest ran on one of `nodes`, while a survey saw it on the other."""
    return f"{f.subject} ran on {nodes[0]}, and by a survey on {nodes[1]} at {f.from_s:.1f} s"


@rule("I1.reported")
def ran_by_pacemaker(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that Pacemaker reports a guest as running on several `nodes`."""
    return f"{f.subject} ran on {both(nodes)} at {f.from_s:.1f} s, as Pacemaker reports"


@rule("I2.reported")
def primary_by_pacemaker(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that Pacemaker reports a replica as primary on several `nodes`."""
    return f"{f.subject} was primary on {both(nodes)} at {f.from_s:.1f} s, as Pacemaker reports"


@rule("I2.two_nodes")
def primary_on_two(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that a replica was primary on two `nodes` at once."""
    return f"{f.subject} was primary on {both(nodes)} at {f.from_s:.1f} s, for {f.value:.1f} s"


@rule("I2.survey")
def primary_by_survey(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that a replica was primary on both `nodes`, on one of them by a survey."""
    first, second = nodes
    return f"{f.subject} was primary on {first}, and by a survey on {second} at {f.from_s:.1f} s"


@rule("I2.peer")
def primary_by_peer(f: Finding, *, node: str) -> str:
    """Word the finding that the replica on `node` saw both itself and its peer as primary."""
    return f"{f.subject} was primary on {node} and on its peer at {f.from_s:.1f} s"


@rule("I2.apart")
def primaries_apart(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that two primaries on `nodes` could write without replication."""
    when = f"at {f.from_s:.1f} s, for {f.value:.1f} s"
    return f"{f.subject} was writable on {both(nodes)} without replication {when}"


@rule("I3.early", DELIBERATE)
def early(f: Finding, *, how: str, node: str, lost: str, confirmed_s: float | None = None) -> str:
    """Word the finding that `node` took a guest over before `lost` was known to be fenced."""
    when = "never confirmed" if confirmed_s is None else f"confirmed at {confirmed_s:.1f} s"
    return f"{f.subject} was {how} on {node} at {f.from_s:.1f} s, the fencing of {lost} was {when}"


unconfirmed = rule("I3.unconfirmed", DELIBERATE)(early.write)


@rule("I3.untrue", TIMING, period="lasted")
def untrue(f: Finding, *, journal: str) -> str:
    """Word the finding that a fencing was confirmed though the node still had power."""
    confirmed = f"was confirmed at {f.from_s:.1f} s in the journal of {journal}"
    return f"the fencing of {f.subject} {confirmed}, it had power"


@rule("I4.started", TIMING)
def started(f: Finding, *, node: str) -> str:
    """Word the finding that a guest started on `node` without quorum."""
    return f"{f.subject} began to run on {node} at {f.from_s:.1f} s without quorum"


@rule("I4.stayed", DELIBERATE | By.LOAD, period="lasted")  # no failover happens without quorum
def stayed(f: Finding, *, node: str, restart_s: float = 0.0) -> str:
    """Word the finding that a guest ran too long on `node` without quorum."""
    ran = f"{f.subject} ran on {node} for {f.value:.1f} s"
    return f"{ran} without quorum, the limit is {f.limit:.1f} s{with_restart(restart_s)}"


@rule("I4.partitions")
def two_quorums(f: Finding, *, nodes: list[str]) -> str:
    """Word the finding that the partitions of two `nodes` both had quorum."""
    when = f"at {f.from_s:.1f} s, for {f.value:.1f} s"
    return f"two partitions had quorum {when}: that of {' and that of '.join(nodes)}"


@rule("I5")
def lost(f: Finding, *, losses: dict[str, list[int | str]]) -> str:
    """Word the finding that a store has not kept the acknowledged writes in `losses`."""
    return f"{f.subject}: {not_kept(losses)}"


def not_kept(what: Mapping[str, Sequence[object]]) -> str:
    """Return which writes a store did not keep, as `lost 2 (4, 5)`."""
    parts = [f"{name} {_count_and_list(numbers)}" for name, numbers in what.items() if numbers]
    return "; ".join(parts) or "no write lost"


def _count_and_list(numbers: Sequence[object]) -> str:
    """Return the count of `numbers` and the first of them, as `2 (4, 5)`."""
    more = f" and {len(numbers) - MOST_SHOWN} more" if len(numbers) > MOST_SHOWN else ""
    return f"{len(numbers)} ({', '.join(map(str, numbers[:MOST_SHOWN]))}{more})"


@rule("I6.power", TIMING)
def lost_power(f: Finding) -> str:
    """Word the finding that a node lost its power though no fault intended that."""
    return f"{f.subject} lost its power{_unintended_clause(f)}"


@rule("I6.fenced", TIMING)
def fenced(f: Finding) -> str:
    """Word the finding that a node was fenced though no fault intended that."""
    return f"{f.subject} was fenced{_unintended_clause(f)}"


def _unintended_clause(f: Finding) -> str:
    """Return the end of a sentence on an unintended loss of a node: when, or how often."""
    times, most = int(f.value or 0), int(f.limit or 0)
    if most and times > most:
        return f" {times} times, {most} {'was' if most == 1 else 'were'} intended"
    when = "" if f.from_s is None else f" at {f.from_s:.1f} s"
    return f"{when}, no fault intended it"


unasked = rule("I6.unasked", DELIBERATE)(
    says("{subject} lost its power at {from_s:.1f} s, and nobody had asked for its fencing")
)
attempt = rule("I6.attempt", TIMING)(
    says("Pacemaker tried to fence {subject}, no fault intended it")
)
reboot = rule("I6.reboot", TIMING)(
    says("{subject} rebooted at {from_s:.1f} s without losing its power")
)
