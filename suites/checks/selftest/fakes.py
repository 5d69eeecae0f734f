"""Fakes of a clock, a shell and a target."""

import re
from collections.abc import Callable
from contextlib import contextmanager
from pathlib import Path

from quorate.cluster.asking import HAS_PACEMAKER
from quorate.plan.plan import Acceleration
from quorate.target.shell import DEFAULT_DEADLINE, Result, SshShell, Unreachable
from quorate.target.target import Capability


class FakeClock:
    """A clock that advances only when someone sleeps, or when a test calls `jump`."""

    def __init__(self):
        self.now_s = 1000.0
        self._alarms: list[tuple[float, Callable[[], object]]] = []

    def monotonic(self):
        return self.now_s

    def sleep(self, seconds):
        self.now_s += seconds
        due = [alarm for alarm in self._alarms if alarm[0] <= self.now_s]
        self._alarms = [alarm for alarm in self._alarms if alarm not in due]
        for _, act in due:
            act()

    jump = sleep

    def after(self, seconds, act):
        """Call `act` when that much time has passed."""
        self._alarms.append((self.now_s + seconds, act))


class FakeShell(SshShell):
    """Answers commands by patterns, the newest first. Records commands and written files."""

    def __init__(self):
        super().__init__(Path("no-key"))
        self._answers: list[tuple[str, str | None, Result]] = []
        self.silent: set[str] = set()
        self.without_pacemaker: set[str] = set()
        self.asked: list[tuple[str, str]] = []
        self.files: dict[tuple[str, str], bytes] = {}
        self.modes: dict[tuple[str, str], int] = {}
        self.forgotten: list[str] = []

    def answer(self, pattern, stdout="", *, code=0, stderr="", on=None):
        """Set the answer to commands that match a regular expression, on one node or on all."""
        self._answers.insert(0, (pattern, on, Result("", "", code, stdout, stderr)))

    def run(self, node, command, *, deadline=DEFAULT_DEADLINE):
        if node.name in self.silent:
            raise Unreachable(f"{node}: does not answer (it is a fake)")
        if command == HAS_PACEMAKER:
            return Result(node.name, command, int(node.name in self.without_pacemaker), "", "")
        self.asked.append((node.name, command))
        self.commands += 1
        for pattern, on, answer in self._answers:
            if on in (None, node.name) and re.search(pattern, command):
                return Result(node.name, command, answer.code, answer.stdout, answer.stderr)
        raise AssertionError(f"the fake shell has no answer of {node} to: {command}")

    @contextmanager
    def dialog(self, node, command, *, deadline=DEFAULT_DEADLINE):
        def ask():
            return self.run(node, command).stdout.strip()

        yield ask

    def put(self, node, path, content, *, mode=420):
        data = content.encode() if isinstance(content, str) else content
        self.files[node.name, path], self.modes[node.name, path] = data, mode

    def forget(self, node):
        self.forgotten.append(node.name)


class FakePower:
    """Records which nodes have power, and notifies subscribers."""

    def __init__(self, plan):
        self.powered = dict.fromkeys(plan.nodes, True)
        self.stopped: set[str] = set()
        self.subscribers: dict[int, Callable[[str, str], None]] = {}

    def is_running(self, name):
        return self.powered[name]

    def pause(self, name):
        self.stopped.add(name)
        self._notify(name, "suspended")

    def unpause(self, name):
        self.stopped.discard(name)
        self._notify(name, "resumed")

    def is_paused(self, name):
        return name in self.stopped

    def power_off(self, name):
        self.powered[name] = False
        self.stopped.discard(name)
        self._notify(name, "stopped")

    def power_on(self, name):
        self.powered[name] = True
        self._notify(name, "started")

    def subscribe(self, notify):
        self.subscribers[len(self.subscribers)] = notify
        return len(self.subscribers) - 1

    def unsubscribe(self, subscription):
        del self.subscribers[subscription]

    def _notify(self, name, change):
        for notify in self.subscribers.values():
            notify(name, change)


class FakeLinks:
    """Records which cables are pulled, by node and network."""

    def __init__(self):
        self.pulled: set[tuple[str, str]] = set()

    def carrier(self, node, network):
        return (node, network) not in self.pulled

    def set_carrier(self, node, network, *, up):
        change = self.pulled.discard if up else self.pulled.add
        change((node, network))


class FakeBaseline:
    """A baseline that restores nothing."""

    identity: str | None = "first"
    broken: str | None = None
    restores = True
    is_unchanged = True

    def begin_test(self):
        pass

    def distrust(self, why):
        self.broken = why

    def freeze(self, name):
        pass


class FakeHost:
    """A host without files of the nodes."""

    pid: int | None = None

    def neighbours(self):
        return []

    def consoles(self):
        return {}

    def logs(self):
        return {}

    def end_boot_delay(self, node):
        pass

    def compare_copies(self):
        return {}


class FakeProcess:
    """A process that would run a command later. Records how it was ended."""

    pid = 4711

    def __init__(self, command, after):
        self.command = command
        self.after = after
        self.ended: list[str] = []

    def wait(self):
        self.ended.append("wait")
        return 0


class FakeTarget:
    """The smallest `Target` with all capabilities."""

    capabilities = frozenset(Capability)
    earlier_fencings = ()
    accel = Acceleration.TCG
    gone: str | None = None

    def __init__(self, plan, folder, shell):
        self.plan = plan
        self.folder = folder
        self.shell = shell
        self.power = FakePower(plan)
        self.links = FakeLinks()
        self.baseline = FakeBaseline()
        self.host = FakeHost()
        self.later: list[FakeProcess] = []

    @property
    def topology(self):
        return self.plan.topology

    @property
    def timings(self):
        return self.plan.timings_with(self.accel)

    def is_off(self, node):
        return not self.power.is_running(node.name)

    def redact(self, text):
        return text

    def run_later(self, command, *, after):
        self.later.append(FakeProcess(command, after))
        return self.later[-1]
