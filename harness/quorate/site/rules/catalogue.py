"""All rules, the worst first. To add one, write it in one of these modules."""

from typing import get_args

from quorate.errors import InputError
from quorate.site.rules import (
    boot,
    corosync,
    dependencies,
    drbd,
    fence_devices,
    fencing,
    files,
    handlers,
    lacking,
    likely_needs,
    loose_ends,
    networks,
    nodes,
    operations,
    options,
    outages,
    parsers,
    placement,
    protection,
    quorum,
    refusals,
    replicas,
    running,
    state,
    survivor,
    timers,
    upgrade,
    values,
    vm_parts,
    watchdog,
)
from quorate.site.rules.rule import Rule, Severity, meant
from quorate.site.site import Site

MODULES = (
    files,
    refusals,
    parsers,
    values,
    state,
    lacking,
    vm_parts,
    survivor,
    running,
    boot,
    outages,
    fencing,
    fence_devices,
    watchdog,
    quorum,
    dependencies,
    likely_needs,
    loose_ends,
    replicas,
    drbd,
    handlers,
    corosync,
    timers,
    placement,
    networks,
    operations,
    options,
    nodes,
    protection,
    upgrade,
)
SEVERITIES: tuple[str, ...] = get_args(Severity)
RULES = {
    one.name: one
    for severity in SEVERITIES
    for module in MODULES
    for one in vars(module).values()
    if isinstance(one, Rule) and one.severity == severity
}


def rules_for(site: Site) -> list[Rule]:
    """Return all rules, the worst first. One about an upgrade may hit the version in use."""
    own = (one.on(site) for one in RULES.values())
    return sorted(own, key=lambda one: SEVERITIES.index(one.severity))


def rule_named(name: str, where: str = "") -> Rule:
    """Return a rule.

    Raises:
        InputError: there is none of that name.
    """
    if name not in RULES:
        way_out = meant(name, RULES) or "; `quorate rules` lists them"
        raise InputError(f"{where}no rule {name!r}{way_out}")
    return RULES[name]
