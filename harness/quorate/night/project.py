"""The cluster and the tests that a night's request names, as pytest collects them."""

from dataclasses import replace
from pathlib import Path
from typing import Self

from quorate.gate.collecting import Collecting, take_down
from quorate.gate.labs import Labs
from quorate.judge.derived_limits import DEFAULT
from quorate.night.inputs import PLUGIN, Request
from quorate.project.launch import Launch
from quorate.runs.pytest_process import LISTS

SELECTING = ("keyword", "deselect", "ignore", "ignore_glob", "quorate_shard")


class Project(Collecting):
    """What pytest has collected for a night."""

    may_order: bool
    """Shards must cut the same list, and the faults of an existing cluster have their order."""
    has_own_limits: bool
    is_narrowed: bool
    """Whether the user has selected only some tests."""
    labs: Labs

    @classmethod
    def of(cls, start: Launch, request: Request) -> Self | None:
        """Return the project of `request`; None if pytest finds a mistake, which its run says."""
        words = [word for word in request.words() if word not in LISTS]
        project = cls(start, [*PLUGIN, *words], replace(request.of_pytest, limits_of="unchanged"))
        if project.status or not project.has_options:
            return None
        is_shard = project.config.getoption("quorate_shard", None)
        project.may_order = not (is_shard or project.settings.inventory)
        project.has_own_limits = project.settings.objectives.resolve() != DEFAULT.resolve()
        selects = any(project.config.getoption(name, None) for name in SELECTING)
        project.is_narrowed = selects or request.has_marks or not request.has_suites
        has_a_choice = project.needs_lab and project.may_order
        project.labs = Labs()
        if has_a_choice:
            project.labs = Labs.for_plans([project.sides.built], project.config)
        return project

    def on_twin(self, twin: Path, request: Request) -> Self | None:
        """Return the project with the tests of another twin."""
        arguments = [*request.arguments, f"--quorate-plan={twin}"]
        return self.of(self.start, replace(request, arguments=arguments))

    def stop_lab(self) -> None:
        """Take the project's lab down."""
        take_down(self.settings.state)
