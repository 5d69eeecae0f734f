"""The periods in which something may have happened, and their lines from all logs."""

import re
from collections import Counter, deque
from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from itertools import chain
from statistics import median

from quorate.incident.line import STACK, Line
from quorate.incident.messages import Kind, fact_of, facts_of
from quorate.incident.read.clocks import VERSION, WORDS, Clock, Clocks
from quorate.incident.read.hosts import name_hosts
from quorate.incident.read.log import Log
from quorate.incident.read.times import DATED_S, Calendar
from quorate.incident.read.unpack import Stored
from quorate.incident.signs import BOOTS, ENDING_S, ENDS, SIGNS, is_back, is_sign, may_tell
from quorate.site.site import short

BEFORE_S, AFTER_S, LONGEST_S = 900, 600, 6 * 3600
"""What is read around a sign, and in one piece."""
MOST_LINES, MOST_IN_MINUTE = 100_000, 300
"""Lines of a period; and lines of one program in a minute that are no facts."""
MOST_ALIKE = 20
"""So many lines of one shape stand for it in a whole log."""
NUMBERED = re.compile("with status|returned|Setting")
"""With another number, such a line is a fact."""
SMALL = 2**22
"""Logs of so many bytes in all are read whole."""
HOUR_S, DAY_S = 3600, 86400


class Periods:
    """The logs of all nodes, scanned once, and the periods in them that are worth reading."""

    def __init__(self, stored: Sequence[Stored], progress: Callable[[str], None]) -> None:
        self.calendar = Calendar(
            max(DATED_S * 2, *(file.changed_s for file in stored)) - 180 * DAY_S
        )
        self.logs = [Log(file, self.calendar) for file in stored]
        if dated := [at_s for log in self.logs for at_s in log.dated_s]:
            self.calendar.near_s = median(dated)
        self.guesses = name_hosts(self.logs)
        self.logs.sort(key=lambda log: log.first.at_s % 1 == 0)  # of two copies, the first counts
        self.clocks = Clocks()
        self.leads_s: dict[tuple[str, str], float] = {}
        """The corrections that were made, by file and node."""
        self.crowded_s: list[float] = []
        self._minutes: set[tuple[Clock, int]] = set()
        self._boots: list[Line] = []
        self._ends: dict[str, list[tuple[Clock, Line]]] = {}
        self._repeated: set[int] = set()
        for log in self.logs:
            progress(f"reading {log.name}")
            log.scan((*SIGNS, *WORDS, *BOOTS), VERSION, partial(self._note, log.style))
        self.clocks.compare()
        with_kernel = {short(node) for log in self.logs if log.has_kernel for node in log.nodes}
        self.used = [
            log
            for log in self.logs
            if log.style != "uptime" or log.has_kernel or {*map(short, log.nodes)} - with_kernel
        ]
        """Without a dmesg that repeats a journal: its uptime would make each incident two."""
        self.is_small = sum(log.size for log in self.used) <= SMALL

    def _note(self, style: str, line: Line) -> bool:
        """Index `line` during the first scan, and return whether its repetitions can matter.

        The index has clocks, boots, ends of nodes, and the minutes with signs of trouble.
        """
        clock = Clock(short(line.node), style)
        is_shared = self.clocks.note(clock, line)
        kind = fact.kind if (fact := fact_of(line)) else Kind.ERROR
        if kind is Kind.BOOTED:
            self._boots.append(line)
        if fact and kind in ENDS:
            self._ends.setdefault(short(fact.node), []).append((clock, line))
        if not is_sign(line):
            return is_shared or kind in (Kind.BOOTED, *ENDS)
        if kind in (Kind.FAILED_EARLIER, Kind.ERROR) and not line.text.startswith("Setting"):
            same = hash(line.text if fact else (line.shape, line.at_s // DAY_S))
            if same in self._repeated:
                return True
            self._repeated.add(same)
        self._minutes.add((clock, int(line.at_s // 60) * 60))
        return True

    @property
    def whole(self) -> tuple[float, float]:
        """The first and the last moment in the logs, with a date if any has one."""
        times_s = self._times_s()
        times_s = [at_s for at_s in times_s if at_s > DATED_S] or times_s
        return min(times_s), max(times_s)

    def _times_s(self) -> list[float]:
        """Return the first and the last time of each block of the logs, on the common clock."""
        return [
            at_s - self.clocks.lead_s(Clock(short(log.first.node), log.style), at_s)
            for log in self.used
            for block in log.blocks
            for at_s in (block.from_s, block.until_s)
        ]

    def between(self, from_s: float, until_s: float) -> list[tuple[float, float]]:
        """Return the periods with signs of trouble between `from_s` and `until_s`.

        Small logs are one period.
        """
        if self.is_small:
            return [(min(self._times_s()) - DAY_S, max(self._times_s()) + DAY_S)]
        periods: list[tuple[float, float]] = []
        signs_s = sorted(at_s - self.clocks.lead_s(clock, at_s) for clock, at_s in self._minutes)
        for at_s in (at_s for at_s in signs_s if from_s - 60 <= at_s <= until_s):
            if not periods or at_s - BEFORE_S > periods[-1][1]:
                periods.append((at_s - BEFORE_S, at_s + AFTER_S))
            elif at_s - periods[-1][0] < LONGEST_S:
                periods[-1] = periods[-1][0], at_s + AFTER_S
            else:
                periods[-1:] = [(periods[-1][0], at_s - 120), (at_s - 120, at_s + AFTER_S)]
        return periods

    def lines(self, from_s: float, until_s: float) -> list[Line]:
        """Return the useful lines from `from_s` to `until_s`, and the nodes' nearby boots.

        The last line of a node that went down before the period is included.
        """
        useful: list[Line] = []
        files: dict[int, str] = {}
        wanted = (
            self._lines_on_common_clock(log, from_s, until_s, Sieve().is_dull) for log in self.used
        )
        for line in chain.from_iterable(wanted):
            file, second = line.place.file, hash((short(line.node), line.text)) + int(line.at_s)
            if second in files or any(files.get(second + step, file) != file for step in (-1, 1)):
                continue
            if len(useful) >= MOST_LINES:
                self.crowded_s.append(from_s)
                break
            files[second] = file
            useful.append(line)
        later = sorted(
            (boot for boot in self._boots if 0 <= boot.at_s - until_s < DAY_S), reverse=True
        )
        booted = {short(boot.node) for boot in self._boots if from_s <= boot.at_s < until_s}
        ends = filter(None, (self._last_line_before_silence(node, from_s) for node in booted))
        return [*ends, *useful, *{boot.node: boot for boot in later}.values()]

    def whole_logs(self, from_s: float, until_s: float) -> tuple[list[Line], list[Line]]:
        """Return the first few lines of each shape in a long period, and a sample of all logs."""
        times_s = self._times_s()
        period = max(from_s, min(times_s) - DAY_S), min(until_s + 1, max(times_s) + DAY_S)
        return self.near(*period, is_long=True)

    def near(
        self, from_s: float, until_s: float, *, is_long: bool = False
    ) -> tuple[list[Line], list[Line]]:
        """Return the lines from `from_s` to `until_s`, and a sample of usual lines of the logs.

        Floods of like lines are cut.
        """
        near, usual, counts = list[Line](), list[Line](), Counter[object]()
        most = MOST_LINES if is_long else MOST_LINES // 10

        def is_dull(line: Line) -> bool:
            """Count `line`, and return whether enough lines like it have been kept already."""
            is_crowded = is_long and len(counts) > most // MOST_ALIKE
            if is_crowded and line.program != "kernel" and not may_tell(line):
                return True
            minute = None if is_long else line.at_s // 60
            key = line.place.file, line.shape, minute
            counts[key] += 1
            return counts[key] > (MOST_ALIKE if is_long else MOST_IN_MINUTE)

        for log in self.used:
            if lines_of_log := deque(
                self._lines_on_common_clock(log, from_s, until_s, is_dull), most
            ):
                lead_s = self.clocks.lead_s(Clock(short(lines_of_log[-1].node), log.style), until_s)
                usual += (line._replace(at_s=line.at_s - lead_s) for line in log.spread)
                near += lines_of_log
        return near, usual

    def _last_line_before_silence(self, node: str, at_s: float) -> Line | None:
        """Return the line with which `node` went down, if it then stayed silent until `at_s`."""
        ends = (
            line._replace(at_s=line.at_s - self.clocks.lead_s(clock, line.at_s))
            for clock, line in self._ends.get(node, ())
        )
        if not (end := max((line for line in ends if line.at_s < at_s), default=None)):
            return None
        for log in (log for log in self.used if node in map(short, log.nodes)):
            lead_s = self.clocks.lead_s(Clock(node, log.style), end.at_s)
            lines = log.between(end.at_s + lead_s, at_s + lead_s, lambda _: False)
            for line in (line for line in lines if short(line.node) == node):
                if line.at_s - lead_s > end.at_s + ENDING_S or any(map(is_back, facts_of(line))):
                    return None
        return end

    def _lines_on_common_clock(
        self, log: Log, from_s: float, until_s: float, is_dull: Callable[[Line], bool]
    ) -> Iterator[Line]:
        """Yield the lines of `log` in a period that are not dull, on the common clock."""

        @cache
        def lead_s(node: str, hour: float) -> float:
            """Return how far the clock of `node` in this log is ahead in the middle of `hour`."""
            return self.clocks.lead_s(Clock(short(node), log.style), (hour + 0.5) * HOUR_S)

        leads_s = [lead_s(name, at_s // HOUR_S) for name in log.nodes for at_s in (from_s, until_s)]
        period = from_s + min(leads_s, default=0), until_s + max(leads_s, default=0)
        if log.blocks and log.blocks[0].from_s < period[0] < log.blocks[-1].until_s:
            node = log.first.node or min(log.nodes)
            yield log.first._replace(at_s=from_s, node=node, text="")  # it is idle, not missing
        for line in log.between(*period, is_dull):
            ahead_s = lead_s(line.node, line.at_s // HOUR_S)
            if from_s <= line.at_s - ahead_s < until_s:
                if ahead_s:
                    self.leads_s[log.name, line.node] = ahead_s
                yield line._replace(at_s=line.at_s - ahead_s) if ahead_s else line


class Sieve:
    """Lets facts through, and complaints unless they flood the log."""

    def __init__(self) -> None:
        self._counts = Counter[tuple[str, str, float]]()

    def is_dull(self, line: Line) -> bool:
        """Count `line`, and return whether the search for causes can do without it.

        The first lines of each minute are kept, because they show that a node runs.
        """
        if fact_of(line) or (line.program.startswith(STACK) and NUMBERED.search(line.text)):
            return False
        tells = may_tell(line)
        key = line.node, line.program if tells else "", line.at_s // 60
        self._counts[key] += 1
        return self._counts[key] > (MOST_IN_MINUTE if tells else 1)
