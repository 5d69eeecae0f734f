"""Today's cluster for a night: the files of the project's nodes, their twin, and new packages."""

import os
import shutil
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Self

from quorate.cli.launch import Launch
from quorate.cli.site_commands import login_command, save_visits
from quorate.errors import InputError, LabError, first_line
from quorate.lab.images import image, updates
from quorate.lab.images.image import Image
from quorate.lab.state import State
from quorate.night.files import keep
from quorate.paths import INI, project_at
from quorate.plan.plan import Plan
from quorate.plan.twin import PLAN
from quorate.progress import reporter
from quorate.project import option_name, options_of
from quorate.project_keys import keys_of
from quorate.runs.night import Night
from quorate.site.check.check import clusters
from quorate.site.collect.collect import Login, fetch
from quorate.site.twin import folder, make

COLLECTED = "collected"
"""The folder in `reports` with the files that all nodes last gave."""
SSH = "ssh -o ConnectTimeout=15 -o BatchMode=yes"


@dataclass(frozen=True)
class Origin:
    """Where the twin of a project comes from, as its pytest.ini says."""

    nodes: list[str]
    login: Login
    files: list[Path]
    guests: list[str]
    twin: Path
    reports: Path

    @classmethod
    def of(cls, start: Launch) -> Self | None:
        """Return None if the project names no nodes and no files, or this run has another plan.

        Raises:
            InputError: its settings have a mistake.
        """
        project = project_at(start.home)
        keys = keys_of(project)
        nodes, files, guests, sudo = keys.nodes, keys.files, keys.guests, keys.sudo
        has_other = {*map(option_name, start.arguments)} & {"plan", "inventory"}
        if not (project and (nodes or files)) or has_other or os.environ.get("QUORATE_PLAN"):
            return None
        if nodes and files:
            raise InputError(f"{project / INI}: write quorate_nodes or quorate_files, not both")
        ssh = keys.ssh or login_command(SSH, nodes)
        paths = [project / name for name in files] or [start.reports / COLLECTED]
        login = Login(ssh, sudo, asks_devices=False)
        return cls(nodes, login, paths, guests, _twin_of(project), start.reports)

    def renew(self, tonight: Night) -> None:
        """Collect the files, and renew the twin. Note why the last cluster stays, if it does."""
        if self.nodes:
            tonight.silent += self._collect()
        try:
            if not self.nodes or self.files[0].exists():
                self._make(tonight)
        except (InputError, LabError) as error:
            tonight.untested = first_line(error)
        if not (self.twin / PLAN).exists():
            why = tonight.untested or "; ".join(tonight.silent)
            raise LabError(f"there is no twin to test yet: {why}")

    def _collect(self) -> list[str]:
        """Half of today's files and half of the last ones would be a cluster that never ran."""
        last, new = self.files[0], self.files[0].with_name(f".{COLLECTED}")
        shutil.rmtree(new, ignore_errors=True)
        with reporter.step("collecting the files of the nodes"):
            errors = save_visits(fetch(self.nodes, self.login, None), new)
        shutil.rmtree(new if errors else last, ignore_errors=True)
        if not errors:
            new.rename(last)
        return errors

    def _make(self, tonight: Night) -> None:
        with reporter.step("renewing the twin"):
            files, *others = clusters(self.files)
            if others:
                raise InputError(f"{files.name} and {others[0].name} are two clusters; name one")
            # What a node says of its state differs each night, and is no edit.
            kept = replace(files, digests={}, unfollowed=[]) if self.nodes else files
            tonight.files = keep(self.reports, kept)
            folder.write(make.make(files, self.guests), self.twin)


def _twin_of(project: Path) -> Path:
    plans = [word.partition("=")[2] for word in options_of(project) if option_name(word) == "plan"]
    place = Path(plans[-1]) if plans else project
    place = place.parent if place.name == PLAN else place
    if place.exists() and not (place / folder.WRITTEN).exists():
        why = "a nightly run renews a twin from the nodes or files that it names"
        raise InputError(f"{project / INI}: {why}; write --quorate-plan=twin in addopts")
    return place


def todays_image(state: State, plan: Plan, tonight: Night, last: str) -> Image:
    """Take the updates of the plan's sources. If one is silent, note that, and keep an old image.

    `last` is that of the last night. Without any image, the first test builds one.
    """
    current, old = image.of_nodes(state, plan), Image(state.images / last)
    has_old = bool(last) and old.folder.is_dir()
    if plan.node_image or not (current.folder.is_dir() or has_old):
        return current
    try:
        return updates.renewed(state, plan)
    except LabError as error:
        tonight.silent.append(f"no updates: {first_line(error)}")
    return current if (current := image.of_nodes(state, plan)).folder.is_dir() else old
