"""Tests side by side, with pytest-xdist: each worker has a lab of its own, and all write one run.

The controller names the run's folder. The first worker that tests a cluster makes it. At its end, a
worker reports what the controller needs for the summary and the exit status.

Both import little before a test uses the cluster, as plugin.py does.
"""

import json
import os
import time
from pathlib import Path

import pytest

from quorate.paths import CHECKOUT
from quorate.pytest_plugin.options import any_given
from quorate.pytest_plugin.use import home, is_named, run_of_gate

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

FOLDER = "quorate_run"
"""The key of `workerinput`."""
ORDERS = "quorate_orders"
"""Its key for a worker that shares no folder with its controller."""
REPORT = "quorate"
"""The key of `workeroutput`."""


class Controller:
    """Starts the workers, and reports their run if one of them tests a cluster."""

    def __init__(self, config: pytest.Config, begin: Callable[[pytest.Config, Path], None]) -> None:
        self._begin = begin
        self.folder = run_of_gate(config) or _new_folder(home(config) / "reports")
        self._status = 0

    @pytest.hookimpl(optionalhook=True)
    def pytest_configure_node(self, node: Any) -> None:
        """Tell a worker the folder of the run."""
        node.workerinput[FOLDER] = str(self.folder)

    @pytest.hookimpl(optionalhook=True)
    def pytest_xdist_node_collection_finished(self, node: Any) -> None:
        """Open the run's report when the worker `node` has collected, before the first test."""
        if self.folder.is_dir():
            self._begin(node.config, self.folder)

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        """Merge the facts and exit status of the ended worker `node`. A crashed one has none."""
        if text := getattr(node, "workeroutput", {}).get(REPORT):
            from quorate.pytest_plugin.stash import BEGAN
            from quorate.runs.run_folder import milestones

            report = json.loads(text)
            milestones.add(report["facts"], report["figures"])
            self._status = max(self._status, report["status"])
            if report["began"]:
                node.config.stash[BEGAN] = True

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """Exit with the status of a worker whose lab failed."""
        if self._status:
            session.exitstatus = self._status


class Worker:
    """Reports to the controller how it ended."""

    def __init__(self) -> None:
        self._why = ""

    def pytest_keyboard_interrupt(self, excinfo: pytest.ExceptionInfo[BaseException]) -> None:
        """Remember why a fixture ended the run, for instance because no lab can be built."""
        if excinfo.errisinstance(pytest.exit.Exception):
            self._why = str(excinfo.value)

    def pytest_sessionfinish(self, session: pytest.Session, exitstatus: int) -> None:
        """Send the run's facts to the controller; end the whole run if this worker cannot go on.

        pytest-xdist would replace a worker with pytest's status of an interrupt, and fail for one
        that leaves tests.
        """
        from quorate.pytest_plugin.stash import BEGAN, RUN
        from quorate.runs.run_folder import milestones

        if RUN not in session.config.stash:
            return
        output: dict[str, Any] = vars(session.config)["workeroutput"]
        report = {
            "began": BEGAN in session.config.stash,
            "facts": milestones.facts,
            "figures": milestones.figures,
            "status": int(exitstatus) if self._why else 0,
        }
        output[REPORT] = json.dumps(report)  # pytest-xdist can send only plain values
        if self._why:
            output |= {"exitstatus": 1, "shouldstop": self._why}


def lab_of(config: pytest.Config, name: str) -> str:
    """Return the name of this worker's lab. The first one has the lab of a run without workers."""
    given = getattr(config, "workerinput", {})
    worker = f"gw{given[ORDERS]['place']}" if ORDERS in given else given.get("workerid", "gw0")
    return name if worker == "gw0" else f"{name}-{worker}"


def has_ssh_workers(config: pytest.Config) -> bool:
    """Return whether a run of Quorate has workers on other machines."""
    specs = config.getoption("tx", None) or ()
    is_ours = any_given(config) or config.rootpath == CHECKOUT or is_named(config)
    return is_ours and not config.getoption("collectonly") and any("ssh=" in spec for spec in specs)


def _new_folder(reports: Path) -> Path:
    """Return the name of a run's folder. With the process id, no run beside this one takes it."""
    return reports / f"{time.strftime('%Y-%m-%d_%H%M%S')}-{os.getpid()}"
