"""The observers of an existing cluster. What only the others would see is not tested."""

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from functools import partial

from quorate.cluster.node_state import NodeState
from quorate.existing.agents import SshTransport, can_run_agents
from quorate.existing.boot_log import BootLog
from quorate.existing.diagnosis import diagnose
from quorate.existing.target import ExistingCluster
from quorate.faults.fault import succeeds
from quorate.observe.agents import NodeAgents
from quorate.observe.final_state import FinalState
from quorate.observe.journals import Journals
from quorate.observe.observer import Observer
from quorate.observe.read_probe import ReadProbe
from quorate.observe.write_workload import WriteWorkload
from quorate.record.events import Failure, FaultInjecting
from quorate.record.timeline import Timeline
from quorate.services.probes import Probes
from quorate.site.topology.topology import key_of
from quorate.target.target import Target

KEEPS_JOURNAL = "journalctl --header | grep -qi '^File path: /var/'"
"""A journal in memory is lost when its node is fenced."""
SHARED = re.compile(r"/etc/(corosync|drbd).*\.(conf|res)")
"""Files that must be equal on the nodes. Those of libvirt and LVM may hold a host's own id."""
OF_OTHERS = re.compile(r"(nft:|tc:|dm|process) (?!.*quorate)")
"""Firewall rules, queues and mapped devices move with the services, and none is a leftover."""


class Inquest(FinalState):
    """The observer of the final state, which also diagnoses a failure before the revert."""

    _target: ExistingCluster

    def collect(self) -> None:
        """Note the causes of a failure of the cluster, and then the final state."""
        if any(failure.blame == "cluster" for failure in self._timeline.of(Failure)):
            faults = self._timeline.of(FaultInjecting)
            victims = {node for fault in faults for node in fault.victims}
            for diagnosis in diagnose(self._target, victims):
                self._timeline.note(diagnosis)
        super().collect()


def observers_of(target: Target, timeline: Timeline, run: str) -> Iterator[Observer]:
    """Yield the observers that the nodes and the inventory of `target` allow."""
    assert isinstance(target, ExistingCluster)
    guests, timings, inventory = target.topology.guests.values(), target.timings, target.inventory
    probes = partial(
        Probes, {key_of(name): service for name, service in inventory.services.items()}
    )
    reads = ReadProbe(guests, timeline, patience=timings.patience, reader=probes)
    for client in reads.of.values():
        client.probed = f"its probe at {client.guest.address}"
    yield reads
    yield BootLog(target, timeline, after_s=inventory.revert_after_s)
    yield Inquest(target, timeline, without_local_state)
    if any(guest.services for guest in guests):
        period = timedelta(milliseconds=timings.write_period_ms)
        yield WriteWorkload(guests, timeline, run=run, period=period)
    if all(succeeds(target, node, KEEPS_JOURNAL) for node in target.topology.nodes.values()):
        yield Journals(target, timeline, run=run)
    if can_run_agents(target):
        yield NodeAgents(target, timeline, SshTransport)


def without_local_state(state: NodeState) -> NodeState:
    """Return `state` without the files and traces that may rightly differ between nodes."""
    files = {path: digest for path, digest in state.files.items() if SHARED.fullmatch(path)}
    traces = tuple(trace for trace in state.traces if not OF_OTHERS.match(trace))
    return replace(state, files=files, traces=traces)
