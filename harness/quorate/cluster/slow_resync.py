"""Spares a twin's test the wait for a resync at DRBD's default rate.

At DRBD's default rate, the 16 MiB after a power cut take 65 s of the lab, which can be twelve real
minutes. Once a resync was seen to advance at that rate, the rate is raised until the cluster has
settled. So the test still sees what follows: equal copies, no ban that stays, and no failback.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager

from quorate import lab_time
from quorate.cluster.cluster import Cluster
from quorate.cluster.status import ClusterStatus
from quorate.judge.measures.defaults import keeps_floor, slow_floor_kib
from quorate.plan.elements import Node, Volume
from quorate.progress import log
from quorate.record.events import RedundancyObjective, ResyncSpedUp
from quorate.target.shell import ShellError

EVIDENCE_S = 8.0
"""For how long a rate is measured. DRBD throttles by its average of the last 3 to 6 s."""
RAISED_KIB = 4096
"""It leaves seconds of the wait, and is too little to slow a guest."""
PROGRESS = "cat /proc/drbd"
"""DRBD 9 lists no device there, so its resync is awaited."""
LEFT = re.compile(r"^ *(\d+): cs:SyncTarget .*\n.* oos:(\d+)", re.MULTILINE)
SET_FLOOR = "drbdsetup disk-options {minor} --c-min-rate={kib}k"


@contextmanager
def sped_up(cluster: Cluster) -> Iterator[None]:
    """Speed up a twin's slow resyncs in the waits of the body, unless the user limits them."""
    resyncs, before = _Resyncs(cluster), cluster.on_snapshot
    is_promised = any(objective.stated for objective in cluster.timeline.of(RedundancyObjective))
    if cluster.target.plan.twin and not is_promised:
        cluster.on_snapshot = resyncs.look
    try:
        yield
    finally:
        cluster.on_snapshot = before
        resyncs.restore()


class _Resyncs:
    """If a command fails, the test only waits longer."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster, self._topology = cluster, cluster.topology
        self._seen: dict[str, list[tuple[float, int]]] = {}
        self._raised: list[Volume] = []

    def look(self, status: ClusterStatus) -> None:
        """Measure each slow resync in `status`, and raise its rate if that holds it back."""
        slow = {
            name: volume
            for name, volume in self._topology.disks.items()
            if self._floor_kib(volume) and volume not in self._raised
        }
        for node, survey in status.reachable.items():
            volume_by_minor = {
                slow[name].minor: slow[name]
                for name, replica in survey.replicas.items()
                if replica.connection == "SyncTarget" and name in slow
            }
            if not volume_by_minor:
                continue
            answer = self._try_on_node(self._topology.nodes[node], PROGRESS)
            now_s = lab_time.now_s()
            for minor, left_kib in LEFT.findall(answer or ""):
                if volume := volume_by_minor.get(int(minor)):
                    self._raise_if_throttled(volume, now_s, int(left_kib))

    def restore(self) -> None:
        """Give each resync that was sped up the rate of DRBD's files again."""
        for volume in self._raised:
            self._set_floor(volume, self._floor_kib(volume))

    def _raise_if_throttled(self, volume: Volume, now_s: float, left_kib: int) -> None:
        """Note the `left_kib` of a resync, and raise its rate if it stays at the lowest one."""
        seen, floor_kib = self._seen.setdefault(volume.name, []), self._floor_kib(volume)
        rates = [(kib - left_kib) / (now_s - s) for s, kib in seen if now_s - s >= EVIDENCE_S]
        seen.append((now_s, left_kib))
        if rates and keeps_floor(rates[-1], floor_kib) and left_kib > floor_kib * EVIDENCE_S:
            self._raised.append(volume)
            if self._set_floor(volume, RAISED_KIB):
                self._cluster.timeline.note(
                    ResyncSpedUp(
                        at_s=now_s, volume=volume.name, seen_kib=rates[-1], left_kib=left_kib
                    )
                )

    def _floor_kib(self, volume: Volume) -> int:
        """Return the lowest resync rate of `volume` if that is as slow as the default, else 0."""
        return slow_floor_kib(self._topology, volume.name)

    def _set_floor(self, volume: Volume, kib: int) -> bool:
        """Set the lowest resync rate of `volume`, and return whether a node has taken it.

        Both sides throttle, each by its own setting.
        """
        command = SET_FLOOR.format(minor=volume.minor, kib=kib)
        answers = [self._try_on_node(node, command) for node in self._topology.nodes_of(volume)]
        return any(answer is not None for answer in answers)

    def _try_on_node(self, node: Node, command: str) -> str | None:
        """Run `command` on `node` and return its output. Log a failure, and return None."""
        try:
            return self._cluster.run(node, command)
        except ShellError as error:
            log.warning("the rate of a resync stays as it is: %s", error)
            return None
