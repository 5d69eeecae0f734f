"""A run that is interrupted restores the cluster. One that is killed has left the commands."""

import signal
from datetime import timedelta

import pytest
from quorate.waiting import wait_until

from suites.checks.testbed.bed import AS_FOUND

pytestmark = pytest.mark.slow
SLOWLY = {"within": timedelta(minutes=3), "every": timedelta(seconds=2)}


def sending(number, when):
    """Return what sends a signal to Quorate, as soon as a fact is true."""

    def send(processes):
        wait_until("the fault is in place", when)
        for process in processes:
            process.send_signal(number)

    return send


def in_a_power_cut(bed, number):
    """Signal a run when the node is off."""
    is_off = sending(number, lambda: bed.rack.switched[-1].endswith("off"))
    return bed.accept("power_cut", interrupt=("fault: power cut", is_off))


def test_ctrl_c_in_a_power_cut(bed):
    """The node is a member again when the run ends."""
    run = in_a_power_cut(bed, signal.SIGINT)

    assert run.status == 130
    assert AS_FOUND in run.text
    assert bed.whole()


def test_kill_in_a_power_cut(bed):
    """The node boots without Pacemaker. The run's file brings it back."""
    run = in_a_power_cut(bed, signal.SIGKILL)

    wait_until("the node is fenced", lambda: bed.rack.switched[-1].endswith("on"), **SLOWLY)
    assert bed.restore(run)


def test_kill_in_a_move(bed):
    """A timer clears the constraint."""

    def is_moved():
        return "cli-prefer" in bed.rack.sh("ssh pcmk-1 cibadmin --query --scope constraints")

    kill = "fault: move", sending(signal.SIGKILL, is_moved)
    run = bed.accept("be_moved", interrupt=kill, revert_after_s=30)

    assert is_moved()
    wait_until("the timer has run out", lambda: not is_moved(), **SLOWLY)
    assert bed.restore(run) == "pcmk-2"
