"""Whether DRBD's fence-peer handler lets the survivor go on after a power cut."""

from __future__ import annotations

import re
from typing import NamedTuple

WRAPPER_MARK = "^# DRBD's fence-peer handler: runs crm-fence-peer"
"""A line of each script that `quorate fence-peer` has printed."""
NEW_NODE_STATES, READS_THEM = (2, 1, 7), (9, 28)
"""The first Pacemaker that writes times into its node states, and the first drbd-utils for that."""


def version_in(text: str) -> tuple[int, ...]:
    """Return the version at the start of `text` as up to three numbers; () if there is none."""
    numbers = re.match(r"\d{1,4}(\.\d{1,4}){0,2}", text)
    return tuple(map(int, numbers[0].split("."))) if numbers else ()


def script_wait_s(command: str) -> int:
    """Return how long DRBD's own script waits for a fencing; 0 for another handler."""
    if "crm-fence-peer" not in command:
        return 0
    timeout = re.search(r"(?:--timeout[= ]| -t )(\d{1,9})", command)
    return int(timeout[1]) if timeout else 90


def depends_on_handler(policy: str, *, is_primary: bool) -> bool:
    """Return whether a survivor with this fencing `policy` writes only if its handler succeeds.

    With `resource-only`, the handler decides a promotion. A node that is primary writes on.
    """
    return policy == "resource-and-stonith" or (policy == "resource-only" and not is_primary)


class Handler(NamedTuple):
    """The handler of a connection with a fencing policy, on one node. An unknown version is ()."""

    command: str
    """Empty if there is none, or its program is missing."""
    is_wrapper: bool
    is_drbd_9: bool
    pacemaker: tuple[int, ...]
    drbd_utils: tuple[int, ...]

    @property
    def misreads_cib(self) -> bool:
        """Whether the script is too old to see a fenced peer in this Pacemaker's CIB.

        Without a version of drbd-utils, the script for DRBD 8.4 is taken to be Debian's.
        """
        script = re.match(r"[\"']?\S*/crm-fence-peer(\.9)?\.sh\b", self.command)
        if not script or self.pacemaker < NEW_NODE_STATES:
            return False
        return self.drbd_utils < READS_THEM if self.drbd_utils else not script[1]

    def fault(self, promote_timeout_s: float) -> str:
        """Return why this fence-peer handler makes a promotion fail, or "" if it does not.

        The text is the end of a sentence about DRBD.
        """
        if not self.command:
            return "has no fence-peer handler"
        if self.misreads_cib and script_wait_s(self.command) >= promote_timeout_s:
            return "waits for a fence-peer handler that misreads the CIB"
        if self.is_wrapper and self.is_drbd_9:
            return "calls a fence-peer wrapper that is for DRBD 8.4"
        return ""
