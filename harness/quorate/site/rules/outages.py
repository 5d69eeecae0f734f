"""What the forecast sees, whether or not another rule knows the cause."""

from quorate.site.forecast import forecast, simulation, why_stopped
from quorate.site.read.cib import Resource
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import Reason, rule
from quorate.site.site import Site

LEFT_BANS: dict[str, Reason] = {"cli-": "move", "drbd-fence-by-handler": "handler"}
"""What has left a ban behind, by the beginning of its id."""


def _outage_hit(resource: Resource, node: str, text: str, kinds: tuple[str, ...], ban: str) -> Hit:
    """Return the hit of `resource`, which is down for some `kinds` of reason, or by a `ban`."""
    kinds_of_ban = (kind for start, kind in LEFT_BANS.items() if ban.startswith(start))
    return Hit(
        resource.place,
        text,
        Subject(resource.id, node),
        state="+".join(filter(None, (*sorted(kinds), ban))),
        names={"ID": resource.top, "BAN": ban or None},
        causes=(*kinds, *kinds_of_ban),
        unless="unless a file of DRBD was not given" if kinds == ("unknown",) else "",
    )


@rule("error", about="forecast", stops="nothing", proved_by=proofs.POWER_CUT)
def service_stays_down(site: Site) -> Hits:
    """A service stays down after the loss of one node.

    It stays down until that node is back, or until the administrator acts.

    Fix the reason; `crm_resource -r ID --constraints` shows what places the resource. If its ban is
    not meant, type `cibadmin --delete -X '<rsc_location id="BAN"/>'`.
    """
    if len(site.nodes) < 2 or not forecast.is_possible(site):
        return
    for cut in forecast.power_cuts(site):
        lost = cut.nodes[0]
        for fate in cut.fates:
            if fate.what == "down":
                text = f"{fate.resource}, without {lost}: {fate.why}"
                yield _outage_hit(
                    site.cib.resources[fate.resource], lost, text, fate.causes, fate.ban
                )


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
    for resource in site.resources:
        if resource.id not in now.running and _should_run(site, resource):
            why = why_stopped.why_not_started(site, resource, now)
            text = f"{resource.id}: {why.text}"
            # Each node has its reason, and stored risks name the first.
            yield _outage_hit(resource, site.nodes[0], text, why.causes, why.ban)


def _should_run(site: Site, resource: Resource) -> bool:
    """Return whether `resource` is meant to run: it and all that it needs are enabled and managed.

    Fence devices and the resources in bundles do not count.
    """
    if resource.is_fence_device or any(parent.tag == "bundle" for parent in resource.parents):
        return False
    required = site.constraints.requirements.leaders(resource.id)
    return not any(
        needed.meta["target-role"].is_("stopped", "slave", "unpromoted")
        or why_stopped.is_unmanaged(site, needed)
        for needed in (resource, *(site.cib.resources[end.id] for end in required))
    )
