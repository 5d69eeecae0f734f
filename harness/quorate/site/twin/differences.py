"""Checks a twin like any cluster, and names what `quorate check` says of only one of the two.

So a mistake that the twin loses or gains is named, also if no other module knows of it.
"""

from collections.abc import Collection, Iterator

from quorate.site.check.check import Checked
from quorate.site.drbd import replication
from quorate.site.fencing import levels as fencing
from quorate.site.forecast.forecast import Forecast
from quorate.site.twin.notes import Notes
from quorate.site.twin.systems import FOLLOWED

EVENTS = {"power": "a power cut of", "standby": "standby of", "quorum": "a loss of quorum"}


def note_differences(original: Checked, twin: Checked, notes: Notes) -> None:
    """Note each finding that only `original` or `twin` has, and each forecast that differs."""
    _compare_findings(original, twin, notes)
    _compare_forecasts(original, twin, notes)


def _compare_findings(original: Checked, twin: Checked, notes: Notes) -> None:
    """Note the findings that the twin loses or gains, and the errors that it keeps."""
    before, after = _places_by_rule(original), _places_by_rule(twin)
    errors = {finding.rule.name for finding in original.of("error")}
    for rule, places in before.items():
        if rule not in after:
            notes.left_out.add("The twin lacks these findings of `quorate check`", rule)
        elif after[rule] < places:
            notes.left_out.add("The twin has fewer of these findings of `quorate check`", rule)
        elif rule in errors:
            notes.left_out.add(
                "The twin keeps these errors of `quorate check`, but a test may pass despite them",
                rule,
            )
    if added := [rule for rule, places in after.items() if places > before.get(rule, 0)]:
        notes.replaced.add("The twin adds these findings of `quorate check`", *added)


def _compare_forecasts(original: Checked, twin: Checked, notes: Notes) -> None:
    """Note each resource that starts on another node in the twin, or fares otherwise there."""
    if not (original.now and twin.now):
        notes.left_out.add(
            "Nothing shows that the twin fails over as your cluster does: the check has no forecast"
        )
        return
    starts_elsewhere = False
    for resource in original.site.resources:
        if resource.is_fence_device:
            continue
        yours, ours = (now.running.get(resource.id, []) for now in (original.now, twin.now))
        if yours != ours:
            starts_elsewhere = True
            notes.replaced.add(
                "These resources start on other nodes than yours",
                _both_placements(resource.id, ours, yours),
            )
    forecasts = {(of_twin.event, frozenset(of_twin.nodes)): of_twin for of_twin in twin.forecasts}
    for forecast in original.forecasts:
        other = forecasts.get((forecast.event, frozenset(forecast.nodes)))
        if other and (
            changes := [*_forecast_differences(forecast, other, starts_elsewhere=starts_elsewhere)]
        ):
            notes.replaced.add(
                f"The twin differs from your cluster after {_event_in_words(forecast)}", *changes
            )


def certain_failures(twin: Checked, booted: Collection[str]) -> Iterator[str]:
    """Yield why a power cut of the twin must fail, with the way out."""
    site = twin.site
    if not fencing.is_on(site):
        yield (
            "STONITH is off, so each test fails in which a node must be fenced. Add a fence "
            "device, type `crm_attribute -n stonith-enabled -v true`, and make the twin again."
        )
    if any(replication.misreads_cib(site, link) for link in replication.links(site)):
        yield (
            "The test of a power cut will fail: with your Pacemaker, crm-fence-peer.sh holds up "
            "the failover. `quorate rules handler-misreads-cib` has the fix. With --profile "
            "debian-12, the lab has an older Pacemaker, on which that script works."
        )
        return
    for forecast in twin.forecasts:
        down = [fate for fate in forecast.fates if fate.what == "down" and fate.resource in booted]
        if down and forecast.event == "power":
            yield (
                f"The test of {_event_in_words(forecast)} will fail: {down[0].resource} stays down "
                f"({down[0].why}). `quorate check` has the fix."
            )


def _places_by_rule(checked: Checked) -> dict[str, int]:
    """Return how many places break each rule. Copies of a file on several nodes count once."""
    return {
        finding.rule.name: len({remark.text for remark in finding.remarks})
        for finding in checked.findings
        if finding.rule.severity != "upgrade" and finding.rule.name not in FOLLOWED
    }


def _forecast_differences(
    original: Forecast, twin: Forecast, *, starts_elsewhere: bool
) -> Iterator[str]:
    """Yield how the twin's forecast of an event differs from the `original`.

    After another start, only whether a resource runs can be compared.
    """
    if original.quorate != twin.quorate:
        yield f"only {'the twin' if twin.quorate else 'your cluster'} keeps quorum"
    if original.unfenced != twin.unfenced:
        yield f"only {'your cluster' if twin.unfenced else 'the twin'} fences the node"
    nodes = {fate.resource: fate.nodes for fate in twin.fates}
    for fate in original.fates:
        ours = nodes.get(fate.resource, ())
        if bool(ours) != bool(fate.nodes) or (ours != fate.nodes and not starts_elsewhere):
            yield _both_placements(fate.resource, ours, fate.nodes)


def _event_in_words(forecast: Forecast) -> str:
    """Return the event of `forecast`, as `a power cut of east`."""
    return f"{EVENTS[forecast.event]} {' and '.join(forecast.nodes)}".strip()


def _both_placements(resource: str, twin: Collection[str], original: Collection[str]) -> str:
    """Return where `resource` runs on both sides, as `mail on east (yours: down)`."""
    ours, yours = (f"on {' and '.join(nodes)}" if nodes else "down" for nodes in (twin, original))
    return f"{resource} {ours} (yours: {yours})"
