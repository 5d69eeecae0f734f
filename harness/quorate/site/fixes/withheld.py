"""Why `--fixes` cannot write a fix, as far as the files show it before the fix is tried."""

from collections.abc import Sequence

from quorate.programs.quorate_edit.drbd import is_for_kernel
from quorate.programs.quorate_edit.edit import IN_CIB, Edit
from quorate.site.drift import corosync, drbd
from quorate.site.drift.drift import Drift
from quorate.site.once import once
from quorate.site.read.source import PACEMAKER
from quorate.site.site import Site


def why_withheld(site: Site, edits: Sequence[Edit]) -> str:
    """Return why `edits` get no steps, as the end of a sentence; "" if nothing is in their way."""
    for edit in edits:
        if not "".join((edit.owner, edit.name, *edit.nodes, *edit.resources)).isprintable():
            return "a name has a character that cannot be typed"
    kinds = {edit.kind for edit in edits}
    edited = kinds & {"drbd", "corosync"}
    if kinds & {*IN_CIB}:
        edited |= {*PACEMAKER}
    for source in site.files.of(*edited):
        if source.is_post:
            return (
                f"{source.name} is not the file as the node has it; `quorate collect` fetches that"
            )
    if any(map(is_for_kernel, edits)) and _has_other_drbd_changes(site, edits):
        return "its reload would also load what drbd-not-adjusted reports; settle that first"
    if "corosync" in kinds and _has_other_corosync_changes(site, edits):
        return "its reload would also load what corosync-not-reloaded reports; settle that first"
    return ""


@once
def _unloaded_in_drbd(site: Site) -> list[Drift]:
    return [*drbd.not_loaded(site)]


def _has_other_drbd_changes(site: Site, edits: Sequence[Edit]) -> bool:
    """Return whether the files differ from the kernel in a line that `edits` do not replace."""
    if not _unloaded_in_drbd(site):
        return False
    names = {edit.name for edit in edits if edit.kind == "drbd"}
    replaced = {
        resource[name].place for resource in site.drbd_copies for name in names if resource[name]
    }
    return any(drift.place not in replaced for drift in _unloaded_in_drbd(site))


def _has_other_corosync_changes(site: Site, edits: Sequence[Edit]) -> bool:
    names = {edit.name for edit in edits if edit.kind == "corosync"}
    entries = (entry for copy in site.corosyncs for _, entry in copy.file.walk())
    replaced = {entry.place for entry in entries if entry.name.rstrip(":") in names}
    return any(drift.place not in replaced for drift in corosync.not_loaded(site))
