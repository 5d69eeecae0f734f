"""The outcome of a test: its evidence, its verdict, and its category in pytest."""

from collections.abc import Generator
from contextlib import suppress

import allure
import pytest
from _pytest.skipping import xfailed_key

from quorate.errors import ClusterError, Invalid, LabError
from quorate.observe.evidence import Evidence
from quorate.progress import reporter
from quorate.pytest_plugin.request import request_of
from quorate.pytest_plugin.settings import settings
from quorate.pytest_plugin.stash import (
    BEGAN,
    EVIDENCE,
    LAB_FAILED,
    RUN,
    TARGET,
    TRIAL,
    UNFIT,
    Observed,
    about,
    folder_of,
    is_invalid,
    tolerated_as,
)
from quorate.pytest_plugin.use import RECORDED
from quorate.record.events import FaultInjecting
from quorate.record.timeline import Timeline
from quorate.report.ending import brief
from quorate.runs import test_file
from quorate.runs.junit import CLUSTER_S, INVALID, PREFIX
from quorate.runs.run_folder import milestones, point_latest
from quorate.runs.statement import read_statement
from quorate.runs.store import NoVerdict, read_verdict
from quorate.target.target import Unsupported

FAILURES = (Exception, pytest.fail.Exception, pytest.skip.Exception)
"""Exceptions that end a test. Those of pytest.fail and pytest.skip do not derive from Exception."""


@pytest.hookimpl(specname="pytest_runtest_setup", tryfirst=True)
def pytest_store_test(item: pytest.Item) -> None:
    """Make the folder of `item`, and write what the test is about.

    This is no wrapper, because it fails on a full disk.
    """
    if RUN in item.config.stash:
        if BEGAN not in item.config.stash:
            item.config.stash[BEGAN] = True
            if not request_of(item.config).run:  # `latest` stays the run with the gate's page
                point_latest(item.config.stash[RUN])
        if RECORDED & {*getattr(item, "fixturenames", ())}:
            test_file.write(folder_of(item), about(item))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item: pytest.Item) -> Generator[None]:
    """Collect evidence if the setup fails, and skip a test that the target does not support."""
    _prepare_evidence(item)
    try:
        yield
    except Unsupported as error:
        pytest.skip(str(error))
    except FAILURES:
        _collect_evidence(item)
        raise


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None]:
    """Judge the test after its body. After a failure, collect evidence while the fault bites.

    A failure on an unfit lab makes the test invalid.
    """
    milestones.reach("body")
    _prepare_evidence(item)
    trial = item.stash.get(TRIAL, None)
    try:
        yield
        if trial:
            trial.passed()
    except FAILURES as error:
        if isinstance(error, Unsupported) and not _has_injected(item):
            if trial:
                trial.discard()
                trial = None
            pytest.skip(str(error))
        _collect_evidence(item)
        is_xfail = trial and isinstance(error, pytest.xfail.Exception)
        cause = _invalid_if_lab_unfit(item) or (_as_quorate_error(error) if is_xfail else error)
        if not trial or _judge_failure(item, trial, cause):
            raise cause from None
    finally:
        if trial:
            _attach_trial(item, trial)
    if settings(item.config).evidence:
        _collect_evidence(item)
    if trial and trial.tolerance:
        pytest.xfail(trial.tolerance)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(item: pytest.Item) -> Generator[None]:
    """Amend the verdict if the teardown fails, for instance because a fault cannot be lifted."""
    try:
        yield
    except FAILURES as error:
        if trial := item.stash.get(TRIAL, None):
            trial.amend(_as_quorate_error(error))
        raise
    finally:
        # pytest keeps each item. The probes wait while the garbage collector walks old records.
        if TRIAL in item.stash:
            del item.stash[TRIAL]
            _say_verdict(item)


def _say_verdict(item: pytest.Item) -> None:
    """Print the verdict of `item` now, because the run's summary may be hours away."""
    if RUN not in item.config.stash:
        return
    with suppress(NoVerdict, OSError):
        folder = folder_of(item)
        for line in brief(item.nodeid, read_verdict(folder), folder):
            reporter.say(line)


def _has_injected(item: pytest.Item) -> bool:
    """Return whether `item` has injected a fault. A skip would then delete the fault's record."""
    timeline = getattr(item, "funcargs", {}).get("timeline")
    return isinstance(timeline, Timeline) and timeline.knows(FaultInjecting)


def _judge_failure(item: pytest.Item, trial: Observed, error: BaseException) -> bool:
    """Judge a test that ended with an error. Return False if it is a limit, or accepted."""
    item.add_report_section("call", "story", trial.describe()["story"])
    return trial.failed(_as_quorate_error(error))


def _attach_trial(item: pytest.Item, trial: Observed) -> None:
    """Attach the trial's texts to the report, and its duration to junit.xml."""
    cluster_s = trial.real_time.total_seconds()
    item.user_properties.append((CLUSTER_S, f"{cluster_s:.1f}"))
    for title, text in trial.describe().items():
        allure.attach(text, title, allure.attachment_type.TEXT)
    if drawing := trial.draw():
        allure.attach(drawing, "latency", allure.attachment_type.SVG)


def _invalid_if_lab_unfit(item: pytest.Item) -> Invalid | None:
    """Return Invalid with the reason if the test's lab is unfit, else None."""
    get_reason = item.stash.get(UNFIT, None)
    target = getattr(item, "funcargs", {}).get("living_cluster")  # a smoke test has only this
    reason = get_reason() if get_reason else getattr(target, "gone", None)
    return Invalid(reason) if reason else None


def _as_quorate_error(error: BaseException) -> BaseException:
    """Return `error`, but a ClusterError for pytest.fail, and Invalid for pytest.skip."""
    if isinstance(error, pytest.fail.Exception):
        return ClusterError(str(error))
    if isinstance(error, pytest.skip.Exception):
        return Invalid(f"the test skipped itself while it was observed: {error}")
    return error


def _collect_evidence(item: pytest.Item) -> None:
    """Collect the evidence of `item`, before the judgement may freeze the lab and restore it."""
    _prepare_evidence(item)
    if collect := item.stash.get(EVIDENCE, None):
        collect()


def _prepare_evidence(item: pytest.Item) -> None:
    """Note where the logs of the living cluster end now, so that the evidence begins there."""
    target = item.config.stash.get(TARGET, None)
    uses_cluster = "living_cluster" in getattr(item, "fixturenames", ())
    if target and uses_cluster and EVIDENCE not in item.stash:
        evidence = Evidence(target)
        item.stash[EVIDENCE] = lambda: evidence.collect(folder_of(item))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Report an invalid test as an error of the lab, not as the cluster's failure.

    pytest and its junit.xml distinguish errors and failures by the phase alone. This wrapper comes
    first, so the phase changes last: Allure ignores a failed body if it has seen no passed setup.
    """
    invalid = call.excinfo is not None and call.excinfo.errisinstance(Invalid)
    if invalid:
        item.user_properties.append(INVALID)
    if TRIAL in item.stash or "judged_in" in dict(item.user_properties):
        item.stash[xfailed_key] = None  # the mark xfail would hide a failure, also a lost write
    report = yield
    if verdict := tolerated_as(report):
        item.user_properties.append(("verdict", verdict))
    elif call.excinfo is not None:
        _assign_blame(report, call.excinfo)
        if report.failed and not invalid and RUN in item.config.stash:
            _word_failure(item, report, call.excinfo)
        elif invalid and RUN in item.config.stash and item.config.get_verbosity() <= 0:
            _drop_log(report)
    if call.when == "call":
        milestones.reach("verdict")
    return report


def _word_failure(
    item: pytest.Item, report: pytest.TestReport, error: pytest.ExceptionInfo[BaseException]
) -> None:
    """Rewrite the failure text of `report`, so that it begins with the judge's statement.

    Only `-v` keeps the log and the story.

    An error of the cluster or the lab is its sentence and the line of the test. Only
    `--full-trace` keeps Quorate's own frames.
    """
    if error.errisinstance((ClusterError, LabError)) and not item.config.getoption("fulltrace"):
        lines = [frame.lineno for frame in error.traceback if frame.path == item.path]
        path, first, _ = item.location
        line_index = lines[-1] if lines else first or 0
        report.longrepr = f"{path}:{line_index + 1}: {error.value}"
    is_judged = TRIAL in item.stash and report.when == "call"
    statement = read_statement(folder_of(item)) if is_judged else None
    if statement:
        rest = str(report.longrepr), f"Evidence: {folder_of(item)}"
        report.longrepr = "\n".join([*statement.lines, "", *rest])
        if item.config.get_verbosity() <= 0:
            _drop_log(report)


def _drop_log(report: pytest.TestReport) -> None:
    """Remove the captured log and story from `report`: log.txt and the page have both."""
    titles = ("Captured log", "Captured story")
    report.sections = [section for section in report.sections if not section[0].startswith(titles)]


def _assign_blame(report: pytest.TestReport, error: pytest.ExceptionInfo[BaseException]) -> None:
    """Mark a report as a failure of the lab, or of a cluster that may be broken before the test."""
    if report.when != "call" and not error.errisinstance((AssertionError, pytest.fail.Exception)):
        report.sections.append(LAB_FAILED)
    if error.errisinstance(Invalid):
        report.longrepr = f"{PREFIX}{error.value}"
        report.when = "setup"
    elif error.errisinstance(AssertionError) and report.when == "setup":
        report.when = "call"


@pytest.hookimpl(tryfirst=True)
def pytest_report_teststatus(report: pytest.TestReport) -> tuple[str, str, str] | None:
    """Count an invalid test as an error, with the word INVALID. LIMIT and ACCEPTED count apart."""
    if verdict := tolerated_as(report):
        return verdict, verdict[0].upper(), verdict.upper()
    if report.failed and is_invalid(report):
        return "error", "I", "INVALID"
    return None
