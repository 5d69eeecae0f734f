"""A target for an existing cluster that was not built by the harness. It offers SSH alone."""

import re
from collections.abc import Sequence
from datetime import timedelta
from pathlib import Path
from typing import NoReturn

from quorate.plan.elements import Node
from quorate.plan.plan import Acceleration, Plan
from quorate.plan.settings import Timings
from quorate.plan.topology import Topology
from quorate.record.status import Fencing
from quorate.target.inventory import Inventory
from quorate.target.target import Baseline, Capability, Job, Needs, Power, Unsupported
from quorate.target.user_ssh import UserSsh

SECRET = re.compile(
    rb'(name="[^"]*(?:passw|secret|key|token)[^"]*"[^>]*?value=")[^"]*', re.IGNORECASE
)
"""Matches an attribute of a fence agent in the CIB that holds a secret."""


class OwnCluster:
    """A `Target` that offers SSH alone.

    Raises:
        Unsupported: from `power`, `links`, `baseline`, `host` and `run_later`.
    """

    capabilities = Needs()
    accel = Acceleration.KVM
    """Its nodes are assumed not to be emulated."""
    gone = None

    def __init__(self, plan: Plan, inventory: Inventory, folder: Path) -> None:
        """`folder` holds the harness's files about the cluster."""
        self.plan = plan
        self.folder = folder
        self.shell = UserSsh(inventory, folder)
        self.inventory = inventory
        self.earlier_fencings: frozenset[Fencing] = frozenset()

    @property
    def topology(self) -> Topology:
        """See `Target.topology`."""
        return self.plan.topology

    @property
    def timings(self) -> Timings:
        """See `Target.timings`."""
        return self.plan.timings[self.accel]

    @property
    def power(self) -> Power:
        """See `Target.power`."""
        raise _lacking(Capability.POWER)

    @property
    def links(self) -> NoReturn:
        """See `Target.links`."""
        raise _lacking(Capability.LINKS)

    @property
    def baseline(self) -> Baseline:
        """See `Target.baseline`."""
        raise _lacking(Capability.BASELINE)

    @property
    def host(self) -> NoReturn:
        """See `Target.host`."""
        raise _lacking(Capability.HOST)

    def is_off(self, node: Node) -> bool:
        """See `Target.is_off`. Always False: the power is not known, so each node is asked."""
        del node
        return False

    def redact(self, text: bytes) -> bytes:
        """See `Target.redact`. It removes what looks like a secret in the CIB."""
        return SECRET.sub(rb"\1[secret]", text)

    def run_later(self, command: Sequence[str], *, after: timedelta) -> Job:
        """See `Target.run_later`."""
        del after
        raise Unsupported(f"`quorate {command[0]}` cannot run later for a cluster of your own")


def _lacking(capability: Capability) -> Unsupported:
    return Unsupported(f"this needs {capability}; a cluster of your own offers SSH alone")
