"""The health of a cluster whose topology may not be known yet. No fault is injected without it."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import chain

from quorate.cluster import health
from quorate.cluster.health import Problem
from quorate.cluster.snapshot import MEMBERSHIP, VIEW, parse_membership, parse_pacemaker
from quorate.plan.elements import Node
from quorate.record.status import Membership, Pacemaker
from quorate.site.rules.outages import service_runs_nowhere
from quorate.site.site import Site
from quorate.storage.drbd_state import read_resources
from quorate.survival.drbd_events import replicas_in
from quorate.target.target import Shell

QUERY = rf"""{VIEW}; printf '\0'
{MEMBERSHIP}; printf '\0'
head -n 1 /proc/drbd && drbdsetup events2 --now; printf '\0'
cat /proc/sys/kernel/random/boot_id"""
"""drbdsetup has the same words for DRBD 8.4 and 9. Without /proc/drbd it loads the module."""


@dataclass(frozen=True)
class Health:
    """What one node reports."""

    node: str
    view: Pacemaker
    membership: Membership
    drbd: str
    boot: str

    @property
    def minors(self) -> dict[str, int]:
        """The minor number of the first volume of each DRBD resource that is up."""
        volumes = {name: state.of("device") for name, state in replicas_in(self.drbd).items()}
        return {name: int(devices[0]["minor"]) for name, devices in volumes.items() if devices}

    @property
    def addresses(self) -> dict[int, str]:
        """The node's address on each link of Corosync, by the link's number."""
        return {link.number: link.address for link in self.membership.links if link.address}

    def problems(self, *kinds: str) -> list[Problem]:
        """Return what is wrong with members, votes, links or replicas; by default with any."""
        checks = {
            "members": health.members(self.node, self.view),
            "votes": health.votes(self.node, self.membership),
            "links": health.links(self.node, self.membership),
            "replicas": chain(
                health.replicas(self.node, read_resources(self.drbd)),
                health.handler_bans(self.view),
            ),
        }
        return [problem for kind in kinds or checks for problem in checks[kind]]


def ask(shell: Shell, node: Node) -> Health:
    """Return what `node` reports about Pacemaker, Corosync and DRBD. It only reads."""
    view, corosync, drbd, boot = shell.run(node, QUERY).stdout.split("\0")
    return Health(node.name, parse_pacemaker(view), parse_membership(corosync), drbd, boot.strip())


def degraded(site: Site, nodes: Iterable[Health]) -> list[Problem]:
    """Return all that is wrong with the running cluster, each thing once."""
    problems = []
    for report in nodes:
        problems += report.problems()
        problems += resource_problems(report, site)
    return list(dict.fromkeys(problems))


def unhealed(nodes: Iterable[Health]) -> list[str]:
    """Return the votes, links and replicas that are missing. They return after a fault."""
    kinds = "votes", "links", "replicas"
    return [problem.text for node in nodes for problem in node.problems(*kinds)]


def resource_problems(report: Health, site: Site) -> Iterator[Problem]:
    """Yield each failed action, open fencing and stopped resource in a node's `report`.

    A disabled resource may keep others from running. Then only fence devices must run.
    """
    view = report.view
    yield from health.failures(view)
    yield from health.fencings(view)
    running = {resource.name.partition(":")[0] for resource in view.resources if resource.nodes}
    any_is_disabled = any(resource.is_stopped for resource in site.resources)
    for known in site.resources if view.quorate else ():
        wanted = not known.is_stopped and (known.is_fence_device or not any_is_disabled)
        if wanted and known.id not in running:
            fix = health.fix_from(service_runs_nowhere, ID=known.id)
            yield Problem(f"{known.id} is stopped", fix)
