"""The speed of emulation on this machine, before a lab runs.

Probes do the calculation by which the nodes measure their speed in each test. Native code is no
guide: a CPU that ran it 1.1 times slower than another one emulated 2.8 times slower.
"""

import re
from concurrent.futures import ThreadPoolExecutor
from math import inf
from statistics import fmean, quantiles

from quorate.clock.speed import EXPECTED_MS, quick_rate, setting_for
from quorate.errors import LabError
from quorate.lab import choices
from quorate.lab.images.image import Image
from quorate.lab.probe import run_probe
from quorate.lab.state import State
from quorate.observe import node_agent
from quorate.plan.plan import Acceleration, Plan
from quorate.progress import reporter

PROBES = 2
"""At once, like the data nodes: two CPUs that share a core are quick while only one works."""
LIMIT_S = 300.0
SCRIPT = """python3 -IS <<'END'
import os, time
for _ in range(40):
    os.system("cat /proc/meminfo > /dev/null")
    began_s = time.thread_time()
    compile({calculation!r}, "", "exec")
    print(f"calculation={{(time.thread_time() - began_s) * 1e3:.3f}}")
END"""
"""Other programs run between two calculations and empty the emulator's caches, as on a node.
CPU time counts, so a calculation that another program has interrupted is as good as any."""
CHOICE = "slowness"


def measure_slowness(node: Image) -> float:
    """Return how many times slower emulation is here than where its limits were measured.

    Raises:
        LabError: an emulated machine does not work.
    """
    script = SCRIPT.format(calculation=node_agent.CALCULATION)

    def probe(_: int) -> float:
        """Boot one emulated test VM, and return the usual milliseconds of its calculation."""
        return _usual_ms(run_probe(node, Acceleration.TCG, script, limit_s=LIMIT_S))

    with reporter.step("measuring this machine"), ThreadPoolExecutor(PROBES) as pool:
        measured_ms = fmean(pool.map(probe, range(PROBES)))
    return measured_ms / EXPECTED_MS


def remember_slowness(state: State, slowness: float) -> None:
    """Store the slowness with which the labs of this folder begin."""
    choices.remember(state, CHOICE, f"{slowness:.2f}")


def known_slowness(state: State) -> float | None:
    """Return the slowness that a lab of this folder has measured, or None."""
    try:
        slowness = float(choices.recall(state, CHOICE) or "")
    except ValueError:
        return None
    return slowness if 0 < slowness < inf else None


def in_words(slowness: float, plan: Plan) -> str:
    """Return a sentence on this machine's `slowness`, and the clock rate that `plan` gets."""
    rate = setting_for(quick_rate(plan), slowness).working_rate
    clock = f"the lab's clock runs at rate {rate:.2f} while a node works, and faster while all wait"
    if "clock_rate" in plan.model_fields_set:
        clock = f"the lab's clock has the fixed rate {plan.clock_rate:g}"
    return f"emulation takes {slowness:.1f} times as long as its limits expect; {clock}"


def _usual_ms(console: str) -> float:
    """Return the lower quartile of the calculation times in `console`, as the judge does."""
    took_ms = [float(number) for number in re.findall(r"calculation=(\d+\.\d{3})", console)]
    took_ms = [*filter(None, took_ms)]
    if len(took_ms) < 4:
        last = (console.strip().splitlines() or ["no output"])[-1]
        raise LabError(f"a test VM measured nothing: {last}")
    return quantiles(took_ms)[0]
