"""The rules of what stands beside a verdict: not tested, affected by a fault, known causes."""

from collections.abc import Sequence

from quorate.record.finding import Finding
from quorate.record.rules.rule import placed, rule, says

untested_return = rule("untested.return")(says("the return of {subject}"))
untested_end = rule("untested.end")(says("the state of the cluster after the test"))
unobserved = rule("untested.unobserved")(says("{subject}"))
differing = rule("untested.copies")(
    says(
        "why the replicas of {subject} differ (I7); swap can cause it, and no write was seen missed"
    )
)
unlimited_resync = rule("untested.resync")(
    says("a limit for the resync of {subject}, which was redundant again after {value:.0f} s")
)
reads_out = rule("gave.reads")(says("{subject} reads: out for {value:.1f} s"))
writes_out = rule("gave.writes")(says("{subject} writes: out for {value:.1f} s"))
failed = rule("gave.failure")(says("{subject}"))
lost_power = rule("gave.power")(says("{subject} lost its power"))
no_power = rule("cause.no_power")(says("{subject} has no power at the end"))
failure = rule("cause.failure")(says("failed: {subject}"))
constraint = rule("cause.constraint")(says("the constraint {subject} is there"))


@rule("gave.killed")
def killed(f: Finding, *, program: str) -> str:
    """Word the note that the OOM killer ended `program`."""
    return f"{f.subject} had no memory left: the OOM killer killed {program}"


@rule("cause.silent")
def silent(f: Finding, *, console: Sequence[str] = ()) -> str:
    """Word the note that a guest does not answer at the end, with its `console`'s last lines."""
    last = f"; its console ends with: {' / '.join(console)}" if console else ""
    return f"{f.subject} does not answer at the end{last}"


@rule("cause.stood_still")
def stood_still(f: Finding, *, node: str, ran_s: float, of_s: float, waited_s: float) -> str:
    """Word the note on how much CPU time a guest got on `node` while it did not answer."""
    return (
        f"{f.subject} did not answer from {f.from_s:.1f} to {f.until_s:.1f} s; its CPU on "
        f"{node} ran for {ran_s:.1f} of {of_s:.1f} s, waited for {waited_s:.1f} s"
    )


@rule("cause.fencing")
def fencing(f: Finding, *, why: str, journal: str) -> str:
    """Word the note that the fencing of a node failed, and `why`."""
    often = "once" if f.value == 1 else f"{f.value:.0f} times"
    return f"the fencing of {f.subject} failed {often}: {why} (by {journal}'s account)"


@rule("cause.split_brain")
def split_brain(f: Finding) -> str:
    """Word the note on a split brain, with the commands that end it, in DRBD's order."""
    guest = f.subject or "RESOURCE"
    discard = f"drbdadm disconnect {guest}; drbdadm secondary {guest}; "
    discard += f"drbdadm connect --discard-my-data {guest}"
    return (
        f"split brain{f' of {guest}' if f.subject else ''}: each replica has data that the "
        f"other one lacks; decide which one to discard, stop what uses it, and run there: "
        f"{discard}; then on the other node, if it is StandAlone: drbdadm connect {guest}"
    )


@rule("cause.state")
def state(f: Finding, *, states: list[str], nodes: list[str]) -> str:
    """Word the note that a node or a resource is in `states` at the end."""
    return f"{placed(f.subject, nodes)} is {', '.join(states)}"
