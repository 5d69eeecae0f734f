"""Mistakes in SBD, and in how its timers fit those of the other layers. See sbd(8)."""

from itertools import product
from math import ceil

from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.pacemaker import sbd
from quorate.site.rules.rule import Hit, Hits, rule
from quorate.site.site import Site
from quorate.survival.sbd_name import wrong_sbd_name


@rule("error")
def watchdog_needs_third_vote(site: Site) -> Hits:
    """SBD without a disk fences a cluster with two votes.

    It relies on the quorum, and two votes cannot tell which node shall reset itself.

    Add a third node, a shared disk for SBD, or a quorum device: `pcs quorum device add model net
    host=HOST algorithm=ffsplit`, or `crm cluster init qdevice`. Before a device, raise the timeouts
    as in watchdog-before-quorum-device.
    With a third vote, DRBD 8.4 needs the wrapper of isolated-primary-writes: install it first.
    """
    tie = site.corosync.votes == 2 and not site.corosync.quorum["auto_tie_breaker"].number(0)
    if tie and any(own.watchdog and not own.levels for own in fencing.of_each(site).values()):
        yield site.options["stonith-watchdog-timeout"].place, "2 votes"


@rule("error")
def watchdog_outlasts_fencing(site: Site) -> Hits:
    """Pacemaker waits for less time than the watchdog of a lost node.

    The node would count as fenced while it runs. Pacemaker exits when it notices that.

    Wait for twice SBD_WATCHDOG_TIMEOUT: `crm_attribute -n stonith-watchdog-timeout -v SECONDS`.
    """
    for place, seconds in sbd.watchdog_timeouts(site):
        if 0 < sbd.waited_s(site) < seconds:
            text = f"{seconds:g} s, but {site.options['stonith-watchdog-timeout']}"
            yield place, text, _enough(site)


def _enough(site: Site) -> dict[str, str]:
    """Return how long Pacemaker should wait for a watchdog."""
    token_s = site.corosync.token_ms // 1000 if site.corosyncs else 0
    return {"SECONDS": str(2 * max(sbd.watchdog_s(site), token_s))}


@rule("error")
def watchdog_missing(site: Site) -> Hits:
    """Pacemaker relies on a watchdog that nothing sets off.

    A node that hangs or is cut off counts as fenced while it runs. If SBD does not run at all,
    Pacemaker exits.

    Write `SBD_WATCHDOG_DEV=/dev/watchdog` and `SBD_PACEMAKER=yes` in /etc/default/sbd, type
    `systemctl enable sbd`, and restart the cluster, which stops its resources.
    """
    option, found = site.options["stonith-watchdog-timeout"], site.options["have-watchdog"]
    if not (option.seconds() and fencing.is_on(site)):
        return
    if found.off and not option.text.startswith("-"):
        yield option.place, f"{option}, but {found}"
    for one in sbd.settings(site):
        if (device := one["SBD_WATCHDOG_DEV"]).is_("/dev/null"):
            yield device.place, str(device)
        if (watches := one["SBD_PACEMAKER"]).off:
            yield watches.place, str(watches)


@rule("error", explains=["fencing"])
def sbd_name_wrong(site: Site) -> Hits:
    """SBD on a node answers to another name, as after /etc/default/sbd was copied from a peer.

    The node ignores its own fencing, and resets itself when that other node is fenced.

    Write `SBD_OPTS="-n NAME"` in /etc/default/sbd on NODE, and keep its other options. Then put
    NODE into standby, and restart its Corosync, with which SBD starts.
    """
    is_used = sbd.is_used(site) or site.options["have-watchdog"].on
    for node in site.nodes if is_used else ():
        of_disk = (one for one in fencing.devices(site) if "sbd" in one.type)
        plugs = [name for one in of_disk if (name := fence_device.plug(one, node))]
        filed, running = sbd.options_on(site, node), sbd.running_options(site, node)
        names = {"NAME": (plugs or [node])[0], "NODE": node}
        if wrong := wrong_sbd_name(node, filed.text, plugs):
            yield filed.place, wrong, names
        elif wrong := wrong_sbd_name(node, running.text, plugs):
            yield running.place, f"{wrong}, which it had at its start", names


@rule("warning")
def watchdog_margin_short(site: Site) -> Hits:
    """Pacemaker waits for a watchdog with little to spare.

    A node that is cut off must first miss the token, and then its watchdog must run out. If it
    notices later than the others, it counts as fenced while it runs.

    Wait for twice SBD_WATCHDOG_TIMEOUT, and longer than the token:
    `crm_attribute -n stonith-watchdog-timeout -v SECONDS`.
    """
    option, waited_s = site.options["stonith-watchdog-timeout"], sbd.waited_s(site)
    for _, seconds in sbd.watchdog_timeouts(site):
        if seconds <= waited_s < 1.5 * seconds:
            yield option.place, f"{option}, with a watchdog of {seconds:g} s", _enough(site)
    if site.corosyncs and 0 < 1000 * waited_s <= site.corosync.token_ms:
        yield option.place, f"{option}, with a token of {site.corosync.token_ms} ms", _enough(site)


@rule("error")
def watchdog_before_quorum_device(site: Site) -> Hits:
    """The watchdog runs out before the quorum device must have voted.

    After a loss, the quorum is undecided for up to `sync_timeout`, by default 30 s. Both sides may
    run resources meanwhile, or SBD distrusts the quorum and resets the survivor.

    First type `crm_attribute -n stonith-watchdog-timeout -v 70` (twice the new timeout): Pacemaker
    exits if it is below SBD's. Keep stonith-timeout above it. Then write `SBD_WATCHDOG_TIMEOUT=35`
    (5 s above sync_timeout) in /etc/default/sbd, and restart the cluster, which stops its
    resources.
    """
    sync_s = site.corosync.device["sync_timeout"].number(30_000) / 1000
    at_most = site.options["stonith-watchdog-timeout"].place, sbd.waited_s(site)
    if site.corosync.device and fencing.by_watchdog(site):
        for place, seconds in sbd.watchdog_timeouts(site) or [at_most]:
            if 0 < seconds <= sync_s:
                yield place, f"{seconds:g} s, with a sync_timeout of {sync_s:g} s"


@rule("error", explains=["fencing"])
def sbd_outlasts_fencing(site: Site) -> Hits:
    """SBD needs as long as a fencing may take, or longer.

    With a disk it waits for `msgwait`, usually twice the watchdog's timeout. The fencing can time
    out before that, again and again.

    Allow a fifth more than SBD waits: `crm_attribute -n stonith-timeout -v SECONDS`.
    `sbd -d DISK dump` shows msgwait.
    """
    option = site.options["stonith-timeout"]
    if fencing.by_watchdog(site) and option and sbd.waited_s(site) >= option.seconds():
        text = f"{option}, and the watchdog gets {sbd.waited_s(site):g} s"
        yield option.place, text, {"SECONDS": str(ceil(1.2 * sbd.waited_s(site))), "DISK": None}
    waits = [(value.place, float(value.number)) for value in sbd.on_disks(site, "msgwait")]
    guessed = [(place, 2 * seconds) for place, seconds in sbd.watchdog_timeouts(site)]
    for one, (place, wait_s) in product(fencing.devices(site), waits or guessed):
        if "sbd" in one.type and wait_s >= (limit_s := fencing.timeout_s(site, one)):
            names = {"SECONDS": str(ceil(1.2 * wait_s)), "DISK": None if waits else ""}
            text = f"{one.id} waits {wait_s:g} s (timeout {limit_s:g} s)"
            yield Hit(
                place, text, names, unless="" if waits else "unless the disk has another msgwait"
            )
