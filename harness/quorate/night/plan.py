"""Tonight's plan: the cluster, its check, and the order of its tests."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate.gate.choice import Candidate, deciding, untestable
from quorate.gate.concerns import Concerns
from quorate.gate.labs import Labs
from quorate.night import clusters
from quorate.night.check import check_night
from quorate.night.history import History, valid_results
from quorate.night.inputs import Request
from quorate.night.order import Past, fitting, in_order
from quorate.night.project import Project
from quorate.night.today import Today, todays_cluster
from quorate.night.turns import smaller_twin
from quorate.runs import night as nights
from quorate.runs.night import Night
from quorate.runs.rows import Row

BLAMED = 2
"""If the cluster has changed, a night keeps the time to run so many tests on the last good one."""


@dataclass(frozen=True)
class NightPlan:
    """Tonight's cluster, and the order of its tests."""

    request: Request
    night: Night
    project: Project | None = None
    """None if pytest finds a mistake. The run then reports that."""
    today: Today | None = None
    """None if Quorate cannot tell what the cluster is, and build it again."""
    options: Sequence[str] = ()
    """For each run on tonight's cluster."""
    rows: Sequence[Row] = ()
    """Those that need no test."""
    limits_of: str = ""
    """The file of the earlier plan whose timers give the limits, if today's would widen them."""
    order: Mapping[Candidate, str] = field(default_factory=dict)
    """The tests that this night has not judged yet, each with its reason."""
    deciding: Sequence[str] = ()
    """Without their results, a cluster gets no pass."""
    absent: Sequence[Candidate] = ()
    """The tests of the VMs that are not booted tonight."""
    waiting: Sequence[str] = ()
    """The names of those VMs."""
    start_s: float = 0
    blame_s: float = 0

    @property
    def labs(self) -> Labs:
        """How many labs run side by side at first."""
        return self.project.labs if self.project else Labs()

    @property
    def tests_s(self) -> float:
        """The time that is left for tests, in all labs together."""
        return self.labs.count * (self.request.hours.left_s - self.start_s - self.blame_s)

    def first(self) -> list[Candidate]:
        """Return the tests that fit into the time that is left, and at least one."""
        return [*fitting([*self.order], self.tests_s)] or [*self.order][:1]

    def as_built(self) -> Night:
        """Store the night with today's cluster in each of its runs, and return that night.

        The cluster's image may have been built meanwhile.
        """
        night = self.night.but(cluster=self.today.keep().folder.name) if self.today else self.night
        night.write_to_runs(self.request.reports)
        return night


def plan_night(request: Request, night: Night, project: Project | None) -> NightPlan:
    """Make today's cluster, check it against the last good one, and put the tests in order."""
    if not project:
        return NightPlan(request, night)
    today = todays_cluster(request, project, night) if project.is_here else None
    if today:
        silent = [*night.silent, *filter(None, [today.silent])]
        night = night.but(cluster=today.keep().folder.name, silent=silent)
    rows, limits = check_night(request, night, project)
    options = today.options if today else []
    limits_of = str(limits.file) if limits else ""
    night = night.but(limits=limits.folder.name if limits else "")
    return with_ordered_tests(NightPlan(request, night, project, today, options, rows, limits_of))


def with_ordered_tests(plan: NightPlan) -> NightPlan:
    """Return `plan` with tonight's twin and the order of its tests, if they may have an order."""
    reports, night, project = plan.request.reports, plan.night, plan.project
    if not (project and project.may_order):
        return plan
    history, good = History(reports, night.began), nights.last_good(reports)
    old = clusters.by_name(reports, good.cluster if good and project.is_here else "")
    new = clusters.by_name(reports, night.cluster)
    concerns = clusters.concerns(old, project.sides.unchanged, new.versions if new else {})
    if smaller := smaller_twin(plan.request, night, project, history, concerns.guests):
        project, options = smaller.project, [*plan.options, f"--quorate-plan={smaller.twin}"]
        plan = replace(plan, options=options, absent=smaller.absent, waiting=smaller.waiting)
    tests = [*project.candidates(returns=True, before=old.plan if old else None)]
    if project.needs_lab:
        builds = bool(smaller or (new and clusters.before(reports, night) not in (None, new)))
        plan = replace(plan, start_s=project.estimate.start_s(builds=builds))
        if old and new and old != new:
            longest_s = max(
                (test.seconds for test in tests if test.is_core and test.can_run), default=0
            )
            whole_s = project.estimate.start_s(builds=True) + BLAMED * longest_s
            plan = replace(plan, blame_s=min(whole_s, plan.request.hours.left_s / 4))
    return _with_tests_in_order(plan, tests, concerns, history)


def _with_tests_in_order(
    plan: NightPlan, tests: Sequence[Candidate], concerns: Concerns, history: History
) -> NightPlan:
    """Return `plan` with the order of `tests`, the deciding ones, and the untestable rows."""
    results = valid_results(plan.request.reports, plan.night.cluster)
    required = deciding([test for test in tests if test.can_run], concerns)
    undecided = [test for test in required if test.id not in results]
    age_s = {test: (history.began - at).total_seconds() for test, at in history.turns.items()}
    past = Past(age_s, history.reds, history.accepted_reds, results)
    order = in_order(tests, concerns, past, undecided, plan.tests_s)
    is_narrowed = plan.project and plan.project.is_narrowed  # then a topic may only seem untested
    rows = (row for row in untestable(tests, concerns) if row.test or not is_narrowed)
    return replace(
        plan,
        rows=[*plan.rows, *rows],
        order={test: why for test, why in order.items() if age_s.get(test.id) != 0},
        deciding=[test.id for test in undecided],
    )
