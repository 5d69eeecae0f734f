"""A trial: one test from its first observation to its verdict, independent of pytest."""

import shutil
import uuid
from collections.abc import Collection, Sequence
from contextlib import suppress
from datetime import timedelta
from functools import partial
from pathlib import Path

from quorate import lab_time
from quorate.cluster.cluster import POLL, Broken, Cluster
from quorate.cluster.conditions import no_guest_stops, nothing_failed, settled
from quorate.cluster.overdue import overdue
from quorate.cluster.scheduler import schedule
from quorate.cluster.slow_resync import sped_up
from quorate.errors import ClusterError, Invalid, LabError, first_line
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.measures.clock import real_s
from quorate.judge.verdict import judge
from quorate.observe.guest_client import GuestClient
from quorate.observe.observation import Observation, Observers, all_observers
from quorate.observe.own_vm import note_silent_vm
from quorate.observe.stuck_boot import note_stuck_boots
from quorate.plan.elements import Node
from quorate.progress import log, reporter
from quorate.record.events import Blame, Failure, Kept, ObservationEnds, Read, Recovered, Settled
from quorate.report.drawing import draw_levels
from quorate.report.failure import state
from quorate.report.recorded import store_summary
from quorate.report.story import story
from quorate.report.verdicts import describe, tolerance, why
from quorate.risks.risk import Risk
from quorate.runs import confirmation
from quorate.runs.store import write_verdict
from quorate.target.target import Capability
from quorate.trial.violation_watch import ViolationWatch
from quorate.waiting import Impossible

CHECK_PERIOD = timedelta(seconds=1)


class Trial:
    """Observes the cluster during a test, and judges the record once."""

    def __init__(
        self,
        cluster: Cluster,
        folder: Path,
        *,
        freeze: bool = False,
        returns: bool = False,
        until_broken: Collection[str] = (),
        fail_on_new_lines: bool = False,
        observers: Observers = all_observers,
        risks: Sequence[Risk] = (),
    ) -> None:
        """Prepare the observers. `folder` receives the record and the verdict.

        With `freeze`, the lab of a failed test is frozen. With `returns`, a test whose body has
        passed waits until the cluster is as before. A violation of one of the invariants in
        `until_broken` ends the test at once. With `fail_on_new_lines`, an unknown error in a log
        fails it. `risks` are those that the cluster's owner has accepted.
        """
        self.folder = folder
        self._name = f"{folder.parent.name}/{folder.name}"
        self._freeze = freeze
        self._fail_on_new_lines = fail_on_new_lines
        self._returns, self._risks = returns, risks
        self._cluster = cluster
        self._watch = ViolationWatch(cluster.timeline, until_broken) if until_broken else None
        self._timeline = cluster.timeline
        self._judgement: Judgement | None = None
        self._next_look_s = 0.0
        target, run = cluster.target, uuid.uuid4().hex[:8]
        self._baseline = target.baseline if Capability.BASELINE in target.capabilities else None
        self._observation = Observation(target, cluster.timeline, run=run, observers=observers)

    @property
    def clients(self) -> dict[str, GuestClient]:
        """The HTTP client of each guest, by the guest's name."""
        return self._observation.clients

    @property
    def cluster_time(self) -> timedelta:
        """Time from the settled cluster to the end of the observation: the test's own time."""
        settled, ends = self._timeline.of(Settled), self._timeline.of(ObservationEnds)
        if not settled:
            return timedelta()
        end_s = ends[-1].at_s if ends else lab_time.now_s()
        return timedelta(seconds=end_s - settled[0].at_s)

    @property
    def real_time(self) -> timedelta:
        """The test's own time, `cluster_time`, measured by this machine's clock."""
        record = self._timeline.record()
        until_s = record.settled_s + self.cluster_time.total_seconds()
        return timedelta(seconds=real_s(record, record.settled_s, until_s))

    def begin(self) -> None:
        """Start all observers, and wait until the cluster is settled.

        Raises:
            LabError: an observer cannot start.
            ClusterError: the cluster acknowledges no writes, or does not answer.
        """
        test, strict = self.folder.name, self._fail_on_new_lines
        self._timeline.note(
            self._observation.opened(test, fail_on_new_lines=strict, risks=self._risks)
        )
        self._observation.begin(self._wait_until_healthy)
        for client in self.clients.values() if self._baseline else ():
            client.hopeless = self._overdue
        self._timeline.note(Settled())
        if self._watch:
            self._watch.start()

    def before_fault(self) -> None:
        """Prepare the observers for a fault that is about to be injected.

        Raises:
            ClusterError: a store acknowledges no writes.
        """
        self._observation.before_fault()

    def before_erasing(self, node: Node) -> None:
        """Read the journal of a node that is about to lose its disks."""
        self._observation.before_erasing(node)

    def passed(self) -> None:
        """Wait until the guests serve after a test body that passed, and judge the record.

        The promise is kept, so nothing else is awaited: only that each guest serves, because lost
        writes are found in its stores. The return of a node is a promise of its own.

        Raises:
            Timeout: a guest does not serve, or the cluster does not settle though it should.
            Broken: the verdict is `fail`.
            Invalid: the verdict is `invalid`.
        """
        self._timeline.note(Kept())
        topology = self._cluster.topology
        self.wait_until_served()
        status = self._cluster.status()
        if not no_guest_stops(topology).holds(status):  # it answers still, but not when it is read
            self._cluster.wait_until(no_guest_stops(topology))
            self.wait_until_served()
            status = self._cluster.status()
        if settled(topology).holds(status):
            self._confirm_settled()
            self._timeline.note(Recovered())
        elif self._returns:
            self.recover()
        self._raise_for_verdict(self.judge())

    def recover(self) -> None:
        """Wait as `wait_until_settled` does, and note that the cluster has recovered."""
        self.wait_until_settled()
        self._timeline.note(Recovered())

    def wait_until_settled(self) -> None:
        """Wait until the cluster is settled and every guest serves reads and writes again.

        Raises:
            Timeout: the message names what is missing.
        """
        cluster = self._cluster
        with sped_up(cluster):
            cluster.wait_until(settled(cluster.topology), within=cluster.timings.rejoin_patience)
        self._confirm_settled()

    def _confirm_settled(self) -> None:
        """Wait until Pacemaker is idle, and check again that the cluster is settled and serves.

        The last snapshot may lie between two transitions.
        """
        cluster = self._cluster
        cluster.wait_for_pacemaker(within=cluster.timings.patience)
        cluster.wait_until(settled(cluster.topology), within=cluster.timings.patience)
        self.wait_until_served()

    def failed(self, error: BaseException) -> bool:
        """Judge a test whose body or recovery failed, after its evidence is collected.

        Returns False if the failure is a limit of the stack, or accepted.

        Raises:
            Invalid: the verdict is `invalid`, so the failure proves nothing about the cluster.
            Broken: the lab or a skip has ended the test, and it has failed all the same.
        """
        if self._judgement is None:
            since_s = lab_time.now_s() - getattr(error, "waited_s", 0.0)
            unmet = getattr(error, "unmet", None)
            failure = Failure(
                reason=first_line(error), blame=blame(error), since_s=since_s, unmet=unmet
            )
            if isinstance(error, Impossible) and self._baseline:
                self._let_guests_boot()
            self._timeline.note(failure)
            note_silent_vm(self._cluster.target, self._timeline)
            note_stuck_boots(self._cluster.target, self._timeline)
        judgement = self.judge()
        if judgement.verdict is Verdict.INVALID:
            raise Invalid(why(judgement)) from None
        failed = judgement.verdict is Verdict.FAIL
        if failed:
            on_node = partial(schedule, self._cluster.target)
            state(judgement, self._timeline.record(), self.folder, on_node).write(self.folder)
        if failed and self._freeze and not self.folder.name.startswith(confirmation.PREFIX):
            self._freeze_lab()
        if failed and blame(error) == "lab":  # or the test would count as invalid, and run again
            self._raise_for_verdict(judgement)
        return failed

    def amend(self, error: BaseException) -> None:
        """Add a failure of the teardown to the record, and judge it again.

        Does nothing before the first judgement.
        """
        if self._judgement is None:
            return
        self._timeline.amend(Failure(reason=first_line(error), blame=blame(error)))
        self._judgement = self._judge_and_store()

    def judge(self) -> Judgement:
        """Stop the observers, read stores and journals, and judge the record.

        Further calls return the same judgement.
        """
        if self._watch:
            self._watch.stop()
        if self._judgement is None:
            self._observation.read()
            self._timeline.close()
            self._judgement = self._judge_and_store()
        return self._judgement

    def _judge_and_store(self) -> Judgement:
        """Judge the closed record, and store the verdict and what the pages need of the record."""
        record = self._timeline.record()
        judgement = judge(record)
        write_verdict(self.folder, judgement)
        store_summary(self.folder, record, judgement.verdict)
        return judgement

    @property
    def tolerance(self) -> str:
        """`LIMIT: ` or `ACCEPTED: ` with the reasons, if that is the verdict; else ""."""
        return tolerance(self._judgement) if self._judgement else ""

    def describe(self) -> dict[str, str]:
        """Return the texts for the report: `story`, and `verdict` after the judgement."""
        texts = {"story": story(self._timeline.record())}
        if self._judgement:
            lines = [*describe(self._judgement), f"stored: reports/{self._name}"]
            texts["verdict"] = lines
        return {title: "\n".join(lines) for title, lines in texts.items()}

    def draw(self) -> str:
        """Return the latency by level of a test that raised a pressure, as SVG; else ""."""
        return draw_levels(self._judgement.performance) if self._judgement else ""

    def stop(self) -> None:
        """Stop all observers but the power log. May be called again."""
        self._observation.stop()

    def close(self) -> None:
        """Stop all observers. May be called again, and before the judgement."""
        self._observation.close()

    def discard(self) -> None:
        """Delete the record of a test that was skipped before it injected a fault."""
        self.close()
        shutil.rmtree(self.folder, ignore_errors=True)

    def _let_guests_boot(self) -> None:
        """Wait until each running guest that is still silent answers, but raise nothing.

        Otherwise its outage would seem endless.
        """
        status = self._cluster.last_seen
        answers = {read.guest: read.answered_s for read in self._timeline.of(Read)}
        booting = [name for name in self.clients if status.running(name) and not answers.get(name)]
        with suppress(ClusterError, Invalid):
            self._observation.wait_until_served(guests=booting)

    def _overdue(self) -> str | None:
        """Return why a guest is down beyond its limit, or None. It looks once in each `POLL`.

        A client asks many times a second, which is too often for a snapshot.
        """
        if lab_time.now_s() < self._next_look_s:
            return None
        self._next_look_s = lab_time.now_s() + POLL.total_seconds()
        return overdue(self._timeline, self._cluster.topology, self._cluster.status)

    def _wait_until_healthy(self) -> None:
        """Wait until the restored cluster is settled, and nothing has failed."""
        healthy = settled(self._cluster.topology) & nothing_failed()
        within = self._cluster.timings.restored_patience
        self._cluster.wait_until(healthy, within=within, every=CHECK_PERIOD)

    def wait_until_served(self) -> None:
        """Wait until each guest answers, and each store acknowledges a write from now on."""
        self._observation.wait_until_served()

    def wait_until_steady(self) -> None:
        """Wait until each guest has served for so long that a further outage counts as a new one.

        The judge joins two outages that have only a moment of answers between them.
        """
        self.wait_until_served()
        self._observation.wait_until_served(after_s=self._cluster.timings.write_period_ms / 1000)

    def _raise_for_verdict(self, judgement: Judgement) -> None:
        """Raise Invalid or Broken if `judgement` is INVALID or FAIL."""
        if judgement.verdict is Verdict.INVALID:
            raise Invalid(why(judgement))
        if judgement.verdict is Verdict.FAIL:
            raise Broken(why(judgement))

    def _freeze_lab(self) -> None:
        """Save the lab as it is for `quorate thaw`. A failure to do so is only logged."""
        try:
            self._cluster.target.baseline.freeze(self._name)
        except LabError as error:
            log.warning("not frozen: %s", error)
        else:
            reporter.say(f"frozen: quorate thaw '{self._name}'")


def blame(error: BaseException) -> Blame:
    """Return `cluster` for the failure of an assertion or of the cluster, else `lab`."""
    return "cluster" if isinstance(error, ClusterError | AssertionError) else "lab"
