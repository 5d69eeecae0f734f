"""How an installed `quorate` hands a command to the Debian tree. In a checkout, `.venv` does it."""

import os
from collections.abc import Sequence
from pathlib import Path

from quorate.cli.help import BY_HAND, GROUPS
from quorate.errors import InputError, LabError
from quorate.host.tree.common import VENV, TreeError
from quorate.host.tree.installed import command_in
from quorate.host.where import Where, where
from quorate.paths import HOME, labs_of, lacks_lab
from quorate.project.options import Options, with_project

STARTS_LAB = ("test", "gate", "night", "explore", "up")
"""Only these build the tree."""
USES_LAB = (*STARTS_LAB, *GROUPS[BY_HAND], "doctor", "twin")
ONLY_ASKS = {"-h", "--help", "--collect-only", "--co", "--setup-plan"}


def hand_over(words: Sequence[str]) -> None:
    """Replace this process with the tree's `quorate`, if the command needs the tree.

    Raises:
        InputError: QUORATE_TREE has an unknown value.
        LabError: the tree cannot be built.
    """
    if labs := labs_with_tree(words, is_light=lacks_lab()):
        try:
            command = command_in(labs)
        except TreeError as error:
            raise LabError(str(error)) from None
        os.execv(command, [str(command), *words])


def labs_with_tree(words: Sequence[str], *, is_light: bool) -> Path | None:
    """Return the folder of the tree in which a command runs, or None if it runs here.

    The light installation has the lab's libraries only in the tree, also on Debian.
    """
    if not words or os.geteuid() or not (is_light or words[0] in USES_LAB):
        return None
    options = _options(words)
    labs = (options.file("lab-dir") or labs_of(HOME)).resolve()
    place = where(labs)
    if place is Where.INSIDE or (place is Where.HOST and (not is_light or _is_refused())):
        return None
    if not is_light and options.file("inventory"):
        return None
    builds = words[0] in STARTS_LAB and ONLY_ASKS.isdisjoint(words)
    return labs if builds or (labs / VENV / ".installed").exists() else None


def _options(words: Sequence[str]) -> Options:
    """Return the options in `words` with those of the project; none if they have a mistake."""
    try:
        return with_project(words)
    except InputError:  # the command itself says what is wrong
        return Options([], [])


def _is_refused() -> bool:
    """Return whether QUORATE_TREE chooses this machine's packages instead of the Debian tree."""
    return os.environ.get("QUORATE_TREE", "auto") not in ("auto", "")
