"""What is true of any sound cluster. `suites/smoke` tests it, and no fault is injected without it.

Each check yields what is wrong.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from quorate.cluster.snapshot import VIEW, parse_pacemaker
from quorate.plan.elements import Node
from quorate.record.status import Pacemaker
from quorate.site import fencing
from quorate.site.site import Site
from quorate.target.target import Shell

QUERY = rf"""{VIEW}; printf '\0'
corosync-quorumtool -s; printf '\0'
corosync-cfgtool -s; printf '\0'
head -n 1 /proc/drbd && drbdsetup events2 --now; printf '\0'
cat /proc/sys/kernel/random/boot_id"""
"""drbdsetup has the same words for DRBD 8.4 and 9. Without /proc/drbd it loads the module."""
GOOD = {"connection": "Connected", "disk": "UpToDate", "peer-disk": "UpToDate"}


@dataclass(frozen=True)
class Health:
    """What one node reports."""

    node: str
    view: Pacemaker
    quorum: str
    links: str
    drbd: str
    boot: str

    @property
    def has_drbd_9(self) -> bool:
        """Whether it runs DRBD 9."""
        return self.drbd.startswith("version: 9")

    @property
    def minors(self) -> dict[str, int]:
        """The minor number of the first volume of each DRBD resource that is up."""
        found = re.findall(r"exists device name:(\S+) .*?minor:(\d+)", self.drbd)
        return {name: int(minor) for name, minor in reversed(found)}

    @property
    def addresses(self) -> dict[int, str]:
        """Its address on each link of Corosync."""
        found = re.findall(r"(?:LINK|RING) ID (\d+).*\s+(?:addr|id)\s*= ([\w.:]+)", self.links)
        return {int(link): address for link, address in found}


def ask(shell: Shell, node: Node) -> Health:
    """Ask a node. It only reads."""
    view, quorum, links, drbd, boot = shell.run(node, QUERY).stdout.split("\0")
    return Health(node.name, parse_pacemaker(view), quorum, links, drbd, boot.strip())


def degraded(site: Site, nodes: Iterable[Health]) -> list[str]:
    """Return all that is wrong with the running cluster, each thing once."""
    found = (
        (*members(one), *votes(one), *links(one), *replicas(one), *resources(one, site))
        for one in nodes
    )
    return [*dict.fromkeys(line for lines in found for line in lines)]


def unhealed(nodes: Iterable[Health]) -> str:
    """Return the votes, links and replicas that are missing. They return after a fault."""
    return "; ".join(line for one in nodes for line in (*votes(one), *links(one), *replicas(one)))


def members(health: Health) -> Iterator[str]:
    """All nodes are online. One that only votes may be in standby."""
    view = health.view
    if not view.quorate:
        yield f"Pacemaker on {health.node} does not run, or has no quorum"
    if view.maintenance:
        yield "the cluster is in maintenance mode"
    active = sum(not member.standby for member in view.members.values())
    for name, member in view.members.items():
        if not member.well:
            yield f"{name} is {'unclean' if member.unclean else 'offline'}"
        elif member.maintenance or (member.standby and active < 2):
            yield f"{name} is in {'maintenance' if member.maintenance else 'standby'}"


def votes(health: Health) -> Iterator[str]:
    """All votes are there, also that of a quorum device."""
    counts = dict(re.findall(r"(Expected|Total) votes: +(\d+)", health.quorum))
    if len(counts) < 2:
        yield f"Corosync on {health.node} does not answer"
    elif int(counts["Total"]) < int(counts["Expected"]):
        yield f"{health.node} sees {counts['Total']} of {counts['Expected']} votes"


def links(health: Health) -> Iterator[str]:
    """Each link of Corosync is connected."""
    found = re.split(r"(?:LINK|RING) ID ", health.links)[1:]
    if not found:
        yield f"Corosync on {health.node} does not answer"
    for link in found:
        if re.search(r"disconnected|FAULTY|connected: *0", link):
            yield f"link {link.split()[0]} of {health.node} is down"


def replicas(health: Health) -> Iterator[str]:
    """Each DRBD resource is connected and up to date. A client of DRBD 9 has no disk."""
    for line in health.drbd.splitlines():
        facts = dict(word.partition(":")[::2] for word in line.split())
        if "yes" not in (facts.get("client"), facts.get("peer-client")):
            for key in (key for key, good in GOOD.items() if facts.get(key, good) != good):
                yield f"DRBD {facts.get('name')} on {health.node} has {key}:{facts[key]}"


def resources(health: Health, site: Site) -> Iterator[str]:
    """Nothing has failed, and all runs. A disabled resource may keep others from running."""
    view = health.view
    yield from (f"failed: {failure}" for failure in view.failures)
    for one in view.resources:
        if one.failed or one.blocked or not one.managed:
            yield f"{one.name} is failed, blocked or unmanaged"
    yield from (f"fencing of {f.target} is pending" for f in view.fencings if f.status == "pending")
    running = {one.name.partition(":")[0] for one in view.resources if one.nodes}
    disabled = any(one.is_stopped for one in site.resources)
    for known in site.resources if view.quorate else ():
        wanted = not known.is_stopped and (known.is_fence_device or not disabled)
        if wanted and known.id not in running:
            yield f"{known.id} is stopped"


def unfenced(site: Site) -> Iterator[str]:
    """STONITH is on, and each node has a fence device or a watchdog."""
    if not fencing.is_on(site):
        yield "stonith-enabled is false"
    for node, how in fencing.of_each(site).items():
        if not how.works:
            why = how.defects[0].text if how.defects else "it has no fence device"
            yield f"{node} cannot be fenced: {why}"
