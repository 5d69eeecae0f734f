"""A round of monitors ends when each has a new result or one has failed, and not before."""

from contextlib import contextmanager
from datetime import timedelta
from types import SimpleNamespace

import pytest
from quorate.cluster.cluster import POLL, Cluster
from quorate.cluster.condition import Condition
from quorate.cluster.status import ClusterStatus
from quorate.record.status import Pacemaker
from quorate.record.timeline import Timeline
from quorate.waiting import Timeout

from suites.exhaustion.monitor_round import MonitorRound, ended_monitors

ALWAYS = Condition("nothing moves", lambda _: True)
NEVER_S = 9999


def status_xml(status_by_monitor):
    operations = "".join(
        f'<lrm_rsc_op operation="monitor" operation_key="{key}" op-status="{status}" '
        f'interval="{key.rpartition("_")[2]}"/>'
        for key, status in status_by_monitor.items()
    )
    return f'<status><node_state uname="alpha"><lrm>{operations}</lrm></node_state></status>'


def test_only_a_recurring_monitor_of_that_node_that_has_ended_counts():
    xml = status_xml({"a_monitor_0": 0, "a_monitor_10": 0, "b_monitor_10": -1, "c_monitor_10": 2})
    assert ended_monitors(xml, "alpha") == {"a_monitor_10"}
    assert ended_monitors(xml, "bravo") == set()


@pytest.fixture
def length_of_round_s(lab, clock, monkeypatch):
    """Runs a round whose last monitor ends, or fails, so many seconds after the pause."""

    def run_round(*, ends_s, fails_s=NEVER_S):
        cluster = Cluster(lab, Timeline())
        pause = SimpleNamespace(lasts=False, ended_s=-2 * NEVER_S)

        @contextmanager
        def inject(_):
            pause.lasts = True
            yield
            pause.lasts, pause.ended_s = False, clock.now_s

        def cib(*_):
            replica = 0 if clock.now_s >= pause.ended_s + ends_s else -1
            monitors = {"web_monitor_10000": 0, "drbd_monitor_3600000": replica}
            return status_xml({} if pause.lasts else monitors)

        def status():
            has_failed = clock.now_s >= pause.ended_s + fails_s
            return ClusterStatus({}, Pacemaker(failures=("timed out",) if has_failed else ()))

        monkeypatch.setattr(cluster, "run", cib)
        monkeypatch.setattr(cluster, "status", status)
        with MonitorRound(cluster, inject, lab.topology.nodes["alpha"]) as monitors:
            monitors.run_each_once(while_holding=ALWAYS)
        return clock.now_s - pause.ended_s

    return run_round


def test_the_slowest_monitor_ends_the_round(length_of_round_s):
    assert 40 <= length_of_round_s(ends_s=40) < 40 + POLL.total_seconds()


def test_a_quick_round_lasts_until_corosync_would_have_dropped_the_node(length_of_round_s, lab):
    beyond = timedelta(seconds=length_of_round_s(ends_s=0) - lab.topology.timers.membership_s)
    assert timedelta() <= beyond < POLL


def test_a_failed_monitor_ends_the_round(length_of_round_s):
    assert 30 <= length_of_round_s(ends_s=NEVER_S, fails_s=30) < 30 + POLL.total_seconds()


def test_a_monitor_without_a_result_fails_the_test(length_of_round_s):
    with pytest.raises(Timeout, match="each monitor of alpha has ended"):
        length_of_round_s(ends_s=NEVER_S)
