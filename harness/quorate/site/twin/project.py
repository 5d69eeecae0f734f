"""What `quorate init --from` puts into a project: a copy of a cluster's files, and their twin."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from quorate.errors import InputError
from quorate.project.folder import CLUSTER, TWIN
from quorate.site.check.check import clusters
from quorate.site.fixes.copy import Copy
from quorate.site.fixes.copy_files import write_copy
from quorate.site.read.files import Files
from quorate.site.read.reports import LEFT_OUT
from quorate.site.secrets import MASK, masked
from quorate.site.site import Site
from quorate.site.twin import folder
from quorate.site.twin.make import Made, make, make_of_site


@dataclass(frozen=True)
class ProjectCluster:
    """A cluster and its twin, before anything is written into the project."""

    project: Path
    paths: Sequence[Path]
    guests: Sequence[str]
    site: Site
    twin: Made

    @classmethod
    def read(cls, paths: Sequence[Path], guests: Sequence[str], project: Path) -> Self:
        """Read the cluster in `paths`, and make a twin that boots `guests`, or else all VMs.

        Raises:
            InputError: there can be no twin, or `project` is the wrong place for these files.
            LabError: a program that reads or checks the files is missing.
        """
        for path in paths:
            if project.resolve().is_relative_to(path.resolve()):
                way_out = "name a new folder outside of it, as in `quorate init ../my-cluster`"
                raise InputError(f"--from {path}: the project would lie in it; {way_out}")
        files = files_of_one_cluster(paths)
        _refuse_secrets_in(project, files)
        site = Site(files)
        return cls(project, paths, guests, site, make_of_site(site, guests, {}))

    def write(self) -> None:
        """Write the twin, and copy the cluster's files without secrets unless they are in place.

        Raises:
            InputError: the copy would give another twin.
        """
        if not is_in_place(self.paths, self.project):
            copy = self.project / CLUSTER
            write_copy(Copy(self.site), self.paths, copy)
            if not self.site.files.skipped:
                (copy / LEFT_OUT).unlink()
                (copy / LEFT_OUT).parent.rmdir()
            self._check_copy(copy)
        folder.write(self.twin, self.project / TWIN)

    def _check_copy(self, copy: Path) -> None:
        """Refuse a `copy` in which a mask hides what a rule compares. Each night would test it."""
        of_copy = make(files_of_one_cluster([copy]), self.guests)
        if of_copy.files != self.twin.files:
            why = "a value that looks like a secret changes the twin, so no masked copy can be made"
            way_out = "leave out --from, and type `quorate twin` with these files in the project"
            raise InputError(f"{self.site.files.name}: {why}; {way_out}")


def files_of_one_cluster(paths: Sequence[Path]) -> Files:
    """Return the files of the cluster in `paths`.

    Raises:
        InputError: they cannot be read, or are of two clusters.
    """
    files, *others = clusters(paths)
    if others:
        raise InputError(f"{files.name} and {others[0].name} are two clusters; name one")
    return files


def is_in_place(paths: Sequence[Path], project: Path) -> bool:
    """Return whether `paths` are the project's own folder for its cluster, and need no copy."""
    return {path.resolve() for path in paths} == {project.resolve() / CLUSTER}


def _refuse_secrets_in(project: Path, files: Files) -> None:
    """Raise InputError if one of `files` lies in `project` and has a password."""
    for source in files.sources:
        text = re.sub(rf"{re.escape(MASK)}\d+", MASK, source.text)  # `collect` numbers its masks
        if Path(source.name).resolve().is_relative_to(project.resolve()) and masked(text) != text:
            why = "has a password, which would be committed with the project"
            way_out = "name a new folder, as in `quorate init my-cluster`: it gets a masked copy"
            raise InputError(f"{source.name}: {why}; {way_out}")
