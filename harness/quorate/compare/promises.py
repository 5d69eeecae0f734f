"""The promises that one run of a test has kept or broken, by the roles of its VMs.

A promise names no VM. Which one a fault hits, or which one starts last, differs from run to run.
"""

import re
from collections.abc import Iterable
from enum import IntEnum
from math import inf
from typing import NamedTuple

from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.measures.write_loss import guest_of
from quorate.record.finding import Finding
from quorate.runs.moments import from_fault

FIGURE = re.compile(r"0x[0-9a-f]+|(?:\b|(?<=drbd))\d[\d.]*")
NOISE, BEYOND_DOUBT = 1.25, 2
"""Factors. Two power cuts in emulation differ by a quarter."""
LASTING = ("I1", "I2", "I11.reads", "I11.writes")
"""The rules that are broken further the longer it lasts."""


class Promise(NamedTuple):
    """What a finding is about, without names of VMs and without figures."""

    rule: str
    role: str
    """`hit` or `bystander` for a VM; else a node, a program, or nothing."""
    detail: str


class Reading(NamedTuple):
    """How one VM or store has kept a promise."""

    is_broken: bool
    size: float
    """Seconds, or lost writes; 1 for what has no size."""
    finding: Finding


class Growth(IntEnum):
    """How much further a promise is broken than before."""

    NONE = 0
    CLOSE = 1
    """Newly broken, but within the noise of what was measured before."""
    FURTHER = 2
    CLEAR = 3


class Promises:
    """The promises of one valid run, each with its readings."""

    def __init__(self, judged: Judgement, *, is_cut_off: bool = False) -> None:
        """With `is_cut_off`, an outage that outlasts the test counts only as far as it was seen."""
        self.judged, self.guests = judged, guests_of(judged)
        self._is_cut_off = is_cut_off
        self._hit_guests = {
            guest_of(limit.subject)
            for limit in judged.limits
            if str(limit.facts.get("objective")).endswith(".hit")
        }
        names = "|".join(map(re.escape, sorted(self.guests, key=len, reverse=True))) or "(?!)"
        name = rf"(?<![^\W_])(?:{names})(?![^\W_])"
        self._list_of_guests = re.compile(rf"{name}(?:(?:, | and ){name})*")

        failures = judged.broken if judged.verdict is Verdict.FAIL else ()
        self.tolerated = {self.promise_of(breach.finding): breach for breach in judged.tolerated}
        """The promises that the run broke only as a limit of the stack, or as an accepted risk."""
        for failure in failures:
            self.tolerated.pop(self.promise_of(failure), None)

        measured = [limit for limit in judged.limits if limit.value is not None]
        broken = [*failures, *(breach.finding for breach in judged.tolerated)]
        readings = [self._reading(finding, is_broken=False) for finding in measured]
        readings += (self._reading(finding, is_broken=True) for finding in broken)
        readings.sort(key=lambda reading: (reading.is_broken, reading.size), reverse=True)
        self.readings: dict[Promise, dict[str, Reading]] = {}
        """The worst reading of each subject, the worst subject first."""
        for reading in readings:
            subject = "" if reading.finding.is_of("I9") else reading.finding.subject
            by_subject = self.readings.setdefault(self.promise_of(reading.finding), {})
            by_subject.setdefault(subject, reading)

    def without_particulars(self, text: str) -> str:
        """Return `text` without its figures, and with `VM` for the names of VMs."""
        return FIGURE.sub("", self._list_of_guests.sub("VM", text))

    def promise_of(self, finding: Finding) -> Promise:
        """Return the promise that `finding` is about, as a key without figures or VM names."""
        facts, guest = finding.facts, guest_of(finding.subject)
        if "objective" in facts:
            role = str(facts["objective"]).rpartition(".")[2]
            return Promise(finding.rule, role, str(facts.get("phase", "")))
        role = "hit" if guest in self._hit_guests else "bystander"
        return Promise(
            finding.rule.partition(".")[0] if finding.rule.startswith("I") else finding.rule,
            role if guest in self.guests else self.without_particulars(finding.subject),
            self.without_particulars(str(facts.get("reason") or facts.get("text") or "")),
        )

    def _reading(self, finding: Finding, *, is_broken: bool) -> Reading:
        """Return `finding` as a reading: whether it is broken, its size, and its times."""
        return Reading(is_broken, self._size(finding), from_fault(self.judged, finding))

    def _size(self, finding: Finding) -> float:
        """Return how large `finding` is: lost writes, or seconds, or 1. What never ended is inf."""
        if isinstance(losses := finding.facts.get("losses"), dict):
            return sum(len(writes) for writes in losses.values() if isinstance(writes, list))
        if not finding.is_of("limit"):
            return max(1, finding.length_s if finding.is_of(*LASTING) else 0)
        service = (self.judged.reads | self.judged.writes).get(finding.subject)
        is_out = service and not all(outage.over for outage in service.outages)
        is_endless = is_out and not self._is_cut_off and not finding.is_of("limit.lost_writes")
        if finding.value is None or is_endless:
            return inf
        return finding.value + float(str(finding.facts.get("further_s", 0)))

    def readings_of(self, promise: Promise) -> list[Reading]:
        """Return the readings of `promise`, the worst first."""
        return [*self.readings.get(promise, {}).values()]

    def breaks(self, promise: Promise) -> bool:
        """Return whether this run breaks `promise` for any VM or store."""
        return any(reading.is_broken for reading in self.readings_of(promise))

    def growth_beyond(self, before: Iterable[Promises], promise: Promise) -> tuple[Growth, Reading]:
        """Return how far `promise` is broken beyond even the worst run `before`, and where."""
        growths = (self._growth_beyond_run(run, promise) for run in before)
        return min(growths, key=lambda pair: pair[0])

    def _growth_beyond_run(self, before: Promises, promise: Promise) -> tuple[Growth, Reading]:
        """Return how far `promise` is broken beyond the one run `before`, and where.

        The worst VM is held against the worst, and so on. An added VM may be as bad as the worst.
        """
        old, new = before.readings_of(promise), self.readings_of(promise)
        added = len(self.judged.reads | self.judged.writes)
        added -= len(before.judged.reads | before.judged.writes)
        if promise.rule.startswith("limit") and before.judged.limits:
            added = len(new) - len(old)
        peers = iter(old[:1] * added + old)
        growths = ((growth_of(next(peers, None), reading), reading) for reading in new)
        return max(growths, key=lambda pair: pair[0])


def growth_of(old: Reading | None, new: Reading) -> Growth:
    """Return how much worse the reading `new` is than `old`."""
    if not new.is_broken:
        return Growth.NONE
    if old is None or new.size > old.size * (BEYOND_DOUBT if old.is_broken else NOISE):
        return Growth.CLEAR
    if not old.is_broken:
        return Growth.CLOSE
    return Growth.FURTHER if new.size > NOISE * old.size else Growth.NONE


def guests_of(judged: Judgement) -> set[str]:
    """Return the VMs that a test has watched."""
    subjects = (*judged.reads, *judged.writes, *(limit.subject for limit in judged.limits))
    return {*map(guest_of, subjects)} - {""}
