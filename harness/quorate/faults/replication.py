"""Faults of the replication of a guest: a slow resynchronisation, and a split brain."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from datetime import timedelta
from string import Template
from typing import Annotated, Any, Literal

from pydantic import Field
from pydantic.dataclasses import dataclass

from quorate.errors import Unsupported
from quorate.faults.block_device import drbd_log_prefix
from quorate.faults.fault import NodeFault, run_when_reachable, succeeds
from quorate.faults.impact import Impact
from quorate.plan.features import require_features
from quorate.plan.plan import Plan
from quorate.plan.references import Guest, Node
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm
from quorate.target.target import Target

SLOWED = "/run/quorate.resync-$volume"
STOP = "virsh --quiet --connect qemu:///system destroy $domain; drbdadm secondary $volume"
IS_9 = "grep -Eqs '^version: (9|.* core: 9)' /proc/drbd"
"""As it is built for Linux itself, DRBD 9 says `version: 8.4.11`, and `core: 9` behind that."""
PART = f"""drbdadm disconnect $volume && if {IS_9}; then
  drbdadm net-options --fencing=dont-care $volume && drbdadm resource-options --quorum=off $volume
else drbdadm disk-options --fencing=dont-care $volume; fi"""
WRITE = """
drbdadm primary --force $volume && sync &&
dd if=/dev/drbd$minor of=/dev/drbd$minor bs=4096 count=1 oflag=direct conv=notrunc 2>/dev/null &&
drbdadm secondary $volume"""
"""A primary without its peer begins a new generation of data with its first write, also if that
changes no byte (drbd.conf-8.4(5), after-sb-0pri)."""
MEET = "drbdadm adjust $volume"
APART = "drbdadm cstate $volume | grep -Eq '^(StandAlone|WFConnection|Connecting)$'"
DISCARD = "drbdadm disconnect $volume; drbdadm connect --discard-my-data $volume"
JOIN = """! drbdadm cstate $volume | grep -qx StandAlone ||
drbdadm connect $volume || drbdadm adjust $volume"""
"""DRBD 9 has a line for each peer, and refuses to connect all while it has one connection."""
PROBE = "crm_resource --refresh --resource $replicas && crm_resource --refresh --resource $vm"
"""Pacemaker otherwise counts the guest and the primary that a person stopped as failed."""
JOINED = """states=$(drbdadm cstate $volume) &&
! echo "$states" | grep -Evq '^(Connected|Sync.*)$'"""


@dataclass(frozen=True)
class SlowResync(NodeFault):
    """A secondary replica is invalid, and is resynchronised in full, slowly from some share on.

    After the revert, or a reboot of either node, the rest is copied at the usual rate: when
    replicas connect, the target takes over the source's rate (drbd_receiver.c, receive_SyncParam).

    Example:
        with inject(SlowResync(peer, guest)), inject(PowerOff(host)):
            cluster.holds(stopped_on(guest, peer), throughout=timedelta(seconds=45))
    """

    guest: Guest
    rate_kib: Annotated[int, Field(ge=1, le=1_000_000)] = 20
    """KiB a second."""
    percent: Annotated[int, Field(ge=0, le=99)] = 0
    """Share of the data that is copied before, at the usual rate."""
    _: KW_ONLY
    kind: Literal["slow_resync"] = "slow_resync"

    IMPACT = Impact(outdates=True)
    INJECT = f"""
touch {SLOWED} && drbdadm invalidate $volume || exit
if {IS_9}; then
  options=peer-device-options
  copied() {{ drbdsetup status $volume | sed -n 's/.*SyncTarget.* done:\\([0-9]*\\).*/\\1/p'; }}
else
  options=disk-options
  copied() {{ sed -n "/^ *$minor: /,/^ *[0-9]*: /s/.*sync'ed: *\\([0-9]*\\).*/\\1/p" /proc/drbd; }}
fi
until share=$(copied); [ ${{share:-0}} -ge $percent ]; do sleep 0.2; done
drbdadm $options --c-plan-ahead=0 --resync-rate=${{rate_kib}}k $volume"""
    """The target of a resync chooses its rate. Without a plan, it is fixed (drbd.conf-8.4(5))."""
    BITES = f"test -e {SLOWED} && drbdadm dstate $volume | grep -q ^Inconsistent/"
    GONE = f"! test -e {SLOWED}"
    LIFT = f"! test -e {SLOWED} || {{ drbdadm adjust $volume && rm {SLOWED}; }}"

    features = ("drbd",)
    disturbs_guests = False
    deadline = timedelta(minutes=5)

    @property
    def name(self) -> str:
        """The name, as `slow resync from 50 % of web's replica on bravo`."""
        share = f" from {self.percent} %" if self.percent else ""
        return f"slow resync{share} of {self.guest}'s replica on {self.node}"

    def check_fit(self, plan: Plan) -> None:
        """Raise Unsupported for the user's own VM, or if the first share cannot be fast.

        At DRBD's default rate, the first share would take longer than the injection may.
        """
        super().check_fit(plan)
        if self.guest.image:
            raise Unsupported(f"{self.name} would copy all of your image, with its empty space")
        require_features(plan.topology, ["fast resync"] if self.percent else [], self.name)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with the replica's `$volume` and `$minor`."""
        return {**super().words(plan), "volume": self.guest.disk, "minor": self.guest.minor}


@dataclass(frozen=True)
class SplitBrain(NodeFault):
    """The administrator makes each replica of a guest primary while they are not connected.

    Both are written, one after the other, so there is never a second primary. They are connected
    again, and DRBD detects the split brain. The revert discards the data of the replica on `loser`.
    The guest is stopped behind Pacemaker's back, so this needs maintenance mode.

    Example:
        with inject(Maintenance()), inject(SplitBrain(host, guest, peer)):
            cluster.holds(disconnected(guest))
    """

    guest: Guest
    loser: Node
    """The other data node. `node` is the one that runs the guest."""
    _: KW_ONLY
    kind: Literal["split_brain"] = "split_brain"

    NAME = "split brain of $guest"

    features = ("drbd", "own volume", "one primary")
    ends_with_boot = False

    @property
    def victims(self) -> tuple[Node, ...]:
        """Both data nodes of the guest."""
        return (self.node, self.loser)

    def effects(self, plan: Plan) -> Effects:
        """Return that only this guest is disturbed."""
        return Effects(guest=self.guest.name)

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that DRBD logs about the split brain."""
        pattern = (
            rf"^kernel: {drbd_log_prefix(self.guest)}: .*(?i:split.brain|error receiving|meta conn)"
        )
        yield ExpectedError(
            pattern=pattern, why="DRBD reports the split brain", alarms=(Alarm.SPLIT_BRAIN,)
        )
        ends = r"(\[connect-failed\]|Can not disconnect a StandAlone|StandAlone -> Disconnecting)"
        why = "DRBD 9 ends the connection that it has refused"
        yield ExpectedError(pattern=rf"^kernel: {drbd_log_prefix(self.guest)}: .*{ends}", why=why)

    def inject(self, target: Target) -> None:
        """Stop the guest, write to each replica on its own, and connect them."""
        target.shell.check(self.node, self._fill_in(STOP))
        for command in (PART, WRITE, MEET):
            for node in self.victims:
                target.shell.check(node, self._fill_in(command))

    def bites(self, target: Target) -> bool:
        """Return whether no replica is connected."""
        return all(succeeds(target, node, self._fill_in(APART)) for node in self.victims)

    def gone(self, target: Target) -> bool:
        """Return whether both replicas are connected."""
        return all(succeeds(target, node, self._fill_in(JOINED)) for node in self.victims)

    def lift(self, target: Target) -> None:
        """Discard the data of one replica, as a person does who knows which one is newer.

        Then Pacemaker probes the guest and its replicas anew.
        """
        if not self.gone(target):
            purpose = f"the replicas of {self.guest} are connected"
            run_when_reachable(target, self.loser, self._fill_in(DISCARD), purpose)
            run_when_reachable(target, self.node, self._fill_in(JOIN), purpose)
            target.shell.check(self.elsewhere(target), self._fill_in(PROBE))

    def _fill_in(self, command: str) -> str:
        """Return `command` with the names of the guest and its volume filled in."""
        guest, disk = self.guest, self.guest.disk
        return Template(command).safe_substitute(
            vm=guest.resource,
            domain=guest.domain,
            volume=disk,
            minor=disk.minor,
            replicas=disk.resource,
        )
