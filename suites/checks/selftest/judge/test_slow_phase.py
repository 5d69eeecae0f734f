"""A slow machine explains a late phase only if a node computed in it."""

import pytest
from quorate.judge.objectives import measured
from quorate.record.events import NodeLoad, PhaseObjective

from suites.checks.selftest.doctored import edited, on_hardware_timers, outcome


@pytest.mark.parametrize(
    ("busy", "slowness", "verdict"), [(0.8, 3, "invalid"), (0.1, 3, "fail"), (0.8, 1, "fail")]
)
def test_a_start_takes_twice_its_limit_in_an_otherwise_idle_outage(busy, slowness, verdict):
    record = on_hardware_timers()
    [start] = (one for one in measured(record) if one.facts.get("phase") == "started")
    took_ms = slowness * record.opened.calculation_ms

    def load(event):
        busy_s = min(max(event.at_s, start.from_s - 1), start.until_s + 1) - (start.from_s - 1)
        return {"calculation_ms": took_ms, "processor_s": busy * busy_s}

    limit = {"longest_s": start.value / 2}
    record = edited(record, PhaseObjective, lambda _: limit, ends_with="started")
    assert outcome(edited(record, NodeLoad, load))[0] == verdict
