"""Timers of one layer that do not fit those of another. Those of SBD are in `watchdog.py`."""

import re
from functools import partial
from math import ceil

from quorate.site.drbd import installed_wrappers, replication
from quorate.site.edits.cib import bounded, operation
from quorate.site.edits.drbd import drbd_option
from quorate.site.edits.fix import Edits, FixLabel, Harmful
from quorate.site.edits.handlers import sound_handlers, time_to_promote
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.pacemaker import sbd
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd
from quorate.site.rules import proofs
from quorate.site.rules.drbd_hits import option_hit
from quorate.site.rules.handlers import SOUND_HANDLER
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

DEFAULT_TIMEOUTS = frozendict({"ping-timeout": "5", "timeout": "60", "connect-int": "10"})
TIMEOUTS_IN_ORDER = FixLabel(
    "Put DRBD's timeouts back to their defaults",
    "A link that needed longer timeouts is dropped sooner.",
)
SHORT_PING_INT = FixLabel(
    "Let DRBD notice a lost peer before Corosync does",
    "A link that is silent for about 2 s is dropped, and DRBD fences. DRBD's manual wants "
    "`ping-int` above `timeout`.",
)
LONGER_HANDLER = FixLabel("Let the fence-peer handler wait until the peer is fenced")
LONGER_PROMOTION = FixLabel("Let a promotion wait until DRBD has missed the lost primary")
OUTLAST_AGENT = FixLabel("Give the operation more time than its agent waits")


@rule("warning", fix=TIMEOUTS_IN_ORDER)
def drbd_timeouts_contradict(site: Site) -> Hits:
    """DRBD's timeouts contradict each other.

    Its manual wants `timeout` below `connect-int`. With a longer `ping-timeout`, a dead peer is
    noticed later than a slow one. The manual also wants `timeout` below `ping-int`, but a shorter
    `ping-int` is a choice: see lost-peer-noticed-late.

    Keep their order, as in `ping-timeout 5; timeout 60; connect-int 10;`. The first two count
    tenths of a second.
    """
    for drbd, link in replication.resources_with_links(site):
        ping_s = link["ping-timeout"].number(5) / 10
        timeout_s = link["timeout"].number(60) / 10
        connect_s = link["connect-int"].number(10)
        if not ping_s < timeout_s < connect_s:
            yield Hit(
                (link["timeout"] or link["connect-int"] or link["ping-timeout"]).place,
                f"ping-timeout {ping_s:g} s, timeout {timeout_s:g} s, connect-int {connect_s:g} s",
                Subject(part=drbd.name),
                state=f"{ping_s:g}/{timeout_s:g}/{connect_s:g}",
                edits=partial(_default_timeouts, site, drbd),
            )


def _default_timeouts(site: Site, drbd: Drbd) -> Edits:
    """Yield the edits that set each network timeout which `drbd` states back to its default."""
    for option, default in DEFAULT_TIMEOUTS.items():
        if drbd[option]:
            yield from drbd_option(site, drbd, "net", option, default)


@rule(
    "warning", "Pacemaker promotes a replica before", fix=SHORT_PING_INT, proved_by=proofs.POWER_CUT
)
def lost_peer_noticed_late(site: Site) -> Hits:
    """DRBD notices a lost peer later than Corosync does.

    The first promotion can fail. With the default of 10 s, the promotion took 12.6 s in the lab
    instead of 7.7 s.

    Write `ping-int 1;` in `net`.
    """
    for drbd, link in replication.resources_with_links(site):
        ping_ms = 1000 * link["ping-int"].number(10)
        if link.tells("ping-int") and ping_ms > 2.2 * site.corosync.token_ms:
            yield option_hit(link, "ping-int", partial(_short_ping_int, site, drbd))


def _short_ping_int(site: Site, drbd: Drbd) -> Edits:
    """Return the edits that set `ping-int 1` for `drbd`, unless that risks a split brain."""
    goes_on_alone = not drbd.fences or (
        drbd.two_primaries and drbd.word("fencing") == "resource-only"
    )
    if goes_on_alone and not replication.has_quorum_rule(drbd):
        raise Harmful(
            "DRBD must first fence",
            "First let DRBD fence, or a short silence of the link becomes a split brain. Only then "
            "write `ping-int 1;` in `net`.",
        )
    return drbd_option(site, drbd, "net", "ping-int", "1")


@rule(
    "error",
    "A guest stays down when Pacemaker is stopped",
    fix=SOUND_HANDLER,
    proved_by=proofs.POWER_CUT,
)
def handler_outlasts_promotion(site: Site) -> Hits:
    """DRBD's fence-peer handler may wait for as long as a promotion may take, or longer.

    After `systemctl stop pacemaker` on the primary, the handler waits for its whole timeout. The
    promotion times out, and the node that still serves is fenced. In the lab, a guest was out for
    over 387 s.

    Give `op promote` more time than the handler's `--timeout`, and put a node into standby before
    you stop Pacemaker.
    """
    for replica, drbd in site.managed:
        limit_s = replica.timeout_s("promote")
        for link in replication.links(site, drbd):
            wait_s = installed_wrappers.promotion_wait_s(site, link)
            if wait_s >= limit_s > 0:
                yield Hit(
                    link.handler.place,
                    f"{replica.id}: waits {wait_s:g} s (timeout {limit_s:g} s)",
                    Subject(replica.id),
                    edits=partial(sound_handlers, site, drbd),
                )


def _lost_after_s(site: Site) -> float:
    """Return when Corosync reports a node as lost."""
    token_ms = site.corosync.token_ms
    return (token_ms + site.corosync.totem["consensus"].number(token_ms * 6 // 5)) / 1000


def _fenced_after_s(site: Site) -> float:
    """Return when the slowest node is fenced, if its device takes no time."""
    waits_s = [0.0]
    for node, node_fencing in fencing.of_each(site).items():
        if node_fencing.levels:
            first_level = node_fencing.levels[0]
            waits_s.append(
                sum(fence_device.longest_delay_s(device, node) for device in first_level)
            )
        else:
            waits_s.append(sbd.waited_s(site))
    priority_s = site.options["priority-fencing-delay"].seconds()
    return _lost_after_s(site) + priority_s + max(waits_s)


@rule("error", fix=LONGER_HANDLER, proved_by=proofs.SLOW_FENCE_DEVICE)
def handler_ends_before_fencing(site: Site) -> Hits:
    """DRBD's fence-peer handler gives up before the peer can have been fenced.

    It then takes the peer for dead. A primary that is cut off acknowledges writes again, and they
    are lost when its node is fenced.

    Give it more time than Corosync's token, its consensus and the fence delays take together:
    `fence-peer "/usr/lib/drbd/crm-fence-peer.sh --timeout SECONDS";`.
    """
    needed_s = _fenced_after_s(site)
    for drbd, link in replication.resources_with_links(site):
        if 0 < link.handler_wait_s <= needed_s:
            yield Hit(
                link.handler.place,
                f"{drbd.name}: {link.handler_wait_s} s, and fencing takes {needed_s:g} s",
                Subject(drbd.name),
                value=needed_s - link.handler_wait_s,
                names={"SECONDS": f"{needed_s + 30:.0f}"},
                edits=partial(_longer_handler, site, drbd, needed_s + 30),
            )


def _longer_handler(site: Site, drbd: Drbd, needed_s: float) -> Edits:
    """Yield the edits that give the fence-peer handler of `drbd` a timeout of `needed_s`.

    The promotion gets enough time for that, too.
    """
    wait_s = bounded(needed_s)
    without_timeout = re.sub(r" (-t|--timeout)[ =]\d+\b", "", drbd.handler.value)
    command = re.sub(r"(?<=\.sh)", f" --timeout {wait_s}", without_timeout, count=1)
    yield from drbd_option(site, drbd, "handlers", drbd.handler.name, command)
    yield from time_to_promote(site, drbd, wait_s)


@rule("error", fix=LONGER_PROMOTION, proved_by=proofs.POWER_CUT)
def promotion_ends_before_drbd(site: Site) -> Hits:
    """A promotion times out before DRBD notices that the primary is lost.

    Until then DRBD refuses a second primary. The promotion fails, and the outage goes on.

    Give `op promote` a longer timeout. Or, if DRBD fences, write `ping-int 1;` in `net`.
    """
    for replica, drbd in site.managed:
        limit_s = _lost_after_s(site) + replica.timeout_s("promote")
        for link in replication.links(site, drbd):
            wait_s = link["ping-int"].number(10) + link["ping-timeout"].number(5) / 10
            if wait_s >= limit_s:
                yield Hit(
                    link["ping-int"].place,
                    f"{replica.id}: {wait_s:g} s (limit {limit_s:g} s)",
                    Subject(replica.id),
                    value=wait_s,
                    edits=partial(time_to_promote, site, drbd, ceil(wait_s)),
                )


@rule("error")
def quorum_device_timeouts_contradict(site: Site) -> Hits:
    """Corosync does not wait long enough for the vote of the quorum device.

    The server must first miss the lost node, and the heuristics must end. If the vote comes later,
    the survivor loses its quorum, and stops its resources.

    In `device`, write `timeout: 10000` and `sync_timeout: 30000`, or more with a longer token. Give
    the heuristics half of each.
    """
    device = site.corosync.device
    if not device:
        return
    sync_ms = device["sync_timeout"].number(30_000)
    heuristics = device["heuristics"]["sync_timeout"]
    must_be_shorter = (
        ("timeout", device["timeout"], device["timeout"].number(10_000)),
        ("heuristics", heuristics, heuristics.number(0)),
        ("token", site.corosync.totem["token"], site.corosync.token_ms),
    )
    for name, entry, wait_ms in must_be_shorter:
        if wait_ms > sync_ms:
            text = f"{name} {wait_ms} ms, sync {sync_ms} ms"
            yield Hit((device["sync_timeout"] or entry).place, text, Subject(part=name))


@rule("warning", fix=OUTLAST_AGENT)
def agent_outlasts_operation(site: Site) -> Hits:
    """An agent is told to wait for as long as its operation may take, or longer.

    The operation times out just when it matters. A monitor then fails instead of reporting the lost
    link, and a stop gets the node fenced.

    Raise the timeout, and keep the interval. With pcs, type `pcs resource update ID op NAME
    interval=INTERVAL timeout=SECONDS`. With crmsh, type `crm configure edit ID`.
    """
    for resource in site.resources:
        action, wait_s = _longest_wait(resource)
        is_known = site.cib.whole or resource.operation(action)["timeout"]
        if not (wait_s and is_known and wait_s >= (limit_s := resource.timeout_s(action))):
            continue
        interval = resource.operation(action)["interval"].text or "0"
        op = f"monitor/{interval}" if action == "monitor" else action
        yield Hit(
            resource.place,
            f"{resource.id}: {action} waits {wait_s:g} s (timeout {limit_s:g} s)",
            Subject(resource.id, part=action),
            names={
                "ID": resource.id,
                "NAME": action,
                "INTERVAL": interval,
                "SECONDS": f"{wait_s + 30:.0f}",
            },
            edits=partial(_longer_operation, site, resource, op, wait_s + 30),
        )


def _longer_operation(site: Site, resource: Resource, op: str, timeout_s: float) -> Edits:
    """Return the edits that set the timeout of the operation `op` of `resource` to `timeout_s`."""
    return operation(site, resource, op, timeout=f"{bounded(timeout_s)}s")


def _longest_wait(resource: Resource) -> tuple[str, float]:
    """Return the action in which the agent of `resource` is told to wait, and for how long."""
    params = resource.params
    if resource.type == "ping":
        return "monitor", (params["attempts"].number or 3) * params["timeout"].seconds()
    if resource.type in ("ethmonitor", "ovsmonitor"):
        pauses = (params["repeat_count"].number or 5) - 1
        return "monitor", pauses * params["repeat_interval"].seconds(10)
    stop = params["shutdown_timeout"] or params["stop_escalate"] or params["stop_timeout"]
    return "stop", stop.seconds()
