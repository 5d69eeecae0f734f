"""In which order Pacemaker stops things, from the scheduler's plan for stopping everything."""

from collections import defaultdict
from collections.abc import Iterator

from lxml import etree

from quorate.site import tools
from quorate.site.forecast import simulation
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.survival.cib_edits import put_in_standby
from quorate.survival.transitions import synapses


def storage_stopped_too_early(site: Site) -> Iterator[tuple[Resource, Resource]]:
    """Yield each resource with its storage, if that is stopped or demoted without waiting for it.

    Raises:
        tools.Failed: crm_simulate gives no result.
    """
    if not storage_dependencies.storage(site):
        return
    now = simulation.present(site)
    root = etree.fromstring(now.cib)
    put_in_standby(root, now.online)
    actions, followers = {}, defaultdict(list)
    for synapse in synapses(tools.schedule(etree.tostring(root))[1]):
        action = synapse[0][0]
        if action.tag == "rsc_op":
            name = action[0].get("id", "").partition(":")[0]
            actions[name, action.get("operation"), action.get("on_node")] = action.get("id", "")
        for trigger in synapse.iterfind("inputs/trigger/*"):
            followers[trigger.get("id", "")].append(action.get("id", ""))
    for user, disk in storage_dependencies.storage(site):
        for node in now.running.get(user.id, ()):
            user_stop = actions.get((user.id, "stop", node))
            disk_stop = actions.get((disk.id, "demote" if disk.is_promotable else "stop", node))
            if (
                user_stop
                and disk_stop
                and disk_stop not in _dependent_actions(user_stop, followers)
            ):
                yield user, disk


def _dependent_actions(action: str, followers: dict[str, list[str]]) -> Iterator[str]:
    """Yield all actions that wait for `action`, the nearest first."""
    waiting, seen = [action], {action}
    for current in waiting:
        new = {*followers[current]} - seen
        seen |= new
        waiting += new
        yield from new
