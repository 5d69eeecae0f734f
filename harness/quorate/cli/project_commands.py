"""Commands that need no checkout: start a project, and run tests."""

import os
import shlex
import shutil
import sys
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import LITERAL, app
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.outputs import NEW_FILE
from quorate.paths import FIXTURES, IN_CHECKOUT, PACKAGE, lacks_lab, project_at
from quorate.project.folder import shipped_suites
from quorate.project.launch import launch
from quorate.project.upgrade import upgrade_files

EXAMPLES = PACKAGE / "examples"
"""In a checkout, it is a link to `examples/`."""
IGNORED = "/.lab/\n/reports/\n/results/\n__pycache__/\n"
NO_EXAMPLES = {"project", "__pycache__"}
SCHEMA, SHIPPED_SCHEMA = "plan.schema.json", FIXTURES / "lab.schema.json"
_UPGRADE = typer.Option(
    "--upgrade", help="Renew the examples and the schema of a project, and keep the former ones."
)
_FOLDER = typer.Argument(file_okay=False, help="Folder of the project.")
_TESTS = typer.Argument(
    metavar="TESTS", help=f"Files or folders of your own, or suites: {', '.join(shipped_suites())}."
)


@app.command()
def init(
    folder: Annotated[Path, _FOLDER] = Path(), upgrade: Annotated[bool, _UPGRADE] = False
) -> None:
    """Write a project to start from: a test, a plan and examples.

    It overwrites no file. After you have installed a newer Quorate, use --upgrade in your project.
    """
    if upgrade:
        _upgrade_project(folder)
        return
    files = sorted(file for file in (EXAMPLES / "project").iterdir() if file.is_file())
    names = [*(file.name for file in files), "examples"]
    if taken := [name for name in names if os.path.lexists(folder / name)]:
        way_out = "name a new folder"
        if _is_project(folder):
            command = shlex.join(("quorate", "init", "--upgrade", str(folder)))
            way_out += f", or renew this project's examples and schema with `{command}`"
        raise InputError(f"{folder / taken[0]}: is there already; {way_out}")
    try:
        _write_new_project(_examples() | {file.name: file for file in files}, folder)
    except BaseException:  # half a project would be in the way of the next call
        shutil.rmtree(folder / "examples", ignore_errors=True)
        for copied in filter(os.path.lexists, (folder / file.name for file in files)):
            copied.unlink()
        raise
    write(f"A new project is in {folder}:", *names)
    _print_next_steps(f"cd {shlex.quote(str(folder))}")


def _examples() -> dict[str, Path]:
    """Return the shipped examples, by their names in a project."""
    names = sorted(file.relative_to(EXAMPLES) for file in EXAMPLES.rglob("*") if file.is_file())
    return {
        f"examples/{name}": EXAMPLES / name for name in names if NO_EXAMPLES.isdisjoint(name.parts)
    }


def _write_new_project(files: dict[str, Path], folder: Path) -> None:
    """Copy `files` into `folder` by their names, and add .gitignore and the schema."""
    for name, file in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        NEW_FILE.write(folder / name, file.read_bytes())
        shutil.copymode(file, folder / name)
    for name, text in {".gitignore": IGNORED, SCHEMA: SHIPPED_SCHEMA.read_text()}.items():
        if not os.path.lexists(folder / name):
            NEW_FILE.write(folder / name, text)


def _is_project(folder: Path) -> bool:
    """Return whether `folder` is the top folder of a project."""
    return project_at(folder.resolve()) == folder.resolve()


def _upgrade_project(folder: Path) -> None:
    """Renew the examples and the schema of the project in `folder`, and say what changed."""
    if not _is_project(folder):
        way_out = "name the folder with its pytest.ini, or leave out --upgrade for a new one"
        raise InputError(f"{folder}: is no project of Quorate; {way_out}")
    done = upgrade_files(folder, _examples() | {SCHEMA: SHIPPED_SCHEMA})
    if done.added:
        write("Added:", *done.added)
    if done.replaced:
        write(f"Replaced, with the former files in {done.kept_in}:", *done.replaced)
        diff = shlex.join(("diff", "-ru", str(done.kept_in), str(folder)))
        how = f"LC_ALL=C {diff} | grep -v '^Only in'"
        write("If you had edited one, or copied it elsewhere, do so again. To compare, type:", how)
    write("The examples and the schema are those of this version.")
    write("If you have a twin from an earlier version, make it again with `quorate twin`.")


def _print_next_steps(enter: str) -> None:
    """Print the commands to type next in a new project, beginning with the command `enter`."""
    if not lacks_lab():
        write("Now type, as root:", enter, "quorate doctor", "quorate test")
        return
    write("Now type:", enter, "quorate check examples/cluster-with-mistakes")
    if IN_CHECKOUT:
        write("The tests need the lab. To install it, type `make tools` in Quorate's checkout.")
    else:
        write("The tests need the lab. As root, `quorate test` installs it, and runs them.")


@app.command(name="test", context_settings={**LITERAL, "ignore_unknown_options": True})
def run_tests(words: Annotated[list[str] | None, _TESTS] = None) -> None:
    """Run suites of Quorate, or the tests of your project.

    Without a name, it runs the project's tests; `suites` names all of Quorate's. The options are
    those of pytest, and so is the exit status. `quorate test failover --help` lists them.
    """
    command = [sys.executable, "-m", "pytest", *launch(words or []).arguments]
    os.execv(command[0], command)
