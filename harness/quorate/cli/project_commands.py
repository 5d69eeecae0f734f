"""Commands that need no checkout: start a project, and run tests."""

import os
import shlex
import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import LITERAL, app, split_names
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.outputs import NEW_FILE
from quorate.paths import FIXTURES, IN_CHECKOUT, INI, PACKAGE, lacks_lab, project_at
from quorate.project.folder import CLUSTER, TWIN, shipped_suites
from quorate.project.launch import launch
from quorate.project.upgrade import upgrade_files
lazy from quorate.site.check.unused_risks import misspelt_risks
lazy from quorate.site.twin import project as twin_project

EXAMPLES = PACKAGE / "examples"
"""In a checkout, it is a link to `examples/`."""
TEMPLATES = EXAMPLES / "project"
PLAN, OWN_TEST = "plan.yml", "test_my_cluster.py"
PURPOSES = {
    CLUSTER: "a copy of your cluster's files, with passwords and comments masked",
    TWIN: "your cluster as the lab builds it; twin/README says what differs",
    PLAN: "the cluster that the lab builds: Quorate's reference, with your settings",
    INI: "says which cluster the tests, the gate and the nightly run use",
    OWN_TEST: "a first test of your own",
    "examples": "sample clusters, changes, and recipes for CI servers",
}
IGNORED = "/.lab/\n/reports/\n/results/\n__pycache__/\n"
NO_EXAMPLES = {"project", "__pycache__"}
SCHEMA, SHIPPED_SCHEMA = "plan.schema.json", FIXTURES / "lab.schema.json"
_UPGRADE = typer.Option(
    "--upgrade", help="Renew the examples and the schema of a project, and keep the former ones."
)
_FROM = typer.Option(
    "--from",
    metavar="PATH",
    help="Your cluster's files, as for `quorate check`; can be repeated. The project gets a copy "
    "without their secrets.",
)
_GUEST = typer.Option(
    metavar="NAME", help="With --from, a VM that the twin boots; can be repeated. Default: all."
)
_FOLDER = typer.Argument(file_okay=False, help="Folder of the project.")
_TESTS = typer.Argument(
    metavar="TESTS", help=f"Files or folders of your own, or suites: {', '.join(shipped_suites())}."
)


@app.command()
def init(
    folder: Annotated[Path, _FOLDER] = Path(),
    paths: Annotated[list[Path] | None, _FROM] = None,
    guest: Annotated[list[str] | None, _GUEST] = None,
    upgrade: Annotated[bool, _UPGRADE] = False,
) -> None:
    """Write a project: a folder with a cluster to test, a test of your own, and examples.

    With --from, the project tests a twin of your cluster, which is its copy in the lab. Without it,
    it tests Quorate's reference cluster. It overwrites no file. After you have installed a newer
    Quorate, use --upgrade in your project.
    """
    if guest and not paths:
        raise InputError("--guest chooses the VMs of a twin; add --from FILES")
    if upgrade and paths:
        raise InputError("--from is for a new project, and --upgrade for an old one; give only one")
    if upgrade:
        _upgrade_project(folder)
    elif paths:
        _start_project_of_cluster(folder, paths, split_names(guest))
    else:
        _start_reference_project(folder)


def _start_reference_project(folder: Path) -> None:
    """Write a project that tests the reference cluster into `folder`, and say what to type."""
    names = [PLAN, INI, OWN_TEST, "examples"]
    upgrade = shlex.join(("quorate", "init", "--upgrade", str(folder)))
    _refuse_taken(folder, names, f"renew this project's examples and schema with `{upgrade}`")
    with _removed_on_failure(folder, names):
        NEW_FILE.write(folder / PLAN, (TEMPLATES / PLAN).read_bytes())
        _write_common_files(folder, (TEMPLATES / INI).read_text())
    _print_contents(folder, names)
    _print_next_steps(folder, "quorate test", "examples/cluster-with-mistakes")


def _start_project_of_cluster(folder: Path, paths: list[Path], guests: list[str]) -> None:
    """Write a project that tests the twin of the cluster in `paths`, and say what to type."""
    names = [TWIN, INI, OWN_TEST, "examples"]
    if not twin_project.is_in_place(paths, folder):
        names.insert(0, CLUSTER)
    _refuse_taken(folder, names, "make a twin in this project with `quorate twin`")
    cluster = twin_project.ProjectCluster.read(paths, guests, folder)
    with _removed_on_failure(folder, names):
        cluster.write()
        _write_common_files(folder, _ini_of_twin(guests))
    _print_contents(folder, names)
    for line in (*misspelt_risks(cluster.twin.risks), *cluster.twin.failures):
        write(line)
    _print_next_steps(folder, "quorate test failover -m quick", CLUSTER)


def _ini_of_twin(guests: list[str]) -> str:
    """Return the pytest.ini of a project that tests its twin, which boots `guests` or all VMs."""
    text = (TEMPLATES / "twin.ini").read_text()
    if guests:
        text += f"# The VMs that the twin boots.\nquorate_guests = {shlex.join(guests)}\n"
    return text


def _refuse_taken(folder: Path, names: list[str], in_project: str) -> None:
    """Raise InputError if `folder` has one of `names`. `in_project` is a project's way out."""
    for name in names:
        if os.path.lexists(folder / name):
            way_out = "name a new folder"
            if _is_project(folder):
                way_out += f", or {in_project}"
            raise InputError(f"{folder / name}: is there already; {way_out}")


@contextmanager
def _removed_on_failure(folder: Path, names: list[str]) -> Iterator[None]:
    """Make `folder`, and remove `names` from it if the block fails or is interrupted.

    Half a project would be in the way of the next call.
    """
    folder.mkdir(parents=True, exist_ok=True)
    try:
        yield
    except BaseException:
        for name in names:
            if (folder / name).is_dir():
                shutil.rmtree(folder / name, ignore_errors=True)
            else:
                (folder / name).unlink(missing_ok=True)
        raise


def _examples() -> dict[str, Path]:
    """Return the shipped examples, by their names in a project."""
    names = sorted(file.relative_to(EXAMPLES) for file in EXAMPLES.rglob("*") if file.is_file())
    return {
        f"examples/{name}": EXAMPLES / name for name in names if NO_EXAMPLES.isdisjoint(name.parts)
    }


def _write_common_files(folder: Path, ini: str) -> None:
    """Write what each project has into `folder`. The text `ini` of its pytest.ini comes last."""
    for name, file in (_examples() | {OWN_TEST: TEMPLATES / OWN_TEST}).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        NEW_FILE.write(folder / name, file.read_bytes())
        shutil.copymode(file, folder / name)
    for name, text in {".gitignore": IGNORED, SCHEMA: SHIPPED_SCHEMA.read_text()}.items():
        if not os.path.lexists(folder / name):
            NEW_FILE.write(folder / name, text)
    NEW_FILE.write(folder / INI, ini)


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
        write("If you had edited or installed one of them, do so again. To compare, type:", how)
    write("The examples and the schema are those of this version.")
    write("A twin from an earlier version still works; `quorate twin` renews it.")


def _print_contents(folder: Path, names: list[str]) -> None:
    """Print the `names` in the new project `folder`, each with its purpose."""
    width = max(map(len, names))
    write(
        f"A new project is in {folder}:", *(f"{name:{width}}  {PURPOSES[name]}" for name in names)
    )


def _print_next_steps(folder: Path, test: str, cluster: str) -> None:
    """Print what to type in the new project `folder`: `test`, or without a lab, a check."""
    enter = [] if folder == Path() else [f"cd {shlex.quote(str(folder))}"]
    if not lacks_lab():
        write("Now type, as root:", *enter, "quorate doctor", test)
        return
    write("Now type:", *enter, f"quorate check {cluster}")
    if IN_CHECKOUT:
        write("The tests need the lab. To install it, type `make tools` in Quorate's checkout.")
    else:
        write(f"The tests need the lab. As root, `{test}` installs it, and runs them.")


@app.command(name="test", context_settings={**LITERAL, "ignore_unknown_options": True})
def run_tests(words: Annotated[list[str] | None, _TESTS] = None) -> None:
    """Run suites of Quorate, or the tests of your project.

    Without a name, it runs the project's tests; `suites` names all of Quorate's. The options are
    those of pytest, and so is the exit status. `quorate test failover --help` lists them.
    """
    command = [sys.executable, "-m", "pytest", *launch(words or []).arguments]
    os.execv(command[0], command)
