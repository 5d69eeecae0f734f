"""The VMs that are real in tonight's twin. The others keep their constraints and their memory."""

from collections.abc import Collection, Mapping, Sequence

from quorate.gate.choice import Candidate
from quorate.gate.twins import with_one_on_each_node
from quorate.plan.plan import Plan
from quorate.plan.twin import FEW_GUESTS


def real_vms(
    plan: Plan, needed: Collection[str], tests: Sequence[Candidate], judged_s: Mapping[str, float]
) -> list[str]:
    """Return the needed VMs, and those whose last test is longest ago.

    The first VM is always real: most tests run only for it, and their history has its name.
    """
    last_s = dict.fromkeys(plan.guests, 0.0)
    for test in (test for test in tests if test.guest):
        last_s[test.guest] = max(last_s[test.guest], judged_s.get(test.id, 0.0))
    by_age = sorted(plan.guests, key=last_s.__getitem__)
    real = with_one_on_each_node({next(iter(plan.guests)), *needed}, plan, by_age)
    waiting = [name for name in by_age if name not in real]
    is_due = bool(waiting) and last_s[waiting[0]] < min(last_s[name] for name in real)
    real.update(waiting[: max(int(is_due), FEW_GUESTS - len(real))])
    return [name for name in plan.guests if name in real]
