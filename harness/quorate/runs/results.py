"""All results of several runs. None replaces another, so no failure is hidden."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from math import nan
from pathlib import Path

from quorate.judge.judgement import WORST as WORST, Judgement, Verdict
from quorate.runs.junit import Case, cases
from quorate.runs.night import night_of
from quorate.runs.run_folder import FACTS, read_values
from quorate.runs.store import NoVerdict, judged_tests, read_verdict, stored
from quorate.runs.test_file import folder_name


@dataclass(frozen=True)
class Result:
    """One result of a test."""

    run: str
    test: str
    folder: Path
    """Where its files are, if it has any."""
    judged: Judgement
    case: Case | None
    """None if pytest was killed before it wrote junit.xml."""
    ran_again: bool = False
    """Whether the test was invalid, and ran again in the same run or the same nightly run."""


def by_name(runs: Iterable[Path]) -> dict[str, Path]:
    """Return each of `runs` once, by its name, or by its path if two have the same name."""
    folders = list(dict.fromkeys(run.resolve() for run in runs))
    names = Counter(folder.name for folder in folders)
    return {run.name if names[run.name] == 1 else str(run): run for run in folders}


def results(runs: Mapping[str, Path]) -> list[Result]:
    """Return the results of all runs, those of a test together.

    Raises:
        InputError: a run's junit.xml is damaged.
    """
    of_all_runs = [
        result for run, folder in runs.items() for result in _results_of_run(run, folder)
    ]
    groups: dict[str, list[Result]] = {}
    for result in of_all_runs:
        groups.setdefault(folder_name(result.test), []).append(result)
    nights = {run: night.began for run, folder in runs.items() if (night := night_of(folder))}
    return [result for group in groups.values() for result in _mark_rerun_in_night(group, nights)]


def _mark_rerun_in_night(
    of_test: Sequence[Result], nights: Mapping[str, datetime]
) -> Iterator[Result]:
    """Yield the results `of_test`, and mark an invalid one that its night ran again later."""
    for result in of_test:
        runs_of_night = (
            other.run for other in of_test if nights.get(other.run) == nights.get(result.run)
        )
        goes_on = result.run in nights and result.run < max(runs_of_night)
        is_invalid = result.judged.verdict is Verdict.INVALID
        yield replace(result, ran_again=True) if goes_on and is_invalid else result


def worst(results: Iterable[Result]) -> dict[str, Verdict]:
    """Return the worst verdict of each test in any run.

    An invalid attempt does not count if the test ran again.
    """
    by_test: dict[str, Verdict] = {}
    for result in results:
        if result.ran_again:
            continue
        test = folder_name(result.test)
        by_test[test] = min(by_test.get(test, Verdict.PASS), result.judged.verdict, key=WORST.index)
    return by_test


def _results_of_run(run: str, folder: Path) -> Iterator[Result]:
    """Yield each result in the `folder` of the run named `run`, also the invalid attempts."""
    attempts: dict[str, list[Case]] = {}
    for case in cases(folder):
        attempts.setdefault(case.test, []).append(case)
    folders = judged_tests(folder)
    for test, judged in verdicts(folder).items():
        tries, test_folder = attempts.get(test, []), folders.get(test, folder / folder_name(test))
        for number, case in enumerate(tries[:-1], start=1):
            earlier = test_folder / f"invalid-{number}"
            yield Result(
                run, test, earlier, _verdict_of_attempt(earlier, case), case, ran_again=True
            )
        yield Result(run, test, test_folder, judged, tries[-1] if tries else None)


def _verdict_of_attempt(folder: Path, case: Case) -> Judgement:
    """Return the verdict of an invalid attempt, or pytest's result if it was never observed."""
    try:
        return read_verdict(folder)
    except NoVerdict:
        return case.result or Judgement(verdict=Verdict.INVALID)


def verdicts(run: Path) -> dict[str, Judgement]:
    """Return the verdicts of a run by test. A test that injects no fault has pytest's result."""
    results = {case.test: case.result for case in cases(run) if case.cluster_s is None}
    plain = {test: result for test, result in results.items() if result}
    return plain | _with_clock_rates(run, stored(run))


def skipped(runs: Iterable[Path]) -> dict[str, str]:
    """Return by test why `runs` skipped it, but not an invalid test that was to run again."""
    all_cases = (case for run in runs for case in cases(run))
    return {case.test: case.skipped for case in all_cases if case.skipped and not case.runs_again}


def _with_clock_rates(run: Path, verdicts: Mapping[str, Judgement]) -> dict[str, Judgement]:
    """Give old `verdicts` without a clock rate that of their `run`; NaN if it had several."""
    unstated = [test for test, judged in verdicts.items() if judged.clock_rate is None]
    text = read_values(run / FACTS).get("clock_rate") if unstated else None
    try:
        update = {"clock_rate": None if text is None else float(str(text))}
    except ValueError:
        update = {"clock_rate": nan}
    return {**verdicts, **{test: verdicts[test].model_copy(update=update) for test in unstated}}
