"""The fence agent is slow, or its requests are refused for a while."""

from contextlib import ExitStack
from datetime import timedelta

import pytest
from quorate import (
    FaultyFenceAgent,
    FrozenNode,
    PowerOff,
    fenced,
    not_fenced,
    offline,
    online,
    runs_on,
    sleep,
    stopped_on,
)
from quorate.suites.fencing.failed_fencing import expect_failed_fencing, failover_time
from quorate.suites.fencing.own_fencing import expect_stop_of_fenced_node

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.fencing,
    pytest.mark.minutes,
    pytest.mark.needs("fence device"),
]

FIRMWARE = "echo 20 >/etc/quorate-booted && sync"
"""The next boot waits like a server's. Else an emulated node may be back before a slow failover has
ended, and then takes its guest again, as in test_quick_return.py."""
NO_ANSWER = r"^kernel: (block drbd\d+|drbd \S+( drbd\d+)?): fence-peer helper broken, returned 1$"


@pytest.mark.parametrize("how", ["slow", "slow to confirm"])
def test_guest_waits_for_a_slow_fence_device(
    cluster, guest, probe, bystander, inject, objectives, how
):
    """Given a fence device that needs 30 s to act, or to confirm,
    when the host of a guest loses power,
    then the failover takes that much longer, and nothing is promoted or started before the fencing
    is confirmed.
    """
    host = cluster.host_of(guest)
    others = tuple(node for node in cluster.nodes if node != host)
    probe.require(objectives.fence_retry.hit)
    bystander.require(objectives.fence_retry.bystander)
    delay_s = cluster.timers.slow_fencing_s

    with inject(FaultyFenceAgent(others, how, delay_s=delay_s)), inject(PowerOff(host)):
        cluster.holds(not_fenced(host), throughout=timedelta(seconds=delay_s))
        cluster.wait_until(fenced(host) & runs_on(guest, *cluster.peers_of(host, guest)))
        probe.wait_until_answered()


@pytest.mark.needs("third vote", "drbd")
def test_nothing_runs_twice_when_a_frozen_node_goes_on_before_it_is_fenced(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a fence device that needs 30 s to act,
    when all CPUs of the host of a guest hang, and go on before the node is fenced,
    then the node is fenced all the same, and the guest fails over only then: it never runs twice,
    and no write that the host still acknowledges is lost. The other guest should not be disturbed,
    but in most runs it is stopped and started again: when the host goes on, it takes the
    others for lost and deletes their transient attributes, among them DRBD's promotion scores.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    others = tuple(node for node in cluster.nodes if node != host)
    probe.require(objectives.fence_retry.hit)
    bystander.require(objectives.fence_retry.bystander)
    cluster.expects(
        NO_ANSWER,
        "the host asks for a fencing while it is being fenced",
        alarms="failed_handler",
        on=[host],
    )
    delay_s = cluster.timers.slow_fencing_s
    cluster.run(host, FIRMWARE)

    with inject(FaultyFenceAgent(others, "slow", delay_s=delay_s)):
        with inject(FrozenNode(host)):
            # The freeze lasts until the other nodes have requested the fencing.
            sleep(cluster.timers.membership_s + 0.3 * delay_s)
        cluster.holds(not_fenced(host), throughout=timedelta())
        cluster.wait_until(fenced(host) & runs_on(guest, peer))
        probe.wait_until_answered()


@pytest.mark.needs("one peer")
@pytest.mark.nightly
@pytest.mark.concerns("fencing.refused")
def test_fencing_is_tried_again_until_the_device_accepts_it(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a fence device that refuses each request,
    when the host of a guest loses power,
    then nothing is promoted and the guest starts nowhere, until the device accepts a request: then
    the host is fenced and the guest fails over without help.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    others = tuple(node for node in cluster.nodes if node != host)
    bystander.require(objectives.fence_retry.bystander)

    with ExitStack() as refusing:
        refusing.enter_context(inject(FaultyFenceAgent(others, "refusing")))
        with inject(PowerOff(host)):
            waits = stopped_on(guest, peer) & not_fenced(host)
            cluster.holds(waits, throughout=failover_time(cluster))
            refusing.close()
            cluster.wait_until(fenced(host) & runs_on(guest, peer))
            probe.wait_until_answered()


@pytest.mark.returns
@pytest.mark.needs("one peer")
def test_fenced_node_that_returns_before_the_confirmation_joins(
    cluster, guest, clients, bystander, inject, objectives
):
    """Given a fence device that confirms each request after two thirds of the STONITH timeout,
    when the host of a guest loses power, and has it again before its fencing is confirmed,
    then it joins when the guest has failed over, and does not take the confirmation for a fencing
    of this boot.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    others = tuple(node for node in cluster.nodes if node != host)
    bystander.require(objectives.fence_retry.bystander)
    timings = cluster.timings
    confirmation_s = timings.stonith_timeout_s * 2 // 3
    expect_failed_fencing(cluster)
    expect_stop_of_fenced_node(cluster, host)

    with inject(FaultyFenceAgent(others, "slow to confirm", delay_s=confirmation_s)):
        with inject(PowerOff(host)):
            cluster.wait_until(offline(host))
            sleep(cluster.timers.fence_delay_s)  # else the device would end its new boot
        cluster.wait_until(fenced(host) & runs_on(guest, peer))
        for client in clients.values():  # the next wait may fail at once, and end the test
            client.wait_until_answered()
        start_delay = timedelta(seconds=cluster.plan.twin.start_delay_s)
        cluster.wait_until(online([host]), within=timings.rejoin_patience / 8 + start_delay)
