"""Which pairs of fault and cluster state the schedules have met."""

from collections import Counter
from collections.abc import Iterator

from quorate.explore.choices import Pair, choices
from quorate.explore.state import State
from quorate.plan.topology import Topology


def possible_pairs(topology: Topology) -> set[Pair]:
    """Return the pairs that two steps can reach. One guest stands for all."""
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
    width = max(map(len, faults))
    yield f"Covered so far: {len(covered)} of {len(possible)} pairs of fault and state (.: not yet)"
    yield " ".join(["".ljust(width), *(state.replace(" ", "-") for state in states)])
    for fault in faults:
        pairs = (Pair(fault, state) for state in states)
        cells = (str(covered[p] or "." * (p in possible)).center(len(p.state)) for p in pairs)
        yield " ".join([fault.ljust(width), *cells]).rstrip()
