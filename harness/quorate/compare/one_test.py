"""The runs of one test before and after a change, as rows."""

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from math import isfinite
from zlib import crc32

from quorate.compare.clock_rates import matching, mismatch
from quorate.compare.promises import Growth, Promise, Promises, Reading, guests_of
from quorate.compare.shares import SURE, SUSPECT, Share, chance_of_growth
from quorate.judge.accepted import bounded_value
from quorate.judge.judgement import Breach, Judgement, Verdict
from quorate.record.finding import Finding
from quorate.record.rules.catalogue import sentence
from quorate.risks.risk import greatest_value
from quorate.runs.repeats import lines_of, lines_of_all, plain_name, valid
from quorate.runs.rows import Row, Standing, row_name

RUNS_FOR_A_TIME, RUNS_FOR_A_RACE = 2, 3
"""On each side, until a difference is no chance. A race that is lost every other time is lost in
none of three runs, and then in all of three, once in 64 gates."""
STALLS, THRASHING = ("limit.reads", "limit.writes", "limit.echoes", "unended", "expected"), 0.25
"""A node without free memory stalls for 2 s or for a minute, by chance."""
THRASHES = (
    "the node stalls without the change too, for a random time; "
    "first apply `quorate rules node-hangs-without-memory`"
)
OUTAGES = ("limit.reads", "limit.writes")
CLEAN = Judgement(verdict=Verdict.PASS)


@dataclass(frozen=True)
class Outcome:
    """The verdicts of a test, and the promises that the changed cluster broke newly or further."""

    test: str
    before: tuple[Verdict, ...]
    after: tuple[Verdict, ...]
    broken: tuple[Finding, ...] = ()
    """Empty if no run before the change is valid: the same promises may have been broken then."""
    comparable: bool = True
    """Whether both sides have a verdict about the cluster, at the same clock rate."""
    rates: str = ""
    """The clock rates of both sides, if repeats were left out because of them."""
    new_lines: tuple[str, ...] = ()
    """Errors in the logs of all repeats after the change, and of no run of this test before it."""
    rows: tuple[Row, ...] = ()

    @property
    def worse(self) -> bool:
        """Whether it fails the gate."""
        return any(row.standing is Standing.WORSE for row in self.rows)


def short_name(test: str) -> str:
    """Return a test's id without its file."""
    return re.sub(r"^[^[]*(::|\.py\.)", "", test).removeprefix("test_")


def unknown(test: str, why: str, fix: str = "", *, may_be_chance: bool = False) -> Row:
    """Return the row of a test that gives no evidence."""
    return Row(row_name("test", short_name(test)), Standing.UNKNOWN, why, test, fix, may_be_chance)


def for_any_guest(test: str, guests: Collection[str]) -> str:
    """Return a test's id without the VM that it was made for."""
    names = "|".join(map(re.escape, sorted(guests, key=len, reverse=True)))
    return re.sub(rf"\[({names})(?=[-\]])", "[", test)


def earlier(
    test: str, after: Sequence[Judgement], old: Mapping[str, list[Judgement]]
) -> list[Judgement]:
    """Return a test's runs among `old`, by plain names. For a new VM, those of the others."""
    name, guests = plain_name(test), {guest for one in after for guest in guests_of(one)}
    general = for_any_guest(name, guests)
    alike = (one for other in old if for_any_guest(other, guests) == general for one in old[other])
    return old.get(name) or [one for one in alike if for_any_guest(name, guests_of(one)) == name]


def outcome_of(
    test: str,
    before: Sequence[Judgement],
    after: Sequence[Judgement],
    *,
    once: bool = False,
    by_share: bool = False,
) -> Outcome:
    """Compare the runs of `test` `before` a change with those `after` it.

    With `once`, a clean run needs none before it. With `by_share`, a promise is also worse if it
    breaks in more of the runs. A night cannot tell that: it keeps only some earlier failures.
    """
    old, new = (tuple(one.verdict for one in side) for side in (before, after))
    if once and not valid(before) and all(map(is_clean, valid(after))):
        before = [CLEAN]
    if not (valid(before) and valid(after)):
        why = f"no valid run {'before' if valid(after) else 'after'} the change"
        doubts = [sentence(doubt) for one in (*after, *before) for doubt in one.doubts]
        row = unknown(test, ": ".join([why, *doubts[:1]]))
        return Outcome(test, old, new, comparable=False, rows=(row,))
    both = _Both(test, valid(before), valid(after), by_share=by_share)
    promises = [*both.promises()]
    lines = sorted(lines_of_all(after) - lines_of(before))
    if all(map(_ended_early, both.before)):  # they never came to where these would show
        lines = []
    rows = [*(row for row, _ in promises), *map(both.line, lines)]
    rows += both.replicas()
    return Outcome(
        test,
        old,
        new,
        tuple(finding for row, finding in promises if row.standing is Standing.WORSE),
        comparable=bool(both.timed),
        rates=mismatch(before, after),
        new_lines=tuple(lines),
        rows=(*rows, *both.evidence(rows)),
    )


def pooled_rows(outcomes: Collection[Outcome], served: Collection[str] = ()) -> Iterator[Row]:
    """Yield the rows of all tests. An error that is new in several of them needs fewer repeats.

    A test that another one's fault has `served` is no run of its own.
    """
    runs = Counter[str]()
    for one in (one for one in outcomes if one.test not in served):
        valid_runs = (len(side) - side.count(Verdict.INVALID) for side in (one.before, one.after))
        runs.update(dict.fromkeys(one.new_lines, min(valid_runs)))
    sure = {line for line, count in runs.items() if count >= RUNS_FOR_A_RACE}
    for row in (row for one in outcomes for row in _rows_to_show(one.rows)):
        yield replace(row, may_be_chance=False) if row.subject in sure else row


def _rows_to_show(rows: Sequence[Row]) -> list[Row]:
    """Return the `rows` of a test. If one is open, none calls the whole test not worse."""
    is_open = any(row.is_open for row in rows)
    return [row for row in rows if row.is_open or not (is_open and row.name.startswith("test:"))]


def _grown(was_s: float, now: Finding) -> str:
    what = f"outage of the {now.rule.partition('.')[2]} of {now.subject}"
    return f"{what}: {was_s:.1f} -> {now.value:.1f} s (limit {now.limit or 0:g} s)"


def _fails(runs: Sequence[Judgement]) -> bool:
    return any(one.verdict is Verdict.FAIL for one in runs)


def is_clean(judged: Judgement) -> bool:
    """Return whether a run has no failure, no limit of the stack and no new error in a log."""
    has_limit = any(one.verdict is Verdict.LIMIT for one in judged.breaches)
    return judged.verdict.is_green and not (has_limit or judged.new_lines or judged.differing)


def _has_thrashed(judged: Judgement) -> bool:
    """Return whether it failed while the programs of a node waited for memory much of the time."""
    waits = (load.memory_wait for level in judged.performance for load in level.nodes.values())
    return judged.verdict is Verdict.FAIL and max(waits, default=0.0) > THRASHING


def _ended_early(judged: Judgement) -> bool:
    """What would have followed a recovery that never came was not tested."""
    return bool(judged.reads) and any(one.is_of("expected", "unended") for one in judged.broken)


class _Both:
    """The valid runs of a test on both sides."""

    def __init__(
        self, test: str, before: list[Judgement], after: list[Judgement], *, by_share: bool
    ) -> None:
        self.test, self.before, self.after, self._by_share = test, before, after, by_share
        self.old, self.new = [*map(Promises, before)], [*map(Promises, after)]
        self.timed = [one for one in self.new if matching([one.judged], before)]
        self._runs = min(len(before), len(after))

    def _row(self, about: Promise, standing: Standing, text: str, runs: int) -> Row:
        """`runs` on each side settle it."""
        fault = short_name(for_any_guest(self.test, self.new[0].guests))
        detail = f"{crc32(about.detail.encode()):08x}" if " " in about.detail else about.detail
        name = row_name(about.rule, about.role, detail, fault)
        group = row_name("worse", short_name(self.test)) if standing is Standing.WORSE else ""
        return Row(name, standing, text, self.test, may_be_chance=self._runs < runs, group=group)

    def evidence(self, rows: Collection[Row]) -> Iterator[Row]:
        """Yield whether these runs can show a change at all, unless one of `rows` shows one."""
        if not self.timed:
            way_out = "run both with the same --set clock_rate=RATE"
            yield unknown(self.test, mismatch(self.before, self.after), way_out, may_be_chance=True)
        elif all(map(_ended_early, (*self.before, *self.after))):
            why = "the cluster does not recover without the change either, which can hide more"
            yield unknown(self.test, why, "fix that failure first")
        elif any(row.is_open for row in rows):
            return
        elif self._runs == 1 and _fails(self.after) and not _fails(self.before):
            why = "not known: it fails only with the change, and one side has only one run"
            yield unknown(self.test, why, "run it again with --repeat 3", may_be_chance=True)
        else:
            text = f"valid runs after the change: {len(self.after)}"
            yield Row(unknown(self.test, "").name, Standing.NOT_WORSE, text, self.test)

    def promises(self) -> Iterator[tuple[Row, Finding]]:
        """Yield each promise that is broken after the change. Times need one clock rate."""
        for promise in dict.fromkeys(promise for one in self.new for promise in one.readings):
            runs = self.new if promise.rule.startswith(("I", "limit.lost")) else self.timed
            broken = [one for one in runs if any(own.is_broken for own in one.of(promise))]
            if not (found := [one.against(self.old, promise) for one in broken]):
                continue
            breaches = [one.tolerated[promise] for one in broken if promise in one.tolerated]
            is_tolerated = len(breaches) == len(broken)
            if is_tolerated:
                row, finding = self._tolerated(promise, found, len(runs), breaches)
            else:
                row, finding = self._promise(promise, found, len(runs))
            is_accepted = is_tolerated and all(one.verdict is Verdict.ACCEPTED for one in breaches)
            if self._by_share and row.standing is Standing.NOT_WORSE and not is_accepted:
                after = Share(len(broken), len(runs))
                row = self._more_often(promise, finding, after, is_limit=is_tolerated) or row
            yield row, finding

    def _more_often(
        self, promise: Promise, finding: Finding, after: Share, *, is_limit: bool
    ) -> Row | None:
        """Return a row if `promise` broke in only some runs before, and in a larger share now."""
        broken = [run for run in self.old if any(reading.is_broken for reading in run.of(promise))]
        before = Share(len(broken), len(self.old))
        if before.broken in (0, before.runs):
            return None
        chance = chance_of_growth(before, after)
        lacks_runs = after.broken == after.runs < RUNS_FOR_A_RACE and not is_limit
        if chance > SUSPECT and not lacks_runs:
            return None
        text = f"broken more often, in {after} runs instead of {before}: {sentence(finding)}"
        if chance <= SURE:
            return replace(self._row(promise, Standing.WORSE, text, 0), rule=finding.rule)
        row = self._row(promise, Standing.UNKNOWN, text, RUNS_FOR_A_RACE)
        return replace(row, rule=finding.rule, fix="more runs decide it, as with --repeat 10")

    def _tolerated(
        self, promise: Promise, found: list[tuple[Growth, Reading]], runs: int, met: list[Breach]
    ) -> tuple[Row, Finding]:
        """Most limits are races, so only most runs make one worse. An accepted risk is not."""
        reading = max(found, key=lambda one: one[0])[1]
        limits = [one for one in met if one.verdict is Verdict.LIMIT]
        times, first = sum(bool(grown) for grown, _ in found), (limits or met)[0]
        standing, label = Standing.NOT_WORSE, "limit as before" if limits else "accepted risk"
        if limits and times and not all(map(_ended_early, self.before)):
            standing = Standing.WORSE if 2 * times > runs else Standing.UNKNOWN
            label = f"limit newly met, in {times} of {runs}"
        text = f"{label}: {sentence(reading.finding)}; {first.risk or first.why}"
        needed = 0 if standing is Standing.NOT_WORSE else RUNS_FOR_A_RACE
        row = self._row(promise, standing, text, needed)
        return replace(row, is_new_limit=standing is not Standing.NOT_WORSE), reading.finding

    def _promise(
        self, promise: Promise, found: list[tuple[Growth, Reading]], runs: int
    ) -> tuple[Row, Finding]:
        most, reading = max(found, key=lambda one: one[0])
        is_usual = 2 * sum(bool(grown) for grown, _ in found) > runs
        was = [own for one in self.old for own in one.of(promise)]
        standing, needed = Standing.WORSE, RUNS_FOR_A_TIME
        if most is Growth.CLEAR:
            needed = RUNS_FOR_A_RACE if promise.rule == "I9" else 0
        elif not is_usual:
            standing, needed = Standing.NOT_WORSE, 0
        elif most is Growth.CLOSE and self._runs < needed:
            standing = Standing.UNKNOWN
        label = "broken further" if any(one.is_broken for one in was) else "newly broken"
        if standing is not Standing.WORSE:
            label = f"close, in {len(found)} of {runs} runs" if most else "broken as before"
        text = f"{label}: {sentence(reading.finding)}"
        if was and reading.finding.is_of(*OUTAGES) and isfinite(reading.size):
            text = f"{label}: {_grown(max(one.size for one in was), reading.finding)}"
        elif was and reading.size != 1:
            text += f"; before: {round(max(one.size for one in was), 1):g}"
        if most and reading.finding.is_of(*STALLS) and all(map(_has_thrashed, self.before)):
            standing, needed = Standing.UNKNOWN, 0
            text = f"{sentence(reading.finding)}; {THRASHES}"
        row = self._row(promise, standing, text, needed)
        value = greatest_value(bounded_value(reading.finding) for _, reading in found)
        return replace(row, rule=reading.finding.rule, value=value), reading.finding

    def replicas(self) -> Iterator[Row]:
        """Yield that the replicas of an own VM differ, if they were equal in each earlier run."""
        compared = [one for one in self.before if one.invariants.get("I7", "").startswith("held")]
        newly = Counter(guest for one in self.after for guest in one.differing)
        for guest, times in newly.items():
            if any(guest in one.differing for one in self.before):
                continue
            standing = Standing.WORSE if compared else Standing.UNKNOWN
            if 2 * times <= len(self.after):
                standing = Standing.UNKNOWN
            text = f"the replicas of {guest} newly differ, in {times} of {len(self.after)} runs"
            yield self._row(Promise("replicas", "", ""), standing, text, RUNS_FOR_A_RACE)

    def line(self, text: str) -> Row:
        """Return the row of an error that all runs after the change have logged."""
        about = Promise("log", "", text)
        row = self._row(about, Standing.WORSE, f"new error in the log: {text}", RUNS_FOR_A_RACE)
        return replace(row, subject=text)
