"""What the forecast sees, whether or not another rule knows the cause."""

from quorate.site.forecast import forecast, simulation, why_stopped
from quorate.site.read.cib import Resource
from quorate.site.rules.rule import Hit, Hits, Reason, rule
from quorate.site.site import Site

LEFT_BANS: dict[str, Reason] = {"cli-": "move", "drbd-fence-by-handler": "handler"}
"""What has left a ban behind, by the beginning of its id."""


def _hit(resource: Resource, text: str, kinds: tuple[str, ...], ban: str) -> Hit:
    left = (kind for start, kind in LEFT_BANS.items() if ban.startswith(start))
    names = {"ID": resource.top, "BAN": ban or None}
    unless = "unless a file of DRBD was not given" if kinds == ("unknown",) else ""
    return Hit(resource.place, text, names, (*kinds, *left), unless)


@rule("error", about="forecast", stops="nothing")
def service_stays_down(site: Site) -> Hits:
    """A service stays down after the loss of one node.

    It does not fail over. It is out until that node is back, or until the administrator acts.

    Fix the reason; `crm_resource -r ID --constraints` shows what places the resource. If its ban is
    not meant, type `cibadmin --delete -X '<rsc_location id="BAN"/>'`.
    """
    for cut in forecast.power_cuts(site) if forecast.is_possible(site) and site.nodes[1:] else ():
        for fate in (fate for fate in cut.fates if fate.what == "down"):
            text = f"{fate.resource}, without {cut.nodes[0]}: {fate.why}"
            yield _hit(site.cib.resources[fate.resource], text, fate.causes, fate.ban)


@rule("error", about="forecast", stops="nothing")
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
            why = why_stopped.why_not_started(site, one, now)
            yield _hit(one, f"{one.id}: {why.text}", why.causes, why.ban)


def _should_run(site: Site, one: Resource) -> bool:
    if one.is_fence_device or any(parent.tag == "bundle" for parent in one.parents):
        return False
    leaders = (site.cib.resources[end.id] for end in site.constraints.requirements.leaders(one.id))
    return not any(
        each.meta["target-role"].is_("stopped", "slave", "unpromoted")
        or why_stopped.is_unmanaged(site, each)
        for each in (one, *leaders)
    )
