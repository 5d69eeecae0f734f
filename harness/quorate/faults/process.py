"""Faults of a program on a node: killed, stopped, or restarted as by an upgrade of its package."""

import shlex
from collections.abc import Iterator
from dataclasses import KW_ONLY
from typing import Any, Literal

from pydantic.dataclasses import dataclass

from quorate.faults.fault import NodeFault
from quorate.faults.impact import GUESTS_MOVE, NODE_LEAVES, NODE_LOST, Impact
from quorate.plan.plan import Plan, Role
from quorate.plan.references import Name, Node
from quorate.plan.topology import Topology
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm
from quorate.storage.drbd import EARLY_PROMOTION

MARK = "/run/quorate.pid"
"""Holds the process id until the node boots anew."""
KILLED = f"test -s {MARK} && ! kill -0 $(cat {MARK})"
RUN = "/run/quorate.invocation"
"""Holds the id of the service's run before the restart (systemd.exec(5), INVOCATION_ID)."""
CURRENT = "systemctl show --property InvocationID --value $service"
UNITS = "$service $(systemctl show --property TriggeredBy --value $service)"
"""A service and its sockets, which would start it again."""

DAEMON_LOST = Impact("lost_daemon", member="may be fenced", guests="may leave")
ENDS_CONTROLLER = ("corosync", "pacemaker-based", "pacemaker-execd", "pacemaker-controld")
"""Programs without which Pacemaker's controller ends, so that its node may be fenced."""
ENDS_ATTRIBUTES = ("corosync", "pacemaker-based", "pacemaker-attrd")
"""Programs without which no agent can set an attribute of its node."""
ENDED = (
    r"^(pacemakerd: .*(terminated with signal|exited with status|is unresponsive)"
    r"|systemd: (pacemaker|corosync)\.service: Failed with result 'signal')"
)
CONTROLLER_ENDS = (
    r"^pacemaker-controld: +error: (Input I_(ERROR|TERMINATE) received in state "
    r"|\d+ resources? (was|were) active at shutdown|Could not recover from internal error)"
)
QDEVICE_ENDED = r"^(corosync-qdevice: |systemd: .*corosync-qdevice\.service)"
DISCONNECTED = r"^pacemaker\S*: +error: (.*(?i:connect)|Result of \S+ operation )"
LIBVIRT = (
    r"^((libvirtd|pacemaker\S*|VirtualDomain\S*): "
    r".*(?i:libvirt|monitor|timed out|time-?out|cannot find start time)"
    r"|systemd: libvirtd\.service: Failed with result 'signal')"
)
MISSED = "libvirt's clients and the guests' monitors miss its daemon"
REFUSED = EARLY_PROMOTION
NO_SCORE = (
    r"^drbd\(\S+\): ERROR: \S+: "
    r"(Called \S*/crm_master |Exit code \d+|Command (output|stderr):)"
)
"""The agent reports each failed command in four lines. Only the first one names the command."""


@dataclass(frozen=True)
class ProcessFault(NodeFault):
    """What `KilledProcess` and `StoppedProcess` have in common."""

    program: Name

    fencing_allowed = True

    def effects(self, plan: Plan) -> Effects:
        """Return that the node may leave the cluster, unless the program is libvirtd."""
        return Effects(leave=() if self.program == "libvirtd" else (self.node.name,))

    def impact(self, topology: Topology) -> Impact | None:
        """Return that the node is fenced without Corosync, and may be without other daemons."""
        if self.program == "corosync":
            return NODE_LOST
        return DAEMON_LOST

    def expects(self, plan: Plan) -> Iterator[ExpectedError]:
        """Yield the errors of the other daemons, and of a promotion after a fencing."""
        if self.program.startswith(("pacemaker", "corosync")):
            why = "Pacemaker's daemons report the one that is lost, and some end without it"
            yield self.logs(ENDED, why, Alarm.CRASHED_DAEMON)
            yield self.logs(DISCONNECTED, why, Alarm.FAILED_AGENT)
            yield self.logs("", why, Alarm.CRIT)
        if self.program == "corosync" and plan.topology.qdevices:
            why = "corosync-qdevice ends without Corosync"
            yield self.logs(QDEVICE_ENDED, why, Alarm.CRASHED_DAEMON)
        if self.program in (*ENDS_CONTROLLER, "pacemaker-schedulerd"):  # that of a DC
            yield self.logs(CONTROLLER_ENDS, "the controller ends without it, and is started again")
            yield from refused_promotion(self.node, plan)
        if self.program in ENDS_ATTRIBUTES:
            why = "a monitor of DRBD in that moment cannot set its score"
            yield self.logs(NO_SCORE, why, Alarm.FAILED_AGENT)
        if self.program == "libvirtd":
            yield self.logs(LIBVIRT, MISSED, Alarm.FAILED_AGENT, Alarm.CRASHED_DAEMON)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the `$pattern` of the program for pgrep."""
        return {"pattern": pattern_of(self.program)}


@dataclass(frozen=True)
class KilledProcess(ProcessFault):
    """A process of a node is killed (SIGKILL). Whoever supervises it has to start it again.

    Example:
        with inject(KilledProcess(host, "pacemaker-attrd")):
            cluster.holds(nobody_fenced_but(host))
    """

    _: KW_ONLY
    kind: Literal["killed_process"] = "killed_process"

    NAME = "kill of $program on $node"
    INJECT = f"pgrep --oldest --full $pattern > {MARK} && kill -KILL $(cat {MARK})"
    BITES = KILLED
    GONE = "pgrep --oldest --full $pattern"
    LIFT = f"rm -f {MARK}"

    bites_in_silence = True

    def impact(self, topology: Topology) -> Impact | None:
        """Return what must follow. With a quorum device, a killed Corosync may come back.

        The unit of corosync-qdevice starts Corosync again, and the node may beat its fencing.
        """
        if self.program == "corosync" and topology.qdevices:
            return DAEMON_LOST
        return super().impact(topology)


@dataclass(frozen=True)
class StoppedProcess(ProcessFault):
    """A process of a node is stopped (SIGSTOP) until the fault is reverted or the node is fenced.

    Whoever supervises the process may replace it before.

    Example:
        with inject(StoppedProcess(host, "corosync")):
            cluster.wait_until(fenced(host))
    """

    _: KW_ONLY
    kind: Literal["stopped_process"] = "stopped_process"

    NAME = "stop of $program on $node"
    INJECT = f"pgrep --oldest --full $pattern > {MARK} && kill -STOP $(cat {MARK})"
    BITES = f"{KILLED} || grep -q '^State:.T' /proc/$(cat {MARK})/status"
    """pacemakerd replaces a daemon that has not answered for some seconds ("unresponsive")."""
    GONE = f"test ! -e {MARK} && pgrep --oldest --full $pattern"
    LIFT = f"test ! -s {MARK} || kill -CONT $(cat {MARK}) || true; rm -f {MARK}"


@dataclass(frozen=True)
class ServiceFault(NodeFault):
    """What `RestartedService` and `StoppedService` have in common."""

    service: Name

    def effects(self, plan: Plan) -> Effects:
        """Return that the node may leave the cluster, unless the service is libvirtd."""
        return Effects(leave=() if self.service == "libvirtd" else (self.node.name,))

    def expects(self, plan: Plan) -> Iterator[ExpectedError]:
        """Yield the errors of those who miss libvirtd. Any other orderly stop causes none."""
        if self.service == "libvirtd":
            yield self.logs(LIBVIRT, MISSED, Alarm.FAILED_AGENT)


@dataclass(frozen=True)
class RestartedService(ServiceFault):
    """A service of a node is restarted, with the services that require it.

    The restart does not wait for its end. systemd stops and starts Pacemaker with Corosync.

    Example:
        with inject(RestartedService(host, "corosync")):
            cluster.wait_until(runs_on(guest, cluster.peer_of(host)))
    """

    _: KW_ONLY
    kind: Literal["restarted_service"] = "restarted_service"

    NAME = "restart of $service on $node"
    INJECT = f"{CURRENT} > {RUN} && systemctl --no-block restart $service"
    BITES = f"""
test -s {RUN} && {{ [ "$({CURRENT})" != "$(cat {RUN})" ] ||
[ -n "$(systemctl show --property Job --value $service)" ]; }}"""
    """The service runs anew, or systemd is about to restart it."""
    GONE = f"systemctl is-active --quiet $service && ! test -e {RUN}"
    LIFT = f"systemctl is-active --quiet $service && rm -f {RUN}"


@dataclass(frozen=True)
class StoppedService(ServiceFault):
    """A service of a node is stopped, with its sockets, until the fault is reverted.

    The stop does not wait for its end: Pacemaker first moves what the node runs.

    Example:
        with inject(StoppedService(host, "libvirtd")):
            cluster.holds(runs_on(guest, host))
    """

    _: KW_ONLY
    kind: Literal["stopped_service"] = "stopped_service"

    NAME = "$service stopped on $node"
    INJECT = f"systemctl --no-block stop {UNITS}"
    BITES = "! systemctl is-active --quiet $service"
    GONE = "systemctl is-active --quiet $service"
    LIFT = f"systemctl start {UNITS}"

    def impact(self, topology: Topology) -> Impact | None:
        """Return what must follow the stop of Corosync or Pacemaker; None for others."""
        return {"corosync": NODE_LEAVES, "pacemaker": GUESTS_MOVE}.get(self.service)


def pattern_of(program: str) -> str:
    """Return a regular expression for the command line of a program, wherever it is installed."""
    return shlex.quote(rf"^(/\S+/)?{program}( |$)")


def refused_promotion(fenced: Node, plan: Plan | None = None) -> Iterator[ExpectedError]:
    """Yield the errors of DRBD's agent after the fencing of `fenced`, whose kernel worked.

    Its peer does not yet know that it is lost, so the first promotion fails. The agent tries again.
    """
    if fenced.role is Role.DATA:
        why = "DRBD does not yet know that its peer is lost when the agent first promotes it"
        peers = (
            tuple(node.name for node in plan.topology.data_nodes if node != fenced)
            if plan
            else None
        )
        yield ExpectedError(pattern=REFUSED, why=why, machines=peers, alarms=(Alarm.FAILED_AGENT,))
