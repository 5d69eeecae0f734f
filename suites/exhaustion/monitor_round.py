"""Makes all monitors of a node run at a chosen moment, whatever their intervals are.

Maintenance mode cancels each monitor, and deletes its result from the CIB. When the mode ends,
Pacemaker runs each monitor at once, and records its first result. So a result in the CIB shows that
the monitor has begun and ended since then. Later runs that succeed leave no trace.
"""

from contextlib import ExitStack
from datetime import timedelta
from typing import Self

from lxml import etree
from quorate import Cluster, Condition, Injector, Maintenance, Node, wait_until

STATUS = "cibadmin --query --scope status"
ENDED_MONITORS = """
//node_state[@uname=$node]
//lrm_rsc_op[@operation="monitor" and @interval!="0" and @op-status="0"]/@operation_key"""
"""A probe has the interval 0. An operation that is pending or has timed out has another status."""


def ended_monitors(status_xml: str, node_name: str) -> set[str]:
    """Return the recurring monitors of a node that have a result, such as `web_monitor_10000`."""
    return set(etree.fromstring(status_xml).xpath(ENDED_MONITORS, node=node_name))


class MonitorRound:
    """Pauses the monitors of the cluster, until `run_each_once` lets those of a node run.

    Example:
        with MonitorRound(cluster, inject, host) as monitors, inject(Stress(host, "processors")):
            monitors.run_each_once(while_holding=nobody_fenced_but())
    """

    def __init__(self, cluster: Cluster, inject: Injector, node: Node) -> None:
        self._cluster = cluster
        self._inject = inject
        self._node = node
        self._maintenance = ExitStack()
        self._monitors: set[str] = set()

    def __enter__(self) -> Self:
        self._monitors = self._ended()
        with ExitStack() as maintenance:
            maintenance.enter_context(self._inject(Maintenance()))
            wait_until(
                f"Pacemaker has cancelled each monitor of {self._node}",
                lambda: not self._ended(),
                within=self._cluster.timings.patience,
                every=timedelta(seconds=1),
            )
            self._maintenance = maintenance.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._maintenance.close()

    def run_each_once(self, *, while_holding: Condition) -> None:
        """Let the monitors run, and check a condition until each has ended or one has failed.

        The check lasts at least as long as Corosync needs to drop a silent node. The judge
        finds a failed monitor in the record.

        Raises:
            Broken: the condition does not hold.
            Timeout: a monitor has no result.
        """
        cluster = self._cluster
        self._maintenance.close()

        def has_failed() -> bool:
            return bool(cluster.last_seen.view.failures)

        def is_decided() -> bool:
            return has_failed() or self._monitors <= self._ended()

        membership = timedelta(seconds=cluster.timers.membership_s)
        cluster.holds(while_holding, throughout=membership, until=has_failed)

        longest = cluster.topology.monitor("guest", "drbd", "ping", "fence", "other")
        limit = cluster.timings.patience + timedelta(seconds=longest.timeout_s)
        cluster.holds(while_holding, throughout=limit, until=is_decided)
        wait_until(f"each monitor of {self._node} has ended", is_decided, within=timedelta())

    def _ended(self) -> set[str]:
        member = self._cluster.some_member(but=self._node)
        return ended_monitors(self._cluster.run(member, STATUS), self._node.name)
