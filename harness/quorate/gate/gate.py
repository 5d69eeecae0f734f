"""The gate: it checks a change, chooses its tests, runs them, and answers."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace

from quorate.compare import page
from quorate.compare.answer import blaming_the_change, unused
from quorate.compare.comparison import Comparison, Pair, compare, own_verdicts
from quorate.compare.story import accepted_breaches, story
from quorate.errors import InputError, one_line
from quorate.gate import words
from quorate.gate.answer import Answer
from quorate.gate.choice import Choice, choose
from quorate.gate.concerns import Concerns
from quorate.gate.gating import Gating
from quorate.gate.parts import PART
from quorate.gate.preparing import Prepared, prepare
from quorate.gate.proving import Proving
from quorate.gate.request import BLIND_MINUTES, MINUTES, ROUNDS, Request
from quorate.report import site_check
from quorate.runs.pytest_process import Ended, only_lists, run_pytest
from quorate.runs.rows import Row, answer, has_failed
from quorate.runs.run_folder import make_run, point_latest


def run(request: Request, say: Callable[[str], None] = lambda _: None) -> Answer:
    """Return the answer to `request`. `say` gets the lines that come before the tests.

    Raises:
        InputError: the request has a mistake.
        Ended: pytest ended without verdicts.
    """
    prepared = prepare(request)
    return _Gate(request, say, prepared, Proving.of(prepared.fixes, prepared.gating)).answer()


@dataclass(frozen=True)
class _Gate:
    request: Request
    say: Callable[[str], None]
    prepared: Prepared
    proving: Proving

    def answer(self) -> Answer:
        request, (rows, gating, difference, _) = self.request, self.prepared
        self._details(site_check.text(difference.new, difference) if difference else ())
        if not gating:
            return self._end(self._table(rows), [], [words.NO_TWINS])
        gating.check_images()
        if gating.is_named and request.minutes:
            raise InputError("--minutes is for the tests that the gate chooses; name none")
        rows = [*rows, *gating.limit_rows(gating.sides)]
        if has_failed(self._table(rows).rows) and not (request.runs_all or self._only_lists):
            return self._end(self._table(rows), [], [words.CHECK_FAILS])
        return self._test(gating, rows)

    def _test(self, gating: Gating, rows: list[Row]) -> Answer:
        """Choose the tests, and list or run them."""
        request = self.request
        repeat = request.repeat or (ROUNDS if gating.is_named else None)
        choice, more, remarks = self._named(gating) if gating.is_named else self._chosen(gating)
        rows, remarks = [*rows, *more], [*remarks, *words.of_twin(gating.sides.changed)]
        so_far = Answer(self._with_story(self._table(rows)), is_final=False)
        if self._only_lists:
            return replace(so_far, remarks=remarks)
        if answer(so_far.comparison.rows):
            self._tell(so_far.last_screen())
        gating.make_room()
        rounds = gating.rounds(choice, request.accepted, runs_all=request.runs_all)
        if not (found := rounds.run(repeat)).rows:
            raise InputError("no test gave a verdict: all were skipped")
        if self.proving.nodes and (request.runs_all or not has_failed(found.rows)):
            rows += self.proving.run(rounds)
            rows += self.proving.rows(found := rounds.result())
        rows += accepted_breaches(
            one for _, run in rounds.pairs for one in own_verdicts(run).values()
        )
        remarks = [*words.ended_early(choice, found), *remarks]
        return self._end(found.with_rows(rows, request.accepted), rounds.pairs, remarks)

    def _named(self, gating: Gating) -> tuple[Choice, list[Row], list[str]]:
        choice, repeat = Choice(peers=gating.concerns.peers), self.request.repeat or ROUNDS
        if self._only_lists and (status := run_pytest(gating.rounds(choice, ()).changed)):
            raise Ended(status)
        self.say(f"each test runs {2 * repeat} times: {repeat} as it is, {repeat} with the change")
        return choice, [], [words.NAMED]

    def _chosen(self, gating: Gating) -> tuple[Choice, list[Row], list[str]]:
        minutes, repeat, concerns = self.request.minutes, self.request.repeat, gating.concerns
        if self.prepared.fixes and not any(row.name.startswith(PART) for row in self.prepared.rows):
            concerns = Concerns([], [])  # each fix has its own test
        build_s, runs = gating.estimate.build_s(gating.sides), 2 * repeat if repeat else 1
        whole = minutes or (BLIND_MINUTES if concerns.blind else MINUTES)
        old_s = self.proving.seconds and build_s + self.proving.seconds
        beside_s = build_s + old_s
        tests_s = (60 * whole - beside_s) / (runs if minutes else 1)
        tests, proofs = [*gating.candidates()], self.proving.reasons
        choice = choose(tests, concerns, tests_s, proofs, grows=not minutes)
        if not choice.chosen:
            raise InputError("no test fits this cluster; name some after --")
        self._tell(words.listed(choice, build_s, runs, 0 if minutes else whole))
        if old_s:
            self.say(words.of_proofs(len(proofs), old_s))
        self._details(words.left_out(choice))
        remarks = [*words.limitations(choice, concerns, beside_s, runs)]
        return choice, [*choice.rows(beside_s, runs)], remarks

    def _end(self, found: Comparison, pairs: Sequence[Pair], remarks: list[str]) -> Answer:
        """Return the final answer, and store its page unless the tests are only listed."""
        found = self._with_story(replace(found, rows=tuple(blaming_the_change(found.rows))), pairs)
        remarks += (*words.other_versions(pairs), *unused(found.rows, self.request.accepted))
        if self._only_lists:
            return Answer(found, remarks)
        folder = pairs[-1][1] if pairs else make_run(self.request.reports)
        stored = page.store(found, pairs, folder, remarks, self.request.subject)
        point_latest(folder)
        return Answer(found, remarks, stored)

    def _with_story(self, found: Comparison, pairs: Sequence[Pair] = ()) -> Comparison:
        difference = self.prepared.difference
        proofs = story(difference, self.proving.proofs(found, pairs)) if difference else ()
        return replace(found, proofs=(*proofs,))

    @property
    def _only_lists(self) -> bool:
        return only_lists(self.request.selection)

    def _table(self, rows: Iterable[Row]) -> Comparison:
        return compare([]).with_rows(rows, self.request.accepted)

    def _tell(self, lines: Iterable[str]) -> None:
        for line in lines:
            self.say(line)

    def _details(self, lines: Iterable[str]) -> None:
        self._tell(map(one_line, lines) if self.request.is_verbose else ())
