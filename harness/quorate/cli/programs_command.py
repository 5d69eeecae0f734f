"""`quorate programs`: the programs for the nodes of a user's own cluster."""

from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import app
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.files import write_bytes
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
    """Write each file that a node needs into a folder."""
    for name, content in node_files().items():
        file = folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        write_bytes(file, content)
        file.chmod(0o755 if name in COMMANDS else 0o644)
