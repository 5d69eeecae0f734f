"""The observer of the nodes' journals. It reads them once, at the end of a test."""

import re
import shlex
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from datetime import timedelta
from typing import NamedTuple

from quorate import lab_time
from quorate.errors import LabError
from quorate.observe.clock import Clock, Measured, clock_of, halts_of, measure
from quorate.observe.journal_entries import FIELDS, JournalEntry, parse, when_sent
from quorate.observe.observer import Observer
from quorate.plan.elements import Node
from quorate.record.boots import Life, life_of
from quorate.record.events import Blind, ClockReading, FirstBoot, JournalLine, JournalRead
from quorate.record.observers import JOURNALS
from quorate.record.overload import hangs
from quorate.record.power import SILENT_S, away, is_silent, losses_of_power
from quorate.record.timeline import Timeline
from quorate.target.shell import Unreachable
from quorate.target.target import Capability, Target
from quorate.waiting import Timeout, wait_until

BOOT = "read -r boot < /proc/sys/kernel/random/boot_id; echo $boot"
MARK = "quorate: trial {run} begins"
NOTE_MARK = "output=$EPOCHREALTIME; echo {mark} > /dev/kmsg && journalctl --sync || exit"
"""Writes the mark to the kernel's log, from which it reaches both journal and console. The journal
is on disk then. Without the sync, a node that lost its power 1.3 s later lost the mark as well."""
LINES = f"journalctl -q --no-pager -a -o json --output-fields={FIELDS}"
"""Without `-a`, journalctl prints a field of more than 4 KiB as null."""
ALL = f"{BOOT}; {LINES} -b"
SINCE = f"""{BOOT}
lines() {{{{ {LINES} --since=@{{epoch_s:.6f}} "$@" || exit; }}}}
if [ "$boot" = {{boot}} ]; then lines -b; exit; fi
boots=$(journalctl -q -F _BOOT_ID) || exit
for boot in $boots; do lines _BOOT_ID=$boot; done"""
"""Reads each boot separately, because each has its own clock: a restored node shows the time of its
checkpoint until it reboots. That clock is late, so all new lines are newer than its time. Boots
that ended before the test have no such line."""
KERNEL_LOG = "dmesg --decode --notime --level=emerg,alert,crit,err,warn"
KERNEL_ERROR = re.compile(
    r"^kern *:(?:(?!warn)\w+ *: |warn *: (?=WARNING: CPU:))(.+)", re.MULTILINE
)
MOST_ERRORS = 100
LOST = "the mark of the beginning is not in the journal: it was rotated or lost"
DEADLINE = timedelta(seconds=60)
BOOTING = timedelta(seconds=90)
"""An emulated node boots in 40 s."""
AT_ONCE_S = 2.0
"""A node that loses its power so soon after the first fault has had no time to react to it."""


class Begin(NamedTuple):
    """A node at the beginning of the test."""

    boot: str
    epoch_s: float
    """Time of the node's clock."""


class Journals(Observer):
    """Marks each node's journal in `start`, and reads what was added in `collect`."""

    name, watching = JOURNALS.name, JOURNALS.limits

    def __init__(self, target: Target, timeline: Timeline, *, run: str) -> None:
        self._target = target
        self._timeline = timeline
        self._mark = MARK.format(run=run)
        self._begun: dict[str, Begin] = {}

    def start(self) -> None:
        """Write the test's mark to each node's journal. A node that does not answer is a gap."""
        self._on_each_node(self._mark_beginning)

    def before_erasing(self, node: Node) -> None:
        """Read the journal of `node` now, before its disks are erased.

        Of its replacement, `collect` reads the last boot.
        """
        self._read(node)
        self._begun.pop(node.name, None)

    def collect(self) -> None:
        """Note every line since the beginning, of every boot of each node.

        A test that fails because a node was fenced ends while that node boots, so wait for it.
        """
        self._on_each_node(self._read_after_boot)

    def _on_each_node(self, act: Callable[[Node], None]) -> None:
        """Call `act` for all nodes at once. A node that is off or fails is noted as a gap."""

        def reach(node: Node) -> None:
            """Call `act` for `node`, or note a gap if the node is off or fails."""
            try:
                if self._target.is_off(node):
                    raise Unreachable(f"{node}: no power")
                act(node)
            except LabError as gap:
                self._note_gap(node.name, str(gap))

        self._target.shell.each(self._target.topology.nodes.values(), reach)

    def _mark_beginning(self, node: Node) -> None:
        """Write the test's mark to the journal of `node`, and note its clock and kernel errors."""
        first = NOTE_MARK.format(mark=shlex.quote(self._mark))
        measured = measure(self._target.shell, node, first=first)
        self._begun[node.name] = Begin(measured.boot, float(measured.output))
        self._note_clock(node, measured)
        logged = self._clean(self._target.shell.run(node, KERNEL_LOG).stdout.encode())
        if errors := tuple(dict.fromkeys(KERNEL_ERROR.findall(logged.decode(errors="replace")))):
            self._timeline.note(FirstBoot(node=node.name, errors=errors[:MOST_ERRORS]))

    def _read_after_boot(self, node: Node) -> None:
        """Read the journal of `node`, after waiting for its boot if that is needed."""
        if self._can_be_left(node):
            raise Unreachable(f"{node}: it boots, and has logged nothing of the fault")
        if not hangs(self._timeline.record(), node.name):
            with suppress(Timeout):
                wait_until(f"{node} answers", lambda: self._answers(node), within=BOOTING)
        self._read(node)

    def _can_be_left(self, node: Node) -> bool:
        """Return whether the journal of `node` may stay unread: it is off since the first fault."""
        record = self._timeline.record()
        if not away(record, node.name):
            return False
        lost_s, back_s = losses_of_power(record, node.name)[-1]
        early = all(lost_s < fault.at_s + AT_ONCE_S for fault in record.faults)
        return early and record.observed_until_s < back_s + SILENT_S

    def _answers(self, node: Node) -> bool:
        """Return whether `node` accepts a login. In a lab, first end its boot delay.

        Nothing is measured any more, so that delay has no use. It can be ended only once the kernel
        runs, and a login that is too early takes 15 s to fail.
        """
        if Capability.HOST in self._target.capabilities:
            self._target.host.end_boot_delay(node)
        if is_silent(self._timeline, node.name):
            return False
        try:
            return self._target.shell.run(node, "true").ok
        except Unreachable:
            return False

    def _read(self, node: Node) -> None:
        """Read a node's journal: all of this boot if the node was not reached at the beginning."""
        begun = self._begun.get(node.name)
        command = SINCE.format(**begun._asdict()) if begun else ALL
        asked_s = lab_time.now_s()
        answer = self._target.shell.check(node, command, deadline=DEADLINE)
        boot, *lines = self._clean(answer.encode()).decode(errors="replace").strip().split("\n")
        present = self._note_clock(node, measure(self._target.shell, node))
        lives: dict[str, list[JournalEntry]] = {
            boot_id: [] for boot_id in (begun.boot if begun else boot, boot)
        }
        entries, complete = self._entries(node, lines)
        for entry in entries:
            lives.setdefault(entry.boot, []).append(entry)
        for life in (Life(node.name, boot_id) for boot_id in lives):
            noted = self._note_lines(life, when_sent(lives[life.boot]), self._clock(life, present))
            since_s = self._since_s(life, noted)
            if complete and since_s is not None:
                until_s = asked_s if life.boot == boot else max(line.at_s for line in noted)
                read = JournalRead(**life._asdict(), since_s=since_s, until_s=until_s)
                self._timeline.note(read)

    def _entries(self, node: Node, lines: Iterable[str]) -> tuple[list[JournalEntry], bool]:
        """Return all entries, and whether every line could be parsed."""
        entries, bad = [], []
        for line in lines:
            try:
                entries.append(parse(line, self._clean))
            except ValueError as error:
                bad.append(f"{line[:60]!r} ({error})")
        if bad:
            self._note_gap(node.name, f"{len(bad)} lines of the journal are damaged: {bad[0]}, ...")
        return entries, not bad

    def _note_lines(
        self, life: Life, entries: Iterable[JournalEntry], clock: Clock
    ) -> Sequence[JournalLine]:
        """Note the journal `entries` of the boot `life` at this machine's time, and return them."""
        halts = halts_of(self._timeline, life.node)
        return [
            self._timeline.note(
                JournalLine(
                    at_s=max(0.0, clock.monotonic(entry.epoch_s, halts)),
                    **life._asdict(),
                    who=entry.who,
                    priority=entry.priority,
                    text=text,
                )
            )
            for entry in entries
            for text in entry.lines
        ]

    def _since_s(self, life: Life, lines: Sequence[JournalLine]) -> float | None:
        """Return from when the journal `lines` of the boot `life` are complete; None for a gap.

        That is at the test's mark, or at the first line of a later boot.
        """
        begun = self._begun.get(life.node)
        moments = [line.at_s for line in lines]
        missing = f"the journal has nothing of boot {life.boot}"
        if begun and begun.boot == life.boot:
            texts = zip(moments, (f"{line.who}: {line.text}" for line in lines), strict=True)
            moments = [at_s for at_s, text in texts if self._mark in text]
            missing = LOST
        if not moments:
            self._note_gap(life.node, missing)
        return min(moments, default=None)

    def _clock(self, life: Life, present: Clock) -> Clock:
        """Return the best measured clock of a boot, or the present boot's if there is none."""
        readings = [
            reading for reading in self._timeline.of(ClockReading) if life_of(reading) == life
        ]
        if not readings:
            readings = [self._timeline.note(present.reading(life, "journals"))]
        return clock_of(min(readings, key=lambda reading: reading.uncertainty_s))

    def _note_clock(self, node: Node, measured: Measured) -> Clock:
        """Note the `measured` clock of `node`, and return it."""
        self._timeline.note(measured.clock.reading(Life(node.name, measured.boot), "journals"))
        return measured.clock

    def _clean(self, text: bytes) -> bytes:
        """Remove the lab's secrets, so that none enters the record."""
        return self._target.redact(text)

    def _note_gap(self, node: str, reason: str) -> None:
        """Note that the journal of `node` was not read, and why."""
        self._timeline.note(Blind(observer=self.name, part=node, reason=reason))
