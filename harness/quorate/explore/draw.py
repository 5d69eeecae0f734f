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
    """Return a schedule. Each step has one of the pairs that were met least often."""
    state, met, steps = State.healthy(topology), Counter(covered), list[Step]()
    for _ in range(*random.choices([*LENGTHS], [*LENGTHS.values()])):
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
    while shorter := next(filter(fails, _parts(topology, schedule)), None):
        yield (schedule := shorter)


def _parts(topology: Topology, schedule: Schedule) -> Iterator[Schedule]:
    """Yield each step alone, because that runs quickly, and then all steps but one."""
    places = range(len(schedule))
    alone = [[place] for place in reversed(places) if len(schedule) > 1]
    but_one = [[kept for kept in places if kept != out] for out in places if len(schedule) > 2]
    for part in (*alone, *but_one):
        steps: Schedule = ()
        for step in (schedule[place] for place in part):
            longer = ((*steps, step), (*steps, replace(step, when="rest")))
            steps = next((s for s in longer if len(pairs_of(topology, s)) == len(s)), steps)
        if len(steps) == len(part):
            yield steps
