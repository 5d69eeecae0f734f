"""Fixes of SBD, the quorum and Corosync."""

from dataclasses import replace

from quorate.site.fixes.fix import ByHand, Edit, Edits, recipe
from quorate.site.fixes.settings import corosync_key, name, option
from quorate.site.pacemaker import sbd
from quorate.site.read.cib import Value
from quorate.site.rules.hit import Hit
from quorate.site.site import Site


@recipe("watchdog-outlasts-fencing", "watchdog-margin-short")
def wait_for_watchdog(site: Site, hit: Hit) -> Edits:
    """Wait for twice the watchdog's timeout before a lost node counts as fenced."""
    return _watchdog_wait(site, int(name(hit, "SECONDS")))


def _watchdog_wait(site: Site, wait_s: int) -> Edits:
    if site.options["stonith-timeout"].seconds(60) <= wait_s:
        yield from option(site, "stonith-timeout", wait_s + wait_s // 5)
    yield from option(site, "stonith-watchdog-timeout", wait_s)


@recipe("watchdog-before-quorum-device")
def longer_watchdog(site: Site, _: Hit) -> Edits:
    """Let the watchdog outlast the vote of the quorum device.

    Each failover takes over a minute. The cluster restarts on one node after the other.
    """
    if sbd.on_disks(site, "watchdog") or not sbd.settings(site):
        raise ByHand("the timeout is on SBD's disk, or /etc/default/sbd was not given")
    watchdog_s = site.corosync.device["sync_timeout"].number(30_000) // 1000 + 5
    yield from _watchdog_wait(site, 2 * watchdog_s)
    for own in sbd.settings(site):
        yield _of_sbd(site, own["SBD_WATCHDOG_TIMEOUT"], str(watchdog_s))


@recipe("sbd-name-wrong")
def sbd_name(site: Site, hit: Hit) -> Edits:
    """Let SBD answer to its node's name.

    The cluster restarts on that node, so its VMs move.
    """
    options = sbd.options_on(site, name(hit, "NODE"))
    words = options.text.split()
    if "-n" not in words[:-1] or "at its start" in hit.text:
        raise ByHand
    words[words.index("-n") + 1] = name(hit, "NAME")
    yield replace(_of_sbd(site, options, " ".join(words)), nodes=(name(hit, "NODE"),))


def _of_sbd(site: Site, old: Value, new: str) -> Edit:
    path = f"/etc/{'sysconfig' if 'sysconfig/' in old.place.file else 'default'}/sbd"
    nodes = [*filter(None, [site.owner_of(old.place.file)])] or site.nodes
    return Edit("variable", path, old.name, old.text, new, (*nodes,))


@recipe("quorum-ignored", "quorum-freezes")
def stop_without_quorum(site: Site, _: Hit) -> Edits:
    """Stop the resources of a node without quorum.

    If the cluster has no quorum when you do this, all resources stop.
    """
    return option(site, "no-quorum-policy", "stop")


@recipe("two-nodes-do-not-wait")
def wait_for_peer(site: Site, hit: Hit) -> Edits:
    """Let a node that boots wait for its peer.

    After a blackout, one node alone starts nothing until you confirm that the other is off.
    """
    if "wait_for_all" in hit.text:
        raise ByHand("Corosync reads wait_for_all only when it starts on all nodes")
    return option(site, "no-quorum-policy", "stop")


@recipe("expected-votes-wrong")
def count_votes(site: Site, _: Hit) -> Edits:
    """Expect as many votes as there are.

    If a node is away when you do this, the others may lose their quorum.
    """
    count = "" if site.corosync.nodes else len(site.nodes)  # Corosync needs it, or a nodelist
    yield corosync_key(site, "quorum", "expected_votes", count)


@recipe("token-short")
def longer_token(site: Site, _: Hit) -> Edits:
    """Keep a node that pauses for up to 3 s.

    A lost node is noticed after 6.6 s.
    """
    if site.corosync.totem["consensus"]:
        yield corosync_key(site, "totem", "consensus", "")
    yield corosync_key(site, "totem", "token", 3000)


@recipe("consensus-short")
def usual_consensus(site: Site, _: Hit) -> Edits:
    """Let Corosync calculate `consensus` from the token."""
    yield corosync_key(site, "totem", "consensus", "")
