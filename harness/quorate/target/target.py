"""The protocols of a target, that is, of a cluster under test.

Faults, observers and `Cluster` depend on these protocols alone. The lab is one target. An existing
cluster that only SSH can reach is another.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from datetime import timedelta
from enum import StrEnum
from pathlib import Path
from typing import Protocol

from quorate.errors import Unsupported as Unsupported
from quorate.plan.elements import Guest, Node
from quorate.plan.plan import Acceleration, Plan
from quorate.plan.settings import Timings
from quorate.plan.topology import Topology
from quorate.record.status import Fencing
from quorate.target.shell import DEFAULT_DEADLINE, Result


class Capability(StrEnum):
    """A part of `Target` that only some targets offer. Each has a protocol of its own."""

    POWER = "power"
    LINKS = "links"
    BASELINE = "baseline"
    HOST = "host"


Needs = frozenset[Capability]
"""The capabilities that a fault or an observer needs besides a shell."""


class Shell(Protocol):
    """Root access to all nodes."""

    def run(self, node: Node, command: str, *, deadline: timedelta = DEFAULT_DEADLINE) -> Result:
        """Run `command` as root on `node`, and return its result, whatever its exit code.

        Raises Unreachable if there was no connection, it broke, or `deadline` passed.
        """

    def check(self, node: Node, command: str, *, deadline: timedelta = DEFAULT_DEADLINE) -> str:
        """Run `command`, which must succeed, as root on `node`, and return its standard output."""

    def dialog(
        self, node: Node, command: str, *, deadline: timedelta = DEFAULT_DEADLINE
    ) -> AbstractContextManager[Callable[[], str]]:
        """Start `command` on `node`; yield a function that sends a line and returns the answer.

        `SshShell.dialog` has an example.
        """

    def put(self, node: Node, path: str, content: str | bytes, *, mode: int = 0o644) -> None:
        """Write `content` to the file `path` on `node`, after giving the file its `mode`."""

    def each[T](self, nodes: Iterable[Node], act: Callable[[Node], T]) -> dict[str, T]:
        """Call `act` for all `nodes` in parallel, and return the results by the node's name."""

    def forget(self, node: Node) -> None:
        """Drop the connection to `node`, because the node was lost or restored."""


class Power(Protocol):
    """The power supply of each node, by the node's name.

    Only a target with `Capability.HOST` is asked to pause a node, or for a subscription.
    """

    def is_running(self, name: str) -> bool:
        """Return whether the node has power."""

    def power_off(self, name: str) -> None:
        """Cut the power without a shutdown. Does nothing if it is off."""

    def power_on(self, name: str) -> None:
        """Switch the power on. Does nothing if it is on."""

    def pause(self, name: str) -> None:
        """Stop the node's processors. Its memory, its power and its links stay as they are.

        Raises:
            LabError: the node's processors cannot be stopped.
        """

    def unpause(self, name: str) -> None:
        """Let the node's processors run again. Does nothing if they run or have no power."""

    def is_paused(self, name: str) -> bool:
        """Return whether the node has power and its processors are stopped."""

    def subscribe(self, notify: Callable[[str, str], None]) -> int:
        """Call `notify(node, change)` for each change of power from now on.

        Returns the number of the subscription.
        """

    def unsubscribe(self, subscription: int) -> None:
        """End a subscription. May be called again."""


class Links(Protocol):
    """The link of each node on each network, by their names."""

    def carrier(self, node: str, network: str) -> bool:
        """Return whether the link is up, now and for the node's next start."""

    def set_carrier(self, node: str, network: str, *, up: bool) -> None:
        """Set the link up or down, now and for the node's next start."""


class Baseline(Protocol):
    """The state from which every test starts."""

    broken: str | None
    """Why the target cannot return to it. Once it is set, no test runs on the target."""
    restores: bool
    """Whether it is saved. Otherwise a test leaves the cluster as it was."""

    @property
    def identity(self) -> str | None:
        """Unique name of the saved state; None if there is none."""

    @property
    def is_unchanged(self) -> bool:
        """Whether the nodes are as they were saved: none has got a command since `begin_test`."""

    def begin_test(self) -> None:
        """Return the whole target to the state from which every test starts.

        Raises:
            LabError: the target cannot return.
        """

    def distrust(self, why: str) -> None:
        """Note `why` the cluster does not settle when it starts from this baseline."""

    def freeze(self, name: str) -> None:
        """Save the present state of the target for inspection, then restore the target.

        Raises:
            LabError: it cannot be saved.
        """


class Host(Protocol):
    """The machine that runs the nodes. It observes them from outside."""

    @property
    def pid(self) -> int | None:
        """The process whose children run the nodes; None if they are gone."""

    def neighbours(self) -> Iterable[int]:
        """Return the processes of other labs on this machine, and of their runs.

        They share its processors with the lab by agreement.
        """

    def consoles(self) -> Mapping[str, Path]:
        """Return each machine's console file: `alpha` for a node, `alpha-web` for a guest."""

    def logs(self) -> Mapping[str, Path]:
        """Return the logs of the programs that run the nodes, by name. A file may be missing."""

    @property
    def private(self) -> Path:
        """The folder for what the user's own VM shows. No report gets any of it."""

    def console_of(self, node: Node, guest: Guest) -> Path:
        """Return the file with the output of a guest on a node."""

    def end_boot_delay(self, node: Node) -> None:
        """Let `node` continue its boot at once if it is waiting for `boot_delay_s`."""

    def compare_copies(self, sizes_mib: Mapping[str, int] | None = None) -> dict[str, int | None]:
        """Compare both copies of each volume, by default with the sizes of the plan.

        Returns the offset in bytes of the first difference by volume, None if there is none.

        Raises:
            ShellError: a data node does not report where its volumes are.
            LabError, OSError: the disks cannot be read.
        """

    def missed_writes(
        self, volume: str, sizes_mib: Mapping[str, int] | None = None
    ) -> dict[int, str]:
        """Return the pages of a volume that one node may have missed since the checkpoint.

        Each offset in bytes has the node whose copy is unchanged, or "" if both have changed.
        Raises as `compare_copies` does.
        """


class Job(Protocol):
    """A process of the target, the leader of its process group."""

    @property
    def pid(self) -> int:
        """The process id on this machine, which is also that of the process group."""

    def wait(self) -> int:
        """Wait for the end of the process and return its exit status."""


class Target(Protocol):
    """A cluster that can be tested.

    `power`, `links`, `baseline` and `host` raise `Unsupported` unless their capability is listed.
    """

    plan: Plan
    """What builds it, or else `Plan.about`. Suites and faults get `running_plan`."""

    @property
    def topology(self) -> Topology:
        """The cluster's nodes, votes, rings, volumes and guests."""

    @property
    def earlier_fencings(self) -> Collection[Fencing]:
        """What Pacemaker's history had before the test. Snapshots leave it out."""

    @property
    def capabilities(self) -> frozenset[Capability]:
        """What the target offers besides a shell."""

    @property
    def accel(self) -> Acceleration:
        """Whether the nodes run under KVM or are emulated."""

    @property
    def timings(self) -> Timings:
        """The cluster's timings for the acceleration `accel`, KVM or emulation."""

    @property
    def folder(self) -> Path:
        """The harness's folder for files about the target."""

    @property
    def gone(self) -> str | None:
        """Why the target has ended, so that no test can run on it; None while it exists."""

    @property
    def shell(self) -> Shell:
        """Root access to the nodes."""

    @property
    def power(self) -> Power:
        """The nodes' power supply."""

    @property
    def links(self) -> Links:
        """The nodes' links."""

    @property
    def baseline(self) -> Baseline:
        """The state from which every test starts."""

    @property
    def host(self) -> Host:
        """The machine that runs the nodes."""

    def is_off(self, node: Node) -> bool:
        """Return whether the node is known to have no power, so that it cannot answer."""

    def redact(self, text: bytes) -> bytes:
        """Return the text without the target's secrets."""

    def run_later(self, command: Sequence[str], *, after: timedelta) -> Job:
        """Start a process that runs `quorate` with the words `command` here, `after` a delay.

        The process outlives the harness and ends with the target.
        """


def running_plan(target: Target) -> Plan:
    """Return the target's plan, with the settings that its files have."""
    return target.plan.as_running(target.topology)


def require(target: Target, needs: Iterable[Capability], who: str) -> None:
    """Check that the target offers all needed capabilities.

    Raises:
        Unsupported: names `who`, and the capabilities that are missing.
    """
    if lacking := sorted(set(needs) - target.capabilities):
        offered = ", ".join(sorted(target.capabilities)) or "SSH alone"
        raise Unsupported(f"{who} needs {' and '.join(lacking)}; this target offers {offered}")
