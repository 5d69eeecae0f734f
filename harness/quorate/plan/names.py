"""Checks of the names and numbers in a plan: each is valid in the stack, and used once."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from itertools import product

from quorate.plan.mistakes import cut
from quorate.plan.plan import Plan

NAMES = {
    "nodes": (
        r"(?=.{1,63}$)(?=.*[A-Za-z])[A-Za-z0-9](?:[-.]?[A-Za-z0-9])*",
        "single dashes or dots, 63",
    ),
    "guests": (r"(?=.{1,31}$)[A-Za-z](?:-?[A-Za-z0-9_])*", "_ and single dashes, 31"),
    "volumes": (r"(?=.{1,63}$)[A-Za-z0-9_](?:[-.]?[A-Za-z0-9_])*", "_, single dashes or dots, 63"),
}
"""Valid names. Each serves as a file name and a word of a command; a node's as its host name."""
DRBD_WORDS = """
    address after ask bwlimit compression connection device disk fencing floating handlers host
    hosts include inside ipv4 ipv6 memlimit minor net no on outside path plugin port protocol proxy
    rate resource sdp size skip ssocks startup syncer timeout via volume yes
"""
"""Words of DRBD's configuration. Without quotes none can name a resource (drbdadm 8.4, 9.22)."""
RESERVED = frozenset(
    (
        *DRBD_WORDS.split(),
        *("localhost", "gateway", "broadcasthost"),  # /etc/hosts
        *("all", "common", "global", "options"),  # keywords of drbdadm and Pacemaker
        *("snapshot", "pvmove"),  # lvm(8)
        *("ping", "defaults", "fence", "drbd", "cib"),  # prefixes of ids in the CIB
    )
)
RESERVED_PREFIXES = ("drbd-", "fence-", "ping-", "cib-", "defaults-", "snapshot", "pvmove")
RESERVED_SUFFIXES = (
    *("-clone", "-settings", "-meta", "-prefers", "-on-primary", "-after-promote"),
    *("-on-arbitrator", "-start", "-stop", "-monitor", "-elsewhere", "-needs-lan"),
    "-utilization",
)
"""Suffixes that form ids in Pacemaker's configuration from a guest's or a node's name."""
HIGHEST_NODE_ID = 2**16 - 1
"""With knet, Corosync does not start with a higher one."""
LVM_WORDS = re.compile(
    r"^(snapshot|pvmove)"
    r"|_([ct](data|meta)|w?corig|vorigin|[mr]image|[ir]meta|mlog|pmspare|vdata)"
    r"|_(cpool|cvol|iorig|extorigin)"
)
"""No logical volume may have one in its name (lvm(8))."""


def check_names(plan: Plan) -> Iterator[str]:
    """Yield each name or number of a node, guest or volume that is invalid or used twice."""
    volumes = [name for name in plan.volumes if name not in plan.guests]
    kinds = {"nodes": [*plan.nodes], "guests": [*plan.guests], "volumes": volumes}
    malformed = [
        f"{kind}.{cut(name)}: {problem}"
        for kind, names in kinds.items()
        for name in names
        if (problem := _name_problem(plan, kind, name))
    ]
    if malformed:
        yield from malformed
    elif clashes := [*_clashing_names(plan), *_used_twice(plan)]:
        yield from clashes
    else:
        yield from _refused_by_stack(plan)


def _refused_by_stack(plan: Plan) -> Iterator[str]:
    """Yield each node id or name in `plan` that knet, LVM or Pacemaker would refuse."""
    if "membership" in plan.stack:
        for node in plan.members:
            if node.id > HIGHEST_NODE_ID:
                yield f"nodes.{node}.id: too high for knet; write {HIGHEST_NODE_ID} or less"
    if "lvm" in plan.stack:
        for name in plan.volumes:
            if word := LVM_WORDS.search(name):
                yield f"volumes.{name}: LVM refuses a name with {word[0]}; write another one"
    if "resources" in plan.stack and not plan.twin:
        yield from _refused_ids(plan)


def _refused_ids(plan: Plan) -> Iterator[str]:
    """Yield each resource id in `plan` that begins with a digit, or that the CIB has already.

    The template of the CIB has ids of its own, and derives more from each resource's.
    """
    stated = _resource_ids(plan)
    taken = {"ping", *plan.nodes}
    if plan.fencing.watchdog_s:
        taken.add("fence-sbd")
    if not plan.fencing.devices:
        taken.update(f"fence-{node}" for node in plan.nodes)
    taken |= {stem + suffix for stem in (*taken, *stated.values()) for suffix in RESERVED_SUFFIXES}
    for key, name in stated.items():
        if name[:1].isdigit():
            yield f"{key}: Pacemaker refuses an id that begins with a digit; write another one"
        elif name in taken:
            yield f"{key}: the CIB has the id {name} already; write another one"


def _used_twice(plan: Plan) -> Iterator[str]:
    """Yield each id, domain, minor number or port in `plan` that is empty or used twice."""
    for values in _values_that_must_differ(plan):
        first_key_of: dict[object, str] = {}
        for key, value in values.items():
            if not value:
                yield f"{key}: found {value!r}; write another one, or leave the key out"
            elif first_key_of.setdefault(value, key) != key:
                yield f"{key}: the same as {first_key_of[value]}; write another one"


def _values_that_must_differ(plan: Plan) -> Iterator[Mapping[str, object]]:
    """Yield the sets of values, by their keys, in which no two may be equal."""
    guests = plan.guests.values()
    volumes = plan.volumes.values() if plan.storage == "drbd" else ()
    yield {f"nodes.{node}.id": node.id for node in plan.nodes.values()}
    yield {f"nodes.{name}": name.lower() for name in plan.nodes}
    yield {f"guests.{guest}.domain": guest.domain for guest in guests if guest.kind == "vm"}
    yield {f"volumes.{volume}.minor": str(volume.minor) for volume in volumes}
    yield {f"volumes.{volume}.port": volume.port for volume in volumes}
    yield _resource_ids(plan)


def _resource_ids(plan: Plan) -> dict[str, str]:
    """Return the Pacemaker id of each fence device, volume and guest, by its key in `plan`."""
    guests = plan.guests.values()
    volumes = plan.volumes.values() if plan.storage == "drbd" else ()
    return {
        **{f"fencing.devices.{name}": name for name in plan.fencing.devices},
        **{f"volumes.{volume}.resource": volume.resource for volume in volumes},
        **{f"guests.{guest}.resource": guest.resource for guest in guests},
    }


def _clashing_names(plan: Plan) -> Iterator[str]:
    """Yield each name that a node, a guest or a guest's console shares with another one."""
    for name in plan.nodes.keys() & plan.guests.keys():
        yield f"guests.{name}: a node has this name; write another one"
    consoles = Counter(f"{node}-{guest}" for node, guest in product(plan.nodes, plan.guests))
    for name, uses in consoles.items():
        if uses > 1:
            yield f"nodes, guests: two guests' consoles are called {name}; write another name"
    for node, guest in product(plan.nodes, plan.guests):
        if f"{node}-{guest}" in plan.nodes:
            yield f"nodes.{node}-{guest}: the console of {guest} on {node} has this name too"


def _name_problem(plan: Plan, kind: str, name: str) -> str | None:
    """Return why `name` cannot name one of the plan's `kind`, such as "nodes"; or None."""
    pattern, allowed = NAMES[kind]
    if not re.fullmatch(pattern, name):
        return f"write a name of letters, digits, {allowed} characters at most"
    makes_ids = "resources" in plan.stack and not plan.twin
    if makes_ids and kind == "nodes" and name[0].isdigit():
        return "Pacemaker refuses an id that begins with a digit; write another name"
    in_ids = name.startswith(RESERVED_PREFIXES) or name.endswith(RESERVED_SUFFIXES)
    if makes_ids and (name in RESERVED or in_ids):
        return "this name has a meaning in the stack; write another one"
    return None
