"""The valid runs of one test on both sides of a change, and the row of each broken promise."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from math import isfinite
from zlib import crc32

from quorate.compare.clock_rates import rate_mismatch, runs_with_shared_rate
from quorate.compare.one_test import (
    RUNS_FOR_A_RACE,
    RUNS_FOR_A_TIME,
    for_any_guest,
    short_name,
    unknown,
)
from quorate.compare.promises import Growth, Promise, Promises, Reading
from quorate.compare.shares import SURE, SUSPECT, Share, chance_of_growth
from quorate.judge.accepted import bounded_value
from quorate.judge.judgement import Breach, Judgement, Verdict
from quorate.record.finding import Finding
from quorate.record.rules.catalogue import sentence
from quorate.risks.risk import greatest_value
from quorate.runs.rows import Row, Standing, row_name

STALLS, THRASHING = ("limit.reads", "limit.writes", "limit.echoes", "unended", "expected"), 0.25
"""A node without free memory stalls for 2 s or for a minute, by chance."""
THRASHES = (
    "the node stalls without the change too, for a random time; "
    "first apply `quorate rules node-hangs-without-memory`"
)
OUTAGES = ("limit.reads", "limit.writes")
AFTER_RECOVERY = ("expected", "limit.redundant", "I8")
"""The rules whose promises a test may never reach while a VM stays down."""
NOT_REACHED = "without the change, a VM stays down, so the test may not have come that far"
Growths = list[tuple[Growth, Reading]]
"""For each run that breaks a promise: how much further than before, and where."""


def never_recovered(judged: Judgement) -> bool:
    """Return whether a run ended without a recovery, so that all that follows was not tested."""
    is_unended = any(finding.is_of("expected", "unended") for finding in judged.broken)
    return bool(judged.reads) and is_unended


def _stayed_down(judged: Judgement) -> bool:
    """Return whether a VM was still down when the run ended."""
    return any(finding.is_of("unended") for finding in judged.broken)


def _end_at_same_wait(runs: Sequence[Judgement]) -> bool:
    """Return whether all `runs` have failed at one wait, with the same parts of it missing.

    A wait that is a limit or accepted does not count, because no unknown row would follow it.
    """
    waits = {
        next((breach.detail for breach in run.breaches if breach.finding.is_of("expected")), "")
        for run in runs
    }
    return len(waits) == 1 and "" not in waits and all(map(never_recovered, runs))


class BothSides:
    """The valid runs of a test before and after a change."""

    def __init__(
        self, test: str, before: list[Judgement], after: list[Judgement], *, by_share: bool
    ) -> None:
        """Read the promises of each run. With `by_share`, breaking more often is worse too."""
        self.test, self.before, self.after, self._by_share = test, before, after, by_share
        self._are_cut_off_alike = _end_at_same_wait([*before, *after])
        """Then it is chance which outages were over when the test ended."""
        self.old = [Promises(run) for run in before]
        self.new = [Promises(run, is_cut_off=self._are_cut_off_alike) for run in after]
        self.timed = [run for run in self.new if runs_with_shared_rate([run.judged], before)]
        """The runs after the change whose clock rate a run before it has too."""
        self._runs = min(len(before), len(after))

    def evidence_rows(self, rows: Collection[Row]) -> Iterator[Row]:
        """Yield the row for the test as a whole: unknown if its runs prove nothing, else fine.

        There is none if the runs can be compared and one of `rows` is open.
        """
        if not self.timed:
            way_out = "run both with the same --set clock_rate=RATE"
            yield unknown(
                self.test, rate_mismatch(self.before, self.after), way_out, may_be_chance=True
            )
        elif all(map(never_recovered, (*self.before, *self.after))):
            why = "the cluster does not recover without the change either, which can hide more"
            yield unknown(self.test, why, "fix that failure first")
        elif any(row.is_open for row in rows):
            return
        elif self._runs == 1 and _any_fails(self.after) and not _any_fails(self.before):
            why = "not known: it fails only with the change, and one side has only one run"
            yield unknown(self.test, why, "run it again with --repeat 3", may_be_chance=True)
        else:
            text = f"valid runs after the change: {len(self.after)}"
            yield Row(unknown(self.test, "").name, Standing.NOT_WORSE, text, self.test)

    def promise_rows(self) -> Iterator[tuple[Row, Finding]]:
        """Yield the row and the finding of each promise that is broken after the change."""
        for promise in dict.fromkeys(promise for run in self.new for promise in run.readings):
            needs_no_clock = promise.rule.startswith(("I", "limit.lost"))
            runs = self.new if needs_no_clock else self.timed
            broken = [run for run in runs if run.breaks(promise)]
            if not broken:
                continue
            growths = [self._growth(run, promise) for run in broken]
            breaches = [run.tolerated[promise] for run in broken if promise in run.tolerated]
            is_tolerated = len(breaches) == len(broken)
            if is_tolerated:
                row, finding = self._tolerated_row(promise, growths, len(runs), breaches)
            else:
                row, finding = self._broken_row(promise, growths, len(runs))
            verdicts = {breach.verdict for breach in breaches}
            is_accepted = is_tolerated and verdicts == {Verdict.ACCEPTED}
            if self._by_share and row.standing is Standing.NOT_WORSE and not is_accepted:
                after = Share(len(broken), len(runs))
                row = self._more_often_row(promise, finding, after, is_limit=is_tolerated) or row
            yield row, finding

    @property
    def _recovers_only_now(self) -> bool:
        """Whether a VM stayed down in each run before the change, and in none after it."""
        return all(map(_stayed_down, self.before)) and not any(map(_stayed_down, self.after))

    def _growth(self, run: Promises, promise: Promise) -> tuple[Growth, Reading]:
        """Return how much further than before `run` breaks `promise`, and where."""
        growth, reading = run.growth_beyond(self.old, promise)
        if self._are_cut_off_alike and reading.finding.is_of("expected", "unended"):
            return Growth.NONE, reading
        return growth, reading

    def replica_rows(self) -> Iterator[Row]:
        """Yield a row for each own VM whose replicas differ only after the change."""
        were_compared = any(run.invariants.get("I7", "").startswith("held") for run in self.before)
        differing = Counter(guest for run in self.after for guest in run.differing)
        for guest, times in differing.items():
            if any(guest in run.differing for run in self.before):
                continue
            is_usual = 2 * times > len(self.after)
            standing = Standing.WORSE if were_compared and is_usual else Standing.UNKNOWN
            text = f"the replicas of {guest} newly differ, in {times} of {len(self.after)} runs"
            yield self._row(Promise("replicas", "", ""), standing, text, RUNS_FOR_A_RACE)

    def new_error_row(self, line: str) -> Row:
        """Return the row of an error `line` that all runs after the change have logged."""
        promise = Promise("log", "", line)
        row = self._row(promise, Standing.WORSE, f"new error in the log: {line}", RUNS_FOR_A_RACE)
        return replace(row, subject=line)

    def _row(self, promise: Promise, standing: Standing, text: str, needed_runs: int) -> Row:
        """Return the row of `promise`. With fewer than `needed_runs` a side, it may be chance."""
        fault = short_name(for_any_guest(self.test, self.new[0].guests))
        detail = promise.detail
        if " " in detail:
            detail = f"{crc32(detail.encode()):08x}"
        name = row_name(promise.rule, promise.role, detail, fault)
        group = row_name("worse", short_name(self.test)) if standing is Standing.WORSE else ""
        may_be_chance = self._runs < needed_runs
        return Row(name, standing, text, self.test, may_be_chance=may_be_chance, group=group)

    def _more_often_row(
        self, promise: Promise, finding: Finding, after: Share, *, is_limit: bool
    ) -> Row | None:
        """Return a row if `promise` broke in only some runs before, and in a larger share now."""
        before = Share(sum(run.breaks(promise) for run in self.old), len(self.old))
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

    def _tolerated_row(
        self, promise: Promise, growths: Growths, runs: int, breaches: list[Breach]
    ) -> tuple[Row, Finding]:
        """Return the row and the finding of a `promise` that only a LIMIT or a risk has broken.

        Most limits are races, so one is worse only if it is new in most `runs`. An accepted risk
        is never worse.
        """
        _, reading = _greatest(growths)
        limits = [breach for breach in breaches if breach.verdict is Verdict.LIMIT]
        grown_runs, first = _count_grown(growths), (limits or breaches)[0]
        standing, needed_runs = Standing.NOT_WORSE, 0
        label = "limit as before" if limits else "accepted risk"
        if limits and grown_runs and not all(map(never_recovered, self.before)):
            standing = Standing.WORSE if 2 * grown_runs > runs else Standing.UNKNOWN
            needed_runs = RUNS_FOR_A_RACE
            label = f"limit newly met, in {grown_runs} of {runs}"
        text = f"{label}: {sentence(reading.finding)}; {first.risk or first.why}"
        row = self._row(promise, standing, text, needed_runs)
        return replace(row, is_new_limit=standing is not Standing.NOT_WORSE), reading.finding

    def _broken_row(self, promise: Promise, growths: Growths, runs: int) -> tuple[Row, Finding]:
        """Return the row and the worst finding of a `promise` that fails in some of the `runs`."""
        growth, worst = _greatest(growths)
        standing, needed_runs = Standing.WORSE, RUNS_FOR_A_TIME
        if growth is Growth.CLEAR:
            needed_runs = RUNS_FOR_A_RACE if promise.rule == "I9" else 0
        elif 2 * _count_grown(growths) <= runs:
            standing, needed_runs = Standing.NOT_WORSE, 0
        elif growth is Growth.CLOSE and self._runs < needed_runs:
            standing = Standing.UNKNOWN

        earlier = [reading for run in self.old for reading in run.readings_of(promise)]
        if standing is not Standing.WORSE:
            label = f"close, in {len(growths)} of {runs} runs" if growth else "broken as before"
        elif any(reading.is_broken for reading in earlier):
            label = "broken further"
        else:
            label = "newly broken"
        text = f"{label}: {_beside_earlier(worst, earlier)}"

        if growth and worst.finding.is_of(*STALLS) and all(map(_has_thrashed, self.before)):
            standing, needed_runs = Standing.UNKNOWN, 0
            text = f"{sentence(worst.finding)}; {THRASHES}"
        elif growth and worst.finding.is_of(*AFTER_RECOVERY) and self._recovers_only_now:
            standing, needed_runs = Standing.UNKNOWN, 0
            text = f"{sentence(worst.finding)}; {NOT_REACHED}"
        row = self._row(promise, standing, text, needed_runs)
        value = greatest_value(bounded_value(reading.finding) for _, reading in growths)
        return replace(row, rule=worst.finding.rule, value=value), worst.finding


def _greatest(growths: Growths) -> tuple[Growth, Reading]:
    """Return the greatest of `growths` with its reading; of equal ones, the first."""
    return max(growths, key=lambda pair: pair[0])


def _count_grown(growths: Growths) -> int:
    """Return in how many runs a promise is broken further than before."""
    return sum(growth is not Growth.NONE for growth, _ in growths)


def _beside_earlier(reading: Reading, earlier: Sequence[Reading]) -> str:
    """Return `reading` in words, with the greatest of the `earlier` sizes if it has a size."""
    finding = reading.finding
    if not earlier:
        return sentence(finding)
    was = max(old.size for old in earlier)
    if finding.is_of(*OUTAGES) and isfinite(reading.size):
        what = f"outage of the {finding.rule.partition('.')[2]} of {finding.subject}"
        return f"{what}: {was:.1f} -> {finding.value:.1f} s (limit {finding.limit or 0:g} s)"
    if reading.size != 1:
        return f"{sentence(finding)}; before: {round(was, 1):g}"
    return sentence(finding)


def _any_fails(runs: Sequence[Judgement]) -> bool:
    """Return whether one of `runs` has the verdict FAIL."""
    return any(run.verdict is Verdict.FAIL for run in runs)


def _has_thrashed(judged: Judgement) -> bool:
    """Return whether a run failed while a node's programs waited for memory much of the time."""
    waits = (load.memory_wait for level in judged.performance for load in level.nodes.values())
    return judged.verdict is Verdict.FAIL and max(waits, default=0.0) > THRASHING
