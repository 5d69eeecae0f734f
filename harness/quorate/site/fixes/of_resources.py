"""Fixes of the values and operations of resources, and of states that a person has left."""

from quorate.site import versions
from quorate.site.fixes.fix import ByHand, Edits, recipe
from quorate.site.fixes.settings import meta, name, operation, option, value
from quorate.site.read.cib import PROMOTED, Resource
from quorate.site.rules.hit import Hit
from quorate.site.rules.operations import LEAST_S
from quorate.site.site import MEMORY, Site

ADVISED_S = {
    "VirtualDomain": {"start": 90, "stop": 90},
    "Xen": {"stop": 40},
    "drbd": {"start": 240, "promote": 90, "stop": 100},
    "Filesystem": {"start": 60, "stop": 60},
}
"""The timeouts in the metadata of the agents."""
ANY_CPUS = 1000
"""VMs share a node's CPUs, so their number must keep none from starting."""


def _resource(site: Site, hit: Hit) -> Resource:
    """Return the resource that the text of `hit` begins with."""
    if not (found := site.cib.resources.get(hit.text.partition(":")[0])):
        raise ByHand
    return found


@recipe("monitor-missing", "role-not-monitored")
def monitors(site: Site, hit: Hit) -> Edits:
    """Monitor the resource, in each of its roles."""
    one = _resource(site, hit)
    if len(one.monitors) != sum(op["name"].is_("monitor") for op in one.operations):
        raise ByHand("it has a monitor that is switched off")
    if not one.is_promotable:
        every = "60s" if one.is_fence_device else "30s"
        yield from operation(site, one.id, f"monitor/{every}", timeout="60s")
        return
    has = {op["role"].is_(*PROMOTED) for op in one.monitors}
    free_s = (
        s for s in range(29, 99, 2) if s not in {op["interval"].seconds() for op in one.monitors}
    )
    for is_promoted, role in zip((True, False), versions.roles(site), strict=True):
        if is_promoted not in has:
            yield from operation(site, one.id, f"monitor/{next(free_s)}s", role=role, timeout="60s")


@recipe("monitor-waits-for-attrd")
def longer_monitor(site: Site, hit: Hit) -> Edits:
    """Let DRBD's monitor outlast a restart of Pacemaker's attribute daemon."""
    return operation(site, name(hit, "ID"), f"monitor/{name(hit, 'INTERVAL')}", timeout="60s")


@recipe("timeout-short")
def advised_timeouts(site: Site, hit: Hit) -> Edits:
    """Give the operations as much time as their agent advises."""
    one = _resource(site, hit)
    for action, least_s in LEAST_S[one.type].items():
        if one.timeout_s(action) < least_s:
            yield from operation(site, one.id, action, timeout=f"{ADVISED_S[one.type][action]}s")


@recipe("agent-outlasts-operation")
def outlast_agent(site: Site, hit: Hit) -> Edits:
    """Give the operation more time than its agent waits."""
    action, every = name(hit, "NAME"), name(hit, "INTERVAL")
    op = f"{action}/{every}" if action == "monitor" else action
    return operation(site, name(hit, "ID"), op, timeout=f"{name(hit, 'SECONDS')}s")


@recipe("failed-stop-not-fenced")
def fence_failed_stop(site: Site, hit: Hit) -> Edits:
    """Fence a node on which a stop fails.

    All other resources of that node then restart elsewhere.
    """
    reaction = "block" if site.options["stonith-enabled"].off else "fence"
    return operation(site, _resource(site, hit).id, "stop", **{"on-fail": reaction})


@recipe("failures-never-expire")
def expire_failures(site: Site, hit: Hit) -> Edits:
    """Forget a failure after an hour.

    A resource may then return to a node on which it has failed.
    """
    for one in site.resources:
        most, expiry = one.meta["migration-threshold"], one.meta["failure-timeout"]
        if most.place == hit.place and most and not expiry.seconds():
            if most in site.cib.defaults["rsc_defaults"] and not expiry:
                yield from value(site, "default", "", expiry.name, "1h")
            else:
                yield from meta(site, one.id, expiry, "1h")


@recipe("guest-fails-back")
def stay(site: Site, hit: Hit) -> Edits:
    """Keep a VM where it runs when its preferred node returns."""
    return value(site, "meta", name(hit, "ID"), "resource-stickiness", name(hit, "SCORE"))


@recipe("migration-needs-two-primaries")
def no_live_migration(site: Site, hit: Hit) -> Edits:
    """Move the VM by a stop and a start, as its storage demands."""
    return value(site, "meta", name(hit, "ID"), "allow-migrate", "false")


@recipe("clone-not-interleaved")
def interleave(site: Site, hit: Hit) -> Edits:
    """Let each copy of the clone depend only on its own node."""
    return value(site, "meta", name(hit, "CLONE"), "interleave", "true")


@recipe("replica-not-promotable")
def promotable(site: Site, hit: Hit) -> Edits:
    """Make the replica's clone promotable, with notifications.

    The replica is promoted, and what waits for it starts.
    """
    clone = name(hit, "CLONE")
    yield from value(site, "meta", clone, "notify", "true")
    if not site.cib.resources[name(hit, "ID")].is_promotable:
        yield from value(site, "meta", clone, "promotable", "true")


@recipe("replica-not-started")
def all_replicas(site: Site, hit: Hit) -> Edits:
    """Start the replica on each of its hosts.

    A replica that has been down is synchronised, which loads the disks.
    """
    if hit.names.get("NODE"):
        raise ByHand("a tiebreaker may also start without Pacemaker")
    return value(site, "meta", name(hit, "CLONE"), "clone-max", name(hit, "HOSTS"))


@recipe("drbd-resource-unknown")
def known_resource(site: Site, hit: Hit) -> Edits:
    """Name the DRBD resource as its file does.

    If the replica runs, it restarts with its users.
    """
    return value(site, "param", name(hit, "ID"), "drbd_resource", name(hit, "NAME"))


@recipe("quotes-in-value")
def unquote(site: Site, hit: Hit) -> Edits:
    """Take the quotes out of the value.

    The resource restarts.
    """
    return value(site, "param", name(hit, "ID"), name(hit, "NAME"), name(hit, "VALUE"))


@recipe("ping-not-dampened")
def dampen(site: Site, hit: Hit) -> Edits:
    """Wait until all nodes have pinged, before anything moves.

    A VM leaves a node without network later. The ping resource is reloaded or restarted.
    """
    return value(site, "param", name(hit, "ID"), "dampen", name(hit, "SECONDS"))


@recipe("utilization-ignored", "utilization-missing")
def place_by_memory(site: Site, _: Hit) -> Edits:
    """Start a VM only on a node that has the memory for it.

    A VM that fits nowhere stops. A sixteenth of a node's memory, at least 2 GiB, stays free.
    """
    needed = {key for one in site.resources for key, amount in one.utilization.items() if amount}
    needed |= {"cpu", "host_memory", "hv_memory"} if site.cib.of_type("VirtualDomain") else set()
    for node, own in site.cib.nodes.items():
        for key in sorted(needed - own.utilization.keys()):
            yield from value(site, "utilization", node, key, _capacity(site, node, key))
    if site.options["placement-strategy"].is_("", "default"):
        yield from option(site, "placement-strategy", "utilization")


def _capacity(site: Site, node: str, key: str) -> int:
    if key == "cpu":
        return ANY_CPUS
    if key not in MEMORY:
        raise ByHand(f"only you know how much {key} a node has")
    stated = site.cib.nodes[node].utilization
    total_mib = site.meminfo(node, "MemTotal") >> 10
    free_mib = total_mib - max(2048, total_mib // 16)
    if (mib := next((stated[one].number for one in MEMORY if stated[one]), free_mib)) <= 0:
        raise ByHand(f"the memory of {node} is not known; `quorate collect` reads it")
    return mib


@recipe("not-managed")
def manage(site: Site, hit: Hit) -> Edits:
    """End the maintenance.

    Pacemaker acts again at once, also on what somebody is still working on.
    """
    if setting := hit.names.get("OPTION"):
        return option(site, setting, "")
    if node := hit.names.get("NODE"):
        return value(site, "attribute", node, "maintenance", "")
    owner = hit.names.get("ID") or ""
    return value(site, "meta" if owner else "default", owner, name(hit, "NAME"), "")


@recipe("node-in-standby")
def end_standby(site: Site, hit: Hit) -> Edits:
    """End the standby.

    Resources with little stickiness move back, also if somebody still works on the node.
    """
    return value(site, "attribute", name(hit, "NODE"), "standby", "")


@recipe("option-removed")
def drop_option(site: Site, hit: Hit) -> Edits:
    """Replace what Pacemaker 3 no longer has."""
    if hit.text == "stonith-action=poweroff":
        return option(site, "stonith-action", "off")
    if (setting := name(hit, "NAME")) != "concurrent-fencing":
        raise ByHand
    return option(site, setting, "")
