"""What a user asks of the gate."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from quorate.project.launch import launch
from quorate.project.options import has_option, with_project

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
    accepted: Sequence[str] = ()
    """The names of rows."""
    runs_all: bool = False
    """Whether the tests go on after the change has failed."""

    @property
    def reports(self) -> Path:
        """The folder of the runs."""
        return launch(self.selection).reports

    @property
    def plan(self) -> Path | None:
        """The plan that the options, the project or a variable name."""
        return with_project(self.selection).file("plan")

    @property
    def is_verbose(self) -> bool:
        """Whether the whole check and all tables are wanted."""
        return has_option(self.selection, "-v", "--verbose")
