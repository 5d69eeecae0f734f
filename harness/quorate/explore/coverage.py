"""Which pairs of fault and cluster state the schedules have met."""

import io
from collections import Counter
from collections.abc import Iterator

from rich.console import Console
from rich.table import Table

from quorate.explore.choices import Pair, choices
from quorate.explore.state import State
from quorate.plan.topology import Topology


def possible_pairs(topology: Topology) -> set[Pair]:
    """Return the pairs of fault and state that two steps can reach. One guest stands for all."""
    healthy = State.healthy(topology)
    kinds = {
        (pair, step.fault.victims[0].name, getattr(step.fault, "networks", ())): step
        for pair, step in choices(healthy)
    }
    states = [healthy, *map(healthy.after, kinds.values())]
    return {pair for state in states for pair, _ in choices(state)}


def coverage(topology: Topology, covered: Counter[Pair]) -> Iterator[str]:
    """Yield a table of how often each fault has met each state."""
    possible = possible_pairs(topology) | {*covered}
    faults, states = (sorted({*names}) for names in zip(*possible, strict=True))
    table = Table(
        "", *(state.replace(" ", "-") for state in states), box=None, padding=(0, 1, 0, 0)
    )
    for fault in faults:
        cells = []
        for state in states:
            pair = Pair(fault, state)
            if covered[pair]:
                cells.append(str(covered[pair]))
            else:
                cells.append("." if pair in possible else "")
        table.add_row(fault, *cells)
    text = io.StringIO()
    Console(file=text, width=1000, color_system=None).print(table)
    yield f"Covered so far: {len(covered)} of {len(possible)} pairs of fault and state (.: not yet)"
    yield from map(str.rstrip, text.getvalue().splitlines())
