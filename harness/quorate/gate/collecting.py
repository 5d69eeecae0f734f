"""What pytest makes of a command's options, and the tests that it finds. Nothing runs."""

import inspect
import io
from collections.abc import Iterator, Sequence
from contextlib import redirect_stdout

import pytest

from quorate.build.estimate import Estimate
from quorate.build.sides import Sides
from quorate.errors import InputError
from quorate.fixtures.stack.configuration import configuration_of
from quorate.fixtures.stack.templating import Unbuilt
from quorate.gate import checked, grown_limits
from quorate.gate.choice import Candidate
from quorate.gate.parts import rows_of_plans
from quorate.gate.plan_files import files_of
from quorate.gate.topics import FAULTS, INSIDE, TOPICS
from quorate.lab.capsule import Capsule
from quorate.lab.state import State
from quorate.paths import SUITES
from quorate.plan.features import has
from quorate.plan.plan import Plan
from quorate.plan.topology import Topology
from quorate.project.folder import shipped_name
from quorate.project.launch import Launch
from quorate.pytest_plugin.includes import included_tests
from quorate.pytest_plugin.parameters import guest_of, is_usual
from quorate.pytest_plugin.settings import settings, sides
from quorate.runs.request import CHOSEN, RunRequest
from quorate.runs.rows import Row
from quorate.site.check.compare import compare
from quorate.site.read.files import Files
from quorate.site.twin.systems import PACEMAKER

ONLY_COLLECTS = (
    "--collect-only",
    "--assert=plain",
    "-pno:cacheprovider",
    "-pno:unraisableexception",
)
OF_A_LAB = {"lab", "living_cluster", "bare_machines"}
"""The fixtures of a test that needs a lab."""
CHANGING = {"trial", "cluster"}
"""Fixtures of a test that changes the cluster, so that it is restored."""


class Collecting:
    """The cluster that the options and the project name, and its tests."""

    config: pytest.Config

    def __init__(self, start: Launch, words: Sequence[str], request: RunRequest) -> None:
        """Let pytest collect, as for any test. `printed` has its output."""
        self.start = start
        self.items: Sequence[pytest.Item] = ()
        with request.passed() as asked, redirect_stdout(io.StringIO()) as printed:
            self.status = pytest.main([*words, *asked, "-p", CHOSEN, *ONLY_COLLECTS], [self])
            self.printed, self.has_options = printed.getvalue(), hasattr(self, "config")
            if self.has_options:
                self.settings, self.sides = settings(self.config), sides(self.config)
                state, accel = self.settings.state, self.settings.accel
                self.estimate = Estimate(self.sides.changed, state, accel, start.reports)

    @pytest.hookimpl(tryfirst=True)
    def pytest_collection(self, session: pytest.Session) -> bool | None:
        """Store pytest's configuration before it collects the tests."""
        self.config = session.config
        return None

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        """Keep the tests that pytest has collected."""
        self.items = session.items

    @property
    def is_here(self) -> bool:
        """Whether the cluster is on this machine: no existing one, and none of a remote worker."""
        is_remote = any("ssh=" in spec for spec in self.config.getoption("tx", None) or ())
        return not (self.settings.inventory or is_remote)

    @property
    def needs_lab(self) -> bool:
        """Whether a test runs in a lab on this machine."""
        fixtures = {name for item in self.items for name in getattr(item, "fixturenames", ())}
        return self.is_here and not OF_A_LAB.isdisjoint(fixtures)

    def candidates(
        self, *, returns: bool = False, before: Plan | None = None, estimate: Estimate | None = None
    ) -> Iterator[Candidate]:
        """Yield the tests, also those that the cluster cannot run.

        With `returns`, each waits until the cluster is as before. `before` is the plan of the
        unchanged cluster, if the options do not name it.

        Raises:
            InputError: a mark has an unknown argument.
        """
        old_topology = (before or self.sides.unchanged).topology
        new_topology = self.sides.changed.topology
        included = included_tests(self.items)
        for item in self.items:
            marks, guest = frozenset(mark.name for mark in item.iter_markers()), guest_of(item)
            topics = _mark_arguments(item, "concerns")
            for wrong in (topic for topic in topics if topic not in TOPICS | FAULTS):
                way_out = f"write some of {', '.join(TOPICS)}"
                raise InputError(f"{item.nodeid}: concerns {wrong!r}: unknown, {way_out}")
            has_login = bool(guest and guest.login)
            yield Candidate(
                item.nodeid,
                self.seconds_of(item, estimate or self.estimate, returns=returns),
                is_own=not (shipped_name(item.path) or _is_sample(item)),
                is_core="core" in marks,
                topics=tuple(topic for topic in topics if topic != INSIDE or has_login),
                guest=guest.name if guest else "",
                node=guest.prefers if guest and "per_node" in marks else "",
                is_usual=is_usual(item),
                marks=marks,
                can_run=_can_run(item, new_topology),
                could_run=_can_run(item, old_topology),
                includes=included.get(item.nodeid, ()),
            )

    def seconds_of(self, item: pytest.Item, estimate: Estimate, *, returns: bool = False) -> float:
        """Return how long the test `item` is likely to take on the cluster of `estimate`."""
        marks = {mark.name for mark in item.iter_markers()}
        if returns:
            marks.add("returns")
        changes_cluster = not CHANGING.isdisjoint(getattr(item, "fixturenames", ()))
        has_fault = changes_cluster and _can_run(item, estimate.topology)
        topics = _mark_arguments(item, "concerns")
        return estimate.test_s(item.nodeid, marks, topics, has_fault=has_fault)

    def plan_rows(self, sides: Sides) -> list[Row]:
        """Return the check and the parts of a change of the plan."""
        old, new = map(self._files_of_plan, (sides.unchanged, sides.changed))
        return [
            *(checked.rows_of_check(compare(new, old)) if old != new else ()),
            *rows_of_plans(sides),
        ]

    def limit_rows(self, sides: Sides) -> list[Row]:
        """Return what a change would do to the limits."""
        return [*grown_limits.rows_of_limits(sides, self.settings.objectives)]

    def _files_of_plan(self, plan: Plan) -> Files:
        """Return the files that the lab would load for `plan`, so that the check can read them."""
        configuration = configuration_of(Unbuilt(plan, plan.timings.kvm))
        cib = configuration.cib({"dc-version": PACEMAKER[plan.release]})
        is_9 = any(volume.diskless for volume in plan.volumes.values())
        return files_of(plan, cib, configuration.corosync, configuration.drbd(is_9))

    def second_lab(self, purpose: str) -> State:
        """Return a lab for another cluster, beside the one that the options name."""
        state = self.settings.state
        return State(state.root, f"{state.name[:32].rstrip('-')}-{purpose}")


def take_down(*labs: State) -> None:
    """Stop the labs that are up, because two would slow each other.

    Raises:
        LabBusy: another run uses one.
    """
    for state in labs:
        if (capsule := Capsule(state)).running:
            with state.lock():
                capsule.stop()


def _can_run(item: pytest.Item, topology: Topology) -> bool:
    """Return whether a cluster with `topology` has all that the test `item` needs."""
    return all(has(topology, feature) for feature in _mark_arguments(item, "needs"))


def _is_sample(item: pytest.Item) -> bool:
    """Return whether `item` is the unedited test of `quorate init`, which repeats a shipped one."""
    sample = (SUITES.parent / "examples/project/test_my_cluster.py").read_text()
    if not (isinstance(item, pytest.Function) and f"def {item.originalname}(" in sample):
        return False
    return inspect.getsource(item.function) in sample


def _mark_arguments(item: pytest.Item, mark: str) -> tuple[str, ...]:
    """Return the arguments of each `mark` that the test `item` has."""
    return tuple(word for marker in item.iter_markers(mark) for word in marker.args)
