"""One test in a comparison: its names, its earlier runs, and how many runs settle a doubt."""

import re
from collections.abc import Collection, Mapping, Sequence

from quorate.compare.promises import guests_of
from quorate.judge.judgement import Judgement, Verdict
from quorate.runs.repeats import plain_name
from quorate.runs.rows import Row, Standing, row_name

RUNS_FOR_A_TIME, RUNS_FOR_A_RACE = 2, 3
"""On each side, until a difference is no chance. A race that is lost every other time is lost in
none of three runs, and then in all of three, once in 64 gates."""


def short_name(test: str) -> str:
    """Return a test's id without its file."""
    return re.sub(r"^[^[]*(::|\.py\.)", "", test).removeprefix("test_")


def unknown(test: str, why: str, fix: str = "", *, may_be_chance: bool = False) -> Row:
    """Return a row that says that the result of `test` is unknown, with `why` and a `fix`."""
    return Row(row_name("test", short_name(test)), Standing.UNKNOWN, why, test, fix, may_be_chance)


def for_any_guest(test: str, guests: Collection[str]) -> str:
    """Return the id `test` without its first parameter, if that is one of `guests`."""
    names = "|".join(map(re.escape, sorted(guests, key=len, reverse=True)))
    return re.sub(rf"\[({names})(?=[-\]])", "[", test)


def earlier(
    test: str, after: Sequence[Judgement], old: Mapping[str, list[Judgement]]
) -> list[Judgement]:
    """Return the runs of `test` among `old`. For a new VM, those of the same test for other VMs.

    `old` has the runs by the plain names of their tests, and `after` those with the change.
    """
    name = plain_name(test)
    if runs := old.get(name):
        return runs
    guests = {guest for run in after for guest in guests_of(run)}
    stand_ins: list[Judgement] = []
    for other, runs in old.items():
        if for_any_guest(other, guests) == for_any_guest(name, guests):
            lacking_the_vm = (run for run in runs if for_any_guest(name, guests_of(run)) == name)
            stand_ins += lacking_the_vm
    return stand_ins


def is_clean(judged: Judgement) -> bool:
    """Return whether a run has no failure, no limit of the stack and no new error in a log."""
    has_limit = any(breach.verdict is Verdict.LIMIT for breach in judged.breaches)
    return judged.verdict.is_green and not (has_limit or judged.new_lines or judged.differing)
