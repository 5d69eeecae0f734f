"""Tests of the verdict on the real lab: broken clusters and observers must be detected."""

import os
import subprocess
import sys
from contextlib import ExitStack, contextmanager
from datetime import timedelta

import pytest
from quorate.cluster.cluster import Broken
from quorate.cluster.conditions import fenced
from quorate.faults.block_device import StalledReplica
from quorate.faults.power import PowerOff
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge_file
from quorate.lab.cpu_priority import pass_to_session

STALL = timedelta(seconds=60)
BUSY = f"import os\nwhile os.getppid() == {os.getpid()}: pass"
LOOPS_PER_CPU = 16
"""The clock makes up for six: it slows down to a fifth."""


@contextmanager
def busy_loops():
    """Load this machine's CPUs until the stack is closed, so that the nodes have to wait."""
    with ExitStack() as loops:
        for _ in range(LOOPS_PER_CPU * os.cpu_count()):
            # The scheduler shares the CPUs by session (sched(7)).
            loop = subprocess.Popen([sys.executable, "-c", BUSY], start_new_session=True)
            pass_to_session(loop.pid)  # else the lab's priority leaves them nothing
            loops.callback(loop.wait)
            loops.callback(loop.kill)
        yield loops


def test_a_stalled_replica_is_red_for_writes_while_http_answers(proof, objectives):
    """Given a guest whose peer's disk accepts no I/O for a minute,
    when its clients read and write,
    then the verdict fails because of its writes, and not because of its reads.
    """
    proof.trial.begin()
    guest = proof.guest
    peer = proof.cluster.peer_of(proof.cluster.host_of(guest))
    proof.trial.clients[guest.name].require(objectives.unaffected)
    with proof.inject(StalledReplica(peer, guest)):
        proof.trial.clients[guest.name].wait_while_asking(STALL)
    with pytest.raises(Broken):  # on an unfit lab, `Invalid` lets the test run again
        proof.trial.passed()
    judgement = proof.trial.judge()

    rules = {finding.rule for finding in judgement.broken if finding.subject.startswith(guest.name)}
    assert "limit.writes" in rules
    assert "limit.reads" not in rules


def test_a_killed_agent_and_a_cut_record_are_invalid(proof):
    """Given a test in which a data node's agent is killed,
    when it is judged,
    then it is invalid and names agent and node; and half of its record is invalid too.
    """
    cluster = proof.cluster
    node = cluster.target.plan.data_nodes[1]
    proof.trial.begin()
    with proof.inject(PowerOff(cluster.arbitrator)):
        cluster.target.shell.check(node, "pkill -9 -f '[p]ython3 -ISc'")
        cluster.wait_until(fenced(cluster.arbitrator))
    judgement = proof.judge_recovered()

    assert judgement.verdict is Verdict.INVALID, judgement.reasons
    assert (f"node_agent {node}",) in {doubt.blinds for doubt in judgement.doubts}

    stored = proof.trial.folder / "timeline.jsonl"
    half = proof.trial.folder / "half.jsonl"
    half.write_bytes(stored.read_bytes()[: stored.stat().st_size // 2])
    cut = judge_file(half)
    assert cut.verdict is Verdict.INVALID
    assert cut.doubts[0].is_of("damaged")


def test_a_busy_machine_is_named_during_a_fault(proof):
    """Given a machine with more busy loops than the lab's clock can make up for,
    when they run during a fault, then the verdict names them and blames no cluster.
    """
    cluster = proof.cluster
    proof.trial.begin()
    with proof.inject(PowerOff(cluster.arbitrator)):
        with busy_loops():
            proof.trial.clients[proof.guest.name].wait_while_asking(timedelta(seconds=10))
        cluster.wait_until(fenced(cluster.arbitrator))
    judgement = proof.judge_recovered()

    assert judgement.verdict is not Verdict.FAIL, judgement.reasons
    assert any(doubt.is_of("load.strangers") for doubt in judgement.doubts)
