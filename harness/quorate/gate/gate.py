"""The gate: it checks a change, chooses its tests, runs those without a result, and answers."""

import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.compare import page
from quorate.compare.answer import blaming_the_change, idle_acceptances
from quorate.compare.comparison import Comparison, compare
from quorate.compare.one_test import unknown
from quorate.compare.story import story
from quorate.errors import Exit, InputError, one_line
from quorate.gate import words
from quorate.gate.answer import Answer
from quorate.gate.answering import Answering
from quorate.gate.fixes import written_steps
from quorate.gate.gating import Gating
from quorate.gate.planning import plan_tests
from quorate.gate.preparing import Prepared, prepare
from quorate.gate.proving import STEPS, Proving
from quorate.gate.request import Request
from quorate.gate.results import Results, Side
from quorate.gate.reuse import Reuse
from quorate.gate.running import Running
from quorate.gate.wanted import Wanted, WantedRun
from quorate.report import site_check
from quorate.risks.risk import accepting
from quorate.runs.pytest_process import Ended, only_lists
from quorate.runs.rows import Row, answer, has_failed
from quorate.runs.run_folder import make_run, point_latest


def run(request: Request, say: Callable[[str], None] = lambda _: None) -> Answer:
    """Return the answer to `request`. `say` gets the lines that come before it.

    After an interrupt or a failure of the lab, that is the answer of the results so far.

    Raises:
        InputError: the request or a test of the project has a mistake.
        Ended: pytest has found a mistake before any test.
    """
    began_s = time.monotonic()
    return _Gate(request, say, prepare(request), began_s).answer()


@dataclass
class _Gate:
    request: Request
    say: Callable[[str], None]
    prepared: Prepared
    began_s: float
    folder: Path | None = None
    """The run with the gate's page, once that is written."""
    remarks: list[str] = field(default_factory=list)
    """What the tests cannot tell, or why none ran."""
    has_announced_answer: bool = False

    def answer(self) -> Answer:
        """Check the change, run the tests that it needs, and return the gate's answer."""
        request, gating = self.request, self.prepared.gating
        if difference := self.prepared.difference:
            self._say_details(site_check.text(difference.new, difference))
        if not gating:
            return self._answer_without_tests(self.prepared.rows, words.NO_TWINS)
        gating.check_images()
        if gating.is_named and request.minutes:
            raise InputError("--minutes is for the tests that the gate chooses; name none")
        rows = [*self.prepared.rows, *gating.limit_rows(gating.sides)]
        if has_failed(self._table(rows).rows) and not (request.runs_all or self._only_lists):
            return self._answer_without_tests(rows, words.CHECK_FAILS)
        wanted, concerns = plan_tests(request, self.prepared, gating)
        self.remarks += words.limitations(wanted.choice, concerns)
        self.remarks += words.of_twin(gating.sides.changed, self.prepared.why_all_vms)
        rows += wanted.choice.untestable
        answering = Answering(wanted, rows, request.accepted, has_minutes=bool(request.minutes))
        with written_steps(
            wanted.proving.steps, [*gating.sides.unchanged.topology.nodes]
        ) as steps_folder:
            return self._answer_with_tests(answering, self._running(wanted, gating, steps_folder))

    def _answer_without_tests(self, rows: Iterable[Row], why: str) -> Answer:
        """Return the answer that `rows` give alone, and remark `why` no test has run."""
        self.remarks.append(why)
        proving = Proving.without_tests(self.prepared.fixes.made if self.prepared.fixes else ())
        return self._stored(self._table(rows), proving, Results())

    def _running(self, wanted: Wanted, gating: Gating, steps_folder: str) -> Running:
        """Return the work on the `wanted` tests, with the stored results that it begins with."""
        request = self.request
        reuse = Reuse.find(request.reports, wanted, gating, steps_folder)
        if request.runs_anew:
            self.remarks += words.ignored_failures(reuse.counting(Side.CHANGED, ()))
            reuse = Reuse()
        running = Running(
            gating,
            reuse,
            gating.durations({side: wanted.tests(side) for side in Side}),
            gating.labs,
            self.say,
            steps_folder,
            wanted.ends_at_failure,
            request.minutes,
            self.began_s,
        )
        running.given_up |= self._waived_tests(wanted, reuse, running.results())
        return running

    def _waived_tests(
        self, wanted: Wanted, reuse: Reuse, results: Results
    ) -> set[tuple[Side, str]]:
        """Return the tests that had no time or were invalid, and whose row is accepted."""
        waived = set()
        for side in Side:
            for test in wanted.tests(side):
                row_name = "steps" if test == STEPS else unknown(test, "").name
                is_accepted = accepting(self.request.accepted, row_name)
                has_cause = self.request.minutes or reuse.has_invalid(side, test)
                if is_accepted and has_cause and not results.valid(side, test):
                    waived.add((side, test))
        return waived

    def _answer_with_tests(self, answering: Answering, running: Running) -> Answer:
        """List the missing runs, and do them unless that list is all that was asked for."""
        wanted, results = answering.wanted, running.results()
        checked = self._table(answering.checked_rows)
        _, missing = replace(answering, checked_rows=()).standing(results)
        bought = running.affordable(missing)
        self._say_all(words.listing(wanted, missing, bought, running.durations, running.labs))
        self._say_details(words.left_out(wanted.choice))
        if self._only_lists:
            so_far = self._with_story(checked, wanted.proving, results)
            return Answer(so_far, self.remarks, is_final=False)
        if bought and answer(checked.rows):
            self._say_all(Answer(checked, is_final=False).last_screen())
        ending = self._run(answering, running)
        results = running.results()
        comparison, missing = answering.standing(results)
        if not (ending or missing or comparison.outcomes) and wanted.choice.is_named:
            raise InputError("no test gave a verdict: all were skipped")
        self.remarks[:0] = words.why_ended(ending, wanted, comparison, missing, running.durations)
        return replace(self._stored(comparison, wanted.proving, results), ending=ending)

    def _run(self, answering: Answering, running: Running) -> int | None:
        """Run the missing tests, and return the exit status if something has ended that early."""

        def renew_page(results: Results) -> Sequence[WantedRun]:
            """Return the runs that `results` still lack, and write the page so far if any do."""
            comparison, missing = answering.standing(results)
            if not missing:
                return missing
            so_far = self._stored(comparison, answering.wanted.proving, results, words.GOES_ON)
            bought = running.affordable(missing)
            is_decided = not (running.is_deciding or any(run.decides for run in bought))
            if bought and is_decided and not self.has_announced_answer:
                self.has_announced_answer = True
                proofs_s = running.durations.of_all(bought)
                self._say_all(words.before_proofs(so_far.last_line, so_far.page, proofs_s))
            return missing

        self.folder = make_run(self.request.reports)
        try:
            running.run(self.folder, renew_page)
        except KeyboardInterrupt:
            return Exit.INTERRUPTED
        except Ended as ended:
            return ended.status
        return None

    def _stored(
        self, comparison: Comparison, proving: Proving, results: Results, *first_remarks: str
    ) -> Answer:
        """Return the answer of `comparison`, and write its page unless tests are only listed."""
        comparison = replace(comparison, rows=tuple(blaming_the_change(comparison.rows)))
        comparison = self._with_story(comparison, proving, results)
        remarks = [*first_remarks, *self.remarks, *words.other_versions(results.runs(Side.CHANGED))]
        remarks += idle_acceptances(comparison.rows, self.request.accepted)
        if self._only_lists:
            return Answer(comparison, remarks)
        self.folder = self.folder or make_run(self.request.reports)
        runs = page.Runs(results.runs(Side.UNCHANGED), results.runs(Side.CHANGED))
        stored_page = page.store(comparison, runs, self.folder, remarks, self.request.subject)
        point_latest(self.folder)
        return Answer(comparison, remarks, stored_page)

    def _with_story(self, comparison: Comparison, proving: Proving, results: Results) -> Comparison:
        """Add to `comparison` what has become of each finding of the check."""
        if not (difference := self.prepared.difference):
            return comparison
        return replace(comparison, proofs=tuple(story(difference, proving.proofs(results))))

    @property
    def _only_lists(self) -> bool:
        """Whether the user's arguments ask only for a list of the tests."""
        return only_lists(self.request.selection)

    def _table(self, rows: Iterable[Row]) -> Comparison:
        """Return a comparison that has only `rows`, with the accepted ones marked."""
        return compare([]).with_rows(rows, self.request.accepted)

    def _say_all(self, lines: Iterable[str]) -> None:
        """Pass each of `lines` to the gate's output."""
        for line in lines:
            self.say(line)

    def _say_details(self, lines: Iterable[str]) -> None:
        """Pass `lines` to the gate's output, but only if the request is verbose."""
        if self.request.is_verbose:
            self._say_all(map(one_line, lines))
