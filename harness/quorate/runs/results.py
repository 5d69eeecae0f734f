"""All results of several runs. None replaces another, so no failure is hidden."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path

from quorate.judge.judgement import Judgement, Verdict
from quorate.runs.comparison import verdicts
from quorate.runs.junit import Case, cases
from quorate.runs.night import night_of
from quorate.runs.store import NoVerdict, judged_tests, read_verdict
from quorate.runs.test_file import folder_name

WORST = (Verdict.FAIL, Verdict.INVALID, Verdict.PASS)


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
    """Return each run once, by its name, or by its path if two have the same name."""
    folders = list(dict.fromkeys(run.resolve() for run in runs))
    names = Counter(folder.name for folder in folders)
    return {run.name if names[run.name] == 1 else str(run): run for run in folders}


def results(runs: Mapping[str, Path]) -> list[Result]:
    """Return the results of all runs, those of a test together.

    Raises:
        InputError: a run's junit.xml is damaged.
    """
    found = [result for run, folder in runs.items() for result in _results(run, folder)]
    groups: dict[str, list[Result]] = {}
    for result in found:
        groups.setdefault(folder_name(result.test), []).append(result)
    nights = {run: night.began for run, folder in runs.items() if (night := night_of(folder))}
    return [result for group in groups.values() for result in _continued(group, nights)]


def _continued(of_test: Sequence[Result], nights: Mapping[str, datetime]) -> Iterator[Result]:
    """A nightly run that continues after an interrupt runs its invalid tests again."""
    for result in of_test:
        parts = (one.run for one in of_test if nights.get(one.run) == nights.get(result.run))
        goes_on = result.run in nights and result.run < max(parts)
        is_invalid = result.judged.verdict is Verdict.INVALID
        yield replace(result, ran_again=True) if goes_on and is_invalid else result


def worst(results: Iterable[Result]) -> dict[str, Verdict]:
    """Return the worst verdict of each test in any run.

    An invalid attempt does not count if the test ran again.
    """
    found: dict[str, Verdict] = {}
    for result in (result for result in results if not result.ran_again):
        test = folder_name(result.test)
        found[test] = min(found.get(test, Verdict.PASS), result.judged.verdict, key=WORST.index)
    return found


def _results(run: str, folder: Path) -> Iterator[Result]:
    attempts: dict[str, list[Case]] = {}
    for case in cases(folder):
        attempts.setdefault(case.test, []).append(case)
    folders = judged_tests(folder)
    for test, judged in verdicts(folder).items():
        tries, own = attempts.get(test, []), folders.get(test, folder / folder_name(test))
        for number, case in enumerate(tries[:-1], start=1):
            earlier = own / f"invalid-{number}"
            yield Result(run, test, earlier, _attempt(earlier, case), case, ran_again=True)
        yield Result(run, test, own, judged, tries[-1] if tries else None)


def _attempt(folder: Path, case: Case) -> Judgement:
    """Return the verdict of an invalid attempt, or pytest's result if it was never observed."""
    try:
        return read_verdict(folder)
    except NoVerdict:
        return case.result or Judgement(verdict=Verdict.INVALID)
