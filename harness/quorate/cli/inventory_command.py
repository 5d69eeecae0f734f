"""The command that writes the first inventory of an existing cluster."""

import shlex
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import app
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.existing.first_inventory import ask
from quorate.outputs import NEW_FILE

_NODE = typer.Argument(help="Any node, as HOST or USER@HOST. The user is root, or has sudo.")
_INTO = typer.Option(metavar="FILE", dir_okay=False, help="A new file.")
_CONFIG = typer.Option(metavar="FILE", exists=True, dir_okay=False, help="A file for `ssh -F`.")


@app.command(no_args_is_help=True)
def inventory(
    node: Annotated[str, _NODE],
    into: Annotated[Path, _INTO] = Path("site-inventory.yml"),
    ssh_config: Annotated[Path | None, _CONFIG] = None,
) -> None:
    """Write the inventory with which your running cluster is tested.

    It reads the nodes, the services and their addresses from one node. It allows no fault.
    """
    if not NEW_FILE.may_replace(into):
        raise InputError(f"{into}: exists; remove it, or name another file with --into")
    text = ask(node, ssh_config)
    NEW_FILE.write(into, text)
    write(f"{into}:", *text.splitlines())
    write(f"Check it, then type: quorate test smoke --inventory {shlex.quote(str(into))}")
