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
        """Do nothing before a test: the guard has checked the cluster."""

    def distrust(self, why: str) -> None:
        """Remember `why` the cluster is broken, so that later tests do not wait for it."""
        self.broken = why

    def freeze(self, name: str) -> None:
        """Raise LabError: an existing cluster cannot be saved under `name`."""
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
        views = (report.view for report in self.health.values())
        self.earlier_fencings = frozenset(event for view in views for event in view.fencings)

    @property
    def topology(self) -> Topology:
        """The nodes, services and volumes, as read from the cluster."""
        return self.plan.topology

    @property
    def timings(self) -> Timings:
        """The plan's timings, with the longer waits that real servers need."""
        timings = self.plan.timings_with(self.accel)
        if self.accel is Acceleration.TCG:
            return timings
        stop_s = max((resource.timeout_s("stop") for resource in self.site.resources), default=0)
        overrides = {"write_period_ms": WRITE_PERIOD_MS, "quorum_stop_s": round(stop_s)}
        return timings.model_copy(update=PATIENCE | overrides)

    @property
    def power(self) -> FencePower:
        """The nodes' power, switched by the cluster's own fence devices."""
        return FencePower(self.site, self.shell, self.topology.nodes, self.may_cut)

    @property
    def baseline(self) -> AsFound:
        """The stand-in for a checkpoint, which restores nothing."""
        return self._baseline

    @property
    def links(self) -> NoReturn:
        """Raise Unsupported: only a lab can switch its links."""
        raise _missing_capability_error(Capability.LINKS)

    @property
    def host(self) -> NoReturn:
        """Raise Unsupported: only a lab has a host that can be controlled."""
        raise _missing_capability_error(Capability.HOST)

    @property
    def link_ids(self) -> list[int]:
        """The numbers of Corosync's links."""
        return sorted({link for node in self.health.values() for link in node.addresses})

    @property
    def failing_over(self) -> list[Resource]:
        """The resources that run on one node, but for fence devices."""
        return [
            resource
            for resource in self.site.resources
            if not (resource.is_clone or resource.is_fence_device)
        ]

    def places(self, view: Pacemaker) -> dict[str, str]:
        """Return the node of each group or lone resource that runs completely in `view`."""
        hosts = {
            resource.name: resource.nodes for resource in view.resources if not resource.failed
        }
        wanted = [resource for resource in self.failing_over if not resource.is_stopped]
        down = {top_of(resource) for resource in wanted if not hosts.get(resource.id)}
        return {
            top_of(resource): hosts[resource.id][0]
            for resource in wanted
            if top_of(resource) not in down
        }

    def look(self) -> presence.Present:
        """Return the nodes that answer now."""
        present = presence.look(self.shell, self._logins)
        self._given_up -= present.keys()
        return present

    def give_up(self, why: str, answering: Collection[str]) -> str:
        """Treat all nodes but those `answering` as off, and print and return `why` a test ends."""
        self._given_up = self.before.keys() - {*answering}
        reporter.say(why)
        return why

    def is_off(self, node: Node) -> bool:
        """Return whether `node` was given up, and has not answered since."""
        return node.name in self._given_up

    def redact(self, text: bytes) -> bytes:
        """Return `text` with the nodes' secrets masked, as `quorate collect --since` does."""
        return outgoing.output(text.decode(errors="replace"), *self._secrets.values()).encode()

    def run_later(self, command: Sequence[str], *, after: timedelta) -> Job:
        """Raise Unsupported: no job of Quorate's may outlive a run on an existing cluster."""
        del after
        raise Unsupported(f"`quorate {command[0]}` cannot run later for a cluster of your own")

    def unhealed(self) -> list[str]:
        """Return the votes, links and replicas that are missing now."""
        try:
            reports = self.shell.each(self._logins, lambda node: health.ask(self.shell, node))
        except Unreachable as error:
            return [str(error)]
        return health.unhealed(reports.values())


def top_of(resource: Resource) -> str:
    """Return the id of a resource's group, or else its own."""
    return resource.parents[0].get("id", "") if resource.parents else resource.id


def _missing_capability_error(capability: Capability) -> Unsupported:
    """Return the error for a test that needs `capability`, which only a lab has."""
    return Unsupported(f"this needs {capability}; your own cluster offers only SSH and fencing")
