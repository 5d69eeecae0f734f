"""What Debian 13 refuses or reads differently. See the change log of Pacemaker 3.0.0."""

import re
from itertools import product

from quorate.site.read.cib import (
    OLD_DEFAULTS,
)
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site

SCHEMAS = re.compile(r"-(0\.[67]|1\.1|next)$")
OPTIONS = """crmd-finalization-timeout crmd-integration-timeout crmd-transition-delay
    remove-after-stop restart-type can-fail can_fail role_after_failure"""
AGENTS = {
    "upstart:.*": "systemd",
    "nagios:.*": "a monitor outside the cluster",
    "heartbeat:.*": "an OCF agent",
    "ocf:heartbeat:drbd": "ocf:linbit:drbd",
    "ocf:.*:pingd": "ocf:pacemaker:ping",
    "ocf:pacemaker:o2cb": "ocf:pacemaker:controld alone",
    ".*:clvmd?": "ocf:heartbeat:lvmlockd",
}


@rule("upgrade")
def schema_refused(site: Site) -> Hits:
    """Pacemaker 3 does not know the schema of this CIB.

    It does not start with it.

    Type `cibadmin --upgrade --force` before the upgrade.
    """
    if SCHEMAS.search(name := site.cib.root.get("validate-with", "")):
        yield site.cib.at(site.cib.root), name


@rule("upgrade")
def no_rolling_upgrade(site: Site) -> Hits:
    """The cluster runs Pacemaker 1.

    A node with Pacemaker 3 cannot join it.

    Upgrade to Pacemaker 2 first, or stop the whole cluster for the upgrade.
    """
    if (version := site.options["dc-version"]).text.startswith(("0.", "1.")):
        yield version.place, re.split("[-+ ]", version.text)[0]


@rule("upgrade")
def master_resource(site: Site) -> Hits:
    """Pacemaker 3 has no `master` resources.

    An upgrade converts those in the CIB. Scripts that make one with `ms` must change.

    Write a clone with promotable=true, promoted-max, and the roles Promoted and Unpromoted.
    """
    yield from ((site.cib.at(one), one.get("id", "")) for one in site.cib.find("resources/master"))


@rule("upgrade")
def option_removed(site: Site) -> Hits:
    """Pacemaker 3 no longer has this option, or has deprecated it.

    An upgrade converts or drops a removed one in the CIB. If a script sets it later, it does
    nothing.

    Remove it. Defaults belong in rsc_defaults and op_defaults, and `poweroff` is `off`.
    """
    names = {*OPTIONS.split(), *OLD_DEFAULTS, "concurrent-fencing"}
    for pair in site.cib.find("/nvpair"):
        text = f"{pair.get('name')}={pair.get('value')}"
        if pair.get("name") in names or text == "stonith-action=poweroff":
            yield site.cib.at(pair), text
    for path in ("constraints/*/lifetime", "rsc_defaults/instance_attributes", "/op[@requires]"):
        name = re.findall(r"\w+", path)[-1]
        yield from ((site.cib.at(one), f"{name}, in this place") for one in site.cib.find(path))


@rule("upgrade")
def agent_removed(site: Site) -> Hits:
    """Debian 13 cannot run this agent.

    The resource is dropped from the CIB, or does not start.

    Replace it before the upgrade.
    """
    for one, (pattern, new) in product(site.resources, AGENTS.items()):
        if re.fullmatch(pattern, one.agent):
            yield one.place, f"{one.id}: {one.agent}; use {new}"


@rule("upgrade")
def several_rules(site: Site) -> Hits:
    """A location has several rules.

    Pacemaker 3 takes one. An upgrade splits the constraint, and gives the parts other ids.

    Write one location for each rule.
    """
    for one in site.cib.find("constraints/rsc_location"):
        if one.findall("rule")[1:]:
            yield site.cib.at(one), one.get("id", "")


@rule("upgrade")
def corosync_3_differs(site: Site) -> Hits:
    """Corosync 3 refuses this configuration.

    It needs a nodelist and a quorum provider. Only its transport knet has encryption or several
    rings.

    Write a nodelist with names and ids, `provider: corosync_votequorum` and `transport: knet`. All
    nodes must change at once.
    """
    corosync, totem = site.corosync, site.corosync.totem
    if totem and not (corosync.nodes and corosync.quorum["provider"]):
        yield totem.place, "no quorum provider" if corosync.nodes else "no nodelist"
    keyed = (totem["crypto_hash"] or totem["secauth"]).value not in ("", "none", "off")
    if (transport := totem["transport"]).value.startswith("udp") and (keyed or corosync.rings > 1):
        yield transport.place, f"{transport} with {'a key' if keyed else 'several rings'}"


@rule("upgrade")
def handler_misreads_cib(site: Site) -> Hits:
    """crm-fence-peer.sh of drbd-utils 9.22, as in Debian 13, misreads the CIB of Pacemaker 3.

    It does not see that a peer was fenced, and waits until its time-out. DRBD holds the survivor's
    writes meanwhile, and promotes nothing.

    Wrap it as fixtures/stack/templates/fence-peer.sh.j2 does, and test a power cut.
    """
    handlers = (one["fence-peer"] for one in site.drbds)
    yield from ((one.place, "fence-peer") for one in handlers if "crm-fence-peer.sh" in one.value)


@rule("upgrade")
def machine_type_removed(site: Site) -> Hits:
    """QEMU 10 no longer has the machine type of a guest.

    The guest does not start on an upgraded node.

    Write machine='pc' or a recent type, and restart the guest before the upgrade.
    """
    for guest in site.definitions:
        for one in guest.root.iterfind("os/type"):
            if re.fullmatch(r"pc-(i440fx-|q35-)?([01]\.\d+|2\.[0-3])", one.get("machine", "")):
                yield guest.at(one), f"{guest.name}: {one.get('machine')}"
