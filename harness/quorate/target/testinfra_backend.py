"""testinfra's host objects over the harness's shell. Its own backends have no command timeout."""

from collections.abc import Callable
from datetime import timedelta
from functools import partial
from typing import Any

from testinfra.backend.base import BaseBackend, CommandResult
from testinfra.host import Host

from quorate import lab_time
from quorate.plan.elements import Node
from quorate.plan.plan import GuestPlan
from quorate.target.shell import DEFAULT_DEADLINE, Result, Unreachable
from quorate.target.target import Shell
from quorate.target.vm_login import run_in
from quorate.waiting import Timeout


class ShellBackend(BaseBackend):  # type: ignore[misc]  # testinfra is untyped
    """The backend for one machine. `run_as_root` takes a command and its `deadline`."""

    NAME = "quorate"

    def __init__(self, name: str, run_as_root: Callable[..., Result]) -> None:
        super().__init__(name)
        self._run_as_root = run_as_root

    def run(
        self, command: str, *args: str, timeout: float | None = None, **_: Any
    ) -> CommandResult:
        """Run a command with testinfra's quoting, for at most `timeout` seconds.

        Raises:
            Timeout: that time has passed, which fails the test.
            Unreachable: the machine does not answer, which makes the test invalid.
        """
        deadline = DEFAULT_DEADLINE if timeout is None else timedelta(seconds=timeout)
        began_s = lab_time.now_s()
        try:
            done = self._run_as_root(self.get_command(command, *args), deadline=deadline)
        except Unreachable as error:
            if timeout is not None and lab_time.now_s() - began_s >= timeout:
                raise Timeout(str(error)) from None
            raise
        return self.result(done.code, done.command.encode(), done.stdout, done.stderr)

    def get_sudo_command(self, command: str, sudo_user: str | None) -> str:
        """Return the command of `host.sudo()`. A machine whose login is root may lack sudo."""
        return str(self.quote("runuser -u %s -- /bin/sh -c %s", sudo_user or "root", command))


def host_of(node: Node, shell: Shell) -> Host:
    """Return testinfra's host object for a node."""
    return _host(ShellBackend(node.name, partial(shell.run, node)))


def host_of_vm(vm: GuestPlan) -> Host:
    """Return testinfra's host object for the lab's copy of the user's own VM."""
    return _host(ShellBackend(vm.name, partial(run_in, vm)))


def _host(backend: ShellBackend) -> Host:
    """Return a testinfra host object that runs its commands through `backend`."""
    backend.set_host(host := Host(backend))
    return host
