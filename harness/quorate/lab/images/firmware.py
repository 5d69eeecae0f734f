"""What the user's own VM needs to boot, and the nodes' image lacks."""

from pathlib import Path

from quorate.lab.images import debian
from quorate.lab.images.image import RECIPES, cached, digest_of
from quorate.lab.state import State

RELEASE = "trixie"


def files(state: State) -> Path:
    """Return the folder with the files that `fixtures/images/firmware` makes.

    Raises:
        LabError: Debian's packages cannot be downloaded, or disk space is lacking.
    """
    recipe = RECIPES / "firmware"

    def build(work: Path) -> None:
        (debian.unpack(RELEASE, recipe, work, variant="essential") / "made").rename(work / "made")

    return cached(state, "firmware", digest_of(recipe, (), RELEASE), build).folder / "made"
