"""A look at each guest that was started on an emulated node and has not answered since.

Emulated SVM can deliver an interrupt to a guest that has interrupts off. Its kernel then waits for
a lock that it holds itself. The judge needs the guest's counters and registers to tell that from a
guest that the cluster keeps from booting.
"""

import re
import shlex
from collections.abc import Iterator
from contextlib import suppress

from quorate.errors import LabError
from quorate.plan.plan import Acceleration
from quorate.record.events import BootState, DomainChange, Read
from quorate.record.timeline import Timeline
from quorate.target.target import Capability, Target

LOOKS = 4
LOOK = "domstats --state --cpu-total --block {0}; qemu-monitor-command {0} --hmp 'info registers'"
REGISTERS = re.compile(r"[RE]IP=(\w+) [RE]FL=(\w+) .* HLT=(\d)")
INTERRUPT_FLAG = 0x200
RUNNING = 1
"""VIR_DOMAIN_RUNNING of libvirt."""


def note_stuck_boots(target: Target, timeline: Timeline) -> None:
    """Note the boot state of each emulated guest that was started and has not answered since.

    One that cannot be read leaves the verdict as it is.
    """
    if target.accel is not Acceleration.TCG or Capability.HOST not in target.capabilities:
        return
    for start in _unanswered_starts(timeline):
        node, guest = target.topology.nodes[start.node], target.topology.guests[start.guest]
        look = shlex.quote(LOOK.format(shlex.quote(guest.domain)))
        command = f"for _ in $(seq {LOOKS}); do virsh {look}; sleep 0.5; done"
        with suppress(LabError):
            if not target.is_off(node):
                output = target.shell.run(node, command).stdout
                if state := boot_state(start, output):
                    timeline.note(state)


def boot_state(start: DomainChange, output: str) -> BootState | None:
    """Return a guest's boot state from the `output` of several virsh calls; None if one failed."""

    def numbers(name: str) -> list[int]:
        """Return the number in each line `name=NUMBER` of the output. `name` is a regex."""
        return [*map(int, re.findall(rf"^ *{name}=(\d+)$", output, re.MULTILINE))]

    registers, cpu_ns = REGISTERS.findall(output), numbers(r"cpu\.time")
    reads = numbers(r"block\.\d+\.rd\.reqs")
    if len(registers) < LOOKS or len(cpu_ns) < LOOKS or not reads:
        return None
    return BootState(
        node=start.node,
        guest=start.guest,
        started_s=start.at_s,
        running={*numbers(r"state\.state")} == {RUNNING},
        has_read=any(reads),
        cpu_s=round(cpu_ns[-1] / 1e9, 1),
        addresses=tuple(address for address, _, _ in registers),
        interruptible=any(int(flags, 16) & INTERRUPT_FLAG for _, flags, _ in registers),
        halted=any(halted == "1" for _, _, halted in registers),
    )


def _unanswered_starts(timeline: Timeline) -> Iterator[DomainChange]:
    """Yield the start of each guest that still runs, and has answered no read since."""
    changes = (
        change
        for change in timeline.of(DomainChange)
        if change.detail.startswith(("Start", "Stop"))
    )
    answered_s = {read.guest: read.at_s for read in timeline.of(Read) if read.answered_s}
    for last in {(change.guest, change.node): change for change in changes}.values():
        if last.detail == "Started Booted" and answered_s.get(last.guest, 0.0) < last.at_s:
            yield last
