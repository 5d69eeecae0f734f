"""What suites of earlier releases call."""

import re
import warnings
from collections.abc import Callable
from typing import Any

from quorate.cluster.expectations import Expectations, names_rules
from quorate.errors import OldName
from quorate.faults.process import REFUSED
from quorate.record.events import KnownGap


def expect_killed_load(cluster: Expectations) -> None:
    """Expect the kernel's report that it ended a load."""
    cluster.expects(r"^kernel: Out of memory: Killed process \d+ \(stress-ng", "it took the memory")


def expect_refused_promotion(cluster: Expectations, guest: object) -> None:
    """Expect the errors of DRBD's agent if its first promotion comes too early."""
    cluster.expects(REFUSED, f"the replica of {guest} does not yet know that its peer is lost")


def known_gap(
    real: Callable[..., None],
    cluster: Expectations,
    rule: str = "",
    why: str = "",
    remedy: str = "",
    **more: Any,
) -> None:
    """`pattern`, or a first argument that names no rule, is searched in each finding's sentence."""
    pattern = more.pop("pattern", "")
    if rule and not names_rules(rule):
        rule, pattern = "", pattern or rule
    if not pattern:
        real(cluster, rule, why, remedy, **more)
        return
    message = f"known_gap({pattern!r}): name a rule, as I8.failure, instead of a pattern"
    warnings.warn(message, OldName, stacklevel=3)
    re.compile(pattern)
    re.compile(more.get("evidence", ""))
    cluster.timeline.note(KnownGap(rule=rule, pattern=pattern, why=why, remedy=remedy, **more))


def longest_monitor_s(operations: object) -> int:
    """Return the longest monitor interval of the agents on a data node."""
    of_drbd = ("drbd_monitor_promoted_s", "drbd_monitor_unpromoted_s")
    keys = (*of_drbd, "guest_monitor_s", "ping_monitor_s")
    return max(int(vars(operations).get(key, 0)) for key in keys)
