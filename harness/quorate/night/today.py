"""Today's cluster in the lab: its plan, and an image with the updates of its packages."""

from dataclasses import dataclass
from pathlib import Path

from quorate.build.sides import Sides
from quorate.errors import LabError, first_line
from quorate.lab.images import image, updates
from quorate.lab.images.image import Image
from quorate.lab.state import State
from quorate.night import clusters
from quorate.night.inputs import Request
from quorate.night.project import Project
from quorate.plan.plan import Plan
from quorate.runs.night import Night


@dataclass(frozen=True)
class Today:
    """A cluster on this machine."""

    reports: Path
    state: State
    sides: Sides
    image: Image | None = None
    """None if no test needs a lab."""
    silent: str = ""
    """Why it has no updates."""

    @property
    def options(self) -> list[str]:
        """The options that make pytest take today's image."""
        if not self.image or self.image == image.of_nodes(self.state, self.sides.built):
            return []
        return [f"--quorate-set=node_image={self.image.folder.name}"]

    @property
    def lacks_security(self) -> bool:
        """Whether the image was built without Debian's security updates."""
        built = self.image if self.image and self.image.sources.is_file() else None
        return bool(built and updates.lacks_security(self.sides.built, built))

    def keep(self) -> clusters.Kept:
        """Store today's cluster in the reports, with its package versions if its image is built."""
        name = self.image.folder.name if self.image else ""
        versions = self.image.versions if self.image and self.image.folder.is_dir() else {}
        return clusters.keep(self.reports, self.sides.unchanged, name, versions)

    def has_image_of(self, old: clusters.Kept) -> bool:
        """Return whether a kept cluster can be built again, with the packages that it had."""
        old_image = Image(self.state.images / old.image)
        return not old.versions or (
            old_image.folder.is_dir() and old_image.versions == old.versions
        )


def todays_cluster(request: Request, project: Project, night: Night) -> Today:
    """Return today's cluster, with new updates unless the night is frozen or has begun."""
    reports, state, sides = request.reports, project.estimate.state, project.sides
    if not project.needs_lab:
        return Today(reports, state, sides)
    begun, last = clusters.by_name(reports, night.cluster), clusters.before(reports, night)
    if begun and begun.image and (state.images / begun.image).is_dir():
        return Today(reports, state, sides, Image(state.images / begun.image))
    if request.frozen:
        return Today(reports, state, sides, image.of_nodes(state, sides.built))
    newest, silent = todays_image(state, sides.built, last.image if last else "")
    return Today(reports, state, sides, newest, silent)


def todays_image(state: State, plan: Plan, last: str) -> tuple[Image, str]:
    """Return the nodes' image with today's updates and "", or an old image and the reason.

    `last` is the image of the last night. Without any image, the first test builds one.
    """
    current, old = image.of_nodes(state, plan), Image(state.images / last)
    has_old = bool(last) and old.folder.is_dir()
    if plan.node_image or not (current.folder.is_dir() or has_old):
        return current, ""
    try:
        return updates.renewed(state, plan), ""
    except LabError as error:
        current = image.of_nodes(state, plan)
        return current if current.folder.is_dir() else old, f"no updates: {first_line(error)}"
