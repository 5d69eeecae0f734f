"""What the gate and the nightly run make of limits of the stack, new log lines and clock rates."""

import json
import signal
from datetime import UTC, datetime

import pytest
from quorate.compare.comparison import compare
from quorate.compare.page import conclusions
from quorate.errors import Exit, InputError
from quorate.judge.judgement import Verdict
from quorate.night.history import History
from quorate.night.summary import summary
from quorate.record.finding import Finding
from quorate.runs import night, pytest_process

from suites.checks.selftest.gate.stand_in import judged as stand_in_judged, lost
from suites.checks.selftest.stored_runs import run
from suites.checks.selftest.verdicts import tolerated, verdict_of_reads

pytest_plugins = ["pytester"]
LATE = Finding(rule="expected", facts={"reason": "65 s of 45 s"})
FACTS = {"machines": ["alpha"], "text": "error 7", "key": "cron: error #"}
LINE = Finding.model_validate({"rule": "log.new", "subject": "cron", "value": 1, "facts": FACTS})


def judged(length_s=29, **changed):
    return verdict_of_reads(length_s).model_copy(update={"clock_rate": 1.0} | changed)


PLAIN, SLOW = judged(), judged(12, clock_rate=0.4)
LIMIT = judged(65, **tolerated(LATE))
LOGGED = judged(new_lines=(LINE,))
RED = judged(new_lines=(LINE,), verdict=Verdict.FAIL, broken=(LATE,))


def pair(folder, *sides):
    return tuple(
        run(folder / name, {f"test_cut[repeat{n}]": one for n, one in enumerate(side)})
        for name, side in zip(("before", "after"), sides, strict=True)
    )


@pytest.mark.parametrize(
    ("before", "after", "status", "words"),
    [
        ([PLAIN], [LIMIT, LIMIT], Exit.FAILED, "limit newly met, in 2 of 2: 65 s of 45 s; a race"),
        ([PLAIN], [LIMIT, PLAIN], Exit.INVALID, "limit newly met, in 1 of 2"),
        ([PLAIN] * 3, [LIMIT, PLAIN, LIMIT], Exit.FAILED, "limit newly met, in 2 of 3"),
        ([LIMIT] * 3, [PLAIN] * 3, Exit.OK, ""),
        ([PLAIN, LIMIT], [LIMIT, LIMIT], Exit.OK, "reads, longest: 47.0 s before, 65.0 s after"),
        ([PLAIN], [LOGGED, LOGGED], Exit.FAILED, "new error in the log: cron: error #"),
        ([PLAIN], [LOGGED, judged(verdict=Verdict.INVALID)], Exit.FAILED, "new error in the log"),
        ([PLAIN], [LOGGED, PLAIN], Exit.OK, ""),
        ([LOGGED, PLAIN], [LOGGED], Exit.OK, ""),
        ([PLAIN], [SLOW], Exit.INVALID, "not compared: test_cut: clock rate 1 before, 0.4 after"),
        ([PLAIN, SLOW], [SLOW], Exit.OK, "partly compared: test_cut: clock rate 1 and 0.4 before"),
    ],
)
def test_the_status_of_a_comparison(quorate, tmp_path, before, after, status, words):
    runs = pair(tmp_path, before, after)
    done = quorate("compare", *runs, "--json")
    assert (done.code, len(json.loads(done.out)["outcomes"])) == (status, 1)
    first = next(conclusions(compare([runs])), "")
    assert first.startswith(words)
    assert words or "new" not in first


def test_no_pair_has_two_rates(tmp_path):
    found = compare([pair(tmp_path, [PLAIN, SLOW], [SLOW, SLOW])])
    assert {one.pairs_s for one in found.measures} == {((12, 12),)}


@pytest.mark.parametrize(
    ("rate", "comparable"), [("1", True), ("0.4", False), ("1, then 0.4", False)]
)
def test_a_run_of_an_earlier_release_has_its_rate_among_its_facts(tmp_path, rate, comparable):
    runs = pair(tmp_path, [judged(clock_rate=None)], [PLAIN])
    (runs[0] / "run.json").write_text(json.dumps({"clock_rate": rate}))
    assert compare([runs]).outcomes[0].comparable is comparable


def test_the_longer_timers_of_a_stored_run_are_not_compared_with_others(tmp_path):
    runs = pair(tmp_path, [PLAIN], [PLAIN])
    (runs[0] / "plan.json").write_text('{"timings": {"tcg": {"agent_scale": 4}}}')
    (runs[0] / "run.json").write_text('{"profile": "tcg"}')
    with pytest.raises(InputError, match="one has the longer timers"):
        compare([runs])


def test_the_gate_repeats_a_round_in_which_the_rate_changed(quorate, stand_in):
    stand_in.before, stand_in.after = {".": [PLAIN, SLOW]}, {".": [SLOW]}
    done = quorate("gate", "corosync.token_ms=2000", "--repeat=1", "--", "failover/test_move.py")
    assert (done.code, stand_in.sides.count("unchanged")) == (Exit.OK, 2)


@pytest.mark.parametrize(
    ("before", "after", "status", "words"),
    [
        ("LPPP", "LLLL", Exit.INVALID, "broken more often, in 4 of 4 runs instead of 1 of 4"),
        ("LPPPPP", "LLLLLL", Exit.FAILED, "broken more often, in 6 of 6 runs instead of 1 of 6"),
        ("LPPP", "L", Exit.INVALID, "broken more often, in 1 of 1 runs instead of 1 of 4"),
        ("LPPP", "PLPP", Exit.OK, ""),
        ("LLPP", "LLLP", Exit.OK, ""),
        ("LLLL", "LLLL", Exit.OK, ""),
    ],
)
def test_a_rare_harm_that_becomes_a_sure_one(quorate, tmp_path, before, after, status, words):
    results = {"L": stand_in_judged(lost(1)), "P": stand_in_judged()}
    runs = pair(tmp_path, *([results[letter] for letter in side] for side in (before, after)))
    done = quorate("compare", *runs)
    assert (done.code, words in done.out) == (status, True), done.out


@pytest.mark.parametrize(("logged_in", "status"), [("test_other", Exit.FAILED), ("test_cut", 0)])
def test_an_error_is_new_unless_the_same_test_logged_it_before(
    quorate, tmp_path, logged_in, status
):
    def three_times(test, result):
        return {f"{test}[repeat{number}]": result for number in range(3)}

    clean = three_times("test_cut", PLAIN) | three_times("test_other", PLAIN)
    before = run(tmp_path / "before", clean | three_times(logged_in, LOGGED))
    after = run(tmp_path / "after", clean | three_times("test_cut", LOGGED))
    assert quorate("compare", before, after).code == status


@pytest.mark.parametrize(
    ("accepted", "tonight", "words"),
    [
        ([PLAIN], [LOGGED, LOGGED], ("Failed", "cut] new error in the log: cron: error #")),
        ([PLAIN], [RED], ("Failed", "(65 s of 45 s)\nStill red: none")),
        ([PLAIN], [LOGGED, PLAIN], ("Passed", "Newly red: none")),
        ([LOGGED], [LOGGED], ("Passed", "Newly red: none")),
        ([SLOW], [PLAIN], ("Passed", "Newly slow: none")),
    ],
)
def test_a_night_against_the_accepted_run(tmp_path, accepted, tonight, words):
    began = datetime(2026, 1, 1, tzinfo=UTC)
    before, after = pair(tmp_path, accepted, tonight)
    night.accept(before)
    night.Night(began=began).write(after)
    text = "\n".join(summary(History(tmp_path, began), []))
    assert text.startswith(words[0])
    assert words[1] in text


CHILD = """
import os, pathlib, signal, time
signal.signal(signal.SIGTERM, signal.default_int_handler)
try:
    time.sleep(0.3)
    os.kill(os.getppid(), signal.SIGTERM)
    time.sleep(60)
except KeyboardInterrupt:
    pathlib.Path("cleaned").touch()
"""


def test_a_stopped_service_lets_its_run_clean_up(tmp_path):
    (tmp_path / "child.py").write_text(CHILD)
    before = signal.getsignal(signal.SIGTERM)
    with pytest.raises(KeyboardInterrupt):
        pytest_process.run_module("child", [], cwd=tmp_path)
    assert (tmp_path / "cleaned").exists()
    assert signal.getsignal(signal.SIGTERM) is before
