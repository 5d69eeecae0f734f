"""The command that looks for failures with random schedules of faults."""

from typing import Annotated

import typer

from quorate.cli.options import app
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.project.launch import launch
from quorate.runs.pytest_process import Ended
lazy from quorate.exploration import FOR_SUITES, Exploration, new_seed
lazy from quorate.pytest_plugin.options import OPTIONS

_MINUTES = typer.Option(min=1, max=7 * 24 * 60, help="Begin no schedule after this time.")
_SEED = typer.Option(min=0, show_default="a new one", help="Makes the same choices again.")


@app.command(context_settings={"allow_extra_args": True, "ignore_unknown_options": True})
def explore(
    context: typer.Context,
    minutes: Annotated[int, _MINUTES] = 60,
    seed: Annotated[int | None, _SEED] = None,
) -> None:
    """Run random schedules of faults, and write each failure as a short test.

    --plan, --profile, --set, --change and --lab are those of `quorate test`. The same command
    continues after an interrupt. Exits with 1 if a schedule failed, else with 10 if one was
    invalid.
    """
    way_out = "explore makes its own tests; leave it out"
    for word in context.args:
        name = word.partition("=")[0][2:].removeprefix("quorate-")
        if word.startswith("-") and (name not in OPTIONS or name in FOR_SUITES):
            raise InputError(f"{word}: {way_out}")
    try:
        exploration = Exploration(launch(context.args), say=write)
    except Ended as ended:
        raise typer.Exit(ended.status) from None
    if tests := exploration.config.option.file_or_dir:
        raise InputError(f"{tests[0]}: {way_out}")
    status, summary = exploration.run(new_seed() if seed is None else seed, 60 * minutes)
    write("\n".join(summary))
    raise typer.Exit(status)
