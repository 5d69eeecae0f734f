"""The rules of doubts about the evidence: what nobody saw, or what witnesses disagree on."""

from quorate.record.finding import Finding
from quorate.record.rules import promises
from quorate.record.rules.rule import both, doubt, rules_in, says

beginning = doubt("unseen.beginning")(says("the test did not begin: the cluster was not settled"))
end = doubt("unseen.end")(says("the record does not show how the test ended"))
absent = doubt("unseen.observer")(says("{subject} did not take part"))
view = doubt("unseen.view")(says("not observed: the cluster's own view after the fault"))
copies = doubt("unseen.copies")(
    says(
        "the replicas of {subject} differ outside swap: one has missed a write, or the VM has "
        "changed a page while it was written; if that repeats, look for writes below DRBD"
    )
)
restart = doubt("unseen.restart")(
    says(
        "only the nodes' journals can tell whether {subject} needed that long to stop and start; "
        "keep them on each node with `mkdir /var/log/journal && journalctl --flush`"
    )
)
restarts = doubt("unseen.restarts")(
    says("node_agent on {subject} was started {value:.0f} times in one boot")
)
power = doubt("unseen.power")(
    says("the hypervisor was not asked for the power of {subject} at both ends of the test")
)
unsure_clock = doubt("unseen.unsure_clock")(
    says("the clock of {subject} is known to {value:.1f} s only")
)
late_clock = doubt("unseen.late_clock")(
    says("the clock of {subject} was not read at the end: a step would not be seen")
)
step = doubt("unseen.step")(says("the clock of {subject} was stepped by {value:.1f} s in the test"))
old_write = doubt("unseen.old_write")(
    says(
        "{subject}: the last write before the fault was {value:.1f} s old, the limit is {limit:g} s"
    )
)
slow_writes = doubt("unseen.slow_writes")(
    says("{subject}: a write took {value:.1f} s before the fault, the limit is {limit:g} s")
)
unrecorded_writes = doubt("unseen.unrecorded_writes")(
    says("{subject} holds {value:.0f} writes of this test that are not on record")
)
skipped_writes = doubt("unseen.skipped_writes")(
    says("{subject}: {value:.0f} writes before the last one are not on record")
)


@doubt("unseen.few_writes")
def few_writes(f: Finding) -> str:
    """Word the doubt that too few writes were acknowledged before the fault."""
    taken = f"{f.value:.1f} writes a second were acknowledged before the fault"
    return f"{f.subject}: {taken}, {f.limit:g} needed"


@doubt("unseen.hole")
def hole(f: Finding, *, observer: str) -> str:
    """Word the doubt that `observer` saw nothing of a part for too long."""
    when = f"from {f.from_s:.1f} to {f.until_s:.1f} s"
    return f"{observer} saw nothing of {f.subject} {when}, the limit is {f.limit:g} s"


@doubt("unseen.rate")
def rate(f: Finding, *, observer: str) -> str:
    """Word the doubt that `observer` sent too few requests a second."""
    return f"{observer} asked {f.subject} {f.value:.1f} times a second, {f.limit:g} are needed"


@doubt("unseen.blind")
def blind(f: Finding, *, observer: str, reason: str) -> str:
    """Word the doubt that `observer` could not observe a part, for `reason`."""
    return f"{observer}: {f.subject}: {reason}"


@doubt("unseen.return")
def came_back(f: Finding, *, observer: str, victim: str) -> str:
    """Word the doubt that what `observer` has read does not show the return of `victim`."""
    who = "the journal of {} does" if observer == "journals" else "DRBD's events on {} do"
    return f"{who.format(f.subject)} not show that {victim} came back"


@doubt("unseen.lines")
def lines(f: Finding, *, text: str) -> str:
    """Word the doubt that a node's journal has lost lines, as `text` says."""
    return f"the journal of {f.subject} has a hole at {f.from_s:.1f} s: {text}"


@doubt("unseen.journal")
def journal(f: Finding, *, boot: str = "", part: str = "") -> str:
    """Word the doubt that a `part` of a node's journal was not read."""
    which = f", boot {boot[:8]}," if boot else ""
    return f"the journal of {f.subject}{which} was not read {part}".rstrip()


@doubt("unseen.contradiction")
def contradiction(f: Finding, *, guest: str) -> str:
    """Word the doubt that a node's agent and its survey contradict each other on `guest`."""
    about = f"{guest} on {f.subject} at {f.from_s:.1f} s"
    return f"node_agent and survey contradict each other: {about}"


@doubt("unseen.unconfirmed")
def unconfirmed(f: Finding, *, what: str, seen_by: str, missed_by: str) -> str:
    """Word the doubt that the witness `seen_by` saw `what`, and `missed_by` did not."""
    return f"{f.subject}: {what} according to {seen_by}, but not according to {missed_by}"


@doubt("unseen.order")
def order(f: Finding, *, invariant: str) -> str:
    """Word the doubt that the clocks are too unsure to tell whether `invariant` was broken."""
    breach = f"{f.subject} may have broken {invariant} at {f.from_s:.1f} s"
    return f"{breach}: the nodes' clocks are not known well enough to tell"


@doubt("unseen.clock")
def clock(f: Finding, *, boot: str) -> str:
    """Word the doubt that a node's clock was not read in `boot`."""
    return f"the clock of {f.subject}, boot {boot[:8]}, was not read"


@doubt("unseen.backwards")
def backwards(f: Finding, *, at_s: float) -> str:
    """Word the doubt that a node's clock was set back at `at_s`."""
    return f"the clock of {f.subject} was set back at {at_s:.1f} s"


@doubt("unseen.disagreement")
def disagreement(f: Finding, *, nodes: list[str]) -> str:
    """Word the doubt that the clocks of `nodes` disagree."""
    return f"the clocks of {both(nodes)} disagree by {f.value:.1f} s at {f.from_s:.1f} s"


@doubt("unseen.power_change")
def power_change(f: Finding, *, on: bool) -> str:
    """Word the doubt that a node's power has changed without a report."""
    return f"{f.subject} {'has' if on else 'has no'} power, and no change of it was reported"


@doubt("unseen.state")
def state(f: Finding, *, what: str) -> str:
    """Word the doubt that `what` of a node or a guest was not observed."""
    return f"not observed: {what} of {f.subject}"


@doubt("unseen.objective")
def unmeasured(f: Finding, *, rule: str) -> str:
    """Word the doubt that the limit of `rule` was not measured.

    The finding also has that rule's facts.
    """
    return f"{rules_in(promises)[rule].sentence(f.model_copy(update={'rule': rule}))}: not measured"
