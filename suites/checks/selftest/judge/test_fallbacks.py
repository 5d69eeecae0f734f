"""Fencing levels, in a real record: fence_kdump fails, and IPMI fences the node."""

import pytest
from quorate.judge.verdict import judge
from quorate.record.events import JournalLine
from quorate.record.timeline import Record
from quorate.report.ending import brief

from suites.checks.selftest.doctored import CAPTURED, captured


@pytest.fixture(scope="module")
def levels():
    return captured(CAPTURED.with_name("pcs-fencing-levels.jsonl.xz"))


def test_a_pass_names_the_device_that_has_fenced(levels, tmp_path):
    first, *more = brief("test_fence", judge(levels), tmp_path)
    assert first.startswith("PASS")
    assert any("pcmk-1 fenced by ipmi-1 after kdump had failed" in line for line in more)


@pytest.mark.parametrize(
    ("old", "new"),
    [("using ipmi-1 returned 0", "using kdump returned 0"), (": OK (Done)", ": Timer expired")],
    ids=["the same device again", "the attempt has failed"],
)
def test_any_other_failure_of_a_device_is_an_alarm(levels, old, new):
    def edit(event):
        is_line = isinstance(event, JournalLine)
        return event.model_copy(update={"text": event.text.replace(old, new)}) if is_line else event

    judged = judge(Record(map(edit, levels.events)))
    assert (judged.invariants["I9"], judged.fallbacks) == ("broken", ())
