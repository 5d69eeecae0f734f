"""What a design promises for a schedule, and which schedules are drawn."""

from collections import Counter
from contextlib import ExitStack
from functools import reduce
from random import Random
from unittest.mock import Mock

import pytest
import quorate as q
from quorate.explore.choices import pairs_of
from quorate.explore.coverage import coverage, possible_pairs
from quorate.explore.draw import draw
from quorate.explore.source import source_of
from quorate.explore.state import State
from quorate.explore.store import Store
from quorate.faults.inject import Injector
from quorate.paths import CHECKOUT, FIXTURES
from quorate.plan.load import load
from quorate.record.timeline import Timeline
from quorate.site.check.check import clusters
from quorate.site.twin import folder, make

from suites.checks.selftest.fakes import FakeShell, FakeTarget

DESIGNS = ["", "two-nodes", "qdevice", "shared-disk", "live-migration", "three-hosts"]


def plan_of(design):
    return load(FIXTURES / "lab.yml", profiles=design.split())


def state_after(design, *steps):
    """Each step is Python, with the names of the plan."""
    topology = plan_of(design).topology
    names = {"q": q, **topology.machines, **topology.guests}
    return reduce(
        State.after, (eval(f"q.Step(q.{s})", names) for s in steps), State.healthy(topology)
    )


@pytest.mark.parametrize(
    ("design", "steps", "places", "why"),
    [
        ("", ["PowerOff(alpha)"], "bravo", ""),
        ("", ["PowerOff(arbiter)", "Standby(alpha)"], "bravo", ""),
        ("", ["PowerOff(alpha)", "PowerOff(bravo), 'recovery'"], "alpha", ""),
        ("", ["Move(web, bravo, source=alpha)", "PowerOff(bravo), 2"], "alpha", ""),
        ("", ["Move(shop, alpha, source=bravo)", "Move(web, bravo, source=alpha)"], "bravo", ""),
        ("", ["SlowResync(bravo, web)", "PowerOff(bravo)"], "alpha", ""),
        ("", ["SlowResync(bravo, web)", "PowerOff(alpha)"], "", "newest data is left for web"),
        ("", ["PowerOff(alpha)", "Standby(bravo), 'resync'"], "", "web and shop"),
        ("", ["PowerOff(arbiter)", "Shutdown(bravo)"], "", "no quorum without arbiter and bravo"),
        ("two-nodes", ["DroppedTraffic(alpha, peer=bravo)"], "alpha bravo", ""),
        ("shared-disk", ["Standby(alpha)", "PowerOff(bravo)"], "", "web and shop"),
    ],
)
def test_topology_says_what_survives(design, steps, places, why):
    state = state_after(design, *steps)
    assert state.places(state.topology.guests["web"]) == {*places.split()}
    assert state.beyond_design.endswith(why)
    assert bool(state.beyond_design) == bool(why)


@pytest.mark.parametrize(
    ("design", "steps", "moments"),
    [
        ("", ["PowerOff(alpha)"], "fencing promotion start resync"),
        ("", ["FrozenNode(alpha)"], "fencing promotion start"),
        ("", ["PowerOff(arbiter)"], "fencing"),
        ("", ["Standby(alpha)", "PowerOff(alpha)"], "fencing"),
        ("", ["PowerOff(arbiter)", "PowerOff(alpha)"], ""),
        ("", ["Standby(alpha)", "PowerOff(arbiter), 5"], ""),
        ("shared-disk", ["PowerOff(alpha)"], "fencing start"),
        ("live-migration", ["Standby(alpha)"], "migration"),
    ],
)
def test_only_a_moment_that_must_come_is_offered(design, steps, moments):
    assert {*state_after(design, *steps).moments()} == {*moments.split()}


@pytest.mark.parametrize("design", [*DESIGNS, "twin"])
def test_drawn_schedule_is_possible_and_survives_its_files(design, tmp_path):
    if design == "twin":
        folder.write(make.make(*clusters([CHECKOUT / "examples/cluster"])), tmp_path / "twin")
    plan = load(tmp_path / "twin") if design == "twin" else plan_of(design)
    store = Store(tmp_path, plan)
    for seed in range(8):
        schedule, module, ran = draw(plan.topology, Counter(), Random(seed)), {}, []
        store.save(entry := store.entry_of(schedule))
        exec(source_of(schedule, "x", ['a log line\nwith """ and \\']), module)
        module["test_schedule_x"](plan, lambda *steps, ran=ran: ran.extend(steps))

        assert 2 <= len(schedule) == len(pairs_of(plan.topology, schedule)) <= 5
        assert (
            schedule == tuple(ran) == store.schedule_of(Store(tmp_path, plan).entries[entry.name])
        )
        for step in schedule:
            step.fault.check_fit(plan)


def test_same_seed_draws_the_same(plan):
    first, again, other = (draw(plan.topology, Counter(), Random(seed)) for seed in (1, 1, 2))
    assert first == again != other


def test_pairs_that_were_not_met_come_first(plan):
    topology, rare = plan.topology, [("standby", "healthy"), ("freeze", "promotion")]
    covered = Counter(possible_pairs(topology) - {*rare})
    for seed in range(3):
        assert pairs_of(topology, draw(topology, covered, Random(seed)))[:2] == rare
    title, *table = coverage(topology, covered)
    assert f"{len(covered)} of {len(covered) + 2} pairs" in title
    assert [row.split()[0] for row in table if "." in row] == ["freeze", "standby"]


@pytest.mark.parametrize("design", DESIGNS)
def test_no_command_goes_to_a_node_that_another_step_has_cut_off(design, tmp_path, monkeypatch):
    """Each node still answers and has its Pacemaker, as in the first seconds after a fault."""
    plan, overlaps = plan_of(design), 0
    for seed in range(25):
        target, state = FakeTarget(plan, tmp_path, FakeShell()), State.healthy(plan.topology)
        inject = Injector(target, Timeline(), ready=lambda: None, expiry=Mock())
        with ExitStack() as in_place:
            for step in draw(plan.topology, Counter(), Random(seed)):
                for act in ("inject", "bites", "lift", "gone"):
                    monkeypatch.setattr(type(step.fault), act, lambda *_: True)
                in_place.enter_context(inject(step.fault))
                state = state.after(step)
                if state.lost and (left := plan.topology.nodes.keys() - state.lost):
                    overlaps += len(state.faults) > 1
                    assert {fault.elsewhere(target).name for fault in state.faults} <= left
        inject.close()
    assert overlaps
