"""Helpers that suites of version 0.1.0 import. Faults now declare these log lines themselves."""

from quorate.faults.process import REFUSED


def expect_killed_load(cluster):
    """Expect the kernel's report that it ended a load."""
    cluster.expects(r"^kernel: Out of memory: Killed process \d+ \(stress-ng", "it took the memory")


def expect_refused_promotion(cluster, guest):
    """Expect the errors of DRBD's agent if its first promotion comes too early."""
    cluster.expects(REFUSED, f"the replica of {guest} does not yet know that its peer is lost")
