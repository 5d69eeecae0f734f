"""A statement names the rules and the known causes for which its test failed, as data."""

import json

import pytest
from quorate.incident.advice import Advice, advice_of_rule
from quorate.incident.chain import configured
from quorate.incident.trial.recorded_evidence import RECORD
from quorate.judge.verdict import judge
from quorate.report.failure import state
from quorate.runs.statement import FILE, Statement, read_statement

from suites.checks.selftest.doctored import named
from suites.checks.selftest.judge.variations import journal
from suites.checks.selftest.report.test_held_writes import GAVE_UP, REFUSED, fencer, statement


def stored_by_0_9_0(folder, said):
    """Return `said` as it is read from a file without the names."""
    (folder / FILE).write_text(said.model_dump_json(exclude={"failed_for", "known_cause"}))
    return read_statement(folder)


def test_a_rule_that_the_logs_show_broken_is_named(tmp_path):
    gave_up = journal(8.9, "bravo", "pacemaker-controld", GAVE_UP)
    said = statement(tmp_path, fencer(REFUSED), gave_up)
    assert (said.failed_for, said.known_cause) == (["fencing-gives-up"], "")
    assert stored_by_0_9_0(tmp_path, said) == said


def test_a_failure_of_no_rule_names_none(tmp_path):
    said = statement(tmp_path, fencer(REFUSED))
    assert said.cause
    assert said.failed_for == []
    assert stored_by_0_9_0(tmp_path, said) == said


def test_a_known_cause_is_named(tmp_path):
    record = named("pacemaker-stays-down")
    said = state(judge(record), record, tmp_path)
    assert said.known_cause == "fencing-confirmed-late"
    assert said.failed_for == [said.known_cause]
    assert stored_by_0_9_0(tmp_path, said) == said


@pytest.mark.parametrize(
    ("sentences", "names"),
    [
        ({"cause": "the fencing failed (fence-alpha)."}, []),
        ({"known": ["Cause: it is slow (resync-slow). Fix: Raise it."]}, ["resync-slow"]),
    ],
)
def test_an_old_statement_has_only_names_of_causes(tmp_path, sentences, names):
    (tmp_path / FILE).write_text(json.dumps({"what": "web is down.", **sentences}))
    assert read_statement(tmp_path).failed_for == names


def test_no_sentence_of_a_new_statement_is_read(tmp_path):
    Statement(what="web is down.", fix="See `quorate rules fence-race`.").write(tmp_path)
    assert read_statement(tmp_path).failed_for == []


def test_a_chain_keeps_the_rules_of_the_fix_that_counts():
    effect = configured("a", RECORD, advice_of_rule("token-short", "Raise it."))
    cause = configured("b", RECORD, advice_of_rule("one-ring", "Add one."))
    chain = effect.because(cause).then(Advice("Wait.", rule="fence-race")).then(cause.advice)
    assert chain.rules == ["one-ring", "fence-race"]
    assert chain.fix == "Add one. See `quorate rules one-ring`. Wait."
