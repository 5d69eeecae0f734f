"""A change that `quorate check --fixes` has written: its parts, and its steps on a twin."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Self

from lxml import etree

from quorate.build.sides import Sides
from quorate.errors import InputError
from quorate.plan.plan import Plan
from quorate.plan.twin import CIB, COROSYNC, DRBD
from quorate.programs.quorate_edit import cib, texts
from quorate.programs.quorate_edit.cli import compared
from quorate.programs.quorate_edit.edit import IN_CIB, Stop
from quorate.site.edits.fix import Edit, Fix
from quorate.site.fixes import folder
from quorate.site.fixes.copy import Copy
from quorate.site.fixes.steps import steps_of
from quorate.site.read.reports import FIXES
from quorate.site.site import Site
from quorate.site.twin.reading import read_back


@dataclass(frozen=True)
class Fixes:
    """The fixes in the folder of a change."""

    made: Sequence[Fix]
    """The fixes that `quorate check --fixes` has made."""
    site: Site
    """The old cluster with only these. What else the change has, a person has edited."""

    @classmethod
    def of(cls, change: Path, old: Site) -> Self | None:
        """Return the written fixes in the folder `change`, or None if it has none that `old` lacks.

        Raises:
            InputError: they were written for other files.
        """
        written, earlier = folder.read(change), folder.read(Path(old.files.name))
        if not (written and written.fixes) or written == earlier:  # a copy of a fixed cluster
            return None
        copy = Copy(old)
        try:
            for edit in dict.fromkeys(edit for fix in written.fixes for edit in fix.edits):
                copy.apply(edit)
        except Stop as error:
            why = f"its fixes do not fit {old.files.name} ({error})"
            raise InputError(f"{change}: {why}; type `quorate check --fixes` again") from None
        return cls(written.fixes, Site(copy.files()))

    def on_twin(self, sides: Sides) -> list[Fix]:
        """Return the fixes with only those edits that lead from the old twin to the new one."""
        old_twin = read_back({DRBD: sides.unchanged.twin.text(DRBD)})
        drbds = [drbd.name for drbd in old_twin.drbds]
        fixes = []
        for fix in self.made:
            edits = (_edit_on_twin(edit, sides, drbds) for edit in fix.edits)
            if fitting := tuple(edit for edit in edits if edit):
                fixes.append(replace(fix, edits=fitting))
        return fixes


def _edit_on_twin(edit: Edit, sides: Sides, drbds: Sequence[str]) -> Edit | None:
    """Return `edit` for the twin's nodes and `drbds`, or None if the twins do not differ so.

    A twin has other fence agents, fewer VMs, less memory, and its own services and LVM.
    """
    nodes = tuple(node for node in edit.nodes if node in sides.unchanged.topology.nodes)
    resources = tuple(name for name in edit.resources if name in drbds)
    if (edit.nodes and not nodes) or (edit.resources and not resources):
        return None
    edit = replace(edit, nodes=nodes, resources=resources)
    with suppress(Stop):
        in_twins = [_values_in_twin(plan, edit) for plan in (sides.unchanged, sides.changed)]
        is_of_nodes = edit.kind in ("file", "kernel")
        if is_of_nodes or in_twins == [{compared(edit).old}, {compared(edit).new}]:
            return edit
    return None


def _values_in_twin(plan: Plan, edit: Edit) -> set[str]:
    """Return the values that the setting of `edit` has in the files of the twin `plan`."""
    if edit.kind in IN_CIB:
        return {cib.value_in(etree.fromstring(plan.twin.text(CIB).encode()), edit)}
    name = {"drbd": DRBD, "corosync": COROSYNC}.get(edit.kind)
    return texts.values({name: plan.twin.text(name)}, edit) if name else set()


@contextmanager
def written_steps(fixes: Sequence[Fix], nodes: Sequence[str]) -> Iterator[str]:
    """Yield a folder with the steps of `fixes` and their programs, as `--fixes` writes it.

    Without `fixes`, that is "".
    """
    if not fixes:
        yield ""
        return
    with TemporaryDirectory(prefix="quorate-fixes-") as name:
        folder.write_steps(folder.Written([*fixes], []), steps_of(fixes, nodes), Path(name, FIXES))
        yield name
