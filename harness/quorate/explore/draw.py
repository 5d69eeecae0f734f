"""New schedules, and shorter ones."""

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import replace
from random import Random

from quorate.explore.choices import Pair, choices, pairs_of
from quorate.explore.state import State
from quorate.explore.step import REVERTING, Schedule, Step
from quorate.plan.topology import Topology

LENGTHS = {2: 4, 3: 3, 4: 2, 5: 1}
"""The weight of each number of steps. A short schedule is judged and shortened sooner."""


def draw(topology: Topology, covered: Counter[Pair], random: Random) -> Schedule:
    """Return a random schedule. Each step has one of the pairs that are `covered` least often."""
    state, met, steps = State.healthy(topology), Counter(covered), list[Step]()
    [length] = random.choices(list(LENGTHS), list(LENGTHS.values()))
    for _ in range(length):
        possible = [*choices(state)]
        if any(step.when in REVERTING for step in steps):  # each return of a node takes minutes
            possible = [(pair, step) for pair, step in possible if step.when not in REVERTING]
        if not possible:
            break
        least = min(met[pair] for pair, _ in possible)
        chosen = random.choice(sorted({pair for pair, _ in possible if met[pair] == least}))
        steps.append(random.choice([step for pair, step in possible if pair == chosen]))
        met[chosen] += 1
        state = state.after(steps[-1])
    return tuple(steps)


def shortened(
    topology: Topology, schedule: Schedule, fails: Callable[[Schedule], bool]
) -> Iterator[Schedule]:
    """Yield ever shorter schedules that fail. No step can be left out of the last one."""
    while shorter := next(filter(fails, _shorter_candidates(topology, schedule)), None):
        yield (schedule := shorter)


def _shorter_candidates(topology: Topology, schedule: Schedule) -> Iterator[Schedule]:
    """Yield each step of `schedule` alone, because that runs quickly, then all steps but one."""
    selections: list[Schedule] = []
    if len(schedule) > 1:
        selections += [(step,) for step in reversed(schedule)]
    if len(schedule) > 2:
        selections += [schedule[:index] + schedule[index + 1 :] for index in range(len(schedule))]
    for selection in selections:
        if candidate := _with_possible_moments(topology, selection):
            yield candidate


def _with_possible_moments(topology: Topology, selection: Schedule) -> Schedule:
    """Return `selection` with "rest" for each moment that no longer comes; () if impossible."""
    steps: Schedule = ()
    for step in selection:
        for variant in (step, replace(step, when="rest")):
            longer = (*steps, variant)
            if len(pairs_of(topology, longer)) == len(longer):
                steps = longer
                break
        else:
            return ()
    return steps
