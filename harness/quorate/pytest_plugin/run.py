"""A run that tests a cluster: its folder, its progress and its summary.

The plugin loads this module when the tests are collected. Parts of pytest that begin earlier, for
junit.xml and Allure, begin once more.
"""

import logging
import os
import shutil
import signal
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

import pytest
from _pytest import junitxml
from allure_pytest import plugin as allure_plugin
from rich.console import Console

from quorate.errors import InputError, LabError
from quorate.files import write_bytes
from quorate.judge.judgement import Judgement
from quorate.progress import reporter
from quorate.pytest_plugin.beat import Beat
from quorate.pytest_plugin.options import destination
from quorate.pytest_plugin.request import request_of
from quorate.pytest_plugin.settings import OF_REFERENCE, RISKS, settings
from quorate.pytest_plugin.stash import BEGAN, RUN, about, is_lab_failure
from quorate.pytest_plugin.storing import Storing
from quorate.pytest_plugin.unnamed import unnamed
from quorate.pytest_plugin.use import home
from quorate.report import allure_counts
from quorate.report.allure import complete
from quorate.report.ending import brief, leading, new_lines
from quorate.report.overview import Overview
from quorate.report.page import write_page
from quorate.report.verdicts import describe, repeat_statistics, table
from quorate.risks.file import read_risks
from quorate.runs.junit import correct, durations, summary
from quorate.runs.recount import recount
from quorate.runs.repeats import repeated
from quorate.runs.results import WORST
from quorate.runs.run_folder import (
    FACTS,
    INTERRUPTED,
    PAGE,
    check_latest,
    make_run,
    milestones,
    now,
)
from quorate.runs.store import judged_tests, stored
from quorate.runs.test_file import Selection, write_selection
from quorate.signals import lasting_screen, received


def open_run(
    config: pytest.Config,
    shared: Path | None = None,
    selected: Sequence[pytest.Item] = (),
    left_out: Sequence[pytest.Item] = (),
) -> None:
    """Make reports/<run>/ for Allure's results, junit.xml and the log, and note what is to run.

    `shared` is the folder for all workers of a run. Their controller has selected nothing.

    Raises:
        UsageError: the folder cannot be made.
    """
    if RUN in config.stash:
        return
    run = config.stash[RUN] = _make_run_folder(home(config) / "reports", shared)
    if not config.option.allure_report_dir:
        config.option.allure_report_dir = str(run / "allure")
        allure_plugin.pytest_configure(config)
    if not config.option.xmlpath and not hasattr(config, "workerinput"):
        config.option.xmlpath = str(run / "junit.xml")
        junitxml.pytest_configure(config)
        config.stash[junitxml.xml_key].logfile = config.option.xmlpath  # pytest expands a `$`
        config.stash[junitxml.xml_key].pytest_sessionstart()
    milestones.facts.setdefault("began", now())
    if not hasattr(config, "workerinput"):
        config.pluginmanager.register(_FactsWriter(run))
    if selected:
        config.pluginmanager.register(Beat())
        write_selection(run, _describe_selection(config, selected, left_out))
    logging.getLogger("quorate").addHandler(Storing(config, run))
    logging.getLogger("quorate").setLevel(logging.DEBUG)
    reporter.remember_in(settings(config).state.root / "steps.json")


class _FactsWriter:
    """A plugin that keeps run.json current from the start, because the run may be killed."""

    def __init__(self, run: Path) -> None:
        self._file = run / FACTS
        milestones.begin()
        self._write()

    def pytest_runtest_logstart(self, nodeid: str) -> None:
        """Record the test `nodeid` as unfinished in run.json."""
        milestones.unfinished.append(nodeid)
        self._write()

    def pytest_runtest_logfinish(self, nodeid: str) -> None:
        """Remove the test `nodeid` from the unfinished ones in run.json."""
        milestones.unfinished = [test for test in milestones.unfinished if test != nodeid]
        self._write()

    def _write(self) -> None:
        """Write run.json, and ignore an error: the end of the run reports that."""
        with suppress(LabError, OSError):  # the end of the run says so
            milestones.write(self._file)


def pytest_keyboard_interrupt(excinfo: pytest.ExceptionInfo[BaseException]) -> None:
    """Note an interrupt. pytest calls this hook also for `pytest.exit`."""
    if excinfo.type is KeyboardInterrupt:
        received_signal = received()
        milestones.facts[INTERRUPTED] = (
            received_signal.name
            if received_signal and received_signal != signal.SIGINT
            else "Ctrl-C"
        )


def _describe_selection(
    config: pytest.Config, selected: Sequence[pytest.Item], left_out: Sequence[pytest.Item]
) -> Selection:
    """Return the record of which tests were selected, left out, and not named at all."""
    return Selection(
        keyword=config.option.keyword,
        mark=config.option.markexpr,
        shard=config.getoption(destination("shard"), None) or "",
        selected=tuple(map(about, selected)),
        left_out=tuple(map(about, left_out)),
        unnamed=tuple(map(about, unnamed([*selected, *left_out]))),
    )


def _make_run_folder(reports: Path, shared: Path | None) -> Path:
    """Make and return the run's folder: `shared` if given, or else a new one in `reports`."""
    try:
        check_latest(reports)
        if shared is None:
            return make_run(reports)
        shared.mkdir(parents=True, exist_ok=True)
        return shared
    except InputError as error:
        raise pytest.UsageError(str(error)) from None
    except OSError as error:
        raise pytest.UsageError(f"{reports}: cannot be written ({error.strerror})") from None


def show_progress(config: pytest.Config) -> None:
    """Show progress on pytest's terminal, also while pytest captures a test's output.

    Capturing replaces the file descriptor during tests (_pytest/capture.py). So this copies the
    descriptor before, and lets pytest write to the copy as well, to keep the output in order.
    """
    output = config.pluginmanager.get_plugin("terminalreporter")
    worker_input = getattr(config, "workerinput", None)
    reporter.prefix = request_of(config).label
    if worker_input:  # pytest-xdist passes on only a worker's stderr
        screen = lasting_screen(os.dup(2))
        config.add_cleanup(screen.close)
        reporter.console = Console(file=screen, highlight=False, force_terminal=False)
        reporter.prefix += f"{worker_input['workerid']}: "
    if worker_input or output is None:
        return
    terminal = config.get_terminal_writer()
    original = terminal._file
    with suppress(OSError, ValueError):  # a text buffer has no file descriptor
        original.flush()  # or pytest's header would come last in a log file
        screen = lasting_screen(os.dup(original.fileno()))
        terminal._file = screen

        def restore() -> None:
            """Give pytest its own terminal back, and close the copy."""
            terminal._file = original
            screen.close()

        config.add_cleanup(restore)
    reporter.console = Console(file=terminal._file, highlight=False)

    def end_line() -> None:
        """End the line on which pytest writes the outcomes of a file's tests."""
        output.ensure_newline()
        if terminal.width_of_current_line:
            terminal.line()

    reporter.on_new_line = end_line


def _is_brief(config: pytest.Config) -> bool:
    """Return whether the summary is left out, since a gate prints its own last screen."""
    return bool(request_of(config).run) and config.get_verbosity() < 1


def pytest_sessionfinish(session: pytest.Session) -> None:
    """Print no tracebacks at the end of a gate's run, unless the lab has failed.

    An error of the lab stands nowhere else.
    """
    terminal = session.config.pluginmanager.get_plugin("terminalreporter")
    if terminal and _is_brief(session.config):
        failed = terminal.stats.get("failed", [])
        if not (terminal.stats.get("error") or any(map(is_lab_failure, failed))):
            session.config.option.tbstyle = "no"


def pytest_terminal_summary(
    terminalreporter: pytest.TerminalReporter, config: pytest.Config
) -> None:
    """Print a line for each passed test, and why others did not pass. `-v` adds all measures."""
    run = config.stash.get(RUN, None)
    judged, folders = (stored(run), judged_tests(run)) if run else ({}, {})
    if (junit := config.getoption("xmlpath", None)) and Path(junit).exists():
        statements = {test: "\n".join(leading(judged[test], folders[test])) for test in judged}
        with suppress(LabError):  # the file then keeps pytest's own messages
            correct(Path(junit), statements)
    if judged and not _is_brief(config):
        terminalreporter.section("verdicts")
        for line in _verdict_lines(judged, folders, verbose=config.get_verbosity() > 0):
            terminalreporter.write_line(line)
    for line in _unused_risks(config, judged):
        terminalreporter.write_line(line)
    if settings(config).repeat > 1:
        for name, repeats in repeated(judged).items():
            reporter.console.print(f"\n{name}", markup=False, soft_wrap=True)
            reporter.console.print(table(repeat_statistics(repeats)))


def _unused_risks(config: pytest.Config, judged: dict[str, Judgement]) -> list[str]:
    """Return the lines about the user's accepted risks that cover nothing in this run."""
    risks = config.stash.get(RISKS, [])
    if not risks or _is_brief(config):  # a gate or a night names them in its answer
        return []
    of_reference = read_risks(OF_REFERENCE)
    if not (of_user := [risk for risk in risks if risk not in of_reference]):
        return []
    # Other runs start sooner without the rules of the check.
    from quorate.report.unused_risks import unused_in_tests
    from quorate.site.check.unused_risks import misspelt_risks

    return [*misspelt_risks(of_user), *unused_in_tests(of_user, judged)]


def _verdict_lines(
    judged: dict[str, Judgement], folders: dict[str, Path], *, verbose: bool
) -> Iterator[str]:
    """Yield the summary's lines for the `judged` tests; with `verbose`, all their measurements."""
    profile, clock_rate = map(milestones.facts.get, ("profile", "clock_rate"))
    if rates := [
        judgement.mean_clock_rate for judgement in judged.values() if judgement.mean_clock_rate
    ]:
        clock_rate = f"{clock_rate} at work, {sum(rates) / len(rates):.2g} on average"
    timings = f"acceleration: {profile}, clock rate: {clock_rate}"
    if verbose:
        yield timings
        for test, judgement in judged.items():
            yield "\n  ".join([test, *leading(judgement, folders[test]), *describe(judgement)])
        return
    for test in sorted(judged, key=lambda test: -WORST.index(judged[test].verdict)):
        yield from brief(test, judged[test], folders[test])
    yield from new_lines(judged.values())
    yield f"{timings}; -v or `quorate judge` shows all measurements"


def pytest_unconfigure(config: pytest.Config) -> None:
    """Make the report, after all plugins have written their results."""
    run = config.stash.get(RUN, None)
    if hasattr(config, "workerinput"):
        return  # the controller does it
    if run is not None and BEGAN not in config.stash:
        if not request_of(config).run:  # a gate has its page there
            shutil.rmtree(run, ignore_errors=True)  # no test began
    elif run is not None:
        try:
            _write_report(run, config)
        except (InputError, LabError, OSError) as error:
            _print_lines(f"no report: {error}")


def _write_report(run: Path, config: pytest.Config) -> None:
    """Store the facts of the run, and make its page. `--junitxml` may have named another file."""
    here, options = config.invocation_params.dir, config.option
    junit, allure = here / options.xmlpath, here / options.allure_report_dir
    if junit.is_file() and not (run / "junit.xml").exists():
        write_bytes(run / "junit.xml", junit.read_bytes())
    if config.get_verbosity() > 0:
        _print_lines(*summary(durations(run)))
    milestones.reach("end")
    milestones.facts["ended"] = now()
    milestones.write(run / FACTS)
    overview = Overview({run.name: run})
    for file in filter(Path.is_file, {junit, run / "junit.xml"}):
        recount(file, overview.counts)
    if allure.is_dir():
        allure_counts.recount(allure, run.name, overview.counts)
        complete(allure, milestones.facts, overview)
    write_page("report", run / PAGE, all=overview)
    _print_lines(f"report: {run / PAGE}")


def _print_lines(*lines: str) -> None:
    """Print `lines` on the run's console, without markup or wrapping."""
    for line in lines:
        reporter.console.print(line, markup=False, soft_wrap=True)
