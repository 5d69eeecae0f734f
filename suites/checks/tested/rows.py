"""The file results.csv: the latest result of each test on each design, taken from stored runs."""

import csv
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from quorate.errors import InputError
from quorate.plan.plan import Plan
from quorate.report.entry import longest_outages
from quorate.runs.junit import NOT_RUN, cases
from quorate.runs.result_store import results_of
from quorate.runs.run_folder import FACTS, PLAN, check_run, read_values, unfinished

from suites.checks.tested.designs import Design, features_of

FILE = Path(__file__).with_name("results.csv")
SKIPPED = "skipped"


class Row(NamedTuple):
    """One result, as the text of its columns."""

    design: str
    test: str
    verdict: str
    outage_s: str = ""
    limit_s: str = ""
    acceleration: str = ""
    commit: str = ""
    reason: str = ""
    """Why a skipped test does not apply."""

    @property
    def function(self) -> str:
        """The test's id without its parameters."""
        return self.test.partition("[")[0]


def read(file: Path = FILE) -> list[Row]:
    """Return the rows of `file`."""
    with file.open(encoding="utf-8", newline="") as lines:
        return [Row(**columns) for columns in csv.DictReader(lines)]


def write(rows: Iterable[Row], file: Path = FILE) -> None:
    """Write `rows` in order. Of several for one test on one design, the last one stays.

    A failure stays until another commit has run the test, so that a repeat cannot hide a race.
    """
    latest: dict[tuple[str, str], Row] = {}
    for row in rows:
        earlier = latest.get((row.design, row.test))
        if not (earlier and earlier.verdict == "FAIL" and earlier.commit == row.commit):
            latest[row.design, row.test] = row
    with file.open("w", encoding="utf-8", newline="") as lines:
        csv.writer(lines, lineterminator="\n").writerows([Row._fields, *sorted(latest.values())])


def rows_of_run(run: Path, design: Design, commit: str) -> Iterator[Row]:
    """Yield a row for each shipped test that `run` has judged, or skipped as not applicable.

    Raises:
        InputError: `run` is no run, or has tested another cluster than `design`.
    """
    check_run(run)
    _check_design(run, design)
    facts = read_values(run / FACTS)
    blank = Row(design.name, "", "", acceleration=facts.get("profile", ""), commit=commit)
    results = [result for result in results_of(run) if result.test.startswith("suites/")]
    for result in results:
        was_cut_off = result.test in unfinished(facts) and not result.is_valid
        if was_cut_off or not result.judged:
            continue
        row = blank._replace(test=result.test, verdict=result.judged.verdict.upper())
        if outage := max(longest_outages(result.judged), default=None):
            limit_s = f"{outage.limit_s:g}" if outage.limit_s else ""
            row = row._replace(outage_s=outage.length, limit_s=limit_s)
        yield row
    if not all(result.is_valid for result in results):
        return  # a broken lab skips all later tests, whether they apply or not
    for case in cases(run):
        was_reached = not case.skipped.lower().startswith(NOT_RUN)
        if case.skipped and was_reached and case.test.startswith("suites/"):
            yield blank._replace(test=case.test, verdict=SKIPPED, reason=case.skipped)


def _check_design(run: Path, design: Design) -> None:
    """Refuse a `run` whose cluster is not `design`, so that no result gets a wrong label."""
    if not (run / PLAN).exists():
        raise InputError(f"{run}: has no {PLAN}; name a run that has tested a lab")
    plan = Plan.model_validate(read_values(run / PLAN))
    if design.topology is None:
        is_that_design = bool(plan.twin)
    else:
        has_same_features = features_of(plan.topology) == features_of(design.topology)
        is_that_design = has_same_features and not plan.twin
    if not is_that_design:
        raise InputError(f"{run}: has not tested {design.name}; name its design with --design")
