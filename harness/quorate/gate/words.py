"""What the gate says about its choice, before the tests and after them."""

from collections import Counter
from collections.abc import Iterator, Sequence

from quorate.compare.comparison import Comparison, Pair
from quorate.errors import Exit
from quorate.gate.choice import Choice, minutes_for
from quorate.gate.concerns import Concerns
from quorate.plan.plan import Plan
from quorate.runs.rows import has_failed
from quorate.runs.test_file import suite_of
from quorate.runs.versions import read_versions
from quorate.text import counted, named

NO_TWINS = "No test ran, because the twins do not differ, or there are none."
CHECK_FAILS = "No test ran, because the check fails the change. --test-anyway runs them."
NAMED = "Only the tests that you have named run, and not those that the gate would choose."
SO_FAR = {
    Exit.OK: "The check finds nothing worse, so the tests decide.",
    Exit.FAILED: "Whatever the tests show, the check fails this change.",
    Exit.INVALID: "The tests can fail this change, but cannot pass it while a row is unknown.",
}


def minutes(seconds: float) -> int:
    """Return whole minutes, at least one."""
    return max(1, round(seconds / 60))


def listed(choice: Choice, build_s: float, runs: int, default: int) -> Iterator[str]:
    """Yield each chosen test with its time and its reason, and the time of all."""
    for test, why in choice.chosen.items():
        yield test.id
        yield f"    {minutes(test.seconds)} min; {why}{'; decides' * (test in choice.deciding)}"
    count, whole_s = len(choice.chosen), build_s + runs * choice.seconds
    yield (
        f"{count} test{'s' * (count > 1)}, about {minutes(whole_s)} minutes, "
        f"of which the build takes {minutes(build_s)}"
    )
    if 0 < default < minutes(build_s + choice.seconds):
        yield f"That is more than the usual {default} minutes, because these tests must run."


def of_proofs(tests: int, seconds: float) -> str:
    """Return what follows on the old twin, and how long it takes."""
    return (
        f"Then the old twin runs the written steps, and {counted(tests, 'test')} without the "
        f"fixes: about {minutes(seconds)} minutes more."
    )


def left_out(choice: Choice) -> Iterator[str]:
    """Yield the tests that do not run."""
    for test, why in choice.late.items():
        yield f"no time for {test.id} ({why})"
    suites = Counter(suite_of(one.id) for one in choice.others)
    if suites:
        counts = ", ".join(f"{number} of {suite}" for suite, number in suites.items())
        yield f"tests left out: {counts}"


def limitations(choice: Choice, concerns: Concerns, beside_s: float, runs: int) -> Iterator[str]:
    """Yield what the chosen tests cannot tell about a change. `beside_s` is all other time."""
    if choice.late:
        needed = minutes_for([*choice.chosen, *choice.late], beside_s, runs)
        yield f"--minutes {needed} has time for {len(choice.late)} more; -v names them."
    if concerns.blind:
        yield (
            f"The choice of tests is blind for {named(concerns.blind)}: Quorate cannot tell what "
            "that concerns. Tests that you name after -- replace this choice."
        )


def ended_early(choice: Choice, found: Comparison) -> Iterator[str]:
    """Yield how many tests a failed gate has spared."""
    if has_failed(found.rows) and (left := len(choice.chosen) - len(found.outcomes)) > 0:
        yield f"The gate ended at the first worse test. --test-anyway also runs the other {left}."


def of_twin(plan: Plan) -> Iterator[str]:
    """Yield which VMs are booted, and where to read what else a twin lacks."""
    if plan.twin:
        real = named([*plan.guests], 16)
        yield f"Booted in the twin: {real}. {plan.twin.folder}/README says what it leaves out."


def other_versions(pairs: Sequence[Pair]) -> Iterator[str]:
    """Yield the packages that the lab could not get in the version of the real nodes."""
    if pairs and (versions := read_versions(pairs[-1][1])) and versions.not_as_collected:
        yield f"another version: {named([*versions.not_as_collected])}"
