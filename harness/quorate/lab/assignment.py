"""Which lab takes which plan, so that no checkpoint is discarded while it is still wanted.

A lab has one checkpoint, and discards it for another plan. The changed twin of one gate is often
the unchanged twin of the next, so fixed roles would build it again.
"""

from collections.abc import Sequence

from quorate.lab.checkpoint import Checkpoint
from quorate.lab.state import State
from quorate.plan.plan import Plan


def assign_labs(plans: Sequence[Plan], labs: Sequence[State]) -> list[State]:
    """Return a separate one of `labs` for each of `plans`, if possible with its checkpoint.

    A plan without one gets the first lab that is left.

    There must be at least as many labs as plans.
    """
    free_labs = list(labs)
    lab_by_position: dict[int, State] = {}
    for position, plan in enumerate(plans):
        for lab in free_labs:
            if Checkpoint(lab.checkpoint, lab.disks).is_built_from(plan):
                lab_by_position[position] = lab
                free_labs.remove(lab)
                break
    return [lab_by_position.get(position) or free_labs.pop(0) for position in range(len(plans))]
