"""How the clock of an emulated lab begins: at the user's rate, or fitted to this machine."""

from quorate.clock.page import Setting
from quorate.clock.speed import SLOWEST, quick_rate, setting_for
from quorate.errors import LabError
from quorate.host import speed
from quorate.lab.images import image
from quorate.lab.lab import Lab
from quorate.plan.plan import Acceleration, Plan
from quorate.progress import reporter
from quorate.runs.run_folder import milestones


def use_with_clock(lab: Lab, plan: Plan) -> None:
    """Give the lab a plan, and set its clock. The first call measures this machine.

    If that fails, the clock begins at its lowest rate, and the nodes correct it in the first test.
    """
    if "clock_rate" in plan.model_fields_set or lab.accel is Acceleration.KVM:
        setting = Setting(plan.clock_rate)
    else:
        setting = setting_for(quick_rate(plan), _slowness(lab, plan))
    lab.clock.setting = setting
    rate = max(0.04, round(setting.working_rate, 3))
    lab.use(plan.model_copy(update={"clock_rate": rate}))
    milestones.facts["clock_rate"] = f"{rate:g}"
    milestones.facts["clock"] = "adaptive" if setting.quick_rate else "fixed"


def _slowness(lab: Lab, plan: Plan) -> float:
    """Return how slow this machine emulates. It is measured unless a lab has done that."""
    if known := speed.known_slowness(lab.state):
        return known
    with lab.state.measuring():
        return speed.known_slowness(lab.state) or _measure_slowness(lab, plan)


def _measure_slowness(lab: Lab, plan: Plan) -> float:
    """Measure, store and print how slow this machine emulates; `SLOWEST` if that fails."""
    try:
        node_image = image.for_nodes(lab.state, plan)  # a bare one has no Python to measure with
        slowness = speed.measure_slowness(node_image)
    except LabError as error:
        reporter.say(f"this machine's speed is not known ({error}); the clock begins slowly")
        return SLOWEST
    speed.remember_slowness(lab.state, slowness)
    reporter.say(speed.in_words(slowness, lab.plan))
    return slowness
