"""A test begins when other programs leave the lab as much CPU time as it needs."""

import pytest
from quorate.judge.doubts.load import busy_now
from quorate.record.timeline import Record

from suites.checks.selftest.node_events import host_load, node_load
from suites.checks.selftest.records import opened


@pytest.mark.parametrize(
    ("needed", "taken", "busy"),
    [(1.0, 0.05, False), (1.0, 0.2, True), (2.0, 0.05, False), (0.4, 0.5, False), (0.4, 0.7, True)],
)
def test_slow_clocks_leave_cpu_time_to_others(needed, taken, busy):
    record = Record(
        [
            opened().model_copy(update={"calculation_ms": 1.0}),
            *(host_load(second, strangers=taken) for second in range(1, 7)),
            *(node_load(second, calculation_ms=needed) for second in range(1, 7)),
        ]
    )
    assert bool([*busy_now(record, 6.0)]) is busy
