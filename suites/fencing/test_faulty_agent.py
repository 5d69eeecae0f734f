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
from quorate.suites.fencing.own_fencing import expect_to_stay_out

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.fencing,
    pytest.mark.minutes,
    pytest.mark.needs("fence device"),
]

MOST_S = 200.0
"""Longest outage of a guest that was stopped and started again; 89 s were seen."""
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
    cluster.known_gap(
        "limit.reads limit.writes I11.stopped",
        "a node that goes on after a freeze deletes the transient attributes of all others",
        "a fence device that acts at once",
        subject=rf"fence_retry\.\S+ \S+|(?!{guest}$)\w+",
        evidence=rf"Actions: \w+ +(?!{guest.disk.resource}:)\S+ +\( *Promoted",
        lengthens="restart",
        most=MOST_S,
        strict=False,
    )
    # Only what the test injects is taken off: the freeze, and the delay of the device.
    for lengthens, evidence in (("fault", ""), ("fencing", FaultyFenceAgent.DELAY)):
        cluster.known_gap(
            "limit.reads limit.writes",
            "a node that goes on after a freeze is fenced all the same, so clients wait twice",
            "a fence device that acts at once",
            subject=r"fence_retry\.hit \S+|fence_retry\.bystander \S+\.\S+",
            evidence=evidence,
            lengthens=lengthens,
            strict=False,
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
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a fence device that confirms each request after two thirds of the STONITH timeout,
    when the host of a guest loses power, and has it again before its fencing is confirmed,
    then it should join when the guest has failed over. Its Pacemaker stays stopped: when the
    confirmation comes, the node takes it for a fencing of this boot.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    others = tuple(node for node in cluster.nodes if node != host)
    bystander.require(objectives.fence_retry.bystander)
    timings = cluster.timings
    confirmation_s = timings.stonith_timeout_s * 2 // 3
    expect_failed_fencing(cluster)
    remedy = "a fence agent that confirms as soon as the power is off"
    expect_to_stay_out(cluster, host, remedy, strict=True)
    expect_held_writes(cluster, objectives, host, confirmation_s)

    with inject(FaultyFenceAgent(others, "slow to confirm", delay_s=confirmation_s)):
        with inject(PowerOff(host)):
            cluster.wait_until(offline(host))
            sleep(cluster.timers.fence_delay_s)  # else the device would end its new boot
        cluster.wait_until(fenced(host) & runs_on(guest, peer))
        probe.wait_until_answered()
        cluster.wait_until(online([host]), within=timings.rejoin_patience / 8)


def expect_held_writes(cluster, objectives, host, confirmation_s):
    """State a gap if the usual wait and the late confirmation can exceed the bystander's limit."""
    limit_s = objectives.fence_retry.bystander.limits.writes.longest_s
    held_s = cluster.timers.held_writes_s + confirmation_s
    if held_s > limit_s:
        cluster.known_gap(
            "limit.writes",
            "DRBD holds the writes of a guest whose peer is lost until its fencing is confirmed, "
            "or the peer is back",
            "a fence agent that confirms as soon as the power is off",
            subject=r"fence_retry\.bystander \S+",
            evidence=rf"^pacemaker-fenced: .* targeting {host}\b",
            lengthens="fencing",
            most=held_s,
            strict=confirmation_s > limit_s,
        )
