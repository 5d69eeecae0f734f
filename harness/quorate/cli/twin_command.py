"""The command that makes a plan from the files of a user's cluster."""

import shlex
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import app
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.plan.twin import PLAN
from quorate.site.check.check import clusters
from quorate.site.check.unused_risks import misspelt_risks
from quorate.site.twin import folder, make, own_vm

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
    files, *others = clusters(paths)
    if others:
        raise InputError(f"{files.name} and {others[0].name} are two clusters; name one")
    wanted = [name for names in guest or () for name in names.split(",")]
    new_twin = make.make(files, wanted, own_vm.split_off_own_vms(into / PLAN)[1])
    kept = folder.write(new_twin, into)
    write(folder.summary(new_twin))
    for line in misspelt_risks(new_twin.risks):
        write(line)
    for name in kept:
        write(f"Your {into / name} is kept. The derived limits are in {name}.new.")
    write(f"Now type: quorate test failover -m quick --plan {shlex.quote(str(into))}")
    for failure in new_twin.failures:
        write(failure)
