"""Root access to an existing cluster through the user's ssh: its config, agent and host keys."""

import base64
import os
import select
import shlex
import shutil
import subprocess
import tempfile
import threading
import time
import uuid
import weakref
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from datetime import timedelta
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate import lab_time
from quorate.errors import LabError
from quorate.plan.elements import Node
from quorate.target.inventory import Inventory
from quorate.target.shell import (
    CONNECT_DEADLINE,
    DEFAULT_DEADLINE,
    BaseShell,
    Result,
    Unreachable,
    shortened,
)

BEGIN, END = "quorate-begin", "quorate-end"
"""Around a command's output. A login may print something, and ssh has exit codes of its own."""
BASH = 'bash -c \'IFS= read -rd "" script && eval "$script"\''
"""Takes its script from standard input: sudo would copy an argument to the journal."""
FRAME = f"""export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin; echo {BEGIN}
( eval {{command}} ); code=$?; echo {END} >&2; exit $code\0"""
LOGIN = f"sh -c 'echo {BEGIN}; id -u; exec cat'"
"""Keeps the connection open until its input ends, so that none outlives a killed Quorate."""
OPTIONS = (
    *("BatchMode=yes", "ControlPersist=no", "ClearAllForwardings=yes", "RemoteCommand=none"),
    *("StrictHostKeyChecking=yes", "UpdateHostKeys=no", "LogLevel=ERROR", "ServerAliveCountMax=3"),
)
KEEPALIVE = timedelta(seconds=3)
ADVICE = {
    "HAS CHANGED": "its host key has changed; find out why, then correct known_hosts",
    "Host key verification failed": "its host key is not known; log in once and check the key",
    "UNPROTECTED PRIVATE KEY": "others can read your key, so ssh ignores it; chmod it to 600",
    "Permission denied": "the login is refused; load your key with ssh-add, or set user or key",
}


class Session:
    """A running ssh that is read line by line."""

    def __init__(self, command: Sequence[str]) -> None:
        pipe = subprocess.PIPE
        # In a session of its own, so that faults can still be reverted after Ctrl-C.
        self.process = subprocess.Popen(
            command, stdin=pipe, stdout=pipe, stderr=pipe, bufsize=0, start_new_session=True
        )
        self._unread = b""

    def send(self, text: str) -> None:
        """Write `text` to the command's input. If the command has ended, `line` reports that."""
        assert self.process.stdin
        with suppress(BrokenPipeError):
            self.process.stdin.write(text.encode())

    def line(self, within: timedelta) -> str:
        """Return the next line. Raises TimeoutError or EOFError."""
        assert self.process.stdout
        end_s = time.monotonic() + lab_time.machine_s(within)
        while b"\n" not in self._unread:
            left_s = max(0.0, end_s - time.monotonic())
            if not select.select([self.process.stdout], [], [], left_s)[0]:
                raise TimeoutError
            if not (more := self.process.stdout.read(65536)):
                raise EOFError
            self._unread += more
        line, _, self._unread = self._unread.partition(b"\n")
        return line.decode(errors="replace").strip()

    def skip_greeting(self, within: timedelta) -> None:
        """Discard what the login prints, up to the line that marks the command's beginning."""
        while not self.line(within).endswith(BEGIN):
            pass

    def close(self) -> str:
        """End ssh, and return its error messages."""
        assert self.process.stderr
        with self.process:
            self.process.kill()
            os.set_blocking(self.process.stderr.fileno(), False)
            return (self.process.stderr.read() or b"").decode(errors="replace")


class _Connection(NamedTuple):
    master: Session
    command: list[str]
    """Starts a root shell over it."""


class UserSsh(BaseShell):
    """A `Shell` with one connection to each node. A user other than root needs sudo."""

    def __init__(self, inventory: Inventory) -> None:
        self._inventory = inventory
        self._connections: dict[str, _Connection] = {}
        self._without_root: set[str] = set()
        self._locks = {name: threading.Lock() for name in inventory.addresses}
        self._sockets = tempfile.mkdtemp(prefix="quorate-")  # a socket's path has 107 bytes
        self.close = weakref.finalize(self, _close, self._connections, self._sockets)

    def login(self, node: str) -> list[str]:
        """Return the command with which the user logs in to a node."""
        given = self._inventory
        options = {"-F": given.ssh_config, "-i": given.key, "-l": given.user}
        words = [str(word) for pair in options.items() if pair[1] for word in pair]
        return ["ssh", *words, given.addresses[node]]

    def typed(self, node: str, command: str) -> str:
        """Return what the user types on this machine to run a command as root on a node."""
        login = [*self.login(node), *(["sudo"] if node in self._without_root else [])]
        if shlex.join(command.split()) == command:
            return shlex.join(["ssh", "-n", *login[1:], *command.split()])
        return f"printf %s {shlex.quote(command)} | {shlex.join(login)} bash"  # for any login shell

    def run(self, node: Node, command: str, *, deadline: timedelta = DEFAULT_DEADLINE) -> Result:
        """Run `command` as root on `node`, and return its result, whatever its exit code."""
        try:
            done = subprocess.run(
                self._connected(node.name),
                input=FRAME.format(command=shlex.quote(command)).encode(),
                capture_output=True,
                timeout=lab_time.machine_s(deadline),
                start_new_session=True,
                check=False,
            )
        except subprocess.TimeoutExpired:
            late = f"no end of `{shortened(command)}` in {deadline.total_seconds():.0f} s"
            raise Unreachable(f"{node}: {late}") from None
        _, begun, output = done.stdout.decode(errors="replace").partition(f"{BEGIN}\n")
        errors, ended, _ = done.stderr.decode(errors="replace").partition(f"{END}\n")
        if not begun and "sudo" in errors:
            way_out = "allow sudo without a password (NOPASSWD), or log in as root"
            raise Unreachable(f"{node}: {_last_line(errors)}; {way_out}")
        if not ended:
            raise Unreachable(f"{node}: went away in the middle of `{shortened(command)}`")
        return Result(node.name, command, done.returncode, output, errors)

    @contextmanager
    def session(self, node: Node, command: str) -> Iterator[Session]:
        """Start `command` on `node`, and yield the session that reads and writes its lines.

        Its input ends with the context, and with Quorate.

        Raises:
            Unreachable: also if the body waits for a line in vain.
        """
        with closing(Session(self._connected(node.name))) as session:
            try:
                session.send(FRAME.format(command=shlex.quote(f"exec 2> /dev/null\n{command}")))
                session.skip_greeting(CONNECT_DEADLINE)
                yield session
            except TimeoutError, EOFError:
                raise Unreachable(f"{node}: `{shortened(command)}` does not answer") from None

    @contextmanager
    def dialog(
        self, node: Node, command: str, *, deadline: timedelta = CONNECT_DEADLINE
    ) -> Iterator[Callable[[], str]]:
        """Start `command` on `node`; yield a function that sends a line and returns the answer."""
        with self.session(node, command) as session:

            def ask() -> str:
                """Send an empty line to the command, and return the line that it answers."""
                session.send("\n")
                return session.line(deadline)

            yield ask

    def put(self, node: Node, path: str, content: str | bytes, *, mode: int = 0o644) -> None:
        """Write `content` to the file `path` on `node`, after giving the file its `mode`."""
        data = base64.b64encode(content.encode() if isinstance(content, str) else content).decode()
        file, folder = shlex.quote(path), shlex.quote(str(PurePosixPath(path).parent))
        create = f"mkdir -p {folder} && install -m {mode:o} /dev/null {file}"
        self.check(node, f"{create} && base64 --decode > {file} <<< '{data}'")

    def forget(self, node: Node) -> None:
        """Drop the connection to `node`, because the node was lost or restored."""
        if connection := self._connections.get(node.name):
            connection.master.process.kill()
            connection.master.process.wait()

    def _connected(self, node: str) -> list[str]:
        """Return the ssh command that opens a root shell on `node`, after connecting if needed.

        Callers share one attempt. Otherwise each would wait for all others on a lost node.
        """
        waits = self._locks[node].locked()
        with self._locks[node]:
            known = self._connections.get(node)
            if known and known.master.process.poll() is None:
                return known.command
            if waits:
                raise Unreachable(f"{node}: does not answer")
            if known:
                self._connections.pop(node).master.close()
            self._connections[node] = self._connect(node)
            return self._connections[node].command

    def _connect(self, node: str) -> _Connection:
        """Start ssh's master connection to `node`, and return it. Raises Unreachable."""
        if not shutil.which("ssh"):
            raise LabError("ssh is not installed; type: sudo apt-get install openssh-client")
        shared = ["ssh", "-T", "-S", f"{self._sockets}/{uuid.uuid4().hex[:8]}"]
        options = [f"-o{option}" for option in (*OPTIONS, *_timeouts())]
        if self._inventory.key:  # sshd hangs up after six keys of an agent
            options.append("-oIdentitiesOnly=yes")
        master = Session([*shared, "-M", *options, *self.login(node)[1:], LOGIN])
        try:
            master.skip_greeting(2 * CONNECT_DEADLINE)
            if master.line(CONNECT_DEADLINE) != "0":
                self._without_root.add(node)
        except TimeoutError, EOFError:
            complaint = master.close()
            advice = (text for sign, text in ADVICE.items() if sign in complaint)
            why = next(advice, f"does not answer ({_last_line(complaint)})")
            raise Unreachable(f"{node}: {why}; try `{shlex.join(self.login(node))}`") from None
        shell = f"sudo -n {BASH}" if node in self._without_root else BASH
        # Without its master, ssh would connect by itself.
        return _Connection(master, [*shared, "-F/dev/null", "-oProxyCommand=false", "node", shell])


def _timeouts() -> Iterator[str]:
    """Yield ssh's options for the connect timeout and keepalives, scaled to the lab's clock."""
    yield f"ConnectTimeout={lab_time.machine_s(2 * KEEPALIVE):.0f}"
    yield f"ServerAliveInterval={lab_time.machine_s(KEEPALIVE):.0f}"


def _last_line(text: str) -> str:
    """Return the last line of ssh's error `text`, or "timeout" if it is empty."""
    return text.strip().rpartition("\n")[2] or "timeout"


def _close(connections: dict[str, _Connection], sockets: str) -> None:
    """Close all `connections`, and delete the folder `sockets` with their control sockets."""
    while connections:
        connections.popitem()[1].master.close()
    shutil.rmtree(sockets, ignore_errors=True)
