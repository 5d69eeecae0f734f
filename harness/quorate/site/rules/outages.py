"""What the forecast sees, whether or not another rule knows the cause."""

from quorate.site import forecast, locations, obstacles, reasons, simulation
from quorate.site.read.cib import Resource
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site


@rule("warning")
def service_stays_down(site: Site) -> Hits:
    """A service stays down after the loss of one node.

    It does not fail over. It is out until that node is back, or until the administrator acts.

    Fix the reason, beginning with the errors. `crm_resource -r ID --constraints` shows what places
    a resource, and `cibadmin --delete -X '<rsc_location id="ID"/>'` removes a ban.
    """
    for cut in forecast.power_cuts(site) if forecast.is_possible(site) and site.nodes[1:] else ():
        for fate in (fate for fate in cut.fates if fate.what == "down"):
            text = f"{fate.resource}, without {cut.nodes[0]}: {fate.why}"
            yield site.cib.resources[fate.resource].place, text


@rule("warning")
def service_runs_nowhere(site: Site) -> Hits:
    """A service that nobody has stopped does not run.

    Pacemaker finds no node for it, even before a node is lost.

    Fix the reason. `crm_resource -r ID --why` and `crm_simulate --live-check --show-scores` show it
    on a node.
    """
    if not (site.cib.whole and site.nodes) or site.options["stop-all-resources"].on:
        return
    now = simulation.present(site)
    for one in site.resources:
        if one.id not in now.running and _should_run(site, one):
            yield one.place, f"{one.id}: {reasons.why_not_started(site, one, now)}"


def _should_run(site: Site, one: Resource) -> bool:
    if one.is_fence_device or any(parent.tag == "bundle" for parent in one.parents):
        return False
    leaders = (site.cib.resources[end.id] for end in site.constraints.requirements.leaders(one.id))
    return not any(
        each.meta["target-role"].is_("stopped", "slave", "unpromoted")
        or reasons.is_unmanaged(site, each)
        for each in (one, *leaders)
    )


@rule("error")
def file_missing_on_node(site: Site) -> Hits:
    """A node that may run a resource lacks its file.

    At a failover to that node the start fails, and the resource stays down.

    Copy it from a node that has it: `scp FILE NODE:FILE`.
    """
    for kind, one, node, why in obstacles.lasting(site):
        if kind == "file" and locations.may_be_chosen(site, one, node):
            yield one.params["config"].place, f"{one.id}: {why}"
