"""Timers of one layer that do not fit those of another. Those of SBD are in `watchdog.py`."""

from quorate.site.drbd import installed_wrappers, replication
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.pacemaker import sbd
from quorate.site.read.cib import Resource
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site


@rule("warning")
def drbd_timeouts_contradict(site: Site) -> Hits:
    """DRBD's timeouts contradict each other.

    Its manual wants `timeout` below `connect-int`. With a longer `ping-timeout`, a dead peer is
    noticed later than a slow one.

    Keep their order, as in `ping-timeout 5; timeout 60; connect-int 10;`. The first two count
    tenths of a second.
    """
    for one in replication.links(site):
        ping, wait, connect = one["ping-timeout"], one["timeout"], one["connect-int"]
        times_s = ping.number(5) / 10, wait.number(60) / 10, connect.number(10)
        if not times_s[0] < times_s[1] < times_s[2]:
            text = "ping-timeout {:g} s, timeout {:g} s, connect-int {:g} s".format(*times_s)
            yield (wait or connect or ping).place, text


@rule("warning", "Pacemaker promotes a replica before")
def lost_peer_noticed_late(site: Site) -> Hits:
    """DRBD misses a lost peer later than Corosync does.

    The first promotion can fail. With the default of 10 s, the promotion took 12.6 s in the lab
    instead of 7.7 s.

    Write `ping-int 1;` in `net`.
    """
    for one in replication.links(site):
        if (
            one.tells("ping-int")
            and 1000 * one["ping-int"].number(10) > 2.2 * site.corosync.token_ms
        ):
            yield one["ping-int"].place, one.stated("ping-int")


@rule("error", "A guest stays down when Pacemaker is stopped")
def handler_outlasts_promotion(site: Site) -> Hits:
    """DRBD's fence-peer handler may wait for as long as a promotion may take, or longer.

    After `systemctl stop pacemaker` on the primary, it waits for all of that time. The promotion
    times out, and the node that still serves is fenced. In the lab, a guest was out for over 387 s.

    Give `op promote` more time than the handler's `--timeout`, and put a node into standby before
    you stop Pacemaker.
    """
    for replica, drbd in site.managed:
        for link in replication.links(site, drbd):
            wait_s = installed_wrappers.promotion_wait_s(site, link)
            if wait_s >= (limit_s := replica.timeout_s("promote")) > 0:
                yield (
                    link.handler.place,
                    f"{replica.id}: waits {wait_s:g} s (timeout {limit_s:g} s)",
                )


def _lost_after_s(site: Site) -> float:
    """Return when Corosync reports a node as lost."""
    token_ms = site.corosync.token_ms
    return (token_ms + site.corosync.totem["consensus"].number(token_ms * 6 // 5)) / 1000


def _fenced_after_s(site: Site) -> float:
    """Return when the slowest node is fenced, if its device takes no time."""
    waits = [
        sum(fence_device.longest_delay_s(one, node) for one in own.levels[0])
        if own.levels
        else sbd.waited_s(site)
        for node, own in fencing.of_each(site).items()
    ]
    priority_s = site.options["priority-fencing-delay"].seconds()
    return _lost_after_s(site) + priority_s + max(waits, default=0)


@rule("error")
def handler_ends_before_fencing(site: Site) -> Hits:
    """DRBD's fence-peer handler gives up before the peer can have been fenced.

    It then takes the peer for dead. A primary that is cut off acknowledges writes again, and they
    are lost when its node is fenced.

    Give it more time than Corosync's token, its consensus and the fence delays take together:
    `fence-peer "/usr/lib/drbd/crm-fence-peer.sh --timeout SECONDS";`.
    """
    needed_s = _fenced_after_s(site)
    for one in replication.links(site):
        if 0 < (wait_s := one.handler_wait_s) <= needed_s:
            text = f"{one.name}: {wait_s} s, and fencing takes {needed_s:g} s"
            yield one.handler.place, text, {"SECONDS": f"{needed_s + 30:.0f}"}


@rule("error")
def promotion_ends_before_drbd(site: Site) -> Hits:
    """A promotion times out before DRBD misses the lost primary.

    Until then DRBD refuses a second primary. The promotion fails, and the outage goes on.

    Write `ping-int 1;` in `net`, or give `op promote` a longer timeout.
    """
    for replica, drbd in site.managed:
        limit_s = _lost_after_s(site) + replica.timeout_s("promote")
        for link in replication.links(site, drbd):
            wait_s = link["ping-int"].number(10) + link["ping-timeout"].number(5) / 10
            if wait_s >= limit_s:
                yield link["ping-int"].place, f"{replica.id}: {wait_s:g} s (limit {limit_s:g} s)"


@rule("error")
def quorum_device_timeouts_contradict(site: Site) -> Hits:
    """Corosync does not wait long enough for the vote of the quorum device.

    The server must first miss the lost node, and the heuristics must end. If the vote comes later,
    the survivor loses its quorum, and stops its resources.

    In `device`, write `timeout: 10000` and `sync_timeout: 30000`, or more with a longer token. Give
    the heuristics half of each.
    """
    device = site.corosync.device
    sync_ms = device["sync_timeout"].number(30_000)
    shorter = (
        ("timeout", device["timeout"], device["timeout"].number(10_000)),
        ("heuristics", entry := device["heuristics"]["sync_timeout"], entry.number(0)),
        ("token", site.corosync.totem["token"], site.corosync.token_ms),
    )
    for name, entry, own_ms in shorter if device else ():
        if own_ms > sync_ms:
            yield (device["sync_timeout"] or entry).place, f"{name} {own_ms} ms, sync {sync_ms} ms"


@rule("warning")
def agent_outlasts_operation(site: Site) -> Hits:
    """An agent is told to wait for as long as its operation may take, or longer.

    The operation times out just when it matters. A monitor then fails instead of reporting the lost
    link, and a stop gets the node fenced.

    Raise the timeout, and repeat the interval: `pcs resource update ID op NAME interval=INTERVAL
    timeout=SECONDS`, or `crm configure edit ID`.
    """
    for one in site.resources:
        name, wait_s = _longest_wait(one)
        is_known = site.cib.whole or one.operation(name)["timeout"]
        if wait_s and is_known and wait_s >= (limit_s := one.timeout_s(name)):
            every = one.operation(name)["interval"].text or "0"
            names = {"ID": one.id, "NAME": name, "INTERVAL": every, "SECONDS": f"{wait_s + 30:.0f}"}
            yield one.place, f"{one.id}: {name} waits {wait_s:g} s (timeout {limit_s:g} s)", names


def _longest_wait(one: Resource) -> tuple[str, float]:
    params = one.params
    if one.type == "ping":
        return "monitor", (params["attempts"].number or 3) * params["timeout"].seconds()
    if one.type in ("ethmonitor", "ovsmonitor"):
        pauses = (params["repeat_count"].number or 5) - 1
        return "monitor", pauses * params["repeat_interval"].seconds(10)
    stop = params["shutdown_timeout"] or params["stop_escalate"] or params["stop_timeout"]
    return "stop", stop.seconds()
