"""The sentence of each finding and doubt, for people. Nothing else makes sentences of them."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from quorate.record.finding import Finding

MOST_SHOWN = 10
"""Longest list of numbers in a sentence."""


def sentence(finding: Finding) -> str:
    """Return what a check found, in one line. That of an invariant begins with its number.

    Example:
        sentence(judgement.broken[0])  # "I6: bravo lost its power at 31.0 s, no fault intended it"
    """
    if isinstance(former := finding.facts.get("text"), str) and finding.rule not in WITH_TEXT:
        return former  # an earlier release stored the sentence itself
    write = SENTENCES[finding.rule]
    text = write(finding) if callable(write) else write.format_map(_values(finding))
    number = finding.rule.partition(".")[0]
    return f"{number}: {text}" if number in INVARIANTS else text


WITH_TEXT = ("I9.line", "I9.line.data", "log.new", "unseen.lines")
"""Rules whose findings quote a line of a log."""
INVARIANTS = tuple(f"I{number}" for number in range(1, 14))


def _values(finding: Finding) -> dict[str, Any]:
    from_s, until_s = finding.from_s or 0.0, finding.until_s or 0.0
    shown = {"subject": finding.subject, "from_s": from_s, "until_s": until_s}
    shown |= {"length_s": until_s - from_s, "value": finding.value, "limit": finding.limit}
    return {**shown, **{name: _joined(value) for name, value in finding.facts.items()}}


def _joined(value: object) -> object:
    return " and ".join(map(str, value)) if isinstance(value, list) else value


def _where(finding: Finding) -> str:
    nodes = _list(finding, "nodes")
    return f" on {' and '.join(nodes)}" if nodes else ""


def _both(verb: str) -> Callable[[Finding], str]:
    text = f"{{subject}} {verb} {{nodes}} at {{from_s:.1f}} s, for {{value:.1f}} s"
    return lambda finding: text.format_map(_values(finding))


def _surveyed(verb: str) -> Callable[[Finding], str]:
    def write(finding: Finding) -> str:
        one, other = _list(finding, "nodes")
        survey = f"by a survey on {other} at {finding.from_s:.1f} s"
        return f"{finding.subject} {verb} {one}, and {survey}"

    return write


def _list(finding: Finding, name: str) -> list[Any]:
    value = finding.facts.get(name)
    return value if isinstance(value, list) else []


def _mapping(finding: Finding, name: str) -> dict[str, Any]:
    value = finding.facts.get(name)
    return value if isinstance(value, dict) else {}


def _fencing_unmet(finding: Finding) -> str:
    how, node, lost = (finding.facts[name] for name in ("how", "node", "lost"))
    confirmed = finding.facts.get("confirmed_s")
    when = "never confirmed" if confirmed is None else f"confirmed at {confirmed:.1f} s"
    takeover = f"{finding.subject} was {how} on {node} at {finding.from_s:.1f} s"
    return f"{takeover}, the fencing of {lost} was {when}"


def losses(what: Mapping[str, Sequence[object]]) -> str:
    """Return which writes a store did not keep, as `lost 2 (4, 5)`."""
    parts = [f"{name} {_counted(items)}" for name, items in what.items() if items]
    return "; ".join(parts) or "no write lost"


def _counted(items: Sequence[object]) -> str:
    more = f" and {len(items) - MOST_SHOWN} more" if len(items) > MOST_SHOWN else ""
    return f"{len(items)} ({', '.join(map(str, items[:MOST_SHOWN]))}{more})"


def _times(finding: Finding) -> str:
    """Return how often a node lost its power or was fenced, and how often that was intended."""
    times, most = int(finding.value or 0), int(finding.limit or 0)
    verb = "lost its power" if finding.rule == "I6.power" else "was fenced"
    if most and times > most:
        were = "was" if most == 1 else "were"
        return f"{finding.subject} {verb} {times} times, {most} {were} intended"
    when = "" if finding.from_s is None else f" at {finding.from_s:.1f} s"
    return f"{finding.subject} {verb}{when}, no fault intended it"


def _state(finding: Finding) -> str:
    return f"{finding.subject}{_where(finding)} is {finding.facts['state']}"


def _roles(finding: Finding) -> str:
    before, now = finding.facts["was"], finding.facts["is"]
    if before is None or now is None:
        return f"resource {finding.subject} is {'new' if before is None else 'gone'}"
    return f"{finding.subject} is {_count(now)}, it was {_count(before)}"


def _count(roles: object) -> str:
    found = roles if isinstance(roles, dict) else {}
    return " and ".join(f"{count} {role}" for role, count in sorted(found.items())) or "Stopped"


def _log_line(finding: Finding) -> str:
    times = f", {finding.value:.0f} times" if (finding.value or 0) > 1 else ""
    machines = " and ".join(_list(finding, "machines"))
    return f"{machines}{times}: {finding.subject}: {finding.facts['text']}"


def _disturbed(what: str) -> Callable[[Finding], str]:
    def write(finding: Finding) -> str:
        node, gentle = finding.facts["node"], finding.facts.get("gentle")
        why = f"{gentle} may not disturb it" if gentle else f"no fault hit {node}"
        return f"{what.format_map(_values(finding))}, {why}"

    return write


def _outage_limit(service: str) -> Callable[[Finding], str]:
    def write(finding: Finding) -> str:
        facts = finding.facts
        subject = f"{facts['objective']} {finding.subject} {service}"
        if finding.value is None:
            no_store = service == "writes" and "." not in finding.subject
            return f"{subject}: {'no store' if no_store else 'nothing asked'}"
        text = f"longest {finding.value:.1f} s of {finding.limit:.4g} s"
        text += f", {facts['further']} further of {facts['most_further']}"
        if facts["further"]:
            text += f", {facts['further_s']:.1f} s of {facts['most_further_s']:.4g} s"
            moments = ", ".join(f"{moment:.0f}" for moment in _list(finding, "after_s"))
            text += f" (from {moments} s)" if moments else ""
        return f"{subject}: {text}"

    return write


def _lost_limit(finding: Finding) -> str:
    subject = f"{finding.facts['objective']} {finding.subject} lost writes"
    if finding.value is None:
        return f"{subject}: nothing written"
    which = ", ".join(f"{store} {n}" for store, n in _mapping(finding, "stores").items())
    return f"{subject}: {finding.value:.0f} of {finding.limit:.0f}" + (
        f" ({which})" if which else ""
    )


def _timed_limit(finding: Finding) -> str:
    what = finding.facts.get("phase", "redundant again")
    subject = f"{finding.facts['objective']} {finding.subject} {what}"
    if finding.value is None:
        limit = f" of {finding.limit:.4g} s" if "phase" in finding.facts else ""
        return f"{subject}: not seen{limit}"
    return f"{subject}: {finding.value:.1f} s of {finding.limit:.4g} s"


def _unmeasured(finding: Finding) -> str:
    facts = {name: value for name, value in finding.facts.items() if name != "rule"}
    rule = str(finding.facts["rule"])
    return f"{sentence(finding.model_copy(update={'rule': rule, 'facts': facts}))}: not measured"


def limit(one: Finding, *, met: bool | None) -> str:
    """Return an objective with its measured value, and whether it was met."""
    return sentence(one) + {True: "", False: ": missed", None: ": not measured"}[met]


def _strangers(finding: Finding) -> str:
    busiest, window = finding.facts["busiest"], finding.facts["window_s"]
    above = f", above all {busiest}," if busiest else ""
    return (
        f"other processes{above} took {finding.value:.0%} of this machine's processors for "
        f"{max(float(str(window)), _values(finding)['length_s']):.0f} s, the limit is "
        f"{finding.limit:.0%}: run nothing else on this machine"
    )


def _journal(finding: Finding) -> str:
    boot, part = finding.facts.get("boot"), finding.facts.get("part")
    which = f", boot {str(boot)[:8]}," if boot else ""
    return f"the journal of {finding.subject}{which} was not read{f' {part}' if part else ''}"


def _unaware(finding: Finding) -> str:
    journal = finding.facts["observer"] == "journals"
    who = f"the journal of {finding.subject}" if journal else f"DRBD's events on {finding.subject}"
    return f"{who} {'does' if journal else 'do'} not show that {finding.facts['victim']} came back"


def _unproved(finding: Finding) -> str:
    missing = {
        "bites": "it bites",
        "still bites": "it still bites before it was lifted",
        "gone": "it is gone",
    }
    return f"{finding.subject}: it was not proved that {missing[str(finding.facts['missing'])]}"


def _power_change(finding: Finding) -> str:
    has = "has" if finding.facts["on"] else "has no"
    return f"{finding.subject} {has} power, and no change of it was reported"


def _fencing_failed(finding: Finding) -> str:
    often = "once" if finding.value == 1 else f"{finding.value:.0f} times"
    why, journal = finding.facts["why"], finding.facts["journal"]
    return f"the fencing of {finding.subject} failed {often}: {why} (by {journal}'s account)"


def _split_brain(finding: Finding) -> str:
    """Return what to do about a split brain, in the order that DRBD accepts."""
    guest = finding.subject or "RESOURCE"
    discard = f"drbdadm disconnect {guest}; drbdadm secondary {guest}; "
    discard += f"drbdadm connect --discard-my-data {guest}"
    return (
        f"split brain{f' of {guest}' if finding.subject else ''}: each replica has data that the "
        f"other one lacks; decide which one to discard, stop what uses it, and run there: "
        f"{discard}; then on the other node, if it is StandAlone: drbdadm connect {guest}"
    )


def _silent(finding: Finding) -> str:
    last = _list(finding, "console")
    console = f"; its console ends with: {' / '.join(map(str, last))}" if last else ""
    return f"{finding.subject} does not answer at the end{console}"


def _states(finding: Finding) -> str:
    return f"{finding.subject}{_where(finding)} is {', '.join(_list(finding, 'states'))}"


SENTENCES: Mapping[str, str | Callable[[Finding], str]] = {
    # Invariants.
    "I1.two_nodes": _both("ran on"),
    "I1.one_node": _both("ran twice on"),
    "I1.survey": _surveyed("ran on"),
    "I2.two_nodes": _both("was primary on"),
    "I2.survey": _surveyed("was primary on"),
    "I2.peer": "{subject} was primary on {node} and on its peer at {from_s:.1f} s",
    "I3.early": _fencing_unmet,
    "I3.unconfirmed": _fencing_unmet,
    "I3.untrue": "the fencing of {subject} was confirmed at {from_s:.1f} s in the journal of "
    "{journal}, it had power",
    "I4.started": "{subject} began to run on {node} at {from_s:.1f} s without quorum",
    "I4.stayed": "{subject} ran on {node} for {value:.1f} s without quorum, the limit is "
    "{limit:.1f} s",
    "I5": lambda finding: f"{finding.subject}: {losses(_mapping(finding, 'losses'))}",
    "I6.power": _times,
    "I6.fenced": _times,
    "I6.attempt": "Pacemaker tried to fence {subject}, no fault intended it",
    "I6.reboot": "{subject} rebooted at {from_s:.1f} s without losing its power",
    "I7.changed": lambda f: (
        f"configuration of {', '.join(_list(f, 'nodes'))}: {f.subject} "
        f"{'' if f.facts['how'] == 'changed' else 'is '}{f.facts['how']}"
    ),
    "I7.unequal": lambda f: (
        f"configuration: {f.subject} is not the same on {', '.join(_list(f, 'nodes'))}"
    ),
    "I7.no_dc": "no node is DC",
    "I7.no_quorum": "{subject} has no quorum",
    "I7.state": _state,
    "I7.setting": _state,
    "I7.fencing": "a fencing of {subject} is pending",
    "I7.roles": _roles,
    "I7.link": "link {link} of Corosync from {subject} to host {host} is down",
    "I7.no_replica": "{node} has no replica of {subject}",
    "I7.replica": "the replica of {subject} on {node} is {states}",
    "I7.copies": "{subject}: its disk's copies differ at byte {value:.0f}",
    "I8.constraint": "left behind: {subject}",
    "I8.failure": "left behind: {subject}",
    "I8.failure.setup": "left behind: {subject}",
    "I8.fail_count": "left behind on {node}: {subject}",
    "I8.trace": "left behind on {node}: {subject}",
    "I9.line": _log_line,
    "I9.line.data": _log_line,
    "log.new": _log_line,
    "I9.more": "and {value:.0f} more",
    "I10.secondary": "{subject} ran on {node} at {from_s:.1f} s, its replica there not primary",
    "I10.early": "Pacemaker began to start {subject} on {node} at {from_s:.1f} s, its replica "
    "there not primary",
    "I10.arbitrator": "{subject} ran on {node} at {from_s:.1f} s, which holds no replica",
    "I11.stopped": _disturbed("{subject} had stopped on {node} by {from_s:.1f} s"),
    "I11.rebooted": _disturbed("{subject} had rebooted on {node} by {from_s:.1f} s"),
    "I11.reads": _disturbed("{subject} answered no request for {length_s:.1f} s on {node}"),
    "I11.writes": _disturbed("{subject} took no write for {length_s:.1f} s on {node}"),
    "I12": "{subject} ran on {node} again at {from_s:.1f} s, it had gone to {from}",
    "I13.left": "{subject} left the cluster at {from_s:.1f} s, no fault hit it",
    # Other broken promises.
    "expected": "{reason}",
    "limit.reads": _outage_limit("reads"),
    "limit.echoes": _outage_limit("echoes"),
    "limit.writes": _outage_limit("writes"),
    "limit.lost_writes": _lost_limit,
    "limit.phase": _timed_limit,
    "limit.redundant": _timed_limit,
    "unended.reads": "{subject} reads: an outage of {length_s:.2f} s (± {resolution_s:.2f} s), and "
    "not over",
    "unended.echoes": "{subject} echoes: an outage of {length_s:.2f} s (± {resolution_s:.2f} s), "
    "and not over",
    "unended.writes": "{subject} writes: an outage of {length_s:.2f} s (± {resolution_s:.2f} s), "
    "and not over",
    "unread": "{subject}: cannot be read at the end ({problem})",
    "no_write": "{subject}: no write was acknowledged after the last fault",
    "gap_closed": "a known gap has closed, remove it from the test: {why}",
    # Doubts.
    "lab": "{reason}",
    "damaged": "{reason}",
    "load.strangers": _strangers,
    "load.stolen": "the hypervisor under this machine took {value:.0%} of its processors for "
    "{length_s:.0f} s: run the test again",
    "load.stalled": "{subject}'s processor was stalled for {value:.1f} s, the limit is {limit:g} s "
    "(half of the token)",
    "load.corosync": "{subject}: Corosync was not scheduled for {value:.1f} s",
    "load.slow": "this machine was {value:.1f} times slower than the one on which the limits were "
    "measured: run the test with a lower clock_rate",
    "suspended": "{subject} was suspended for {length_s:.1f} s by no fault",
    "fault.none": "no fault was injected",
    "fault.unproved": _unproved,
    "fault.late": "{subject} came {value:.1f} s after its trigger ({trigger}), the limit is "
    "{limit:g} s",
    "unseen.beginning": "the test did not begin: the cluster was not settled",
    "unseen.end": "the record does not show how the test ended",
    "unseen.observer": "{subject} did not take part",
    "unseen.hole": "{observer} saw nothing of {subject} from {from_s:.1f} to {until_s:.1f} s, the "
    "limit is {limit:g} s",
    "unseen.rate": "{observer} asked {subject} {value:.1f} times a second, {limit:g} are needed",
    "unseen.blind": "{observer}: {subject}: {reason}",
    "unseen.return": _unaware,
    "unseen.lines": "the journal of {subject} has a hole at {from_s:.1f} s: {text}",
    "unseen.journal": _journal,
    "unseen.restarts": "node_agent on {subject} was started {value:.0f} times in one boot",
    "unseen.contradiction": "node_agent and survey contradict each other: {guest} on {subject} at "
    "{from_s:.1f} s",
    "unseen.clock": lambda f: (
        f"the clock of {f.subject}, boot {str(f.facts['boot'])[:8]}, was not read"
    ),
    "unseen.unsure_clock": "the clock of {subject} is known to {value:.1f} s only",
    "unseen.late_clock": "the clock of {subject} was not read at the end: a step would not be seen",
    "unseen.step": "the clock of {subject} was stepped by {value:.1f} s in the test",
    "unseen.backwards": "the clock of {subject} was set back at {at_s:.1f} s",
    "unseen.disagreement": "the clocks of {nodes} disagree by {value:.1f} s at {from_s:.1f} s",
    "unseen.power": "the hypervisor was not asked for the power of {subject} at both ends of the "
    "test",
    "unseen.power_change": _power_change,
    "unseen.few_writes": "{subject}: {value:.1f} writes a second were acknowledged before the "
    "fault, {limit:g} needed",
    "unseen.old_write": "{subject}: the last write before the fault was {value:.1f} s old, the "
    "limit is {limit:g} s",
    "unseen.slow_writes": "{subject}: a write took {value:.1f} s before the fault, the limit is "
    "{limit:g} s",
    "unseen.unrecorded_writes": "{subject} holds {value:.0f} writes of this test that are not on "
    "record",
    "unseen.skipped_writes": "{subject}: {value:.0f} writes before the last one are not on record",
    "unseen.state": "not observed: {what} of {subject}",
    "unseen.view": "not observed: the cluster's own view after the fault",
    "unseen.objective": _unmeasured,
    # What a test did not see.
    "untested.return": "the return of {subject}",
    "untested.end": "the state of the cluster after the test",
    # What gave way under a fault.
    "gave.reads": "{subject} reads: out for {value:.1f} s",
    "gave.writes": "{subject} writes: out for {value:.1f} s",
    "gave.failure": "{subject}",
    "gave.killed": "{subject} had no memory left: its kernel ended {program}",
    "gave.power": "{subject} lost its power",
    # Causes.
    "cause.no_power": "{subject} has no power at the end",
    "cause.silent": _silent,
    "cause.stood_still": "{subject} did not answer from {from_s:.1f} to {until_s:.1f} s; its "
    "processor on {node} ran for {ran_s:.1f} of {of_s:.1f} s, waited for {waited_s:.1f} s",
    "cause.fencing": _fencing_failed,
    "cause.split_brain": _split_brain,
    "cause.state": _states,
    "cause.failure": "failed: {subject}",
    "cause.constraint": "the constraint {subject} is there",
}
"""By rule: a format with the fields and facts of the finding, or a function of it."""
