"""What the gate says about its tests, before them and after them."""

from collections import Counter
from collections.abc import Iterator, Sequence
from math import ceil
from pathlib import Path

from quorate.compare.comparison import Comparison
from quorate.compare.one_test import short_name
from quorate.errors import Exit
from quorate.gate.budget import Durations
from quorate.gate.choice import Choice
from quorate.gate.concerns import Concerns
from quorate.gate.labs import Labs
from quorate.gate.proving import STEPS
from quorate.gate.results import Side
from quorate.gate.wanted import Wanted, WantedRun
from quorate.judge.judgement import Verdict
from quorate.plan.plan import Plan
from quorate.runs.result_store import StoredResult
from quorate.runs.rows import has_failed
from quorate.runs.test_file import suite_of
from quorate.runs.versions import read_versions
from quorate.text import counted, named

SPARE = 1.2
"""The factor on advised minutes. Estimates change with each result, and a race may run again."""
NO_TWINS = "No test ran, because the twins do not differ, or there are none."
CHECK_FAILS = "No test ran, because the check fails the change. --test-anyway runs them."
NAMED = "Only the tests that you have named run, and not those that the gate would choose."
GO_ON = "Type the same command again to go on. It runs only the tests that have no result yet."
GOES_ON = f"The gate was still running when it wrote this page. If it has ended: {GO_ON}"
SO_FAR = {
    Exit.OK: "The check finds nothing worse, so the tests decide.",
    Exit.FAILED: "Whatever the tests show, the check fails this change.",
    Exit.INVALID: "The tests can fail this change, but cannot pass it while a row is unknown.",
}
ENDINGS: dict[int, str] = {
    Exit.INTERRUPTED: "The gate was interrupted.",
    Exit.LAB: "The lab or this machine failed; the lines above say why.",
    Exit.OUT_OF_TIME: "The time of --session-timeout was over.",
}


def minutes(seconds: float) -> int:
    """Return whole minutes, at least one."""
    return max(1, round(seconds / 60))


def listing(
    wanted: Wanted,
    missing: Sequence[WantedRun],
    bought: Sequence[WantedRun],
    durations: Durations,
    labs: Labs,
) -> Iterator[str]:
    """Yield each test with its time and its reason, and the one total of the `bought` runs."""
    if rounds := wanted.rounds:
        yield f"each test runs {2 * rounds} times: {rounds} as it is, {rounds} with the change"
    reasons = {
        test.id: f"{why}; decides" if test in wanted.choice.deciding else why
        for test, why in wanted.choice.chosen.items()
    }
    if wanted.proving.steps:
        reasons[STEPS] = "the written steps, on the old twin; decides"
    for test, why in reasons.items():
        yield test
        yield f"    {_time_of(test, missing, bought, durations)}; {why}"
    if not bought:
        yield "No test fits into --minutes." if missing else "No test has to run."
        return
    yield _total(bought, durations)
    if labs.reason:
        yield labs.reason


def _time_of(
    test: str, missing: Sequence[WantedRun], bought: Sequence[WantedRun], durations: Durations
) -> str:
    """Return in words how long the `bought` runs of `test` take, or why it has none."""
    runs = [run for run in bought if run.chosen_test == test]
    if not runs:
        return "no time" if any(run.chosen_test == test for run in missing) else "nothing to run"
    time = f"{minutes(durations.of_tests(runs))} min"
    sides = {run.side for run in runs}
    if len(sides) == len(Side):
        return f"{time} for {len(runs)} runs, with and without the change"
    if sides == {Side.UNCHANGED} and test != STEPS:
        return f"{time}, only without the change"
    return f"{time} for {len(runs)} runs" if len(runs) > 1 else time


def _total(bought: Sequence[WantedRun], durations: Durations) -> str:
    """Return the sentence on how many tests the `bought` runs have, and how long they take."""
    tests = counted(len({run.chosen_test for run in bought}), "test")
    total = f"{tests} in about {counted(minutes(durations.of_all(bought)), 'minute')}"
    if builds_s := durations.of_builds(bought):
        total += f", of which building takes {minutes(builds_s)}"
    deciding = [run for run in bought if run.decides]
    if deciding and len(deciding) < len(bought):
        return f"{total}. The answer comes first, after {minutes(durations.of_all(deciding))}."
    return f"{total}."


def before_proofs(answer_line: str, page: Path | None, proofs_s: float) -> Iterator[str]:
    """Yield the lines that announce the answer while the proofs on the old twin are to come."""
    yield ""
    yield f"{answer_line} Its page is {page}"
    yield (
        "The old twin now shows what each fix has changed. That takes about "
        f"{counted(minutes(proofs_s), 'minute')}, and Ctrl-C loses no result."
    )


def left_out(choice: Choice) -> Iterator[str]:
    """Yield the tests that the gate has not chosen."""
    for test, why in choice.late.items():
        yield f"no time for {test.id} ({why})"
    suites = Counter(suite_of(test.id) for test in choice.others)
    if suites:
        counts = ", ".join(f"{number} of {suite}" for suite, number in suites.items())
        yield f"tests left out: {counts}"


def limitations(choice: Choice, concerns: Concerns) -> Iterator[str]:
    """Yield what the tests of `choice` cannot tell about a change."""
    if choice.is_named:
        yield NAMED
    if choice.late:
        tests = counted(len(choice.late), "further test")
        yield f"More --minutes would add up to {tests}; -v names them."
    if concerns.blind:
        yield (
            f"Quorate cannot tell which tests matter for {named(concerns.blind)}, so it has chosen "
            "general ones. To choose them yourself, name them after --."
        )


def why_ended(
    ending: int | None,
    wanted: Wanted,
    comparison: Comparison,
    missing: Sequence[WantedRun],
    durations: Durations,
) -> Iterator[str]:
    """Yield why a gate has left tests out, and how to go on. `ending` is an early exit status."""
    spared = len(wanted.choice.chosen) - len(comparison.outcomes)
    if ending:
        yield f"{ENDINGS.get(ending, f'Pytest ended with status {ending}.')} {GO_ON}"
    elif missing:
        tests = counted(len({run.chosen_test for run in missing}), "test")
        needed = ceil(SPARE * durations.of_all(missing) / 60)
        yield (
            f"--minutes had no time for {tests}. To run only what is missing, type the same "
            f"command with --minutes {needed}, or without that option."
        )
    elif has_failed(comparison.rows) and wanted.ends_at_failure and spared > 0:
        yield f"The gate ended at the first worse test. --test-anyway also runs the other {spared}."


def ignored_failures(stored: Sequence[StoredResult]) -> Iterator[str]:
    """Yield each failure among the `stored` results, which a gate that runs anew does not count."""
    for result in stored:
        if result.verdict is Verdict.FAIL:
            yield (
                f"{short_name(result.test)} failed with this change in the run {result.run.name}. "
                "That does not count here, because all tests ran anew."
            )


def of_twin(plan: Plan, why_all_vms: str) -> Iterator[str]:
    """Yield the lines that name the booted VMs of the twin `plan`, and point to its README."""
    if plan.twin:
        booted = named([*plan.guests], 16)
        yield f"Booted in the twin: {booted}. {plan.twin.folder}/README says what it leaves out."
    if why_all_vms:
        yield f"All VMs are booted, because {why_all_vms} may use any. --guest NAME boots fewer."


def other_versions(changed_runs: Sequence[Path]) -> Iterator[str]:
    """Yield the packages that the lab could not get in the version of the real nodes."""
    versions = read_versions(changed_runs[-1]) if changed_runs else None
    if versions and versions.not_as_collected:
        yield f"another version: {named([*versions.not_as_collected])}"
