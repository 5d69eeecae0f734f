"""The five faults that an inventory can allow. A timer on a node can run the `LIFT` of each."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from string import Template
from typing import Any, Literal, NamedTuple

from pydantic import IPvAnyAddress
from pydantic.dataclasses import dataclass

from quorate.errors import LabError
from quorate.existing.target import ExistingCluster
from quorate.faults import operations, power, process
from quorate.faults.fault import BOOT_MARK, BOOTED, NodeFault, ShellFault, succeeds
from quorate.plan.plan import Plan
from quorate.plan.references import Name, Node
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.target.target import Target

TABLE = "inet quorate_cut"
START = "systemctl --no-block start corosync pacemaker"


class Commands(NamedTuple):
    """What a fault runs, and on which node."""

    node: Node
    ready: str
    inject: str
    revert: str


class Allowable(ShellFault):
    """What the five add to a fault of the lab."""

    ALLOWED_AS = ""
    """Its name in an inventory."""
    READY = "true"
    """Changes nothing, and succeeds if the fault can be injected and reverted."""
    UNREADY = ""
    """What it means if it fails."""

    def commands(self, target: ExistingCluster) -> Commands:
        """Return its commands for this cluster."""
        words, texts = self.words(target.plan), (self.READY, self.INJECT, self.LIFT)
        return Commands(self.victims[0], *(Template(one).safe_substitute(words) for one in texts))

    def place(self, plan: Plan) -> Node:
        return self.victims[0]


@dataclass(frozen=True)
class Move(Allowable, operations.Move):
    """A service is moved to another node."""

    _: KW_ONLY
    group: Name | None = None
    """The group that it is in, which is moved as a whole."""

    ALLOWED_AS = "move"
    READY = "! cibadmin --query --scope constraints | grep -Eq 'id=\"cli-(prefer|ban)-'"
    UNREADY = "an earlier move has left a constraint; remove it with `crm_resource --clear`"

    def effects(self, plan: Plan) -> Effects:
        """Constraints may take other services of the node with it."""
        return Effects()

    def words(self, plan: Plan) -> dict[str, Any]:
        return {**super().words(plan), "resource": self.group or self.guest.resource}


@dataclass(frozen=True)
class Standby(Allowable, operations.Standby):
    """A node is put into standby."""

    _: KW_ONLY
    stated: Name | None = None
    """The value that the attribute has before and afterwards. crmsh leaves `off` there."""

    ALLOWED_AS = "standby"
    LIFT = "crm_attribute --node $node --name standby $undo"
    GONE = "crm_attribute --node $node --name standby --query --default off | grep -qv value=on"

    def words(self, plan: Plan) -> dict[str, Any]:
        undo = f"--update {self.stated}" if self.stated else "--delete"
        return {**super().words(plan), "undo": undo}


@dataclass(frozen=True)
class KilledCorosync(Allowable, process.KilledProcess):
    """Corosync is killed. The node is fenced, or else Corosync is started again."""

    program: Literal["corosync"] = "corosync"

    ALLOWED_AS = "kill-corosync"
    BITES = f"! test -e {process.MARK} || {{ {process.KILLED}; }}"
    LIFT = f"rm -f {process.MARK}; {START}"


@dataclass(frozen=True)
class CutLink(Allowable, NodeFault):
    """All packets but SSH's are lost between a node and the others, on one link of Corosync."""

    link: int
    addresses: tuple[IPvAnyAddress, ...]
    """Those of the other nodes on that link."""
    _: KW_ONLY
    parted: tuple[Node, ...] = ()
    """The nodes that may be fenced, because there is no other link."""
    kind: Literal["cut_link"] = "cut_link"

    ALLOWED_AS = "cut-link"
    NAME = "cut of link $link of $node"
    READY = "nft --check -f - <<'end'\n$rules\nend"
    UNREADY = "nft is missing or refuses the rules; install nftables"
    INJECT = f"touch {BOOT_MARK} && nft -f - <<'end'\n$rules\nend"
    BITES = f"{BOOTED} || nft list table {TABLE} | grep -Eq 'packets [1-9]'"
    GONE = f"! nft list table {TABLE}"
    LIFT = f"nft add table {TABLE} && nft delete table {TABLE} && rm -f {BOOT_MARK}"

    bites_in_silence = True

    @property
    def may_be_fenced(self) -> tuple[Node, ...]:
        return self.parted

    def effects(self, plan: Plan) -> Effects:
        if self.parted:
            return Effects(leave=tuple(node.name for node in self.parted), lingers=False)
        return Effects(fencing="none", lingers=False)

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        for node in self.parted:
            yield from process.refused_promotion(node, plan)

    def words(self, plan: Plan) -> dict[str, Any]:
        rules = [f"add table {TABLE}"]
        for hook, end in (("input", "saddr"), ("output", "daddr")):
            rules.append(f"add chain {TABLE} {hook} {{ type filter hook {hook} priority -300; }}")
            rules += (f"add rule {TABLE} {hook} tcp {one} 22 accept" for one in ("sport", "dport"))
            for address in self.addresses:
                family = "ip6" if address.version == 6 else "ip"
                rules.append(f"add rule {TABLE} {hook} {family} {end} {address} counter drop")
        return {"rules": "\n".join(rules)}


@dataclass(frozen=True)
class PowerCut(Allowable, power.PowerOff):
    """A node's fence device switches it off. Pacemaker's reboot may switch it on again."""

    ALLOWED_AS = "power-cut"
    UNREADY = "the fence device does not report that the node is on; check its address and plug"

    def commands(self, target: ExistingCluster) -> Commands:
        name, command = self.node.name, target.power.command
        switches = command(name, "status"), command(name, "off"), command(name, "on")
        return Commands(target.power.operator(name), *switches)

    def inject(self, target: Target) -> None:
        super().inject(target)
        target.shell.forget(self.node)

    def bites(self, target: Target) -> bool:
        """The node is silent or has booted anew. The device is left to Pacemaker meanwhile."""
        assert isinstance(target, ExistingCluster)
        booted = f"! grep -q {target.health[self.node.name].boot} /proc/sys/kernel/random/boot_id"
        return succeeds(target, self.node, booted, silent=True)

    def gone(self, target: Target) -> bool:
        try:
            return target.power.is_running(self.node.name)
        except LabError:  # Pacemaker's monitor may have the device's only login
            return False


FAULTS = (Move, Standby, KilledCorosync, CutLink, PowerCut)
