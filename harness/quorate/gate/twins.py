"""`quorate gate NEW --against OLD`: from the files of a user's cluster to a twin and its change."""

import hashlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from quorate.build.sides import Sides
from quorate.errors import InputError
from quorate.gate import checked, parts
from quorate.gate.checked import MEMORY
from quorate.gate.concerns import changed_settings
from quorate.plan.load import load
from quorate.runs.rows import Row, Standing, row_name
from quorate.site.check.compare import Difference
from quorate.site.read.files import Files
from quorate.site.site import Site
from quorate.site.twin import folder
from quorate.site.twin.make import UnknownGuest, guest_names, make
from quorate.site.twin.own_vm import Entries, entries_of

TWINS = "twins"
"""Their folder in `reports`."""


@dataclass(frozen=True)
class Twins:
    """The folders of the twins of one or two versions of a cluster, the old one first."""

    versions: Sequence[Files]
    folders: Sequence[Path]
    moved: Sequence[str] = ()
    """The resources that the change moves by hand."""

    @classmethod
    def of(
        cls, versions: Sequence[Files], real: Sequence[str], reports: Path, plan: Path | None = None
    ) -> Twins:
        """Make them. `real` are VMs of any version; by default all are.

        They get the user's own VM from the twin in `plan`.

        Raises:
            InputError: there can be no twin, or somebody has edited its folder.
        """
        known = [guest_names(files) if real else [] for files in versions]
        folders, entries = [], entries_of(plan)
        for files, own in zip(versions, known, strict=True):
            wanted = [one for one in real if one in own or not any(one in vms for vms in known)]
            wanted += (name for name in entries if name in own)
            folders.append(_stored(files, wanted or own[:1], reports / TWINS, entries))
        return cls(versions, folders)

    @property
    def sides(self) -> Sides:
        """Their plans, without the options of a run."""
        return Sides((), load(self.folders[0]), load(self.folders[-1]), is_built=True)


def _stored(files: Files, real: Sequence[str], twins: Path, entries: Entries) -> Path:
    """The folder is named for its content, so that its checkpoint is found again."""
    made = make(files, real, entries)
    own = {name: entry for name, entry in entries.items() if name in made.plan["guests"]}
    digest = hashlib.sha256(repr((made.files, made.plan, own)).encode()).hexdigest()[:8]
    place = twins / f"{re.sub(r'[^A-Za-z0-9-]', '_', Path(files.name).name)[:40]}-{digest}"
    folder.write(made, place, own)
    return place


def of_difference(
    difference: Difference,
    real: Sequence[str],
    reports: Path,
    plan: Path | None = None,
    fixed: Site | None = None,
) -> tuple[list[Row], Twins | None]:
    """Return the rows of a change of the files, and its twins if a test can tell them apart.

    `fixed` is the old cluster with the written fixes. Those are no parts: they have their proofs.

    Raises:
        InputError: there can be no twin, and the check does not say what is wrong.
    """
    old, new, rows = difference.old.site, difference.new.site, [*checked.of_check(difference)]
    try:
        twins = Twins.of((old.files, new.files), real, reports, plan)
    except InputError as error:
        if isinstance(error, UnknownGuest) or not any(row.is_open for row in rows):
            raise
        return [
            *rows,
            Row("twin", Standing.UNKNOWN, str(error)),
            *parts.of_sites(fixed or old, new, None),
        ], None
    sides, moved = twins.sides, parts.moved(old, new)
    twins = replace(twins, moved=[one.id for name in moved for one in new.cib.members(name)])
    rows += map(_row_of_move, moved)
    found, differ = [*parts.of_sites(fixed or old, new, sides)], bool(changed_settings(sides))
    if fixed and not found:  # a survivor needs more only because its VMs now fail over
        rows = [replace(r, standing=Standing.NOT_WORSE) if r.name == MEMORY else r for r in rows]
    if not (fixed or (found := found or [*parts.of_plans(sides)])):
        why = "both versions are the same in all that Quorate reads; name the edited files"
        found = [Row("change", Standing.UNKNOWN, why)]
    return [*rows, *found, *checked.of_promises(sides)], twins if differ or moved else None


def _row_of_move(resource: str) -> Row:
    event = "moved by hand, with the outage of a move"
    text = f"when applied: {event}: {resource}"
    return Row(row_name("moves", resource), Standing.NOT_WORSE, text, event=event, subject=resource)
