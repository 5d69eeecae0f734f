"""The tests that a gate wants for a change: those that the user names, or its own choice.

The choice goes by the times of a usual machine, and not by measured ones. So the same command
always wants the same tests, and finds all their results when it is typed again.
"""

from dataclasses import replace

from quorate.errors import InputError
from quorate.gate.choice import Choice, choose
from quorate.gate.concerns import Concerns
from quorate.gate.gating import Gating
from quorate.gate.parts import PART
from quorate.gate.preparing import Prepared
from quorate.gate.proving import Proving
from quorate.gate.request import BLIND_MINUTES, MINUTES, ROUNDS, Request
from quorate.gate.wanted import Wanted

STEPS_S = 120
"""What the test of the written steps is likely to take."""


def plan_tests(request: Request, prepared: Prepared, gating: Gating) -> tuple[Wanted, Concerns]:
    """Choose the gate's tests and proofs, and return them with the concerns that they cover.

    Raises:
        InputError: no test fits.
    """
    if gating.is_named:
        return _named_tests(request, prepared, gating), Concerns([], [])
    estimate = replace(gating.estimate, is_for_usual_machine=True)
    tests, concerns, proving = [*gating.candidates(estimate=estimate)], gating.concerns, Proving()
    seconds = 60.0 * (request.minutes or (BLIND_MINUTES if concerns.blind else MINUTES))
    seconds -= estimate.build_s(gating.sides)
    if prepared.fixes and prepared.difference:
        why = "no test has a fault that meets it"
        plan = gating.sides.unchanged
        proving = Proving.with_tests(prepared.fixes.made, prepared.difference, tests, plan, why)
        proving = replace(proving, steps=prepared.fixes.on_twin(gating.sides))
        on_old_twin_s = STEPS_S + sum(test.seconds for test in proving.tests_by_worth())
        seconds -= estimate.build_s(gating.sides) + on_old_twin_s
        if not any(row.name.startswith(PART) for row in prepared.rows):
            concerns = Concerns([], [])  # each fix has its own test
            seconds = seconds if request.minutes else 0
    runs_of_each = 2 * request.repeat if request.repeat and request.minutes else 1
    choice = choose(tests, concerns, seconds / runs_of_each, proving.tests_by_worth())
    if not choice.chosen:
        raise InputError("no test fits this cluster; name some after --")
    wanted = Wanted(choice, proving.for_choice(choice), request.repeat or 0, request.runs_all)
    return wanted, concerns


def _named_tests(request: Request, prepared: Prepared, gating: Gating) -> Wanted:
    """Return the tests that the user has named. They prove those fixes that they can."""
    tests, proving = [*gating.candidates()], Proving()
    choice = Choice(dict.fromkeys(tests, "named"), peers=gating.concerns.peers, is_named=True)
    if prepared.fixes and prepared.difference:
        why = "its test is not among those that you have named"
        plan = gating.sides.unchanged
        proving = Proving.with_tests(prepared.fixes.made, prepared.difference, tests, plan, why)
    return Wanted(choice, proving, request.repeat or ROUNDS, request.runs_all)
