"""Whether Pacemaker lets an agent reload a changed parameter, or restarts its resource."""

from collections.abc import Set

from quorate.site import versions
from quorate.site.once import once
from quorate.site.read.cib import Resource
from quorate.site.site import Site

RESTART_FOR = {
    "ocf:linbit:drbd": ((), "drbd_resource"),
    "ocf:pacemaker:ping": (
        (2, 1, 1),
        "pidfile name multiplier host_list options failure_score use_fping",
    ),
}
"""The agents that reload: from which Pacemaker on, and which parameters still need a restart."""


def can_reload(site: Site, resource: Resource, changed: Set[str]) -> bool:
    """Return whether `resource` gets its `changed` parameters without a restart.

    The history in the CIB of `site` tells. Without one, any agent but the known ones restarts.
    """
    recorded = _recorded_restart_lists(site)
    if resource.id in recorded:
        restart_lists = recorded[resource.id]
        return bool(restart_lists) and changed.isdisjoint(" ".join(restart_lists).split())
    if resource.agent not in RESTART_FOR:
        return False
    first_version, restart_list = RESTART_FOR[resource.agent]
    return versions.pacemaker(site) >= first_version and changed.isdisjoint(restart_list.split())


@once
def _recorded_restart_lists(site: Site) -> dict[str, list[str]]:
    """Return each `op-force-restart` of each resource with a history. Only a reloader has any."""
    restart_lists: dict[str, list[str]] = {}
    for history in site.cib.root.iterfind("status//lrm_resource"):
        name = history.get("id", "").partition(":")[0]
        results = history.iterfind("lrm_rsc_op[@op-force-restart]")
        its_lists = restart_lists.setdefault(name, [])
        its_lists += [result.get("op-force-restart", "") for result in results]
    return restart_lists
