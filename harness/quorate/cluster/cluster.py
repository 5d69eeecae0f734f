"""The cluster under test: its roles, its status, and waiting for conditions."""

import re
import warnings
from collections.abc import Iterable
from datetime import timedelta

from quorate import lab_time
from quorate.cluster.asking import some_member, victims_so_far
from quorate.cluster.condition import Condition
from quorate.cluster.outlook import Outlook
from quorate.cluster.snapshot import take_snapshot
from quorate.cluster.status import ClusterStatus, changes
from quorate.errors import ClusterError, Invalid, OldName, Unsupported
from quorate.plan.elements import Guest, Node
from quorate.plan.features import require_features
from quorate.plan.topology import Topology
from quorate.progress import log
from quorate.record.events import (
    ConditionMet,
    DomainChange,
    ExpectedError,
    Failure,
    FaultInjecting,
    FencingAllowed,
    KnownGap,
)
from quorate.record.events.trial import Lengthened, Occasion
from quorate.record.expected_lines import Alarm
from quorate.record.rules.catalogue import RULES
from quorate.record.timeline import Timeline
from quorate.target.target import Target
from quorate.waiting import Timeout, missing, observations, wait_for

POLL = timedelta(seconds=5)
"""Time between two snapshots. At this rate they cost an emulated node a few hundredths of its
processor. The observers record what happens in between."""
REACTION = timedelta(seconds=20)
"""A wrong reaction to a fault comes within this time: a node without cause is fenced, or its guest
started elsewhere. An emulated cluster needs 9 to 12 s to notice a lost node and to fence it. The
observers watch for the reaction until the cluster has settled, which is at least 5 s longer."""


GROUPS = {name.partition(".")[0] for name, rule in RULES.items() if rule.explained_by}
RULE = re.compile(rf"(I\d+|{'|'.join(GROUPS)})(\.\w+)*")
"""The name of a rule for a broken promise."""


class Broken(ClusterError):
    """A condition that had to hold did not. The message has the last snapshot."""


class Cluster:
    """The cluster under test. The fixture `cluster` is one.

    Tests ask for a role, never for a node's name.

    Example:
        victim = cluster.host_of(guest)
        survivor = cluster.peer_of(victim)
    """

    def __init__(self, target: Target, timeline: Timeline) -> None:
        self.target = target
        self.timeline = timeline
        self._seen: ClusterStatus | None = None

    @property
    def topology(self) -> Topology:
        """What the cluster is."""
        return self.target.topology

    @property
    def arbitrator(self) -> Node:
        """The member that runs no guest. Without one, the test is skipped."""
        self.needs("arbitrator")
        found = self.topology.arbitrator
        assert found
        return found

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

    def some_member(self, *, but: Node | None = None) -> Node:
        """Return a member that answers, for a command. If possible, no fault has hit it."""
        return some_member(self.target, [but.name] if but else victims_so_far(self.timeline))

    def status(self) -> ClusterStatus:
        """Ask all nodes that have power, in parallel. A node that does not answer is None.

        Example:
            assert settled(cluster.target.plan).holds(cluster.status())
        """
        return take_snapshot(self.target, self.timeline)

    def host_of(self, guest: Guest) -> Node:
        """Return the data node that runs the guest now.

        Raises:
            Broken: the guest runs nowhere, or on several nodes.
        """
        status = self.status()
        hosts = status.running(guest.name)
        if len(hosts) != 1:
            raise Broken(f"{guest} runs on {' and '.join(hosts) or 'no node'}: {status}")
        return self.target.topology.nodes[hosts[0]]

    def ends_of(self, guest: Guest) -> list[str]:
        """Return how each process of the guest ended in this test, as libvirt on its node saw it.

        `Stopped Shutdown` is a guest that shut down, `Stopped Destroyed` one that was killed.

        Example:
            assert cluster.ends_of(guest) == ["Stopped Shutdown"]
        """
        changes = (e for e in self.timeline.of(DomainChange) if e.guest == guest.name)
        return [change.detail for change in changes if change.detail.startswith("Stopped ")]

    def peer_of(self, node: Node) -> Node:
        """Return the other data node."""
        return next(other for other in self.target.topology.data_nodes if other.name != node.name)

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
        within = within or self.target.timings.patience
        end_s = lab_time.now_s() + within.total_seconds()
        outlook = Outlook(self.target, self.timeline, condition.awaits, end_s=end_s)
        seen = wait_for(
            condition.sentence,
            self._logged_status,
            condition.holds,
            within=within,
            every=every,
            impossible=outlook.impossible,
            lacking=condition.lacking,
        )
        self.timeline.note(ConditionMet(sentence=condition.sentence))
        return seen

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
        done = self.target.shell.run(self.some_member(), command, deadline=2 * within)
        if not done.ok:
            waited_s = lab_time.now_s() - begin_s
            reason = done.stderr.strip() or done.stdout.strip()
            raise Timeout(f"not in {waited_s:.0f} s: Pacemaker has nothing left to do; {reason}")

    def holds(self, condition: Condition, *, throughout: timedelta = REACTION) -> None:
        """Check that the condition holds in every snapshot for that time, by default `REACTION`.

        Use it to check that something does not happen. Pacemaker forgets for a moment what runs
        when one of its daemons starts again. Such a snapshot is no breach, but in the end one must
        show that the condition holds.

        Example:
            cluster.holds(nobody_fenced_but(victim))

        Raises:
            Broken: at the first snapshot which shows that the condition does not hold.
            Timeout: Pacemaker does not report again.
        """
        for status in observations(self._logged_status, within=throughout, every=POLL):
            if condition.broken(status):
                parts = missing(condition.sentence, condition.lacking(status))
                raise Broken(f"did not hold: {condition.sentence}{parts}; seen: {status}")
        if not condition.holds(status):
            self.wait_until(condition)

    def check(self, condition: Condition) -> None:
        """Check the condition now. If it does not hold, the test goes on, and fails at its end."""
        if not condition.holds(self._logged_status()):
            reason = f"did not hold: {condition.sentence}"
            self.timeline.note(Failure(reason=reason, blame="cluster"))

    def expects(
        self,
        pattern: str,
        why: str,
        *,
        alarms: str | None = None,
        on: Iterable[Node | str] | None = None,
        during_faults: bool = False,
    ) -> None:
        """Expect log lines that match a regular expression, from now on in this test.

        The expression is searched in `who: text`, for example `kernel: drbd web: ...`. The verdict
        counts these lines as known, with the reason `why`.

        `alarms` names the only alarms that may be among them, separated by spaces. `on` names the
        only machines: nodes, or a guest's console as `alpha-web`. With `during_faults`, they are
        expected only from the first fault until 120 s after the last lift.

        Example:
            cluster.expects("EXT4-fs error", "the test breaks a disk", alarms="io_error", on=[host])

        Raises:
            re.error: the expression is not valid.
            ValueError: there is no such alarm.
        """
        re.compile(pattern)
        if unknown := sorted({*(alarms or "").split()} - {*Alarm}):
            raise ValueError(f"expects: no alarm {unknown[0]}, write some of {' '.join(Alarm)}")
        expected = ExpectedError(
            pattern=pattern,
            why=why,
            alarms=None if alarms is None else tuple(map(Alarm, alarms.split())),
            machines=None if on is None else tuple(map(str, on)),
            during_faults=during_faults,
        )
        self.timeline.note(expected)

    def known_gap(
        self,
        rule: str = "",
        why: str = "",
        remedy: str = "",
        *,
        subject: str = "",
        most: float | None = None,
        strict: bool = True,
        evidence: str = "",
        lengthens: Lengthened | None = None,
        pattern: str = "",
    ) -> None:
        """State a promise that the stack under test cannot keep in this test.

        `rule` names the findings that belong to it, as `record/rules/` lists them:
        `I8.failure`, or `I8` for all of I8; several are separated by spaces. `subject` is a regular
        expression for the whole name of the guest, store or action, and may begin with the name of
        the objective. `most` is the largest value. Such a finding is reported as a known gap, and
        does not fail the test. If the cluster returns without one, the test fails: the gap has
        closed. For a race that the stack loses only in some runs, give `strict=False`. A second
        copy of a guest, a second primary and a lost write are never known gaps.
        `evidence` is a regular expression for the journal lines that show the cause: without such
        a line there is no gap. `lengthens` names the phase that the cause lengthens: only that time
        is taken off, and all limits stand. docs/verdicts.md explains the phases.

        `why` is the fact of the stack behind it, `remedy` what a person can do about it.

        Deprecated: `pattern`, or a first argument that names no rule, is searched in the sentence
        of each finding.

        Example:
            cluster.known_gap(
                "I4.stayed",
                "a guest whose writes DRBD holds does not shut down",
                "a shorter timeout of its stop operation shortens it",
            )

        Raises:
            ValueError: there is neither a rule nor a pattern, so every finding would belong to it.
            re.error: an expression is not valid.
        """
        if not (rule or pattern):
            raise ValueError("known_gap: name a rule, as I8.failure")
        if not rule or not all(RULE.fullmatch(word) for word in rule.split()):
            rule, pattern = "", pattern or rule
            message = f"known_gap({pattern!r}): name a rule, as I8.failure, instead of a pattern"
            warnings.warn(message, OldName, stacklevel=2)
        re.compile(pattern or subject)
        re.compile(evidence)
        gap = KnownGap(
            rule=rule,
            subject=subject,
            most=most,
            strict=strict,
            evidence=evidence,
            lengthens=lengthens,
            pattern=pattern,
            why=why,
            remedy=remedy,
        )
        self.timeline.note(gap)

    def allow_fencing(self, node: Node, why: str, *, when: Occasion | None = None) -> None:
        """Allow that a node is fenced once in this test, though no fault hits it.

        `why` is the fact of the stack that makes it right. With `when` it is allowed only in the
        minute after the "quorum returns", or when "a stop fails" on that node.

        Example:
            cluster.allow_fencing(last, "its guest cannot be stopped while DRBD holds its writes")
        """
        self.timeline.note(FencingAllowed(node=node.name, why=why, when=when))

    def _logged_status(self) -> ClusterStatus:
        """Take a snapshot, and log what has changed since the last look."""
        status = self.status()
        for change in changes(self._seen, status) if self._seen else ():
            log.info("cluster: %s", change)
        self._seen = status
        return status
