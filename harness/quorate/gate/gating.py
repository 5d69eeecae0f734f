"""What pytest makes of a gate's options: both sides of the change, and the tests for it."""

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property

import pytest

from quorate.build.sides import Sides, sides_of
from quorate.errors import InputError, LabError
from quorate.gate.budget import Durations
from quorate.gate.collecting import Collecting, take_down
from quorate.gate.concerns import SCRIPT, concerns_of
from quorate.gate.grown_limits import LIMITS
from quorate.gate.labs import Labs
from quorate.gate.own_tests import mistakes_in
from quorate.gate.results import Side
from quorate.gate.twins import Twins
from quorate.lab import own_image
from quorate.lab.assignment import assign_labs
from quorate.lab.checkpoint import Checkpoint
from quorate.lab.state import State
from quorate.project.launch import launch
from quorate.project.options import has_option, with_project
from quorate.pytest_plugin import result_keys
from quorate.pytest_plugin.settings import risks_of
from quorate.risks.risk import Risk, accepting
from quorate.runs.pytest_process import Ended
from quorate.runs.request import CHOSEN, RunRequest
from quorate.site.twin import folder

NAMES_TESTS = ("-k", "-m", "--lf", "--last-failed", "--pyargs")
BRIEF = ("--tb=line", "-rN", "--no-header", "--show-capture=no")
"""With these options, pytest tells each failure once."""
ONE_RATE = "twin.is_small=false"
"""Times are compared only at one clock rate."""


class Gating(Collecting):
    """The cluster that the options and the project name, its change, and the tests for it."""

    def __init__(
        self,
        selection: Sequence[str],
        change: str,
        twins: Twins | None,
        accepted: Collection[Risk] = (),
    ) -> None:
        """Let pytest read the options and collect, as for any test.

        Raises:
            Ended: pytest has found a mistake.
            InputError: a test of the project has one that would show only when it runs.
        """
        self._change = f"--quorate-change={change or (twins and twins.folders[-1])}"
        self._has_new_limits = bool(accepting(accepted, LIMITS))
        self._collected: dict[str, pytest.Item] = {}
        of_twins = []
        if twins:
            of_twins = [f"--quorate-plan={twins.folders[0]}", *_edited_limits(selection)]
        start = launch([*selection, *of_twins])
        request = RunRequest(limits_of=Side.UNCHANGED)
        super().__init__(start, [*start.arguments, self._change], request)
        if self.status or not self.has_options:
            raise Ended(self.status, self.printed)
        for mistake in mistakes_in(self.items):
            raise InputError(mistake)
        self.risks = risks_of(self.config)
        self.concerns = concerns_of(self.sides, twins.moved if twins else ())

    def pytest_configure(self, config: pytest.Config) -> None:
        """Store `config`, and select tests as `quorate test` does if the user has named any."""
        self.config = config
        if self.is_named:
            config.pluginmanager.unregister(name=CHOSEN)

    def pytest_itemcollected(self, item: pytest.Item) -> None:
        """Store `item` by its id, even if only the other side runs it, as the test of the steps."""
        self._collected[item.nodeid] = item

    @property
    def is_named(self) -> bool:
        """Whether the user has named tests."""
        has_paths = self.config.args_source is pytest.Config.ArgsSource.ARGS
        return has_paths or has_option(self.start.arguments, *NAMES_TESTS)

    @property
    def why_any_vm(self) -> str:
        """The name of what may use any VM, such as "the change's script"; "" if nothing does."""
        if SCRIPT in self.concerns.blind:
            return "the change's script"
        if self.is_named:
            return "a test that you have named"
        return next((f"your test {test.function}" for test in self.candidates() if test.is_own), "")

    @cached_property
    def labs(self) -> Labs:
        """How many labs run side by side at first."""
        return Labs.for_plans([self.sides.unchanged, self.sides.changed], self.config)

    def limits_of(self, side: Side) -> Side:
        """Return the side whose timers give the limits of the tests on `side`."""
        return side if self._has_new_limits else Side.UNCHANGED

    def arguments(self, side: Side) -> list[str]:
        """Return the arguments with which pytest tests `side`."""
        arguments = [*BRIEF] if self.config.get_verbosity() < 1 else []
        arguments += self.start.arguments
        if self._needs_one_rate:
            arguments.append(f"--quorate-set={ONE_RATE}")
        if side is Side.CHANGED:
            arguments.append(self._change)
        if self._shares_a_lab:
            return [*arguments, "--keep-lab"]
        return [*arguments, f"--quorate-lab={self._lab_of[side].name}"]

    @property
    def _needs_one_rate(self) -> bool:
        """Whether only one side's twin is small, so that both must be given one clock rate."""
        return self.sides.unchanged.twin.is_small != self.sides.changed.twin.is_small

    @property
    def _shares_a_lab(self) -> bool:
        """Whether both sides take turns in one lab, which stays up. Else none stays up."""
        return not self.sides.is_built and self.labs.count == 1

    @cached_property
    def _lab_of(self) -> dict[Side, State]:
        """The lab in which each side is tested."""
        if self._shares_a_lab:
            return dict.fromkeys(Side, self.settings.state)
        order = (Side.UNCHANGED, Side.CHANGED)
        plans = [self._sides_seen_by[side].built for side in order]
        labs = assign_labs(plans, [self.settings.state, self.second_lab(Side.CHANGED)])
        return dict(zip(order, labs, strict=True))

    @cached_property
    def _sides_seen_by(self) -> dict[Side, Sides]:
        """The plans and the limits that pytest works out from the `arguments` of each side."""
        both = self.sides
        if self._needs_one_rate:
            settings = replace(self.settings, overrides=[*self.settings.overrides, ONE_RATE])
            both = sides_of(both.changes, settings.read_plan)
        limits_of = both.changed if self._has_new_limits else both.unchanged
        return {
            Side.CHANGED: replace(both, limits_of=limits_of),
            Side.UNCHANGED: Sides((), both.unchanged, both.unchanged, is_built=False),
        }

    def result_keys(self, side: Side, tests: Sequence[str], steps_folder: str) -> dict[str, str]:
        """Return the key under which pytest stores the result of each of `tests` on `side`."""
        conditions = result_keys.conditions_digest(self.settings, self._sides_seen_by[side])
        return {
            test: result_keys.result_key(test, self._item_like(test), conditions, steps_folder)
            for test in tests
        }

    def packages(self, side: Side) -> str:
        """Return the digest of the packages that `side` is tested with; "" if only a lab knows."""
        sides = self._sides_seen_by[side]
        if result_keys.has_moving_packages(sides):
            return ""
        return result_keys.packages_digest(self.settings.state, sides)

    def _item_like(self, test: str) -> pytest.Item:
        """Return the item of `test`, or one of its function: the change may have removed its VM."""
        function = test.partition("[")[0]
        alike = (item for name, item in self._collected.items() if name.startswith(function))
        return self._collected.get(test) or next(alike)

    def durations(self, tests: Mapping[Side, Sequence[str]]) -> Durations:
        """Return how long the `tests` of each side, and its build, take on this machine."""
        test_s, build_s = {}, {}
        for side, sides in self._sides_seen_by.items():
            lab = self._lab_of[side]
            estimate = replace(self.estimate, plan=sides.changed, state=lab)
            has_checkpoint = Checkpoint(lab.checkpoint, lab.disks).is_built_from(sides.built)
            is_built_for_other_side = self._shares_a_lab and side is Side.UNCHANGED
            is_there = has_checkpoint or is_built_for_other_side
            build_s[side] = estimate.build_s(sides, has_checkpoint=is_there)
            for test in tests[side]:
                test_s[side, test] = self.seconds_of(self._item_like(test), estimate)
        build_s[Side.CHANGED] += self.estimate.images_s()
        return Durations(test_s, build_s, self.labs.count)

    def check_images(self) -> None:
        """Refuse an own VM that the lab of either side would refuse.

        Raises:
            InputError: its image or its key cannot be used.
        """
        with suppress(LabError):  # the first lab installs qemu-img, and checks again
            own_image.check_files(self._lab_of[Side.UNCHANGED], self.sides.unchanged)
            own_image.check_files(self._lab_of[Side.CHANGED], self.sides.changed)

    def make_room(self) -> None:
        """Take down the labs of the sides, unless they share one.

        Raises:
            LabBusy: another run uses one.
        """
        if not self._shares_a_lab:
            take_down(*self._lab_of.values())


def _edited_limits(selection: Sequence[str]) -> list[str]:
    """Return the option for the limits that the user has written into the project's twin."""
    given = with_project(selection)
    plan = given.file("plan")
    file = folder.edited_limits(plan) if plan and not given.file("objectives") else None
    return [f"--quorate-objectives={file}"] if file else []
