"""The upgrade of the files that a project has from Quorate. No content is lost."""

import os
import shutil
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import count
from pathlib import Path


@dataclass(frozen=True)
class Upgrade:
    """What was done, by the names of files in the project."""

    added: list[str]
    replaced: list[str]
    kept_in: Path
    """The folder with the former content of the replaced ones."""


def upgrade_files(project: Path, shipped: Mapping[str, Path]) -> Upgrade:
    """Copy each shipped file that differs to its name in a project.

    The folder of the former files begins with a dot, so that pytest collects none of its tests.
    """
    places = (project / f".before-upgrade-{number}" for number in count(1))
    done = Upgrade([], [], next(place for place in places if not os.path.lexists(place)))
    for name, source in shipped.items():
        own = project / name
        if own.is_file() and own.read_bytes() == source.read_bytes():
            continue
        if os.path.lexists(own):
            (done.kept_in / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.move(own, done.kept_in / name)
            done.replaced.append(name)
        else:
            own.parent.mkdir(parents=True, exist_ok=True)
            done.added.append(name)
        shutil.copy(source, own)
    return done
