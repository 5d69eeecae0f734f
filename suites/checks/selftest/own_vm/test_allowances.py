"""`restart_s` excuses the seen stop and boot of an own VM, and nothing else."""

import pytest
from hypothesis import example, given, settings, strategies
from quorate.judge.breaches import breach_of
from quorate.judge.invariants.placement import only_with_quorum
from quorate.judge.limits import CLASSES
from quorate.judge.objectives import measured, met_without, missed
from quorate.judge.verdict import judge
from quorate.record.events import JournalRead, KnownGap, OutageObjective
from quorate.record.timeline import Record
from quorate.report.failure import state
from quorate.report.sentences import sentence

from suites.checks.selftest.doctored import at, honest, unacknowledged, unanswered
from suites.checks.selftest.judge.doctors import HARMS, LOSSES
from suites.checks.selftest.judge.slow_nodes import REFERENCE, load
from suites.checks.selftest.own_vm.doctored_vm import (
    FAILED,
    SHIPPED,
    libvirt,
    moved,
    own,
    pacemaker,
    plus,
    requiring,
    silent,
    without_quorum,
)
from suites.checks.selftest.records import recovered, step

MOVE = SHIPPED.planned_move.hit
MOVE_S = int(MOVE.limits.writes.longest_s)
BOTH = {"limit.reads", "limit.writes"}
BEST_FIRST = ["pass", "invalid", "fail"]
seconds = strategies.integers(2, 200)
seeded = settings(derandomize=True, max_examples=25, deadline=None, database=None)


def broken(record, objective=MOVE, restart_s=120):
    return {one.rule for one in missed(requiring(record, objective, restart_s))}


@pytest.mark.parametrize(
    ("stop_s", "idle_s", "boot_s", "rules"),
    [
        (5, 20, 115, set()),
        (60, MOVE_S - 1, 60, set()),
        (5, MOVE_S + 1, 15, BOTH),
        (100, MOVE_S - 10, 31, BOTH),
    ],
    ids=["a long boot", "all at its limit", "an idle cluster", "stop and boot above restart_s"],
)
def test_the_rest_of_a_move_meets_the_shipped_limit(stop_s, idle_s, boot_s, rules):
    assert broken(moved(stop_s, idle_s, boot_s)) == rules


@pytest.mark.parametrize(
    ("idle_s", "boot_s", "is_met"), [(MOVE_S, 170, True), (MOVE_S * 3 // 2 + 5, 5, False)]
)
def test_a_slow_machine_stretches_restart_s_but_only_for_a_stop_and_a_boot(idle_s, boot_s, is_met):
    slow = moved(5, idle_s, boot_s, more=[load(at_s, 1.5) for at_s in range(0, 300, 5)])
    record = requiring(own(slow, **REFERENCE), MOVE, 120)
    assert met_without(record, missed(record)[0], lambda _: 0.0, slow=True) is is_met


def test_a_limit_names_the_part_that_restart_s_has_added():
    first = measured(requiring(moved(10, 20, 90), MOVE, 120))[0]
    assert f"outage 120.0 s (limit {MOVE_S + 100} s, with 100 s of restart_s)" in sentence(first)


@pytest.mark.parametrize(
    ("events", "rules"),
    [
        ([], BOTH),
        ([libvirt(25, "alpha", "", "reboot")], set()),
        ([libvirt(5, "alpha", "", "reboot")], BOTH),
        ([pacemaker(11), pacemaker(21, FAILED)], BOTH),
    ],
    ids=["never restarts", "reboots in place", "rebooted earlier", "its stop is given up"],
)
def test_a_silent_vm_whose_process_goes_on(events, rules):
    assert broken(silent(130, *events), SHIPPED.full_disk.hit) == rules


@pytest.mark.parametrize(
    ("change", "rules"),
    [
        (libvirt(36, "bravo", "Resumed Unpaused"), set()),
        (libvirt(130, "bravo", "Resumed Unpaused"), BOTH),
        (libvirt(36, "bravo", "Resumed Migrated"), BOTH),
    ],
    ids=["it runs at once", "libvirt keeps it paused", "a migration is no boot"],
)
def test_a_boot_begins_when_libvirt_lets_a_new_vm_run(change, rules):
    assert broken(moved(5, 20, 110, more=[change])) == rules


@pytest.mark.parametrize("name", ["unaffected", "short_freeze", "replication_loss", *CLASSES[:1]])
def test_a_restart_is_not_excused_where_none_is_allowed(name):
    of = getattr(SHIPPED, name)
    objective = of.bystander if name == CLASSES[0] else getattr(of, "hit", of)
    assert broken(moved(2, 1, 60), objective) == BOTH


@pytest.mark.parametrize(("writes_out_s", "rules"), [(12, set()), (0, {"limit.reads"})])
def test_its_reads_may_wait_only_while_its_writes_are_held(writes_out_s, rules):
    assert broken(silent(12, writes_out_s=writes_out_s), SHIPPED.power_cut.bystander) == rules


@pytest.mark.parametrize(
    ("longest_s", "idle_s", "rules"),
    [(195, 130, {"limit.reads"}), (195, 20, set()), (180, 130, set())],
    ids=["an idle cluster", "a sound one", "a limit that the user wrote"],
)
def test_a_record_of_format_8_is_judged_alike(longest_s, idle_s, rules):
    """Version 0.7.0 has written 75 s + 120 s. If the 75 s change, they must still be known."""
    limit = {"service": "reads", "longest_s": longest_s, "further": 1, "further_s": 2}
    stored = OutageObjective(at_s=0, name="planned_move.hit", guest="web", **limit)
    assert {one.rule for one in missed(own(moved(5, idle_s, 30, more=[stored])))} == rules


@pytest.mark.parametrize(
    ("ran_s", "lines", "is_broken"),
    [
        (140, [], True),
        (140, [pacemaker(39)], False),
        (140, [pacemaker(42)], True),
        (149, [pacemaker(12)], False),
        (152, [pacemaker(12)], True),
        (140, [pacemaker(12), pacemaker(32, FAILED)], True),
    ],
    ids=["never asked", "asked in time", "asked late", "a slow stop", "too slow", "given up"],
)
def test_without_quorum_only_its_stop_may_take_longer(ran_s, lines, is_broken):
    assert bool([*only_with_quorum(own(without_quorum(ran_s, *lines)))]) == is_broken


def test_the_time_that_its_stop_took_is_told_to_a_tenth():
    [found] = only_with_quorum(own(without_quorum(140, pacemaker(12), pacemaker(32.4, FAILED))))
    assert found.facts["restart_s"] == 20.4


def gap(rule, **more):
    return KnownGap(at_s=0, rule=rule, why="why", remedy="fix", **more)


def unexcused(record):
    record = plus(record, recovered(record.end_s))
    found = [*missed(record), *only_with_quorum(record)]
    return {one.rule for one in found if not breach_of(record, one).verdict.is_green}


@pytest.mark.parametrize(("ran_s", "rules"), [(20, set()), (80, set()), (200, {"I4.stayed"})])
def test_a_vm_without_held_writes_has_only_its_stop_timeout(ran_s, rules):
    assert unexcused(own(without_quorum(ran_s, pacemaker(12)))) == rules


def test_the_gap_of_a_paused_vm_stays_open():
    out_s = int(SHIPPED.guest_crash.hit.limits.writes.longest_s) + 10
    stated = gap("limit.reads limit.writes", lengthens="fault", most=out_s + 20)
    assert unexcused(requiring(silent(out_s, stated), SHIPPED.guest_crash.hit, 120)) == set()


@pytest.mark.parametrize(("idle_s", "is_met"), [(20, True), (60, False)])
def test_the_most_of_a_gap_leaves_out_its_boot(idle_s, is_met):
    stated = gap("limit.reads limit.writes", lengthens="restart", most=50)
    record = requiring(moved(5, idle_s, 100, more=[stated]), SHIPPED.unaffected, 120)
    assert unexcused(record) == (set() if is_met else BOTH)


@pytest.mark.parametrize(("idle_s", "rules"), [(MOVE_S - 5, set()), (MOVE_S + 40, BOTH)])
def test_a_stop_within_a_gap_is_taken_off_once(idle_s, rules):
    more = [gap("limit", lengthens="fault"), step(100, "lifted")]
    assert unexcused(requiring(moved(90, idle_s, 10, more=more), MOVE, 120)) == rules


@pytest.mark.parametrize(("writes_out_s", "rules"), [(90, set()), (45, {"limit.reads"})])
def test_a_gap_of_held_writes_covers_the_reads_that_wait_with_them(writes_out_s, rules):
    stated = gap("limit.writes", subject=r"unaffected web\..+", lengthens="fault")
    record = silent(90, stated, writes_out_s=writes_out_s)
    assert unexcused(requiring(record, SHIPPED.unaffected, 120)) == rules


def power_cut(until_s, base_s, restart_s=None):
    """Return the real power cut, in which web boots from 21.4 s, with a longer outage."""
    events = map(unacknowledged("web", 0, until_s), honest().events)
    events = map(unanswered("web", 0, until_s), events)
    limits = MOVE.limits.model_dump(exclude_none=True)
    limits["reads"]["longest_s"] = limits["writes"]["longest_s"] = base_s
    objective = type(MOVE)(MOVE.name, MOVE.limits.model_validate(limits), stated=frozenset())
    kept = (e for e in events if not (isinstance(e, OutageObjective) and e.guest == "web"))
    return requiring(Record(kept), objective, restart_s)


def test_a_stop_or_boot_that_no_observer_could_see_blames_no_cluster():
    record = power_cut(60, 10, 120)
    assert judge(record).verdict == "fail"
    assert judge(record.without(JournalRead)).verdict == "invalid"
    assert judge(power_cut(60, 10, 20).without(JournalRead)).verdict == "fail"


@pytest.mark.parametrize(
    ("base_s", "restart_s", "words"),
    [(30, 20, "web took 39 s to stop and boot"), (10, 120, "The detection took")],
)
def test_a_failure_blames_its_boot_only_beyond_restart_s(tmp_path, base_s, restart_s, words):
    record = power_cut(60, base_s, restart_s)
    said = " ".join(state(judge(record), record, tmp_path).lines)
    assert words in said
    assert ("raise its `restart_s`" in said) == (restart_s == 20)


@seeded
@given(seconds, seconds, seconds, strategies.integers(0, 300), strategies.sampled_from(CLASSES))
def test_a_move_is_judged_as_that_of_a_small_guest_without_the_stop_and_boot(
    stop_s, idle_s, boot_s, restart_s, name
):
    objective = getattr(SHIPPED, name).hit
    rest_s = idle_s + max(0, stop_s + boot_s - restart_s)
    if "limit.writes" in broken(silent(rest_s), objective, None):
        assert broken(moved(stop_s, idle_s, boot_s), objective, restart_s) >= {"limit.writes"}


@seeded
@given(seconds, seconds, strategies.integers(0, 300))
def test_a_lost_quorum_is_judged_as_for_a_small_guest_without_the_stop(wait_s, stop_s, restart_s):
    small = without_quorum(wait_s + max(0, stop_s - restart_s))
    vm = own(without_quorum(wait_s + stop_s, pacemaker(10 + wait_s)), restart_s)
    assert len([*only_with_quorum(vm)]) == len([*only_with_quorum(small)])


@settings(seeded, max_examples=12)
@given(
    strategies.integers(40, 65),
    strategies.integers(10, 60),
    strategies.integers(0, 60),
    strategies.none() | strategies.sampled_from([*(HARMS | LOSSES).values()]),
)
@example(65, 15, 60, None)
@example(65, 30, 20, None)
def test_a_real_record_is_never_judged_more_kindly_but_for_the_boot(
    until_s, base_s, restart_s, harm
):
    """The small guest gets the boot on top of its limit, and a second for the last request."""
    boot_s = min(restart_s, until_s + 1 - 21.4)
    records = power_cut(until_s, base_s + boot_s), power_cut(until_s, base_s, restart_s)
    small, vm = (judge(harm(one, at(15)) if harm else one).verdict for one in records)
    assert BEST_FIRST.index(vm) >= BEST_FIRST.index(small)
