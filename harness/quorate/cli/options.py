"""Options and arguments of the commands."""

import os
from functools import partial
from pathlib import Path
from typing import Annotated, Literal
lazy import importlib.metadata

import typer

from quorate.cli.help import BY_HAND, GROUPS, App, Group
from quorate.errors import Exit, InputError
from quorate.files import Output
from quorate.outputs import PAGE
from quorate.paths import HOME, given_path, labs_of, reports_of
from quorate.project.launch import lab_defaults

LAB_DIR = labs_of(HOME)
REPORTS = Path(os.path.relpath(reports_of(Path.cwd())))
LATEST = REPORTS / "latest"
LITERAL = {"allow_interspersed_args": False}
"""Settings of a command that treats everything after its first argument as arguments, also words
that look like options."""


def output_file(option: str, kind: Output, text: str) -> Path:
    """Return the absolute path of the file that `option` names for an output of this `kind`.

    Raises:
        InputError: it is a folder or a file of the user's, or its folder is not there.
    """
    file = Path(text) if text.startswith("/dev/") else given_path(text)  # a pipe has no real path
    if file.is_dir():
        raise InputError(f"{option} {file}: is a folder; name a file")
    if not file.parent.is_dir():
        raise InputError(f"{option} {file}: there is no folder {file.parent}; make it first")
    kind.check(file)
    return file


_NAME = typer.Option("--lab", metavar="NAME", envvar="QUORATE_LAB", help="Name of the lab.")
_LAB_DIR = typer.Option(
    envvar="QUORATE_LAB_DIR",
    parser=given_path,
    metavar="FOLDER",
    show_default=".lab in the project",
    help="Folder of images, machines and checkpoints.",
)
_PLAN = typer.Option(
    envvar="QUORATE_PLAN",
    parser=given_path,
    metavar="FILE",
    show_default="that of the project, or the reference plan",
    help="Plan of the lab.",
)
_PROFILE = typer.Option(metavar="NAME", help="Overlay the plan with a profile: a name, or a file.")
_SET = typer.Option("--set", metavar="KEY=VALUE", help="Override one setting of the plan.")
_ACCEL = typer.Option(envvar="QUORATE_ACCEL", help="Acceleration of the nodes.")
_NODE = typer.Argument(help="A node of the plan.", show_default=False)
_COMMAND = typer.Argument(help="Command to run on the node. Default: a login shell.")
_DISCARD = typer.Option(
    "--discard",
    help="Delete the checkpoints too, and all copies of your own VM. The next start measures this "
    "machine and builds again.",
)
_MOMENT = typer.Argument(help="RUN/TEST, as printed by the run.", show_default=False)
_RUN = typer.Argument(help="Folder of a run.", show_default="reports/latest")
_RUNS = typer.Argument(metavar="RUN", help="Folders of runs.", show_default=False)
_PAGE = typer.Option(
    "--page",
    parser=partial(output_file, "--page", PAGE),
    metavar="FILE",
    help="HTML file to write.",
)
_BEFORE = typer.Argument(help="Folder of a run before the change.", show_default=False)
_AFTER = typer.Argument(help="Folder of a run after it.", show_default=False)
_SELECTION = typer.Argument(help="Tests and options, as for `test`.", show_default=False)
_JSON = typer.Option("--json", help="Print JSON, for scripts.")
_VERSION = typer.Option("--version", help="Print the version and exit.")
LabName = Annotated[str, _NAME]
LabDir = Annotated[Path, _LAB_DIR]
PlanFile = Annotated[Path, _PLAN]
Profiles = Annotated[list[str] | None, _PROFILE]
Overrides = Annotated[list[str] | None, _SET]
Accel = Annotated[Literal["auto", "kvm", "tcg"], _ACCEL]
Node = Annotated[str, _NODE]
Command = Annotated[list[str] | None, _COMMAND]
Discard = Annotated[bool, _DISCARD]
FrozenMoment = Annotated[str, _MOMENT]
Run = Annotated[Path, _RUN]
Runs = Annotated[list[Path], _RUNS]
Page = Annotated[Path | None, _PAGE]
Before = Annotated[Path, _BEFORE]
After = Annotated[Path, _AFTER]
Selection = Annotated[list[str] | None, _SELECTION]
Json = Annotated[bool, _JSON]
Version = Annotated[bool, _VERSION]


app = App(
    cls=Group,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
    pretty_exceptions_enable=False,
    rich_markup_mode=None,
)


@app.callback(invoke_without_command=True)
def quorate(context: typer.Context, version: Version = False) -> None:
    """Failover tests for small clusters with Pacemaker, DRBD and KVM.

    \b
    Where to begin:
      quorate collect root@node1 root@node2   # fetch your cluster's files
      quorate check cluster                   # will it fail over? Needs no lab
      quorate init my-cluster --from cluster  # a project that tests a copy of it in a lab

    `quorate COMMAND -h` has the options of a command, and an example.
    """
    if version:
        print(f"quorate {importlib.metadata.version('quorate-ha')}")
        raise typer.Exit
    if context.invoked_subcommand is None:
        typer.echo(context.get_help(), err=True)
        raise typer.Exit(Exit.USAGE)
    if context.invoked_subcommand in (*GROUPS[BY_HAND], "doctor", "list"):
        defaults = lab_defaults()
        of_fault = dict.fromkeys(("inject", "lift"), defaults)
        context.default_map = {context.invoked_subcommand: defaults | of_fault}


Accept = Annotated[
    list[str] | None,
    typer.Option(metavar="ROW", help="Accept a worse or unknown row by its name; can be repeated."),
]


def split_names(values: list[str] | None) -> list[str]:
    """Return the names of an option that can be repeated, and that takes commas."""
    return [name for names in values or () for name in names.replace(",", " ").split()]
