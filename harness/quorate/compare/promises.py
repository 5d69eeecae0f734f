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
    """Those of one valid run."""

    def __init__(self, judged: Judgement) -> None:
        self.judged, self.guests = judged, guests_of(judged)
        objectives = ((one.subject, str(one.facts.get("objective"))) for one in judged.limits)
        self._hit = {guest_of(subject) for subject, name in objectives if name.endswith(".hit")}
        names = "|".join(map(re.escape, sorted(self.guests, key=len, reverse=True))) or "(?!)"
        name = rf"(?<![^\W_])(?:{names})(?![^\W_])"
        self._names = re.compile(rf"{name}(?:(?:, | and ){name})*")
        broken = judged.broken if judged.verdict is Verdict.FAIL else ()
        tolerated = {self.about(one.finding): one for one in judged.tolerated}
        self.tolerated = {
            key: tolerated[key] for key in tolerated.keys() - {*map(self.about, broken)}
        }
        """The promises that it has broken only as a limit of the stack, or as an accepted risk."""
        broken += tuple(one.finding for one in judged.tolerated)
        measured = [one for one in judged.limits if one.value is not None]
        each = [self.read(one, is_broken=False) for one in measured]
        each += (self.read(one, is_broken=True) for one in broken)
        self.readings: dict[Promise, dict[str, Reading]] = {}
        """The worst reading of each subject, the worst subject first."""
        for one in sorted(each, key=lambda one: one[:2], reverse=True):
            subject = "" if one.finding.is_of("I9") else one.finding.subject
            self.readings.setdefault(self.about(one.finding), {}).setdefault(subject, one)

    def general(self, text: str) -> str:
        """Return a text without what differs from run to run."""
        return FIGURE.sub("", self._names.sub("VM", text))

    def about(self, finding: Finding) -> Promise:
        """Return the promise of a finding."""
        facts, guest = finding.facts, guest_of(finding.subject)
        if "objective" in facts:
            role = str(facts["objective"]).rpartition(".")[2]
            return Promise(finding.rule, role, str(facts.get("phase", "")))
        role = "hit" if guest in self._hit else "bystander"
        return Promise(
            finding.rule.partition(".")[0] if finding.rule.startswith("I") else finding.rule,
            role if guest in self.guests else self.general(finding.subject),
            self.general(str(facts.get("reason") or facts.get("text") or "")),
        )

    def read(self, finding: Finding, *, is_broken: bool) -> Reading:
        """Return the reading of a finding."""
        return Reading(is_broken, self._size(finding), from_fault(self.judged, finding))

    def _size(self, finding: Finding) -> float:
        if isinstance(losses := finding.facts.get("losses"), dict):
            return sum(len(own) for own in losses.values() if isinstance(own, list))
        if not finding.is_of("limit"):
            return max(1, finding.length_s if finding.is_of(*LASTING) else 0)
        service = (self.judged.reads | self.judged.writes).get(finding.subject)
        is_out = service and not all(outage.over for outage in service.outages)
        if finding.value is None or (is_out and not finding.is_of("limit.lost_writes")):
            return inf
        return finding.value + float(str(finding.facts.get("further_s", 0)))

    def of(self, promise: Promise) -> list[Reading]:
        """Return the readings of a promise, the worst first."""
        return [*self.readings.get(promise, {}).values()]

    def against(self, before: Iterable[Promises], promise: Promise) -> tuple[Growth, Reading]:
        """Return how far a promise is broken beyond each earlier run, and where."""
        return min((self._beyond(one, promise) for one in before), key=lambda one: one[0])

    def _beyond(self, before: Promises, promise: Promise) -> tuple[Growth, Reading]:
        """The worst VM is held against the worst, and so on. A further VM may be as the worst."""
        old, new = before.of(promise), self.of(promise)
        further = len(self.judged.reads | self.judged.writes)
        further -= len(before.judged.reads | before.judged.writes)
        if promise.rule.startswith("limit") and before.judged.limits:
            further = len(new) - len(old)
        peers = iter(old[:1] * further + old)
        return max(((growth(next(peers, None), one), one) for one in new), key=lambda one: one[0])


def growth(old: Reading | None, new: Reading) -> Growth:
    """Return how much worse a reading is than another one."""
    if not new.is_broken:
        return Growth.NONE
    if old is None or new.size > old.size * (BEYOND_DOUBT if old.is_broken else NOISE):
        return Growth.CLEAR
    if not old.is_broken:
        return Growth.CLOSE
    return Growth.FURTHER if new.size > NOISE * old.size else Growth.NONE


def guests_of(judged: Judgement) -> set[str]:
    """Return the VMs that a test has watched."""
    subjects = (*judged.reads, *judged.writes, *(one.subject for one in judged.limits))
    return {*map(guest_of, subjects)} - {""}
