"""The versions of the packages that a run has tested, and of those before its change."""

from pathlib import Path

from quorate.build.sides import Sides
from quorate.lab.images import apt, image
from quorate.lab.images.wanted import differences
from quorate.lab.lab import Lab
from quorate.progress import reporter
from quorate.runs.run_folder import milestones
from quorate.runs.versions import Versions, write_versions


def note_versions(lab: Lab, sides: Sides, run: Path | None) -> None:
    """Store the package versions that `run` tests, and print those in which a twin differs.

    The titles of the changes are noted too. A twin is compared with its real nodes.

    Raises:
        LabError: the image of the unchanged side cannot be built.
    """
    if sides.changes:
        milestones.facts["changes"] = ", ".join(change.title for change in sides.changes)
    tested = before = lab.node_image.versions
    others = tuple(differences(lab.plan, tested))
    for line in others:
        reporter.say(f"another version: {line}")
    if sides.is_built:
        with lab.capsule.outside():
            before = image.for_nodes(lab.state, sides.unchanged).versions
    if any(change.acts for change in sides.changes):
        status = lab.shell.check(lab.plan.data_nodes[0], "cat /var/lib/dpkg/status")
        tested = apt.installed(status)
    if run:
        write_versions(run, Versions(tested=tested, unchanged=before, not_as_collected=others))
