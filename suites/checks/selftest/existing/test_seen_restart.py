"""What a verdict grants to the services of an inventory, and what it says of their probes."""

import pytest
from quorate.judge import limits, objectives
from quorate.judge.doubts.evidence import restarts_unseen
from quorate.judge.explanation import is_explained
from quorate.judge.verdict import judge
from quorate.plan.elements import Guest
from quorate.plan.load import load
from quorate.plan.monitors import ResourceTimers
from quorate.plan.probed import Probed, probed_by
from quorate.record.events import Opened, StoreRead, Write
from quorate.record.observers import JOURNALS, POWER_LOG
from quorate.record.timeline import Record
from ruamel.yaml import YAML

from suites.checks.selftest.doctored import edited, honest
from suites.checks.selftest.node_events import line
from suites.checks.selftest.own_vm.doctored_vm import BEGIN_S, moved, requiring

TIMERS = load().topology.timers


@pytest.fixture
def real(tmp_path):
    """Return the objectives of an inventory, with a user's file over them."""

    def of(own=limits.DEFAULT):
        YAML(typ="safe").dump(limits.in_force(own, TIMERS, 120), tmp_path / "kept.yml")
        return limits.load(tmp_path / "kept.yml")

    return of


def move_of(loaded):
    return limits.with_seen_restarts(loaded, TIMERS, 120).planned_move.hit


def existing(record, *unoffered, **web):
    topology = load().topology.model_copy(deep=True)
    topology.guests["web"] = topology.guests["web"].model_copy(update=web)
    topology.resources["db"] = ResourceTimers(kind="other")
    topology.resources["drbd-web"] = ResourceTimers(kind="drbd")
    update = {"topology": topology, "unoffered": (POWER_LOG.name, *unoffered)}
    return edited(record, Opened, lambda _: update)


def is_late(record, objective):
    return any(one.is_of("limit.reads") for one in objectives.missed(requiring(record, objective)))


@pytest.mark.parametrize(
    ("parts", "late"),
    [
        ({"idle_s": 10}, False),
        ({"idle_s": 95}, True),
        ({"idle_s": 10, "boot_s": 105}, False),
        ({"idle_s": 10, "stop_s": 95}, False),
        ({"idle_s": 10, "boot_s": 140}, True),
    ],
)
def test_restart_s_excuses_only_a_stop_and_a_boot(real, parts, late):
    record = existing(moved(**parts))
    assert is_late(record, move_of(real())) == late
    assert is_late(record, real().planned_move.hit) == late, "as 0.8.0 has stored it"


@pytest.mark.parametrize(
    ("resource", "action", "late"),
    [
        ("db", "start", False),
        ("db", "stop", False),
        ("db", "demote", False),
        ("db", "monitor", True),
        ("drbd-web", "promote", True),
    ],
)
def test_each_part_of_a_service_may_take_its_time(real, resource, action, late):
    what = f"{action} operation for {resource} on bravo"
    more = (
        line(
            BEGIN_S + 6,
            "bravo",
            "pacemaker-controld",
            f" notice: Requesting local execution of {what}",
        ),
        line(BEGIN_S + 96, "bravo", "pacemaker-controld", f" notice: Result of {what}: ok"),
    )
    record = existing(moved(idle_s=95, more=more), kind="resource")
    assert is_late(record, move_of(real())) == late


def test_a_limit_that_the_user_has_written_stays_whole(real, tmp_path):
    (own := tmp_path / "own.yml").write_text("planned_move: {hit: {reads: {longest_s: 130}}}")
    assert not is_late(existing(moved(idle_s=95)), move_of(real(own)))


@pytest.mark.parametrize(("idle_s", "is_open"), [(95, True), (150, False)])
def test_without_journals_a_slow_stop_cannot_be_told_from_a_slow_cluster(real, idle_s, is_open):
    record = requiring(existing(moved(idle_s=idle_s), JOURNALS.name), move_of(real()))
    doubts = [*restarts_unseen(record)]
    assert {is_explained(record, one, doubts) for one in objectives.missed(record)} == {is_open}


@pytest.mark.parametrize(
    ("probe", "sign"),
    [("ping://db", "ping"), ("connect://db:25", "port"), ("tcp://db:25", ""), ("http://db/", "")],
)
def test_a_service_that_only_its_port_or_a_ping_has_shown_is_not_tested(probe, sign):
    signs = probed_by([Probed(probe=probe).guest((), Guest(address="db").named("web"))])
    kept = (
        e for e in honest().events if not (isinstance(e, Write | StoreRead) and "web" in e.store)
    )
    update = {
        "probed_by": signs,
        "stores": ("shop.redis", "shop.file"),
        "topology": load().topology,
    }
    untested = [
        one.subject for one in judge(edited(Record(kept), Opened, lambda _: update)).untested
    ]
    expected = [f"whether web serves, since only its {sign} was probed"] * bool(sign)
    assert [one for one in untested if "serves" in one] == expected
