"""What earlier runs tell about the time of a test."""

import json

import pytest
from quorate.build.estimate import AROUND_S, Estimate
from quorate.plan.load import load

TEST = "test_own.py::test_cut[web]"
JUNIT = """<testsuite><testcase classname="test_own" name="test_cut[web]" time="1">
<properties><property name="cluster_s" value="{}"/></properties>{}</testcase></testsuite>"""


def minutes(reports, marks, seconds, *, failed):
    (run := reports / "2026-01-01_000000").mkdir(exist_ok=True)
    (run / (folder := "test_own.py.test_cut[web]")).mkdir(exist_ok=True)
    (run / folder / "test.json").write_text(json.dumps({"id": TEST}))
    (run / "run.json").write_text(json.dumps({"profile": "tcg", "clock_rate": "0.5"}))
    (run / "plan.json").write_text(json.dumps({}))
    (run / "junit.xml").write_text(JUNIT.format(seconds, '<failure message="late"/>' * failed))
    plan = load().model_copy(update={"clock_rate": 0.5})
    return (
        Estimate(plan, None, "tcg", reports).test_s(TEST, marks, has_fault=True) - AROUND_S
    ) / 60


@pytest.mark.parametrize(
    ("marks", "seconds", "failed", "expected"),
    [
        ((), 30, False, 0.5),
        (("returns",), 1200, True, 20),
        (("returns",), 30, True, 76.4 / 60),
        ((), 1200, True, 36.4 / 60),
    ],
)
def test_a_failure_counts_only_if_it_came_late_in_a_return(
    tmp_path, marks, seconds, failed, expected
):
    assert minutes(tmp_path, marks, seconds, failed=failed) == pytest.approx(expected)


def test_a_test_is_expected_sooner_with_the_labs_clock_than_at_its_working_rate(tmp_path, state):
    def seconds(plan):
        return Estimate(plan, state, "tcg", tmp_path).test_s(TEST, (), has_fault=True) - AROUND_S

    adaptive = load()
    fixed = adaptive.model_copy(update={"clock_rate": 0.1})  # the working rate of a usual machine
    assert seconds(fixed) / seconds(adaptive) == pytest.approx(2.5)


def test_busy_cpus_keep_the_clock_at_its_working_rate_until_each_monitor_has_run(tmp_path, state):
    def seconds(plan):
        estimate = Estimate(plan, state, "tcg", tmp_path)
        return estimate.test_s(TEST, {"minutes"}, ["monitors.busy"], has_fault=True)

    adaptive = load()
    assert seconds(adaptive) == seconds(adaptive.model_copy(update={"clock_rate": 0.1}))
    assert seconds(adaptive) > adaptive.topology.timers.membership_s / 0.1


@pytest.mark.parametrize(("release", "is_long"), [("bookworm", True), ("trixie", False)])
def test_the_upgrade_to_debian_13_gets_half_an_hour_where_it_runs(
    tmp_path, state, release, is_long
):
    estimate = Estimate(load().model_copy(update={"release": release}), state, "tcg", tmp_path)
    assert (estimate.test_s(TEST, {"release_upgrade"}, has_fault=True) >= 1800) is is_long


def test_the_installation_on_bare_nodes_takes_much_longer_than_a_build(tmp_path, state):
    estimate = Estimate(load(), state, "tcg", tmp_path)
    on_bare_nodes_s = estimate.test_s(TEST, {"slow"}, has_fault=False)
    assert on_bare_nodes_s > estimate.start_s(builds=True) + 5 * 60
