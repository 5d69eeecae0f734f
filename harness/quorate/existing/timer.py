"""A timer on a node that reverts a fault, unless Quorate keeps resetting it."""

import shlex
import threading
import uuid
from contextlib import suppress
from datetime import timedelta

from quorate import lab_time
from quorate.plan.elements import Node
from quorate.target.shell import Unreachable
from quorate.target.target import Shell

FOLDER = "/run"
PREFIX = "quorate-revert-"
SCRIPT = """\
exec 3<> {folder}/reset
touch {folder}/armed
while read -r -t {after_s} -u 3 && [ -e {folder}/armed ]; do :; done
for _ in {{1..60}}; do
  [ -e {folder}/armed ] || break
  ( {revert} ) && break
  sleep 5
done
rm -r {folder}"""
"""A revert may fail at first: during an election, or while a fence device is busy."""
ARM = """\
mkdir -m 700 {folder} && mkfifo {folder}/reset && printf '%s\\n' {script} > {folder}/script &&
systemd-run --quiet --collect --unit {name} /bin/bash {folder}/script &&
for _ in {{1..100}}; do [ -e {folder}/armed ] && exit; sleep 0.2; done
rm -rf {folder}; exit 1"""
RESET = "[ ! -p {folder}/reset ] || echo 1<> {folder}/reset"
CANCEL = f"rm -f {{folder}}/armed; {RESET}"


class NodeTimer:
    """A timer on one node that runs `revert` after `after_s` without a reset from Quorate.

    It runs as a transient service, so that it does not end with the SSH session.
    """

    def __init__(self, shell: Shell, node: Node, revert: str, *, after_s: float) -> None:
        self._shell, self._node = shell, node
        self._period = timedelta(seconds=after_s / 4)
        name = f"{PREFIX}{uuid.uuid4().hex[:8]}"
        self._folder = f"{FOLDER}/{name}"
        script = SCRIPT.format(folder=self._folder, after_s=after_s, revert=revert)
        self.command = ARM.format(folder=self._folder, name=name, script=shlex.quote(script))
        self._end = threading.Event()

    def arm(self) -> None:
        """Start the timer. Raises ShellError unless it runs."""
        self._shell.check(self._node, self.command)
        threading.Thread(target=self._keep_resetting, name="timer", daemon=True).start()

    def release(self) -> None:
        """Stop resetting the timer, so that it runs out and reverts the fault."""
        self._end.set()

    def cancel(self) -> None:
        """End the timer, because the fault was reverted."""
        self.release()
        self._send(CANCEL)

    def _keep_resetting(self) -> None:
        """Reset the timer four times in each of its periods, until it is released."""
        while not self._end.wait(lab_time.machine_s(self._period)):
            self._send(RESET)

    def _send(self, command: str) -> None:
        """Run the template `command` for this timer on its node. A silent node is ignored."""
        with suppress(Unreachable):  # the timer then runs out, and a revert is safe to repeat
            self._shell.run(self._node, command.format(folder=self._folder))


class NodeTimers:
    """One timer on each node that can revert a fault, since a fencing ends a node's timer."""

    def __init__(self, shell: Shell, nodes: list[Node], revert: str, *, after_s: float) -> None:
        self._timers = [NodeTimer(shell, node, revert, after_s=after_s) for node in nodes]
        self.command = self._timers[0].command
        self.is_cancelled = False

    def arm(self) -> None:
        """Start each timer. Raises ShellError unless all run."""
        for timer in self._timers:
            timer.arm()

    def release(self) -> None:
        """Stop resetting the timers, so that they run out and revert the fault."""
        for timer in self._timers:
            timer.release()

    def cancel(self) -> None:
        """End the timers, because the fault was reverted."""
        self.is_cancelled = True
        for timer in self._timers:
            timer.cancel()
