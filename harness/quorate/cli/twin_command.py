"""The command that makes a plan from the files of a user's cluster."""

import os
import shlex
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import app, split_names
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.paths import CHECKOUT, project_at
from quorate.plan.twin import PLAN, plan_file
from quorate.project.keys import keys_of
from quorate.project.options import options_of
from quorate.site.check.unused_risks import misspelt_risks
from quorate.site.twin import folder, make, own_vm
from quorate.site.twin.project import files_of_one_cluster

_PATHS = typer.Argument(metavar="PATH", help="Files, folders or archives, as for `quorate check`.")
_INTO = typer.Option(metavar="FOLDER", file_okay=False, help="A new folder, or that of a twin.")
_GUEST = typer.Option(
    metavar="NAME", help="A VM or service that the twin boots; can be repeated. Default: all."
)


@app.command(no_args_is_help=True)
def twin(
    paths: Annotated[list[Path], _PATHS],
    into: Annotated[Path, _INTO] = Path("twin"),
    guest: Annotated[list[str] | None, _GUEST] = None,
) -> None:
    """Make a plan for a copy of your cluster in the lab.

    It says what is your own, what is replaced and what is left out. It copies no secret, and starts
    no machine. Tests then take --plan FOLDER.
    """
    for path in paths:
        if into.resolve().is_relative_to(path.resolve()):
            why = f"it would be read as a part of {path}"
            raise InputError(f"--into {into}: {why}; name a folder outside of that")
    folder.check_place(into)
    files = files_of_one_cluster(paths)
    project = project_at(Path.cwd())
    plan = options_of(project).file("plan") if project else None
    is_tested = bool(plan and plan_file(plan).resolve() == (into / PLAN).resolve())
    wanted = split_names(guest) or (keys_of(project).guests if is_tested else [])
    new_twin = make.make(files, wanted, own_vm.split_off_own_vms(into / PLAN)[1])
    kept = folder.write(new_twin, into)
    write(folder.summary(new_twin))
    for line in misspelt_risks(new_twin.risks):
        write(line)
    for name in kept:
        write(f"Your {into / name} is kept. The derived limits are in {name}.new.")
    if project and project != CHECKOUT and not is_tested:
        option = shlex.quote(f"--quorate-plan={os.path.relpath(into, project)}")
        write(f"To test this twin without --plan, write {option} into addopts of pytest.ini.")
    plan_option = "" if is_tested else f" --plan {shlex.quote(str(into))}"
    write(f"Now type: quorate test failover -m quick{plan_option}")
    for failure in new_twin.failures:
        write(failure)
