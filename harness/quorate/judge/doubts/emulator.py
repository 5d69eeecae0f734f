"""A guest that the emulator has hung or crashed. That says nothing about the cluster.

Until a guest reads its disk, it depends on nothing of the cluster but its definition. A guest that
waits for its disk halts or takes interrupts, and one with a wrong definition panics.
"""

import re
from collections.abc import Iterator
from itertools import product

from quorate.record.events import BootState, ConsoleLine, DomainChange
from quorate.record.finding import Doubt
from quorate.record.rules import disturbed
from quorate.record.timeline import Record

LEAST_CPU_S = 20.0
"""CPU time without a read from which a guest is not merely starved by a fault."""
KERNEL = 0xFFFF_8000_0000_0000
"""The lowest address of a 64-bit kernel. Firmware polls a disk with interrupts off, below it."""
LOOP_BYTES = 4096
AT_SYSCALL = re.compile(r"double fault: .*\n(?:.*\n){,6}.*RIP: 0010:entry_SYSCALL_64\+0x0/")
"""Something has interrupted the kernel's first instruction, still on the program's stack. A real
CPU does not do that: SYSCALL switches interrupts off."""


def hung_guests(record: Record) -> Iterator[Doubt]:
    """Yield each guest whose kernel spins in one place with interrupts off, before any read."""
    for state in record.of(BootState):
        has_panicked = "Kernel panic" in _console_text(record, state.node, state.guest)
        if _spins(state) and not state.has_read and not has_panicked:
            when = (state.started_s, state.at_s)
            yield disturbed.hung(state.guest, when, state.cpu_s, node=state.node)


def crashed_guests(record: Record) -> Iterator[Doubt]:
    """Yield each emulated guest whose kernel had a double fault that no real CPU gives."""
    if record.opened.acceleration != "tcg":
        return
    for node, guest in product(record.opened.data_nodes, record.opened.guests):
        if AT_SYSCALL.search(_console_text(record, node, guest)):
            changes = (
                change
                for change in record.of(DomainChange)
                if (change.node, change.guest) == (node, guest)
            )
            reset_s = next(
                (change.at_s for change in changes if change.event == "reboot"), record.settled_s
            )
            yield disturbed.crashed(guest, (reset_s, None), node=node)


def _spins(state: BootState) -> bool:
    """Return whether `state` shows a busy kernel in one short loop, with interrupts off."""
    addresses = [int(address, 16) for address in state.addresses]
    in_one_loop = min(addresses) >= KERNEL and max(addresses) - min(addresses) < LOOP_BYTES
    is_busy = state.running and not state.halted and state.cpu_s >= LEAST_CPU_S
    return in_one_loop and is_busy and not state.interruptible


def _console_text(record: Record, node: str, guest: str) -> str:
    """Return all that the console of `guest` has shown on `node`."""
    return "\n".join(
        line.text for line in record.of(ConsoleLine) if line.machine == f"{node}-{guest}"
    )
