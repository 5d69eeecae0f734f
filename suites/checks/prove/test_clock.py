"""Tests of the lab's clock on the real lab: all machines follow it, and a stall is no time."""

import os
import socket
import struct
import subprocess
from datetime import timedelta

import psutil
import pytest
from quorate import Move, PowerOff, deadlines, lab_time, runs_on
from quorate.judge.judgement import Verdict
from quorate.observe.clock import read_clock
from quorate.observe.icmp_probe import _checksum

APART_S, TOLERANCE, DAY_S = 15, 0.01, 86400
TIMESTAMP = struct.Struct("!BBHHHIII")
"""RFC 792. Each Linux answers with its milliseconds since midnight, also the user's own VM."""
REQUEST, REPLY = 13, 14
STALL = "kill -STOP $@; sleep 5; kill -CONT $@"


def time_of(address):
    """Return the seconds since midnight on a machine's clock."""
    checksum = _checksum(TIMESTAMP.pack(REQUEST, 0, 0, 1, 1, 0, 0, 0))
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP) as icmp:
        icmp.connect((address, 0))
        icmp.send(TIMESTAMP.pack(REQUEST, 0, checksum, 1, 1, 0, 0, 0))
        while deadlines.readable(icmp, timedelta(seconds=10)):
            if (answer := icmp.recv(256)[20:])[0] == REPLY:
                return TIMESTAMP.unpack_from(answer)[-1] / 1000
    pytest.fail(f"{address} does not tell its time")


def drifts(cluster):
    """Return for each node and guest by which share its clock differs from the lab's."""
    addresses = {node.name: str(node.addresses["mgmt"]) for node in cluster.nodes}
    addresses |= {name: str(guest.address) for name, guest in cluster.topology.guests.items()}

    def clocks():
        return {name: read_clock(lambda at=at: time_of(at)) for name, at in addresses.items()}

    before = clocks()
    lab_time.sleep(APART_S)
    found = {}
    for name, after in clocks().items():
        gained_s = (after.offset_s - before[name].offset_s + DAY_S / 2) % DAY_S - DAY_S / 2
        found[name] = round(gained_s / (after.measured_s - before[name].measured_s), 4)
    print("drift:", found)
    return found


def test_all_machines_follow_the_clock_after_a_restore_and_a_move(proof):
    """Given a cluster that was just restored, when a guest moves,
    then the clocks of all nodes and guests agree with the lab's within 1 %, before and after.
    """
    cluster, guest = proof.cluster, proof.guest
    proof.trial.begin()
    assert max(map(abs, drifts(cluster).values())) <= TOLERANCE
    host = cluster.host_of(guest)
    peer = cluster.peer_of(host)
    with proof.inject(Move(guest, peer, source=host)):
        cluster.wait_until(runs_on(guest, peer))
        proof.trial.wait_until_served()
        assert max(map(abs, drifts(cluster).values())) <= TOLERANCE
    proof.trial.passed()


def test_a_stall_of_the_whole_run_changes_no_verdict(proof, objectives):
    """Given a failover after a power cut, when all processes of the run are stopped for 5 s,
    then no time passes in the lab, and the test passes.
    """
    cluster, guest = proof.cluster, proof.guest
    proof.trial.begin()
    proof.trial.clients[guest.name].require(objectives.power_cut.hit)
    host = cluster.host_of(guest)
    with proof.inject(PowerOff(host)):
        lab = psutil.Process(cluster.target.host.pid).children(recursive=True)
        pids = [*(str(process.pid) for process in lab), str(os.getpid())]
        before_s = lab_time.now_s()
        subprocess.run(["sh", "-c", STALL, "sh", *pids], check=False, start_new_session=True)
        assert lab_time.now_s() - before_s < 1
        cluster.wait_until(runs_on(guest, cluster.peer_of(host)))
        proof.trial.wait_until_served()
    proof.trial.passed()
    assert proof.trial.judge().verdict is Verdict.PASS
