"""Quorate beside `crm cluster crash_test`: the same two faults, on one lab and in one run."""

import json
from itertools import product
from pathlib import Path

from quorate.runs.junit import cases
from quorate.runs.run_folder import FACTS
from rich.table import Table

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
UNTIL = {"verdict": "to the verdict", "next": "until the next test can begin"}


def table_of(run: Path) -> Table:
    """Return the real seconds of both tools in a `run` of `ARGUMENTS`.

    Quorate has one figure for both rows: its whole test, with the restore that precedes it.
    """
    figures = json.loads((run / FACTS).read_text())["figures"]
    whole_s = {case.test: case.whole_s for case in cases(run)}
    table = Table("fault", "from a healthy cluster", "crash_test", "Quorate", "ratio")
    for (option, test), (key, until) in product(PAIRS.items(), UNTIL.items()):
        [their_s], our_s = figures[f"{option} {key}"], whole_s[test]
        table.add_row(option, until, f"{their_s:.0f} s", f"{our_s:.0f} s", f"{our_s / their_s:.2f}")
    return table
