"""`quorate accept`: the failures of runs become accepted risks, and the runs the new baseline."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import ceil
from pathlib import Path

from quorate.errors import InputError
from quorate.judge.judgement import Judgement, Verdict
from quorate.night.history import SLOWER, lasting_harm
from quorate.paths import project_at
from quorate.risks.file import NAME, append_risks
from quorate.risks.risk import Risk
from quorate.runs import night as nights
from quorate.runs.results import verdicts
from quorate.runs.rows import Row, Standing
from quorate.runs.store import judged_anew, judged_tests


def accept_runs(runs: Sequence[Path], terms: Risk) -> dict[Path, list[Risk]]:
    """Accept `runs` with the reason, the person and the last day of `terms`.

    Returns the entries for each file of accepted risks.

    Raises:
        InputError: a failure cannot be accepted, or has no reason. Nothing is written then.
        LabError: a file cannot be written.
    """
    failures = {run: _failures(run) for run in runs}
    for run, failed in failures.items():
        _check(run, failed, terms)
    written: dict[Path, list[Risk]] = {}
    for run, failed in failures.items():
        found = {test: [*_risks(judged, terms)] for test, judged in failed.items()}
        if risks := [risk for own in found.values() for risk in own]:
            file = (project_at(run.resolve()) or run.resolve().parent.parent) / NAME
            append_risks(file, risks)
            written.setdefault(file, []).extend(dict.fromkeys(risks))
        accepted = nights.Accepted(by=terms.by, reason=terms.reason, until=terms.until)
        accepted.as_risks = [test for test in found if found[test]]
        nights.accept(run, accepted)
    return written


def _failures(run: Path) -> dict[str, Judgement]:
    """A verdict of an earlier release names no causes, so its record is judged again."""
    found = {test: one for test, one in verdicts(run).items() if one.verdict is Verdict.FAIL}
    for test, folder in judged_tests(run).items():
        is_old = test in found and not found[test].breaches
        if is_old and (anew := judged_anew(folder)).verdict is Verdict.FAIL:
            found[test] = anew
    return found


def _check(run: Path, failed: dict[str, Judgement], terms: Risk) -> None:
    night = nights.night_of(run)
    rows = [row for row in (night.rows if night else ()) if _is_wrong(row)]
    harms = {test: lasting_harm(judged) for test, judged in failed.items()}
    harms |= {row.name: row.harm for row in rows}
    for name in filter(harms.get, harms):
        raise InputError(f"{run}: {name} shows {harms[name]}, which nobody can accept; fix that")
    if harms and not terms.reason.strip():
        raise InputError(f"{run}: {next(iter(harms))} has failed; add --reason 'why you accept it'")


def _is_wrong(row: Row) -> bool:
    return row.is_open and row.standing is Standing.WORSE and not row.test


def _risks(judged: Judgement, terms: Risk) -> Iterator[Risk]:
    """Yield an entry for each rule and subject. Its bound lets a time vary, but not grow."""
    values: dict[tuple[str, str], list[float | None]] = {}
    for breach in (one for one in judged.breaches if one.verdict is Verdict.FAIL):
        values.setdefault((breach.rule, breach.subject), []).append(breach.finding.value)
    if all(subject for _, subject in values):  # without one, an entry would cover each VM and test
        for (rule, subject), own in values.items():
            bound = None if None in own else ceil(SLOWER * max(value or 0 for value in own))
            yield replace(terms, rule=rule, subject=subject, bound=bound)
