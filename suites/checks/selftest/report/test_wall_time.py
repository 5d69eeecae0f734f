"""Where a test's time goes, and how soon a wait looks again."""

import lzma

import pytest
from quorate import lab_time
from quorate.cluster.pace import Pace
from quorate.record.events import PowerChange, Read

from suites.checks.bench import __main__ as bench, costs
from suites.checks.bench.wall_time import of_record
from suites.checks.selftest.doctored import CAPTURED, edited, honest
from suites.checks.selftest.verdicts import store_run


def test_the_parts_of_a_real_power_cut_add_up_to_its_record():
    record = honest()
    parts = of_record(record)
    del parts["judging"]
    assert sum(parts.values()) == pytest.approx(record.end_s - record.opened.at_s)
    assert (round(parts["baseline"]), max(parts, key=parts.get)) == (5, "recovery")
    assert parts["holding"] < 1


def test_a_late_snapshot_costs_nothing_while_a_guest_is_down():
    down = edited(honest(), Read, lambda _: {"problem": "timeout"}, since_s=0, guest="web")
    assert of_record(down)["polling"] < 1 < of_record(honest())["polling"]


def test_the_bench_refuses_what_is_no_run(monkeypatch, tmp_path):
    monkeypatch.setattr("sys.argv", ["bench", str(tmp_path / "report.html")])
    with pytest.raises(SystemExit, match="has no test with a fault"):
        bench.main()


def test_the_bench_names_the_costliest_tests_and_waits(monkeypatch, tmp_path, capsys):
    [record] = store_run(tmp_path).glob("*/timeline.jsonl")
    record.write_bytes(lzma.decompress(CAPTURED.read_bytes()))
    [test] = costs.of_tests([tmp_path])
    assert test.wall_s == pytest.approx(honest().end_s - honest().opened.at_s, abs=2)
    assert costs.of_waits([test, test])[0] == (test.longest.name, 2 * test.longest.wall_s)
    assert [kind for kind in test.waits if "NODE" in kind]
    assert not [kind for kind in test.waits if "alpha" in kind or "web" in kind]
    monkeypatch.setattr("sys.argv", ["bench", str(tmp_path)])
    bench.main()
    assert capsys.readouterr().out.count(f" {test.longest.wall_s:.0f} s") == 2


def pauses_s(pace, count):
    for _ in range(count):
        began_s = lab_time.now_s()
        pace.pause(5)
        yield round(lab_time.now_s() - began_s)


@pytest.mark.usefixtures("clock")
def test_a_wait_looks_again_soon_after_a_change_but_not_during_an_outage():
    pace, record = Pace(), honest()
    assert [*pauses_s(pace, 1)] == [5]
    pace.hear(record.of(PowerChange)[0])
    assert [*pauses_s(pace, 5)] == [1, 1, 2, 4, 5]
    failed = next(read for read in record.of(Read) if read.problem)
    pace.hear(failed)
    pace.hear(record.of(PowerChange)[0])
    assert [*pauses_s(pace, 1)] == [5]
    pace.hear(failed.model_copy(update={"problem": None}))
    assert [*pauses_s(pace, 1)] == [1]
