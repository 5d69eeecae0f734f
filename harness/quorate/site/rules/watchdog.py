"""Mistakes in SBD, and in how its timers fit those of the other layers. See sbd(8)."""

from dataclasses import replace
from functools import partial
from itertools import product
from math import ceil

from quorate.site.edits.cib import bounded, cluster_option, fencing_timeout
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.edits.node_files import sbd_variable
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.pacemaker import sbd
from quorate.site.read.source import Place
from quorate.site.rules.fence_defects import MORE_TIME
from quorate.site.rules.hit import Hit, Hits, Subject, file_subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site
from quorate.survival.sbd_name import wrong_sbd_name

WAIT_FOR_WATCHDOG = FixLabel(
    "Wait for twice the watchdog's timeout before a lost node counts as fenced"
)
SBD_NAME = FixLabel(
    "Let SBD answer to its node's name", "The cluster restarts on that node, so its VMs move."
)
LONGER_WATCHDOG = FixLabel(
    "Let the watchdog outlast the vote of the quorum device",
    "Each failover takes over a minute. The cluster restarts on one node after the other.",
)


@rule("error")
def watchdog_needs_third_vote(site: Site) -> Hits:
    """SBD without a disk fences a cluster with two votes.

    It relies on the quorum, and two votes cannot tell which node shall reset itself.

    Add a third node, a shared disk for SBD, or a quorum device. With a third vote, DRBD 8.4 needs
    the wrapper of isolated-primary-writes: install it first. Before you add a quorum device, raise
    the timeouts as in watchdog-before-quorum-device. With pcs, type `pcs quorum device add model
    net host=HOST algorithm=ffsplit`. With crmsh, type `crm cluster init qdevice`.
    """
    can_tie = site.corosync.votes == 2 and not site.corosync.quorum["auto_tie_breaker"].number(0)
    fencings = fencing.of_each(site).values()
    if can_tie and any(way.watchdog and not way.levels for way in fencings):
        yield Hit(site.options["stonith-watchdog-timeout"].place, "2 votes")


@rule("error", fix=WAIT_FOR_WATCHDOG)
def watchdog_outlasts_fencing(site: Site) -> Hits:
    """Pacemaker waits for less time than the watchdog of a lost node.

    The node would count as fenced while it runs. Pacemaker exits when it notices that.

    Wait for twice SBD_WATCHDOG_TIMEOUT: `crm_attribute -n stonith-watchdog-timeout -v SECONDS`.
    """
    for place, seconds in sbd.watchdog_timeouts(site):
        if 0 < sbd.waited_s(site) < seconds:
            text = f"{seconds:g} s, but {site.options['stonith-watchdog-timeout']}"
            yield _short_wait_hit(site, place, text, "watchdog")


def _short_wait_hit(site: Site, place: Place, text: str, timer: str) -> Hit:
    """Return the hit that Pacemaker's wait for the watchdog is too short for `timer`."""
    token_s = site.corosync.token_ms // 1000 if site.corosyncs else 0
    enough_s = 2 * max(sbd.watchdog_s(site), token_s)
    return Hit(
        place,
        text,
        file_subject(site, place, timer),
        value=enough_s - sbd.waited_s(site),
        names={"SECONDS": str(enough_s)},
        edits=partial(_watchdog_wait, site, enough_s),
    )


def _watchdog_wait(site: Site, wait_s: int) -> Edits:
    """Yield the edits that set stonith-watchdog-timeout to `wait_s`, below stonith-timeout.

    If need be, stonith-timeout is raised.
    """
    if site.options["stonith-timeout"].seconds(60) <= wait_s:
        yield from cluster_option(site, "stonith-timeout", wait_s + wait_s // 5)
    yield from cluster_option(site, "stonith-watchdog-timeout", bounded(wait_s))


@rule("error")
def watchdog_missing(site: Site) -> Hits:
    """Pacemaker relies on a watchdog that nothing triggers.

    A node that hangs or is cut off counts as fenced while it runs. If SBD does not run at all,
    Pacemaker exits.

    Write `SBD_WATCHDOG_DEV=/dev/watchdog` and `SBD_PACEMAKER=yes` in /etc/default/sbd, type
    `systemctl enable sbd`, and restart the cluster, which stops its resources.
    """
    option = site.options["stonith-watchdog-timeout"]
    if not (option.seconds() and fencing.is_on(site)):
        return
    detected = site.options["have-watchdog"]
    if detected.off and not option.text.startswith("-"):
        yield Hit(option.place, f"{option}, but {detected}", Subject(part="have-watchdog"))
    for settings in sbd.settings(site):
        device, watches_pacemaker = settings["SBD_WATCHDOG_DEV"], settings["SBD_PACEMAKER"]
        if device.is_("/dev/null"):
            yield Hit(device.place, str(device), file_subject(site, device.place, device.name))
        if watches_pacemaker.off:
            yield Hit(
                watches_pacemaker.place,
                str(watches_pacemaker),
                file_subject(site, watches_pacemaker.place, watches_pacemaker.name),
            )


@rule("error", explains=["fencing"], fix=SBD_NAME)
def sbd_name_wrong(site: Site) -> Hits:
    """SBD on a node answers to another name, as after /etc/default/sbd was copied from a peer.

    The node ignores its own fencing, and resets itself when that other node is fenced.

    Write `SBD_OPTS="-n NAME"` in /etc/default/sbd on NODE, and keep its other options. Then put
    NODE into standby, and restart its Corosync, with which SBD starts.
    """
    if not (sbd.is_used(site) or site.options["have-watchdog"].on):
        return
    disk_devices = [device for device in fencing.devices(site) if "sbd" in device.type]
    for node in site.nodes:
        plugs = [plug for device in disk_devices if (plug := fence_device.plug(device, node))]
        right_name = plugs[0] if plugs else node
        names = {"NAME": right_name, "NODE": node}
        in_file, running = sbd.options_on(site, node), sbd.running_options(site, node)
        if wrong := wrong_sbd_name(node, in_file.text, plugs):
            edits = partial(_right_sbd_name, site, node, right_name)
            yield Hit(
                in_file.place, wrong, Subject(node=node), state="file", names=names, edits=edits
            )
        elif wrong := wrong_sbd_name(node, running.text, plugs):
            text = f"{wrong}, which it had at its start"
            yield Hit(running.place, text, Subject(node=node), state="running", names=names)


def _right_sbd_name(site: Site, node: str, name: str) -> Edits:
    """Yield the edit that puts `name` after `-n` in SBD_OPTS on `node`."""
    options = sbd.options_on(site, node)
    words = options.text.split()
    if "-n" not in words[:-1]:
        raise ByHand
    words[words.index("-n") + 1] = name
    yield replace(sbd_variable(site, options, " ".join(words)), nodes=(node,))


@rule("warning", fix=WAIT_FOR_WATCHDOG)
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
            text = f"{option}, with a watchdog of {seconds:g} s"
            yield _short_wait_hit(site, option.place, text, "watchdog")
    if site.corosyncs and 0 < 1000 * waited_s <= site.corosync.token_ms:
        text = f"{option}, with a token of {site.corosync.token_ms} ms"
        yield _short_wait_hit(site, option.place, text, "token")


@rule("error", fix=LONGER_WATCHDOG)
def watchdog_before_quorum_device(site: Site) -> Hits:
    """The watchdog runs out before the quorum device must have voted.

    After a loss, the quorum is undecided for up to `sync_timeout`, by default 30 s. Both sides may
    run resources meanwhile, or SBD distrusts the quorum and resets the survivor.

    First type `crm_attribute -n stonith-watchdog-timeout -v 70`. That is twice the new timeout, and
    Pacemaker exits if it is below SBD's. Keep stonith-timeout above it. Then write
    `SBD_WATCHDOG_TIMEOUT=35` (5 s above sync_timeout) in /etc/default/sbd, and restart the cluster,
    which stops its resources.
    """
    if not (site.corosync.device and fencing.by_watchdog(site)):
        return
    sync_s = site.corosync.device["sync_timeout"].number(30_000) / 1000
    at_most = site.options["stonith-watchdog-timeout"].place, sbd.waited_s(site)
    for place, seconds in sbd.watchdog_timeouts(site) or [at_most]:
        if 0 < seconds <= sync_s:
            text = f"{seconds:g} s, with a sync_timeout of {sync_s:g} s"
            edits = partial(_longer_watchdog, site, int(sync_s) + 5)
            yield Hit(place, text, file_subject(site, place), value=sync_s - seconds, edits=edits)


def _longer_watchdog(site: Site, watchdog_s: int) -> Edits:
    """Yield the edits that set SBD's watchdog to `watchdog_s`, and Pacemaker's wait to double."""
    if sbd.on_disks(site, "watchdog") or not sbd.settings(site):
        raise ByHand("the timeout is on SBD's disk, or /etc/default/sbd was not given")
    yield from _watchdog_wait(site, 2 * watchdog_s)
    for settings in sbd.settings(site):
        yield sbd_variable(site, settings["SBD_WATCHDOG_TIMEOUT"], str(watchdog_s))


@rule("error", explains=["fencing"], fix=MORE_TIME)
def sbd_outlasts_fencing(site: Site) -> Hits:
    """SBD needs as long as a fencing may take, or longer.

    With a disk it waits for `msgwait`, usually twice the watchdog's timeout. The fencing can time
    out before that, again and again.

    Allow a fifth more than SBD waits: `crm_attribute -n stonith-timeout -v SECONDS`.
    `sbd -d DISK dump` shows msgwait.
    """
    option, waited_s = site.options["stonith-timeout"], sbd.waited_s(site)
    if fencing.by_watchdog(site) and option and waited_s >= option.seconds():
        enough_s = ceil(1.2 * waited_s)
        yield Hit(
            option.place,
            f"{option}, and the watchdog gets {waited_s:g} s",
            Subject(part="watchdog"),
            names={"SECONDS": str(enough_s), "DISK": None},
            edits=partial(fencing_timeout, site, enough_s),
        )
    on_disks = [(value.place, float(value.number)) for value in sbd.on_disks(site, "msgwait")]
    guessed = [(place, 2 * seconds) for place, seconds in sbd.watchdog_timeouts(site)]
    for device, (place, wait_s) in product(fencing.devices(site), on_disks or guessed):
        if "sbd" in device.type and wait_s >= (limit_s := fencing.timeout_s(site, device)):
            enough_s = ceil(1.2 * wait_s)
            yield Hit(
                place,
                f"{device.id} waits {wait_s:g} s (timeout {limit_s:g} s)",
                Subject(device.id),
                names={"SECONDS": str(enough_s), "DISK": None if on_disks else ""},
                unless="" if on_disks else "unless the disk has another msgwait",
                edits=partial(fencing_timeout, site, enough_s),
            )
