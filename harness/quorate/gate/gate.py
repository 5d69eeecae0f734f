"""The gate: it checks a change, chooses its tests, runs them, and answers."""

import os
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from quorate.changes.change import load_change
from quorate.compare import page
from quorate.compare.answer import blaming_the_change, unused
from quorate.compare.comparison import Comparison, Pair, compare
from quorate.errors import InputError, one_line
from quorate.gate import words
from quorate.gate.answer import Answer
from quorate.gate.choice import Choice, choose
from quorate.gate.gating import Gating
from quorate.gate.request import BLIND_MINUTES, MINUTES, ROUNDS, Request
from quorate.gate.twins import Twins, of_difference
from quorate.gate.vms import few_vms
from quorate.plan.load import profile_file
from quorate.project.options import with_project
from quorate.report import site_check
from quorate.runs.pytest_process import Ended, only_lists, run_pytest
from quorate.runs.rows import Row, answer, has_failed
from quorate.runs.run_folder import make_run, point_latest
from quorate.site.check import compare as sites
from quorate.site.site import Site

Prepared = tuple[list[Row], Gating | None]
"""The rows that need no test, and the tests, if one can tell both sides apart."""


def run(request: Request, say: Callable[[str], None] = lambda _: None) -> Answer:
    """Return the answer to `request`. `say` gets the lines that come before the tests.

    Raises:
        InputError: the request has a mistake.
        Ended: pytest ended without verdicts.
    """
    return _Gate(request, say).answer()


@dataclass(frozen=True)
class _Gate:
    request: Request
    say: Callable[[str], None]

    def answer(self) -> Answer:
        request = self.request
        if request.guests and not request.against:
            raise InputError("--guest chooses the VMs of a new twin; add --against FILES")
        is_of_files = request.against and not _is_of_plan(request.change)
        rows, gating = self._of_files() if is_of_files else self._of_plan()
        if not gating:
            return self._end(self._table(rows), [], [words.NO_TWINS])
        gating.check_images()
        if gating.is_named and request.minutes:
            raise InputError("--minutes is for the tests that the gate chooses; name none")
        rows += gating.limit_rows(gating.sides)
        if has_failed(self._table(rows).rows) and not (request.runs_all or self._only_lists):
            return self._end(self._table(rows), [], [words.CHECK_FAILS])
        return self._test(gating, rows)

    def _of_files(self) -> Prepared:
        request = self.request
        difference = sites.compare(*sites.both_sides([Path(request.change)], request.against))
        self._details(site_check.text(difference.new, difference))

        def prepare(vms: Sequence[str]) -> Prepared:
            rows, twins = of_difference(difference, vms, request.reports, request.plan)
            return rows, Gating(request.selection, "", twins) if twins else None

        return self._with_few_vms(prepare, [difference.old.site, difference.new.site], "")

    def _of_plan(self) -> Prepared:
        request = self.request
        if Path(request.change).is_dir() and not Path(request.change, "plan.yml").exists():
            raise InputError(f"{request.change}: for the files of a cluster, add --against OLD")
        change = load_change(request.change)  # its mistakes are told before pytest starts
        files = sites.one_cluster(request.against) if request.against else None

        def prepare(vms: Sequence[str]) -> Prepared:
            twins = Twins.of([files], vms, request.reports, request.plan) if files else None
            gating = Gating(request.selection, request.change, twins)
            return gating.plan_rows(gating.sides), gating

        return (
            self._with_few_vms(prepare, [Site(files)], str(change.plan)) if files else prepare(())
        )

    def _with_few_vms(
        self, prepare: Callable[[Sequence[str]], Prepared], versions: list[Site], change: str
    ) -> Prepared:
        """Prepare twins of few VMs. Only pytest can tell whether a test may need the others."""
        if self.request.guests:
            return prepare(self.request.guests)
        options = with_project(self.request.selection)
        profiles = [*map(profile_file, options.values("profile"))]
        texts = [one.read_text(errors="replace") for one in profiles if one.is_file()]
        named = [change, *options.values("set"), *options.others, *texts]
        vms, has_others = few_vms(versions, " ".join(named))
        rows, gating = prepare(vms)
        return prepare(()) if has_others and gating and gating.may_use_any_vm else (rows, gating)

    def _test(self, gating: Gating, rows: list[Row]) -> Answer:
        """Choose the tests, and list or run them."""
        request = self.request
        repeat = request.repeat or (ROUNDS if gating.is_named else None)
        choice, more, remarks = self._named(gating) if gating.is_named else self._chosen(gating)
        rows, remarks = [*rows, *more], [*remarks, *words.of_twin(gating.sides.changed)]
        so_far = Answer(self._table(rows), is_final=False)
        if self._only_lists:
            return replace(so_far, remarks=remarks)
        if answer(so_far.comparison.rows):
            self._tell(so_far.last_screen())
        gating.make_room()
        rounds = gating.rounds(choice, request.accepted, runs_all=request.runs_all)
        if not (found := rounds.run(repeat)).rows:
            raise InputError("no test gave a verdict: all were skipped")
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
        build_s, runs = gating.estimate.build_s(gating.sides), 2 * repeat if repeat else 1
        whole = minutes or (BLIND_MINUTES if concerns.blind else MINUTES)
        tests_s = (60 * whole - build_s) / (runs if minutes else 1)
        choice = choose([*gating.candidates()], concerns, tests_s, grows=not minutes)
        if not choice.chosen:
            raise InputError("no test fits this cluster; name some after --")
        self._tell(words.listed(choice, build_s, runs, 0 if minutes else whole))
        self._details(words.left_out(choice))
        remarks = [*words.limitations(choice, concerns, build_s)]
        return choice, [*choice.rows(build_s, runs)], remarks

    def _end(self, found: Comparison, pairs: Sequence[Pair], remarks: list[str]) -> Answer:
        """Return the final answer, and store its page unless the tests are only listed."""
        found = replace(found, rows=tuple(blaming_the_change(found.rows)))
        remarks += (*words.other_versions(pairs), *unused(found.rows, self.request.accepted))
        if self._only_lists:
            return Answer(found, remarks)
        folder = pairs[-1][1] if pairs else make_run(self.request.reports)
        stored = page.store(found, pairs, folder, remarks)
        point_latest(folder)
        return Answer(found, remarks, stored)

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


def _is_of_plan(change: str) -> bool:
    return change.endswith((".yml", ".yaml")) or ("=" in change and not os.path.lexists(change))
