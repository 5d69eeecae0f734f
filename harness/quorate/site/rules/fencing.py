"""Mistakes that keep a lost node from being fenced."""

from quorate.site import fencing
from quorate.site.read.cib import (
    score,
)
from quorate.site.rules.rule import Hits, rule, shared
from quorate.site.site import Site, short

FOR_TESTS = ("null", "ssh", "external/ssh", "fence_ssh", "fence_dummy", "meatware", "fence_manual")


@rule("error")
def fencing_off(site: Site) -> Hits:
    """Fencing is off.

    When a node hangs or the nodes lose sight of each other, a resource starts a second time while
    it still runs. Two copies of a guest or a file system destroy their data, or let it diverge.

    Give each node a fence device, test it, and set stonith-enabled=true.
    """
    if (option := site.options["stonith-enabled"]).off:
        yield option.place, str(option)


@rule("error")
def fence_device_missing(site: Site) -> Hits:
    """A node has no fence device.

    When it is lost, Pacemaker waits for its fencing for ever, and its resources stay down. Without
    any device, Pacemaker starts nothing.

    Add a device, and name the node in its pcmk_host_list exactly as Pacemaker does.
    """
    if site.cib.whole and fencing.is_on(site) and not fencing.by_watchdog(site):
        for name in (node for node in site.nodes if not fencing.devices_for(site, node)):
            yield site.cib.nodes.get(name, site.options).place, name


@rule("error")
def fence_device_stopped(site: Site) -> Hits:
    """A fence device is stopped.

    Pacemaker does not use it. When its node is lost, that node's resources stay down.

    Remove target-role=Stopped: `crm resource start DEVICE`.
    """
    stopped = (one for one in fencing.devices(site) if one.is_stopped)
    yield from ((one.meta["target-role"].place, one.id) for one in stopped)


@rule("error")
def fence_device_banned(site: Site) -> Hits:
    """No other node may use the fence device of a node.

    A node from which a device is banned cannot fence with it. So nobody can fence the lost node.

    Ban a device only from the node that it fences.
    """
    for node in site.nodes if site.nodes[1:] else ():
        own = fencing.devices_for(site, node)
        if own and all(fencing.listed(one) and not fencing.users(site, one, node) for one in own):
            yield own[0].place, f"{own[0].id}, for {node}"


@rule("error")
def fence_devices_swapped(site: Site) -> Hits:
    """A fence device cuts the power of another node.

    When a node is lost, the survivor is switched off, and the lost one counts as fenced.

    Map each node to its own plug, and test it with `stonith_admin --reboot NODE`.
    """
    names = {*map(short, site.nodes)}
    for device in fencing.devices(site):
        plug = device.params["plug"] or device.params["port"]
        plugs = dict.fromkeys(fencing.listed(device), plug.text) | fencing.host_map(device)
        for node, other in plugs.items():
            if short(node) in names and short(other) in names - {short(node)}:
                yield device.place, f"{device.id} fences {other} instead of {node}"
    yield from shared(
        (
            " ".join(one.params[name].text for name in ("ip", "ipaddr", "ipport")).strip(),
            node,
            one.place,
        )
        for one in fencing.devices(site)
        if fencing.ON_BOARD.search(one.type) and not fencing.host_map(one)
        for node in fencing.listed(one)
    )


@rule("error")
def fence_level_broken(site: Site) -> Hits:
    """A fencing level names a device that does not exist.

    That level always fails. Pacemaker tries no device outside the levels of a node.

    Write the id of a fence device.
    """
    for level in site.cib.find("fencing-topology/*") if site.cib.whole else ():
        for name in {*level.get("devices", "").split(",")} - {*site.cib.resources, "watchdog"}:
            yield site.cib.at(level), name


@rule("error")
def fence_agent_for_tests(site: Site) -> Hits:
    """A node's only fence agent needs the node itself, needs a person, or does nothing.

    A node that hangs or has lost its network is not switched off.

    Use a switched socket, the node's management controller, or SBD.
    """
    for node in site.nodes:
        own = fencing.devices_for(site, node)
        if all(one.type in FOR_TESTS for one in own):
            yield from ((one.place, f"{one.id}: {one.type}") for one in own)


@rule("warning")
def fence_race(site: Site) -> Hits:
    """Two nodes fence each other after the same delay.

    When they lose sight of each other, both may be switched off.

    Set pcmk_delay_base=15 on the device of the node that shall survive, and no delay on the other;
    or set pcmk_delay_max, or priority-fencing-delay.
    """
    own = [device for node in site.nodes for device in fencing.devices_for(site, node)[:1]]
    if site.votes != 2 or len(own) != 2 or site.options["priority-fencing-delay"].seconds():
        return
    one_switch = own[0] is own[1] and "sbd" not in own[0].type  # most take one login at a time
    varies = any(d.params["pcmk_delay_max"] or ":" in d.params["pcmk_delay_base"].text for d in own)
    delays = {d.params["delay"].seconds() + d.params["pcmk_delay_base"].seconds() for d in own}
    decided = one_switch or varies or site.corosync.quorum["auto_tie_breaker"].number(0)
    if len(delays) == 1 and not decided and all(one.params for one in own):
        yield from ((one.params["delay"].place, f"{one.id}: {max(delays):g} s") for one in own)


@rule("error")
def fence_delay_too_long(site: Site) -> Hits:
    """A fence agent waits for as long as a fencing may take.

    Each fencing times out before the agent acts.

    Write pcmk_delay_base instead of delay, or raise stonith-timeout.
    """
    for one in fencing.devices(site):
        limit = one.params["pcmk_reboot_timeout"] or site.options["stonith-timeout"]
        if (delay := one.params["delay"]) and delay.seconds() >= limit.seconds(60):
            yield delay.place, f"{one.id}: {delay}, of {limit.seconds(60):g} s"


@rule("note")
def fence_action_parameter(site: Site) -> Hits:
    """A fence device has the parameter `action`.

    Pacemaker passes the action itself. Depending on its version, this one replaces it or is
    ignored.

    Remove it, and set stonith-action or pcmk_reboot_action.
    """
    for one in fencing.devices(site):
        if action := one.params["action"]:
            yield action.place, f"{one.id}: {action}"


@rule("warning")
def fence_device_shares_power(site: Site) -> Hits:
    """A node is fenced only by its own management controller.

    When the node loses all power, so does the controller. The fencing fails, and nothing fails over
    until a person confirms it.

    Add a switched socket or SBD as a second fencing level.
    """
    for node in (node for node in site.nodes if fencing.shares_power(site, node)):
        yield from ((one.place, f"{one.id}: {one.type}") for one in fencing.working(site, node))


@rule("note", "A guest stays down when the fence device refuses")
def fencing_gives_up(site: Site) -> Hits:
    """Pacemaker gives up a fencing after ten attempts or fewer.

    If a device refuses while it restarts, they are used up quickly: after 26 s in the lab. Guests
    then stay down until the next recheck, by default for 15 minutes.

    Set stonith-max-attempts=INFINITY (Pacemaker 1.1.17 and later).
    """
    option = site.options["stonith-max-attempts"]
    if site.cib.whole and fencing.devices(site) and option.number <= 10:
        yield option.place, str(option)


@rule("warning")
def startup_fencing_off(site: Site) -> Hits:
    """A node that was never seen is not fenced.

    A node that boots without its network starts resources that still run on the other one.

    Remove startup-fencing=false.
    """
    if (option := site.options["startup-fencing"]).off and fencing.is_on(site):
        yield option.place, str(option)


@rule("error")
def watchdog_needs_third_vote(site: Site) -> Hits:
    """SBD without a disk fences a cluster with two votes.

    It relies on the quorum, and two votes cannot tell which node shall reset itself.

    Add a quorum device, a third node, or a shared disk for SBD.
    """
    tie = site.corosync.votes == 2 and not site.corosync.quorum["auto_tie_breaker"].number(0)
    if tie and fencing.by_watchdog(site) and not fencing.devices(site):
        yield site.options["stonith-watchdog-timeout"].place, "2 votes"


@rule("error")
def watchdog_outlasts_fencing(site: Site) -> Hits:
    """Pacemaker waits for less time than the watchdog of a lost node.

    The node would count as fenced while it runs. Pacemaker exits when it notices that.

    Set stonith-watchdog-timeout to twice SBD_WATCHDOG_TIMEOUT.
    """
    option = site.options["stonith-watchdog-timeout"]
    for source in site.files.of("sbd") if not option.text.startswith("-") else ():
        for place, found in source.matches(r"SBD_WATCHDOG_TIMEOUT=\W?(\d+)"):
            if 0 < option.seconds() < score(found[1]):
                yield place, f"{found[1]} s, but {option}"
