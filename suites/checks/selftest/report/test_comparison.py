"""The comparison of two runs: what it calls a difference."""

from functools import partial
from random import Random

import pytest
from quorate.compare.comparison import compare
from quorate.compare.page import conclusions
from quorate.judge.invariants.error_lines import key_of
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.results import Measured
from quorate.record.finding import Finding
from quorate.record.rules import conduct
from quorate.record.timeline import Timeline
from quorate.runs import test_file

from suites.checks.selftest.node_events import line
from suites.checks.selftest.records import opened
from suites.checks.selftest.sentences import texts
from suites.checks.selftest.stored_runs import TOKEN, rounds, run
from suites.checks.selftest.verdicts import PHASE, TEST, outage, service, verdict_of_reads


def outage_lines(found):
    return [line for line in conclusions(found) if "longest" in line]


@pytest.mark.parametrize(
    ("lengths_s", "said"),
    [
        ([(13.7, 104.7)], "13.7 s before, 104.7 s after; one run each"),
        ([(25, 5), (27, 6), (29, 4)], "27.0 s before, 5.0 s after; medians of 3 runs each"),
    ],
)
def test_an_outage_that_differs_has_both_figures_however_few_the_runs(tmp_path, lengths_s, said):
    found = compare(rounds(tmp_path, *lengths_s))
    assert outage_lines(found) == [f"reads, longest: {said} ({TEST})"]


def test_one_longer_outage_is_not_lost_among_the_other_tests(tmp_path):
    same = dict.fromkeys(("test_a", "test_b"), verdict_of_reads(20))
    sides = {"1": verdict_of_reads(20), "2": verdict_of_reads(90)}
    pair = [run(tmp_path / side, same | {"test_c": one}) for side, one in sides.items()]
    [line] = outage_lines(compare([(pair[0], pair[1])]))
    assert line.endswith("90.0 s after; one run each (test_c)")


def failover(chance):
    """Return a verdict with phases and outages that vary as those of an emulated cluster."""
    means_s = {"fault → membership": 5, "membership → fenced": 4, "fenced → answer": 14}
    lengths_s = {name: chance.gauss(mean_s, mean_s / 10) for name, mean_s in means_s.items()}
    phases = [PHASE | {"phase": name, "length_s": one} for name, one in lengths_s.items()]
    whole_s = sum(lengths_s.values())
    reads = {"web": service(outage(whole_s), phases=phases)}
    writes = {"web.redis": service(outage(whole_s + chance.random()))}
    return verdict_of_reads(whole_s, reads=reads, writes=writes)


STORED = [failover(Random(seed)) for seed in range(40)]


@pytest.mark.parametrize("seed", range(10))
def test_the_same_cluster_does_not_differ_from_itself(tmp_path, seed):
    """Both sides of each pair are drawn from the same stored runs."""
    draw = partial(Random(seed).choice, STORED)
    pairs = [
        (run(tmp_path / f"before{n}", {TEST: draw()}), run(tmp_path / f"after{n}", {TEST: draw()}))
        for n in range(12)
    ]
    assert list(conclusions(compare(pairs))) == []


def test_guests_and_stores_that_one_fault_hits_are_one_pair(tmp_path):
    reads = verdict_of_reads(10).model_dump(mode="json")["reads"]["web"]
    both = {"web": reads, "shop": verdict_of_reads(20).model_dump(mode="json")["reads"]["web"]}
    [longest, *_] = compare(rounds(tmp_path, (30, 0), reads=both)).measures
    assert (len(longest.pairs_s), longest.before_s, longest.after_s) == (1, 30, 20)


def test_a_run_with_ids_is_compared_with_one_of_an_earlier_release(tmp_path):
    """There, only the folder names the test."""
    folder, name = "suites.test_a.py.TestCut.test_cut[web]", "suites/test_a.py::TestCut::test_cut"
    before = run(tmp_path / "1", {folder: verdict_of_reads(10)})
    after = run(tmp_path / "2", {f"{folder[:-1]}-repeat1]": verdict_of_reads(20)})
    test_file.write(after / f"{folder[:-1]}-repeat1]", test_file.About(id=f"{name}[web-repeat1]"))
    found = compare([(before, after)])
    assert [(one.test, one.comparable) for one in found.outcomes] == [(f"{name}[web]", True)]
    assert {one.name: one.pairs_s for one in found.measures}["reads, longest"] == ((10, 20),)


def test_a_detection_counts_once_and_also_without_an_outage(tmp_path):
    """A lost arbitrator causes no outage. For guests, the phase up to it is the same time."""
    lost = verdict_of_reads(0, reads={}, detections_s={"arbiter": 6.5})
    phases = [PHASE, PHASE | {"phase": "membership → answer"}]
    reads = {"web": service(outage(9), phases=phases)}
    hit = verdict_of_reads(0, reads=reads, detections_s={"alpha": 6.5})
    pair = [run(tmp_path / side, {"test_a": lost, "test_b": hit}) for side in "12"]
    assert [(one.test, one.name) for one in compare([(pair[0], pair[1])]).measures] == [
        ("test_a", "detection"),
        ("test_b", "detection"),
        ("test_b", "reads, longest"),
        ("test_b", "reads: membership → answer"),
    ]


def test_the_worst_value_against_a_limit_shows_the_margin(tmp_path):
    """Tests that only one side has run, and invalid ones, have no part in it."""

    def judged(web_s, shop_s, **others):
        limits = [
            f"cut.hit {of} reads: longest {s} s of 25 s, 0 further of 1"
            for of, s in (("web", web_s), ("shop", shop_s))
        ]
        return verdict_of_reads(1, limits=[*limits, "cut.hit web lost writes: 0 of 0"], **others)

    before = run(tmp_path / "1", {"test_a": judged(10.5, 5.0), "test_b": judged(24.0, 24.0)})
    verdicts = {
        "test_a[repeat1]": judged(12.0, 20.0),
        "test_a[repeat2]": judged(24, 24, verdict="invalid"),
    }
    [margin] = compare([(before, run(tmp_path / "2", verdicts))]).margins
    assert (margin.objective, margin.before_s, margin.after_s) == ("cut.hit reads", 10.5, 20.0)
    assert margin.left == pytest.approx(0.2)


CUT = "------------[ cut here ]------------"


def warned(folder, *texts, test="test_a"):
    """Store a run of a test whose nodes gave these warnings."""
    verdict_file = run(folder, {test: OF_1S}) / test / "verdict.json"
    timeline = Timeline(verdict_file.with_name("timeline.jsonl"))
    timeline.note(opened())
    for at_s, text in enumerate(texts):
        timeline.note(line(at_s, "alpha", "kernel", text, priority=4))
    timeline.close()
    return folder


def test_the_start_of_a_guest_is_no_new_warning(tmp_path):
    start = "Domain id=1 name='web' uuid=5 is tainted: custom-device"
    assert not compare([(warned(tmp_path / "1"), warned(tmp_path / "2", start))]).warnings


def test_a_report_about_memory_is_one_warning_and_a_flood_is_counted(tmp_path):
    report = ("a invoked oom-killer: order=0", "Node 0 DMA: 2*4kB (UM)", "0 pages hwpoisoned")
    after = warned(tmp_path / "2", *report, *(f"disk {name}" for name in "ghijklmnopq"))
    found = compare([(warned(tmp_path / "1"), after)])
    assert found.warnings[0] == "kernel: a invoked oom-killer: order=# (test_a)"
    assert len(found.warnings) == 12
    assert [*conclusions(found)][10].startswith("new warnings: 2 more")


HUNG = "INFO: task drbd_w_web:811 blocked for more than 120 seconds."
PIECES = (
    "      Tainted: G           O       6.12.43+deb13-amd64 #1",
    '"echo 0 > /proc/sys/kernel/hung_task_timeout_secs" disables this message.',
    "CPU: 0 UID: 0 PID: 811 Comm: drbd_w_web Not tainted 6.12.43+deb13-amd64 #1",
    "Hardware name: QEMU Standard PC (Q35 + ICH9, 2009)",
    "Call Trace:",
    " <TASK>",
    " ? wait_for_completion+0x86/0x160 [drbd]",
    "RAX: 0000000000000000 RBX: ffff8d2c41b3a000 RCX: 0000000000000000",
)


def test_a_trace_of_the_kernel_is_one_warning_and_one_error(tmp_path):
    kept = [HUNG, "CPU 0 is too hot"]
    after = warned(tmp_path / "2", HUNG, *PIECES, kept[1])
    assert len(compare([(warned(tmp_path / "1"), after)]).warnings) == len(kept)
    lines = [
        conduct.new_line("kernel", machines=["alpha"], text=text, key=key_of("kernel", text))
        for text in (*kept, *PIECES)
    ]
    logged = OF_1S.model_copy(update={"new_lines": tuple(lines)})
    pair = run(tmp_path / "3", {TEST: OF_1S}), run(tmp_path / "4", {TEST: logged})
    assert {*compare([pair]).outcomes[0].new_lines} == {key_of("kernel", text) for text in kept}


def test_a_report_without_its_last_line_hides_no_later_warning(tmp_path):
    after = warned(tmp_path / "2", CUT, *["a detail"] * 10, "disk g")
    found = compare([(warned(tmp_path / "1"), after)])
    assert found.warnings == (f"kernel: {CUT} (test_a)", "kernel: disk g (test_a)")


def test_a_test_that_failed_only_sometimes_is_not_called_fixed(tmp_path):
    failed = verdict_of_reads(1, verdict="fail")
    before = run(tmp_path / "1", {"test_a[repeat1]": failed, "test_a[repeat2]": OF_1S})
    after = run(tmp_path / "2", {"test_a[repeat1]": OF_1S, "test_a[repeat2]": OF_1S})
    assert not [line for line in conclusions(compare([(before, after)])) if "fixed" in line]


def test_a_warning_is_new_if_all_repeats_gave_it_only_after_the_change(tmp_path):
    trace = (CUT, "RIP: 0010:schedule+0x1", "---[ end trace 0 ]---")
    old = [warned(tmp_path / "1", "link 17 is slow"), warned(tmp_path / "2")]
    both = warned(tmp_path / "3", *trace, "link 4 is slow", "disk 3")
    pairs = list(zip(old, [both, warned(tmp_path / "4", "disk 5", "once", CUT)], strict=True))
    new = [f"kernel: {text} (test_a)" for text in (CUT, "disk #")]
    found = compare(pairs)
    assert list(found.warnings) == new
    assert f"new warning: {new[1]}" in conclusions(found)
    record = tmp_path / "1" / "test_a" / "timeline.jsonl"
    whole = record.read_bytes()
    for damaged in (whole[:-1], whole.rpartition(b'{"')[0], whole.replace(b'"who"', b'"whom"')):
        record.write_bytes(damaged)
        assert not compare(pairs[:1]).warnings, "nothing is known of the time before"
    record.unlink()
    assert not compare(pairs[:1]).warnings


def test_a_promise_that_only_the_changed_cluster_broke_is_named(tmp_path):
    """An invalid run proves nothing, and a promise that was broken before is not new."""
    known = {"broken": ["I9: alpha, 3 times: oops"], "verdict": "fail"}
    missed = f"{TOKEN}: 13.0 s of 12 s: missed"
    before = run(tmp_path / "1", {"test_a": verdict_of_reads(1, **known), "test_b": OF_1S})
    now = {"broken": ["I9: alpha, 12 times: oops", missed], "verdict": "fail"}
    invalid = {"broken": ["I7: apart"], "verdict": "invalid"}
    verdicts = {"test_a": verdict_of_reads(1, **now), "test_b": verdict_of_reads(1, **invalid)}
    found = compare([(before, run(tmp_path / "2", verdicts))])
    assert [texts(outcome.broken) for outcome in found.outcomes] == [(missed,), ()]
    assert [outcome.comparable for outcome in found.outcomes] == [True, False]
    assert list(conclusions(found))[:2] == [
        f"newly broken: {missed} (test_a)",
        "not compared: test_b: one side has no valid run",
    ]


OF_1S = verdict_of_reads(1)
NO_ANSWER = verdict_of_reads(1, broken=["not in 300 s: web answers"], verdict="fail")


@pytest.mark.parametrize(
    ("before", "new"),
    [
        ("not in 300 s: web answers", False),
        ("not in 200 s: web answers", False),
        ("not in 300 s: settled", True),
    ],
    ids=["the same", "other figures", "another promise"],
)
def test_a_promise_is_known_if_it_was_broken_before(tmp_path, before, *, new):
    old = verdict_of_reads(1, broken=[before], verdict="fail")
    pair = run(tmp_path / "1", {"test_a": old}), run(tmp_path / "2", {"test_a": NO_ANSWER})
    assert bool(compare([pair]).outcomes[0].broken) is new


def test_an_invalid_run_before_shows_neither_a_known_nor_a_new_promise(tmp_path):
    invalid = verdict_of_reads(1, broken=["not in 300 s: web answers"], verdict="invalid")
    old = [run(tmp_path / f"old{n}", {"test_a": one}) for n, one in enumerate((invalid, OF_1S))]
    now = run(tmp_path / "now", {"test_a": NO_ANSWER})
    found = compare([(old[0], now)])
    assert not found.outcomes[0].broken
    assert "not compared: test_a: one side has no valid run" in conclusions(found)
    assert compare([(one, now) for one in old]).outcomes[0].broken == NO_ANSWER.broken


def test_a_broken_promise_comes_before_a_test_that_was_not_compared(tmp_path):
    invalid = verdict_of_reads(1, verdict="invalid")
    before = run(tmp_path / "1", {"test_a": OF_1S, "test_b": OF_1S})
    after = run(tmp_path / "2", {"test_a": invalid, "test_b": NO_ANSWER})
    kinds = [line.partition(":")[0] for line in conclusions(compare([(before, after)]))]
    assert kinds[:2] == ["newly broken", "not compared"]


@pytest.mark.parametrize(
    ("before", "after", "words"),
    [
        ("fail", "pass", ["fixed, fails only without the change: test_a"]),
        ("fail", "fail", ["still fails, also with the change: test_a"]),
        ("fail", "invalid", []),
        ("pass", "pass", []),
    ],
)
def test_a_test_that_failed_before_the_change_is_named(tmp_path, before, after, words):
    sides = {"before": before, "after": after}
    pair = [run(tmp_path / s, {"test_a": verdict_of_reads(20, verdict=sides[s])}) for s in sides]
    assert [line for line in conclusions(compare([pair])) if "fail" in line] == words


def test_an_outage_that_outlasted_its_test_is_not_compared(tmp_path):
    """A test ends early when the guest cannot come back, so that outage looks short."""
    limits = ["cut.hit web reads: longest 5.0 s of 39 s, 0 further of 1"]
    still_out = verdict_of_reads(5, reads={"web": service(outage(5, over=False))}, limits=limits)
    after = run(tmp_path / "after", {"test_a": verdict_of_reads(24, limits=limits)})
    for before, compared in ((still_out, False), (verdict_of_reads(5, limits=limits), True)):
        found = compare([(run(tmp_path / str(compared), {"test_a": before}), after)])
        assert ("reads, longest" in [one.name for one in found.measures]) is compared
        assert bool(found.margins) is compared


def redundant(**seconds):
    found = [
        Finding(rule="limit.redundant", subject=vm, limit=70, value=s, facts={"objective": "cut"})
        for vm, s in seconds.items()
    ]
    limits = tuple(Measured(**one.model_dump(), met=one.value <= 70) for one in found)
    broken = tuple(one for one in found if one.value > 70)
    return Judgement(verdict=Verdict.FAIL if broken else Verdict.PASS, broken=broken, limits=limits)


@pytest.mark.parametrize(
    ("before", "after", "newly"),
    [
        ({"db": 87, "wiki": 99}, {"erp": 85, "dc": 96, "wiki": 98}, []),
        ({"db": 87, "wiki": 99}, {"erp": 85, "dc": 300}, ["dc"]),
        ({"db": 20, "wiki": 99}, {"db": 85, "wiki": 99}, ["db"]),
        ({"db": 50}, {"erp": 71}, ["erp"]),
    ],
)
def test_a_limit_that_the_former_vms_of_a_fault_had_missed_is_old(tmp_path, before, after, newly):
    sides = {"1": before, "2": after}
    pair = [run(tmp_path / side, {TEST: redundant(**times)}) for side, times in sides.items()]
    [outcome] = compare([(pair[0], pair[1])]).outcomes
    assert [one.subject for one in outcome.broken] == newly


def test_a_vm_that_stays_down_is_not_excused_by_the_former_ones(tmp_path):
    down = verdict_of_reads(0, reads={"erp": service(outage(85, over=False))}).reads
    sides = {"1": redundant(db=87), "2": redundant(erp=85).model_copy(update={"reads": down})}
    pair = [run(tmp_path / side, {TEST: judged}) for side, judged in sides.items()]
    assert compare([(pair[0], pair[1])]).outcomes[0].worse
