"""What a night is given beside its history: the command line, and what pytest has collected."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path
from typing import Protocol, Self

from quorate.build.estimate import Estimate
from quorate.build.sides import Sides
from quorate.gate.choice import Candidate
from quorate.gate.labs import Labs
from quorate.lab.state import State
from quorate.night.hours import Hours
from quorate.paths import project_at
from quorate.plan.plan import Plan
from quorate.project.options import has_option, options_of
from quorate.risks.risk import Risk
from quorate.runs.request import RunRequest
from quorate.runs.rows import Row

PLUGIN = ("-p", "quorate.night.plugin")


@dataclass(frozen=True)
class Request:
    """What the user has asked for."""

    home: Path
    arguments: Sequence[str] = ()
    """For pytest."""
    hours: Hours = field(default_factory=Hours)
    accepted: Sequence[Risk] = ()
    frozen: bool = False
    has_suites: bool = True
    """False if `--tests` takes their place."""

    @property
    def reports(self) -> Path:
        """The folder of the history."""
        return self.home / "reports"

    @property
    def has_marks(self) -> bool:
        """Whether the user has selected marks. Otherwise a night has the slow tests too."""
        options = options_of(project_at(self.home)).others
        narrows = has_option(options, "-m") and ("-m", "not slow") not in pairwise(options)
        return narrows or has_option(self.arguments, "-m")

    @property
    def of_pytest(self) -> RunRequest:
        """What each process of pytest is told beside `words`."""
        return RunRequest(beside_suites=self.has_suites)

    def words(self, marks: str = "slow or not slow") -> list[str]:
        """Return the arguments with which pytest finds the night's tests."""
        return [*([] if self.has_marks else ["-m", marks]), *self.arguments]


class Project(Protocol):
    """The cluster and the tests that a request names. `cli/night_steps.py` asks pytest."""

    sides: Sides
    estimate: Estimate
    labs: Labs
    may_order: bool
    has_own_limits: bool
    is_narrowed: bool
    """Whether the user has selected only some tests."""

    @property
    def is_here(self) -> bool:
        """Whether the cluster is on this machine, so that it can be built again."""

    @property
    def needs_lab(self) -> bool:
        """Whether a test runs in a lab on this machine."""

    def candidates(self, *, returns: bool, before: Plan | None = None) -> Iterator[Candidate]:
        """Yield the tests."""

    def plan_rows(self, sides: Sides) -> list[Row]:
        """Return the check and the parts of a change of the plan."""

    def limit_rows(self, sides: Sides) -> list[Row]:
        """Return what a change would do to the limits."""

    def on_twin(self, twin: Path, request: Request) -> Self | None:
        """Return the project with the tests of another twin."""

    def second_lab(self, purpose: str) -> State:
        """Return a lab for another cluster."""

    def stop_lab(self) -> None:
        """Take the project's lab down."""
