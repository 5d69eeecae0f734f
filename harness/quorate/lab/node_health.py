"""Checks for what a hypervisor can get wrong without a message: a node's clock, and its kernel."""

import re
import time
from collections.abc import Callable

from quorate import lab_time
from quorate.errors import LabError
from quorate.plan.elements import Node
from quorate.target.target import Shell

APART_S = 2.0
"""Between two readings of a clock, in seconds of this machine."""
TOLERANCE = 1.25
UPTIME = "read -r up _ < /proc/uptime; echo $up"
TROUBLE = re.compile(r"BUG: |WARNING: CPU|Oops|rcu.* stall|VM(CB|CS) .*last attempted")
"""Lines of a kernel that has hung or failed, or could not enter a guest."""


def check_clock(shell: Shell, node: Node) -> None:
    """Check that a node's clock runs at the lab's rate.

    Raises:
        LabError: it does not.
    """
    check_rate(node.name, lambda: float(shell.check(node, UPTIME)))


def check_rate(name: str, read_s: Callable[[], float], *, apart_s: float = APART_S) -> None:
    """Check that the clock of `name`, which `read_s` reads, runs at the lab's rate.

    It is read twice. However long the readings take, a right clock passes.

    Raises:
        LabError: it does not run at the lab's rate.
    """
    read_s()  # a login takes seconds
    asked_s, first_s, answered_s = lab_time.now_s(), read_s(), lab_time.now_s()
    time.sleep(apart_s)
    shortest_s = lab_time.now_s() - answered_s
    passed_s = read_s() - first_s
    longest_s = lab_time.now_s() - asked_s
    if not shortest_s / TOLERANCE <= passed_s <= longest_s * TOLERANCE:
        factor = 2 * passed_s / (shortest_s + longest_s)
        raise LabError(f"the clock of {name} runs {factor:.1f} times as fast as the lab's")


def kernel_trouble(shell: Shell, node: Node) -> list[str]:
    """Return the lines of a node's kernel log that show a hang or a failure."""
    return list(filter(TROUBLE.search, shell.check(node, "dmesg").splitlines()))
