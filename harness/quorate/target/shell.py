"""SSH access to the nodes. Every command has a deadline."""

import io
import logging
import socket
import threading
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import Future
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

lazy from fabric import Config, Connection
lazy from paramiko.ssh_exception import SSHException

from quorate import deadlines, lab_time
from quorate.errors import LabError
from quorate.plan.elements import Node
lazy from quorate.target.node_command import RUNNERS

DEFAULT_DEADLINE = timedelta(minutes=2)
CONNECT_DEADLINE = timedelta(seconds=15)
KEEPALIVE = timedelta(seconds=5)
NO_EXIT_CODE = -1
"""paramiko's exit code for a connection that broke before the command ended."""
# paramiko's thread logs a traceback for each node that boots or loses power. `Unreachable` reports
# that already.
logging.getLogger("paramiko.transport").setLevel(logging.CRITICAL)


class ShellError(LabError):
    """A command on a node failed."""


class Unreachable(ShellError):
    """The node does not answer, or stopped answering during a command."""


@dataclass(frozen=True)
class Result:
    """The output and exit code of a command."""

    node: str
    command: str
    code: int
    stdout: str
    stderr: str

    @property
    def ok(self) -> bool:
        """Whether the exit code is 0."""
        return self.code == 0


class BaseShell(ABC):
    """What does not depend on how a node is reached."""

    @abstractmethod
    def run(self, node: Node, command: str, *, deadline: timedelta = DEFAULT_DEADLINE) -> Result:
        """Run `command` as root on `node`, and return its result, whatever its exit code."""

    def check(self, node: Node, command: str, *, deadline: timedelta = DEFAULT_DEADLINE) -> str:
        """Run `command`, which must succeed, as root on `node`, and return its standard output.

        Raises:
            ShellError: names the node, the command, its exit code and its last line of output.
        """
        done = self.run(node, command, deadline=deadline)
        if not done.ok:
            output = (done.stderr or done.stdout).strip().splitlines() or ["no output"]
            raise ShellError(f"{node}: `{shortened(command)}` ended with {done.code}: {output[-1]}")
        return done.stdout

    def each[T](self, nodes: Iterable[Node], act: Callable[[Node], T]) -> dict[str, T]:
        """Call `act` for several nodes in parallel, and return the results by node.

        The first exception of any call is raised. The threads are new each time: a thread stays in
        the network namespace in which it began, and a lab that is built anew has another one.
        """
        calls = {node.name: _in_background(act, node) for node in nodes}
        return {name: call.result() for name, call in calls.items()}


def _in_background[T](act: Callable[[Node], T], node: Node) -> Future[T]:
    """Call `act` for `node` in a thread that does not delay the end of the program.

    Python would wait for the threads of a `ThreadPoolExecutor`. After an error or an interrupt,
    those may try for minutes to reach a lab that is down.
    """
    call: Future[T] = Future()

    def run() -> None:
        """Store the result or the error of `act` in `call`."""
        try:
            call.set_result(act(node))
        except BaseException as error:  # noqa: BLE001  `result` raises it
            call.set_exception(error)

    threading.Thread(target=run, name="shell", daemon=True).start()
    return call


class SshShell(BaseShell):
    """Runs commands on all nodes, over one connection to each that is renewed when it broke."""

    def __init__(
        self,
        key: Path,
        addresses: Mapping[str, str] | None = None,
        *,
        reads_ssh_config: bool = True,
        user: str = "root",
    ) -> None:
        """`addresses` override the plan's management addresses, by the node's name.

        A lab reads no ssh_config: the user's `ProxyJump` or `Port` would lead away from its nodes.
        """
        self._overrides = {**RUNNERS, "load_ssh_configs": reads_ssh_config}
        self._key, self._user = key, user
        self._addresses = addresses or {}
        self._connections: dict[str, Connection] = {}
        self._lock = threading.Lock()
        self._connecting: dict[str, threading.Lock] = {}
        self.commands = 0
        """How many commands it has been given."""

    def run(self, node: Node, command: str, *, deadline: timedelta = DEFAULT_DEADLINE) -> Result:
        """Run a command as root and return its result, whatever its exit code.

        Raises:
            Unreachable: there was no connection, it broke, or `deadline` passed.
        """
        self.commands += 1
        late = threading.Event()
        try:
            connection = self._connected(node)
            with _closed_after(connection, deadline) as late:
                done = connection.run(command, hide=True, warn=True, in_stream=False)
        except (OSError, EOFError, SSHException) as error:
            if not late.is_set():
                self.forget(node)
                why = str(error) or type(error).__name__
                raise Unreachable(f"{node}: does not answer ({why})") from None
        if late.is_set():
            self.forget(node)
            limit_s = deadline.total_seconds()
            raise Unreachable(f"{node}: no end of `{shortened(command)}` in {limit_s:.0f} s")
        if done.exited == NO_EXIT_CODE:
            self.forget(node)
            raise Unreachable(f"{node}: went away in the middle of `{shortened(command)}`")
        return Result(node.name, command, done.exited, done.stdout, done.stderr)

    @contextmanager
    def dialog(
        self, node: Node, command: str, *, deadline: timedelta = CONNECT_DEADLINE
    ) -> Iterator[Callable[[], str]]:
        """Start `command` on `node`; yield a function that sends a line and returns the answer.

        The command answers each line with a line, so a request costs no new process.

        Example:
            with shell.dialog(node, "while read -r _; do echo $EPOCHREALTIME; done") as ask:
                print(ask(), ask())

        Raises:
            Unreachable: as `run`; also from `ask`, if an answer is late.
        """
        with self._reachable(node, command):
            connection = self._connected(node)
            assert connection.transport is not None
            with _closed_after(connection, CONNECT_DEADLINE):
                channel = connection.transport.open_session()
        with channel:
            lines = channel.makefile("r")

            def ask() -> str:
                """Send an empty line to the command, and return the line that it answers."""
                with self._reachable(node, command), _closed_after(connection, deadline):
                    channel.sendall(b"\n")
                    return _complete_line(str(lines.readline()))

            with self._reachable(node, command), _closed_after(connection, deadline):
                channel.exec_command(command)
            yield ask

    @contextmanager
    def _reachable(self, node: Node, command: str) -> Iterator[None]:
        """Turn an SSH error in the body into Unreachable, and drop the connection to `node`."""
        try:
            yield
        except (OSError, EOFError, SSHException) as error:
            self.forget(node)
            why = str(error) or type(error).__name__
            raise Unreachable(f"{node}: `{shortened(command)}` does not answer ({why})") from None

    def put(self, node: Node, path: str, content: str | bytes, *, mode: int = 0o644) -> None:
        """Write `content` to the file `path` on `node`, after giving the file its `mode`.

        Raises:
            Unreachable: as `run`.
        """
        data = content.encode() if isinstance(content, str) else content
        self.check(node, f"mkdir -p $(dirname {path}) && install -m {mode:o} /dev/null {path}")
        try:
            connection = self._connected(node)
            with _closed_after(connection, DEFAULT_DEADLINE):
                connection.put(io.BytesIO(data), path)
        except (OSError, EOFError, SSHException) as error:
            self.forget(node)
            raise Unreachable(f"{node}: cannot write {path} ({error})") from None

    def forget(self, node: Node) -> None:
        """Drop the connection, because the node was lost or restored."""
        with self._lock:
            connection = self._connections.pop(node.name, None)
        if connection is not None and connection.transport is not None:
            connection.transport.close()

    def _connected(self, node: Node) -> Connection:
        """Return an open connection. Concurrent callers share one handshake.

        A handshake takes an emulated node half a second.
        """
        with self._lock:
            connecting = self._connecting.setdefault(node.name, threading.Lock())
        with connecting:
            with self._lock:
                connection = self._connections.get(node.name)
            if connection is not None and connection.is_connected:
                return connection
            connection = self._connect(node)
            with self._lock:
                self._connections[node.name] = connection
            return connection

    def _connect(self, node: Node) -> Connection:
        """Open a connection that cannot block forever on a silent peer.

        fabric's own limits do not cover opening a channel: paramiko waits an hour for it.
        """
        limit = lab_time.machine_s(CONNECT_DEADLINE)
        connection = Connection(
            self._addresses.get(node.name, str(node.addresses["mgmt"])),
            user=self._user,
            config=Config(overrides=self._overrides),
            connect_timeout=int(limit),
            connect_kwargs={
                "key_filename": str(self._key),
                "allow_agent": False,
                "look_for_keys": False,
                "banner_timeout": limit,
                "auth_timeout": limit,
                "channel_timeout": limit,
            },
        )
        if isinstance(lab_time.source(), lab_time.Steady):
            connection.open()
        else:
            _open_in_lab_time(connection)
        assert connection.transport is not None
        connection.transport.channel_timeout = limit
        connection.transport.set_keepalive(int(KEEPALIVE.total_seconds()))
        return connection


def _open_in_lab_time(connection: Connection) -> None:
    """Open `connection` to a lab's node, with timeouts that count in the lab's time.

    With the lab's clock, fabric's own limits end too late.
    """
    wire = deadlines.connect(connection.host, connection.port, CONNECT_DEADLINE)

    def cut() -> None:
        """Shut the socket down, so that a login that hangs ends."""
        with suppress(OSError):  # it has ended already
            wire.shutdown(socket.SHUT_RDWR)

    connection.connect_kwargs["sock"] = wire
    with ExitStack() as on_error, deadlines.alarm(2 * CONNECT_DEADLINE, cut):
        on_error.callback(wire.close)
        connection.open()
        on_error.pop_all()


def _closed_after(
    connection: Connection, limit: timedelta
) -> AbstractContextManager[threading.Event]:
    """Return a context that closes `connection` if its body takes longer than `limit`.

    paramiko waits without a limit until a node confirms that a command or a transfer begins. A node
    that loses its power at that moment never does.
    """
    return deadlines.alarm(limit, connection.transport.close)


def _complete_line(line: str) -> str:
    """Return a line without its end. Raises EOFError if the line is incomplete."""
    if not line.endswith("\n"):
        raise EOFError("it has ended")
    return line.strip()


def shortened(command: str) -> str:
    """Return the beginning of a command, for a message."""
    line = " ".join(command.split())
    return line if len(line) <= 60 else line[:57] + "..."
