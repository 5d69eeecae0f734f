"""A stored record is judged as the run itself was; a damaged one is invalid."""

import pytest
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge, judge_file
from quorate.record.timeline import line_of

from suites.checks.selftest.failover import good
from suites.checks.selftest.judge.failovers import failure
from suites.checks.selftest.judge.test_broken_promises import SURE
from suites.checks.selftest.sentences import texts


def store(file, events):
    """Write a record as the timeline does; its lines."""
    lines = [line_of(event) for event in events.events]
    file.write_bytes(b"".join(lines))
    return lines


@pytest.fixture
def file(tmp_path):
    return tmp_path / "timeline.jsonl"


@pytest.mark.parametrize("case", SURE)
def test_a_stored_record_is_judged_as_the_run_itself_was(file, case):
    doctored = SURE[case][0]()
    store(file, doctored)
    assert judge_file(file) == judge(doctored)


def test_a_stored_record_that_passed_passes(file):
    store(file, good())
    assert judge_file(file).verdict is Verdict.PASS


@pytest.mark.parametrize(
    ("damage", "reason"),
    [
        (lambda _: [], "timeline.jsonl: empty"),
        (lambda lines: lines[:-1], "timeline.jsonl, line {last}: cut short, the record was not"),
        (lambda lines: [*lines[:99], b"}{\n", *lines[99:]], "timeline.jsonl, line 100: damaged"),
        (lambda lines: [*lines, lines[-1][:9]], "timeline.jsonl, line {next}: cut short"),
        (lambda lines: lines[1:], "timeline.jsonl, line 1: not an `opened` event"),
        (lambda lines: lines * 2, "timeline.jsonl: two records in one file"),
        (
            lambda lines: [lines[0].replace(b'"format":11', b'"format":2'), *lines[1:]],
            "timeline.jsonl, line 1: of format 2, this reader knows 3 to 11",
        ),
    ],
    ids=["empty", "not closed", "garbage", "torn", "no beginning", "two", "another format"],
)
def test_a_damaged_record_is_invalid_and_the_line_is_named(file, damage, reason):
    """Whatever it held: here it holds a broken promise."""
    lines = store(file, good(failure("web is nowhere", "cluster")))
    file.write_bytes(b"".join(damage(lines)))
    judgement = judge_file(file)
    assert (judgement.verdict, texts(judgement.broken)) == (Verdict.INVALID, ())
    [text] = texts(judgement.reasons)
    assert text.startswith(reason.format(last=len(lines) - 1, next=len(lines) + 1))


def test_a_record_that_is_not_there_is_invalid(file):
    judgement = judge_file(file)
    assert judgement.verdict is Verdict.INVALID
    assert texts(judgement.doubts) == (
        "timeline.jsonl: cannot be read (No such file or directory)",
    )
