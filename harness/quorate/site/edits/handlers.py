"""Edits of how DRBD fences: its policy, its handlers, and their wrapper."""

import re
from collections.abc import Iterator
from math import ceil

from quorate.site import node_settings, versions
from quorate.site.drbd import broken_handlers, installed_wrappers, replication
from quorate.site.drbd.scripts import HOOKS, SCRIPT, SCRIPTS
from quorate.site.edits.cib import bounded, operation
from quorate.site.edits.drbd import drbd_option, hosts_of
from quorate.site.edits.fix import ByHand, Edit, Edits, Harmful, Price
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd
from quorate.site.site import Site
lazy from quorate.site.drbd.fence_peer import wrapper

SPARE_S = 10
"""A promotion gets that much more time than its handler."""
SCRIPT_WAIT_S = 90
"""The default of the `--timeout` of DRBD's scripts."""
USE_QUORUM = (
    "DRBD's fence-peer handler needs a promotable clone. Where DRBD 9 promotes itself, use its "
    "quorum instead: with three hosts, write `quorum majority;` in `options`, and no `fencing` "
    "in `net`. Or let Pacemaker promote it, as a promotable clone of `ocf:linbit:drbd`."
)
USE_SAME_NAMES = (
    "DRBD's fence-peer handler would not find its peer. First give each node one name in "
    "`uname -n`, in `crm_node --name` and in an `on` section of DRBD. Then check again."
)


def fencing_policy_edits(site: Site, drbd: Drbd) -> Edits:
    """Yield the edits that hold the writes of `drbd` until its lost peer is fenced or banned."""
    _require_clone(site, drbd)
    if site.cibs and not _replicas_of(site, drbd):
        raise ByHand(f"Pacemaker does not promote {drbd.name}")
    if not drbd.handler or SCRIPT.match(drbd.handler.value):
        yield from sound_handlers(site, drbd)
    elif (
        installed_wrappers.is_called(site, drbd)
        or drbd.word("fence-peer") == installed_wrappers.PATH
    ):
        _require_same_names(site, drbd)
    if drbd.word("fencing") == "resource-and-stonith":
        return
    if site.options["stonith-enabled"].off or drbd.protocol == "A":
        raise ByHand("that needs fence devices, and protocol B or C")
    yield Price("After the loss of a node, all writes wait until it is fenced.")
    section = "net" if replication.is_version_9(site, drbd) else "disk"
    yield from drbd_option(site, drbd, section, "fencing", "resource-and-stonith")


def sound_handlers(site: Site, drbd: Drbd) -> Edits:
    """Yield the edits that give `drbd` the wrapper with DRBD 8.4, and its own script with 9."""
    _require_clone(site, drbd)
    _require_same_names(site, drbd)
    _require_version(site, drbd)
    if drbd["outdate-peer"] or () < versions.drbd(site) < (8, 4):
        raise ByHand("it is in the syntax of DRBD 8.3")
    old = new = drbd.handler.value
    if not replication.is_version_9(site, drbd):
        if not installed_wrappers.is_called(site, drbd):
            new = installed_wrappers.PATH
        yield from sound_wrapper(site, drbd, new.split()[0])
    elif drbd.word("fence-peer").endswith("/crm-fence-peer.9.sh"):
        yield from time_to_promote(site, drbd, drbd.handler_wait_s)
    else:
        new = f"{SCRIPTS}/crm-fence-peer.9.sh"
        yield from time_to_promote(site, drbd, SCRIPT_WAIT_S)
    if new != old and not re.fullmatch(rf"({SCRIPT.pattern}|\S*/fence-peer)?", old):
        yield Price("The present fence-peer handler is no longer called, nor are its arguments.")
    yield from drbd_option(site, drbd, "handlers", "fence-peer", new)
    yield from unfencing_hook(site, drbd)


def _require_clone(site: Site, drbd: Drbd) -> None:
    """Raise Harmful if `drbd` becomes primary by auto-promote, without a Pacemaker clone."""
    if _replicas_of(site, drbd):
        return
    is_mounted = any(drbd is used for _, used in storage_dependencies.promoters(site))
    if (
        is_mounted
        or drbd.word("auto-promote") == "yes"
        or (site.cib.whole and replication.is_version_9(site, drbd))
    ):
        raise Harmful(f"Pacemaker does not promote {drbd.name}", USE_QUORUM)


def _require_same_names(site: Site, drbd: Drbd) -> None:
    """Raise Harmful unless `drbd` names its hosts as Pacemaker names the nodes."""
    if replication.other_spellings(site, drbd) or drbd.section["floating"]:
        why = f"the handler needs Pacemaker's names of the nodes in {drbd.name}"
        raise Harmful(why, USE_SAME_NAMES)


def _require_version(site: Site, drbd: Drbd) -> None:
    """Raise ByHand if the files leave in doubt which version of DRBD runs `drbd`."""
    if replication.is_version_in_doubt(site, drbd):
        raise ByHand("the files do not show DRBD's version; `quorate collect` reads it")


def _replicas_of(site: Site, drbd: Drbd) -> list[Resource]:
    """Return Pacemaker's primitives that manage the DRBD resource `drbd`."""
    return [replica for replica, managed in site.managed if managed is drbd]


def unfencing_hook(site: Site, drbd: Drbd) -> Iterator[Edit]:
    """Yield the edits that call the script that lifts the ban of `drbd`, in the right hook only."""
    _require_version(site, drbd)
    if replication.is_version_9(site, drbd) or ".9.sh" in drbd.word("unfence-peer"):
        right_hook, script = "unfence-peer", "crm-unfence-peer.9.sh"
    else:
        right_hook, script = "after-resync-target", "crm-unfence-peer.sh"
    for hook in HOOKS:
        command = drbd[hook].value
        is_known = SCRIPT.fullmatch(command) or command == installed_wrappers.PATH
        if hook == right_hook and script not in command:
            if command and not is_known:
                raise ByHand(f"{hook} of {drbd.name} calls a program of your own")
            yield from drbd_option(site, drbd, "handlers", hook, f"{SCRIPTS}/{script}")
        elif hook != right_hook and is_known:
            yield from drbd_option(site, drbd, "handlers", hook, "")


def sound_wrappers(site: Site) -> Edits:
    """Yield the edits that give a sound wrapper to each host that calls one."""
    for drbd in site.drbds:
        if installed_wrappers.is_called(site, drbd):
            yield from sound_wrapper(site, drbd, drbd.word("fence-peer"))


def sound_wrapper(site: Site, drbd: Drbd, path: str) -> Iterator[Edit]:
    """Yield the edits that give each host of `drbd` a sound wrapper at `path`."""
    if replication.is_version_9(site, drbd):
        raise ByHand("the wrapper is for DRBD 8.4")
    is_called = installed_wrappers.is_called(site, drbd)
    if is_called and installed_wrappers.copies(site, drbd):
        wait_s = ceil(installed_wrappers.promotion_wait_s(site, drbd))
    else:
        fencing_s = ceil(site.options["stonith-timeout"].seconds())
        wait_s = bounded(max(installed_wrappers.TIMEOUT_S, fencing_s + 20))
    command = "quorate fence-peer"
    if wait_s != installed_wrappers.TIMEOUT_S:
        command += f" --timeout {wait_s}"
    for host in hosts_of(site, drbd):
        copy = node_settings.file_on(site, host, path)
        is_new = not (copy or is_called)
        is_faulty = copy and installed_wrappers.faulty_release(copy)
        if is_new or is_faulty or not broken_handlers.can_run(site, path, host):
            old = copy.text if copy else ""
            new = f"{wrapper(wait_s)}\n"
            if old.split() == new.split():
                raise ByHand(f"the text of {path} on {host} is right, but not its mode or its form")
            yield Edit("file", "", path, old, new, (host,), hint=command)
    yield from time_to_promote(site, drbd, wait_s)


def time_to_promote(site: Site, drbd: Drbd, wait_s: int) -> Iterator[Edit]:
    """Yield the edits that let each promotion of `drbd` outlast `wait_s`."""
    for replica in _replicas_of(site, drbd):
        if replica.timeout_s("promote") <= wait_s:
            yield from operation(site, replica, "promote", timeout=f"{bounded(wait_s + SPARE_S)}s")
