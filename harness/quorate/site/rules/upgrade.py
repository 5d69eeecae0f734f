"""What Pacemaker 3 refuses or reads differently. See the change log of Pacemaker 3.0.0.

For a site that runs such a version already, a rule is an error or a warning.
"""

import re
from functools import partial
from itertools import product

from quorate.site import versions
from quorate.site.edits.cib import cluster_option
from quorate.site.edits.fix import Edits, FixLabel, Price
from quorate.site.names import quotable
from quorate.site.read.cib import OLD_DEFAULTS, Values
from quorate.site.read.xml import Element
from quorate.site.remedy import Code
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import InUse, Severity, rule
from quorate.site.site import Site

SCHEMAS = re.compile(r"-(0\.[67]|1\.1|next)$")
OPTIONS = """crmd-finalization-timeout crmd-integration-timeout crmd-transition-delay
    remove-after-stop restart-type can-fail can_fail role_after_failure"""
REMOVED_ELEMENTS = {
    "lifetime": "constraints/*/lifetime",
    "instance_attributes": "rsc_defaults/instance_attributes",
    "requires": "/op[@requires]",
}
"""The paths of what Pacemaker 3 no longer takes in some places."""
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
DROP_OPTION = FixLabel("Replace what Pacemaker 3 no longer has")


def with_pacemaker_3(severity: Severity) -> InUse:
    """Return a function that gives `severity` for a site with Pacemaker 3, or else "upgrade".

    It is meant as the `in_use` of a rule.
    """
    return lambda site: severity if versions.pacemaker(site) >= (3,) else "upgrade"


def _options_in_use(site: Site) -> Severity:
    """Return "warning" if the site's Pacemaker has dropped the old options, else "upgrade"."""
    removed_in = 2 if any(site.options[name] for name in OLD_DEFAULTS) else 3
    return "warning" if versions.pacemaker(site) >= (removed_in,) else "upgrade"


def _agents_in_use(site: Site) -> Severity:
    """Return "error" if the site's Pacemaker has already dropped the old agents, else "upgrade"."""
    removed_in = 2 if any(resource.standard == "heartbeat" for resource in site.resources) else 3
    return "error" if versions.pacemaker(site) >= (removed_in,) else "upgrade"


@rule("warning")
def too_new_for_version(site: Site) -> Hits:
    """The cluster's Pacemaker is older than a setting.

    It ignores the setting, or refuses the configuration.

    Upgrade Pacemaker, or write the older form: `role=Master`, `ms`, `stonith-enabled`.
    """
    version = versions.parse(site.options["dc-version"].text)
    too_new = {
        pattern: first for pattern, first in ADDED.items() if () < version < versions.parse(first)
    }
    if not too_new:
        return
    for element in site.cib.find("/*"):
        pairs = (
            [(element.get("name"), element.get("value"))]
            if element.tag == "nvpair"
            else element.items()
        )
        for (name, value), pattern in product(pairs, too_new):
            if re.fullmatch(f"{pattern}(=.*)?", f"{name!s}={value!s}"):
                text = f"{name!s} in this form needs {too_new[pattern]}"
                yield Hit(site.cib.at(element), text, _subject_of_setting(element, str(name)))


def _subject_of_setting(element: Element, name: str) -> Subject:
    """Return the subject for the setting `name`, with the resource or constraint of `element`."""
    owners = "ancestor-or-self::*[self::primitive or parent::resources or parent::constraints]"
    owner = element.xpath(f"string({owners}[1]/@id)")
    return Subject(part=f"{owner!s} {name}".strip())


@rule("upgrade", in_use=with_pacemaker_3("error"))
def schema_refused(site: Site) -> Hits:
    """Pacemaker 3 does not know the schema of this CIB.

    It does not start with it.

    Type `cibadmin --upgrade --force` before the upgrade.
    """
    schema = site.cib.root.get("validate-with", "")
    if SCHEMAS.search(schema):
        yield Hit(site.cib.at(site.cib.root), schema)


@rule("upgrade")
def no_rolling_upgrade(site: Site) -> Hits:
    """The cluster runs Pacemaker 1.

    A node with Pacemaker 3 cannot join it.

    Upgrade to Pacemaker 2 first, or type `systemctl stop pacemaker` on all nodes for the upgrade.
    That stops all resources.
    """
    version = site.options["dc-version"]
    if version.text.startswith(("0.", "1.")):
        yield Hit(version.place, re.split("[-+ ]", version.text)[0])


@rule("upgrade", in_use=with_pacemaker_3("warning"))
def master_resource(site: Site) -> Hits:
    """Pacemaker 3 has no `master` resources.

    An upgrade converts those in the CIB. Scripts that make one with `ms` must change.

    Write `clone CLONE ID meta OPTIONS`, with promotable=true and its present options. Write the
    roles Promoted and Unpromoted.
    """
    for master in site.cib.find("resources/master"):
        master_id, place = master.get("id", ""), site.cib.at(master)
        meta = Values(place, site.cib.pairs(master.findall("meta_attributes")))
        pairs = {"promotable": "true"} | {key: value.text for key, value in meta.items()}
        options = " ".join(f"{key}={text}" for key, text in pairs.items())
        names = {
            "CLONE": master_id,
            "ID": str(master.xpath("string((primitive|group)/@id)")),
            "OPTIONS": Code(options) if re.fullmatch(r"[\w=. -]+", options) else "",
        }
        yield Hit(place, master_id, Subject(master_id), names=names)


@rule("upgrade", in_use=_options_in_use, fix=DROP_OPTION)
def option_removed(site: Site) -> Hits:
    """Pacemaker 3 no longer has this option, or has deprecated it.

    An upgrade converts or drops a removed one in the CIB. If a script sets it later, it does
    nothing.

    First copy a default to rsc_defaults or op_defaults. Then type `crm_attribute -n NAME --delete`.
    For `poweroff`, write `off` instead.
    """
    removed = {*OPTIONS.split(), *OLD_DEFAULTS, "concurrent-fencing"}
    for pair in site.cib.find("/nvpair"):
        name, value = pair.get("name", ""), pair.get("value", "")
        if name in removed or (name, value) == ("stonith-action", "poweroff"):
            is_deleted = name in removed and site.options[name]
            yield Hit(
                site.cib.at(pair),
                f"{name}={quotable(value)}",
                _subject_of_setting(pair, name),
                names={"NAME": name if is_deleted else None},
                edits=partial(_replaced_option, site, name),
            )
    for name, path in REMOVED_ELEMENTS.items():
        for element in site.cib.find(path):
            yield Hit(
                site.cib.at(element), f"{name}, in this place", _subject_of_setting(element, name)
            )


def _replaced_option(site: Site, name: str) -> Edits:
    """Yield any edits that replace or remove the outdated cluster option `name`."""
    if name == "stonith-action" and site.options[name].text == "poweroff":
        yield from cluster_option(site, name, "off")
    elif name == "concurrent-fencing" and site.options[name]:
        if site.options[name].off or versions.pacemaker(site) < (3,):
            yield Price("Pacemaker's default then decides whether it fences several nodes at once.")
        yield from cluster_option(site, name, "")


@rule("upgrade", in_use=_agents_in_use)
def agent_removed(site: Site) -> Hits:
    """Debian 13 cannot run this agent.

    The resource is dropped from the CIB, or does not start.

    Stop the resource, which stops its users. Then create it again with the agent that the line
    names; `crm_resource --show-metadata AGENT` has its parameters.
    """
    for resource, (pattern, successor) in product(site.resources, AGENTS.items()):
        if re.fullmatch(pattern, resource.agent):
            yield Hit(
                resource.place,
                f"{resource.id}: {resource.agent}; use {successor}",
                Subject(resource.id),
                names={"AGENT": successor.split()[0] if successor.startswith("ocf:") else ""},
            )


@rule("upgrade", in_use=with_pacemaker_3("warning"))
def several_rules(site: Site) -> Hits:
    """A location has several rules.

    Pacemaker 3 takes one. An upgrade splits the constraint, and gives the parts other ids.

    Write one `location ID RESOURCE rule …` for each rule.
    """
    for location in site.cib.find("constraints/rsc_location"):
        if len(location.findall("rule")) > 1:
            location_id = location.get("id", "")
            names = {"RESOURCE": location.get("rsc", "")}
            yield Hit(site.cib.at(location), location_id, Subject(location_id), names=names)
