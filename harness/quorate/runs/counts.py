"""How many tests have which outcome. The page, the terminal, junit.xml and Allure count by this."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from quorate.judge.judgement import WORST, Verdict
from quorate.record.rules.catalogue import sentence
from quorate.runs.junit import NOT_RUN
from quorate.runs.request import is_of_gate
from quorate.runs.results import results, skipped, worst
from quorate.runs.test_file import About, Selection, folder_name, read_selection
from quorate.text import counted

SKIPPED = "skipped"
WORDS = {
    "pass": "passed",
    "fail": "failed",
    "invalid": "invalid",
    "limit": "limit",
    "accepted": "accepted",
    NOT_RUN: NOT_RUN,
    SKIPPED: SKIPPED,
}
"""By the outcome. The first three are named also if no test has them."""


class Missing(NamedTuple):
    """A test without a verdict."""

    about: About
    why: str


class Unanswered(NamedTuple):
    """A selected test that says nothing about the cluster."""

    test: str
    outcome: str
    why: str

    @property
    def message(self) -> str:
        """The outcome with its reason, as `NOT RUN: the run ended before its result`."""
        return f"{self.outcome.upper()}: {self.why}"


class Counts:
    """The selected tests of `runs`, each once, by its worst result. `missing` runs never began.

    Raises:
        InputError: a file of a run is damaged.
    """

    def __init__(self, runs: Mapping[str, Path], missing: Sequence[str] = ()) -> None:
        self.results = results(runs)
        self.verdicts = worst(self.results)
        self._counted = {*self.verdicts}
        selection_of = {run: read_selection(run) or Selection() for run in runs.values()}
        selections = selection_of.values()
        selected = {test.id: test for selection in selections for test in selection.selected}
        skips = skipped(runs.values()).items()
        self.skipped = self._count_once(
            Missing(selected.get(test, About(id=test)), f"skipped: {why}") for test, why in skips
        )
        ended = "the run ended before its result"
        self.not_run = self._count_once(Missing(test, ended) for test in selected.values())
        left_out = (
            Missing(test, _why_left_out(run, selection, missing))
            for run, selection in selection_of.items()
            for test in selection.left_out
        )
        self.left_out = self._count_once(left_out)
        """Those that no run has selected. They are no part of `total`."""
        unnamed = (test for selection in selections for test in selection.unnamed)
        self.left_out += self._count_once(
            Missing(test, "not named for this run") for test in unnamed
        )
        with_verdict = {result.run for result in self.results}
        self.empty = [name for name in runs if name not in with_verdict]
        """The runs without any verdict."""
        self.empty += missing
        self.of = Counter[str](self.verdicts.values())
        self.of.update({NOT_RUN: len(self.not_run), SKIPPED: len(self.skipped)})
        self.total = self.of.total()

    def _count_once(self, tests: Iterator[Missing]) -> list[Missing]:
        """Return those of `tests` that are in no count yet, and count them from now on."""
        by_folder = {folder_name(test.about.id): test for test in tests}
        new = [test for name, test in by_folder.items() if name not in self._counted]
        self._counted.update(by_folder)
        return new

    @property
    def verdict(self) -> Verdict:
        """The worst verdict. A run that ended before its last test is no pass."""
        is_whole = self.verdicts and not self.not_run and not self.empty
        best_possible = Verdict.PASS if is_whole else Verdict.INVALID
        return min([best_possible, *self.verdicts.values()], key=WORST.index)

    @property
    def sentence(self) -> str:
        """All counts, as `6 tests: 3 passed, 2 failed, 0 invalid, 1 not run`."""
        always_shown = list(WORDS)[:3]
        shown = (outcome for outcome in WORDS if outcome in always_shown or self.of[outcome])
        parts = ", ".join(f"{self.of[outcome]} {WORDS[outcome]}" for outcome in shown)
        return f"{counted(self.total, 'test')}: {parts}"

    def without_answer(self) -> Iterator[Unanswered]:
        """Yield the tests that are invalid or did not run. pytest does not report all of them."""
        yield from (Unanswered(test.about.id, NOT_RUN, test.why) for test in self.not_run)
        for result in self.results:
            if not result.ran_again and result.judged.verdict is Verdict.INVALID:
                why = sentence(result.judged.reasons[0]) if result.judged.reasons else ""
                yield Unanswered(result.test, Verdict.INVALID, why)


def _why_left_out(run: Path, selection: Selection, missing: Sequence[str]) -> str:
    """Return what has left tests out of `run`: a gate, an option, or a `missing` shard."""
    if is_of_gate(run):
        return "the gate did not choose them for this run"
    shard = "" if missing else selection.shard
    options = {"-m": selection.mark, "-k": selection.keyword, "--shard": shard}
    given = " ".join(f'{option} "{value}"' for option, value in options.items() if value)
    reasons = []
    if missing and selection.shard:
        reasons.append(f"in the missing {' or '.join(missing)}")
    if given or not reasons:
        reasons.append(f"left out by {given or 'an option'}")
    return ", or ".join(reasons)
