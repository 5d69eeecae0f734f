"""`quorate accept`: the failures of runs become accepted risks, and the runs the new baseline."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from math import ceil
from pathlib import Path

from quorate.errors import InputError
from quorate.judge.accepted import bounded_value
from quorate.judge.judgement import Breach, Judgement, Verdict
from quorate.night.history import SLOWER
from quorate.night.points import lasting_harm
from quorate.paths import project_at
from quorate.risks.file import NAME, append_risks
from quorate.risks.risk import Risk, greatest_value
from quorate.runs import night as nights
from quorate.runs.results import verdicts
from quorate.runs.rows import Row, Standing
from quorate.runs.store import judged_anew, judged_tests

FORMAT_WITH_DETAILS = 11
"""A verdict of an earlier format does not tell one wait, log line or state from another."""
COUNTED_FAULTS = ("I6", "I9.more")
"""The rules whose value counts fencings or further alarms. One more of those is no noise."""


def accept_runs(runs: Sequence[Path], terms: Risk) -> dict[Path, list[Risk]]:
    """Accept `runs` with the reason, the person and the last day of `terms`.

    Returns the entries for each file of accepted risks.

    Raises:
        InputError: a failure cannot be accepted, or has no reason. Nothing is written then.
        LabError: a file cannot be written.
    """
    failures = {run: _failed_tests(run) for run in runs}
    for run, failed in failures.items():
        _check_acceptable(run, failed, terms)

    risks_by_file: dict[Path, list[Risk]] = {}
    tests_with_risks: dict[Path, list[str]] = {run: [] for run in runs}
    for run, failed in failures.items():
        file = _file_of_risks(run)
        for test, judged in failed.items():
            if risks := _entries_for(judged, terms):
                risks_by_file.setdefault(file, []).extend(risks)
                tests_with_risks[run].append(test)

    for file, risks in risks_by_file.items():
        append_risks(file, risks)
    for run, tests in tests_with_risks.items():
        mark = nights.Accepted(by=terms.by, reason=terms.reason, until=terms.until, as_risks=tests)
        nights.accept(run, mark)
    return {file: list(dict.fromkeys(risks)) for file, risks in risks_by_file.items()}


def _file_of_risks(run: Path) -> Path:
    """Return the file of the project of `run`, or else the one beside its reports/."""
    folder = project_at(run.resolve()) or run.resolve().parent.parent
    return folder / NAME


def _failed_tests(run: Path) -> dict[str, Judgement]:
    """Return the failures of `run` by test. One of an earlier release is judged again."""
    stored = verdicts(run)
    failed = {test: judged for test, judged in stored.items() if judged.verdict is Verdict.FAIL}
    for test, folder in judged_tests(run).items():
        if test in failed and failed[test].format < FORMAT_WITH_DETAILS:
            anew = judged_anew(folder)
            if anew.verdict is Verdict.FAIL:
                failed[test] = anew
    return failed


def _check_acceptable(run: Path, failed: Mapping[str, Judgement], terms: Risk) -> None:
    """Refuse `run` if it shows what nobody can accept, or if it fails and `terms` has no reason."""
    harms = {test: lasting_harm(judged) for test, judged in failed.items()}
    if night := nights.night_of(run):
        harms |= {row.name: row.harm for row in night.rows if _fails_without_test(row)}
    for name, harm in harms.items():
        if harm:
            raise InputError(f"{run}: {name} shows {harm}, which nobody can accept; fix that")
    if harms and not terms.reason.strip():
        raise InputError(f"{run}: {next(iter(harms))} has failed; add --reason 'why you accept it'")


def _fails_without_test(row: Row) -> bool:
    """Return whether `row` is open and worse, and comes from the check instead of a test."""
    return row.is_open and row.standing is Standing.WORSE and not row.test


def _entries_for(judged: Judgement, terms: Risk) -> list[Risk]:
    """Return an entry for each failure in `judged`, or none if one could not name its failure.

    A test without entries stays FAIL, and later nights hold it against this very result.
    """
    failures = [breach for breach in judged.breaches if breach.verdict is Verdict.FAIL]
    if judged.format < FORMAT_WITH_DETAILS or not all(breach.subject for breach in failures):
        return []
    breaches_by_entry: dict[Risk, list[Breach]] = {}
    for breach in failures:
        entry = replace(terms, rule=breach.rule, subject=breach.subject, finding=breach.detail)
        breaches_by_entry.setdefault(entry, []).append(breach)
    return [replace(entry, bound=_bound_for(alike)) for entry, alike in breaches_by_entry.items()]


def _bound_for(breaches: Sequence[Breach]) -> int | None:
    """Return the bound that lets the value of `breaches` vary, but not grow."""
    value = greatest_value(bounded_value(breach.finding) for breach in breaches)
    if value is None:
        return None
    if breaches[0].finding.is_of(*COUNTED_FAULTS):
        return ceil(value)
    return ceil(SLOWER * value)
