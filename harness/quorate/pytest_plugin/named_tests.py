"""Which tests `quorate test`, `gate` and `night` mean. They load this plugin.

Plain pytest loads it for a path such as `suites/failover` in a project.

Only pytest knows which words are tests: `storage` is a suite, and after `-m` a mark.
"""

import argparse
import os
from collections.abc import Iterator
from dataclasses import asdict
from pathlib import Path
from typing import Any

import pytest

from quorate.paths import CHECKOUT, SUITES
from quorate.project.folder import shipped_name, shipped_suites, suite_path_in
from quorate.project.options import has_option
from quorate.pytest_plugin.request import KEY, request_of
from quorate.pytest_plugin.short_names import show_ours_first
from quorate.pytest_plugin.use import USED
from quorate.runs.request import CHOSEN

ALL = "suites"
NIGHT = "quorate.night.plugin"
"""With this plugin or with `CHOSEN`, a command that names no test means all."""
OWN_FIRST = pytest.StashKey[bool]()
"""Set if `-m` or `-k` chooses among Quorate's tests only where none of the project's fits."""
NOTE = pytest.StashKey[str]()


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the hidden option with which a gate or a night names the file of its request."""
    parser.addoption("--quorate-request", dest=KEY, help=argparse.SUPPRESS)


@pytest.hookimpl(tryfirst=True)
def pytest_cmdline_main(config: pytest.Config) -> None:
    """Let `--help` begin with Quorate's options, by the short names that the manual uses."""
    if config.option.help:
        show_ours_first(config._parser)


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: Any) -> None:
    """Pass the request of the gate or the night on to the xdist worker `node`."""
    node.workerinput[KEY] = asdict(request_of(node.config))


@pytest.hookimpl(tryfirst=True)
def pytest_sessionstart(session: pytest.Session) -> None:
    """Replace suite names among pytest's arguments by the places of the shipped suites."""
    config = session.config
    config.stash[USED] = True
    if config.option.pyargs:
        return
    is_named = config.args_source is pytest.Config.ArgsSource.ARGS
    tests = _tests_named(config) if is_named else _default_tests(config)
    config.args = [place for test in tests for place in _collection_arguments(config, test)]
    if any(place.startswith("quorate.suites") for place in config.args):
        config.option.pyargs = True
        config.args = [part for place in config.args for part in _beside_quorate(config, place)]
        if not config.option.markexpr and not has_option(config.invocation_params.args, "-m"):
            config.option.markexpr = "not slow"


def _tests_named(config: pytest.Config) -> list[str]:
    """Return the named tests. As in 0.3.0, `night FILE` adds a user's file to all suites."""
    names = (test.partition("::")[0] for test in config.args)
    paths = {name: config.invocation_params.dir / name for name in names}
    only_users_files = all(
        _means_users_path(path, name) and not shipped_name(path) for name, path in paths.items()
    )
    if only_users_files and request_of(config).beside_suites:
        config.stash[NOTE] = "all suites run too; to run only your tests, name them with --tests"
        return [*config.args, *(str(SUITES.resolve() / suite) for suite in shipped_suites())]
    return config.args


def _default_tests(config: pytest.Config) -> list[str]:
    """Return the tests of a command that names none."""
    is_all = any(map(config.pluginmanager.has_plugin, (NIGHT, CHOSEN)))
    here, root = config.invocation_params.dir, config.rootpath
    has_tests = any(any(here.glob(files)) for files in ("test*.py", "*_test.py", "test*/**/*.py"))
    if config.inipath and here != root and (is_all or not has_tests):
        test_paths = (path for pattern in config.getini("testpaths") for path in root.glob(pattern))
        tests = [*map(str, sorted(test_paths) or [root])]
    else:
        tests = config.args if config.inipath or has_tests else []
    if root == CHECKOUT:
        return tests
    if is_all or has_option(config.invocation_params.args, "-m", "-k"):
        config.stash[OWN_FIRST] = not is_all
        return [*tests, str(SUITES)]
    if not tests:
        suites = ", ".join(shipped_suites())
        raise pytest.UsageError(f"no test here; type `quorate init`, or name one of {suites}")
    return tests


def _collection_arguments(config: pytest.Config, test: str) -> Iterator[str]:
    """Yield what pytest must collect for a file, a folder, a suite, or a test in one of them."""
    name, colons, function = test.partition("::")
    path, suites = config.invocation_params.dir / name, shipped_suites()
    in_checkout = config.rootpath == CHECKOUT
    if _means_users_path(path, name) and (in_checkout or not shipped_name(path)):
        yield f"{path}{colons}{function}"
        return
    parts = Path(shipped_name(path) or suite_path_in(config.rootpath, path) or name).parts
    if parts[:1] == (ALL,):
        parts = parts[1:]
    if parts and not (parts[0] in suites and os.path.lexists(SUITES.joinpath(*parts))):
        raise pytest.UsageError(f"{name}: not found; name a file, or one of {', '.join(suites)}")
    relative_paths = [Path(*parts)] if parts else [Path(suite) for suite in suites]
    for relative in relative_paths:
        if in_checkout:
            yield f"{CHECKOUT / ALL / relative}{colons}{function}"
        else:
            module = ".".join(("quorate.suites", *relative.with_suffix("").parts))
            yield f"{module}{colons}{function}"


def _beside_quorate(config: pytest.Config, place: str) -> Iterator[str]:
    """Yield `place`, or its tests and other folders if Quorate is installed below it.

    pytest drops an argument that lies below another one, and does not enter `.venv` or `.lab`. So
    it would collect no suite beside the project's folder.
    """
    if not Path(__file__).is_relative_to(place):
        yield place
        return
    for entry in sorted(Path(place).iterdir()):
        if config.hook.pytest_ignore_collect(collection_path=entry, config=config):
            continue
        if entry.is_dir():
            yield from _beside_quorate(config, str(entry))
        elif any(map(entry.match, config.getini("python_files"))):
            yield str(entry)


def _means_users_path(path: Path, name: str) -> bool:
    """Return whether `name` means the user's `path`, and not a shipped suite.

    A folder `storage` without tests hides no suite.
    """
    return any(path.rglob("*.py")) if name in shipped_suites() else os.path.lexists(path)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Drop Quorate's shipped tests if `-m` or `-k` has selected any of the project's own."""
    shipped = [item for item in items if shipped_name(item.path)]
    if config.stash.get(OWN_FIRST, False) and 0 < len(shipped) < len(items):
        items[:] = [item for item in items if not shipped_name(item.path)]
        config.hook.pytest_deselected(items=shipped)
        config.stash[NOTE] = f"left out: {len(shipped)} of Quorate's tests; name `. {ALL}` for both"


def pytest_report_collectionfinish(config: pytest.Config) -> list[str]:
    """Return the note on which tests were added or left out, if there is one."""
    return [config.stash[NOTE]] if NOTE in config.stash else []
