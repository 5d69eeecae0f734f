"""All rules, the worst first. To add one, write it in one of these modules."""

from typing import get_args

from quorate.errors import InputError
from quorate.site.rules import (
    boot,
    constraints,
    copies,
    corosync,
    dependencies,
    drbd,
    drbd_fencing,
    fence_actions,
    fence_defects,
    fence_devices,
    fence_races,
    fencing,
    files,
    guests,
    handlers,
    held_services,
    lacking,
    likely_needs,
    loose_ends,
    memory,
    monitors,
    networks,
    nodes,
    operations,
    options,
    outages,
    parsers,
    placement,
    primaries,
    protection,
    quorum,
    rare_faults,
    refusals,
    refused_commands,
    replicas,
    running,
    state,
    survivor,
    timeouts,
    timers,
    upgrade,
    upgrade_stack,
    values,
    vm_parts,
    watchdog,
)
from quorate.site.rules.rule import Rule, Severity
from quorate.site.rules.spelling import nearly, question
from quorate.site.site import Site

MODULES = (
    files,
    copies,
    refusals,
    parsers,
    refused_commands,
    values,
    state,
    lacking,
    vm_parts,
    survivor,
    running,
    boot,
    outages,
    held_services,
    fencing,
    fence_defects,
    fence_races,
    fence_devices,
    fence_actions,
    watchdog,
    quorum,
    dependencies,
    constraints,
    likely_needs,
    loose_ends,
    replicas,
    primaries,
    drbd_fencing,
    drbd,
    handlers,
    corosync,
    timers,
    placement,
    memory,
    networks,
    monitors,
    timeouts,
    operations,
    options,
    guests,
    nodes,
    protection,
    rare_faults,
    upgrade,
    upgrade_stack,
)
SEVERITIES: tuple[str, ...] = get_args(Severity)
RULES = {
    rule.name: rule
    for severity in SEVERITIES
    for module in MODULES
    for rule in vars(module).values()
    if isinstance(rule, Rule) and rule.severity == severity
}


def rules_for(site: Site) -> list[Rule]:
    """Return all rules with the severity that each has for `site`, the worst first.

    A rule about an upgrade may hit the version in use.
    """
    in_use = (rule.on(site) for rule in RULES.values())
    return sorted(in_use, key=lambda rule: SEVERITIES.index(rule.severity))


def rule_named(name: str, where: str = "") -> Rule:
    """Return the rule called `name`. `where` begins the error's message.

    Raises:
        InputError: there is none of that name.
    """
    if name not in RULES:
        way_out = question(nearly(name, RULES)) or "; `quorate rules` lists them"
        raise InputError(f"{where}no rule {name!r}{way_out}")
    return RULES[name]
