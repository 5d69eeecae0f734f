"""What a person does to a cluster, or to a node's files. It is undone like a fault."""

import shlex
from collections.abc import Iterable
from dataclasses import KW_ONLY, replace
from typing import Annotated, Any, Literal

from lxml import etree
from pydantic import Field
from pydantic.dataclasses import dataclass

from quorate.faults.fault import (
    NodeFault,
    ShellFault,
    effects_of_moving,
    run_when_reachable,
    succeeds,
)
from quorate.faults.impact import GUESTS_MOVE, Impact
from quorate.plan.plan import Plan
from quorate.plan.references import AbsolutePath, Guest, Node
from quorate.plan.topology import Topology
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm
from quorate.target.target import Target

CONSTRAINT = """grep 'id="cli-prefer-$resource"' | grep -q 'node="$destination"'"""
"""The id that crm_resource(8) gives to the constraint of a move."""
CONSTRAIN = "cibadmin --modify --allow-create --scope constraints --xml-text"
IS_OFF = "--query --default off | grep -Eiq 'value=(off|false|no?|0)'"
STANDBY = "crm_attribute --node $node --name standby"
MAINTENANCE = "crm_attribute --name maintenance-mode"
NEED = "crm_resource --resource $resource --utilization"
KEPT = "$path.quorate"

AGENT = "/usr/sbin/fence_virt"
WRAPPER, REAL = "/var/quorate.fence_virt", "/var/quorate.fence_virt.real"
"""The folder allows programs; /run of Debian does not."""
SCRIPT = f"""#!/bin/sh
request=$(cat)
ask() {{ printf '%s\\n' "$request" | {REAL} "$@"; }}
delay() {{
  logger -t fence_virt "injected delay begins"; sleep $1; logger -t fence_virt "injected delay ends"
}}
case $request in *action=reboot*|*action=off*) ;; *) ask "$@"; exit ;; esac
"""
"""Pacemaker passes the request on standard input (fence-agents' API). Monitors stay as they are."""
ACTS = {
    "slow": 'delay {delay_s}; ask "$@"',
    "slow to confirm": 'ask "$@"; code=$?; delay {delay_s}; exit $code',
    "refusing": "echo 'the fence device refuses the request' >&2; exit 1",
}
COVER = f"cp {AGENT} {REAL} && mount --bind {WRAPPER} {AGENT}"
COVERED = f"grep -q ' {AGENT} ' /proc/mounts"
UNCOVER = f"! {COVERED} || umount {AGENT} && rm -f {WRAPPER} {REAL}"
FAILED_FENCING = (
    r"^pacemaker-(fenced|controld|schedulerd): +(error|warning): .*(?i:fenc|stonith|reboot)"
)


@dataclass(frozen=True)
class Move(ShellFault):
    """The administrator moves a guest to a node. The constraint of the move is cleared at the end.

    Example:
        with inject(Move(guest, cluster.peer_of(host), source=host)):
            cluster.wait_until(runs_on(guest, cluster.peer_of(host)))
    """

    guest: Guest
    destination: Node
    _: KW_ONLY
    source: Node
    """The node that runs the guest now."""
    kind: Literal["move"] = "move"

    NAME = "move of $guest to $destination"
    INJECT = "crm_resource --resource $resource --move --node $destination"
    BITES = f"cibadmin --query --scope constraints | {CONSTRAINT}"
    GONE = f'listed=$(cibadmin --query --scope constraints) && ! echo "$listed" | {CONSTRAINT}'
    LIFT = "crm_resource --resource $resource --clear$restore"

    ends_with_boot = False

    @property
    def victims(self) -> tuple[Node, ...]:
        """The node that the guest leaves."""
        return (self.source,)

    def effects(self, plan: Plan) -> Effects:
        """Return that the guest may move, with others on its volume."""
        return effects_of_moving(self.guest, plan)

    def impact(self, topology: Topology) -> Impact | None:
        """Return that the guest must move to the destination."""
        return replace(GUESTS_MOVE, destination=self.destination.name)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with a command that restores earlier constraints.

        A twin may have constraints of earlier moves, which `--clear` removes too.
        """
        resource = _resource_to_move(self.guest, plan)
        locations = plan.twin.configured(f"constraints/rsc_location[@rsc='{resource}']")
        earlier = (xml for xml in locations if xml.get("id", "").startswith("cli-"))
        texts = (etree.tostring(xml, encoding="unicode", with_tail=False) for xml in earlier)
        restore = "".join(f" && {CONSTRAIN} {shlex.quote(text)}" for text in texts)
        return {**super().words(plan), "resource": resource, "restore": restore}


def _resource_to_move(guest: Guest, plan: Plan) -> str:
    """Return the id that moves `guest`: its whole group, and for an added VM its service."""
    name, configured = guest.resource, plan.twin.configured
    if name.startswith("with-") and (added := configured(f"constraints/*[@id='{name}-with']")):
        leader = added[0].get("with-rsc", "")
        name = name if configured(f"resources/clone//*[@id='{leader}']") else leader
    groups = configured(f"resources/group/primitive[@id='{name}']/..")
    return groups[0].get("id", "") if groups else name


def _restoring_option(plan: Plan, path: str) -> str:
    """Return the option of crm_attribute that restores the nvpair at `path` of a twin's CIB.

    crmsh leaves `standby=off`.
    """
    pairs = plan.twin.configured(path)
    return f"--update {shlex.quote(pairs[0].get('value', ''))}" if pairs else "--delete"


@dataclass(frozen=True)
class Standby(NodeFault):
    """The administrator puts a node into standby, so that all its guests move.

    Example:
        with inject(Standby(host)):
            cluster.wait_until(runs_on(guest, cluster.peer_of(host)))
    """

    _: KW_ONLY
    kind: Literal["standby"] = "standby"

    IMPACT = GUESTS_MOVE
    NAME = "standby of $node"
    INJECT = f"{STANDBY} --update on"
    BITES = f"{STANDBY} --query --default off | grep -q value=on"
    GONE = f"{STANDBY} {IS_OFF}"
    LIFT = f"{STANDBY} $undo"
    """Leaves an empty set of attributes. cibadmin(8) could delete that too, but Pacemaker then
    starts an election, which keeps the processors of all nodes busy for seconds in emulation."""

    ends_with_boot = False

    def effects(self, plan: Plan) -> Effects:
        """Return that guests may move, but no node may leave the cluster."""
        return Effects(leave=())

    def place(self, plan: Plan) -> Node | None:
        """Return None: the commands run on another member."""
        return None

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with the option `$undo` that restores `standby`."""
        path = f"nodes/node[@uname='{self.node}']/*/nvpair[@name='standby']"
        return {**super().words(plan), "undo": _restoring_option(plan, path)}


@dataclass(frozen=True)
class Maintenance(ShellFault):
    """The administrator puts the cluster into maintenance mode, so that Pacemaker manages nothing.

    Example:
        with inject(Maintenance()):
            cluster.holds(nobody_fenced_but())
    """

    _: KW_ONLY
    kind: Literal["maintenance"] = "maintenance"

    NAME = "maintenance mode"
    INJECT = f"{MAINTENANCE} --update true"
    BITES = """
crm_mon --output-as=xml --include=none,options | grep -q 'maintenance-mode="true"'"""
    GONE = f"{MAINTENANCE} {IS_OFF}"
    LIFT = f"{MAINTENANCE} $undo"

    disturbs_guests = False
    ends_with_boot = False

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the option `$undo` that restores the property."""
        return {"undo": _restoring_option(plan, "crm_config/*/nvpair[@name='maintenance-mode']")}


@dataclass(frozen=True)
class MemoryNeed(ShellFault):
    """The administrator tells Pacemaker that a guest needs more memory.

    Pacemaker starts a guest only on a node that has enough left (`placement-strategy`). It does not
    stop one that runs.

    Example:
        with inject(MemoryNeed(guest, host.guests_mib)), inject(Standby(host)):
            cluster.holds(stopped_on(guest, cluster.peer_of(host)))
    """

    guest: Guest
    mib: int
    _: KW_ONLY
    kind: Literal["memory_need"] = "memory_need"

    NAME = "$guest needs $mib MiB"
    INJECT = f"{NEED} --set-parameter hv_memory --parameter-value $mib"
    BITES = f'[ "$({NEED} --get-parameter hv_memory)" = $mib ]'
    GONE = f'[ "$({NEED} --get-parameter hv_memory)" = $planned ]'
    LIFT = f"{NEED} --set-parameter hv_memory --parameter-value $planned"
    features = ("templates",)
    disturbs_guests = False
    ends_with_boot = False

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with the guest's `$resource` and `$planned` MiB."""
        planned = plan.guests[self.guest.name].memory_mib
        return {**super().words(plan), "resource": self.guest.resource, "planned": planned}


@dataclass(frozen=True)
class AlteredFile(NodeFault):
    """A configuration file of one node is altered with a script of sed(1), and applied by a boot.

    The revert restores the file, and applies it with a command.

    Example:
        script = "s/^ *token:.*/token: 500/"
        with inject(AlteredFile(host, "/etc/corosync/corosync.conf", script)):
            cluster.holds(nobody_fenced_but())
    """

    path: AbsolutePath
    script: str
    apply: str = "true"
    """Command on the node after its file is restored."""
    _: KW_ONLY
    kind: Literal["altered_file"] = "altered_file"

    NAME = "$path altered on $node"
    INJECT = (
        f"cp -p $path {KEPT} && sed -i -E $quoted $path && ! cmp -s $path {KEPT}"
        f" && sync $path {KEPT}"
    )
    """On disk at once: a power cut may follow."""
    BITES = f"test -e {KEPT} && ! cmp -s $path {KEPT}"
    GONE = f"! test -e {KEPT}"
    LIFT = f"! test -e {KEPT} || {{ cp -p {KEPT} $path && $apply && rm {KEPT}; }}"

    disturbs_guests = False
    ends_with_boot = False

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with the script for a shell as `$quoted`."""
        return {**super().words(plan), "quoted": shlex.quote(self.script)}


@dataclass(frozen=True)
class FaultyFenceAgent(ShellFault):
    """The fence agent of some nodes is slow to act, slow to confirm, or refuses each request.

    The agent's program is covered by another one, so that no file of the node changes. A reboot of
    a node uncovers it.

    Example:
        with inject(FaultyFenceAgent(cluster.nodes, "slow")), inject(PowerOff(host)):
            cluster.wait_until(fenced(host))
    """

    nodes: tuple[Node, ...]
    how: Literal["slow", "slow to confirm", "refusing"]
    delay_s: Annotated[int, Field(ge=1, le=600)] = 30
    _: KW_ONLY
    kind: Literal["faulty_fence_agent"] = "faulty_fence_agent"

    ERRORS = FAILED_FENCING
    """What Pacemaker logs about any fencing that fails, for `cluster.expects`."""
    features = ("fence device",)
    disturbs_guests = False

    @property
    def name(self) -> str:
        """The name, as `fence agent slow by 30 s on alpha and bravo`."""
        delay = "" if self.how == "refusing" else f" by {self.delay_s} s"
        return f"fence agent {self.how}{delay} on {' and '.join(map(str, self.nodes))}"

    @property
    def victims(self) -> tuple[Node, ...]:
        """The nodes whose fence agent is covered."""
        return self.nodes

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that Pacemaker logs about a refused fencing."""
        if self.how == "refusing":
            why = "Pacemaker reports each fencing that failed"
            yield ExpectedError(pattern=FAILED_FENCING, why=why, alarms=(Alarm.FAILED_FENCING,))

    def inject(self, target: Target) -> None:
        """Cover the agent on each of the nodes."""
        script = f"{SCRIPT}{ACTS[self.how].format(delay_s=self.delay_s)}\n"
        for node in self.nodes:
            target.shell.put(node, WRAPPER, script, mode=0o755)
            target.shell.check(node, COVER)

    def bites(self, target: Target) -> bool:
        """Return whether the agent of any node is covered. A boot uncovers it."""
        return any(succeeds(target, node, COVERED) for node in self.nodes)

    def gone(self, target: Target) -> bool:
        """Return whether each node answers, and its agent is not covered."""
        return all(succeeds(target, node, f"! {COVERED}") for node in self.nodes)

    def lift(self, target: Target) -> None:
        """Uncover the agent of each node, as soon as it can be reached."""
        for node in self.nodes:
            run_when_reachable(target, node, UNCOVER, f"the fence agent of {node} is uncovered")
