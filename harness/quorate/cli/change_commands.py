"""The command that compares the runs before and after a change of the cluster."""

from pathlib import Path

import typer

from quorate.cli.options import Accept, After, Before, Json, Page, app, split_names
from quorate.cli.output import print_json, write
from quorate.compare import page as page_of
from quorate.compare.answer import how_to_accept, idle_acceptances, open_rows
from quorate.compare.comparison import compare
from quorate.errors import InputError
from quorate.risks.risk import Risk
from quorate.runs.results import verdicts
from quorate.runs.rows import accepted_risks, answer
from quorate.runs.run_folder import advice, check_run


@app.command(name="compare")
def compare_runs(
    before: Before, after: After, page: Page = None, as_json: Json = False, accept: Accept = None
) -> None:
    """Compare two stored runs: before a change, and after it.

    Exits with 1 if a promise is broken newly or further, or if most repeats meet a new limit or
    log a new error. Exits with 10 if a difference is close, or if a test has no valid runs at one
    clock rate on both sides. For the run of a gate, its check counts too.
    """
    for run in (before, after):
        check_run(run)
    for run in (before, after):
        if not verdicts(run):
            raise InputError(f"{run}: no verdict in it; {advice(run)}")
    stored = page_of.stored_rows(after)
    comparison = compare([(before, after)], once=bool(stored))
    tests = {outcome.test for outcome in comparison.outcomes}
    signed = (row for row in stored if row.accepted_by and row.test)
    risks = [Risk(rule=row.name, reason=row.reason, by=row.accepted_by) for row in signed]
    given = accepted_risks(split_names(accept), Path.cwd())
    comparison = comparison.with_rows(
        (row for row in stored if row.test not in tests), risks + given
    )
    if as_json:
        print_json(page_of.as_json(comparison))
    else:
        page_of.show(comparison)
        remarks = idle_acceptances(comparison.rows, given)
        for line in (*open_rows(comparison.rows), *remarks, *how_to_accept(comparison.rows)):
            write(line)
    if page:
        page_of.write(comparison, page_of.Runs([before], [after]), page)
    raise typer.Exit(answer(comparison.rows))
