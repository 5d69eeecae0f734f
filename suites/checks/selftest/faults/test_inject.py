"""A fault's undo is owed before it is injected; its bite and its end are proved, on record."""

from threading import Barrier
from unittest.mock import Mock

import pytest
from quorate.errors import ClusterError, Invalid
from quorate.faults.guest import GuestStress
from quorate.faults.inject import Injector
from quorate.record.events import ExpectedError, FaultInjecting, FaultStep, PowerChange
from quorate.record.expected_lines import Alarm
from quorate.record.timeline import Timeline
from quorate.target.target import Capability, Unsupported

from suites.checks.selftest.faults.fake_fault import FakeExpiry, FakeFault, as_json


@pytest.fixture
def timeline():
    return Timeline()


@pytest.fixture
def inject(target, timeline, monkeypatch):
    monkeypatch.setattr("quorate.faults.inject.Expiry", FakeExpiry)
    monkeypatch.setattr("quorate.faults.inject.as_json", as_json)
    return Injector(target, timeline, ready=lambda: None)


@pytest.fixture
def fault(plan):
    return FakeFault(plan.data_nodes[:1])


def steps(timeline):
    return [(event.fault, event.step) for event in timeline.of(FaultStep)]


def of_fault(*names):
    return [("fault", name) for name in names]


def test_a_passing_body_lifts_the_fault_at_once(inject, fault, timeline):
    with inject(fault):
        assert fault.done == ["expiry", "inject"]
        assert steps(timeline) == of_fault("bites")
    assert fault.done == ["expiry", "inject", "lift", "cancel", "gone?"]
    assert steps(timeline) == of_fault("bites", "still bites", "lifted", "gone")


def test_the_fault_is_on_record_with_all_it_may_cause_before_it_does_harm(
    inject, fault, timeline, plan
):
    """Else what it does at once would come before it, and be nobody's."""
    known: list[bool] = []
    fault.victims, fault.may_be_fenced = plan.data_nodes, plan.data_nodes[1:]
    fault.disturbs_guests = False
    fault.causes = [ExpectedError(pattern="panic", why="it causes one")]
    fault.at_injection = lambda: known.extend(
        [timeline.knows(FaultInjecting), timeline.knows(ExpectedError)]
    )
    with inject(fault):
        pass
    [event] = timeline.of(FaultInjecting)
    assert known == [True, True]
    assert [(e.pattern, e.fault) for e in timeline.of(ExpectedError)] == [("panic", fault.name)]
    assert (event.fault, event.victims, event.may_be_fenced) == (
        *("fault", ("alpha", "bravo"), ("bravo",)),
    )
    assert event.disturbs_guests is False


@pytest.mark.parametrize(("named", "is_expected"), [(None, False), ((Alarm.IO_ERROR,), True)])
def test_a_fault_expects_an_alarm_about_data_only_by_its_name(
    inject, fault, timeline, named, is_expected
):
    fault.causes = [ExpectedError(pattern="^kernel: ", why="it is noisy", alarms=named)]
    with inject(fault):
        [noted] = timeline.of(ExpectedError)
    assert (Alarm.IO_ERROR in noted.alarms) is is_expected
    assert Alarm.SPLIT_BRAIN not in noted.alarms


def test_nothing_is_done_before_all_is_ready(target, fault, timeline):
    def refuse():
        raise ClusterError("web takes no writes")

    inject = Injector(target, timeline, ready=refuse)
    with pytest.raises(ClusterError, match=r"^web takes no writes$"), inject(fault):
        pytest.fail("the body must not run")
    inject.close()
    assert fault.done == []
    assert not timeline.knows(FaultInjecting)


def test_it_is_asked_for_readiness_before_each_fault(target, fault, timeline, monkeypatch):
    monkeypatch.setattr("quorate.faults.inject.Expiry", FakeExpiry)
    monkeypatch.setattr("quorate.faults.inject.as_json", as_json)
    asked: list[int] = []
    inject = Injector(
        target, timeline, ready=lambda: asked.append(len(timeline.of(FaultInjecting)))
    )
    for _ in range(2):
        with inject(fault):
            pass
    assert asked == [0, 1]


def test_a_failing_body_leaves_the_fault_until_it_is_closed(inject, fault, timeline):
    with pytest.raises(ZeroDivisionError), inject(fault):
        raise ZeroDivisionError
    assert fault.there
    assert steps(timeline) == of_fault("bites")
    inject.close()
    assert not fault.there
    assert steps(timeline) == of_fault("bites", "lifted")


def test_a_fault_that_ends_with_a_boot_has_ended_when_its_victim_was_fenced(
    inject, fault, timeline, plan
):
    fault.ends_with_boot = True
    with inject(fault):
        fault.there = False
        timeline.note(PowerChange(node=plan.data_nodes[0].name, change="stopped"))
    assert steps(timeline) == of_fault("bites", "ended")
    [event] = timeline.of(FaultInjecting)
    assert event.ends_with_boot


@pytest.mark.parametrize(
    ("ends", "changes"),
    [(False, [("alpha", "stopped")]), (True, []), (True, [("bravo", "stopped")]),
     (True, [("alpha", "suspended")])],
    ids=["one that survives a boot", "nobody fenced", "another fenced", "only suspended"],
)  # fmt: skip
def test_any_other_fault_must_still_bite(inject, fault, timeline, ends, changes):
    fault.ends_with_boot = ends

    def end():
        fault.there = False
        for node, change in changes:
            timeline.note(PowerChange(node=node, change=change))

    timeline.note(PowerChange(node="alpha", change="stopped"))  # before the fault
    with pytest.raises(Invalid, match="fault is still in effect"), inject(fault):
        end()


def test_a_fault_is_lifted_once_only(inject, fault):
    with inject(fault):
        pass
    inject.close()
    inject.close()
    assert fault.done.count("lift") == 1


def test_the_undo_is_owed_even_if_injecting_breaks(inject, fault):
    fault.breaks_at = "inject"
    with pytest.raises(OSError, match="inject went wrong"), inject(fault):
        pytest.fail("the body must not run")
    inject.close()
    assert fault.done == ["expiry", "inject", "lift", "cancel"]


@pytest.mark.usefixtures("clock")
def test_a_fault_that_does_not_bite_makes_no_honest_test(inject, fault, timeline):
    fault.takes_hold = False
    with (
        pytest.raises(Invalid, match=r"^no honest test: not in 30 s: fault takes effect"),
        inject(fault),
    ):
        pytest.fail("the body must not run")
    assert timeline.knows(FaultInjecting)
    assert steps(timeline) == []
    inject.close()
    assert "lift" in fault.done


def test_a_fault_that_ended_by_itself_makes_no_honest_test(inject, fault, timeline, clock):
    """Asked once: one that comes and goes did not bite all the time either."""
    begin_s = clock.now_s
    with (
        pytest.raises(Invalid, match=r"^no honest test: not in 0 s: fault is still in effect"),
        inject(fault),
    ):
        fault.late_answers = [False, True, True]
    assert clock.now_s == begin_s
    assert "lift" not in fault.done
    inject.close()
    assert steps(timeline) == of_fault("bites", "lifted")


@pytest.mark.usefixtures("clock")
def test_a_fault_that_does_not_go_away_makes_no_honest_test(inject, fault, timeline):
    fault.heals = False
    why = r"no honest test: not in 180 s: fault is gone, after 3 reverts$"
    with pytest.raises(Invalid, match=why), inject(fault):
        pass
    assert steps(timeline) == of_fault("bites", "still bites", "lifted")


def test_a_revert_that_was_forgotten_is_repeated(inject, fault, timeline, clock):
    fault.heals = False
    clock.after(1, lambda: setattr(fault, "heals", True))
    with inject(fault):
        pass
    assert fault.done.count("lift") == 2
    assert steps(timeline) == of_fault("bites", "still bites", "lifted", "gone")


@pytest.mark.usefixtures("clock")
def test_a_guest_that_keeps_its_fault_is_quoted(target, plan, shell):
    inject = Injector(target, Timeline(), ready=lambda: None, expiry=Mock())
    shell.answer("7008", "booted anew")
    why = r"not in 30 s: disk in web used up is gone, after 3 reverts; web answers: booted anew$"
    fault = GuestStress(plan.nodes["alpha"], plan.guests["web"], "disk")
    with pytest.raises(Invalid, match=why), inject(fault):
        pass
    assert sum("echo stop" in command for _, command in shell.asked) == 3


def test_a_bite_may_take_a_moment(inject, fault, clock):
    begin_s = clock.now_s
    fault.late_answers = [False, False, True]
    with inject(fault):
        assert clock.now_s - begin_s == 1.0


def test_a_fault_that_cannot_be_lifted_keeps_its_expiry_and_is_tried_again(inject, fault, timeline):
    fault.breaks_at = "lift"
    with pytest.raises(OSError, match="lift went wrong"), inject(fault):
        pass
    assert "cancel" not in fault.done
    assert ("fault", "lifted") not in steps(timeline)
    fault.breaks_at = ""
    inject.close()
    assert fault.done[-2:] == ["lift", "cancel"]


def test_faults_are_lifted_the_last_one_first(inject, fault, timeline):
    other = FakeFault(fault.victims, name="other")
    with pytest.raises(ZeroDivisionError), inject(fault), inject(other):
        raise ZeroDivisionError
    inject.close()
    assert steps(timeline)[2:] == [("other", "lifted"), ("fault", "lifted")]


def test_one_fault_that_stays_does_not_keep_the_others(inject, fault):
    stubborn = FakeFault(fault.victims, name="stubborn", breaks_at="lift")
    with pytest.raises(ZeroDivisionError), inject(fault), inject(stubborn):
        raise ZeroDivisionError
    with pytest.raises(OSError, match="lift went wrong"):
        inject.close()
    assert not fault.there


def test_a_target_that_cannot_do_it_is_left_alone(inject, target, fault, timeline):
    """Neither an expiry nor the record knows of it."""
    target.capabilities = frozenset({Capability.LINKS, Capability.HOST})
    refused = r"^fault needs power; this target offers host, links$"
    with pytest.raises(Unsupported, match=refused), inject(fault):
        pass
    assert fault.done == []
    assert timeline.of(FaultInjecting) == []


def test_after_a_fault_a_lack_makes_the_test_invalid_and_hides_nothing(inject, target, fault):
    other = FakeFault(fault.victims, name="other")
    with inject(fault):
        target.capabilities = frozenset()
        with pytest.raises(Invalid) as refused, inject(other):
            pass
    assert type(refused.value) is Invalid
    assert str(refused.value) == "other needs power; this target offers SSH alone"
    assert other.done == []


def test_the_same_fault_has_a_number_when_it_is_injected_again(inject, fault, timeline):
    for _ in range(2):
        with inject(fault):
            pass
    assert [event.fault for event in timeline.of(FaultInjecting)] == ["fault", "fault (2)"]
    assert steps(timeline)[4:] == [
        ("fault (2)", step) for step in ("bites", "still bites", "lifted", "gone")
    ]


def test_a_fault_written_for_the_first_release_states_no_lines(inject, fault, monkeypatch):
    monkeypatch.delattr(FakeFault, "expects")
    with inject(fault):
        assert fault.there


def test_several_faults_begin_at_one_moment_and_end_at_one_moment(inject, plan, timeline):
    together = Barrier(2, timeout=30)
    faults = [FakeFault((node,), name=node.name) for node in plan.data_nodes]
    for one in faults:
        one.at_injection = together.wait
        one.lift = lambda target, lift=one.lift: (together.wait(), lift(target))
    with inject(*faults):
        assert [one.there for one in faults] == [True, True]
    each = ["bites"] * 2 + ["still bites"] * 2 + ["lifted"] * 2 + ["gone"] * 2
    assert [step for _, step in steps(timeline)] == each


def test_if_one_of_several_faults_fails_all_are_reverted(inject, fault, plan):
    other = FakeFault(plan.data_nodes[1:], name="other", breaks_at="inject")
    with pytest.raises(OSError, match="inject went wrong"), inject(fault, other):
        pass
    inject.close()
    assert ["lift" in one.done for one in (fault, other)] == [True, True]
