"""The output that the manual shows is what Quorate prints for stored records of the lab."""

import lzma
import re
import shutil
from collections import Counter
from datetime import datetime
from random import Random

import pytest
from quorate.explore.draw import draw
from quorate.explore.run import SAFETY_AND_RETURN
from quorate.explore.step import in_words
from quorate.judge.verdict import judge
from quorate.night.history import History
from quorate.night.summary import summary
from quorate.paths import CHECKOUT
from quorate.plan.load import load
from quorate.record.events import JudgedInvariants
from quorate.report.ending import remarks
from quorate.report.failure import statement_of
from quorate.runs import night, test_file
from quorate.runs.store import TIMELINE, judged_anew, write_verdict

from suites.checks.selftest.doctored import at, with_events
from suites.checks.selftest.manual import assert_is_excerpt, sample

CAPTURED = CHECKOUT / "suites/checks/selftest/captured"
SPLIT = "suites/designs/test_split.py::test_one_node_survives_a_split"


@pytest.fixture(scope="module")
def reports(tmp_path_factory):
    """Two runs of a split: RUN with fencing, and RUN2 without."""
    folder = tmp_path_factory.mktemp("reports")
    for run, record in {"RUN": "split-two-nodes", "RUN2": "split-two-nodes-unfenced"}.items():
        test = folder / run / test_file.folder_name(SPLIT)
        test.mkdir(parents=True)
        test_file.write(test, test_file.About(id=SPLIT))
        (test / TIMELINE).write_bytes(
            lzma.decompress((CAPTURED / f"{record}.jsonl.xz").read_bytes())
        )
        write_verdict(test, judged := judged_anew(test))
        if statement := statement_of(test, judged):
            statement.write(test)
    return folder


def test_the_comparison(reports, quorate):
    done = quorate("compare", str(reports / "RUN"), str(reports / "RUN2"))
    assert done.code == 1
    assert_is_excerpt(sample("comparison"), done.out)


def test_the_summary_of_a_nightly_run(reports):
    began = datetime.now().astimezone()
    night.accept(reports / "RUN")
    night.Night(began=began).write(reports / "RUN2")
    printed = dict(line.split(": ", 1) for line in summary(History(reports, began), []))
    assert printed["Failed"].endswith(f" invalid, 0 not run; 1 NEW (Quorate, {began:%F %R})")
    assert printed["Newly red"] == (
        "test_one_node_survives_a_split (web ran on alpha and bravo at 9.6 s, for 4.1 s (I1))"
    )


def test_the_steps_of_the_tutorial_that_need_no_lab(quorate, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    example = "examples/cluster-with-mistakes"
    shutil.copytree(CHECKOUT / example, example)
    assert_is_excerpt(sample("tutorial-check"), quorate("check", example).out)
    assert_is_excerpt(sample("tutorial-twin"), quorate("twin", example, "--into", "twin").out)
    assert "longest_s: 41" in (tmp_path / "twin/objectives.yml").read_text()
    chosen = "--choose=fence-device-missing", "--choose=replication-asynchronous"
    written = quorate("check", example, "--fixes", "new", *chosen)
    assert_is_excerpt(sample("tutorial-fixes"), written.out)
    assert_is_excerpt(sample("tutorial-fixed"), quorate("check", "new").out)


def test_the_file_of_a_change():
    assert (CHECKOUT / "examples/changes/two-fixes.yml").read_text() == sample("change-file")


def test_a_passed_test_says_what_it_has_not_tested(tmp_path):
    packed = (CAPTURED / "power-cut-with-hardware-timers.jsonl.xz").read_bytes()
    (tmp_path / TIMELINE).write_bytes(lzma.decompress(packed))
    schedule = with_events(JudgedInvariants(at_s=at(0), numbers=SAFETY_AND_RETURN))
    for block, judged in {
        sample("tutorial-gate"): judged_anew(tmp_path),
        sample("explore-result"): judge(schedule),
    }.items():
        [untested] = (one for one in remarks(judged) if "invariants" in one)
        assert re.findall(r"not tested: \d+ of \d+ invariants.*", block) == [untested]


def test_the_seed_of_the_manual_draws_its_schedule():
    schedule = draw(load().topology, Counter(), Random(14047))
    assert sample("explore-result").splitlines()[0].endswith(f": {in_words(schedule)}")
