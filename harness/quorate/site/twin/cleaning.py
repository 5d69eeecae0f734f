"""Takes from a CIB what is state, what may be a secret, and what would reach out of the lab.

A setting stays only if its name is known. So no list of secrets has to be complete.
"""

import re
from collections.abc import Collection
from itertools import product

from quorate.site import paused_vms
from quorate.site.pacemaker import node_attributes
from quorate.site.read.cib import Value
from quorate.site.read.xml import Element
from quorate.site.rules.options import KNOWN
from quorate.site.secrets import SECRET
from quorate.site.site import Site
from quorate.site.twin.notes import Notes
from quorate.site.twin.syntax import remove
from quorate.storage.drbd import CONSTRAINT

MORE = """requires critical collocated enabled role OCF_CHECK_LEVEL allow-unhealthy-nodes standby
    cluster-delay election-timeout enable-startup-probes fence-reaction load-threshold
    join-finalization-timeout join-integration-timeout transition-delay node-action-limit
    node-pending-timeout node-health-strategy node-health-base node-health-green node-health-red
    node-health-yellow pe-error-series-max pe-input-series-max pe-warn-series-max
    cluster-ipc-limit"""
KEPT = {*KNOWN, *MORE.split()} - {"default-resource-failure-stickiness"}  # no schema takes it
UNSAID = """dc-version cluster-infrastructure cluster-name have-watchdog last-lrm-refresh
    expected-quorum-votes stonith-watchdog-timeout provides"""
"""What a cluster writes itself, and what belongs to the fence devices that are replaced."""
STATE = ("maintenance-mode", "maintenance", "standby", "stop-all-resources")
PLAIN = re.compile(r"[\w #%:.+-]{0,80}", re.ASCII)
DROPPED = {"alerts/*": "Alerts", "acls/*": "ACLs", "constraints/rsc_ticket": "Tickets"}


def _drop_elements(root: Element, notes: Notes) -> None:
    """Remove the alerts, ACLs, tickets, bans of DRBD's handler, and all parameters of resources."""
    for path, what in DROPPED.items():
        for element in root.findall(f"configuration/{path}"):
            notes.left_out.add(what, element.get("id", ""))
            remove(element)
    for constraint in root.findall("configuration/constraints/*"):
        if (name := constraint.get("id", "")).startswith(CONSTRAINT):
            notes.left_out.add(
                "Temporary state, such as standby, maintenance or a ban by DRBD, is cleared", name
            )
            remove(constraint)
        elif name.startswith("cli-"):
            notes.own.add("Constraints that a move by hand has left", name)
    for parameters in [*root.iter("instance_attributes")]:
        if next(parameters.iterancestors()).tag not in ("node", "op"):
            remove(parameters)


def clean_cib(site: Site, root: Element, arbitrators: Collection[str], notes: Notes) -> None:
    """Remove state, secrets and unknown settings from the CIB `root`, and all parameters."""
    _drop_elements(root, notes)
    used_attributes = set()
    for name in _attributes_in_use(root):
        if _disguise_attribute(root, name, notes):
            used_attributes.add(name)
    for pair in [*root.iter("nvpair")]:
        if (pair.get("name"), pair.get("value")) == ("requires", "unfencing"):
            pair.set("value", "fencing")
        if not _may_keep_setting(site, pair, used_attributes, arbitrators, notes):
            remove(pair)


def _attributes_in_use(root: Element) -> list[str]:
    """Return the node attributes that rules, constraints or fencing levels read."""
    keys = ("node-attribute", "target-attribute")
    names = {element.get(key, "") for element in root.iter() for key in keys}
    names.update(*map(node_attributes.read_by, root.iter("rule")))
    return sorted(names - {""})


def _disguise_attribute(root: Element, name: str, notes: Notes) -> bool:
    """Replace secret-like values of the node attribute `name` by numbers; return whether it stays.

    Values that were equal stay equal, so a rule that compares them keeps its effect.
    """
    pairs = [
        pair for pair in root.iterfind("configuration/nodes//nvpair") if pair.get("name") == name
    ]
    is_plain = all(PLAIN.fullmatch(pair.get("value", "")) for pair in pairs)
    if is_plain and not re.search(SECRET, name, re.IGNORECASE):
        return True
    tests = [test for test in root.iter("expression") if test.get("attribute") == name]
    is_score = any(rule.get("score-attribute") == name for rule in root.iter("rule"))
    if is_score or any(test.get("operation", "").startswith(("lt", "gt")) for test in tests):
        return all(re.fullmatch(r"-?\d{1,4}", pair.get("value", "")) for pair in pairs)
    levels = [
        level for level in root.iter("fencing-level") if level.get("target-attribute") == name
    ]
    aliases: dict[str, str] = {}
    for element, key in product((*pairs, *tests, *levels), ("value", "target-value")):
        if value := element.get(key):
            element.set(key, aliases.setdefault(value.lower(), str(len(aliases) + 1)))
    notes.replaced.add(
        "These node attributes may be secrets, so numbers stand in for their values", name
    )
    return True


def _may_keep_setting(
    site: Site, pair: Element, used_attributes: set[str], arbitrators: Collection[str], notes: Notes
) -> bool:
    """Return whether the nvpair `pair` stays in the twin. If not, note why."""
    value = Value(pair.get("name", ""), pair.get("value", ""), site.options.place)
    within, owner, *_ = pair.iterancestors()
    whose = owner.get("uname") or owner.get("id") or "the cluster"
    if value.name in UNSAID.split():
        return False
    if (value.name, value.text) == ("monitor_scripts", paused_vms.PATH):  # the lab installs it
        return True
    fence_devices = [member for member in site.cib.members(whose) if member.is_fence_device]
    is_meant = fence_devices if value.name == "target-role" else whose in arbitrators
    if _is_temporary_state(value) and not (is_meant and value.name in ("target-role", "standby")):
        notes.left_out.add(
            "Temporary state, such as standby, maintenance or a ban by DRBD, is cleared",
            f"{value} of {whose}",
        )
        return False
    is_amount = within.tag == "utilization" and value.text.isdecimal()
    is_known = (
        value.name in KEPT or is_amount or (owner.tag == "node" and value.name in used_attributes)
    )
    is_refused = value.name == "stonith-action" and value.text not in ("reboot", "off")
    if is_known and PLAIN.fullmatch(value.text) and not is_refused:
        return True
    notes.left_out.add("These settings are unknown or invalid, and are not copied", value.name)
    return False


def _is_temporary_state(value: Value) -> bool:
    """Return whether `value` stops or unmanages something, as for a maintenance."""
    if value.name == "target-role":
        return value.is_("stopped", "slave", "unpromoted")
    if value.name == "is-managed":
        return value.off
    return value.name in STATE and value.on
