"""The messages in the text of a log: of syslog, journalctl, dmesg, the stack, libvirt and QEMU."""

import json
import re
from collections.abc import Iterator
from pathlib import PurePath
from time import gmtime, strftime
from typing import NamedTuple

from quorate.incident.line import LEVELS, NOTICE, STACK, Line, message
from quorate.incident.read.times import (
    BEFORE,
    DATED_S,
    UNTIMED_S,
    Calendar,
    stamp_of,
    style_of,
    time_of_day_s,
)
from quorate.site.read.source import Place

OF_SYSLOG = re.compile(
    r" +(?P<daemon>\[\d+\] +)?(?:(?P<node>[\w.-]+) +)??(?:[a-z0-7]+\.[a-z]+ +|<[\w.]+> +)??"
    r"(?:/(?:[\w.-]+/)*)?(?P<program>[^\s:\[(]+(?:\([^\s)]*\))?|\([^\s)]+\))"
    r"(?:(?P<pid> *\[\d+\])(?::| +(?P<function>\([^\s)]+\)))|:(?: \[\d+\]:)?(?!\S)"
    r"|(?<=corosync) (?= *(?:[a-z]+ +)?\[))(?P<text>.*)"
)
"""What follows the time in syslog, the journal, pacemaker.log and corosync.log."""
OF_HIDDEN_HOST = re.compile(
    r" +(?P<node>[^\s:]+(?: +[^\s:]+)?) +(?P<program>kernel|[^\s:\[]+(?=\[\d+\]))(?:\[\d+\])?:"
    r"(?P<text> .*)"
)
"""Whoever posts a log may replace its host with <node 1>, [redacted] or ***."""
OF_COLUMNS = re.compile(
    r'(?P<before>(?:[ "]*+[,;|\t][ "]*+[\w.-]++){1,5}?)[ "]*+[,;|\t][ "]*+'
    r'(?P<program>kernel|[\w.()-]++(?=\[\d+\]|:))(?:\[\d+\])?:?"?(?: *[,;|\t] *"?)?(?P<text>.*)'
)
"""A template of rsyslog, or the export of a log server: the host, maybe a level and a facility."""
NO_HOST = re.compile(rf"(?i){'|'.join(LEVELS)}|daemon|kern|user|syslog|auth(?:priv)?|local\d|\d+")
OF_RFC5424 = re.compile(
    r" (?P<node>\S+) (?P<program>\S+) \S+ \S+ (?:-|(?:\[(?:[^\]\\]|\\.)*\])+)(?P<text>.*)"
)
UNNAMED = {
    "corosync": re.compile(r" +(?P<text>(?:[a-z]+ +)?\[(?=[A-Z ]{6}\])[A-Z]+ *\] .*)"),
    "libvirtd": re.compile(r": \d+: (?P<text>[a-z]+ : .*)"),
    "qemu": re.compile(r":(?P<text>(?: .*)?)$"),
}
"""The programs whose own logs do not name them."""
UNTIMED = re.compile(
    rf"{BEFORE}(?:\[?(?P<clock>\d\d:\d\d:\d\d(?:\.\d+)?)\]? +)?"
    r"(?:(?:(?P<node>[\w.-]+) )??(?P<program>kernel|[^\s:\[]+(?=(?:: )?\[\d+\]:)"
    rf"|(?:{'|'.join(STACK)})[\w-]*(?=: +(?:{'|'.join(LEVELS)}): |: +\[[A-Z]))"
    r"(?:(?:: )?\[\d+\])?: |(?=(?:block )?drbd\d*(?: [^:]{0,99})?: ))(?P<text>.*)"
)
"""A line from which the date was cut off, or all of the time."""
OF_QEMU = re.compile(r"[> \t]*(?P<text>(?:\S*qemu-\S+:|kvm:|KVM\b) .*)")
"""Its last words have no time."""
OF_VM = re.compile(r"\n[> ]*[\d-]{10}[ T][\d:.]+(?:\+0000: (?!\d+: )|Z \S*(?:qemu|kvm)\S*: )")
DETAILS = re.compile(r" \| (?:[a-z ]+; )?[\w-]+=[^|\]]*$")
"""What pacemaker.log adds to a message for Pacemaker's developers."""
OF_APACHE = re.compile(r" \[[a-z_]*:?[a-z]+\d?\] (?:\[(?:pid|client) |[A-Z])")
"""It writes its times as `dmesg -T` does."""
UPTIME = re.compile(r" *\[ *\d+\.\d+\](?:\[ *\w+\])?")
LOST = re.compile(
    r".{0,80}\d[:.]\d\d.{0,99}(?:\[\d+\\?\]|kernel): |\S+\[\d+\]:\s.{0,20}\d:\d\d:\d\d"
)
"""A line of a log in an unknown form."""
LONGEST = 2000
"""Characters of a line that are read."""
MOST_WRAPPED = 6
"""So many lines without a time continue a message, as in a mail."""


class Entry(NamedTuple):
    """A message as its log has it. If it was wrapped, it is joined."""

    number: int
    text: str
    stamp: re.Match[str] | None


class Reader:
    """Reads any part of one log. Its beginning tells how it was written."""

    def __init__(self, name: str, head: str, calendar: Calendar) -> None:
        self._name, self._calendar = name, calendar
        self._is_untimed, self._width = False, 0
        self._vm_of_log = _vm_of_log(name, head)
        if not any(self.lines(head)):
            self._is_untimed = True
        self._width = self._terminal_width(head[: 2**14].split("\n"))

    def lines(self, text: str, number: int = 1) -> Iterator[Line]:
        """Yield the parsed log lines of `text`, whose first row has `number`.

        A line may name no node.
        """
        at_s = 0.0
        waiting: list[Line] = []
        for entry in self.entries(text, number):
            try:
                line = self._line(entry, at_s)
            except ValueError, KeyError, TypeError, RecursionError:
                continue
            if line and UNTIMED_S <= line.at_s < DATED_S and not self._is_untimed:
                waiting.append(line)
            elif line:
                at_s = line.at_s
                while waiting:
                    yield waiting.pop(0)._replace(at_s=at_s)
                yield line
        if at_s:
            yield from (line._replace(at_s=at_s) for line in waiting)

    def entries(self, text: str, first: int = 1) -> Iterator[Entry]:
        """Yield each possible message in `text`, unparsed, with its wrapped rows joined."""
        last, room, before = None, 0, ""
        for number, row in enumerate(text.split("\n"), first):
            stamp = stamp_of(row) if row else None
            if row and (begins := self._begins(row, stamp)):
                if last:
                    yield last
                last = Entry(number, row[:LONGEST] if stamp else row, stamp)
                room = MOST_WRAPPED if begins == "wraps" else 0
            elif last and room and _continues(row):
                rest = row if len(before) == self._width else f" {row.lstrip('>').strip()}"
                last, room = last._replace(text=(last.text + rest)[:LONGEST]), room - 1
            else:
                room = 0
            before = row
        if last:
            yield last

    def mark(self, row: str) -> str:
        """Classify `row`: "m" a message, "x" one not understood, "c" other text, "." the rest."""
        stamp = stamp_of(row)
        if self._begins(row, stamp):
            return "m" if not stamp or self._fields(row, stamp) else "x"
        return "x" if LOST.match(row) else "c" if _continues(row) else "."

    def style(self, text: str) -> str:
        """Return the style of the timestamps in `text`, such as "zone" or "uptime".

        Logs of one node and one style have one clock.
        """
        for _, row, stamp in self.entries(text):
            if stamp and self._fields(row, stamp):
                syslog = OF_SYSLOG.match(row, stamp.end())
                is_own = syslog and (syslog["function"] or syslog["daemon"])
                return "daemon" if is_own and style_of(stamp) == "day" else style_of(stamp)
        return "untimed" if self._is_untimed else "zone"

    def dated_s(self, text: str) -> list[float]:
        """Return the times of the messages in `text` whose timestamps have a year."""
        entries = self.entries(text)
        dated = (
            entry.text
            for entry in entries
            if not entry.stamp or style_of(entry.stamp) in ("zone", "year")
        )
        return [line.at_s for line in self.lines("\n".join(dated)) if line.at_s > DATED_S]

    def shown(self, text: str) -> str:
        """Return the first message of `text` for display: joined, and without quotation marks."""
        entry = next(self.entries(text), None)
        row = entry.text if entry and entry.number == 1 else text.partition("\n")[0]
        if row.startswith('{"') and (line := next(self.lines(row), None)):
            row = f"{strftime('%FT%T', gmtime(line.at_s))} {line.node} {line.program}: {line.text}"
        return DETAILS.sub("", row[:LONGEST]).lstrip('>|`#" \t').replace("\t", " ").rstrip()

    def _begins(self, row: str, stamp: re.Match[str] | None) -> str:
        """Return "wraps" or "ends" if a message begins in `row`, and otherwise "".

        With "wraps", the next row can continue the message.
        """
        if stamp:
            if stamp["year"] and not self._fields(row, stamp):  # a date within a wrapped message
                return ""
            return "ends" if self._vm_of_log and row.startswith(":", stamp.end()) else "wraps"
        if row.startswith('{"') or (self._vm_of_log and OF_QEMU.match(row, 0, LONGEST)):
            return "ends"
        return "wraps" if self._is_untimed and UNTIMED.match(row, 0, LONGEST) else ""

    def _line(self, entry: Entry, previous_s: float) -> Line | None:
        """Return `entry` as a line, or None. `previous_s` is the time of the line before it."""
        number, row, stamp = entry
        place = Place(self._name, number)
        if row.startswith('{"'):
            return self._line_of_json(json.loads(row), place)
        if not (fields := self._fields(row, stamp)):
            return None
        node, program, text = fields
        if program == "kernel" and (uptime := UPTIME.match(text)):
            text = text[uptime.end() :]
        elif self._vm_of_log and program.startswith(("qemu", "kvm")):
            program = f"qemu({self._vm_of_log})"
        level = int(stamp["priority"]) % 8 if stamp and stamp["priority"] else NOTICE
        at_s = self._calendar.seconds(stamp, previous_s) if stamp else UNTIMED_S + number / 10
        if not stamp and (untimed := UNTIMED.match(row, 0, LONGEST)) and untimed["clock"]:
            at_s = time_of_day_s(untimed["clock"], previous_s)
        return Line(at_s, node, program, *message(program, text, level), place)

    def _fields(self, row: str, stamp: re.Match[str] | None) -> tuple[str, str, str] | None:
        """Parse `row` into its node, program and text; None if it has no known format."""
        if not stamp:
            if self._vm_of_log and (match := OF_QEMU.match(row, 0, LONGEST)):
                return "", "qemu", match["text"]
            match = UNTIMED.match(row, 0, LONGEST)
            return match and (match["node"] or "", match["program"] or "kernel", match["text"])
        at = stamp.end()
        if stamp["rfc5424"] and (match := OF_RFC5424.match(row, at)):
            return match["node"].strip("-"), match["program"], match["text"]
        match = OF_SYSLOG.match(row, at)
        if _is_dmesg(stamp, match):
            return "", "kernel", row[at:]
        if stamp["agent"]:
            return "", stamp["agent"], row[at:]
        if match:
            return match["node"] or "", match["program"], match["text"]
        if match := OF_HIDDEN_HOST.match(row, at):
            return re.sub(r"[^\w.-]", "", match["node"]), match["program"], match["text"]
        if match := OF_COLUMNS.match(row, at):
            hosts = [
                word
                for word in re.findall(r"[\w.-]+", match["before"])
                if not NO_HOST.fullmatch(word)
            ]
            return hosts[-1] if hosts else "", match["program"], match["text"]
        for program, pattern in UNNAMED.items():
            if (match := pattern.match(row, at)) and (self._vm_of_log or program != "qemu"):
                return "", program, match["text"]
        return None

    def _line_of_json(self, fields: dict[str, str], place: Place) -> Line:
        """Return a line of `journalctl -o json`."""
        at_s = self._calendar.converted(int(fields["__REALTIME_TIMESTAMP"][:16]) / 1e6, 0)
        program, level = str(fields.get("SYSLOG_IDENTIFIER")), int(fields.get("PRIORITY", NOTICE))
        words = message(program, str(fields["MESSAGE"])[:LONGEST], level)
        return Line(at_s, str(fields["_HOSTNAME"]), program, *words, place)

    def _terminal_width(self, rows: list[str]) -> int:
        """Return the width at which a terminal has wrapped `rows`, or 0. It wraps within words."""
        pairs = zip(rows, map(self.mark, rows), map(self.mark, rows[1:]), strict=False)
        widths = [len(row) for row, mark, following in pairs if mark in "mx" and following == "c"]
        return widths[0] if len(widths) > 1 and len({*widths}) == 1 else 0


def _is_dmesg(stamp: re.Match[str], syslog: re.Match[str] | None) -> bool:
    """Return whether a row with `stamp` is one of dmesg.

    `drbd r0: ...` looks like a host and a program, but only a program has a process id.
    """
    is_ctime = (
        stamp["bracket"] and stamp["month"] and not OF_APACHE.match(stamp.string, stamp.end())
    )
    if not (is_ctime or stamp["uptime"] or (stamp["zone"] and "," in stamp[0])):
        return False
    if syslog and syslog["pid"]:
        return syslog["text"].startswith(" segfault")
    return not (syslog and syslog["program"] == "kernel")


def _continues(row: str) -> bool:
    """Return whether `row` may be the rest of a wrapped message."""
    text = row.lstrip("> \t")
    is_other = text.startswith(("-- ", "#", "```", "[root@")) or LOST.match(row)
    return bool(text.strip("-.`[] \r…")) and not is_other


def _vm_of_log(name: str, head: str) -> str:
    """Return the name of the VM, if it is the log that libvirt keeps for one."""
    if not OF_VM.search(f"\n{head}"):
        return ""
    stated = re.search(r"-name (?:guest=)?([\w.-]+)", head)
    return stated[1] if stated else PurePath(name).name.partition(".log")[0].removesuffix(".txt")
