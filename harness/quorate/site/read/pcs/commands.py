"""All commands of pcs that change a configuration, by their names."""

import re
from collections.abc import Callable
from functools import partial

from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pcs import cluster, constraints, operations, resources
from quorate.site.read.pcs.arguments import Arguments

Change = Callable[[Draft, Arguments], object]
RESOURCE_CHANGES: dict[str, Change] = {
    "create": resources.create,
    "update": resources.update,
    "remove": resources.delete,
    "meta": partial(resources.set_values, "meta_attributes"),
    "utilization": partial(resources.set_values, "utilization"),
    "op add": operations.op_add,
    "add_operation": operations.op_add,
    "op remove": operations.op_remove,
    "defaults": partial(cluster.set_defaults, "rsc_defaults"),
    "rsc defaults": partial(cluster.set_defaults, "rsc_defaults"),
    "op defaults": partial(cluster.set_defaults, "op_defaults"),
    "defaults set remove": resources.delete,
    "op defaults set remove": resources.delete,
    "group add": resources.add_to_group,
    "group remove": resources.ungroup,
    "ungroup": resources.ungroup,
    "unclone": resources.unclone,
    "bundle create": resources.create_bundle,
    **{kind: partial(resources.clone, kind) for kind in resources.CLONES},
    **{verb: partial(resources.move, verb) for verb in ("ban", "move-with-constraint", "clear")},
    "move": partial(resources.move, "move"),
    **{
        verb: partial(resources.switch, verb)
        for verb in ("enable", "disable", "safe-disable", "manage", "unmanage")
    },
}
OUTSIDE_CIB: dict[str, Change] = {
    "cluster setup": cluster.setup,
    "cluster config update": cluster.update_config,
    "cluster node add": cluster.add_nodes,
    "cluster node remove": cluster.remove_nodes,
    "cluster link add": cluster.add_link,
    "quorum update": cluster.update_quorum,
    "quorum device add": cluster.set_quorum_device,
    "quorum device update": cluster.set_quorum_device,
    "quorum device remove": partial(cluster.remove_section, "quorum device"),
    "quorum device heuristics remove": partial(cluster.remove_section, "quorum device heuristics"),
    "stonith sbd enable": cluster.enable_sbd,
    "stonith sbd disable": cluster.disable_sbd,
}
CHANGES: dict[str, Change] = {
    **{
        f"{noun} {name}": change
        for noun in ("resource", "stonith")
        for name, change in RESOURCE_CHANGES.items()
    },
    **OUTSIDE_CIB,
    "stonith create": resources.create_device,
    "stonith level add": cluster.add_level,
    "stonith level remove": cluster.remove_levels,
    "stonith level clear": cluster.remove_levels,
    "constraint location": constraints.add_location,
    "constraint order": constraints.add_order,
    "constraint colocation add": constraints.add_colocation,
    "constraint ticket add": constraints.add_ticket,
    "constraint rule add": constraints.add_rule_to_location,
    **{
        f"constraint {kind} set": partial(constraints.add_set_constraint, kind)
        for kind in ("order", "colocation", "ticket")
    },
    "constraint remove": resources.delete,
    "constraint location remove": resources.delete,
    "constraint rule remove": resources.delete,
    "constraint order remove": constraints.remove_orders,
    "constraint colocation remove": partial(constraints.remove_pair, "with-rsc"),
    "constraint ticket remove": partial(constraints.remove_pair, "ticket"),
    "property set": cluster.set_property,
    "property unset": cluster.unset_property,
    "node attribute": partial(cluster.set_node_values, "instance_attributes"),
    "node utilization": partial(cluster.set_node_values, "utilization"),
    **{
        f"{noun} {verb}": partial(cluster.set_node_mode, verb)
        for noun in ("node", "cluster")
        for verb in ("standby", "unstandby", "maintenance", "unmaintenance")
    },
    "tag create": cluster.set_tag,
    "tag update": cluster.set_tag,
    "tag remove": resources.delete,
    "alert create": cluster.create_alert,
    "alert remove": resources.delete,
}
"""`delete` is another word for `remove`."""
NO_CHANGE = re.compile(
    r"""(status|host|pcsd|client|acl|qdevice|booth|dr|help|alert\ (recipient|update))\b
    |config\b(?!.*restore) | $
    |(resource|stonith|constraint|property|cluster|quorum|node|tag|alert)
        (\ (location|order|colocation|ticket|level|group|device|sbd|(op\ )?defaults))?
        ($|\ (show|config(?!\ update)|list|status|describe|help|verify|ref)(\ |$))
    |(resource|stonith)\ (cleanup|refresh|restart|debug-\w+|failcount|relocate|relations|standards
        |providers|agents|fence|confirm|history|sbd\ (device|watchdog))(\ |$)
    |(resource|node)\ (utilization|attribute)[^=]*$
    |cluster\ (auth|start|stop|enable|disable|kill|sync|reload|destroy|corosync|report|uidgid
        |pcsd-status|cib-upgrade|authkey|quorum\ unblock)\b
    |quorum\ (unblock|expected-votes)""",
    re.VERBOSE,
)
"""Commands that leave what is checked as it is."""
KEYWORDS = {word for name in CHANGES for word in name.split()}


def find_command(arguments: Arguments) -> tuple[str, Change | None, Arguments]:
    """Return a pcs command's label for messages, the function that applies it, and its arguments.

    The function is None if the command changes nothing.
    """
    if {"help", "h", "simulate"} & {*arguments.flags} or NO_CHANGE.match(" ".join(arguments.words)):
        return "", None, arguments
    words = ["remove" if word == "delete" else word for word in arguments.words[:5]]
    for length in range(len(words), 1, -1):
        if change := CHANGES.get(name := " ".join(words[:length])):
            rest = Arguments(arguments.words[length:], arguments.flags)
            return (
                f"`pcs {name}`",
                _refuse_unknown_flag if arguments.has_unknown_flag else change,
                rest,
            )
    known = [word for word in words[:1] if word in KEYWORDS]
    return f"`{' '.join(['pcs', *known])} …`", _refuse_unknown_command, arguments


def is_known_change(arguments: Arguments) -> bool:
    """Return whether `arguments` begin with the name of a command that changes a configuration."""
    return find_command(arguments)[1] not in (None, _refuse_unknown_command)


def is_in_cib(label: str) -> bool:
    """Return whether the command with `label` changes the CIB, so that a push can undo it."""
    name = label.strip("`").removeprefix("pcs ")
    return name in CHANGES and name not in OUTSIDE_CIB


def _refuse_unknown_command(_: Draft, __: Arguments) -> None:
    """Raise NotUnderstood for a command that is not in `CHANGES`."""
    raise NotUnderstood("is not understood; if pcs takes it, check the output of `pcs cluster cib`")


def _refuse_unknown_flag(_: Draft, __: Arguments) -> None:
    """Raise NotUnderstood for a command with a flag that pcs does not know."""
    raise NotUnderstood("has an option with `--` that pcs does not know")
