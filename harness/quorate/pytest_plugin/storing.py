"""What pytest, Allure and the log store in a run. A full disk gives one line, and status 11."""

import logging
from collections.abc import Generator
from pathlib import Path
from tempfile import TemporaryFile

import allure_commons
import pytest
from _pytest.junitxml import xml_key

from quorate.errors import Exit, LabError
from quorate.files import write_bytes
from quorate.progress import reporter


class Storing(logging.FileHandler):
    """Writes the log of `run`, and turns a failed write of junit.xml or Allure into one line."""

    def __init__(self, config: pytest.Config, run: Path) -> None:
        super().__init__(run / "log.txt", encoding="utf-8", errors="backslashreplace")
        self.setFormatter(logging.Formatter("%(asctime)s %(levelname)s %(message)s"))
        self._error = ""
        config.pluginmanager.register(self)
        allure_commons.plugin_manager.register(self)
        config.add_cleanup(lambda: allure_commons.plugin_manager.unregister(self))

    def handleError(self, record: logging.LogRecord) -> None:  # noqa: N802  # of logging
        """Print no traceback for each line that is lost."""

    def _catch_write_error(self) -> Generator[None, object, object]:
        """Wrap a hook of Allure, and remember an OSError instead of raising it."""
        try:
            return (yield)
        except OSError as error:
            self._error = f"the results for Allure cannot be written ({error.strerror})"
            return []

    @allure_commons.hookimpl(wrapper=True)
    def report_result(self) -> Generator[None, object, object]:
        """Catch a disk error in Allure's write, so that pytest still takes the lab down."""
        return (yield from self._catch_write_error())

    report_container = report_attached_data = report_attached_file = report_result

    @pytest.hookimpl(wrapper=True, trylast=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> Generator[None]:
        """Let pytest write junit.xml to memory, and store it whole or not at all."""
        if (junit := session.config.stash.get(xml_key, None)) is None:
            yield
        else:
            file = Path(junit.logfile)
            with TemporaryFile(dir="/dev/shm") as memory:
                junit.logfile = f"/proc/self/fd/{memory.fileno()}"
                yield
                junit.logfile = str(file)
                self._store(file, memory.read())
        if self._error:
            reporter.say(f"{self._error}; make room there, and run the tests again")
            if session.exitstatus not in (Exit.FAILED, pytest.ExitCode.INTERRUPTED):
                session.exitstatus = Exit.LAB

    def _store(self, file: Path, content: bytes) -> None:
        """Write `content` to `file`, and remember an error for the end of the run."""
        try:
            file.parent.mkdir(parents=True, exist_ok=True)
            write_bytes(file, content)
        except (LabError, OSError) as error:
            self._error = str(error)
