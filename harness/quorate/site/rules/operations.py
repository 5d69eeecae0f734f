"""Mistakes in monitors and timeouts, and states in which a person has left a cluster."""

from itertools import combinations

from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.rules.rule import Hit, Hits, rule
from quorate.site.site import Site

LEAST_S = {
    "VirtualDomain": {"start": 30, "stop": 60},
    "Xen": {"stop": 40},
    "drbd": {"start": 60, "promote": 60, "stop": 60},
    "Filesystem": {"start": 30, "stop": 30},
}
"""Timeouts below these are far below what the agents advise."""


@rule("error", stops="nothing")
def monitor_missing(site: Site) -> Hits:
    """A resource has no monitor.

    When it fails, Pacemaker goes on showing it as started, and does nothing.

    Add `op monitor interval=30s timeout=60s`.
    """
    for one in (one for one in site.resources if not one.monitors and "sbd" not in one.type):
        unless = "" if site.cib.whole else "unless the rest of the configuration adds one"
        yield Hit(one.place, one.id, unless="it fences without" if one.is_fence_device else unless)


@rule("error")
def monitors_share_interval(site: Site) -> Hits:
    """Two monitors of a resource have one interval.

    Pacemaker tells them apart by it, and ignores one.

    Give each role another interval, as `interval=29s` and `interval=31s`.
    """
    for one in (one for one in site.resources if not one.element.get("template")):
        for first, second in combinations(one.monitors, 2):
            if first["interval"].seconds() == second["interval"].seconds():
                yield second.place, f"{one.id}: {second['interval']}"


@rule("warning")
def timeout_short(site: Site) -> Hits:
    """An operation has far less time than its agent advises.

    Without a timeout of its own it gets 20 s. A guest that takes longer to shut down is switched
    off. A stop that times out gets the node fenced, a start bans the resource from it.

    Write the timeouts that `crm ra info AGENT` advises, or longer ones.
    """
    for one in (one for one in site.cib.of_type(*LEAST_S) if one.standard == "ocf"):
        names = [
            name
            for name, least_s in LEAST_S[one.type].items()
            if one.timeout_s(name) < least_s and (site.cib.whole or one.operation(name)["timeout"])
        ]
        if names:
            times = ", ".join(f"{name} {one.timeout_s(name):g} s" for name in names)
            yield one.operation(names[0]).place, f"{one.id}: {times}", {"AGENT": one.agent}


@rule("error")
def failed_stop_not_fenced(site: Site) -> Hits:
    """A stop that fails does not get the node fenced.

    With `block`, the resource stays down until the administrator comes. With `ignore`, it may run
    twice.

    Write `on-fail=fence` in the stop operation.
    """
    for one in (one for one in site.resources if not one.is_fence_device):
        reaction = one.operation("stop")["on-fail"]
        if reaction.is_("ignore") or (reaction.is_("block") and fencing.is_on(site)):
            yield reaction.place, f"{one.id}: {reaction}"


@rule("note", "DRBD's monitor times out")
def monitor_waits_for_attrd(site: Site) -> Hits:
    """A monitor of DRBD times out before Pacemaker has replaced a hung attribute daemon.

    The monitor waits for that daemon, which is replaced after 35 s. It then fails, and the VM
    restarts.

    Give each monitor of ID `timeout=60s`.
    """
    for one in site.replicas:
        for op in one.monitors:
            if op["timeout"].seconds(20) < 40 and (site.cib.whole or op["timeout"]):
                text = f"{one.id}: {op['timeout'].seconds(20):g} s, every {op['interval'].text}"
                yield op.place, text, {"ID": one.id, "INTERVAL": op["interval"].text}


@rule("note")
def failures_never_expire(site: Site) -> Hits:
    """Failures count towards a migration-threshold, and never expire.

    A few of them over years ban a resource from a node, which shows at the next failover.

    Set failure-timeout, or run `crm_resource --cleanup` after each failure.
    """
    for one in site.resources if site.cib.whole else ():
        most = one.meta["migration-threshold"]
        if 0 < most.number < 100 and not one.meta["failure-timeout"].seconds():
            yield most.place, str(most)


@rule("error", explains=["failures"])
def failed_too_often(site: Site) -> Hits:
    """A resource has failed too often on a node.

    It cannot fail over to that node.

    Find the cause, then type `crm_resource --cleanup --resource ID`.
    """
    for (name, node), count in site.cib.failed.items():
        fences = (
            f"; {node} may be unable to fence with it" * site.cib.resources[name].is_fence_device
        )
        yield count.place, f"{name} on {node}: {count.text}{fences}", {"ID": name}


@rule("error", explains=["unmanaged"], stops="nothing")
def not_managed(site: Site) -> Hits:
    """The cluster, a node or a resource is in maintenance, or not managed.

    Pacemaker recovers nothing there.

    Remove what the line names when the work is done. For the cluster, type `crm_attribute -n OPTION
    --delete`. For a node, type `crm_attribute --node NODE -n maintenance --delete`. For a resource,
    type `crm_resource -r ID --meta -d NAME`.
    """
    nothing = dict.fromkeys(("OPTION", "NODE", "ID"))
    for name in ("maintenance-mode", "stop-all-resources"):
        if (value := site.options[name]).on:
            yield value.place, str(value), nothing | {"OPTION": name}
    for name, node in site.cib.nodes.items():
        if (value := node.attributes["maintenance"]).on:
            yield value.place, f"{name}: {value}", nothing | {"NODE": name}
    for one in site.resources:
        held, managed = one.meta["maintenance"], one.meta["is-managed"]
        for value in [held] * held.on + [managed] * managed.off:
            owner = _owner(site, one, value.name)
            text = f"{owner}: {value}" if owner else str(value)
            yield value.place, text, nothing | {"ID": owner, "NAME": value.name}


def _owner(site: Site, resource: Resource, name: str) -> str:
    """Return the resource, group or clone that has a meta attribute; "" for the defaults."""
    for element in (resource.element, *resource.parents):
        if any(one.name == name for one in site.cib.pairs(element.findall("meta_attributes"))):
            return element.get("id", "")
    return ""


@rule("error", explains=["standby"], stops="nothing")
def node_in_standby(site: Site) -> Hits:
    """A node is in standby, and at most one is left that may run resources.

    When that one is lost, nothing takes over.

    Type `crm_standby --node NODE -v off` when the work is done. Resources with little stickiness
    may move back.
    """
    flags = {name: node.attributes["standby"] for name, node in site.cib.nodes.items()}
    own = [one.id for one in site.resources if not one.is_fence_device]
    hosts = [node for node in flags if not all(locations.ban(site, one, node) for one in own)]
    if sum(not flags[node].on for node in hosts) < 2:
        yield from ((flags[node].place, node, {"NODE": node}) for node in hosts if flags[node].on)


@rule("note")
def resource_stopped(site: Site) -> Hits:
    """A resource is stopped on purpose.

    It runs nowhere, nor does what needs it, so the forecast says nothing of them.

    If it should run, type `crm_resource -r ID --meta -p target-role -v Started`.
    """
    for one in site.resources:
        if one.is_stopped and not one.is_fence_device:
            owner = _owner(site, one, "target-role") or one.top
            yield one.meta["target-role"].place, one.top, {"ID": owner}
