"""Folders of Quorate, and paths that a person gives."""

import os
import re
from importlib.util import find_spec
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent
"""The folder of the imported package."""
SOURCE = PACKAGE.parent
"""The folder from which Python imports it: `harness/` of a checkout, or site-packages."""
FIXTURES = PACKAGE / "fixtures"
"""The reference plan, its overlays and recipes. In a checkout, it is a link to `fixtures/`."""
SUITES = PACKAGE / "suites"
"""The tests of a cluster. In a checkout, it is a link to `suites/`."""
CHECKOUT = SOURCE.parent
"""The checkout, if the package is imported from one."""
INI = "pytest.ini"
LAB_PATH = re.compile(r"[\w/ .:+@=~()-]+")
"""A path with allowed characters. ssh, QEMU, libvirt or a shell interpret others, such as `%h`, a
comma or a quote."""


def project_at(folder: Path) -> Path | None:
    """Return the project that a folder is in, or None. The checkout is one, too.

    That is the nearest folder with a pytest.ini, if the file names Quorate or has a plan beside it.
    """
    for above in (folder, *folder.parents):
        if os.access(above / INI, os.R_OK) and (above / INI).is_file():
            is_ours = b"quorate" in (above / INI).read_bytes() or (above / "plan.yml").exists()
            return above if is_ours else None
    return None


IN_CHECKOUT = (CHECKOUT / INI).is_file()
HOME = project_at(Path.cwd()) or (CHECKOUT if IN_CHECKOUT else Path.cwd())
"""The folder of `.lab`: the project, or else the checkout, or else the working folder."""


def labs_of(home: Path) -> Path:
    """Return the usual folder of labs. A project whose path no lab can have uses the checkout's."""
    return (CHECKOUT if IN_CHECKOUT and not LAB_PATH.fullmatch(str(home)) else home) / ".lab"


def reports_of(folder: Path) -> Path:
    """Return the folder of the runs that begin in a folder: that of its project, or its own."""
    return (project_at(folder) or folder) / "reports"


def given_path(text: str | Path) -> Path:
    """Return the absolute path. A loop of links is detected only when the path is read.

    Raises:
        ValueError: the text is empty, for example from a variable that is not set. An empty path
            would mean the current folder.
    """
    if not str(text):
        raise ValueError("an empty path; name a file or a folder")
    return Path(os.path.realpath(text))


def lacks_lab() -> bool:
    """Return whether this is the light installation."""
    return find_spec("vagrant") is None
