"""A run on several machines, with the SSH workers of pytest-xdist: each has a lab, all one run.

pytest-xdist starts the workers and deals out the tests. This module stores the files that they
send, and lets the run go on when one is lost.
"""

import sys
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import execnet
import pytest
from xdist.workermanage import parse_tx_spec_config

from quorate.errors import Exit, LabError
from quorate.progress import log
from quorate.pytest_plugin import worker_hosts as hosts
from quorate.pytest_plugin.reruns import tests_ended
from quorate.pytest_plugin.settings import plan_of
from quorate.pytest_plugin.stash import BEGAN, RUN
from quorate.pytest_plugin.use import USED, home
from quorate.pytest_plugin.workers import ORDERS
from quorate.runs.junit import INVALID, PREFIX
from quorate.runs.run_folder import milestones, point_latest

MOST_LOSSES = 2
"""Of one test, and of one machine. The test may be what ends its workers."""


class SshController:
    """The plugin that directs workers on other machines, and stores the files that they send.

    It is registered beside `workers.Controller` if a `--tx` has `ssh=`.
    """

    def __init__(self, config: pytest.Config, folder: Path) -> None:
        """Ask each machine, and leave out those that cannot work."""
        config.stash[USED] = True
        self._config, self._folder = config, folder
        self._status = 0
        self._tests: Sequence[str] = ()
        self._lost_tests: list[str] = []
        self._losses: list[str] = []
        self._free_workers: list[Any] = []
        """The workers that have ended well."""
        self._reasons_for_leaving: dict[str, str] = {}
        """Why a worker has left, by its id."""
        specs = [hosts.with_defaults(spec, home(config)) for spec in parse_tx_spec_config(config)]
        config.option.tx = [spec for spec in specs if self._can_work(spec)]
        if not config.option.tx:
            pytest.exit("no machine of --tx can work", returncode=Exit.LAB)
        options, self._named_tests = hosts.split_arguments(config, home(config))
        config.invocation_params = replace(config.invocation_params, args=tuple(options))

    @property
    def _session(self) -> Any:
        """The session of pytest-xdist that deals out the tests."""
        return self._config.pluginmanager.get_plugin("dsession")

    def pytest_xdist_setupnodes(self) -> None:
        """Stop pytest-xdist from copying folders, and take over its replacement of lost workers."""
        self._session.nodemanager.roots.clear()
        self._clone, self._session._clone_node = (
            self._session._clone_node,
            self._replace_lost_worker,
        )

    @pytest.hookimpl(trylast=True)
    def pytest_configure_node(self, node: Any) -> None:
        """Tell a worker what to test, and which of its machine's labs is its own."""
        spec, specs = node.gateway.spec, self._session.nodemanager.specs
        same_machine = [other for other in specs if hosts.host_of(other) == hosts.host_of(spec)]
        same_project = [other for other in same_machine if other.chdir == spec.chdir]
        place = next((number for number, other in enumerate(same_project) if other is spec), 0)
        channel = node.gateway.newchannel()
        channel.setcallback(partial(self._receive, node.gateway.id))
        node.workerinput["workercount"] = len(same_machine)
        node.workerinput[ORDERS] = {
            "channel": channel,
            "tests": self._named_tests,
            "variables": dict(hosts.variables(home(self._config))),
            "plan": plan_of(self._config).digest,
            "place": place,
        }

    def pytest_xdist_node_collection_finished(self, ids: Sequence[str]) -> None:
        """Remember the `ids` of the tests that are to run."""
        self._tests = ids

    def pytest_runtest_logstart(self) -> None:
        """Mark the run as begun, so that it is kept even if no worker lives to report that."""
        if RUN in self._config.stash and BEGAN not in self._config.stash:
            self._config.stash[BEGAN] = True
            point_latest(self._folder)
            used = (hosts.host_of(spec) or "this one" for spec in self._session.nodemanager.specs)
            milestones.facts["machine"] += f"; the labs ran on {', '.join(dict.fromkeys(used))}"

    def pytest_handlecrashitem(self, crashitem: str, report: Any, sched: Any) -> None:
        """Count the test of a lost worker as invalid, and give it to another one."""
        self._lost_tests.append(crashitem)
        why = self._reasons_for_leaving.get(report.node.gateway.id, "the connection ended")
        reason = f"{PREFIX}the worker on {hosts.host_of(report.node.gateway.spec)} was lost: {why}"
        report.when, report.longrepr = "setup", reason
        report.user_properties.append(INVALID)
        if self._lost_tests.count(crashitem) < MOST_LOSSES:
            report.outcome, report.longrepr = "skipped", (report.location[0], 0, reason)
            sched.mark_test_pending(crashitem)
        milestones.unfinished = [test for test in milestones.unfinished if test != crashitem]

    @pytest.hookimpl(trylast=True)
    def pytest_testnodedown(self, node: Any, error: object) -> None:
        """Remember that the worker `node` has finished, so that it can take a lost one's tests."""
        if error is None and not node.workeroutput["shouldfail"]:
            self._free_workers.append(node)
            if self._losses and not self._session.shouldstop:
                self._hand_tests_to_free_machine(node)

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """Name the tests that no worker was left for."""
        terminal = self._config.pluginmanager.get_plugin("terminalreporter")
        if self._status and terminal:
            terminal.ensure_newline()
            ended = tests_ended(terminal)
            for test in self._tests:
                if test not in ended:
                    terminal.write_line(f"NOT RUN {test}: no worker was left")
            session.exitstatus = Exit.FAILED if terminal.stats.get("failed") else self._status

    def _replace_lost_worker(self, node: Any) -> None:
        """Connect to a lost worker's machine once more. pytest-xdist would fail if it is down."""
        host, session = hosts.host_of(node.gateway.spec), self._session
        self._losses.append(f"{host}:{node.gateway.spec.chdir}")
        why = self._reasons_for_leaving.get(node.gateway.id)
        if not why and self._tests and self._losses.count(self._losses[-1]) < MOST_LOSSES:
            if self._start_again(node):
                return
            why = "it does not answer"
        self._report_machine_left_out(
            f"{host} is left out from now on: {why or 'its worker ended'}"
        )
        if session.sched.collection_is_completed:
            self._hand_tests_to_free_machine(node)
        else:
            self._give_up(f"{host} was lost before the first test")

    def _hand_tests_to_free_machine(self, leaving: Any) -> None:
        """Start a worker on a free machine, if tests are left that no other worker will take."""
        others = [worker for worker in self._session.sched.nodes if worker is not leaving]
        if not self._session.sched.pending or any(not worker.shutting_down for worker in others):
            return
        while self._free_workers:
            if self._start_again(self._free_workers.pop()):
                return
        if not others:
            self._give_up("no worker is left")

    def _give_up(self, why: str) -> None:
        """Stop the session for the reason `why`, with the exit status of a failed lab."""
        self._session.shouldstop, self._status = why, Exit.LAB

    def _start_again(self, node: Any) -> bool:
        """Start a new worker on the machine of `node`, and return whether that has answered."""
        if not hosts.connects(partial(self._clone, node)):
            return False
        self._session.shuttingdown = False
        return True

    def _can_work(self, text: str) -> bool:
        """Return whether the machine of the `--tx` value `text` can work; if not, print why."""
        spec = execnet.XSpec(text)
        try:
            if spec.ssh:
                hosts.check_host(text)
        except LabError as error:
            self._report_machine_left_out(f"{hosts.host_of(spec)} is left out: {error}")
            return False
        return True

    def _receive(self, worker: str, message: tuple[Any, ...]) -> None:
        """Store a message of a worker. This runs in a thread of execnet."""
        match message:
            case ("file", str(name), bool(appends), bytes(content)) if ".." not in Path(name).parts:
                file = self._folder / name.lstrip("/")
                file.parent.mkdir(parents=True, exist_ok=True)
                with file.open("ab" if appends else "wb") as stored:
                    stored.write(content)
            case ("facts", dict(facts)):
                milestones.add(facts, {})
            case ("leaves", str(why)):
                self._reasons_for_leaving[worker] = why

    def _report_machine_left_out(self, text: str) -> None:
        """Print `text` about a machine that is left out, and keep it in the log and run.json."""
        log.info("%s", text)
        milestones.extend("machines_left_out", text)
        print(f"\nquorate: {text}", file=sys.stderr)
