"""The command that tells whether a change may go live."""

import os
from pathlib import Path
from typing import Annotated

import typer

from quorate.cli.options import Accept, Selection, app, split_names
from quorate.cli.output import write
from quorate.gate.request import BLIND_MINUTES, MINUTES, ROUNDS, Request
from quorate.paths import project_at
from quorate.plan.twin import PLAN
from quorate.project.keys import keys_of
lazy from quorate.compare import page
lazy from quorate.gate.gate import run
lazy from quorate.runs.pytest_process import Ended

_CHANGE = typer.Argument(
    help="KEY=VALUE of the plan, a change's file, your cluster's files after the change, or a "
    "script of pcs or crm commands.",
    show_default=False,
)
_AGAINST = typer.Option(
    metavar="OLD",
    show_default="quorate_files of the project",
    help="The files of your cluster before the change, as for `quorate check`.",
)
_PLAN = typer.Option(metavar="FILE", help="A plan or a twin's folder, instead of the project's.")
_GUEST = typer.Option(
    metavar="NAME",
    show_default="those that the change concerns, and one on each node",
    help="A VM of either side that your cluster's twin boots; can be repeated.",
)
_MINUTES = typer.Option(
    min=1,
    max=9999,
    show_default=f"{MINUTES}; {BLIND_MINUTES} for a script or a package, whose effect is unknown; "
    "or what the necessary tests take",
    help="The time of the whole command, with its builds. The worst finding is tested first.",
)
_ROUNDS = typer.Option(
    min=1,
    max=99,
    show_default=f"{ROUNDS} for named tests",
    help="Run each test anew, so often on each side.",
)
_ANYWAY = typer.Option("--test-anyway", help="Run all tests, even after the change has failed.")
_ANEW = typer.Option("--anew", help="Run each test, also if the last week has a result of it.")


@app.command(no_args_is_help=True, context_settings={"ignore_unknown_options": True})
def gate(
    change: Annotated[str, _CHANGE],
    selection: Selection = None,
    against: Annotated[list[Path] | None, _AGAINST] = None,
    plan: Annotated[str | None, _PLAN] = None,
    guest: Annotated[list[str] | None, _GUEST] = None,
    minutes: Annotated[int | None, _MINUTES] = None,
    repeat: Annotated[int | None, _ROUNDS] = None,
    accept: Accept = None,
    anyway: Annotated[bool, _ANYWAY] = False,
    anew: Annotated[bool, _ANEW] = False,
) -> None:
    """Check a change, and test it in the lab, before it goes live.

    It chooses the tests, and --collect-only says which and why. Tests that you name replace that
    choice, and run on both sides in turn. Only tests without a stored result run, so the same
    command goes on after an interrupt. -n sets the number of labs, and -v prints the whole check
    and all tables. Exits with 1 if something is worse, and otherwise with 10 if it is unknown.
    """
    plan_option = [f"--quorate-plan={plan}"] if plan else []
    request = Request(
        change,
        selection=[*plan_option, *(selection or ())],
        against=against or _files_of_project(change, plan, guest),
        guests=split_names(guest),
        minutes=minutes,
        repeat=repeat,
        accepts=split_names(accept),
        runs_all=anyway,
        anew=anew,
    )
    try:
        answer = run(request, say=write)
    except Ended as ended:
        print(ended.unprinted, end="")
        raise typer.Exit(ended.status) from None
    if request.is_verbose and answer.is_final:
        page.show(answer.comparison)
    for line in answer.last_screen():
        write(line)
    raise typer.Exit(answer.status)


def _files_of_project(change: str, plan: str | None, guests: list[str] | None) -> list[Path]:
    """Return the cluster's files that pytest.ini names, if `change` or `guests` need them.

    A setting, a change's file and another twin apply to the project's twin as it is.
    """
    project = project_at(Path.cwd())
    is_of_plan = change.endswith((".yml", ".yaml")) or os.path.exists(Path(change, PLAN))  # noqa: PTH110
    is_of_files = os.path.lexists(change) and not is_of_plan
    if not project or plan or not (is_of_files or guests):
        return []
    return [Path(os.path.relpath(project / name)) for name in keys_of(project).files]
