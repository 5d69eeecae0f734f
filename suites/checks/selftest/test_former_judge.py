"""Calls of the judge by a script that was written for version 0.1.0."""

import json
from pathlib import Path
from pkgutil import resolve_name

import pytest
from quorate.errors import OldName
from quorate.judge.invariants.catalogue import violations
from quorate.judge.judgement import Verdict
from quorate.judge.measures.outage import reads
from quorate.judge.measures.phases import phases
from quorate.judge.verdict import judge
from quorate.record.events import PowerChange, Write
from quorate.runs.former import read_judgement

from suites.checks.selftest.doctored import at, changed, honest, unanswered, with_events, without

pytestmark = pytest.mark.filterwarnings("ignore::quorate.errors.OldName")
STORED = Path(__file__).parent / "captured" / "verdict-format-3.json"


def old(name):
    return resolve_name(f"harness.judge.{name}")


def test_a_judgement_is_as_plain_as_the_one_that_was_stored():
    stored, judged = json.loads(STORED.read_text()), judge(honest())
    with pytest.warns(OldName, match="plain"):
        plain = judged.plain()
    assert plain.keys() == stored.keys()
    for name in ("verdict", "broken", "unfit", "reads", "writes", "losses"):
        assert plain[name] == stored[name]
    assert read_judgement(json.dumps(plain).encode()).format == 3
    assert resolve_name("harness.runs.store:StoredVerdict").of(judged) == judged


def test_the_measures_are_plain_too():
    stored = json.loads(STORED.read_text())["reads"]["web"]
    outages = reads(honest(), "web")
    assert [outage.plain() for outage in outages] == stored["outages"]
    assert [phase.plain() for phase in phases(honest(), "web", outages)] == stored["phases"]


def test_a_finding_reads_like_a_violation():
    record = with_events(PowerChange(at_s=at(100), node="arbiter", change="stopped"))
    found = next(one for one in violations(record) if one.invariant == "I6")
    former = old("invariants.violation:Violation")(found.invariant, found.evidence, found.sure)
    assert str(former) == str(found)
    assert (former.evidence.split()[0], former.sure) == ("arbiter", False)


@pytest.mark.parametrize(
    ("broken", "unfit", "surely", "verdict"),
    [
        ([], [], False, Verdict.PASS),
        (["late"], [], False, Verdict.FAIL),
        (["late"], ["busy"], False, Verdict.INVALID),
        (["twice"], ["busy"], True, Verdict.FAIL),
    ],
)
def test_sentences_give_a_verdict(broken, unfit, surely, verdict):
    assert old("judgement:verdict_of")(iter(broken), iter(unfit), surely=surely) is verdict


def test_doubts_are_sentences():
    idle = without(lambda event: isinstance(event, Write) and event.at_s < at(0))
    too_few = old("measures.write_loss:too_few_writes")
    assert too_few(idle, "web.file") in list(old("validity:unfit")(idle))
    assert too_few(honest(), "web.file") is None
    assert list(old("validity:unfit")(honest())) == []


def test_no_slow_machine_explains_a_long_outage():
    assert old("objectives:explained")(honest())
    assert not old("objectives:explained")(changed(unanswered("web", 0, 140)))
