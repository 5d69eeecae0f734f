"""What a user asks of the gate."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from quorate.project.launch import launch
from quorate.project.options import has_option, with_project
from quorate.risks.risk import Risk
from quorate.runs.rows import accepted_risks

MINUTES, BLIND_MINUTES, ROUNDS = 15, 45, 3


@dataclass(frozen=True)
class Request:
    """The options of `quorate gate`."""

    change: str
    """KEY=VALUE, the file of a change, or the cluster's files after the change."""
    selection: Sequence[str] = ()
    """Tests and options for pytest."""
    against: Sequence[Path] = ()
    """The cluster's files before the change."""
    guests: Sequence[str] = ()
    """The VMs that the twins boot. By default, the gate chooses them."""
    minutes: int | None = None
    repeat: int | None = None
    accepts: Sequence[str] = ()
    """The names of the rows that `--accept` gives."""
    runs_all: bool = False
    """Whether the tests go on after the change has failed."""
    anew: bool = False
    """Whether `--anew` was given."""

    @property
    def runs_anew(self) -> bool:
        """Whether no stored result counts. `--repeat` asks for new runs too."""
        return self.anew or bool(self.repeat)

    @property
    def subject(self) -> str:
        """The change in words."""
        old = ", ".join(map(str, self.against))
        return f"{self.change} against {old}, on a twin" if old else self.change

    @property
    def reports(self) -> Path:
        """The folder of the runs."""
        return launch(self.selection).reports

    @cached_property
    def accepted(self) -> list[Risk]:
        """The accepted risks: of `--accept`, of the project and of the cluster."""
        return accepted_risks(self.accepts, Path.cwd(), *self.against, Path(self.change))

    @property
    def plan(self) -> Path | None:
        """The plan file that the options, the project or a variable name; None without one."""
        return with_project(self.selection).file("plan")

    @property
    def is_verbose(self) -> bool:
        """Whether the whole check and all tables are wanted."""
        return has_option(self.selection, "-v", "--verbose")
