"""In a run of a gate or a night, each test stores what its result depends on, and how it ended."""

from collections.abc import Generator
from contextlib import suppress
from datetime import datetime
from pathlib import Path

import pytest

from quorate.errors import LabError
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.verdict import unjudged
from quorate.pytest_plugin.request import KEY, request_of
from quorate.pytest_plugin.result_keys import (
    conditions_digest,
    has_moving_packages,
    packages_digest,
    result_key,
    versions_digest,
)
from quorate.pytest_plugin.settings import risks_of, settings, sides
from quorate.pytest_plugin.stash import (
    RUN,
    about,
    folder_of,
    is_invalid,
    is_lab_failure,
    tolerated_as,
)
from quorate.record.finding import Finding
from quorate.runs import test_file
from quorate.runs.junit import PREFIX
from quorate.runs.result_file import ResultFile
from quorate.runs.result_store import risk_digests
from quorate.runs.store import NoVerdict, read_verdict
from quorate.runs.versions import read_versions

ENDINGS = (AssertionError, pytest.fail.Exception, pytest.skip.Exception)
"""The exceptions with which a test means to end."""


@pytest.hookimpl(wrapper=True)
def pytest_runtestloop(session: pytest.Session) -> Generator[None, object, object]:
    """In a gate or a night, register the plugin that stores each test's result file.

    It works the keys out before the first test, while the files are those that pytest has read.
    """
    config = session.config
    if RUN in config.stash and config.getoption(KEY, None) and not settings(config).inventory:
        config.pluginmanager.register(_ResultFiles(session))
    return (yield)


class _ResultFiles:
    """Writes the file of the test that runs, after each of its phases."""

    def __init__(self, session: pytest.Session) -> None:
        self._config = config = session.config
        conditions = conditions_digest(settings(config), sides(config))
        fixes = request_of(config).fixes
        self._items = {item.nodeid: item for item in session.items}
        self._keys = {
            test: result_key(test, item, conditions, fixes) for test, item in self._items.items()
        }
        self._file: ResultFile | None = None
        self._has_mistake = False

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_makereport(self, call: pytest.CallInfo[None]) -> None:
        """Note whether a phase has ended with an error in the test's code, such as a KeyError."""
        error = call.excinfo
        self._has_mistake = error is not None and not error.errisinstance(ENDINGS)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Store the outcome of the phase in `report` in the test's result file.

        After the first phase, the lab has its packages.
        """
        if report.nodeid not in self._items:  # the controller of pytest-xdist has no tests
            return
        file = self._file or ResultFile(
            test=report.nodeid,
            key=self._keys[report.nodeid],
            packages=self._packages(),
            began=datetime.now().astimezone(),
            judged_in=str(dict(report.user_properties).get("judged_in", "")),
        )
        self._store(_after_phase(file, report, has_mistake=self._has_mistake))

    def pytest_runtest_logfinish(self) -> None:
        """Note that the test has ended, and which accepted risks its verdict rests on."""
        if not self._file:
            return
        ending: dict[str, object] = {"has_ended": True}
        with suppress(NoVerdict):
            judged = read_verdict(self._folder_with_record(self._file))
            ending["accepted_risks"] = risk_digests(judged, risks_of(self._config))
            ending["was_observed"] = not self._file.judged_in
        self._store(self._file.model_copy(update=ending))
        self._file = None

    def _folder_with_record(self, file: ResultFile) -> Path:
        """Return the folder of the test whose record the result `file` rests on."""
        folder = folder_of(self._items[file.test])
        return folder.with_name(test_file.folder_name(file.observed_test))

    def _packages(self) -> str:
        """Return the digest of the nodes' package versions, or "" if they are not known."""
        both_sides = sides(self._config)
        if not has_moving_packages(both_sides):
            return packages_digest(settings(self._config).state, both_sides)
        versions = read_versions(self._config.stash[RUN])
        return versions_digest(versions.tested) if versions else ""

    def _store(self, file: ResultFile) -> None:
        """Write the result `file` and the test's description to the test's folder."""
        self._file = file
        with suppress(LabError, OSError):  # the disk is full, and the end of the run says so
            folder = folder_of(self._items[file.test])
            test_file.write(folder, about(self._items[file.test]))
            file.write(folder)


def _after_phase(file: ResultFile, report: pytest.TestReport, *, has_mistake: bool) -> ResultFile:
    """Return `file` with what the `report` of one phase adds. The first problem of a test stays."""
    if file.pytest_result and not file.pytest_result.verdict.is_green:
        return file
    if verdict := tolerated_as(report):
        result = Judgement(verdict=Verdict(verdict))
    elif is_invalid(report) or (report.failed and (has_mistake or is_lab_failure(report))):
        result = unjudged(_reason(report))
    elif report.failed:
        broken = Finding(rule="expected", facts={"reason": _reason(report)})
        result = Judgement(verdict=Verdict.FAIL, broken=(broken,))
    elif report.skipped:
        return file.model_copy(update={"skipped": _reason(report).removeprefix("Skipped: ")})
    elif report.when == "call":
        result = Judgement(verdict=Verdict.PASS)
    else:
        return file
    return file.model_copy(update={"pytest_result": result})


def _reason(report: pytest.TestReport) -> str:
    """Return in one line why a phase has failed, or was skipped."""
    if isinstance(report.longrepr, tuple):  # of a skip: its file, its line and its reason
        text = report.longrepr[2]
    elif crash := getattr(report.longrepr, "reprcrash", None):
        text = crash.message
    else:
        text = getattr(report.longrepr, "errorstring", None) or str(report.longrepr)
    return text.removeprefix(PREFIX).partition("\n")[0]
