"""The results of a project's gates and nights, found by what they depend on.

The runs in `reports/` are the store. It has no index that could be lost or become stale: a result
counts for as long as its folder is there, and for a week at most.
"""

import hashlib
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from pathlib import Path

from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.verdict import unjudged
from quorate.risks.risk import Risk
from quorate.runs.junit import cases
from quorate.runs.result_file import ResultFile, result_files, sibling
from quorate.runs.results import verdicts
from quorate.runs.store import TIMELINE, VERDICT, NoVerdict, judged_anew, judged_tests, read_verdict
from quorate.runs.test_file import folder_name

LIFETIME = timedelta(days=7)


@dataclass(frozen=True)
class StoredResult:
    """What one run of one test has shown."""

    test: str
    folder: Path
    """The folder with its record. For a test that another one's fault has served, that one's."""
    judged: Judgement | None
    """None if the test was skipped."""
    is_served: bool = False
    """Whether the test had no fault of its own."""
    file: ResultFile | None = None
    """What it depends on. Only `keyed_results` reads that."""

    @property
    def run(self) -> Path:
        """The folder of the run that has this result."""
        return self.folder.parent

    @property
    def verdict(self) -> Verdict | None:
        """The verdict of this result, or None if the test was skipped."""
        return self.judged.verdict if self.judged else None

    @property
    def is_valid(self) -> bool:
        """Whether this result has a verdict on the cluster: it is neither skipped nor invalid."""
        return self.verdict not in (None, Verdict.INVALID)


def results_of(run: Path) -> list[StoredResult]:
    """Return the verdicts in a run of any release.

    Raises:
        InputError: the run's junit.xml is damaged.
    """
    judged, folders, servers = verdicts(run), judged_tests(run), served(run)
    results = []
    for test in judged:
        observed = servers[test] if servers.get(test) in judged else test
        folder = folders.get(observed, run / folder_name(observed))
        results.append(StoredResult(test, folder, judged[observed], is_served=test in servers))
    return results


def served(run: Path) -> dict[str, str]:
    """Map each test of `run` that shared another test's fault to the id of that other test."""
    return {case.test: sibling(case.test, case.judged_in) for case in cases(run) if case.judged_in}


def keyed_results(run: Path, keys: Collection[str] | None = None) -> list[StoredResult]:
    """Return the results that a gate or a night has in `run` so far; with `keys`, only those.

    A test that has not ended counts only if it has failed already. Its teardown can still spoil a
    pass, but no interrupt may take a failure back.
    """
    results = []
    for folder, file in result_files(run):
        if keys is None or file.key in keys:
            result = _read_result(folder, file)
            if file.has_ended or result.verdict is Verdict.FAIL:
                results.append(result)
    return results


def _read_result(folder: Path, file: ResultFile) -> StoredResult:
    """Return the result that `file` in `folder` describes, with the verdict of its record."""
    folder = folder.with_name(folder_name(file.observed_test))
    judged = file.pytest_result
    if file.judged_in or file.was_observed or (folder / VERDICT).exists():
        try:
            judged = read_verdict(folder)
        except NoVerdict as error:
            judged = unjudged(str(error))
    return StoredResult(file.test, folder, judged, bool(file.judged_in), file)


def recent_results(reports: Path, keys: Collection[str]) -> list[StoredResult]:
    """Return the results of the last week that have one of `keys`, the oldest first."""
    since = datetime.now().astimezone() - LIFETIME
    dated = [
        (result.file.began, result)
        for run in _runs_changed_since(reports, since)
        for result in _without_doubtful_skips(run, keyed_results(run, keys))
        if result.file and result.file.began > since
    ]
    dated.sort(key=lambda entry: entry[0])
    return [result for _, result in dated]


def _runs_changed_since(reports: Path, since: datetime) -> Iterator[Path]:
    """Yield the folders in `reports` that can have a newer test. A link is no run of its own."""
    for run in sorted(reports.glob("*/")):
        if not run.is_symlink() and run.stat().st_mtime > since.timestamp():
            yield run


def _without_doubtful_skips(run: Path, results: list[StoredResult]) -> list[StoredResult]:
    """Drop the skips of a run that has an invalid test: a broken lab skips all later tests."""
    judged = [result for result in results if result.judged]
    if len(judged) == len(results):
        return results
    has_invalid = any(result.verdict is Verdict.INVALID for result in keyed_results(run))
    return judged if has_invalid else results


def under_risks(result: StoredResult, risks: Sequence[Risk]) -> StoredResult | None:
    """Return a stored result as it stands with today's accepted `risks`.

    A failure is judged again if an entry names it. An acceptance is void once one of its entries
    is edited, deleted or expired; None is returned then.
    """
    if not (result.judged and result.file):
        return result
    then, today = {*result.file.accepted_risks}, {*risk_digests(result.judged, risks)}
    if result.verdict is Verdict.ACCEPTED and not then <= today:
        return None
    if result.verdict is Verdict.FAIL and then < today and (result.folder / TIMELINE).exists():
        judged = judged_anew(result.folder, risks)
        return replace(result, judged=judged) if judged.verdict is Verdict.ACCEPTED else result
    return result


def risk_digests(judged: Judgement, risks: Sequence[Risk]) -> tuple[str, ...]:
    """Return a digest of each of `risks` that counts today and names a broken promise."""
    rules = {rule for breach in judged.breaches for rule in (breach.rule, breach.finding.rule)}
    concerned = (risk for risk in risks if risk.rule in rules and not risk.has_expired())
    return tuple(hashlib.sha256(repr(risk).encode()).hexdigest()[:16] for risk in concerned)
