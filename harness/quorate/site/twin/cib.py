"""The CIB of a twin: the site's own, with other agents where the lab needs them."""

from collections.abc import Sequence

from lxml import etree

from quorate.plan.plan import Plan
from quorate.plan.twin import TIE
from quorate.site.pacemaker import node_attributes
from quorate.site.pacemaker.scheduler_input import allow_everywhere
from quorate.site.read.cib import Resource
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.site.twin import agents, cluster_fs, devices, servers
from quorate.site.twin.cleaning import clean_cib
from quorate.site.twin.notes import Notes
from quorate.site.twin.syntax import remove, set_agent, text_of, uniform_cib
from quorate.site.twin.workloads import Workload
from quorate.survival.cib_edits import child, set_value


def cib_of(site: Site, workloads: Sequence[Workload], plan: Plan, notes: Notes) -> str:
    """Return the text of the twin's CIB, in which `workloads` run on the machines of `plan`."""
    root = uniform_cib(site)
    configuration = child(root, "configuration")
    arbitrators = [node.name for node in plan.members if node not in plan.data_nodes]
    notes.own.add("Pacemaker's options, ids, constraints, operations, timeouts and fencing levels")
    clean_cib(site, root, arbitrators, notes)
    _set_nodes(site, child(configuration, "nodes"), plan, notes)
    real_agents: dict[str, agents.Agent] = {}
    barred_from: dict[str, list[str]] = {}
    for workload in workloads:
        of_workload = _real_agents(site, configuration, workload, plan, notes)
        other_nodes = [node for node in site.nodes if node not in plan.guests[workload.name].nodes]
        real_agents |= of_workload
        barred_from |= dict.fromkeys(of_workload, other_nodes)
    for primitive in [*root.iter("primitive")]:
        name = primitive.get("id", "")
        resource = site.cib.resources.get(name)
        if not resource or name in real_agents:
            set_agent(primitive, *real_agents[name])
            _ban_from_nodes(configuration, primitive, barred_from[name], notes)
        elif resource.is_fence_device:
            devices.replace_fence_device(site, resource, primitive, plan, notes)
        else:
            set_agent(primitive, *agents.stand_in_agent(resource, plan, notes))
        if resource and resource.type == "VirtualDomain":
            _set_memory(site, resource, primitive)
    devices.add_missing_device(site, root, plan, notes)
    for rule in configuration.findall("constraints/rsc_location/rule"):
        if unknown := sorted(node_attributes.read_by(rule) & node_attributes.unknown(site)):
            notes.left_out.add(
                "Rules on these attributes allow each node, because nothing sets them in the lab",
                *unknown,
            )
            allow_everywhere(rule)
    return text_of(root)


def _real_agents(
    site: Site, configuration: Element, workload: Workload, plan: Plan, notes: Notes
) -> dict[str, agents.Agent]:
    """Return the twin's agent for each resource of `workload`, by the resource's id.

    A VM or an address that the workload lacks is added to `configuration`.
    """
    if workload.added:
        _add_follower(configuration, workload.added, workload.owner, [*plan.topology.nodes])
    locks = {}
    if workload.disk.is_clustered:
        cluster_fs.add_locking_and_orders(
            site, configuration, [workload.owner, *workload.storage], notes
        )
        locks = agents.agent_of_lock_manager(site, notes)
    if workload.service:
        return locks | dict(servers.agents_of(workload, workload.service, plan, notes))
    return locks | dict(agents.agents_of_vm(workload, plan, notes))


def with_ties_broken(cib: str, node: str, notes: Notes) -> str:
    """Return a CIB whose resources prefer one node where the scores are equal.

    A service that needs two unrelated resources runs only if these happen to start on one node.
    The lab removes the constraint after the start, since it would cause a failback.
    """
    root = etree.fromstring(cib)
    notes.replaced.add(
        "Your constraints leave it to chance whether all resources start, so the twin prefers", node
    )
    if root.find(".//nvpair[@name='symmetric-cluster'][@value='false']") is None:
        where = {"id": TIE, "rsc-pattern": ".*", "node": node, "score": "1"}
        etree.SubElement(root.findall("configuration/constraints")[0], "rsc_location", where)
    return text_of(root)


def _set_nodes(site: Site, nodes: Element, plan: Plan, notes: Notes) -> None:
    """Give each member Corosync's id, and the attributes that a replaced agent would set."""
    known = {node.get("uname"): node for node in nodes}
    for node in [*nodes]:
        remove(node)
    pinged = [
        name for name, watcher in node_attributes.watchers(site).items() if "ping" in watcher.type
    ]
    for member in plan.members:
        node = known.get(member.name, etree.Element("node", uname=member.name))
        nodes.append(node)
        node.set("id", str(member.id))
        for name, value in node_attributes.when_healthy(site).items():
            if name not in pinged and not name.startswith("master-"):
                notes.replaced.add(
                    "These node attributes always say that the node is healthy", name
                )
                set_value(node, "instance_attributes", name, value)


def _add_follower(
    configuration: Element, added: str, owner: Resource, nodes: Sequence[str]
) -> None:
    """Add the resource `added`, which runs with and after `owner`, and changes no score.

    An opt-in cluster needs the locations.
    """
    primitive = etree.SubElement(child(configuration, "resources"), "primitive", id=added)
    leader = cluster_fs.id_in_constraints(owner)
    # A clone runs everywhere, so it does not keep its follower on a node.
    set_value(primitive, "meta_attributes", "resource-stickiness", "1" if owner.is_clone else "0")
    for name, interval in (("start", "0"), ("stop", "0"), ("monitor", "10s")):
        op = {"id": f"{added}-{name}", "name": name, "interval": interval, "timeout": "90s"}
        etree.SubElement(child(primitive, "operations"), "op", op)
    constraints = child(configuration, "constraints")
    together = {"rsc": added, "with-rsc": leader, "score": "INFINITY"}
    etree.SubElement(constraints, "rsc_colocation", together, id=f"{added}-with")
    etree.SubElement(constraints, "rsc_order", id=f"{added}-after", first=leader, then=added)
    for node in nodes:
        where = {"rsc": added, "node": node, "score": "0"}
        etree.SubElement(constraints, "rsc_location", where, id=f"{added}-on-{node}")


def _ban_from_nodes(
    configuration: Element, primitive: Element, nodes: Sequence[str], notes: Notes
) -> None:
    """Ban a resource from the nodes that lack its disk. DRBD 8.4 has at most two copies."""
    top = [primitive, *primitive.iterancestors("group", "clone")][-1]
    name, constraints = top.get("id", ""), child(configuration, "constraints")
    for node in nodes:
        notes.replaced.add(
            "Added constraints keep resources from a node that only votes, or has no replica",
            f"{name} from {node}",
        )
        ban = {"rsc": name, "node": node, "score": "-INFINITY", "resource-discovery": "never"}
        etree.SubElement(
            constraints, "rsc_location", ban, id=f"lab-{primitive.get('id')}-not-on-{node}"
        )
        if primitive.get("type") == "drbd":
            set_value(top, "meta_attributes", "clone-max", "2")


def _set_memory(site: Site, guest: Resource, primitive: Element) -> None:
    """Give the twin's `primitive` the hv_memory that the agent would set for the real `guest`."""
    is_off = guest.params["autoset_utilization_hv_memory"].off
    counts = any(node.utilization["hv_memory"] for node in site.cib.nodes.values())
    if counts and not (is_off or guest.utilization["hv_memory"]) and site.maximum_mib(guest):
        set_value(primitive, "utilization", "hv_memory", str(site.maximum_mib(guest)))
