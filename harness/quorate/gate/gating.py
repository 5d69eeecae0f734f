"""What pytest makes of a gate's options: both sides of the change, and the tests for it."""

from collections.abc import Collection, Sequence
from contextlib import suppress

import pytest

from quorate.errors import LabError
from quorate.gate.checked import LIMITS
from quorate.gate.choice import Choice
from quorate.gate.collecting import Collecting, take_down
from quorate.gate.concerns import SCRIPT, concerns_of
from quorate.gate.rounds import CHANGED, UNCHANGED, Rounds
from quorate.gate.twins import Twins
from quorate.lab import own_image
from quorate.project.launch import launch
from quorate.project.options import has_option, with_project
from quorate.risks.risk import Risk, accepting
from quorate.runs.pytest_process import Ended
from quorate.runs.request import RunRequest
from quorate.site.twin import folder

NAMES_TESTS = ("-k", "-m", "--lf", "--last-failed", "--pyargs")
BRIEF = ("--tb=line", "-rN", "--no-header", "--show-capture=no")
"""With these options, pytest tells each failure once."""
ONE_RATE = "--quorate-set=twin.is_small=false"
"""Times are compared only at one clock rate."""


class Gating(Collecting):
    """The cluster that the options and the project name, its change, and the tests for it."""

    def __init__(self, selection: Sequence[str], change: str, twins: Twins | None) -> None:
        """Let pytest read the options, as for any test.

        Raises:
            Ended: pytest has found a mistake.
        """
        self._change = f"--quorate-change={change or (twins and twins.folders[-1])}"
        own = [f"--quorate-plan={twins.folders[0]}", *_edited_limits(selection)] if twins else []
        start = launch([*selection, *own])
        super().__init__(start, [*start.arguments, self._change], RunRequest(limits_of=UNCHANGED))
        if not self.has_options or (self.status and not self.is_named):
            raise Ended(self.status, self.printed)
        self.concerns = concerns_of(self.sides, twins.moved if twins else ())

    @pytest.hookimpl(tryfirst=True)
    def pytest_collection(self, session: pytest.Session) -> bool | None:
        """Keep the options. Collect nothing if the user has named the tests."""
        self.config = session.config
        return self.is_named or None

    @property
    def is_named(self) -> bool:
        """Whether the user has named tests."""
        has_paths = self.config.args_source is pytest.Config.ArgsSource.ARGS
        return has_paths or has_option(self.start.arguments, *NAMES_TESTS)

    @property
    def may_use_any_vm(self) -> bool:
        """Whether there is a script, a named test, or one of the project."""
        is_script = SCRIPT in self.concerns.blind
        return is_script or self.is_named or any(one.is_own for one in self.candidates())

    def rounds(
        self, choice: Choice, accepted: Collection[Risk], *, runs_all: bool = False
    ) -> Rounds:
        """Return the runs of both sides.

        A lab has one cluster. So a change that is built gets a second lab, and neither stays up.
        """
        common = [*(BRIEF if self.config.get_verbosity() < 1 else ()), *self.start.arguments]
        if self.sides.unchanged.twin.is_small != self.sides.changed.twin.is_small:
            common.append(ONE_RATE)
        changed = [*common, self._change]
        if not self.sides.is_built:
            common, changed = [*common, "--keep-lab"], [*changed, "--keep-lab"]
        else:
            changed.append(f"--quorate-lab={self.second_lab(CHANGED).name}")
        limits_of = CHANGED if accepting(accepted, LIMITS) else UNCHANGED
        return Rounds(common, changed, choice, accepted, runs_all, limits_of)

    def check_images(self) -> None:
        """Refuse an own VM that the lab of either side would refuse.

        Raises:
            InputError: its image or its key cannot be used.
        """
        second = self.second_lab(CHANGED) if self.sides.is_built else self.settings.state
        with suppress(LabError):  # the first lab installs qemu-img, and checks again
            own_image.check_files(self.settings.state, self.sides.unchanged)
            own_image.check_files(second, self.sides.changed)

    def make_room(self) -> None:
        """Take down the labs of a change that is built.

        Raises:
            LabBusy: another run uses one.
        """
        if self.sides.is_built:
            take_down(self.settings.state, self.second_lab(CHANGED))


def _edited_limits(selection: Sequence[str]) -> list[str]:
    """Return the option for the limits that the user has written into the project's twin."""
    given = with_project(selection)
    plan = given.file("plan")
    file = folder.edited_limits(plan) if plan and not given.file("objectives") else None
    return [f"--quorate-objectives={file}"] if file else []
