"""Options that Pacemaker ignores without a word. It takes any name, for users' own ones."""

from itertools import product

from quorate.site.names import quotable
from quorate.site.read.cib import (
    OLD_DEFAULTS,
    PROMOTED,
    RENAMED,
    Value,
)
from quorate.site.rules.rule import Hits, meant, rule, shared
from quorate.site.site import Site

SWITCHES = """stonith-enabled symmetric-cluster maintenance-mode start-failure-is-fatal
    shutdown-lock startup-fencing concurrent-fencing stop-all-resources stop-orphan-resources
    stop-orphan-actions allow-migrate is-managed notify interleave ordered promotable
    globally-unique maintenance"""
CLUSTER = """no-quorum-policy stonith-action stonith-timeout stonith-max-attempts placement-strategy
    stonith-watchdog-timeout priority-fencing-delay cluster-recheck-interval batch-limit dc-deadtime
    migration-limit shutdown-escalation shutdown-lock-limit stop-removed-resources"""
META = """target-role resource-stickiness migration-threshold failure-timeout multiple-active
    clone-max clone-node-max promoted-max promoted-node-max allow-migrate is-managed"""
OTHER = "clone-min priority interval timeout start-delay on-fail interval-origin record-pending"
KNOWN = {*f"{SWITCHES} {CLUSTER} {META} {OTHER}".split(), *RENAMED, *OLD_DEFAULTS}
KNOWN |= {"default-resource-failure-stickiness", "resource-failure-stickiness"}  # of Heartbeat 2
CHOICES = {
    "no-quorum-policy": ("stop", "freeze", "ignore", "demote", "suicide", "fence"),
    "placement-strategy": ("default", "utilization", "minimal", "balanced"),
    "target-role": ("started", "stopped", "slave", "unpromoted", "#default", *PROMOTED),
}


def _settings(site: Site) -> set[Value]:
    sets = [site.options, *(own for one in site.resources for own in (one.meta, *one.operations))]
    return {value for values in sets for value in values.values()}


@rule("warning")
def option_misspelt(site: Site) -> Hits:
    """The name of an option is misspelt.

    Pacemaker takes it for one of your own, and uses its default.

    Write the name in small letters, with dashes, as `resource-stickiness`. It then takes effect,
    and may move or stop resources: `quorate check NEW --against OLD` shows that first.
    """
    values = _settings(site)
    questions = {name: meant(name, KNOWN) for name in {value.name for value in values} - KNOWN}
    for value in values:
        if question := questions.get(value.name):
            yield value.place, f"{value.name}{question}"


@rule("warning")
def value_invalid(site: Site) -> Hits:
    """An option has a value that Pacemaker does not know.

    It uses the default. The value of stonith-action is case-sensitive: with `Off`, Pacemaker 2.1
    reboots the node.

    Write a value from `man pacemaker-schedulerd` or Pacemaker Explained, in small letters. It then
    takes effect, and may move or stop resources: `quorate check NEW --against OLD` shows that
    first.
    """
    switches = SWITCHES.split()
    for value in filter(None, _settings(site)):
        if (
            (value.name in switches and not (value.on or value.off or value.is_("default")))
            or (value.name in CHOICES and not value.is_(*CHOICES[value.name]))
            or (value.name == "stonith-action" and value.text not in ("reboot", "off", "poweroff"))
        ):
            yield value.place, str(value)


@rule("warning")
def option_misplaced(site: Site) -> Hits:
    """An option of a resource stands among the agent's parameters, or the cluster's options.

    Pacemaker does not look for it there.

    Write it after `meta`, or in rsc_defaults. A resource restarts when one of its parameters is
    removed.
    """
    for values, name in product((site.options, *(r.params for r in site.resources)), META.split()):
        if value := values[name]:
            yield value.place, str(value)


@rule("error")
def resources_collide(site: Site) -> Hits:
    """Two resources manage the same guest, replica or address.

    Each takes the other for itself. Pacemaker stops it, or runs it on two nodes.

    Remove one of them, or fix its parameter: `crm_resource -r ID -p NAME -v VALUE`. Either way
    Pacemaker stops what both manage, and starts it again.
    """
    keys = {"VirtualDomain": "config", "Xen": "xmfile", "drbd": "drbd_resource", "IPaddr2": "ip"}
    own = ((one.id, one.params[keys[one.type]]) for one in site.cib.of_type(*keys))
    values = {name: value for name, value in own if quotable(value.text) == value.text}
    owners = {value.place: {"ID": name, "NAME": value.name} for name, value in values.items()}
    for place, text in shared((value.text, name, value.place) for name, value in values.items()):
        yield place, text, owners[place]
