"""Fixes of how DRBD fences: its policy, its handlers, and their wrapper."""

import re
from collections.abc import Iterator
from math import ceil

from quorate.site import node_settings
from quorate.site.drbd import broken_handlers, installed_wrappers, replication
from quorate.site.fixes.fix import ByHand, Edit, Edits, Price, recipe
from quorate.site.fixes.settings import drbd_option, drbds_of, hosts_of, name, operation
from quorate.site.read.drbd import Drbd
from quorate.site.rules.hit import Hit
from quorate.site.site import Site
lazy from quorate.site.drbd.fence_peer import wrapper

SCRIPTS = "/usr/lib/drbd"
SCRIPT = re.compile(r"\S*/crm-(un)?fence-peer(\.9)?\.sh")
HOOKS = ("unfence-peer", "after-resync-target", "before-resync-target", "before-resync-source")
SPARE_S = 10
"""A promotion gets that much more time than its handler."""


@recipe("drbd-does-not-fence", "two-primaries-go-on", "isolated-primary-writes")
def hold_writes(site: Site, hit: Hit) -> Edits:
    """Hold the writes of a primary that has lost its peer, until that is fenced or banned."""
    for drbd in drbds_of(site, hit):
        if site.cibs and not any(own is drbd for _, own in site.managed):
            raise ByHand(f"Pacemaker does not promote {drbd.name}")
        if not drbd.handler or SCRIPT.match(drbd.handler.value):
            yield from _handlers(site, drbd)
        if drbd.word("fencing") != "resource-and-stonith":
            if site.options["stonith-enabled"].off or drbd.protocol == "A":
                raise ByHand("that needs fence devices, and protocol B or C")
            yield Price("After the loss of a node, all writes wait until it is fenced.")
            section = "net" if replication.is_version_9(site, drbd) else "disk"
            yield from drbd_option(site, drbd, section, "fencing", "resource-and-stonith")


@recipe(
    "fence-handler-missing",
    "handlers-swapped",
    "handler-for-drbd-8",
    "handler-for-drbd-9",
    "handler-misreads-cib",
    "handler-outlasts-promotion",
)
def right_handlers(site: Site, hit: Hit) -> Edits:
    """Give DRBD a sound fence-peer handler, and the promotion enough time for it."""
    if hit.names.get("PROGRAM"):
        yield from new_wrapper.make(site, hit)
        return
    for drbd in drbds_of(site, hit):
        if hit.text == "fence-peer" and replication.is_version_9(site, drbd):
            raise ByHand("DRBD 9 needs newer drbd-utils")
        yield from _handlers(site, drbd)


@recipe("unfence-handler-missing", "unfence-on-wrong-hook")
def unfence(site: Site, hit: Hit) -> Edits:
    """Lift DRBD's ban when the replicas are in sync again."""
    for drbd in drbds_of(site, hit):
        yield from _unfencing(site, drbd)


@recipe("handler-ends-before-fencing")
def longer_wait(site: Site, hit: Hit) -> Edits:
    """Let the fence-peer handler wait until the peer is fenced."""
    for drbd in drbds_of(site, hit):
        rest = re.sub(r" (-t|--timeout)[ =]\d+\b", "", drbd.handler.value)
        command = re.sub(r"(?<=\.sh)", f" --timeout {name(hit, 'SECONDS')}", rest, count=1)
        yield from drbd_option(site, drbd, "handlers", drbd.handler.name, command)
        yield from _time_to_promote(site, drbd, int(name(hit, "SECONDS")))


@recipe("wrapper-outdated")
def new_wrapper(site: Site, _: Hit) -> Edits:
    """Install this release's fence-peer wrapper."""
    for drbd in (one for one in site.drbds if installed_wrappers.is_called(site, one)):
        yield from _wrapper(site, drbd, drbd.word("fence-peer"))


def _handlers(site: Site, drbd: Drbd) -> Edits:
    """DRBD 8.4 gets the wrapper, and DRBD 9 its own script."""
    command, is_9 = drbd.handler.value, replication.is_version_9(site, drbd)
    if drbd["outdate-peer"]:
        raise ByHand("it is in the syntax of DRBD 8.3")
    if replication.is_version_in_doubt(site, drbd):
        raise ByHand("the files do not show DRBD's version; `quorate collect` reads it")
    if replication.other_spellings(site, drbd) or drbd.section["floating"]:
        raise ByHand(f"the handler needs Pacemaker's names of the nodes in {drbd.name}")
    if is_9:
        is_right = drbd.word("fence-peer").endswith("/crm-fence-peer.9.sh")
        new = command if is_right else f"{SCRIPTS}/crm-fence-peer.9.sh"
        yield from _time_to_promote(site, drbd, drbd.handler_wait_s if is_right else 90)
    else:
        new = command if installed_wrappers.is_called(site, drbd) else installed_wrappers.PATH
        yield from _wrapper(site, drbd, new.split()[0])
    if new != command and not re.fullmatch(rf"({SCRIPT.pattern}|\S*/fence-peer)?", command):
        yield Price("The present fence-peer handler is no longer called, nor are its arguments.")
    yield from drbd_option(site, drbd, "handlers", "fence-peer", new)
    yield from _unfencing(site, drbd)


def _unfencing(site: Site, drbd: Drbd) -> Iterator[Edit]:
    if replication.is_version_in_doubt(site, drbd):
        raise ByHand("the files do not show DRBD's version; `quorate collect` reads it")
    is_9 = replication.is_version_9(site, drbd) or ".9.sh" in drbd.word("unfence-peer")
    right = "unfence-peer" if is_9 else "after-resync-target"
    script = f"crm-unfence-peer{'.9' * is_9}.sh"
    for hook in HOOKS:
        command = drbd[hook].value
        is_ours = SCRIPT.fullmatch(command) or command == installed_wrappers.PATH
        if hook == right and script not in command:
            if command and not is_ours:
                raise ByHand(f"{hook} of {drbd.name} calls a program of your own")
            yield from drbd_option(site, drbd, "handlers", hook, f"{SCRIPTS}/{script}")
        elif hook != right and is_ours:
            yield from drbd_option(site, drbd, "handlers", hook, "")


def _wrapper(site: Site, drbd: Drbd, path: str) -> Iterator[Edit]:
    """Yield the edits that give each host a sound wrapper. A promotion must outlast its wait."""
    wait_s = max(installed_wrappers.TIMEOUT_S, ceil(site.options["stonith-timeout"].seconds()) + 20)
    if installed_wrappers.is_called(site, drbd) and installed_wrappers.copies(site, drbd):
        wait_s = ceil(installed_wrappers.promotion_wait_s(site, drbd))
    command = "quorate fence-peer" + f" --timeout {wait_s}" * (
        wait_s != installed_wrappers.TIMEOUT_S
    )
    for host in hosts_of(site, drbd):
        copy = node_settings.file_on(site, host, path)
        is_new = not (copy or installed_wrappers.is_called(site, drbd))
        is_faulty = copy and installed_wrappers.faulty_release(copy)
        if is_new or is_faulty or not broken_handlers.can_run(site, path, host):
            old, new = copy.text if copy else "", f"{wrapper(wait_s)}\n"
            if old.split() == new.split():
                raise ByHand(f"the text of {path} on {host} is right, but not its mode or its form")
            yield Edit("file", "", path, old, new, (host,), hint=command)
    yield from _time_to_promote(site, drbd, wait_s)


def _time_to_promote(site: Site, drbd: Drbd, wait_s: int) -> Iterator[Edit]:
    for replica in (one for one, own in site.managed if own is drbd):
        if replica.timeout_s("promote") <= wait_s:
            yield from operation(site, replica.id, "promote", timeout=f"{wait_s + SPARE_S}s")
