"""What this machine did to the lab: waits, stalls, strangers and theft, second by second."""

import json
from dataclasses import replace
from datetime import timedelta
from itertools import pairwise

import psutil
import pytest
from quorate.clock.page import Totals
from quorate.errors import Invalid, LabError
from quorate.observe import host_load as module
from quorate.observe.host_load import HostLoad, Reading, load_between
from quorate.observe.processor_time import TICK_S, Strangers
from quorate.record import events
from quorate.record.timeline import Timeline
from quorate.waiting import wait_until

from suites.checks.selftest.observe.test_qemu_time import FakeProcess
from suites.checks.selftest.processes import running

ALPHA, BRAVO, BRAVO_AGAIN = ("alpha", 4000), ("bravo", 5000), ("bravo", 6000)


def waits(of):
    nobody = dict.fromkeys(of, 0.0)
    return Reading(10.0, 10.0, busy_s=0.0, own_s=0.0, stolen_s=0.0, waited_s=of, stalled_s=nobody)


def test_waits_and_stalls_are_those_of_nodes_that_had_power_all_the_time():
    last = waits({ALPHA: 5.0, BRAVO: 7.0})
    now = replace(
        waits({ALPHA: 5.5, BRAVO_AGAIN: 9.0}),
        at_s=12.0,
        real_s=12.0,
        stalled_s={ALPHA: 0.4, BRAVO_AGAIN: 0.6},
    )
    load = load_between(last, now, processors=2)
    assert (load.at_s, load.seconds) == (12.0, 2.0)
    assert load.waited == {"alpha": 0.25}
    assert load.stalled_s == {"alpha": 0.4}


def test_a_wait_that_was_estimated_too_long_is_never_less_than_none():
    now = replace(waits({ALPHA: 4.9}), at_s=11.0, real_s=11.0)
    assert load_between(waits({ALPHA: 5.0}), now, processors=2).waited == {"alpha": 0.0}


@pytest.mark.parametrize(
    ("busy_s", "own_s", "strangers"), [(3.0, 1.0, 0.5), (3.0, 3.0, 0.0), (3.0, 3.2, 0.0)]
)
def test_strangers_have_what_is_busy_and_not_our_own_as_a_share_of_all_processors(
    busy_s, own_s, strangers
):
    last = replace(waits({}), busy_s=100.0, own_s=50.0)
    now = replace(last, at_s=12.0, real_s=12.0, busy_s=100.0 + busy_s, own_s=50.0 + own_s)
    assert load_between(last, now, processors=2).strangers == strangers


@pytest.mark.parametrize(
    ("processors", "busy", "waited", "strangers"),
    [(32, 4, 0.0, 0.0), (32, 24, 0.01, 0.01), (32, 30, 0.6, 0.6), (2, 0.2, 0.6, 0.1)],
    ids=["a few CPUs", "most CPUs", "too many CPUs", "nodes wait for each other"],
)
def test_other_programs_count_only_as_far_as_a_node_waited(processors, busy, waited, strangers):
    last = waits({ALPHA: 0.0, BRAVO: 0.0})
    now = replace(waits({ALPHA: 0.0, BRAVO: waited}), at_s=11.0, real_s=11.0, busy_s=busy)
    assert load_between(last, now, processors=processors).strangers == strangers


def test_another_lab_has_a_share_of_its_own_and_is_no_stranger():
    last = replace(waits({}), neighbours_s=7.0)
    now = replace(last, at_s=12.0, real_s=12.0, busy_s=4.0, own_s=1.0, neighbours_s=9.0)
    load = load_between(last, now, processors=2)
    assert (load.neighbours, load.strangers) == (0.5, 0.25)


def test_a_load_has_the_rates_of_a_clock_that_follows_the_work():
    last = replace(waits({ALPHA: 0.0}), totals=Totals(0.0, 0.0))
    now = replace(waits({ALPHA: 2.0}), at_s=11.0, real_s=14.0, totals=Totals(0.1, 0.2))
    load = load_between(last, now, processors=2)
    assert (load.seconds, load.waited) == (1.0, {"alpha": 0.5})
    assert dict(load.clock) == {"rate": 0.25, "working_rate": 0.1, "missed": 0.2}


def test_theft_is_a_share_of_all_processors():
    last = replace(waits({}), stolen_s=3.0)
    assert (
        load_between(last, replace(last, at_s=12.0, real_s=12.0, stolen_s=4.0), processors=2).stolen
        == 0.25
    )


@pytest.fixture
def timeline():
    return Timeline()


@pytest.fixture
def load(lab, timeline, tmp_path, monkeypatch):
    """It looks fast, at a /proc of its own."""
    monkeypatch.setattr("quorate.observe.processor_time.PROC", tmp_path)
    monkeypatch.setattr(module, "SAMPLE", timedelta(milliseconds=2))
    monkeypatch.setattr(module, "PERIOD", timedelta(milliseconds=10))
    load = HostLoad(lab, timeline)
    yield load
    load.stop()


@pytest.fixture
def init(lab, tmp_path):
    """This process stands for the capsule's init; the names of its children, in its file."""
    me = psutil.Process()
    record = {"pid": me.pid, "started_s": me.create_time() - psutil.boot_time()}
    (lab.state.folder / "capsule.json").write_text(json.dumps(record))
    children = tmp_path / f"{me.pid}/task/{me.pid}/children"
    children.parent.mkdir(parents=True)
    children.write_text("")
    return children


def later(timeline, seconds=2):
    """What is noted after that many more notes: at least one whole period later."""
    count = len(timeline.of(events.HostLoad)) + seconds
    more = lambda: len(timeline.of(events.HostLoad)) >= count  # noqa: E731
    wait_until("it notes", more, every=timedelta(milliseconds=1))
    return timeline.of(events.HostLoad)[-1]


def test_the_load_is_known_when_its_observer_has_started(load, timeline):
    """Else a trial whose other observers start quickly takes a busy machine for free."""
    load.start()
    assert timeline.knows(events.HostLoad)


def test_a_load_that_cannot_be_read_ends_the_start(load, monkeypatch):
    monkeypatch.setattr(psutil, "cpu_times", lambda: 1 / 0)
    with pytest.raises(Invalid, match="host_load ended: ZeroDivisionError"):
        load.start()


def test_a_load_that_never_arrives_is_no_fault_of_the_cluster(load, lab, monkeypatch):
    monkeypatch.setattr(module, "PERIOD", timedelta(days=1))
    monkeypatch.setattr(type(lab.timings), "patience", timedelta(milliseconds=10))
    with pytest.raises(LabError, match="the load of this machine is known"):
        load.start()


def test_a_lab_that_is_down_waits_for_nothing(load, timeline):
    load.start()
    noted = later(timeline)
    assert (noted.waited, noted.stalled_s) == ({}, {})
    assert 0.01 <= noted.seconds < 1
    load.stop()
    load.stop()
    load.collect()
    assert not timeline.knows(events.Failure)


def test_each_node_is_noted_from_when_it_is_found_until_its_process_has_ended(
    load, timeline, init, tmp_path
):
    """The node's process is a real one here, so that it can end."""
    with running("sleep", "60") as sleep:
        alpha = FakeProcess(tmp_path, sleep.pid, "alpha")
        (alpha.folder / "stat").unlink()
        (alpha.folder / "stat").symlink_to(f"/proc/{sleep.pid}/stat")
        FakeProcess(tmp_path, 4500, "stranger")
        init.write_text(f"{sleep.pid} 4500")
        load.start()
        load.before_fault()
        assert later(timeline).waited == {"alpha": 0.0}
        FakeProcess(tmp_path, 5000, "bravo")
        init.write_text(f"{sleep.pid} 4500 5000")
        noted = later(timeline, 3)
        assert noted.waited == noted.stalled_s == {"alpha": 0.0, "bravo": 0.0}
        init.write_text("4500 5000")
    assert later(timeline, 3).waited == {"bravo": 0.0}
    FakeProcess(tmp_path, 6000, "alpha")
    init.write_text("4500 5000 6000")
    assert later(timeline, 3).waited == {"alpha": 0.0, "bravo": 0.0}
    assert not timeline.knows(events.Failure)


def test_a_process_that_has_no_processors_yet_is_looked_for_again(load, timeline, init, tmp_path):
    process = FakeProcess(tmp_path, 4000, "alpha")
    comm = process.folder / "task/4001/comm"
    for file in process.folder.glob("task/*/comm"):
        file.write_text("qemu-system-x86\n")
    init.write_text("4000")
    load.start()
    assert later(timeline).waited == {}
    comm.write_text("CPU 0/KVM\n")
    assert later(timeline, 3).waited == {"alpha": 0.0}


def test_a_processor_that_does_not_run_is_noted_with_a_stall_that_grows(
    load, timeline, init, tmp_path
):
    FakeProcess(tmp_path, 4000, "alpha").vcpu(1, waited_ms=0, state="R")
    init.write_text("4000")
    load.start()
    later(timeline, 20)
    notes = timeline.of(events.HostLoad)[2:]
    before, first, *_, last_but_one, last = notes
    grown_s = last.stalled_s["alpha"] - first.stalled_s["alpha"]
    # Each note has a sample that was taken since the note before it.
    assert last_but_one.at_s - first.at_s <= grown_s <= last.at_s - before.at_s
    waited_s = sum(b.waited["alpha"] * (b.at_s - a.at_s) for a, b in pairwise(notes[1:]))
    assert waited_s == pytest.approx(grown_s / 2, rel=0.02)  # one of two processors


def test_a_high_load_is_noted_with_the_busiest_stranger(load, timeline, monkeypatch):
    monkeypatch.setattr(module, "NAMED", 0.0)
    monkeypatch.setattr(Strangers, "busiest", lambda _, lab: f"make {len(lab)}")
    load.start()
    assert later(timeline).busiest == "make 0"
    monkeypatch.setattr(module, "NAMED", 2.0)
    assert later(timeline, 3).busiest == ""


def test_what_the_labs_machines_take_is_not_a_strangers(load, init, tmp_path):
    """Also what a machine took before it was found, if it was born meanwhile."""
    ticks = round(1 / TICK_S)
    alpha = FakeProcess(tmp_path, 4000, "alpha")
    alpha.used(user=70 * ticks, system=0)
    init.write_text("4000")
    load.start()
    begin_s = load._reading().own_s
    bravo = FakeProcess(tmp_path, 5000, "bravo")
    bravo.used(user=3 * ticks, system=ticks)
    init.write_text("4000 5000")
    alpha.used(user=270 * ticks, system=0)
    wait_until(
        "both", lambda: load._reading().own_s - begin_s >= 204, every=timedelta(milliseconds=5)
    )
    assert load._reading().own_s - begin_s == pytest.approx(204, abs=5)


def test_a_machine_of_which_one_processor_has_ended_is_not_counted_anew(
    load, timeline, init, tmp_path
):
    """The thread is that of a real process, so that it can end; the rest of the machine stays."""
    alpha = FakeProcess(tmp_path, 4000, "alpha")
    with running("sleep", "60") as sleep:
        schedstat = alpha.folder / "task/4001/schedstat"
        schedstat.unlink()
        schedstat.symlink_to(f"/proc/{sleep.pid}/task/{sleep.pid}/schedstat")
        alpha.used(user=round(70 / TICK_S), system=0)
        init.write_text("4000")
        load.start()
        assert later(timeline).waited.keys() == {"alpha"}
    schedstat.unlink()
    schedstat.write_text("0 0 0")
    begin_s = load._reading().own_s
    assert later(timeline, 4).waited == {}
    assert load._reading().own_s - begin_s < 5


def test_a_lab_whose_processes_cannot_be_seen_is_not_observed(load, init):
    init.unlink()
    with pytest.raises(LabError, match=r"the lab's processes cannot be seen: .*children"):
        load.start()


def test_a_load_that_was_never_started_can_be_stopped(load, timeline):
    load.stop()
    assert timeline.of(events.HostLoad) == []
