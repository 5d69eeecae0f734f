"""Options that Pacemaker ignores without a word. It takes any name, for users' own ones."""

from dataclasses import replace
from functools import partial
from itertools import product

from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.edits.options import moved_option, stated_option
from quorate.site.names import nearest, quotable
from quorate.site.read.cib import OLD_DEFAULTS, PROMOTED, RENAMED, Value
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.rules.shared_values import Use, clashes
from quorate.site.rules.spelling import nearly, question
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
OWNED_BY_ONE = {
    "VirtualDomain": "config",
    "Xen": "xmfile",
    "drbd": "drbd_resource",
    "IPaddr2": "ip",
}
"""For each agent, the parameter that names what it manages."""
RIGHT_NAME = FixLabel(
    "Spell the option as Pacemaker does",
    "It was ignored so far. Its effect may move or stop resources.",
)
RIGHT_VALUE = FixLabel(
    "Spell the value as Pacemaker does",
    "The default counted so far. The value may move or stop resources.",
)
RIGHT_PLACE = FixLabel(
    "Put the option where Pacemaker looks for it",
    "It was ignored so far. Its effect may move resources, and one that loses a parameter "
    "restarts.",
)


def _owners_by_setting(site: Site) -> dict[Value, list[str]]:
    """Return each option, meta attribute and value of an operation, with its resources."""
    owners: dict[Value, list[str]] = {value: [] for value in site.options.values()}
    for resource in site.resources:
        for values in (resource.meta, *resource.operations):
            for value in values.values():
                owners.setdefault(value, []).append(resource.id)
    return owners


def _subject_of(setting: Value, owners: list[str]) -> Subject:
    """Return the subject for a wrong `setting`, with its resource if `owners` has only one.

    A default, or a value of a group, is one mistake for all `owners`.
    """
    return Subject(part=f"{owners[0]} {setting.name}" if len(owners) == 1 else setting.name)


@rule("warning", fix=RIGHT_NAME)
def option_misspelt(site: Site) -> Hits:
    """The name of an option is misspelt.

    Pacemaker takes it for one of your own, and uses its default.

    Write the name in small letters, with dashes, as `resource-stickiness`. It then takes effect,
    and may move or stop resources: `quorate check NEW --against OLD` shows that first.
    """
    owners = _owners_by_setting(site)
    right_names = {name: nearly(name, KNOWN) for name in {value.name for value in owners} - KNOWN}
    for value in owners:
        if meant := right_names.get(value.name):
            yield Hit(
                value.place,
                f"{value.name}{question(meant)}",
                _subject_of(value, owners[value]),
                meant=meant,
                edits=partial(_with_right_name, site, value, meant),
            )


def _with_right_name(site: Site, value: Value, name: str) -> Edits:
    """Return the edits that rename the misspelt option `value` to `name`."""
    removal = stated_option(site, value)
    return moved_option(site, removal, removal.kind, name)


@rule("warning", fix=RIGHT_VALUE)
def value_invalid(site: Site) -> Hits:
    """An option has a value that Pacemaker does not know.

    It uses the default. The value of stonith-action is case-sensitive: with `Off`, Pacemaker 2.1
    reboots the node.

    Write a value from `man pacemaker-schedulerd` or Pacemaker Explained, in small letters. It then
    takes effect, and may move or stop resources: `quorate check NEW --against OLD` shows that
    first.
    """
    switches = SWITCHES.split()
    for value, owners in _owners_by_setting(site).items():
        if value.name in switches:
            is_valid = value.on or value.off or value.is_("default")
        elif value.name in CHOICES:
            is_valid = value.is_(*CHOICES[value.name])
        else:
            is_valid = value.name != "stonith-action" or value.text in ("reboot", "off", "poweroff")
        if value and not is_valid:
            edits = partial(_with_right_value, site, value)
            subject = _subject_of(value, owners)
            yield Hit(value.place, str(value), subject, state=quotable(value.text), edits=edits)


def _with_right_value(site: Site, value: Value) -> Edits:
    """Yield the edit that replaces the invalid `value` by the valid one that is most like it."""
    removal = stated_option(site, value)
    choices = ("reboot", "off") if value.name == "stonith-action" else CHOICES.get(value.name)
    meant = nearest(removal.old.lower(), choices or ("true", "false"))
    if not meant:
        raise ByHand
    yield replace(removal, new=meant)


@rule("warning", fix=RIGHT_PLACE)
def option_misplaced(site: Site) -> Hits:
    """An option of a resource stands among the agent's parameters, or the cluster's options.

    Pacemaker does not look for it there.

    Write it after `meta`, or in rsc_defaults. A resource restarts when one of its parameters is
    removed.
    """
    value_sets = [
        ([], site.options),
        *(([resource.id], resource.params) for resource in site.resources),
    ]
    for (owners, values), name in product(value_sets, META.split()):
        if value := values[name]:
            edits = partial(_in_right_place, site, value)
            yield Hit(value.place, str(value), _subject_of(value, owners), edits=edits)


def _in_right_place(site: Site, value: Value) -> Edits:
    """Return the edits that move the misplaced `value` to meta attributes or rsc_defaults."""
    removal = stated_option(site, value)
    return moved_option(site, removal, "meta" if removal.owner else "default", removal.name)


@rule("error")
def resources_collide(site: Site) -> Hits:
    """Two resources manage the same guest, replica or address.

    Each resource sees the instance of the other one as its own. Pacemaker stops it, or runs it on
    two nodes.

    Remove one of them, or fix its parameter: `crm_resource -r ID -p NAME -v VALUE`. Either way
    Pacemaker stops what both manage, and starts it again.
    """
    uses, names_by_place = [], {}
    for resource in site.cib.of_type(*OWNED_BY_ONE):
        value = resource.params[OWNED_BY_ONE[resource.type]]
        if quotable(value.text) == value.text:
            uses.append(Use(value.text, resource.id, value.place, resource.id))
            names_by_place[value.place] = {"ID": resource.id, "NAME": value.name}
    for hit in clashes(uses):
        yield replace(hit, names=names_by_place[hit.place])
