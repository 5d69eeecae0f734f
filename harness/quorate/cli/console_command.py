"""The command `quorate console`: a guest's serial console, on whichever node runs it."""

import os
import select
import sys
import termios
import time
import tty
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from math import inf
from typing import Annotated

import typer

from quorate.cli.lab_commands import load_plan
from quorate.cli.options import LAB_DIR, LabDir, LabName, app
from quorate.errors import InputError, LabError
from quorate.lab.capsule import Capsule, require_root
from quorate.lab.state import State
lazy from quorate.lab.guest_console import Port, ports_of

STDIN = 0
LEAVE = b"\x1d"
"""Ctrl-], as in `virsh console`."""
ASK_CURSOR = b"\x1b[6n"
"""A shell sends it with each prompt. The terminal's answer to an old one would arrive as keys."""
POLL_S, LOCATE_S = 0.05, 1.0
ANSWER_S = 3.0
"""Seconds of the lab for the guest's answer, after input from a pipe has ended."""


@app.command()
def console(
    guest: Annotated[str, typer.Argument(help="A guest of the plan.", show_default=False)],
    lines: Annotated[int, typer.Option(min=0, help="Number of earlier lines to show.")] = 20,
    lab: LabName = "default",
    lab_dir: LabDir = LAB_DIR,
) -> None:
    """Attach to the serial console of a guest (VM), also if it does not boot.

    Follows the guest from node to node. Enter gives a shell, Ctrl-] leaves. With input from a pipe,
    it ends a few seconds after the input.
    """
    state = State(lab_dir, lab)
    plan, capsule = load_plan(state), Capsule(state)
    if guest not in plan.guests:
        raise InputError(f"no guest {guest!r} in the plan; name one of {', '.join(plan.guests)}")
    require_root()
    if capsule.running:
        screen = Screen(guest, ports_of(guest, state, plan))
        screen.show_last(lines)
        with _raw_keys():
            _attach(screen, capsule, ANSWER_S / plan.clock_rate)
    if not capsule.running:
        raise LabError(f"lab {lab!r} is down; type `quorate up`")


class Screen:
    """Shows a guest's output from all nodes, and sends keys to the node that runs it."""

    def __init__(self, guest: str, ports: Sequence[Port]) -> None:
        self._guest, self._ports = guest, ports
        self._hosts: list[Port] | None = None
        self._located_s = -inf

    def show_last(self, lines: int) -> None:
        """Print the last `lines` lines of the guest's console output so far."""
        earlier = b"".join(port.news() for port in self._ports).splitlines(keepends=True)
        _write_to_terminal(b"".join(earlier[-lines:]).replace(ASK_CURSOR, b"") if lines else b"")

    def refresh(self) -> None:
        """Show new output, and say where the guest runs if that has changed."""
        if time.monotonic() >= self._located_s + LOCATE_S:
            hosts = [port for port in self._ports if port.is_open()]
            if hosts != self._hosts:
                nodes = " and ".join(port.node for port in hosts) or "no node"
                print(f"[{self._guest} runs on {nodes}; Ctrl-] leaves]", file=sys.stderr)
            self._hosts, self._located_s = hosts, time.monotonic()
        _write_to_terminal(b"".join(port.news() for port in self._ports))

    def send(self, keys: bytes) -> None:
        """Type into the guest, if it runs on exactly one node."""
        if keys and self._hosts and len(self._hosts) == 1:
            self._hosts[0].send(keys)


def _attach(screen: Screen, capsule: Capsule, answer_s: float) -> None:
    """Connect the terminal to `screen`, until the user leaves, or the input or the lab ends."""
    inputs, end_s = [STDIN], inf
    while time.monotonic() < end_s and capsule.running:
        screen.refresh()
        if select.select(inputs, [], [], POLL_S)[0]:
            keys, leaves, _ = os.read(STDIN, 1024).partition(LEAVE)
            screen.send(keys)
            if leaves:
                return
            if not keys:
                inputs, end_s = [], time.monotonic() + answer_s


def _write_to_terminal(output: bytes) -> None:
    """Write the console's `output` to standard output at once, as it is."""
    sys.stdout.buffer.write(output)
    sys.stdout.buffer.flush()


@contextmanager
def _raw_keys() -> Iterator[None]:
    """Let a terminal pass on each key at once, Ctrl-C too."""
    if not os.isatty(STDIN):
        yield
        return
    before = termios.tcgetattr(STDIN)
    try:
        tty.setraw(STDIN)
        raw = termios.tcgetattr(STDIN)
        raw[tty.OFLAG] = before[tty.OFLAG]
        termios.tcsetattr(STDIN, termios.TCSANOW, raw)
        yield
    finally:
        termios.tcsetattr(STDIN, termios.TCSADRAIN, before)
        print()
