"""Measures how much slower this machine's KVM is than on hardware. Prints timings as a profile."""

import sys
import time

from quorate.lab.images.image import built
from quorate.lab.probe import run_probe
from quorate.lab.state import State
from quorate.paths import HOME
from quorate.plan.load import load
from quorate.plan.plan import Acceleration
from quorate.plan.settings import Timings
from ruamel.yaml import YAML

HARDWARE_S = 1.0
"""Time that a kernel takes to boot under KVM on hardware, about 1 s."""
SCALED = (
    *("drbd_ping_timeout_ds", "drbd_timeout_ds", "agent_scale", "monitor_scale"),
    *("stonith_timeout_s", "ping_dampen_s", "quorum_stop_s", "patience_s", "rejoin_patience_s"),
)
COARSE = {"load_threshold_percent": 0, "echo_period_ms": 100, "write_period_ms": 1000}
"""Settings that reduce the load of observers, because a slow node is always busy."""


def main() -> None:
    """Boot a node's kernel, and scale the timings for hardware by its boot time."""
    node = built(State(HOME / ".lab"), "node")
    assert node is not None
    began_s = time.monotonic()
    run_probe(node, Acceleration.KVM, "", limit_s=600)
    slowness = max(1.0, (time.monotonic() - began_s) / HARDWARE_S)
    hardware = load().timings[Acceleration.KVM]
    scaled = {name: _scaled(name, getattr(hardware, name), slowness) for name in SCALED}
    print(f"# a kernel boots {slowness:.1f} times slower than under KVM on hardware")
    YAML().dump({"timings": {"kvm": {**scaled, **COARSE}}}, sys.stdout)


def _scaled(name: str, value: float, factor: float) -> float:
    """Scale a setting, up to the plan's limit. An integer stays an integer."""
    limits = Timings.model_fields[name].metadata
    most = next(limit.le for limit in limits if hasattr(limit, "le"))
    scaled: float = min(most, type(value)(value * factor))
    return scaled


if __name__ == "__main__":
    main()
