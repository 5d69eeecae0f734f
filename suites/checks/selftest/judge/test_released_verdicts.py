"""Runs that earlier releases stored open whole, and are judged again."""

import json
import lzma
import tarfile
from pathlib import Path

import pytest
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.timeline import Damaged, read
from quorate.report.verdicts import describe
from quorate.runs.old_verdicts import read_judgement
from quorate.runs.store import differences, judged_anew, why_format_unsupported

from suites.checks.selftest.doctored import honest
from suites.checks.selftest.sentences import texts

CAPTURED = Path(__file__).parents[1] / "captured"


def former(release):
    return read_judgement((CAPTURED / f"verdict-format-{release}.json").read_bytes())


@pytest.mark.parametrize("release", [1, 3])
def test_a_stored_verdict_is_shown_whole(release):
    judged = former(release)
    shown = "\n".join(describe(judged))
    assert (judged.format, judged.verdict) == (release, Verdict.PASS)
    assert "web reads: 1 outage, " in shown
    assert "    fault → membership: " in shown
    assert "no write lost" in shown


def test_a_record_of_the_last_format_is_judged_again_to_the_same_verdict():
    assert differences(former(3), judge(honest())) == []


FIRST = '{"at_s": 1.0, "source": "fault", "kind": "injecting"}\n'


@pytest.mark.parametrize(
    ("line", "why"),
    [
        (FIRST, "the record was written by an older version (format 1)"),
        ('{"kind":"opened","format":2}\n', "the record was written by an older version (format 2)"),
        (
            '{"kind":"opened","format":99}\n',
            "the record was written by a newer version (format 99)",
        ),
    ],
    ids=["first", "second", "newer"],
)
def test_a_record_that_the_judge_does_not_know_keeps_its_verdict(tmp_path, line, why):
    (tmp_path / "timeline.jsonl").write_text(line)
    assert why_format_unsupported(tmp_path) == why
    assert texts(judged_anew(tmp_path).doubts) == (f"no verdict was stored; {why}",)
    (tmp_path / "verdict.json").write_bytes((CAPTURED / "verdict-format-1.json").read_bytes())
    assert judged_anew(tmp_path) == former(1)


def test_the_reasons_of_an_earlier_release_keep_their_words_and_get_their_rules():
    keys = {
        "verdict": "fail",
        "broken": ["I6: bravo lost its power at 31.0 s, no fault intended it", "not in 9 s: x"],
        "unfit": ["no fault was injected"],
        "limits": ["power_cut.hit web reads: longest 90.0 s of 80 s, 0 further of 1: missed"],
    }
    stored = json.loads((CAPTURED / "verdict-format-3.json").read_text())
    judged = read_judgement(json.dumps(stored | keys).encode())
    assert texts(judged.broken) == tuple(keys["broken"])
    assert texts(judged.doubts) == tuple(keys["unfit"])
    assert judged.broken[0].is_of("I6")
    [limit] = judged.limits
    assert (limit.rule, limit.subject, limit.value, limit.limit, limit.met) == (
        *("limit.reads", "web"),
        *(90.0, 80.0, False),
    )


@pytest.mark.parametrize(("number", "name"), [(4, "split-qdevice"), (5, "pcs-fence")])
def test_a_record_of_an_earlier_format_opens_whole_and_passes(tmp_path, number, name):
    stored = lzma.decompress((CAPTURED / f"{name}.jsonl.xz").read_bytes())
    (tmp_path / "timeline.jsonl").write_bytes(stored)
    record = read(tmp_path / "timeline.jsonl")
    assert (record.opened.format, len(record.events)) == (number, stored.count(b"\n"))
    assert judged_anew(tmp_path).verdict is Verdict.PASS


def test_a_record_of_format_6_opens_whole_and_fails_as_before(tmp_path):
    """Its cluster expected four votes of three nodes. Its volumes have no keys of format 7."""
    stored = lzma.decompress((CAPTURED / "power-cut-four-votes.jsonl.xz").read_bytes())
    (tmp_path / "timeline.jsonl").write_bytes(stored)
    record = read(tmp_path / "timeline.jsonl")
    assert (record.opened.format, len(record.events)) == (6, stored.count(b"\n"))
    assert {(one.diskless, one.thin) for one in record.topology.volumes.values()} == {((), False)}
    assert former(6).verdict is Verdict.FAIL
    assert differences(former(6), judge(record)) == []


def verdicts_of(release):
    """Return what a release's judge has stored for the captured records, by their names."""
    with tarfile.open(CAPTURED / f"verdicts-of-{release}.tar.xz") as archive:
        return {Path(one.name).parent.name: archive.extractfile(one).read() for one in archive}


RELEASED = {release: verdicts_of(release) for release in ("0.7.0", "0.9.0", "0.10.0")}


@pytest.mark.parametrize(("release", "name"), [(r, name) for r in RELEASED for name in RELEASED[r]])
def test_a_released_verdict_opens_and_its_record_gets_the_same_one(tmp_path, release, name):
    stored = lzma.decompress((CAPTURED / f"{name}.jsonl.xz").read_bytes())
    (tmp_path / "timeline.jsonl").write_bytes(stored)
    before, now = read_judgement(RELEASED[release][name]), judge(read(tmp_path / "timeline.jsonl"))
    assert [*describe(before)]
    assert now.verdict is before.verdict
    assert {one.rule for one in now.broken} == {one.rule for one in before.broken}


def test_a_newer_record_with_new_keys_is_not_called_damaged(tmp_path):
    (tmp_path / "timeline.jsonl").write_text('{"kind":"opened","colour":"red","format":99}\n')
    with pytest.raises(Damaged, match="line 1: of format 9"):
        read(tmp_path / "timeline.jsonl")
