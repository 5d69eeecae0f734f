"""Quorate beside `crm cluster crash_test`: the same two faults, on one lab and in one run."""

import json
from pathlib import Path

from quorate.record.timeline import read
from quorate.runs.junit import cases
from quorate.runs.run_folder import FACTS
from quorate.runs.store import TIMELINE, judged_tests
from rich.table import Table

from suites.checks.bench.wall_time import of_record

THEIRS = "suites/checks/bench/test_crash_test.py"
PAIRS = {
    "--kill-corosync": (
        "suites/failover/test_daemons.py::"
        "test_guest_moves_when_corosync_of_its_node_is_lost[web-killed]"
    ),
    "--split-brain-iptables": (
        "suites/quorum/test_firewall.py::"
        "test_no_write_is_lost_when_a_firewall_cuts_the_host_from_the_cluster[web]"
    ),
}
"""Each option of `crash_test`, and Quorate's test of that fault."""
ARGUMENTS = (THEIRS, *PAIRS.values(), "--profile=peers")
"""For pytest. Quorate's tests come last, since the time of the first one includes the build."""


def table_of(run: Path) -> Table:
    """Return the real seconds of both tools in a `run` of `ARGUMENTS`."""
    figures = json.loads((run / FACTS).read_text())["figures"]
    whole_s, folders = {case.test: case.whole_s for case in cases(run)}, judged_tests(run)
    table = Table("fault", "from a healthy cluster", "crash_test", "Quorate", "ratio")
    for option, test in PAIRS.items():
        verdict_s = sum(of_record(read(folders[test] / TIMELINE)).values())
        for key, until, our_s in (
            ("verdict", "to the verdict", verdict_s),
            ("next", "until the next test can begin", whole_s[test]),
        ):
            [their_s] = figures[f"{option} {key}"]
            times = (f"{seconds:.0f} s" for seconds in (their_s, our_s))
            table.add_row(option, until, *times, f"{our_s / their_s:.2f}")
    return table
