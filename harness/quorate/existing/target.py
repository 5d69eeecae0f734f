"""A cluster that Quorate did not build, as a target."""

from collections.abc import Collection, Sequence
from datetime import timedelta
from pathlib import Path
from typing import NoReturn

from quorate.errors import LabError
from quorate.existing import health, presence, requirements
from quorate.existing.discovery import read_site, topology_for
from quorate.existing.fence_power import FencePower
from quorate.plan.elements import Node, Role
from quorate.plan.plan import Acceleration, Plan
from quorate.plan.settings import Timings
from quorate.plan.topology import Topology
from quorate.progress import reporter
from quorate.record.status import Pacemaker
from quorate.site import outgoing
from quorate.site.read.cib import Resource
from quorate.site.secrets import Secrets
from quorate.target.inventory import Inventory
from quorate.target.shell import Unreachable
from quorate.target.target import Capability, Job, Needs, Unsupported
from quorate.target.user_ssh import UserSsh

PATIENCE = {"patience_s": 1000, "rejoin_patience_s": 1800}
"""A wait outlasts any limit for an outage. A server needs minutes to boot and to resync."""
WRITE_PERIOD_MS = 480


class AsFound:
    """The `Baseline` of a cluster without a checkpoint. Nothing is put in order or cleaned up."""

    broken: str | None = None
    restores = False
    identity = None
    is_unchanged = False

    def begin_test(self) -> None:
        """The guard has checked the cluster."""

    def distrust(self, why: str) -> None:
        """See `Baseline.distrust`."""
        self.broken = why

    def freeze(self, name: str) -> None:
        """See `Baseline.freeze`."""
        raise LabError(f"{name}: an existing cluster cannot be saved")


class ExistingCluster:
    """A `Target` with the topology that its nodes report. It offers SSH and their fence devices.

    Raises:
        Unsupported: from `links`, `host` and `run_later`.
    """

    capabilities = Needs({Capability.POWER, Capability.BASELINE})
    gone = None

    def __init__(
        self, plan: Plan, inventory: Inventory, folder: Path, accel: Acceleration = Acceleration.KVM
    ) -> None:
        """Log in, and read the cluster. `plan` has the timings of the observers.

        Raises:
            LabError: a node cannot be read.
            InputError: the inventory does not fit the cluster.
        """
        self.inventory, self.folder, self.accel = inventory, folder, accel
        self.shell = UserSsh(inventory)
        self.may_cut: set[str] = set()
        """The nodes for which a timer runs that switches them on."""
        self._baseline, self._given_up = AsFound(), set[str]()
        self._logins = [Node(role=Role.DATA).named(name) for name in inventory.addresses]
        self._secrets: dict[str, Secrets] = {}
        self.lacks = requirements.check(self.shell, self._logins)
        self.refresh()
        self.plan = plan.about(topology_for(self.site, inventory, self.health.values()))

    def refresh(self) -> None:
        """Read the configuration and the state anew. The fencings so far belong to no test."""
        nodes = self._logins
        self.site = read_site(self.shell, nodes, self._secrets)
        self.health = self.shell.each(nodes, lambda node: health.ask(self.shell, node))
        self.before = self.look()
        """The nodes as they were before the fault."""
        views = (one.view for one in self.health.values())
        self.earlier_fencings = frozenset(one for view in views for one in view.fencings)

    @property
    def topology(self) -> Topology:
        """See `Target.topology`."""
        return self.plan.topology

    @property
    def timings(self) -> Timings:
        """See `Target.timings`."""
        timings = self.plan.timings_with(self.accel)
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

    @property
    def links(self) -> NoReturn:
        """See `Target.links`."""
        raise _lacking(Capability.LINKS)

    @property
    def host(self) -> NoReturn:
        """See `Target.host`."""
        raise _lacking(Capability.HOST)

    @property
    def link_ids(self) -> list[int]:
        """The numbers of Corosync's links."""
        return sorted({link for node in self.health.values() for link in node.addresses})

    @property
    def failing_over(self) -> list[Resource]:
        """The resources that run on one node, but for fence devices."""
        return [each for each in self.site.resources if not (each.is_clone or each.is_fence_device)]

    def places(self, view: Pacemaker) -> dict[str, str]:
        """Return the node of each group or lone resource of which all runs."""
        hosts = {each.name: each.nodes for each in view.resources if not each.failed}
        wanted = [each for each in self.failing_over if not each.is_stopped]
        down = {top_of(each) for each in wanted if not hosts.get(each.id)}
        return {top_of(each): hosts[each.id][0] for each in wanted if top_of(each) not in down}

    def look(self) -> presence.Present:
        """Return the nodes that answer now."""
        present = presence.look(self.shell, self._logins)
        self._given_up -= present.keys()
        return present

    def give_up(self, why: str, answering: Collection[str]) -> str:
        """Say why a test ends, and return that. Its evidence then waits for no silent node."""
        self._given_up = self.before.keys() - {*answering}
        reporter.say(why)
        return why

    def is_off(self, node: Node) -> bool:
        """See `Target.is_off`."""
        return node.name in self._given_up

    def redact(self, text: bytes) -> bytes:
        """See `Target.redact`. It masks what `quorate collect --since` does."""
        return outgoing.output(text.decode(errors="replace"), *self._secrets.values()).encode()

    def run_later(self, command: Sequence[str], *, after: timedelta) -> Job:
        """See `Target.run_later`."""
        del after
        raise Unsupported(f"`quorate {command[0]}` cannot run later for a cluster of your own")

    def unhealed(self) -> list[str]:
        """Return the votes, links and replicas that are missing now."""
        try:
            found = self.shell.each(self._logins, lambda node: health.ask(self.shell, node))
        except Unreachable as error:
            return [str(error)]
        return health.unhealed(found.values())


def top_of(resource: Resource) -> str:
    """Return the id of a resource's group, or else its own."""
    return resource.parents[0].get("id", "") if resource.parents else resource.id


def _lacking(capability: Capability) -> Unsupported:
    return Unsupported(f"this needs {capability}; your own cluster offers only SSH and fencing")
