"""A failure as one statement: what clients suffered, where the recovery stopped, why, the fix."""

import re
from collections.abc import Iterator
from contextlib import suppress
from itertools import chain, islice
from pathlib import Path

from quorate.errors import one_line
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.measures.spans import running
from quorate.judge.measures.write_loss import Losses, guest_of
from quorate.judge.recovery import Recovery, Step, recovery
from quorate.judge.scheduling import Scheduler
from quorate.record.finding import Finding
from quorate.record.timeline import Damaged, Record, read
from quorate.report.complaints import complaints, hint, last_words
from quorate.report.limits import STEPS, missed
from quorate.report.suspects import Cause, forbidding, mistakes
from quorate.report.verdicts import told
from quorate.runs.statement import Statement, read_statement
from quorate.runs.store import TIMELINE
from quorate.storage.catalogue import promoted

GRAVEST = (
    "I5 I1 I2 I7.copies I6 I3 I4 I10 I13 assertion unended.reads expected I11 I12 "
    "limit.reads limit.writes limit"
)
"""The order in which broken promises lead a statement. The later ones often follow from it."""
WAITED = re.compile(r"not in (\d+) s: ([^;]*)(?:; missing: ([^;]*))?")
IMPOSSIBLE = re.compile(r"; it has become impossible: (.*?); last seen: ")
STOPPED: dict[Step, str] = {
    "detection": "the cluster did not react to the failure on {node}",
    "fencing": "the failure of {node} was detected, but it was not fenced",
    "stop": "{guest} could not be stopped on {node}",
    "promotion": "{node} was not promoted",
    "start": "{node} was promoted, but {guest} did not start there",
    "answer": "{guest} was started on {node}, but does not answer",
}


def statement_of(test: Path, judged: Judgement) -> Statement | None:
    """Return the statement of a failed test. That of an earlier release is made from its folder."""
    if judged.verdict is not Verdict.FAIL or not judged.broken:
        return None
    if stored := read_statement(test):
        return stored
    if not judged.reads:  # nobody observed it, so pytest has said all
        return None
    with suppress(Damaged, OSError):
        return state(judged, read(test / TIMELINE), test)
    return Statement(what=_broken(judged, min(judged.broken, key=_rank)))


def state(
    judged: Judgement, record: Record, test: Path, schedule: Scheduler | None = None
) -> Statement:
    """Make the statement of a failed test. `test` is the folder with its evidence."""
    lead = min(judged.broken, key=_rank)
    if lead.is_of("unended.reads") and (at := recovery(record, lead.subject, lead.from_s or 0)):
        what = [*_still_out(judged), _stopped(record, at)]
        placed = at.step not in ("promotion", "start")
        asked = () if placed else forbidding(test, record.topology.guests[at.guest], schedule)
        said = chain(complaints(record, at), asked, last_words(record, at))
    elif slow := _slow_step(judged, record, lead):
        at, what = slow[0], [_broken(judged, lead), slow[1]]
        said = chain(complaints(record, at))
    else:
        at, said = None, chain()
        what = [_broken(judged, lead), *_suffered(judged, lead)]
    topic = at.step if at else re.sub(r"^(I\d+)\..*", r"\1", lead.rule)
    if topic == "fencing" and lead.is_of("limit"):  # it succeeded, so nothing prevents it
        topic = "late fencing"
    causes = [*islice(said, 1)]
    if not any(one.fix for one in causes):
        causes += islice(mistakes(test, topic), 1)
    causes = causes or [*islice(_noted(judged), 1)]
    return Statement(
        what=one_line(" ".join(filter(None, what))),
        step=at.step if at else "",
        cause=one_line(" ".join(one.text for one in causes)),
        fix=next((one.fix for one in causes if one.fix), hint(at) if at else ""),
    )


def _rank(finding: Finding) -> int:
    """Return its place in `GRAVEST`. An assertion may end a test in the midst of a recovery."""
    rules = GRAVEST.split()
    if finding.is_of("expected") and not WAITED.match(str(finding.facts.get("reason"))):
        return rules.index("assertion")
    return next((place for place, rule in enumerate(rules) if finding.is_of(rule)), len(rules))


def _broken(judged: Judgement, lead: Finding) -> str:
    """Return the sentence of a broken promise, without the state of the whole cluster."""
    lost = {
        s: len(of.lost) for s, of in judged.losses.items() if isinstance(of, Losses) and of.lost
    }
    if lead.is_of("I5") and lost:
        counts = ", ".join(f"{number} in {store}" for store, number in lost.items())
        return f"Acknowledged writes were lost: {counts}."
    if lead.is_of("unended.reads", "unended.writes"):
        return " ".join(_still_out(judged))
    if text := missed(lead):
        return text
    text = re.split(r"; (?:last )?seen: ", told(judged, lead))[0]
    if waited := WAITED.match(text):
        return f"This did not happen within {waited[1]} s: {waited[3] or waited[2]}."
    text = re.sub(r"^(I\d+): (.*)", r"\2 (\1)", text)
    return re.sub("^did not hold", "This did not hold", text).rstrip(".") + "."


def _still_out(judged: Judgement) -> Iterator[str]:
    """Yield a sentence for each guest that is out at the end, or else for its first service."""
    unended = [one for one in judged.broken if one.is_of("unended.reads", "unended.writes")]
    first: dict[str, Finding] = {}
    for one in sorted(unended, key=lambda one: (one.rule, one.subject)):
        first.setdefault(guest_of(one.subject), one)
    for guest, one in first.items():
        length_s = (one.until_s or 0) - (one.from_s or 0)
        if one.is_of("unended.reads"):
            yield f"{one.subject} did not come back within {length_s:.0f} s."
        else:
            yield f"{guest} took no writes for {length_s:.0f} s."


def _suffered(judged: Judgement, lead: Finding) -> Iterator[str]:
    """Yield what clients saw, unless the leading finding says so itself."""
    if lead.is_of("I5", "limit.reads", "limit.writes", "unended"):
        return
    for guest, service in judged.reads.items():
        worst = max(service.outages, key=lambda one: one.length_s, default=None)
        if worst and guest == guest_of(guest):
            end = "" if worst.over else ", until the test ended"
            yield f"{guest} was down for {worst.length_s:.1f} s{end}."


def _stopped(record: Record, at: Recovery) -> str:
    text = STOPPED[at.step].format(guest=at.guest, node=at.node)
    if at.step == "start" and at.guest not in promoted(record.topology):
        text = f"{at.guest} did not start on {at.node}"
    if at.fenced:
        return f"{at.fenced} was fenced{', but' if at.step == 'promotion' else ' and'} {text}."
    return f"{re.sub('^the ', 'The ', text)}."


def _slow_step(judged: Judgement, record: Record, lead: Finding) -> tuple[Recovery, str] | None:
    """Return the step of a late recovery that missed its own limit, or else the longest one."""
    service = (judged.writes if lead.is_of("limit.writes") else judged.reads).get(lead.subject)
    timed = lead.is_of("limit.reads", "limit.writes", "limit.phase")
    if not (timed and service and service.phases and (lead.value or 0) > (lead.limit or 0)):
        return None
    guest = guest_of(lead.subject)
    lengths_s = {phase.phase.rpartition(" ")[2]: phase.length_s for phase in service.phases}
    runs = sorted(running(record, guest), key=lambda span: span.first_s)
    if not runs or sum(lengths_s.values()) <= (lead.limit or 0):
        return None  # a later outage has missed the limit
    late = [str(one.facts.get("phase")) for one in judged.broken if one.subject == guest]
    end = max([one for one in late if one in lengths_s] or lengths_s, key=lengths_s.__getitem__)
    if end not in STEPS or (end == "answer" and "started" not in lengths_s):
        return None
    step, hit = STEPS[end], [node for fault in record.faults for node in fault.victims]
    node = hit[0] if hit and step in ("detection", "fencing") else runs[-1].node
    text = "" if lead.is_of("limit.phase") else f"The {step} took {lengths_s[end]:.1f} s."
    return Recovery(guest, step, node), text


def _noted(judged: Judgement) -> Iterator[Cause]:
    """Yield what the judge found out of order, and why a wait was given up."""
    for rule in ("cause.split_brain", "cause.fencing", "cause.failure", "cause.silent"):
        found = (told(judged, one) for one in judged.causes if one.is_of(rule))
        yield from (Cause(f"{text.rstrip('.')}.") for text in found)
    for one in judged.broken:
        yield from (Cause(f"{why}.") for why in IMPOSSIBLE.findall(str(one.facts.get("reason"))))
