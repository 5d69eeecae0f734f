"""Whether a run of pytest, or one of its tests, uses Quorate."""

import re
from pathlib import Path

import pytest
from _pytest.fixtures import SubRequest

from quorate.paths import SUITES, project_at
from quorate.project.folder import home_of
lazy from quorate.pytest_plugin.request import request_of

PLUGIN = ".pytest_plugin.plugin"
STARTS_LAB = {"lab", "living_cluster"}
UNMISTAKABLE = {"living_cluster", "lab_cluster", "own_cluster", "node_host", "bystander", "host"}
"""Fixtures with names that no other project is likely to use. Only ours get our `host`."""
RECORDED = {"living_cluster", "timeline", "bare_machines"}
"""Fixtures of a test that leaves something in the folder of its run."""
COLLECTED = pytest.StashKey[set[str]]()
"""The ids of all named tests, also of those that a hook has removed."""
USED = pytest.StashKey[bool]()
"""Set when this run is one of Quorate's."""


def home(config: pytest.Config) -> Path:
    """Return the project of this run, or else the folder in which it began."""
    return home_of(config.invocation_params.dir, config.rootpath)


def run_of_gate(config: pytest.Config) -> Path | None:
    """Return the folder that a gate has named for this run, or None if no gate has started it."""
    if not config.getoption("quorate_request", None):
        return None
    run = request_of(config).run
    return Path(run) if run else None


def our_fixtures(item: pytest.Item) -> set[str]:
    """Return the fixtures that a test gets from Quorate, and not from its own project."""
    info = getattr(item, "_fixtureinfo", None)
    if not info:
        return set()
    names = set()
    for name, definitions in info.name2fixturedefs.items():
        in_force = definitions[-1]
        if in_force.func.__module__.startswith("quorate."):
            names.add(name)
    return names


def is_named(config: pytest.Config) -> bool:
    """Return whether `-p` names the plugin, as the commands of Quorate do."""
    return any(PLUGIN in name for name in config.option.plugins)


def is_project(config: pytest.Config) -> bool:
    """Return whether the command, the pytest.ini or a conftest.py shows a project of Quorate."""
    is_ours = is_named(config) or project_at(config.rootpath)
    return bool(is_ours) or any(map(_means_quorate, _conftests(config)))


def _conftests(config: pytest.Config) -> set[Path]:
    """Return the conftest.py files that pytest has loaded."""
    plugins = (name for name, _ in config.pluginmanager.list_name_plugin())
    return {Path(name) for name in plugins if name.endswith("conftest.py")}


def has_asked(session: pytest.Session) -> bool:
    """Return whether anything in `session` shows that the project means to use Quorate.

    A project that has just lost a fixture of its own does not.
    """
    config = session.config
    if is_named(config):
        return True
    requested = {name for item in session.items for name in _requested_fixtures(item)}
    if len(requested) > 1 or requested & UNMISTAKABLE or (home(config) / ".lab").is_dir():
        return True
    return any(map(_means_quorate, _conftests(config) | {item.path for item in session.items}))


def _requested_fixtures(item: pytest.Item) -> set[str]:
    """Return the fixtures of Quorate that a test, or a fixture of its project, asks for."""
    info, ours = getattr(item, "_fixtureinfo", None), our_fixtures(item)
    if info is None:
        return set()
    requested = set(info.initialnames)
    for name, definitions in info.name2fixturedefs.items():
        if name not in ours:
            requested.update(definitions[-1].argnames)
    return ours & requested


def _means_quorate(file: Path) -> bool:
    """Return whether `file` is in a shipped suite, imports Quorate, or names its plugin."""
    if file.is_relative_to(SUITES):
        return True
    text = file.read_text("utf-8", errors="replace") if file.is_file() else ""
    return bool(re.search(rf"\b(from|import) quorate\b|quorate{PLUGIN}", text))


def refuse_lab(fixture: pytest.FixtureDef[object], request: SubRequest) -> None:
    """Fail a fixture that would start a lab in a project that has not asked for Quorate."""
    is_lab = fixture.argname in STARTS_LAB and fixture.func.__module__.startswith("quorate.")
    if is_lab and not has_asked(request.session):
        *_, first = request._iter_chain()
        name = min(_requested_fixtures(request._pyfuncitem), default=first.fixturename)
        way_out = "if you mean that of Quorate, write `import quorate` in conftest.py"
        error = pytest.fail.Exception(f"fixture {name!r} not found; {way_out}", pytrace=False)
        fixture.cached_result = (None, fixture.cache_key(request), (error, None))
        raise error
