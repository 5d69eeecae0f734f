"""A worker on another machine. After each test, it moves its files to the controller's run."""

import os
import shutil
import signal
import socket
from collections.abc import Generator
from contextlib import suppress
from pathlib import Path
from typing import Any

import psutil
import pytest

from quorate.pytest_plugin.use import home
from quorate.pytest_plugin.workers import FOLDER, ORDERS

LOG = "log.txt"
PART = 4 * 2**20
"""Bytes in one message."""
ENDING_S = 60
"""For a worker to take its lab down."""


def take_over(pid_file: Path) -> None:
    """End the earlier worker that `pid_file` names, and write this process's id there.

    A worker outlives its connection: for 5 to 15 s, or for as long as it has not noticed the loss.
    """
    with suppress(OSError, ValueError, psutil.Error):
        pid, began = pid_file.read_text().split()
        earlier = psutil.Process(int(pid))
        if abs(earlier.create_time() - float(began)) < 2:  # else another process has that id
            for number in (signal.SIGINT, signal.SIGKILL):
                earlier.send_signal(number)
                with suppress(psutil.TimeoutExpired):
                    earlier.wait(ENDING_S)
    pid_file.parent.mkdir(parents=True, exist_ok=True)
    pid_file.write_text(f"{os.getpid()} {psutil.Process().create_time()}\n")


class SshWorker:
    """The plugin of a worker on another machine, which sends its files to the controller.

    It sends on a channel of execnet, which keeps its messages in order with the test reports.
    """

    def __init__(self, config: pytest.Config) -> None:
        worker_input: dict[str, Any] = vars(config)["workerinput"]
        orders = worker_input[ORDERS]
        os.environ.update(orders["variables"])
        if orders["tests"]:
            config.args, config.args_source = orders["tests"], pytest.Config.ArgsSource.ARGS
        outbox = (
            home(config) / "reports" / f".{worker_input['testrunuid']}-{worker_input['workerid']}"
        )
        self._run = outbox / Path(worker_input[FOLDER]).name
        self._controllers_run = worker_input[FOLDER]
        worker_input[FOLDER] = str(self._run)
        self._channel, self._plan_digest = orders["channel"], orders["plan"]
        self._log_sent = 0
        self._reason_to_leave = ""
        config.add_cleanup(lambda: shutil.rmtree(outbox, ignore_errors=True))
        place = f"{worker_input['testrunuid']}-{socket.gethostname()}-{orders['place']}"
        self._pid_file = outbox.with_name(f".{place}.pid")
        take_over(self._pid_file)
        config.add_cleanup(lambda: self._pid_file.unlink(missing_ok=True))

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        """End the run if this machine's plan differs from the controller's."""
        from quorate.pytest_plugin.settings import plan_of

        if plan_of(item.config).digest != self._plan_digest:
            pytest.exit("its plan differs from that of this run; copy the project to it")

    def pytest_collection_finish(self) -> None:
        """Send the list of selected tests. The controller opens the run when it has that."""
        self._send_files()

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self) -> Generator[None, object, object]:
        """Send a test's files before the controller counts it as done."""
        try:
            return (yield)
        finally:
            self._send_files()

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Rewrite the paths in a failure's text, so that they name the controller's folder."""
        if isinstance(report.longrepr, str):
            report.longrepr = report.longrepr.replace(str(self._run), self._controllers_run)

    def pytest_keyboard_interrupt(self, excinfo: pytest.ExceptionInfo[BaseException]) -> None:
        """Remember why this machine cannot go on, for instance because no lab can be built."""
        self._reason_to_leave = str(excinfo.value) or "it was interrupted"

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self) -> None:
        """Send the remaining files; exit like a lost worker if this machine cannot go on.

        The other workers then take its tests.
        """
        self._send_files()
        if self._reason_to_leave:
            shutil.rmtree(self._run.parent, ignore_errors=True)
            self._pid_file.unlink(missing_ok=True)
            self._channel.send(("leaves", self._reason_to_leave))
            os._exit(1)

    def _send_files(self) -> None:
        """Move the run's files to the controller, and send the log's new lines and the facts."""
        from quorate.runs.run_folder import milestones

        for file in sorted(path for path in self._run.rglob("*") if path.is_file()):
            name = str(file.relative_to(self._run))
            with file.open("rb") as content:
                content.seek(self._log_sent if name == LOG else 0)
                self._channel.send(("file", name, name == LOG, content.read(PART)))
                while part := content.read(PART):
                    self._channel.send(("file", name, True, part))
                if name == LOG:
                    self._log_sent = content.tell()
                else:
                    file.unlink()
        if self._run.exists():
            self._channel.send(
                ("facts", {key: str(fact) for key, fact in milestones.facts.items()})
            )
