"""Why `--fixes` cannot write a fix, as far as the files show it before the fix is tried."""

from collections.abc import Iterable, Sequence

from quorate.programs.quorate_edit.drbd import is_for_kernel
from quorate.programs.quorate_edit.edit import IN_CIB, Edit
from quorate.site.drift import corosync, drbd
from quorate.site.drift.drift import Drift
from quorate.site.once import once
from quorate.site.read.sections import Directive
from quorate.site.read.source import PACEMAKER, Place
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
    """Return the differences between DRBD's files and what the nodes have loaded."""
    return [*drbd.not_loaded(site)]


def _has_other_drbd_changes(site: Site, edits: Sequence[Edit]) -> bool:
    """Return whether DRBD's files have changes that are not loaded, beyond what `edits` replace."""
    sections = (part for copy in site.drbd_copies for part in (copy.common, copy.section))
    return _differs_beside(edits, _unloaded_in_drbd(site), sections)


def _has_other_corosync_changes(site: Site, edits: Sequence[Edit]) -> bool:
    """Return whether corosync.conf has changes that are not loaded, beyond what `edits` replace."""
    files = (copy.file for copy in site.corosyncs)
    return _differs_beside(edits, [*corosync.not_loaded(site)], files)


def _differs_beside(
    edits: Sequence[Edit], drifts: Sequence[Drift], sections: Iterable[Directive]
) -> bool:
    """Return whether one of `drifts` concerns more than the options that `edits` replace.

    `sections` tell which options each line has.
    """
    if not drifts:
        return False
    options_by_line: dict[Place, set[str]] = {}
    for section in sections:
        for _, entry in section.walk():
            if not entry.is_section:
                options_by_line.setdefault(entry.place, set()).add(entry.name.rstrip(":"))
    edited = {edit.name for edit in edits}
    replaced = {line for line, options in options_by_line.items() if options <= edited}
    return any(drift.place not in replaced for drift in drifts)
