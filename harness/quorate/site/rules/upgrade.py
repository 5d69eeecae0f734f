"""What Debian 13 refuses or reads differently. See the change log of Pacemaker 3.0.0.

For a site that runs such a version already, a rule is an error or a warning.
"""

import re
from itertools import product

from quorate.site import versions
from quorate.site.drbd import replication
from quorate.site.names import quotable
from quorate.site.read.cib import OLD_DEFAULTS, Values
from quorate.site.remedy import Code
from quorate.site.rules.rule import Hits, InUse, Severity, rule
from quorate.site.site import Site
from quorate.survival.drbd_handler import READS_THEM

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
ADDED = {
    "promotable": "2.0.0",
    "priority-fencing-delay": "2.0.4",
    "shutdown-lock": "2.0.4",
    "no-quorum-policy=demote": "2.0.5",
    "on-fail=demote": "2.0.5",
    "(target-|rsc-|with-rsc-)?role=(Unp|P)romoted": "2.1.0",
    "pcmk_delay_base=.*:.*": "2.1.2",
    "node-pending-timeout": "2.1.7",
    "fencing-(enabled|action|timeout|max-attempts|watchdog-timeout)": "3.0.2",
}
"""The first Pacemaker that knows a name, or a name with a value."""


def _with_3(severity: Severity) -> InUse:
    return lambda site: severity if versions.pacemaker(site) >= (3,) else "upgrade"


def _options_in_use(site: Site) -> Severity:
    removed_in = 2 if any(site.options[name] for name in OLD_DEFAULTS) else 3
    return "warning" if versions.pacemaker(site) >= (removed_in,) else "upgrade"


def _agents_in_use(site: Site) -> Severity:
    removed_in = 2 if any(one.standard == "heartbeat" for one in site.resources) else 3
    return "error" if versions.pacemaker(site) >= (removed_in,) else "upgrade"


def _corosync_in_use(site: Site) -> Severity:
    if not versions.has_corosync_3(site):
        return "upgrade"
    return "error" if site.corosync.quorum else "warning"  # else it may be a part of the file


def _handler_in_use(site: Site) -> Severity:
    """Without the version of drbd-utils, it is a guess for the script of DRBD 9."""
    if any(replication.misreads_cib(site, link) for link in replication.links(site)):
        return "error"
    return "warning" if versions.pacemaker(site) >= (2, 1, 7) else "upgrade"


@rule("warning")
def too_new_for_version(site: Site) -> Hits:
    """The cluster's Pacemaker is older than a setting.

    It ignores the setting, or refuses the configuration.

    Upgrade Pacemaker, or write the older form: `role=Master`, `ms`, `stonith-enabled`.
    """
    version = versions.parse(site.options["dc-version"].text)
    newer = {text: first for text, first in ADDED.items() if () < version < versions.parse(first)}
    for one in site.cib.find("/*") if newer else ():
        pairs = [(one.get("name"), one.get("value"))] if one.tag == "nvpair" else one.items()
        for (name, value), pattern in product(pairs, newer):
            if re.fullmatch(f"{pattern}(=.*)?", f"{name!s}={value!s}"):
                yield site.cib.at(one), f"{name!s} in this form needs {newer[pattern]}"


@rule("upgrade", in_use=_with_3("error"))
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

    Upgrade to Pacemaker 2 first, or type `systemctl stop pacemaker` on all nodes for the upgrade.
    That stops all resources.
    """
    if (version := site.options["dc-version"]).text.startswith(("0.", "1.")):
        yield version.place, re.split("[-+ ]", version.text)[0]


@rule("upgrade", in_use=_with_3("warning"))
def master_resource(site: Site) -> Hits:
    """Pacemaker 3 has no `master` resources.

    An upgrade converts those in the CIB. Scripts that make one with `ms` must change.

    Write `clone CLONE ID meta OPTIONS`, with promotable=true and its present options. Write the
    roles Promoted and Unpromoted.
    """
    for one in site.cib.find("resources/master"):
        name, inner = one.get("id", ""), one.xpath("string((primitive|group)/@id)")
        own = Values(site.cib.at(one), site.cib.pairs(one.findall("meta_attributes")))
        pairs = {"promotable": "true"} | {key: value.text for key, value in own.items()}
        options = " ".join(f"{key}={text}" for key, text in pairs.items())
        is_plain = re.fullmatch(r"[\w=. -]+", options)
        names = {"CLONE": name, "ID": str(inner), "OPTIONS": Code(options) if is_plain else ""}
        yield site.cib.at(one), name, names


@rule("upgrade", in_use=_options_in_use)
def option_removed(site: Site) -> Hits:
    """Pacemaker 3 no longer has this option, or has deprecated it.

    An upgrade converts or drops a removed one in the CIB. If a script sets it later, it does
    nothing.

    First copy a default to rsc_defaults or op_defaults. Then type `crm_attribute -n NAME --delete`.
    For `poweroff`, write `off` instead.
    """
    names = {*OPTIONS.split(), *OLD_DEFAULTS, "concurrent-fencing"}
    for pair in site.cib.find("/nvpair"):
        text = f"{pair.get('name')}={quotable(pair.get('value', ''))}"
        if pair.get("name") in names or text == "stonith-action=poweroff":
            is_option = site.options[pair.get("name", "")] and pair.get("name") in names
            yield site.cib.at(pair), text, {"NAME": pair.get("name") if is_option else None}
    for path in ("constraints/*/lifetime", "rsc_defaults/instance_attributes", "/op[@requires]"):
        name = re.findall(r"\w+", path)[-1]
        yield from ((site.cib.at(one), f"{name}, in this place") for one in site.cib.find(path))


@rule("upgrade", in_use=_agents_in_use)
def agent_removed(site: Site) -> Hits:
    """Debian 13 cannot run this agent.

    The resource is dropped from the CIB, or does not start.

    Stop the resource, which stops its users. Then create it again with the agent that the line
    names; `crm_resource --show-metadata AGENT` has its parameters.
    """
    for one, (pattern, new) in product(site.resources, AGENTS.items()):
        if re.fullmatch(pattern, one.agent):
            yield (
                one.place,
                f"{one.id}: {one.agent}; use {new}",
                {"AGENT": new.split()[0] * new.startswith("ocf:")},
            )


@rule("upgrade", in_use=_with_3("warning"))
def several_rules(site: Site) -> Hits:
    """A location has several rules.

    Pacemaker 3 takes one. An upgrade splits the constraint, and gives the parts other ids.

    Write one `location ID RESOURCE rule …` for each rule.
    """
    for one in site.cib.find("constraints/rsc_location"):
        if one.findall("rule")[1:]:
            yield site.cib.at(one), one.get("id", ""), {"RESOURCE": one.get("rsc", "")}


@rule("upgrade", in_use=_corosync_in_use)
def corosync_3_differs(site: Site) -> Hits:
    """Corosync 3 refuses this configuration.

    It needs a nodelist and a quorum provider. Only its transport knet has encryption or several
    rings.

    Write a nodelist with names and ids, `provider: corosync_votequorum` and `transport: knet`. All
    nodes must change at once.
    """
    corosync, totem = site.corosync, site.corosync.totem
    if totem and not corosync.nodes:
        yield totem.place, "no nodelist"
    keyed = (totem["crypto_hash"] or totem["secauth"]).value not in ("", "none", "off")
    if (transport := totem["transport"]).value.startswith("udp") and (keyed or corosync.rings > 1):
        yield transport.place, f"{transport} with {'a key' if keyed else 'several rings'}"


@rule("upgrade", in_use=_handler_in_use, explains=["promotion"])
def handler_misreads_cib(site: Site) -> Hits:
    """The fence-peer handler of drbd-utils before 9.28 misreads the CIB of Pacemaker 2.1.7 and 3.

    It does not see that a peer was fenced, and waits until its timeout. DRBD holds the survivor's
    writes meanwhile, and promotes nothing. Debian 12 and 13 have drbd-utils 9.22.

    With DRBD 8.4, type `quorate fence-peer > FILE`, on each node `install FILE /usr/local/sbin/`,
    and write `fence-peer "/usr/local/sbin/fence-peer";` in `handlers`. With DRBD 9, install
    drbd-utils 9.28 or later. Then test a power cut.
    """
    for link in replication.links(site) if versions.drbd_utils(site) < READS_THEM else ():
        if link.fences and re.search(r"/crm-fence-peer(\.9)?\.sh$", link.word("fence-peer")):
            is_9 = replication.handler_of(site, link).is_drbd_9 or ".9.sh" in link.handler.value
            yield link.handler.place, "fence-peer", {"FILE": None if is_9 else "fence-peer"}


@rule("upgrade", in_use=_with_3("warning"))
def machine_type_removed(site: Site) -> Hits:
    """QEMU 10 no longer has the machine type of a guest.

    The guest does not start on an upgraded node.

    Write `machine='TYPE'` or a recent type, and restart the guest.
    """
    for guest in site.definitions:
        for one in guest.root.iterfind("os/type"):
            if re.fullmatch(r"pc-(i440fx-|q35-)?([01]\.\d+|2\.[0-3])", one.get("machine", "")):
                newest = "q35" if one.get("machine", "").startswith("pc-q35-") else "pc"
                yield guest.at(one), f"{guest.name}: {one.get('machine')}", {"TYPE": newest}
