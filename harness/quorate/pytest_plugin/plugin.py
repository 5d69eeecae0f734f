"""The pytest plugin. pytest loads it in each project of an environment, so it does little.

It adds options, marks and fixtures. The rest is loaded when a collected test uses the cluster.
"""

import gc
import os
import sys
from collections.abc import Generator, Iterator, Sequence
from contextlib import ExitStack, contextmanager, nullcontext
from pathlib import Path

import pytest
from _pytest.fixtures import SubRequest

from quorate.errors import Exit, InputError, LabError
from quorate.paths import CHECKOUT, project_at
from quorate.project.folder import shipped_name, suite_path_in
from quorate.project.options import anchored
from quorate.pytest_plugin.options import MARKS, add_options, any_given
from quorate.pytest_plugin.short_names import add_short_names
from quorate.pytest_plugin.use import (
    COLLECTED,
    RECORDED,
    STARTS_LAB,
    USED,
    has_asked,
    is_project,
    our_fixtures,
    refuse_lab,
    run_of_gate,
)
lazy from quorate.outputs import JUNIT

pytest_plugins = ["quorate.fixtures.lab", "quorate.fixtures.cluster"]

REST = (
    *("run", "result", "reruns", "last_test", "confirm", "per_node", "exit_status"),
    *("allure_results", "interrupt", "result_files"),
)
"""The modules that are loaded later."""
PLACES = ("allowed_as", "lab_only", "as_planned")
"""The marks of tests that are not for each cluster."""
LISTS = ("collectonly", "setupplan")
"""Options with which pytest collects tests and runs none."""
SIGNALS = pytest.StashKey[ExitStack]()
"""Keeps the handlers of signals until the report is written."""
LEFT_OUT = pytest.StashKey[list[pytest.Item]]()
"""The tests that an option left out, as `-m quick`."""


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options with names that no other plugin has."""
    add_options(parser)


@pytest.hookimpl(wrapper=True)
def pytest_load_initial_conftests(
    early_config: pytest.Config, parser: pytest.Parser, args: list[str]
) -> Generator[None]:
    """Add the short names that are free when all other plugins have added theirs.

    Files in a project's `addopts` are relative to the project, wherever pytest starts.
    """
    ini, options = early_config.inipath, early_config.getini("addopts")
    is_elsewhere = ini and ini.parent != early_config.invocation_params.dir
    if ini and is_elsewhere and project_at(ini.parent) and args[: len(options)] == options:
        args[: len(options)] = anchored(options, ini.parent).words
    yield
    add_short_names(parser, args)


def pytest_configure(config: pytest.Config) -> None:
    """Add the marks. Check the options, if there are any, before pytest collects and builds."""
    for mark in MARKS:
        config.addinivalue_line("markers", mark)
    if _names_shipped_suite(config):
        config.pluginmanager.import_plugin("quorate.pytest_plugin.named_tests")
    if config.getoption("xmlpath", None) and (any_given(config) or is_project(config)):
        _check_junit_file(config)
    if hasattr(config, "workerinput") or config.getoption("dist", "no") != "no":
        _add_workers(config)
    if config.getoption("hosts", None) is None and (any_given(config) or is_project(config)):
        config.pluginmanager.import_plugin("quorate.pytest_plugin.hosts")
    if any_given(config) or config.rootpath == CHECKOUT:
        is_first = "quorate.pytest_plugin.settings" not in sys.modules
        with _without_garbage_collection() if is_first and gc.isenabled() else nullcontext():
            from quorate.pytest_plugin.settings import check

            config.stash[USED] = True
            check(config)  # it imports the stack


def _names_shipped_suite(config: pytest.Config) -> bool:
    """Return whether a project's run names one of Quorate's suites, as `suites/failover`."""
    root, here = config.rootpath, config.invocation_params.dir
    paths = (here / test.partition("::")[0] for test in config.args)
    names_suite = any(suite_path_in(root, path) for path in paths)
    return names_suite and root != CHECKOUT and project_at(root) == root


def _check_junit_file(config: pytest.Config) -> None:
    """Refuse a `--junitxml` that names a file of the user's, which pytest would overwrite."""
    try:
        JUNIT.check(Path(os.path.expandvars(config.option.xmlpath)).expanduser())
    except (InputError, LabError) as error:
        config.stash[USED] = True
        raise pytest.UsageError(f"--junitxml {error}") from None


@contextmanager
def _without_garbage_collection() -> Iterator[None]:
    """Pause the garbage collector during the body's imports, and exempt what they have made.

    Imports leave no garbage. pytest would search them for it meanwhile, and again at its end.
    """
    gc.disable()
    try:
        yield
        gc.freeze()
    finally:
        gc.enable()


def _add_workers(config: pytest.Config) -> None:
    """Register the plugins of a worker of pytest-xdist, or of its controller."""
    from quorate.pytest_plugin.workers import ORDERS, Controller, Worker, has_ssh_workers

    register = config.pluginmanager.register
    if worker_input := getattr(config, "workerinput", None):
        register(Worker())
        if ORDERS in worker_input:
            from quorate.pytest_plugin.ssh_worker import SshWorker

            register(SshWorker(config))
        return
    controller = Controller(config, load_rest)
    register(controller)
    if has_ssh_workers(config):
        from quorate.pytest_plugin.ssh_controller import SshController

        register(SshController(config, controller.folder))


def pytest_pycollect_makemodule(
    module_path: Path, parent: pytest.Collector
) -> pytest.Module | None:
    """Give a shipped test the same id wherever Quorate is installed."""
    name = shipped_name(module_path)
    return pytest.Module.from_parent(parent, path=module_path, nodeid=name) if name else None


def pytest_report_header(config: pytest.Config) -> list[str]:
    """Return header lines that name the user's files, and each input that has no effect."""
    if USED not in config.stash:
        return []
    from quorate.pytest_plugin.inputs import describe_inputs

    return [*describe_inputs(config)]


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Make a test for each guest or node of the plan, and for each repetition."""
    if ours := our_fixtures(metafunc.definition) & {"guest", "node", "inject"}:
        from quorate.pytest_plugin.parameters import parametrize

        parametrize(metafunc, ours)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Print a hint for a misspelt mark, and drop the `items` for the other kind of cluster."""
    if USED in config.stash:
        from quorate.pytest_plugin.marks import misspelt

        terminal = config.pluginmanager.get_plugin("terminalreporter")
        if terminal and (hints := "\n".join(misspelt(config, items))):
            terminal.write_line(hints, yellow=True)
    if restricted := {item for item in items if any(map(item.get_closest_marker, PLACES))}:
        from quorate.pytest_plugin.parameters import for_other_clusters

        others = for_other_clusters(config, restricted)
        items[:] = [item for item in items if item not in others]
        left_out = [*config.stash.get(LEFT_OUT, [])]
        config.hook.pytest_deselected(items=sorted(others, key=lambda item: item.nodeid))
        config.stash[LEFT_OUT] = left_out  # pytest counts them, but the report misses none


def pytest_itemcollected(item: pytest.Item) -> None:
    """Remember that `item` was collected, for the report."""
    item.config.stash.setdefault(COLLECTED, set()).add(item.nodeid)


def pytest_deselected(items: Sequence[pytest.Item]) -> None:
    """Remember that `items` were left out, for the report."""
    if items:
        items[0].config.stash.setdefault(LEFT_OUT, []).extend(items)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_finish(session: pytest.Session) -> None:
    """Load the rest of the plugin if a selected test has a fixture of Quorate.

    A worker does it before it tells its controller that it has collected the tests.
    """
    config = session.config
    ours = {name for item in session.items for name in our_fixtures(item)}
    if ours & STARTS_LAB and USED not in config.stash and not has_asked(session):
        return
    gate_folder = run_of_gate(config)
    if (ours or gate_folder) and not any(config.getoption(name) for name in LISTS):
        shared = getattr(config, "workerinput", {}).get("quorate_run")
        load_rest(config, Path(shared) if shared else gate_folder, session.items)


@pytest.hookimpl(tryfirst=True)
def pytest_fixture_setup(fixturedef: pytest.FixtureDef[object], request: SubRequest) -> None:
    """Refuse to start a lab for a project that has only lost its own fixture `cluster`."""
    if USED not in request.config.stash:
        refuse_lab(fixturedef, request)


def load_rest(
    config: pytest.Config, shared: Path | None, items: Sequence[pytest.Item] | None = None
) -> None:
    """Load the rest of the plugin, and make the run's folder if an item leaves something there.

    Workers share a folder. Their controller has no items.
    """
    config.stash[USED] = True
    for name in REST:
        config.pluginmanager.import_plugin(f"quorate.pytest_plugin.{name}")
    from quorate.pytest_plugin.interrupt import interruptible
    from quorate.pytest_plugin.run import open_run, show_progress

    if SIGNALS in config.stash:
        config.stash[SIGNALS].enter_context(interruptible(config))
    show_progress(config)
    recorded = [item for item in items or () if our_fixtures(item) & RECORDED]
    if recorded or items is None or run_of_gate(config):
        left_out = [
            item for item in config.stash.get(LEFT_OUT, []) if our_fixtures(item) & RECORDED
        ]
        open_run(config, shared, recorded, left_out)


@pytest.hookimpl(wrapper=True)
def pytest_cmdline_main(config: pytest.Config) -> Generator[None, object, object]:
    """Exit with 2 for an unusable option (pytest's own status is 4), and 130 for an interrupt."""
    _enable_ssh_workers(config)
    interrupts = _Interrupts()
    config.pluginmanager.register(interrupts)
    try:
        with config.stash.setdefault(SIGNALS, ExitStack()):
            status = yield
    except pytest.UsageError as error:
        if USED not in config.stash:
            raise
        print(f"ERROR: {error}", file=sys.stderr)
        return Exit.USAGE
    return Exit.INTERRUPTED if interrupts.seen and USED in config.stash else status


def _enable_ssh_workers(config: pytest.Config) -> None:
    """Make pytest-xdist use the SSH workers of `--tx`, and deal them one test at a time.

    Without `--dist`, it would ignore `--tx`.
    """
    if config.getoption("tx", None) and not hasattr(config, "workerinput"):
        from quorate.pytest_plugin.workers import has_ssh_workers

        if has_ssh_workers(config):
            config.option.dist, config.option.maxschedchunk = "load", 1


class _Interrupts:
    """Records whether the user interrupted the run. pytest's own status 2 has other causes too."""

    def __init__(self) -> None:
        self.seen = False

    def pytest_keyboard_interrupt(self, excinfo: pytest.ExceptionInfo[BaseException]) -> None:
        """Record a KeyboardInterrupt.

        pytest calls this hook also for pytest.exit and after errors of the collection.
        """
        self.seen = excinfo.type is KeyboardInterrupt
