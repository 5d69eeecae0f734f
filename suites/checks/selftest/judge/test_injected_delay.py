"""The gap of a slow fence device takes off the delay that its agent logs, and no other wait."""

import subprocess

import pytest
from quorate.faults.operations import SCRIPT, FaultyFenceAgent
from quorate.judge.known_gaps import gap_s
from quorate.record.events import KnownGap
from quorate.record.finding import Finding
from quorate.record.power import Stretch

from suites.checks.selftest.doctored import at, logging, with_events


def test_only_the_logged_delay_is_taken_off():
    script = f'logger() {{ echo "$2:$3"; }}\n{SCRIPT}delay 0'
    logged = subprocess.check_output(["sh", "-c", script], input="action=reboot", text=True)
    gap = {"rule": "limit.reads", "evidence": FaultyFenceAgent.DELAY, "lengthens": "fencing"}
    record = with_events(KnownGap(at_s=at(-1), why="slow", remedy="none", **gap))
    missed, outage = Finding(rule="limit.reads", subject="web"), Stretch(at(0), at(200))
    assert gap_s(record, missed, outage) == 0
    for after_s, line in zip((2, 5), logged.splitlines(), strict=True):
        record = logging(record, "bravo", after_s, *line.split(":"), priority=5)
    assert gap_s(record, missed, outage) == pytest.approx(3)
