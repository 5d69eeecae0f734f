"""What a night is given on the command line."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path

from quorate.night.hours import Hours
from quorate.paths import project_at
from quorate.project.options import has_option, options_of
from quorate.risks.risk import Risk
from quorate.runs.request import RunRequest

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
        """The request that each pytest process of the night gets beside its arguments."""
        return RunRequest(beside_suites=self.has_suites)

    def words(self, marks: str = "slow or not slow") -> list[str]:
        """Return the arguments with which pytest finds the night's tests."""
        if self.has_marks:
            return [*self.arguments]
        return ["-m", marks, *self.arguments]
