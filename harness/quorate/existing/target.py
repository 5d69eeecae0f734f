"""An existing cluster that has described itself, and can take the faults that are allowed."""

import json
import re
from pathlib import Path

from quorate.errors import LabError
from quorate.existing import health
from quorate.existing.discovery import read_site, topology_for
from quorate.existing.fence_power import FencePower
from quorate.plan.elements import Node, Role
from quorate.plan.plan import Acceleration, Plan
from quorate.plan.settings import Timings
from quorate.site.secrets import masked
from quorate.target.inventory import Inventory
from quorate.target.own_cluster import OwnCluster
from quorate.target.target import Capability, Needs

PATIENCE = {"patience_s": 1000, "rejoin_patience_s": 1800}
"""A wait outlasts any limit for an outage. A server needs minutes to boot and to resync."""
WRITE_PERIOD_MS = 480
JSON_TEXT = re.compile(r'"(?:[^"\\\n]|\\.)*"')


class AsFound:
    """The `Baseline` of a cluster without a checkpoint. Nothing is put in order or cleaned up."""

    broken: str | None = None
    restores = False
    identity = None

    def begin_test(self) -> None:
        """The guard has checked the cluster."""

    def distrust(self, why: str) -> None:
        """See `Baseline.distrust`."""
        self.broken = why

    def slow_down(self, slowness: float) -> None:
        """Its clocks are not ours."""

    def freeze(self, name: str) -> None:
        """See `Baseline.freeze`."""
        raise LabError(f"{name}: an existing cluster cannot be saved")


class ExistingCluster(OwnCluster):
    """A `Target` with the topology that its nodes report."""

    capabilities = Needs({Capability.POWER, Capability.BASELINE})

    def __init__(
        self, plan: Plan, inventory: Inventory, folder: Path, accel: Acceleration = Acceleration.KVM
    ) -> None:
        """Log in, and read the cluster. `plan` has the timings of the observers.

        Raises:
            LabError: a node cannot be read.
            InputError: the inventory does not fit the cluster.
        """
        super().__init__(plan, inventory, folder)
        self.accel = accel
        self.may_cut: set[str] = set()
        """The nodes for which a timer runs that switches them on."""
        self._baseline = AsFound()
        self.refresh()
        self.plan = plan.about(topology_for(self.site, inventory, self.health.values()))

    def refresh(self) -> None:
        """Read the configuration and the state anew. The fencings so far belong to no test."""
        nodes = [Node(role=Role.DATA).named(name) for name in self.inventory.addresses]
        self.site = read_site(self.shell, nodes)
        self.health = self.shell.each(nodes, lambda node: health.ask(self.shell, node))
        views = (one.view for one in self.health.values())
        self.earlier_fencings = frozenset(one for view in views for one in view.fencings)

    @property
    def timings(self) -> Timings:
        """See `Target.timings`."""
        timings = super().timings
        if self.accel is Acceleration.TCG:
            return timings
        stop_s = max((one.timeout_s("stop") for one in self.site.resources), default=0)
        own = {"write_period_ms": WRITE_PERIOD_MS, "quorum_stop_s": round(stop_s)}
        return timings.model_copy(update=PATIENCE | own)

    @property
    def power(self) -> FencePower:
        """See `Target.power`."""
        return FencePower(self.site, self.shell, self.topology.nodes, self.may_cut)

    @property
    def baseline(self) -> AsFound:
        """See `Target.baseline`."""
        return self._baseline

    def redact(self, text: bytes) -> bytes:
        """See `Target.redact`. It masks what `quorate collect` does."""
        plain = text.decode(errors="replace")
        if '"__CURSOR"' in plain:  # the journal must stay JSON
            return JSON_TEXT.sub(_masked_json, plain).encode()
        return masked(plain).encode()


def _masked_json(found: re.Match[str]) -> str:
    try:
        return json.dumps(masked(json.loads(found[0])))
    except ValueError:
        return masked(found[0])
