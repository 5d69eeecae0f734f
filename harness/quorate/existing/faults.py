"""The faults that an inventory can allow. A timer on a node can run the `LIFT` of each."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from datetime import timedelta
from string import Template
from typing import Any, Literal, NamedTuple

from pydantic import IPvAnyAddress
from pydantic.dataclasses import dataclass

from quorate.errors import ClusterError, LabError
from quorate.existing.presence import lost
from quorate.existing.rejoin import bring_back
from quorate.existing.target import ExistingCluster
from quorate.faults import operations, power, process
from quorate.faults.fault import BOOT_MARK, BOOTED, NodeFault, ShellFault, succeeds
from quorate.faults.impact import NODE_LEAVES, NODE_LOST, Impact
from quorate.plan.plan import Plan
from quorate.plan.references import Name, Node
from quorate.plan.topology import Topology
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.target.target import Target
from quorate.waiting import observations, wait_until

TABLE = "inet quorate_cut"
SWITCHING = timedelta(seconds=20)
"""A device may confirm an order before it has acted."""


class Commands(NamedTuple):
    """What a fault runs, and on which node."""

    node: Node
    ready: str
    inject: str
    revert: str


class Allowable(ShellFault):
    """A fault that an inventory can allow on an existing cluster."""

    ALLOWED_AS = ""
    """Its name in an inventory."""
    READY = "true"
    """Changes nothing, and succeeds if the fault can be injected and reverted."""
    UNREADY = ""
    """The message for a failure of `READY`."""

    LEAVES = ""
    """What stays if it is not reverted, beside nodes that are off or outside the cluster."""
    IN_CIB = False
    """Whether any member can run its commands. The victim may be fenced after a failed stop."""

    STEP = ""
    """What `quorate-safe --if` calls it."""

    @property
    def step(self) -> tuple[str, ...]:
        """The arguments of `quorate-safe --if` for this fault."""
        return self.STEP, self.victims[0].name

    @property
    def needs_proved_devices(self) -> bool:
        """Whether the fault must wait until each fence device is proved to hit its own node.

        Two nodes could fence each other after it, if a device hits the wrong one.
        """
        return False

    def commands(self, target: ExistingCluster) -> Commands:
        """Return the commands that check, inject and revert this fault on `target`."""
        node, texts = self.victims[0], (self.READY, self.INJECT, self.LIFT)
        words = {**self.words(target.plan), "start": target.before[node.name].start}
        return Commands(node, *(Template(text).safe_substitute(words) for text in texts))

    def reverting_nodes(self, target: ExistingCluster) -> list[Node]:
        """Return the nodes that can revert this fault, each on its own; the victims last."""
        if not self.IN_CIB:
            return [self.commands(target).node]
        return sorted(target.topology.nodes.values(), key=lambda node: node in self.victims)

    def place(self, plan: Plan) -> Node | None:
        """Return the node that runs the fault's commands, or None if any member can."""
        return None if self.IN_CIB else self.victims[0]

    def lift(self, target: Target) -> None:
        """Revert the fault. If no node can do that at once, bring the lost nodes back first."""
        assert isinstance(target, ExistingCluster)
        nodes, command = self.reverting_nodes(target), self.commands(target).revert

        def revert() -> bool:
            """Return whether any of the nodes has run the revert."""
            return any(succeeds(target, node, command) for node in nodes)

        if not (self.LEAVES and revert()):
            bring_back(target)
            wait_until(f"the {self.name} is reverted", revert)


@dataclass(frozen=True)
class Move(Allowable, operations.Move):
    """A service is moved to another node."""

    _: KW_ONLY
    group: Name | None = None
    """The group that it is in, which is moved as a whole."""

    ALLOWED_AS = "move"
    LEAVES, IN_CIB = "the constraint of the move", True
    READY = (
        "constraints=$(cibadmin --query --scope constraints) && "
        """! echo "$constraints" | grep -Eq 'id="cli-(prefer|ban)-'"""
    )
    UNREADY = "an earlier move has left a constraint; remove it with `crm_resource --clear`"

    @property
    def step(self) -> tuple[str, ...]:
        """The arguments of `quorate-safe --if` for this move."""
        return "move", self.group or self.guest.resource, self.destination.name

    def effects(self, plan: Plan) -> Effects:
        """Promise no effects: constraints may take other services of the node along."""
        return Effects()

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the values for the command templates, with the whole group as the resource."""
        return {**super().words(plan), "resource": self.group or self.guest.resource}


@dataclass(frozen=True)
class Standby(Allowable, operations.Standby):
    """A node is put into standby."""

    _: KW_ONLY
    stated: Name | None = None
    """The value that the attribute has before and afterwards. crmsh leaves `off` there."""

    ALLOWED_AS = STEP = "standby"
    LEAVES, IN_CIB = "the standby", True

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the values for the command templates; `undo` restores the old attribute."""
        undo = f"--update {self.stated}" if self.stated else "--delete"
        return {**super().words(plan), "undo": undo}


@dataclass(frozen=True)
class Fence(Allowable, NodeFault):
    """Pacemaker on a node is stopped in order. `fence_proof.py` then has the node fenced."""

    _: KW_ONLY
    kind: Literal["fence_proof"] = "fence_proof"

    ALLOWED_AS, STEP = "fence", "stop"
    IMPACT = NODE_LEAVES
    NAME = "stop and fencing of $node"
    INJECT = f"touch {BOOT_MARK} && systemctl --no-block stop pacemaker"
    BITES = f"{BOOTED} || ! systemctl --quiet is-active pacemaker"
    GONE = "systemctl --quiet is-active pacemaker"
    LIFT = f"rm -f {BOOT_MARK}; $start"

    fencing_allowed = True
    bites_in_silence = True

    def effects(self, plan: Plan) -> Effects:
        """Declare that the node leaves the cluster, and is then fenced by hand."""
        return Effects(leave=(self.node.name,), fencing="by hand")

    def order(self, target: ExistingCluster) -> str:
        """Return the `stonith_admin` command that fences the node with the cluster's settings."""
        options = target.site.options
        action = "fence" if options["stonith-action"].is_("off", "poweroff") else "reboot"
        timeout_s = options["stonith-timeout"].seconds(60)
        return f"stonith_admin --{action} {self.node} --timeout {timeout_s:.0f}"


@dataclass(frozen=True)
class KilledCorosync(Allowable, process.KilledProcess):
    """Corosync is killed. The node is fenced, or else Corosync is started again."""

    program: Literal["corosync"] = "corosync"

    ALLOWED_AS, STEP = "kill-corosync", "lose"
    INJECT = f"systemctl stop corosync-qdevice 2>/dev/null; {process.KilledProcess.INJECT}"
    """That unit would start Corosync again within a second, before the peer has missed it."""
    BITES = f"! test -e {process.MARK} || {{ {process.KILLED}; }}"
    LIFT = f"rm -f {process.MARK}; $start"

    def impact(self, topology: Topology) -> Impact | None:
        """Return the impact of a lost node."""
        return NODE_LOST


@dataclass(frozen=True)
class CutLink(Allowable, NodeFault):
    """All packets but SSH's are lost between a node and the others, on one link of Corosync."""

    link: int
    addresses: tuple[IPvAnyAddress, ...]
    """The addresses of the other nodes on that link."""
    _: KW_ONLY
    parted: tuple[Node, ...] = ()
    """The nodes that may be fenced, because there is no other link."""
    kind: Literal["cut_link"] = "cut_link"

    ALLOWED_AS = "cut-link"
    LEAVES = "the rules that cut the link"
    NAME = "cut of link $link of $node"
    READY = "nft --check -f - <<'end'\n$rules\nend"
    UNREADY = "nft refuses the rules; `--dry-run` prints them"
    INJECT = f"touch {BOOT_MARK} && nft -f - <<'end'\n$rules\nend"
    BITES = f"{BOOTED} || nft list table {TABLE} | grep -Eq 'packets [1-9]'"
    GONE = f"! nft list table {TABLE}"
    LIFT = f"nft add table {TABLE} && nft delete table {TABLE} && rm -f {BOOT_MARK}"

    bites_in_silence = True

    @property
    def step(self) -> tuple[str, ...]:
        """The arguments of `quorate-safe --if` for this cut."""
        return "cut", self.node.name, str(self.link)

    @property
    def may_be_fenced(self) -> tuple[Node, ...]:
        """The nodes that the cut parts from the others."""
        return self.parted

    @property
    def needs_proved_devices(self) -> bool:
        """Whether the cut parts the nodes, so that they may fence each other."""
        return bool(self.parted)

    def impact(self, topology: Topology) -> Impact:
        """Return what the cut may do: stall replication, or have a parted node fenced."""
        if not self.parted:
            return Impact("replication_loss", guests="wait", nodes=tuple(topology.nodes))
        if len(self.parted) > 1:
            return Impact("isolation", "one is fenced", "may leave", nodes=tuple(topology.nodes))
        return Impact("isolation", "fenced", "leave")

    def effects(self, plan: Plan) -> Effects:
        """Declare that the parted nodes leave; with another link, that nobody is fenced."""
        if self.parted:
            return Effects(leave=tuple(node.name for node in self.parted), lingers=False)
        return Effects(fencing="none", lingers=False)

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the errors that DRBD logs when it refuses to promote a parted node."""
        for node in self.parted:
            yield from process.refused_promotion(node, plan)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the nftables rules of the cut, as `rules` for the command templates."""
        rules = [f"add table {TABLE}"]
        for hook, peer_field in (("input", "saddr"), ("output", "daddr")):
            rules.append(f"add chain {TABLE} {hook} {{ type filter hook {hook} priority -300; }}")
            rules += (
                f"add rule {TABLE} {hook} tcp {port_field} 22 accept"
                for port_field in ("sport", "dport")
            )
            for address in self.addresses:
                family = "ip6" if address.version == 6 else "ip"
                rules.append(
                    f"add rule {TABLE} {hook} {family} {peer_field} {address} counter drop"
                )
        return {"rules": "\n".join(rules)}


@dataclass(frozen=True)
class PowerCut(Allowable, power.PowerOff):
    """A node's fence device switches it off. Pacemaker's reboot may switch it on again."""

    ALLOWED_AS, STEP = "power-cut", "lose"
    UNREADY = "the fence device does not report that the node is on; check its address and plug"

    def commands(self, target: ExistingCluster) -> Commands:
        """Return the fence agent's calls for status, off and on, and the node that runs them."""
        name, command = self.node.name, target.power.command
        switches = command(name, "status"), command(name, "off"), command(name, "on")
        return Commands(target.power.operator(name), *switches)

    @property
    def needs_proved_devices(self) -> bool:
        """True: a device that switches off the wrong node could start a double fencing."""
        return True

    def inject(self, target: Target) -> None:
        """Switch the node off, and raise ClusterError unless it alone has lost its power."""
        assert isinstance(target, ExistingCluster)
        try:
            super().inject(target)
        except LabError as error:  # Pacemaker may have switched it on before the agent looked
            require_loss(target, self.node, str(error))
        else:
            require_loss(target, self.node)

    def lift(self, target: Target) -> None:
        """Switch the node on again, and wait until it is a member."""
        assert isinstance(target, ExistingCluster)
        bring_back(target)

    def bites(self, target: Target) -> bool:
        """Return whether the node is silent or has booted anew.

        The fence device is not asked, since Pacemaker needs it meanwhile.
        """
        assert isinstance(target, ExistingCluster)
        booted = f"! grep -q {target.before[self.node.name].boot} /proc/sys/kernel/random/boot_id"
        return succeeds(target, self.node, booted, silent=True)

    def gone(self, target: Target) -> bool:
        """Return whether the fence device reports that the node is on again."""
        try:
            return target.power.is_running(self.node.name)
        except LabError:  # Pacemaker's monitor may have the device's only login
            return False


FAULTS = (Move, Standby, Fence, CutLink, KilledCorosync, PowerCut)


def require_loss(target: ExistingCluster, node: Node, refusal: str = "") -> None:
    """Raise ClusterError unless a fence device has just switched off `node`, and no other.

    `refusal` is the device's error, if it gave one. Then nothing is waited for.
    """
    within = timedelta() if refusal else SWITCHING
    every = timedelta(seconds=1)
    for present in observations(target.look, within=within, every=every):
        if hit := lost(target.before, present):
            break
    if hit != [node.name]:
        order = f"{target.power.named(node.name)} was to switch {node} off"
        result = f"{' and '.join(hit)} lost the power" if hit else "it kept running"
        fix = refusal if refusal and not hit else "check the address and the plug of each device"
        raise ClusterError(target.give_up(f"{order}, but {result}: {fix}", present))
