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
from quorate.site.check.check import Checked
from quorate.site.check.compare import Difference
from quorate.site.site import Site
from quorate.site.twin import folder
from quorate.site.twin.make import Made, UnknownGuest, guest_names, make_of_site
from quorate.site.twin.own_vm import Entries, entries_of

TWINS = "twins"
"""Their folder in `reports`."""


@dataclass(frozen=True)
class Twins:
    """The folders of the twins of one or two versions of a cluster, the old one first."""

    folders: Sequence[Path]
    moved: Sequence[str] = ()
    """The resources that the change moves by hand."""

    @classmethod
    def of(
        cls,
        versions: Sequence[Site],
        booted: Sequence[str],
        reports: Path,
        plan: Path | None = None,
        checked: Checked | None = None,
    ) -> Twins:
        """Write one twin per version. Each boots those VMs of `booted` that it has, or else all.

        The twins get the user's own VM from the twin in `plan`. `checked` is the check of one
        version, which need not be repeated.

        Raises:
            InputError: there can be no twin, or somebody has edited its folder.
        """
        names_by_version = [guest_names(site) if booted else [] for site in versions]
        known = {name for names in names_by_version for name in names}
        folders, entries = [], entries_of(plan)
        for site, names in zip(versions, names_by_version, strict=True):
            # A name that no version has stays, so that it is refused.
            wanted = [name for name in booted if name in names or name not in known]
            wanted += (name for name in entries if name in names)
            twin = make_of_site(site, wanted or names[:1], entries, checked)
            folders.append(_write_twin(twin, site.files.name, reports / TWINS, entries))
        return cls(folders)

    @property
    def sides(self) -> Sides:
        """The plans of both twins, without the options of a run."""
        return Sides((), load(self.folders[0]), load(self.folders[-1]), is_built=True)


def _write_twin(twin: Made, files_name: str, twins: Path, entries: Entries) -> Path:
    """Write `twin` into a folder below `twins`, and return that folder.

    The folder is named for its content, so that its checkpoint is found again.
    """
    own_vms = {name: entry for name, entry in entries.items() if name in twin.plan["guests"]}
    digest = hashlib.sha256(repr((twin.files, twin.plan, own_vms)).encode()).hexdigest()[:8]
    place = twins / f"{re.sub(r'[^A-Za-z0-9-]', '_', Path(files_name).name)[:40]}-{digest}"
    folder.write(twin, place, own_vms)
    return place


def rows_and_twins(
    difference: Difference,
    booted: Sequence[str],
    reports: Path,
    plan: Path | None = None,
    fixed: Site | None = None,
) -> tuple[list[Row], Twins | None]:
    """Return the rows of a change of the files, and its twins if a test can tell them apart.

    `fixed` is the old cluster with the written fixes. Those are no parts: they have their proofs.

    Raises:
        InputError: there can be no twin, and the check does not say what is wrong.
    """
    old, new = difference.old.site, difference.new.site
    rows = [*checked.rows_of_check(difference)]
    # The check has let `new` start from the state of `old`. A twin starts by itself.
    new_by_itself = Site(new.files, read=new.read)
    try:
        twins = Twins.of((old, new_by_itself), booted, reports, plan, difference.old)
    except InputError as error:
        if isinstance(error, UnknownGuest) or not any(row.is_open for row in rows):
            raise
        rows.append(Row("twin", Standing.UNKNOWN, str(error)))
        return [*rows, *parts.rows_of_sites(fixed or old, new, None)], None

    sides, moves = twins.sides, parts.manual_moves(old, new)
    twins = replace(twins, moved=[member.id for name in moves for member in new.cib.members(name)])
    rows += map(_row_of_move, moves)
    part_rows = [*parts.rows_of_sites(fixed or old, new, sides)]
    if fixed and not part_rows:  # a survivor needs more only because its VMs now fail over
        rows = [
            replace(row, standing=Standing.NOT_WORSE) if row.name == MEMORY else row for row in rows
        ]
    elif not part_rows:
        why = "both versions are the same in all that Quorate reads; name the edited files"
        part_rows = [*parts.rows_of_plans(sides)] or [Row("change", Standing.UNKNOWN, why)]
    can_be_tested = changed_settings(sides) or moves
    return [*rows, *part_rows, *checked.rows_of_promises(sides)], twins if can_be_tested else None


def _row_of_move(resource: str) -> Row:
    """Return the row of a `resource` that the change moves by hand."""
    event = "moved by hand, with the outage of a move"
    text = f"when applied: {event}: {resource}"
    return Row(row_name("moves", resource), Standing.NOT_WORSE, text, event=event, subject=resource)
