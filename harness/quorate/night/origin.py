"""The beginning of a night: the files of the project's nodes, and their twin."""

import shutil
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Self

from quorate.errors import InputError, LabError, first_line
from quorate.files import write_text
from quorate.gate.vms import Lineup, concerned_vms
from quorate.night.files import by_name, keep, without_secrets
from quorate.night.inputs import Request
from quorate.outputs import NIGHT_SUMMARY, PAGE, first_foreign_file, list_contents
from quorate.paths import INI, project_at
from quorate.plan.twin import PLAN
from quorate.progress import reporter
from quorate.project.keys import keys_of
from quorate.project.options import options_of, parse_options
from quorate.runs import night as nights
from quorate.runs.night import Night
from quorate.site.check.check import clusters
from quorate.site.collect.collect import Login, fetch, login_command, save_visits
from quorate.site.read.files import Files
from quorate.site.site import Site
from quorate.site.twin import folder, make
from quorate.site.twin.own_vm import split_off_own_vms

COLLECTED = "collected"
"""The folder in `reports` with the files that all nodes last gave."""
COLLECTED_CONTENTS = ".collected.json"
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
    def of(cls, request: Request) -> Self | None:
        """Return the nodes or files from which pytest.ini says to renew the twin, or None.

        It is None too if this run has another plan.

        Raises:
            InputError: its settings have a mistake.
        """
        project = project_at(request.home)
        keys = keys_of(project)
        nodes, files, guests, sudo = keys.nodes, keys.files, keys.guests, keys.sudo
        given = parse_options(request.arguments)
        has_other = given.file("plan") or given.values("inventory")
        if not (project and (nodes or files)) or has_other:
            return None
        if nodes and files:
            raise InputError(f"{project / INI}: write quorate_nodes or quorate_files, not both")
        ssh = keys.ssh or login_command(SSH, nodes)
        paths = [project / name for name in files] or [request.reports / COLLECTED]
        login = Login(ssh, sudo, asks_devices=False)
        return cls(nodes, login, paths, guests, _twin_of(project), request.reports)

    def renew(self, night: Night) -> Night:
        """Make the twin anew from the cluster's files, and return `night` with their name.

        If that fails, the night says why the last cluster stays.
        """
        night = night.but(silent=self._collect_from_nodes() if self.nodes else [])
        try:
            if not self.nodes or self.files[0].exists():
                with reporter.step("renewing the twin"):
                    files = self._read_files()
                    # What a node says of its state differs each night, and is no edit.
                    to_store = replace(files, digests={}, unfollowed=[]) if self.nodes else files
                    last = by_name(self.reports, night.files)
                    night = night.but(files=keep(self.reports, to_store))
                    vms = self.guests or self._vms_that_fit(without_secrets(files), last)
                    folder.write(make.make(files, vms), self.twin)
        except (InputError, LabError) as error:
            night = night.but(untested=first_line(error))
        if not (self.twin / PLAN).exists():
            why = night.untested or "; ".join(night.silent)
            raise LabError(f"there is no twin to test yet: {why}")
        return night

    def _vms_that_fit(self, files: Files, last: Files | None) -> list[str]:
        """Return the VMs that the twin of `files` is to boot; an empty list if all fit.

        Those that differ from `last` and those of the present twin are preferred.
        """
        lineup = Lineup.of(site := Site(files))
        if lineup.fits:
            return []
        edited = concerned_vms(Site(last), site, lineup) if last else []
        plan, own_vms = split_off_own_vms(self.twin / PLAN)
        first = [*lineup.vms][:1]
        return lineup.first(
            [*first, *own_vms, *(vms[0] for vms in edited), *plan.get("guests", ())]
        )

    def _collect_from_nodes(self) -> list[str]:
        """Replace the collected files if all nodes answer, and else return the errors.

        Half of today's files and half of the last ones would be a cluster that never ran.
        """
        last, new = self.files[0], self.files[0].with_name(f".{COLLECTED}")
        check_collected(last)
        shutil.rmtree(new, ignore_errors=True)
        with reporter.step("collecting the files of the nodes"):
            errors = save_visits(fetch(self.nodes, self.login, None), new)
        if errors:
            shutil.rmtree(new, ignore_errors=True)
            return errors
        last.with_name(COLLECTED_CONTENTS).unlink(missing_ok=True)
        shutil.rmtree(last, ignore_errors=True)
        new.rename(last)
        write_text(last.with_name(COLLECTED_CONTENTS), list_contents(last))
        return []

    def _read_files(self) -> Files:
        """Return the cluster's files.

        Raises:
            InputError: they cannot be read, or are of two clusters.
        """
        files, *others = clusters(self.files)
        if others:
            raise InputError(f"{files.name} and {others[0].name} are two clusters; name one")
        return files


def check_collected(collected: Path) -> None:
    """Refuse a folder `collected` that has a file of the user's, because each night replaces it."""
    contents = collected.with_name(COLLECTED_CONTENTS)
    foreign: Path | None
    if collected.is_symlink() or collected.is_file():
        foreign = collected
    elif collected.exists() and contents.exists():
        foreign = first_foreign_file(collected, contents)
    else:  # release 0.9.0 kept no list
        strangers = (node for node in collected.glob("*") if not (node / "cib.xml").exists())
        foreign = next(strangers, None)
    if foreign:
        raise InputError(f"{foreign}: is yours, and each night replaces {collected}; move it away")


def _twin_of(project: Path) -> Path:
    """Return the folder of the twin that the options of `project` name.

    Raises:
        InputError: that folder exists, and is no twin.
    """
    plans = options_of(project).values("plan")
    place = Path(plans[-1]) if plans else project
    place = place.parent if place.name == PLAN else place
    if place.exists() and not (place / folder.WRITTEN).exists():
        why = "a nightly run renews a twin from the nodes or files that it names"
        raise InputError(f"{project / INI}: {why}; write --quorate-plan=twin in addopts")
    return place


def begin_night(request: Request, origin: Origin | None) -> Night:
    """Begin or continue tonight's night, renew the twin from `origin`, and return the night.

    A night that continues keeps its own.
    """
    answers = {"night.txt": NIGHT_SUMMARY, "night.html": PAGE}
    for name, kind in (answers | {"history.html": PAGE}).items():
        kind.check(request.reports / name)
    night = nights.begin(request.reports, [*request.arguments])
    for name in answers:  # nobody may take yesterday's for today's
        if (request.reports / name).is_file():
            (request.reports / name).resolve().unlink()
    if night.cluster:
        return night
    earlier = (
        other.files for other in nights.all_runs(request.reports).values() if not other.untested
    )
    last = ["", *filter(None, earlier)][-1] if origin else ""
    night = night.but(silent=[], untested="", files=last)
    return origin.renew(night) if origin and not request.frozen else night
