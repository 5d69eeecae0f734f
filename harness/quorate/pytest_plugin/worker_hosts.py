"""The machines of `--tx ssh=HOST`: how pytest-xdist reaches them, and what it tells them."""

import gc
import importlib.metadata
import os
import sys
import warnings
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

import execnet
import pytest

from quorate.errors import LabError
from quorate.pytest_plugin.options import VARIABLES

SSH = "-oBatchMode=yes -oConnectTimeout=20 -oServerAliveInterval=15 -oServerAliveCountMax=8"
"""Without the last two, a run would wait for ever for a machine that has lost its power."""
UNREACHABLE = (execnet.HostNotFound, execnet.RemoteError, execnet.TimeoutError, EOFError, OSError)
OF_THE_MACHINE = ("lab-dir", "accel")
"""Variables that each machine sets for itself."""
ASK = """
import importlib.metadata as installed
import os
versions = {one.name: one.version for one in installed.distributions()}
channel.send((os.path.isdir(channel.receive()), versions))
"""
ASKING_S = 60


def with_defaults(spec: str, home: Path) -> str:
    """Return the `--tx` value `spec` with defaults: the project and Python are placed as here."""
    keys = {part.partition("=")[0] for part in spec.split("//")}
    if "ssh" not in keys:
        return spec
    defaults = {"chdir": home, "python": sys.executable}
    parts = []
    for part in spec.split("//"):
        if part.startswith("ssh="):
            parts.append(f"ssh={SSH} {part.removeprefix('ssh=')}")
        else:
            parts.append(part)
    parts += [f"{key}={value}" for key, value in defaults.items() if key not in keys]
    return "//".join(parts)


def host_of(spec: execnet.XSpec) -> str:
    """Return the machine of a worker as the user wrote it; "" for this one."""
    return (spec.ssh or "").removeprefix(f"{SSH} ")


def connects(act: Callable[[], object]) -> bool:
    """Call `act`, and return whether it has reached its machine.

    If not, execnet leaves the pipes of ssh open. They are closed here without a warning.
    """
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", ResourceWarning)
        with suppress(*UNREACHABLE):
            act()
            return True
        gc.collect()
    return False


def check_host(text: str) -> None:
    """Check that a machine answers, and has the project's folder and this release of Quorate.

    Raises:
        LabError: says what it lacks.
    """
    spec, group, answers = execnet.XSpec(text), execnet.Group(), []

    def ask() -> None:
        """Ask the machine for its project folder and its packages, into `answers`."""
        parts = [part for part in text.split("//") if not part.startswith("chdir=")]
        without_folder = "//".join(parts)
        channel = group.makegateway(without_folder).remote_exec(ASK)
        channel.send(spec.chdir)
        answers.extend(channel.receive(ASKING_S))

    has_answered = connects(ask)
    group.terminate(1)
    if not has_answered:
        raise LabError(f"it does not answer; try `ssh {host_of(spec)} {spec.python} -V`")
    has_folder, versions = answers
    if not has_folder:
        raise LabError(f"it has no folder {spec.chdir}; name its project with //chdir=FOLDER")
    for name in ("quorate-ha", "pytest-xdist"):
        theirs = versions.get(name, "none")
        ours = importlib.metadata.version(name)
        if theirs != ours:
            raise LabError(f"{spec.python} there has {name} {theirs}; install {ours}")


def split_arguments(config: pytest.Config, home: Path) -> tuple[list[str], list[str]]:
    """Return the options and the tests of this run, with paths relative to the project.

    pytest-xdist refuses a word that names a file here, so no option stays such a word.
    """
    here, named = config.invocation_params.dir, config.option.file_or_dir
    options: list[str] = []
    tests: list[str] = []
    for word in map(str, config.invocation_params.args):
        option, equals, value = word.partition("=")
        if word in named and not _ends_with_expression_option(options):
            tests.append(_relative_to_project(word, here, home))
        elif word.startswith("--") and equals:
            options.append(f"{option}={_relative_to_project(value, here, home)}")
        elif options and os.path.lexists(here / word.partition("::")[0]):
            options[-1] += f"={_relative_to_project(word, here, home)}"
        else:
            options.append(word)
    return options, tests


def variables(home: Path) -> Iterator[tuple[str, str]]:
    """Yield name and value of each environment variable of Quorate that a worker needs.

    They say what is tested. SSH passes none on.
    """
    for name, variable in VARIABLES.items():
        if name not in OF_THE_MACHINE and (value := os.environ.get(variable)):
            yield variable, _relative_to_project(value, Path.cwd(), home)


def _ends_with_expression_option(before: Sequence[str]) -> bool:
    """Return whether the words `before` end with `-m` or `-k`, whose value is no test.

    `storage` is a suite, and after `-m` a mark.
    """
    return bool(before) and before[-1] in ("-m", "-k")


def _relative_to_project(word: str, here: Path, home: Path) -> str:
    """Return `word` relative to the project `home` if it names a file there; else unchanged."""
    name, colons, rest = word.partition("::")
    path = Path(os.path.normpath(here / name))
    if name and os.path.lexists(path) and path.is_relative_to(home):
        return f"{path.relative_to(home)}{colons}{rest}"
    return word
