"""The speed of emulation on this machine, and the clock rate that fits it.

Probes do the calculation by which the nodes measure their speed in each test. Native code is no
guide: a CPU that ran it 1.1 times slower than another one emulated 2.8 times slower.
"""

import inspect
import re
from concurrent.futures import ThreadPoolExecutor
from statistics import fmean, quantiles
from typing import NamedTuple

from quorate.errors import LabError
from quorate.lab import choices, this_machine
from quorate.lab.images.image import Image
from quorate.lab.probe import run_probe
from quorate.lab.state import State
from quorate.observe import node_agent
from quorate.plan.load import load
from quorate.plan.plan import Acceleration, Plan
from quorate.progress import reporter

PROBES = 2
"""At once, like the data nodes: two CPUs that share a core are quick while only one works."""
LIMIT_S = 300.0
SCRIPT = """python3 -IS <<'END'
import os, time
CALCULATION = {calculation!r}
{function}
for _ in range(60):
    os.system("cat /proc/meminfo > /dev/null")
    print(f"calculation={{calculation_ms():.3f}}")
END"""
"""Other programs run between two calculations and empty the emulator's caches, as on a node."""
MARGIN = 0.8
"""Slowness that the lab should have by its own clocks. Tests can be judged up to 1.8, so the
machine may lose half of its speed."""
LOWEST, HIGHEST_IN_A_VM = 0.2, 0.6
"""A VM shares its CPUs. The slowness of one changed between 1.2 and 3.3 within minutes."""
RATE = "clock-rate"


class RateRange(NamedTuple):
    """The clock rates for a kind of plan, as a share of those for the reference plan."""

    choice: str
    """The name under which the labs remember the rate."""
    share: float
    digits: int

    @property
    def lowest(self) -> float:
        """The lowest rate that a lab chooses."""
        return LOWEST * self.share

    def rounded(self, rate: float) -> float:
        """Return the rate that a lab can choose. Fine steps would lead to needless builds."""
        return max(self.lowest, round(rate, self.digits))


USUAL, OF_A_TWIN = RateRange(RATE, 1, 1), RateRange(f"{RATE}-twin", 0.2, 2)
"""A twin has the timeouts of hardware. Its limits expect a calculation in 0.25 ms, not in 1.3."""
OF_A_SMALL_TWIN = RateRange(f"{RATE}-small-twin", 0.3, 2)
"""With six real VMs, the survivor's CPU is the limit. With two, it idles two thirds of the time."""


def rate_range_of(plan: Plan) -> RateRange:
    """Return the clock rates from which a lab chooses for a plan."""
    if not plan.twin:
        return USUAL
    return OF_A_SMALL_TWIN if plan.twin.is_small else OF_A_TWIN


def measure_slowness(node: Image) -> float:
    """Return how many times slower emulation is here than where its limits were measured.

    Raises:
        LabError: an emulated machine does not work.
    """
    function = inspect.getsource(node_agent.calculation_ms)
    script = SCRIPT.format(calculation=node_agent.CALCULATION, function=function)

    def probe(_: int) -> float:
        return _usual_ms(run_probe(node, Acceleration.TCG, script, limit_s=LIMIT_S))

    with reporter.step("measuring this machine"), ThreadPoolExecutor(PROBES) as pool:
        measured_ms = fmean(pool.map(probe, range(PROBES)))
    return measured_ms / load().timings[Acceleration.TCG].calculation_ms


def rate_for(slowness: float, rates: RateRange = USUAL) -> float:
    """Return the clock rate for a machine of this slowness."""
    highest = HIGHEST_IN_A_VM if this_machine.is_virtual() else 1.0
    return rates.rounded(rates.share * min(highest, MARGIN / slowness))


def chosen_rate(state: State, rates: RateRange = USUAL) -> float | None:
    """Return the rate that the labs of this folder have chosen, or None."""
    try:
        rate = float(choices.recall(state, rates.choice) or "")
    except ValueError:
        return None
    return rate if rates.lowest <= rate <= 1 else None


def in_words(slowness: float) -> str:
    """Return a slowness as a phrase."""
    return f"emulation takes {slowness:.1f} times as long as its limits expect"


def _usual_ms(console: str) -> float:
    """Return the time that a quarter of the calculations did not exceed, as the judge does."""
    took_ms = [float(found) for found in re.findall(r"calculation=(\d+\.\d{3})", console)]
    if len(took_ms) < 4:
        last = (console.strip().splitlines() or ["no output"])[-1]
        raise LabError(f"a test VM measured nothing: {last}")
    return quantiles(took_ms)[0]
