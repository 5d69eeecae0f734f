"""The rate follows the nodes' work, other programs and this machine's speed, and nothing else."""

import pytest
from quorate.clock.page import Setting
from quorate.clock.policy import BURST, RatePolicy
from quorate.clock.speed import SAMPLES, SpeedFollower, quick_rate
from quorate.plan.load import load

WORKING = 0.1
IDLE, ONE_NODE = (0, 0.0), (1, 1.0)


def after(*ticks, policy=None):
    """Return a policy after ticks, each with the CPUs that the nodes wanted and got."""
    policy = policy or RatePolicy(cpus=2)
    for wanted, got in ticks:
        policy.next_rate(WORKING, wanted=wanted, got=got)
    return policy


def test_a_lab_that_waits_runs_in_real_time():
    assert after(*[IDLE] * 100).rate == 1


def test_a_burst_has_the_working_rate():
    assert after(*[IDLE] * 100, *[ONE_NODE] * BURST).rate == WORKING


def test_a_pause_after_a_burst_soon_runs_in_real_time():
    assert after(*[IDLE] * 100, *[ONE_NODE] * BURST, *[IDLE] * 4).rate == 1


def test_a_step_after_a_short_pause_does_not_raise_it():
    paused = after(*[IDLE] * 100, *[ONE_NODE] * BURST, IDLE)
    before = paused.rate
    assert after(*[ONE_NODE] * 3, policy=paused).rate == before


def test_a_chain_of_short_steps_has_it_too():
    assert after(*[IDLE] * 100, *[*[ONE_NODE] * (BURST - 1), IDLE] * 30).rate < 1.2 * WORKING


@pytest.mark.parametrize("tick", [ONE_NODE, (2, 1.8), (3, 1.8)])
def test_loaded_nodes_neither_raise_nor_lower_it(tick):
    assert after(*[tick] * 200).rate == WORKING


def test_other_programs_lower_it_until_they_end():
    policy = after(*[(1, 0.4)] * 200)
    assert (policy.rate, policy.missed) == (pytest.approx(WORKING / 2, rel=0.15), 0)
    assert after(*[ONE_NODE] * 100, policy=policy).rate == WORKING


def test_what_the_lowest_rate_cannot_make_up_for_is_missed():
    policy = after(*[(1, 0.01)] * 200)
    assert policy.rate == pytest.approx(WORKING / 5)
    assert policy.missed > 0.5


@pytest.fixture
def hear(page):
    """Tell a follower of calculations that took so many real milliseconds on each node."""
    page.set(Setting(0.4, quick_rate=0.8))
    follower = SpeedFollower(page)

    def hear(*, age_s=0.0, **real_ms):
        return [
            follower.hear(node, took_ms * page.rate, at_s=page.now_s() - age_s)
            for _ in range(SAMPLES)
            for node, took_ms in real_ms.items()
        ]

    return hear


def test_the_working_rate_follows_this_machine_down_and_up_again(page, hear):
    hear(alpha=5.2, bravo=5.2)
    assert page.working_rate == pytest.approx(0.2)
    assert hear(alpha=2.6, bravo=2.6)[-1] == pytest.approx(0.8 * 1.3)
    assert page.working_rate == pytest.approx(0.4)


def test_one_slow_node_does_not_lower_it(page, hear):
    hear(bravo=2.6, alpha=20.0)
    assert page.working_rate == pytest.approx(0.4)


def test_an_old_calculation_tells_nothing(page, hear):
    assert {*hear(alpha=5.2, age_s=3.0)} == {0.0}
    assert page.working_rate == 0.4


@pytest.mark.parametrize(
    ("profiles", "cpus", "rate"),
    [(["three-hosts"], 2, 0.133), (["three-hosts"], 3, 0.2), ([], 2, 0.2), ([], 1, 0.2)],
)
def test_more_data_nodes_than_cpus_get_a_slower_clock(monkeypatch, profiles, cpus, rate):
    monkeypatch.setattr("os.sched_getaffinity", lambda _: {*range(cpus)})
    assert round(quick_rate(load(profiles=profiles)), 3) == rate
