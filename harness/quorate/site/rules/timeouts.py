"""Operations with too little time or far too much, and what follows a stop that fails."""

from functools import partial
from itertools import product

from quorate.site.edits.cib import operation
from quorate.site.edits.fix import Edits, FixLabel
from quorate.site.fencing import levels as fencing
from quorate.site.read.cib import Resource
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

LEAST_S = {
    "VirtualDomain": {"start": 30, "stop": 60},
    "Xen": {"stop": 40},
    "drbd": {"start": 60, "promote": 60, "stop": 60},
    "Filesystem": {"start": 30, "stop": 30},
}
"""Timeouts below these are far below what the agents advise."""
ADVISED_S = {
    "VirtualDomain": {"start": 90, "stop": 90},
    "Xen": {"stop": 40},
    "drbd": {"start": 240, "promote": 90, "stop": 100},
    "Filesystem": {"start": 60, "stop": 60},
}
"""The timeouts in the metadata of the agents."""
ABSURD_TIMEOUT_S = 10_000
"""Nearly three hours. A timeout of 10 s or more that is written in milliseconds reaches it."""
WATCHING_AGENTS = (
    "ping", "pingd", "ethmonitor", "ovsmonitor", "ifspeed", "HealthCPU", "HealthIOWait",
    "HealthSMART", "SysInfo", "NodeUtilization", "ClusterMon",
)  # fmt: skip
"""They only look at their node, and hold nothing that could be held twice."""
ADVISED_TIMEOUTS = FixLabel("Give the operations as much time as their agent advises")
FENCE_FAILED_STOP = FixLabel(
    "Fence a node on which a stop fails", "All other resources of that node then restart elsewhere."
)
LONGER_MONITOR = FixLabel("Let DRBD's monitor outlast a restart of Pacemaker's attribute daemon")


@rule("warning", fix=ADVISED_TIMEOUTS, proved_by=proofs.POWER_CUT)
def timeout_short(site: Site) -> Hits:
    """An operation has far less time than its agent advises.

    Without a timeout of its own it gets 20 s. A guest that takes longer to shut down is switched
    off. A stop that times out gets the node fenced, a start bans the resource from it.

    Write the timeouts that the agent advises, or longer ones. `crm_resource --show-metadata AGENT`
    shows them, as its actions.
    """
    for resource in site.cib.of_type(*LEAST_S):
        actions = [
            action
            for action in _actions_short_of_time(resource)
            if site.cib.whole or resource.operation(action)["timeout"]
        ]
        if actions and resource.standard == "ocf":
            times = [f"{action} {resource.timeout_s(action):g} s" for action in actions]
            yield Hit(
                resource.operation(actions[0]).place,
                f"{resource.id}: {', '.join(times)}",
                Subject(resource.id),
                state="+".join(times),
                names={"AGENT": resource.agent},
                edits=partial(_advised_timeouts, site, resource, actions),
            )


def _actions_short_of_time(resource: Resource) -> list[str]:
    """Return the actions of `resource` whose timeout is below the least for its agent."""
    least_s = LEAST_S[resource.type]
    return [action for action in least_s if resource.timeout_s(action) < least_s[action]]


def _advised_timeouts(site: Site, resource: Resource, actions: list[str]) -> Edits:
    """Yield the edits that give `actions` of `resource` the timeouts that its agent advises."""
    for action in actions:
        yield from operation(site, resource, action, timeout=f"{ADVISED_S[resource.type][action]}s")


@rule("warning")
def timeout_too_long(site: Site) -> Hits:
    """An operation may take hours. A timeout without a unit counts seconds, not milliseconds.

    While it hangs, nothing else happens to the resource. A guest that ignores its shutdown blocks
    a move or a standby for all that time.

    Give the ACTION of ID the timeout that was meant, with its unit, such as `timeout=SECONDS`.
    """
    for resource, action in product(
        site.resources, ("start", "stop", "promote", "demote", "monitor")
    ):
        timeout_s = resource.timeout_s(action)
        is_stated = action in ("start", "stop") or resource.operation(action)["timeout"]
        if timeout_s >= ABSURD_TIMEOUT_S and is_stated:
            yield Hit(
                resource.operation(action).place,
                f"{resource.id}: {action} {timeout_s / 3600:.3g} hours",
                Subject(resource.id, part=action),
                value=timeout_s,
                names={"ID": resource.id, "ACTION": action, "SECONDS": f"{timeout_s / 1000:.0f}s"},
            )


@rule("error", fix=FENCE_FAILED_STOP)
def failed_stop_not_fenced(site: Site) -> Hits:
    """A stop that fails does not get the node fenced.

    With `block`, the resource stays down until the administrator comes. With `ignore`, it may run
    twice.

    Write `on-fail=fence` in the stop operation.
    """
    for resource in site.resources:
        if resource.is_fence_device or (resource.is_clone and resource.type in WATCHING_AGENTS):
            continue
        reaction = resource.operation("stop")["on-fail"]
        if reaction.is_("ignore") or (reaction.is_("block") and fencing.is_on(site)):
            yield Hit(
                reaction.place,
                f"{resource.id}: {reaction}",
                Subject(resource.id),
                state=reaction.text.lower(),
                edits=partial(_safe_reaction, site, resource),
            )


def _safe_reaction(site: Site, resource: Resource) -> Edits:
    """Return the edits that set on-fail of `resource`'s stop: fence, or block without STONITH."""
    reaction = "block" if site.options["stonith-enabled"].off else "fence"
    return operation(site, resource, "stop", **{"on-fail": reaction})


@rule("note", "DRBD's monitor times out", fix=LONGER_MONITOR, proved_by=proofs.HUNG_ATTRD)
def monitor_waits_for_attrd(site: Site) -> Hits:
    """A monitor of DRBD times out before Pacemaker has replaced a hung attribute daemon.

    The monitor waits for that daemon, which is replaced after 35 s. It then fails, and the VM
    restarts.

    Give each monitor of ID `timeout=60s`.
    """
    for replica in site.replicas:
        for monitor in replica.monitors:
            timeout_s = monitor["timeout"].seconds(20)
            interval = monitor["interval"].text
            if timeout_s < 40 and (site.cib.whole or monitor["timeout"]):
                yield Hit(
                    monitor.place,
                    f"{replica.id}: {timeout_s:g} s, every {interval}",
                    Subject(replica.id, part=interval),
                    names={"ID": replica.id, "INTERVAL": interval},
                    edits=partial(operation, site, replica, f"monitor/{interval}", timeout="60s"),
                )
