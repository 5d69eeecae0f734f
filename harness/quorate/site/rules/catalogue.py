"""All rules, the worst first. To add one, write it in one of these modules."""

from typing import get_args

from quorate.errors import InputError
from quorate.site.rules import (
    corosync,
    dependencies,
    drbd,
    fencing,
    files,
    nodes,
    operations,
    options,
    placement,
    quorum,
    refusals,
    replicas,
    upgrade,
)
from quorate.site.rules.rule import Rule, Severity, meant

MODULES = (
    files,
    refusals,
    fencing,
    quorum,
    dependencies,
    replicas,
    drbd,
    corosync,
    placement,
    operations,
    options,
    nodes,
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


def rule_named(name: str, where: str = "") -> Rule:
    """Return a rule.

    Raises:
        InputError: there is none of that name.
    """
    if name not in RULES:
        way_out = meant(name, RULES) or "; `quorate rules` lists them"
        raise InputError(f"{where}no rule {name!r}{way_out}")
    return RULES[name]
