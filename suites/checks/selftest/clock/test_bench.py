"""The benchmark of the clocks shows what the judge has measured."""

import pytest
from quorate.bench_clocks import Measured, print_clocks, result_of
from quorate.judge.verdict import judge

from suites.checks.selftest.doctored import honest
from suites.checks.selftest.stored_runs import run


def test_a_row_has_the_outage_and_the_phases_of_the_stored_verdict(tmp_path):
    judged = judge(honest())
    slowest = max(judged.writes.values(), key=lambda one: one.outages[0].length_s)
    verdict, outage_s, phases_s = result_of(run(tmp_path, {"test_cut[web]": judged}))
    assert verdict == "pass"
    assert outage_s == slowest.outages[0].length_s > 20
    assert [*phases_s.values()] == [one.length_s for one in slowest.phases]
    assert len(phases_s) == 5


def test_a_run_without_a_verdict_ends_the_benchmark(tmp_path):
    with pytest.raises(SystemExit, match="the test has no verdict"):
        result_of(tmp_path)


def test_the_table_ends_with_the_ratio_of_the_times(capsys):
    times_s = {"adaptive": 50, "fixed 0.1": 200}
    print_clocks([Measured("cut", c, s, 0.5, "pass", 9, {}) for c, s in times_s.items()])
    assert "takes 0.25 of the time" in capsys.readouterr().out
