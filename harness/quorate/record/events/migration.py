"""What the administrator does to bring a guest into the cluster, or out of it."""

from typing import Literal

from quorate.record.events.base import Event


class MigrationStep(Event):
    """A step of a migration begins."""

    kind: Literal["migration_step"] = "migration_step"
    guest: str
    step: str
    old_host: str | None
    """The node that stands for a host outside the cluster. None once Pacemaker has the guest."""
