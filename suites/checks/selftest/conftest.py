"""Fixtures of all self-tests: the shipped plan, a fake lab, shell and target, and a fake clock."""

import gc
import io
import sys
from functools import partial
from importlib import metadata

import pytest
from _pytest import pytester
from jinja2 import Environment, FileSystemBytecodeCache
from quorate.cli import lab_commands, status_command
from quorate.cli.run import load as load_commands
from quorate.lab.capsule import Capsule
from quorate.lab.state import State
from quorate.plan.load import load
from quorate.progress import reporter
from rich.console import Console

from suites.checks.selftest.command_line import Command, replace_lab
from suites.checks.selftest.fake_lab import FakeHypervisor, FakeLab
from suites.checks.selftest.fakes import FakeClock, FakeShell, FakeTarget
from suites.checks.selftest.remembered import remembered

load_commands()  # each further import would add them to the app again

# Records have thousands of live events. With Python's default thresholds the garbage collector
# traversed them so often that the self-tests took 40 s of processor time instead of 35 s.
gc.set_threshold(100_000, 50, 100)

UNUSED = ("anyio", "hypothesispytest", "platformdirs", "pytest_cov")
"""Plugins that no inner run of pytest needs. They take a sixth of the time of its start."""
PLUGINS = [
    one
    for one in metadata.distributions()
    if one.entry_points.select(group="pytest11").names - {*UNUSED}
]


@pytest.fixture(autouse=True)
def _few_plugins(request, monkeypatch):
    """Spare an inner run of pytest the search through all installed packages."""
    if "pytester" in request.fixturenames:
        request.getfixturevalue("pytester")  # it clears the variable
        monkeypatch.setattr(metadata, "distributions", lambda **_: PLUGINS)
    monkeypatch.setenv("PYTEST_ADDOPTS", " ".join(f"-p no:{name}" for name in UNUSED))


@pytest.fixture(autouse=True, scope="session")
def _one_import_of_each_module(tmp_path_factory):
    """Let an inner run of pytest forget only the modules that a test has written.

    A forgotten module stays an attribute of its package. A later test would replace something in
    that one, and its inner run would import another.
    """
    written, snapshot = str(tmp_path_factory.getbasetemp()), pytester.SysModulesSnapshot

    def is_new_and_installed(known, name):
        module = sys.modules[name]
        is_new = module is not known.get(name)  # the snapshot has the others
        return is_new and written not in repr(getattr(module, "__spec__", None))

    def keeping(**_):
        return snapshot(partial(is_new_and_installed, {**sys.modules}))

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(pytester, "SysModulesSnapshot", keeping)
        yield


@pytest.fixture(autouse=True, scope="session")
def _compiled_templates(tmp_path_factory):
    """Compile each template of a page once. That is most of the time that a small page takes."""
    cache = FileSystemBytecodeCache(tmp_path_factory.mktemp("templates"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(
            "quorate.report.rendering.Environment", partial(Environment, bytecode_cache=cache)
        )
        yield


@pytest.fixture(autouse=True, scope="session")
def _remembered(tmp_path_factory):
    with remembered(tmp_path_factory.mktemp("home")):
        yield


@pytest.fixture(scope="session")
def plan():
    """The shipped plan, independent of the options of this run."""
    return load()


@pytest.fixture
def state(tmp_path):
    """The empty folders of a lab."""
    state = State(tmp_path / "labs")
    state.prepare()
    return state


@pytest.fixture
def shell():
    return FakeShell()


@pytest.fixture
def hypervisor(plan, state):
    return FakeHypervisor(plan, state.disks)


@pytest.fixture
def lab(plan, state, shell, hypervisor):
    return FakeLab(plan, state, shell, hypervisor)


@pytest.fixture
def target(plan, tmp_path, shell):
    return FakeTarget(plan, tmp_path, shell)


@pytest.fixture
def clock(monkeypatch):
    """A fake clock of the lab, so that no self-test waits."""
    clock = FakeClock()
    monkeypatch.setattr("quorate.lab_time.time", clock)
    return clock


@pytest.fixture
def quorate(monkeypatch, capsys):
    """The command `quorate` in this process, without the check for root."""
    for module in (lab_commands, status_command):
        monkeypatch.setattr(module, "require_root", lambda: None)
    Command.patch, Command.capsys = monkeypatch, capsys
    return Command


@pytest.fixture
def stopped(monkeypatch):
    """Names of the labs that were stopped."""
    names: list[str] = []
    monkeypatch.setattr(Capsule, "stop", lambda capsule: names.append(capsule.state.name))
    return names


@pytest.fixture(autouse=True)
def no_lab(monkeypatch):
    """Fail a self-test that uses a real lab. One that runs pytest itself must provide a fake."""

    def refuse(*_, **__):
        raise AssertionError("a self-test uses a real lab")

    replace_lab(monkeypatch, refuse)
    monkeypatch.setattr("quorate.gate.running.Child", refuse)


@pytest.fixture(autouse=True)
def terminal(monkeypatch):
    """The output of the harness's progress reporter. Lengths of steps are not stored."""
    screen = io.StringIO()
    monkeypatch.setattr(reporter, "console", Console(file=screen, width=200))
    # An inner run would store the lengths of fake steps beside the checkout's own lab.
    monkeypatch.setattr(reporter, "remember_in", lambda _: None)
    return screen
