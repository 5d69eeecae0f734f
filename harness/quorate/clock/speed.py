"""The working rate that fits this machine. It follows the speed that the nodes measure."""

import os
from collections import defaultdict, deque

from quorate.clock.page import Page, Setting, adaptive_page
from quorate.plan.plan import Plan

MARGIN = 0.8
"""Slowness that the lab should have by its own clock. Tests can be judged up to 1.8."""
SLOWEST = 4.0
"""The highest slowness that the rate follows."""
EXPECTED_MS = 1.3
"""Real time of the nodes' calculation on the machine on which the limits were measured."""
FEW_VMS, MANY_VMS = 0.25, 0.2
"""The share of real time at which an emulated node gets as much done as a small server. With six
booted VMs, the survivor's CPU is the limit. With two, it is the limit of 3 s for a VM's start."""
DATA_NODES = 2
"""The limits were measured with so many, on as many CPUs. Three on two CPUs each wait for 40 % of
a failover, so their clock is slower."""
FRESH_S = 0.1
"""Age up to which a calculation has run at about the present rate."""
SAMPLES = 16
"""Calculations of each node, one in each second of the lab, from which the speed is known."""


def quick_rate(plan: Plan) -> float:
    """Return the working rate of a plan on a machine that is as quick as the limits expect."""
    rate = MARGIN * min(1.0, max(DATA_NODES, len(os.sched_getaffinity(0))) / len(plan.data_nodes))
    return rate * (MANY_VMS if plan.twin and not plan.twin.is_small else FEW_VMS)


def setting_for(quick: float, slowness: float) -> Setting:
    """Return the clock's rates for a machine that is `slowness` times slower than expected."""
    return Setting(quick / min(SLOWEST, max(MARGIN, slowness)), quick)


class SpeedFollower:
    """Sets the working rate of a clock by the last calculations of the nodes."""

    def __init__(self, page: Page) -> None:
        self._page = page
        self._real_ms: dict[str, deque[tuple[float, float]]] = defaultdict(
            lambda: deque(maxlen=SAMPLES)
        )

    @classmethod
    def of_this_process(cls) -> SpeedFollower | None:
        """Return a follower for the lab's clock, unless that has a fixed rate."""
        page = adaptive_page()
        return cls(page) if page else None

    def hear(self, node: str, calculation_ms: float, *, at_s: float) -> float:
        """Adjust the clock's working rate to the time that a test calculation took on `node`.

        Return that time at the working rate, or 0 if it is too old to tell.

        The quickest node counts, so that no fault lowers the rate by slowing one down.
        """
        page, now_s = self._page, self._page.now_s()
        if now_s - at_s > FRESH_S:
            return 0.0
        real_ms = calculation_ms / page.rate
        at_working_rate_ms = real_ms * page.working_rate
        self._real_ms[node].append((now_s, real_ms))
        recent = (
            sorted(took_ms for heard_s, took_ms in samples if heard_s > now_s - 2 * SAMPLES)
            for samples in self._real_ms.values()
        )
        if usual := [took[len(took) // 4] for took in recent if len(took) >= SAMPLES // 2]:
            page.set(setting_for(page.setting.quick_rate, min(usual) / EXPECTED_MS))
        return at_working_rate_ms
