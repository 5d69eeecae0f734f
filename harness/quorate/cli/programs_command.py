"""`quorate programs`: the programs for the nodes of a user's own cluster."""

from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import app
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.files import Output
from quorate.outputs import NODE_COMMAND, NODE_MODULE
from quorate.programs import COMMANDS, node_files

_FOLDER = typer.Argument(help="For example /usr/local/sbin on a node. It is made if it is missing.")


@app.command(no_args_is_help=True)
def programs(folder: Annotated[str, _FOLDER]) -> None:
    """Write quorate-safe, quorate-migrate and quorate-disk, for the nodes.

    quorate-safe says whether a step of the runbook is safe. The other two bring a VM into the
    cluster. Copy all that is written to /usr/local/sbin on each node; it needs Python 3 there, and
    no Quorate. The files of an earlier release are replaced.
    """
    if not folder or Path(folder).is_file():
        raise InputError(f"'{folder}' is no folder; name one, for example /usr/local/sbin")
    write_programs(Path(folder))
    write("\n".join(str(Path(folder, name)) for name in (*COMMANDS, "quorate_migrate")))


def write_programs(folder: Path) -> None:
    """Write each file that a node needs into `folder`.

    Raises:
        InputError: a file of the user's has one of their names. Nothing is written then.
    """
    files = node_files()
    for name in files:
        _kind_of(name).check(folder / name)
    for name, content in files.items():
        file = folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        _kind_of(name).write(file, content)
        file.chmod(0o755 if name in COMMANDS else 0o644)


def _kind_of(name: str) -> Output:
    """Return the kind of output that the node's file `name` is: a module or a command."""
    return NODE_MODULE if name.endswith(".py") else NODE_COMMAND
