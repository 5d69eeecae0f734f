"""The processes of pytest that do the missing runs of a gate: one for each side at most."""

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.errors import Exit
from quorate.gate.budget import Budget, Durations
from quorate.gate.gating import Gating
from quorate.gate.labs import Labs
from quorate.gate.results import Results, Side
from quorate.gate.reuse import Reuse
from quorate.gate.wanted import Purpose, WantedRun, next_batch
from quorate.judge.judgement import Verdict
from quorate.runs.pytest_process import ORDINARY, Child, Ended
from quorate.runs.request import RunRequest
from quorate.runs.result_store import StoredResult, keyed_results
from quorate.runs.run_folder import make_run
from quorate.signals import signals_interrupt

LOOK_S = 2.0
"""Seconds between two looks for new results."""
LABELS = {Side.CHANGED: "new cluster: ", Side.UNCHANGED: "old cluster: "}
ANNOUNCEMENTS = {
    Purpose.EXPLAIN_FAILURE: "A test has failed with the change, so the old cluster runs it too.",
    Purpose.DECIDE_ON_OLD: "The old cluster now runs the written steps, or tests to compare with.",
    Purpose.RULE_OUT_CHANCE: "A difference may be chance, so its test runs again.",
}


@dataclass(frozen=True)
class Batch:
    """A process of pytest that runs."""

    side: Side
    runs: Sequence[WantedRun]
    folder: Path
    workers: int
    child: Child


@dataclass
class Running:
    """The work of one command. Its results are in the folders of its runs, and nowhere else."""

    gating: Gating
    reuse: Reuse
    durations: Durations
    labs: Labs
    say: Callable[[str], None]
    steps_folder: str = ""
    ends_at_failure: bool = True
    minutes: int | None = None
    began_s: float = field(default_factory=time.monotonic)
    given_up: set[tuple[Side, str]] = field(default_factory=set)
    _ended: dict[Side, list[StoredResult]] = field(default_factory=dict)
    """The results of the processes that have ended."""
    _batches: dict[Side, Batch] = field(default_factory=dict)
    _spare_folder: Path | None = None

    def results(self) -> Results:
        """Return the stored results that count, and those of this command so far."""
        new = {side: [*self._ended.get(side, ())] for side in Side}
        for side, batch in self._batches.items():
            new[side] += keyed_results(batch.folder)
        reused = {side: self.reuse.counting(side, new[side]) for side in Side}
        return Results(reused, new, frozenset(self.given_up))

    def affordable(self, missing: Sequence[WantedRun]) -> list[WantedRun]:
        """Return those of the `missing` runs that fit into what is left of `--minutes`."""
        if self.minutes is None:
            return [*missing]
        return Budget(60 * self.minutes, self._left_s).affordable(missing, self.durations)

    @property
    def is_deciding(self) -> bool:
        """Whether a process runs tests that can change the answer."""
        return any(batch.runs[0].decides for batch in self._batches.values())

    @property
    def _left_s(self) -> float:
        """The seconds that are left of `--minutes`."""
        return 60 * (self.minutes or 0) - (time.monotonic() - self.began_s)

    def run(self, gate_folder: Path, on_results: Callable[[Results], Sequence[WantedRun]]) -> None:
        """Run tests until `on_results` wants no more. It gets the results whenever they change.

        The first run with the change is stored in `gate_folder`, beside the gate's page.

        Raises:
            Ended: pytest has ended without a result, for instance because the lab has failed.
            KeyboardInterrupt: the user has interrupted the gate. Each pytest has cleaned up.
        """
        self._spare_folder = gate_folder
        with signals_interrupt():
            try:
                self._work(gate_folder.parent, on_results)
            except KeyboardInterrupt:
                for batch in self._batches.values():
                    batch.child.pass_interrupt_on()
                for batch in self._batches.values():
                    batch.child.wait()
                raise
            finally:
                for batch in self._batches.values():
                    if batch.child.wait(0) is None:
                        batch.child.stop()

    def _work(self, reports: Path, on_results: Callable[[Results], Sequence[WantedRun]]) -> None:
        """Start and collect batches of tests until none is running and none can start."""
        known = self.results()
        missing = on_results(known)
        while True:
            self._start_batches(reports, missing, known)
            if not self._batches:
                return
            last_state = known, [*self._batches]
            self._collect_ended_batches()
            state = self.results(), [*self._batches]
            if state != last_state:
                known = state[0]
                missing = on_results(known)
            if not missing:
                self._stop_unwanted_batches(known)

    def _stop_unwanted_batches(self, results: Results) -> None:
        """Stop each process that still has tests to run, although the gate has failed."""
        for side, batch in [*self._batches.items()]:
            if any(len(results.of_test(side, run.test)) < run.number for run in batch.runs):
                batch.child.stop()
                self._ended.setdefault(side, []).extend(keyed_results(batch.folder))
                del self._batches[side]

    def _start_batches(self, reports: Path, missing: Sequence[WantedRun], known: Results) -> None:
        """Start a process on each idle side that has work, as long as labs are free."""
        while (free_labs := self.labs.count - self._busy_labs) > 0:
            bought = self.affordable(missing)
            runs = next_batch(bought, {*Side} - {*self._batches})
            if not runs:
                return
            side = runs[0].side
            if self.reuse.waits_for_packages(side, known.new.get(side, ())):
                runs = runs[:1]
            others = [run for run in bought if run not in runs]
            is_other_side_waiting = not self._batches and any(r.side is not side for r in others)
            share = free_labs - free_labs // 2 if is_other_side_waiting else free_labs
            self._start(reports, runs, others, workers=min(share, len(runs)))

    @property
    def _busy_labs(self) -> int:
        """The number of labs that the running batches use."""
        return sum(batch.workers for batch in self._batches.values())

    def _start(
        self, reports: Path, runs: Sequence[WantedRun], later: Sequence[WantedRun], workers: int
    ) -> None:
        """Start a pytest process for `runs` in `workers` labs. The `later` runs will follow."""
        side, purpose = runs[0].side, runs[0].purpose
        if not (self._ended or self._batches):
            self.gating.make_room()
        if purpose in ANNOUNCEMENTS:
            self.say(ANNOUNCEMENTS[purpose])
        if side is Side.CHANGED and self._spare_folder:
            folder, self._spare_folder = self._spare_folder, None
        else:
            folder = make_run(reports)
        later_s = self.durations.of_all([*runs, *later]) - self.durations.of_all(runs)
        request = RunRequest(
            chosen=[run.test for run in runs],
            limits_of=self.gating.limits_of(side),
            fixes=self.steps_folder if side is Side.UNCHANGED else "",
            run=str(folder),
            seconds={run.test: self.durations.of_tests([run]) for run in runs},
            label=LABELS[side] if self.labs.count > 1 else "",
            later_s=later_s,
        )
        options = [*self.labs.options(workers), *self._ending_options(runs, later)]
        arguments = [*self.gating.arguments(side), *options, *request.written_into(folder)]
        child = Child("pytest", arguments)
        self._batches[side] = Batch(side, runs, folder, workers, child)

    def _ending_options(self, runs: Sequence[WantedRun], later: Sequence[WantedRun]) -> list[str]:
        """Return the options that end a process before its last test: at a failure, or in time."""
        options = []
        if self.ends_at_failure and runs[0].side is Side.CHANGED:
            options.append("--exitfirst")
        if self.minutes is not None:
            begun = {run.chosen_test for run in runs}
            other_halves = [run for run in later if run.chosen_test in begun]
            reserved_s = self.durations.of_all(other_halves) + self.durations.of_tests(runs[-1:])
            options.append(f"--session-timeout={max(1, self._left_s - reserved_s):.0f}")
        return options

    def _collect_ended_batches(self) -> None:
        """Wait a moment, and take the results of each process that has ended.

        Raises:
            Ended: a process has ended in a way that a further one would too.
        """
        for side, batch in [*self._batches.items()]:
            status = batch.child.wait(LOOK_S / len(self._batches))
            if status is None:
                continue
            results = keyed_results(batch.folder)
            self._ended.setdefault(side, []).extend(results)
            del self._batches[side]
            if not self._can_go_on(status, results):
                raise Ended(status)
            self._give_up_fruitless_tests(batch, results, status)
            self.labs = self.labs.after(results)
            build_s = {**self.durations.build_s, side: 0.0}
            self.durations = replace(self.durations, build_s=build_s, labs=self.labs.count)

    def _can_go_on(self, status: int, results: Sequence[StoredResult]) -> bool:
        """Return whether another process may follow one that has `status` and `results`.

        An error in a test's fixture gives the status of a failed lab too, but with a result.
        """
        if status == Exit.OUT_OF_TIME:
            return self.minutes is not None
        return status in ORDINARY or (status == Exit.LAB and bool(results))

    def _give_up_fruitless_tests(
        self, batch: Batch, results: Sequence[StoredResult], status: int
    ) -> None:
        """Note each test of `batch` that has had its chance, and has no valid result."""
        by_test = {result.test: result for result in results}
        has_stopped_early = bool(results) and status != Exit.OK
        for test in (run.test for run in batch.runs):
            if test not in by_test:
                is_fruitless = not has_stopped_early
            else:
                is_invalid = by_test[test].verdict is Verdict.INVALID
                is_fruitless = is_invalid and not self.labs.tries_again(
                    test, self._ended[batch.side]
                )
            if is_fruitless:
                self.given_up.add((batch.side, test))
