"""Commands that need no checkout: start a project, and run tests."""

import os
import shlex
import shutil
import sys
from itertools import takewhile
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import LITERAL, app
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.files import write_text
from quorate.paths import CHECKOUT, PACKAGE, SUITES

EXAMPLES = PACKAGE / "examples"
"""In a checkout, it is a link to `examples/`."""
SHIPPED = sorted({test.parent.name for test in SUITES.glob("*/test_*.py")} - {"checks"})
_FOLDER = typer.Argument(file_okay=False, help="Folder of the project.")
_TESTS = typer.Argument(
    metavar="TESTS", help=f"Files or folders of your own, or suites: {', '.join(SHIPPED)}."
)


@app.command()
def init(folder: Annotated[Path, _FOLDER] = Path()) -> None:
    """Write a project to start from: a test, a plan and examples.

    It overwrites no file.
    """
    ignore = shutil.ignore_patterns("project", "__pycache__")
    files = sorted(one for one in (EXAMPLES / "project").iterdir() if one.is_file())
    names = [*(file.name for file in files), "examples"]
    if taken := [name for name in names if os.path.lexists(folder / name)]:
        raise InputError(f"{folder / taken[0]}: is there already; name a new folder")
    shutil.copytree(EXAMPLES, folder / "examples", ignore=ignore)
    for file in files:
        shutil.copy(file, folder)
    if not os.path.lexists(folder / ".gitignore"):
        write_text(folder / ".gitignore", "/.lab/\n/reports/\n__pycache__/\n")
    write(f"A new project is in {folder}:", *names)
    write("Now type, as root:", f"cd {shlex.quote(str(folder))}", "quorate doctor", "quorate test")


@app.command(name="test", context_settings={**LITERAL, "ignore_unknown_options": True})
def run_tests(words: Annotated[list[str] | None, _TESTS] = None) -> None:
    """Run suites of Quorate, or the tests of your project.

    Options after the tests are those of pytest, and so is the exit status.
    `quorate test failover --help` lists them.
    """
    plugin = ("-p", "quorate.pytest_plugin.plugin")  # so each test may start the lab
    command = [sys.executable, "-m", "pytest", *plugin, *pytest_arguments(words or [])]
    os.execv(command[0], command)


def pytest_arguments(words: list[str]) -> list[str]:
    """Return the words with each shipped suite named so that pytest finds it.

    Raises:
        InputError: there is no such test, or none is named outside a project.
    """
    tests = [*takewhile(lambda word: not word.startswith("-"), words)]
    here = (file for pattern in ("pytest.ini", "test*") for file in Path().glob(pattern))
    if not words and not any(here):
        raise InputError(f"no test here; type `quorate init`, or name one of {', '.join(SHIPPED)}")
    found = [*map(_located, tests)]
    if found == tests:
        return words
    return ["--pyargs", "--import-mode=importlib", "-m", "not slow", *found, *words[len(tests) :]]


def _located(test: str) -> str:
    path, colons, function = test.partition("::")
    if Path(path).exists():
        return test
    below = Path(path.removeprefix("suites/"))
    if not (below.parts and below.parts[0] in SHIPPED and (SUITES / below).exists()):
        raise InputError(f"{path}: not found; name a file, or one of {', '.join(SHIPPED)}")
    if Path.cwd() == CHECKOUT:  # a test keeps the name that it has in earlier runs
        return f"suites/{below}{colons}{function}"
    return ".".join(("quorate.suites", *below.with_suffix("").parts)) + colons + function
