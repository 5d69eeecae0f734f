"""The page gives one time to all readers. It never goes back, and stops without its pacer."""

import signal
import threading
import time

import pytest
from hypothesis import HealthCheck, given, seed, settings, strategies as st
from quorate import lab_time
from quorate.clock.page import TICK_NS, Page, Setting


class Machine:
    """This machine's time, which the test moves on."""

    def __init__(self):
        self.now_ns = time.monotonic_ns()

    def monotonic_ns(self):
        return self.now_ns


@pytest.fixture
def machine(file, monkeypatch):  # noqa: ARG001  the page begins in real time
    monkeypatch.setattr("quorate.clock.page.time", machine := Machine())
    return machine


@seed(1)
@settings(max_examples=50, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(st.lists(st.tuples(st.floats(0.001, 1), st.integers(0, 3 * TICK_NS)), max_size=40))
def test_time_never_goes_back_however_late_the_pacer_is(page, machine, ticks):
    readings = [page.now_s()]
    for rate, late_ns in ticks:
        begins_ns = page.extend(rate)
        readings.append(page.now_s())
        machine.now_ns = begins_ns + late_ns
        readings.append(page.now_s())
    assert readings == sorted(readings)


def test_a_stall_of_this_machine_is_no_time_in_the_lab(page, machine):
    machine.now_ns = page.extend(1.0)
    before_s = page.now_s()
    machine.now_ns += 5 * 10**9
    page.extend(1.0)
    assert page.now_s() - before_s == pytest.approx(TICK_NS / 1e9)


def test_two_labs_have_two_clocks(page, machine, tmp_path):
    Page.create(tmp_path / "other", 7.0, Setting(0.5))
    machine.now_ns = page.extend(1.0) + TICK_NS
    assert (round(page.now_s()), round(Page(tmp_path / "other").now_s())) == (100, 7)


def test_a_timeout_for_a_library_lasts_at_the_lowest_rate(page):
    lab_time.follow(page)
    assert lab_time.machine_s(1.0) == 4.0
    page.set(Setting(0.25, quick_rate=0.8))
    assert lab_time.machine_s(1.0) == pytest.approx(20.0)


def test_no_wait_ends_while_the_pacer_is_stopped(pacer):
    pacer.send_signal(signal.SIGSTOP)
    sleeper = threading.Thread(target=lab_time.sleep, args=[0.03], daemon=True)
    sleeper.start()
    sleeper.join(0.4)
    assert sleeper.is_alive()
    pacer.send_signal(signal.SIGCONT)
    sleeper.join()


def test_waits_end_after_the_lab_has_ended(pacer, page):
    pacer.kill()
    pacer.wait()
    before_s = lab_time.now_s()
    lab_time.leave(page)
    lab_time.sleep(0.05)
    assert lab_time.now_s() >= before_s + 0.05 > page.now_s()


def test_a_new_plan_does_not_take_the_process_from_its_clock(page):
    lab_time.follow(page)
    lab_time.run_at(0.5)
    assert lab_time.source() is page
