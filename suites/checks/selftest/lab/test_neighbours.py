"""Labs side by side: what another one uses is no stranger's, and one of them builds the cluster."""

import os
import subprocess
import threading
from datetime import timedelta

import psutil
import pytest
from quorate.lab.capsule import Capsule
from quorate.lab.lab_host import LabHost
from quorate.lab.state import State
from quorate.observe.processor_time import Neighbours
from quorate.waiting import wait_until

from suites.checks.selftest.processes import running


@pytest.fixture
def other(state):
    """Another lab of the same folder."""
    other = State(state.root, "other")
    other.prepare()
    return other


def host(state):
    return LabHost(None, state, Capsule(state), None, None)


def test_the_time_of_processes_adds_up_while_they_come_and_go():
    neighbours = Neighbours()
    with running("yes", stdout=subprocess.DEVNULL) as process:
        assert neighbours.used_s([process.pid]) == 0
        every = timedelta(milliseconds=20)
        wait_until("it is busy", lambda: neighbours.used_s([process.pid]) > 0, every=every)
    before = neighbours.used_s([process.pid])
    assert neighbours.used_s([os.getpid()]) == before > 0


def test_neighbours_are_the_run_of_another_lab_and_its_children(state, other):
    assert host(state).neighbours() == set()
    with other.lock(), running("sleep", "9") as child:
        assert host(state).neighbours() >= {os.getpid(), child.pid}


def test_a_process_with_the_id_of_a_run_that_has_ended_is_no_neighbour(state, other):
    with other.lock():
        pass
    began_s = psutil.Process().create_time()
    os.utime(other.folder / "lock", (began_s - 1, began_s - 1))
    assert host(state).neighbours() == set()


@pytest.mark.parametrize(
    ("others_cluster", "order"), [("old", ["first", "other"]), ("new", ["other", "first"])]
)
def test_only_labs_of_the_same_cluster_build_in_turn(state, other, others_cluster, order):
    done = []

    def build():
        with other.building(others_cluster):
            done.append("other")

    with state.building("old"):
        beside = threading.Thread(target=build)
        beside.start()
        beside.join(0.1 if others_cluster == "old" else 30)
        done.append("first")
    beside.join()
    assert done == order
