"""The time of a lab whose clocks run at half the rate of this machine's."""

from datetime import timedelta

import pytest
from quorate import lab_time


@pytest.fixture(autouse=True)
def half_the_rate(monkeypatch):
    monkeypatch.setattr(lab_time, "_source", lab_time.Steady(1.0))  # restores it
    lab_time.run_at(0.5)


def test_a_second_of_the_lab_takes_two_of_this_machine(clock):
    assert lab_time.now_s() == 500.0
    lab_time.sleep(3.0)
    assert (lab_time.now_s(), clock.now_s) == (503.0, 1006.0)


def test_durations_are_converted_in_both_directions():
    assert lab_time.machine_s(timedelta(seconds=1.5)) == lab_time.machine_s(1.5) == 3.0
    assert lab_time.lab_s(3.0) == 1.5
