"""Failures that count on, and states in which a person has left a cluster."""

from collections.abc import Iterator
from functools import partial

from quorate.site.edits.cib import cib_value, cluster_option, meta_attribute
from quorate.site.edits.fix import Edits, FixLabel
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource, Value
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

EXPIRE_FAILURES = FixLabel(
    "Forget a failure after an hour", "A resource may then return to a node on which it has failed."
)
END_MAINTENANCE = FixLabel(
    "End the maintenance",
    "Pacemaker acts again at once, also on what somebody is still working on.",
)
END_STANDBY = FixLabel(
    "End the standby",
    "Resources with little stickiness move back, also if somebody still works on the node.",
)


@rule("note", fix=EXPIRE_FAILURES)
def failures_never_expire(site: Site) -> Hits:
    """Failures count towards a migration-threshold, and never expire.

    A few of them over years ban a resource from a node, which shows at the next failover.

    Set failure-timeout, or run `crm_resource --cleanup` after each failure.
    """
    if not site.cib.whole:
        return
    for resource in site.resources:
        threshold = resource.meta["migration-threshold"]
        if 0 < threshold.number < 100 and not resource.meta["failure-timeout"].seconds():
            yield Hit(
                threshold.place,
                str(threshold),
                Subject(part=_owner_of_meta(site, resource, threshold.name) or "rsc_defaults"),
                state=str(threshold.number),
                edits=partial(_failure_timeout, site, resource),
            )


def _failure_timeout(site: Site, resource: Resource) -> Edits:
    """Return the edits that give `resource` a failure-timeout of an hour, maybe as a default."""
    is_default = resource.meta["migration-threshold"] in site.cib.defaults["rsc_defaults"]
    if is_default and not resource.meta["failure-timeout"]:
        return cib_value(site, "default", "", "failure-timeout", "1h")
    return meta_attribute(site, resource, "failure-timeout", "1h")


@rule("error", explains=["failures"])
def failed_too_often(site: Site) -> Hits:
    """A resource has failed too often on a node.

    It cannot fail over to that node.

    Find the cause, then type `crm_resource --cleanup --resource ID`.
    """
    for (name, node), count in site.cib.failed.items():
        text = f"{name} on {node}: {count.text}"
        if site.cib.resources[name].is_fence_device:
            text += f"; {node} may be unable to fence with it"
        yield Hit(count.place, text, Subject(name, node), names={"ID": name})


@rule(
    "error",
    explains=["unmanaged"],
    stops="nothing",
    fix=END_MAINTENANCE,
    proved_by=proofs.POWER_CUT,
)
def not_managed(site: Site) -> Hits:
    """The cluster, a node or a resource is in maintenance, or not managed.

    Pacemaker recovers nothing there.

    Remove what the line names when the work is done. For the cluster, type `crm_attribute -n OPTION
    --delete`. For a node, type `crm_attribute --node NODE -n maintenance --delete`. For a resource,
    type `crm_resource -r ID --meta -d NAME`.
    """
    nothing = dict.fromkeys(("OPTION", "NODE", "ID"))
    for name in ("maintenance-mode", "stop-all-resources"):
        option = site.options[name]
        if option.on:
            edits = partial(cluster_option, site, name, "")
            names = nothing | {"OPTION": name}
            yield Hit(option.place, str(option), Subject(part=name), names=names, edits=edits)
    for name, node in site.cib.nodes.items():
        attribute = node.attributes["maintenance"]
        if attribute.on:
            yield Hit(
                attribute.place,
                f"{name}: {attribute}",
                Subject(node=name, part="maintenance"),
                names=nothing | {"NODE": name},
                edits=partial(cib_value, site, "attribute", name, "maintenance", ""),
            )
    for resource in site.resources:
        for attribute in _unmanaging_attributes(resource):
            owner = _owner_of_meta(site, resource, attribute.name)
            yield Hit(
                attribute.place,
                f"{owner}: {attribute}" if owner else str(attribute),
                Subject(owner, part=attribute.name),
                related=(resource.id,),
                names=nothing | {"ID": owner, "NAME": attribute.name},
                edits=partial(
                    cib_value, site, "meta" if owner else "default", owner, attribute.name, ""
                ),
            )


def _unmanaging_attributes(resource: Resource) -> Iterator[Value]:
    """Yield the meta attributes that unmanage `resource`: `maintenance` on, `is-managed` off."""
    if resource.meta["maintenance"].on:
        yield resource.meta["maintenance"]
    if resource.meta["is-managed"].off:
        yield resource.meta["is-managed"]


def _owner_of_meta(site: Site, resource: Resource, name: str) -> str:
    """Return the resource, group or clone that gives `resource` the attribute `name`, or ""."""
    for element in (resource.element, *resource.parents):
        if any(pair.name == name for pair in site.cib.pairs(element.findall("meta_attributes"))):
            return element.get("id", "")
    return ""


@rule("error", explains=["standby"], stops="nothing", fix=END_STANDBY, proved_by=proofs.POWER_CUT)
def node_in_standby(site: Site) -> Hits:
    """A node is in standby, and at most one is left that may run resources.

    When that one is lost, nothing takes over.

    Type `crm_standby --node NODE -v off` when the work is done. Resources with little stickiness
    may move back.
    """
    services = [resource.id for resource in site.resources if not resource.is_fence_device]
    standby_by_host = {
        name: node.attributes["standby"]
        for name, node in site.cib.nodes.items()
        if not all(locations.ban(site, service, name) for service in services)
    }
    if sum(not standby.on for standby in standby_by_host.values()) > 1:
        return
    for node, standby in standby_by_host.items():
        if standby.on:
            edits = partial(cib_value, site, "attribute", node, "standby", "")
            yield Hit(standby.place, node, Subject(node=node), names={"NODE": node}, edits=edits)


@rule("note")
def resource_stopped(site: Site) -> Hits:
    """A resource is stopped on purpose.

    It runs nowhere, nor does what needs it, so the forecast says nothing of them.

    If it should run, type `crm_resource -r ID --meta -p target-role -v Started`.
    """
    for resource in site.resources:
        if resource.is_stopped and not resource.is_fence_device:
            owner = _owner_of_meta(site, resource, "target-role") or resource.top
            subject = Subject(resource.top, part="" if owner == resource.top else owner)
            yield Hit(
                resource.meta["target-role"].place, resource.top, subject, names={"ID": owner}
            )
