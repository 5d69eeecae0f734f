"""The cluster under test: its roles, its status, and waiting for conditions."""

from collections.abc import Callable, Iterable, Mapping
from datetime import timedelta
from functools import partial
from typing import Protocol

from quorate import lab_time
from quorate.cluster.asking import some_member, victims_so_far
from quorate.cluster.condition import Condition
from quorate.cluster.conditions import counts_votes
from quorate.cluster.expectations import Expectations
from quorate.cluster.outlook import Hopeless, Outlook
from quorate.cluster.pace import Pace
from quorate.cluster.snapshot import take_snapshot
from quorate.cluster.status import ClusterStatus, changes
from quorate.errors import ClusterError, Invalid, Unmet, Unsupported
from quorate.plan.elements import Guest, Node
from quorate.plan.features import require_features
from quorate.plan.plan import Plan
from quorate.plan.settings import Timings
from quorate.plan.timers import Timers
from quorate.plan.topology import Topology
from quorate.progress import log
from quorate.record.events import (
    ConditionMet,
    DomainChange,
    Failure,
    FaultInjecting,
    PowerChange,
    Read,
    TopologyChanged,
)
from quorate.record.power import WATCHDOG
from quorate.record.timeline import Timeline
from quorate.target.shell import DEFAULT_DEADLINE, Unreachable
from quorate.target.target import Target, running_plan
from quorate.waiting import Timeout, awaiting, missing, observations, wait_for

POLL = timedelta(seconds=5)
"""Time between two snapshots. At this rate they cost an emulated node a few hundredths of its
processor. The observers record what happens in between."""
REACTION = timedelta(seconds=20)
"""A wrong reaction to a fault comes within this time: a node without cause is fenced, or its guest
started elsewhere. An emulated cluster needs 9 to 12 s to notice a lost node and to fence it. The
observers watch for the reaction until the cluster has settled, which is at least 5 s longer."""


class Broken(ClusterError):
    """A condition that had to hold did not. The message has the last snapshot."""


class Client(Protocol):
    """The client of a guest."""

    guest: Guest
    probed: str

    def was_answered(self, *, since_s: float = 0.0) -> bool:
        """Return whether the guest has answered a request of that moment or later."""

    def wait_until_answered(self, *, within: timedelta | None = None) -> None:
        """Wait until the guest answers a request that is sent from now on."""


class Cluster(Expectations):
    """The cluster under test. The fixture `cluster` is one.

    Tests ask for a role, never for a node's name.

    Example:
        victim = cluster.host_of(guest)
        survivor = cluster.peer_of(victim)
    """

    def __init__(self, target: Target, timeline: Timeline) -> None:
        self.target = target
        self.timeline = timeline
        self.on_snapshot: Callable[[ClusterStatus], None] = lambda _: None
        self._seen: ClusterStatus | None = None
        self._changed: Topology | None = None

    @property
    def topology(self) -> Topology:
        """What the cluster is now."""
        return self._changed or self.target.topology

    @property
    def plan(self) -> Plan:
        """The settings that the cluster's files have, as in `cluster.plan.corosync.token_ms`.

        A test that reads one for which they state no single value is skipped.
        """
        return running_plan(self.target)

    @property
    def timings(self) -> Timings:
        """The `timings` for this acceleration, as in `cluster.timings.patience`."""
        return self.target.timings

    @property
    def timers(self) -> Timers:
        """Seconds from a fault to each reaction, as in `cluster.timers.membership_s`."""
        return self.topology.timers

    @property
    def guests(self) -> tuple[Guest, ...]:
        """All guests."""
        return tuple(self.target.plan.guests.values())

    @property
    def data_nodes(self) -> tuple[Node, ...]:
        """The nodes that run guests."""
        return self.target.plan.data_nodes

    @property
    def arbitrator(self) -> Node:
        """The member that runs no guest. Without one, the test is skipped."""
        self.needs("arbitrator")
        node = self.topology.arbitrator
        assert node
        return node

    @property
    def nodes(self) -> tuple[Node, ...]:
        """All members. A quorum device is none."""
        return tuple(self.topology.nodes.values())

    @property
    def last_seen(self) -> ClusterStatus:
        """The last snapshot of a wait, or else a new one."""
        return self._seen or self.status()

    def needs(self, *features: str) -> None:
        """Skip the test unless the cluster has these features. The mark `needs` does it sooner.

        After a fault the test is invalid instead: a skip would hide what the fault did.
        """
        try:
            require_features(self.topology, features)
        except Unsupported as lacking:
            if self.timeline.knows(FaultInjecting):
                raise Invalid(str(lacking)) from None
            raise

    def changes_for_good(
        self,
        what: str,
        *,
        releases: Mapping[str, str] | None = None,
        sizes_mib: Mapping[str, int] | None = None,
        rewritten: tuple[str, ...] = (),
    ) -> None:
        """State the new topology after a step that nobody reverts. I7 compares the new sizes.

        `rewritten` has shell patterns for the ids in the CIB and the files that the step changes.
        They must still be the same on all data nodes. `NODE:PATTERN` is for one node.

        Example:
            cluster.changes_for_good("web's disk has 320 MiB", sizes_mib={guest.volume: 320})
        """
        old = self.topology
        new = {
            "releases": {**old.releases, **(releases or {})},
            "sizes_mib": {**old.sizes_mib, **(sizes_mib or {})},
        }
        self._changed = old.model_copy(update=new)
        plain = Topology(**self._changed.model_dump())
        self.timeline.note(TopologyChanged(what=what, topology=plain, rewritten=rewritten))

    def some_member(self, *, but: Node | None = None) -> Node:
        """Return a member that answers, for a command. If possible, no fault has hit it."""
        return some_member(self.target, () if but else victims_so_far(self.timeline), but=but)

    def run(self, node: Node, command: str, *, deadline: timedelta = DEFAULT_DEADLINE) -> str:
        """Run a shell command as root, and return its output. If it fails, the test is invalid."""
        return self.target.shell.check(node, command, deadline=deadline)

    def succeeds(self, node: Node, command: str, *, may_be_down: bool = False) -> bool:
        """Return whether a command ends with 0. Unless `may_be_down`, the node must answer."""
        try:
            return self.target.shell.run(node, command).ok
        except Unreachable:
            if may_be_down:
                return False
            raise

    def status(self, *, membership: bool = False) -> ClusterStatus:
        """Ask all nodes that have power, in parallel. A node that does not answer is None.

        With `membership`, each also reports its votes and its links.

        Example:
            assert settled(cluster.plan).holds(cluster.status())
        """
        return take_snapshot(self.target, self.timeline, membership=membership)

    def host_of(self, guest: Guest) -> Node:
        """Return the data node that runs the guest now.

        Raises:
            Broken: the guest runs nowhere, or on several nodes.
        """
        status = self.status()
        hosts = status.running(guest.name)
        if len(hosts) != 1:
            raise Broken(f"{guest} runs on {' and '.join(hosts) or 'no node'}: {status}")
        return self.topology.nodes[hosts[0]]

    def ends_of(self, guest: Guest) -> list[str]:
        """Return how each process of the guest ended in this test, as libvirt on its node saw it.

        `Stopped Shutdown` is a guest that shut down, `Stopped Destroyed` one that was killed.

        Example:
            assert cluster.ends_of(guest) == ["Stopped Shutdown"]
        """
        return [
            event.detail for event in self.events_of(guest) if event.detail.startswith("Stopped ")
        ]

    def events_of(self, guest: Guest) -> list[DomainChange]:
        """Return what `virsh event` has said about the guest: each has `event` and `detail`."""
        return [event for event in self.timeline.of(DomainChange) if event.guest == guest.name]

    def boots_of(self, guest: Guest) -> set[str]:
        """Return the boot ids with which the guest has answered in this test."""
        return {
            read.boot for read in self.timeline.of(Read) if read.guest == guest.name and read.boot
        }

    def watchdog_fired(self, node: Node) -> bool:
        """Return whether the hypervisor has seen the node's watchdog fire in this test."""
        return (node.name, WATCHDOG) in ((e.node, e.change) for e in self.timeline.of(PowerChange))

    def peer_of(self, node: Node, guest: Guest | None = None) -> Node:
        """Return the other data node; of three, the first of `peers_of`."""
        return self.peers_of(node, guest)[0]

    def peers_of(self, node: Node, guest: Guest | None = None) -> tuple[Node, ...]:
        """Return the other nodes on which a guest may run.

        Without `guest`, it is about a guest that prefers the node.
        """
        at_home = (other for other in self.guests if other.prefers == node.name)
        guest = guest or next(at_home, None)
        nodes = self.topology.nodes_of(guest) if guest else self.topology.data_nodes
        return tuple(other for other in nodes if other.name != node.name)

    def wait_until(
        self, condition: Condition, *, within: timedelta | None = None, every: timedelta = POLL
    ) -> ClusterStatus:
        """Take snapshots until the condition holds, and return the last one.

        The default of `within` is that of the acceleration (`Timings.patience`).

        Example:
            cluster.wait_until(fenced(victim) & runs_on(guest, survivor))

        Raises:
            Timeout: names the condition, what is missing of it, the time, and the last snapshot.
            Impossible: Pacemaker will not do what the condition awaits, or, in a test, a node was
                fenced and no injected fault allows that. The message is like that of `Timeout`.
        """
        within = within or self.timings.patience
        end_s = lab_time.now_s() + within.total_seconds()
        pace = Pace()
        with self.timeline.subscribed(pace.hear):
            seen = wait_for(
                condition.sentence,
                partial(self._logged_status, condition),
                condition.holds,
                within=within,
                every=every,
                impossible=self._hopeless(condition, end_s),
                lacking=condition.lacking,
                pause=pace.pause,
            )
        self.timeline.note(ConditionMet(sentence=condition.sentence))
        return seen

    def wait_until_answered(self, client: Client) -> None:
        """Wait until a guest answers its client, as long as a test may wait on this cluster."""
        client.wait_until_answered()

    def wait_for_pacemaker(self, *, within: timedelta) -> None:
        """Wait until Pacemaker has nothing left to do, not even what it has yet to begin.

        A snapshot may lie between two transitions, so it does not show this. crm_resource(8) with
        `--wait` asks the scheduler.

        Raises:
            Timeout: Pacemaker still has something to do.
        """
        begin_s, limit_s = lab_time.now_s(), within.total_seconds()
        command = f"crm_resource --wait --timeout={limit_s:.0f}s"
        # The command ends by itself. Twice its limit also allows for a slow scheduler.
        with awaiting("waiting until", "Pacemaker has nothing left to do", within):
            done = self.target.shell.run(self.some_member(), command, deadline=2 * within)
        if not done.ok:
            waited_s = lab_time.now_s() - begin_s
            reason = done.stderr.strip() or done.stdout.strip()
            raise Timeout(f"not in {waited_s:.0f} s: Pacemaker has nothing left to do; {reason}")

    def wait_for_votes(self, voters: Iterable[Node]) -> None:
        """Wait until each member counts as many votes as these nodes and quorum devices have."""
        self.wait_until(counts_votes(sum(voter.votes for voter in voters)))

    def holds(
        self,
        condition: Condition,
        *,
        throughout: timedelta = REACTION,
        until: Callable[[], bool] | None = None,
    ) -> None:
        """Check that the condition holds in every snapshot for that time, by default `REACTION`.

        Use it to check that something does not happen. Pacemaker forgets for a moment what runs
        when one of its daemons starts again. Such a snapshot is no breach, but in the end one must
        show that the condition holds.

        `until` is asked after each snapshot. Once it returns True, the check ends early.

        Example:
            cluster.holds(nobody_fenced_but(victim))

        Raises:
            Broken: at the first snapshot which shows that the condition does not hold.
            Timeout: Pacemaker does not report again.
        """
        with awaiting("watching that", condition.sentence, throughout):
            for status in observations(
                partial(self._logged_status, condition), within=throughout, every=POLL
            ):
                if condition.broken(status):
                    parts = missing(condition.sentence, condition.lacking(status))
                    error = Broken(f"did not hold: {condition.sentence}{parts}; seen: {status}")
                    error.unmet = Unmet(condition.sentence, tuple(condition.lacking(status)))
                    raise error
                if until and until():
                    break
        if not condition.holds(status):
            self.wait_until(condition)

    def check(self, condition: Condition) -> None:
        """Check the condition now. If it does not hold, the test goes on, and fails at its end."""
        if not condition.holds(self._logged_status(condition)):
            reason = f"did not hold: {condition.sentence}"
            self.timeline.note(
                Failure(reason=reason, blame="cluster", unmet=Unmet(condition.sentence))
            )

    def _hopeless(self, condition: Condition, end_s: float) -> Hopeless:
        """Return the function that says why `condition` cannot hold by `end_s` any more."""
        return Outlook(self.target, self.timeline, condition, end_s=end_s).impossible

    def _logged_status(self, condition: Condition) -> ClusterStatus:
        """Take a snapshot, and log what has changed since the last look."""
        status = self.status(membership=True) if condition.membership else self.status()
        for change in changes(self._seen, status) if self._seen else ():
            log.info("cluster: %s", change)
        self._seen = status
        self.on_snapshot(status)
        return status
