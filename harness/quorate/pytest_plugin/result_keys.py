"""What the result of a test depends on. A stored result counts only while all of that is the same.

The gate works these digests out before it starts a lab, and each run of pytest stores them with its
results. Both call the functions here.
"""

import hashlib
import importlib.metadata
import json
from collections.abc import Mapping
from functools import cache
from pathlib import Path

import pytest

from quorate.build.sides import Sides
from quorate.judge.derived_limits import DEFAULT
from quorate.judge.limits import in_force
from quorate.lab.images import image
from quorate.lab.state import State
from quorate.paths import FIXTURES, PACKAGE, SUITES
from quorate.plan.sources import digest_of_sources
from quorate.pytest_plugin.project_sources import source_digest
from quorate.pytest_plugin.settings import Settings
from quorate.site.fixes.folder import read as read_fixes
from quorate.site.twin.folder import writer_of

NOT_OF_A_RUN = {"__pycache__", "checks"}
"""Folders of the package that take no part in a test of a cluster."""


def result_key(test: str, item: pytest.Item, conditions: str, fixes: str = "") -> str:
    """Return the key of the results of `test`, whose code is that of `item`.

    `conditions` are from `conditions_digest`. `fixes` is the folder with the written steps.
    """
    runs_steps = bool(fixes) and "written_steps" in getattr(item, "fixturenames", ())
    steps = repr(read_fixes(Path(fixes))) if runs_steps else ""
    return _digest(test, source_digest(item), conditions, steps)


def conditions_digest(settings: Settings, sides: Sides) -> str:
    """Return the digest of what all tests of a run share: cluster, limits, options and Quorate.

    `--return` is no part of it. It adds promises to a test, so a night's result serves a gate.
    """
    options = [settings.accel, settings.restores, settings.until_broken, settings.fail_on_new_lines]
    return _digest(_cluster(sides), _limits(settings, sides), options, quorate_digest())


def _cluster(sides: Sides) -> list[object]:
    """Return the values that identify the tested cluster, for the digest of its results.

    A twin is the same under any name, on either side.
    """
    plan = sides.changed.model_copy(update={"node_image": ""})  # `packages_digest` has the image
    clock_rate = plan.clock_rate if "clock_rate" in plan.model_fields_set else None
    applied = [
        change.model_dump_json(exclude={"title"}) + digest_of_sources(change.sources)
        for change in sides.changes
        if change.acts or not sides.is_built
    ]
    timings = plan.timings.model_dump_json()
    return [plan.build_digest, digest_of_sources(plan.sources), timings, clock_rate, applied]


def _limits(settings: Settings, sides: Sides) -> list[object]:
    """Return the limits in force for the digest, and the file's bytes if a person wrote it.

    A limit that a person has written is held more strictly.
    """
    file = settings.objectives
    is_derived = file.resolve() == DEFAULT.resolve() or writer_of(file) == "twin"
    return [in_force(file, sides.timers), "" if is_derived else file.read_bytes().hex()]


def has_moving_packages(sides: Sides) -> bool:
    """Return whether a change asks apt for packages, so that only a lab can tell them."""
    return any(change.upgrade for change in sides.changes)


def packages_digest(state: State, sides: Sides) -> str:
    """Return the digest of the packages in the nodes' image, or "" if that is not built."""
    nodes_image = image.of_nodes(state, sides.built)
    return versions_digest(nodes_image.versions) if nodes_image.folder.is_dir() else ""


def versions_digest(versions: Mapping[str, str]) -> str:
    """Return the digest of the `versions` of packages."""
    return _digest(versions)


@cache
def quorate_digest() -> str:
    """Return the digest of this installation. A checkout changes between two releases too."""
    folders = map(_folder_digest, (PACKAGE, FIXTURES.resolve(), SUITES.resolve()))
    return _digest(importlib.metadata.version("quorate-ha"), [*folders])


def _folder_digest(folder: Path) -> str:
    """Return the digest of the names and contents of the files in `folder`."""
    total = hashlib.sha256()
    for place, folders, files in folder.walk():
        folders[:] = sorted({*folders} - NOT_OF_A_RUN)
        for file in (place / name for name in sorted(files)):
            if file.is_file():
                total.update(bytes(file.relative_to(folder)))
                total.update(file.read_bytes())
    return total.hexdigest()


def _digest(*parts: object) -> str:
    """Return a digest of `parts`, which must be values of JSON."""
    return hashlib.sha256(json.dumps(parts, sort_keys=True).encode()).hexdigest()[:32]
