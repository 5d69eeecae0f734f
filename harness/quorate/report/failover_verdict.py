"""The first lines of a check: whether the cluster fails over, and what stays down if not."""

from collections.abc import Sequence
from dataclasses import replace

from quorate.report.forecast_words import Alarm, is_alarm, outcome
from quorate.site import versions
from quorate.site.check.check import BrokenRule, Checked
from quorate.site.forecast import held_down
from quorate.site.forecast.forecast import Fate, Forecast
from quorate.site.rules.fence_devices import fence_device_shares_power
from quorate.site.takeover import vm_parts
from quorate.text import named


def conclusion(checked: Checked) -> str:
    """Return the verdict: which services are held down now, and what the loss of a node does."""
    held = held_down.services(checked.site)
    if len(held) > 1:
        names = named([entry.service.id for entry in held])
        return (
            f"{names} cannot run, because what they need is disabled. {_failover_sentence(checked)}"
        )
    return f"{held[0]}. {_failover_sentence(checked)}" if held else _failover_sentence(checked)


def _failover_sentence(checked: Checked) -> str:
    """Return what the loss of a node does, by the forecast and the errors."""
    cuts = [forecast for forecast in checked.forecasts if forecast.event == "power"]
    if checked.not_read or not cuts:
        why = "a part was not read" if checked.not_read else "there is no forecast"
        return f"Whether this cluster fails over is not known: {why}."
    if worst := worst_power_cut(checked):
        return _outage_sentences(checked, worst)
    for cut in cuts:
        if cut.unfenced:
            return (
                f"The failover of {cut.nodes[0]} is at risk: if it loses power, nobody fences it."
            )
    for cut in cuts:
        fates = [fate for fate in cut.fates if fate.what != "restarts"]
        alarms = filter(is_alarm, outcome(replace(cut, shares_power=False, fates=fates)))
        if alarm := next(alarms, ""):
            return f"The failover of {cut.nodes[0]} is at risk. {alarm}."
    if any(finding.rule.name != fence_device_shares_power.name for finding in checked.of("error")):
        return "Do not rely on a failover before you have fixed the errors."
    verdict = _verdict_without_errors(checked, cuts)
    for cut in cuts:
        if names := [fate.resource for fate in cut.fates if fate.what == "restarts"]:
            return f"{verdict} If {cut.nodes[0]} loses power, {named(names)} will restart too."
    return verdict


def _verdict_without_errors(checked: Checked, cuts: Sequence[Forecast]) -> str:
    """Return the verdict if no power cut leaves a service down, with what the files leave open."""
    if not any(fate.what in ("starts", "promoted") for cut in cuts for fate in cut.fates):
        return "No resource changes its node when a node loses power."
    if obstacles_by_version(checked):
        return "Whether this cluster fails over depends on its version of Pacemaker."
    if any(cut.fencing == "unknown" for cut in cuts):
        return "Each node's resources fail over if its fencing works, which the files do not show."
    if disks := [part.label for part in vm_parts.maybe_shared(checked.site)]:
        return checked.secrets.hide(f"The VMs fail over only if all nodes share {named(disks)}.")
    what = "VMs" if checked.site.guests else "resources"
    unless = ", unless its BMC loses power too" if any(cut.shares_power for cut in cuts) else ""
    return f"By the forecast, each node's {what} fail over{unless}. Only a test can prove it."


def worst_power_cut(checked: Checked) -> Forecast | None:
    """Return the forecast of the power cut that leaves the most services down, if any does."""
    cuts = [forecast for forecast in checked.forecasts if forecast.event == "power"]
    outages = [cut for cut in cuts if services_down(checked, cut)]
    return max(outages, key=lambda cut: len(services_down(checked, cut)), default=None)


def services_down(checked: Checked, cut: Forecast) -> list[Fate]:
    """Return what stays down after `cut`, VMs first. DRBD counts only if nothing else is down."""
    guests = {guest.id for guest in checked.site.guests}
    replicas = {replica.id for replica in checked.site.replicas}
    down = [fate for fate in cut.fates if fate.what == "down"]
    services = [fate for fate in down if fate.resource not in replicas]
    return sorted(services or down, key=lambda fate: fate.resource not in guests)


def _outage_sentences(checked: Checked, cut: Forecast) -> str:
    """Return the verdict for a cluster whose worst outage follows the power cut `cut`."""
    node, down = cut.nodes[0], services_down(checked, cut)
    cause = f"nobody can fence {node} ({cut.why_unfenced})" if cut.why_unfenced else down[0].why
    names = named([fate.resource for fate in down])
    some_move = any(fate.what == "starts" for fate in cut.fates)
    verdict = "fails over only in part" if some_move else "does not fail over"
    return f"This cluster {verdict}. If {node} loses power, {names} will be down: {cause}."


def _upgrade_findings_for_today(checked: Checked) -> list[BrokenRule]:
    """Return the findings about the next release that may hold today, for all that is known."""
    later = [] if versions.pacemaker(checked.site) else checked.of("upgrade")
    return [finding for finding in later if finding.rule.in_use]


def obstacles_by_version(checked: Checked) -> list[BrokenRule]:
    """Return the findings that prevent a failover if the unknown version of Pacemaker is recent."""
    return [finding for finding in _upgrade_findings_for_today(checked) if finding.rule.explains]


def without_version(checked: Checked) -> list[str]:
    """Return a line for each finding that depends on a version which the files do not name."""
    unknown = "The files name no version of Pacemaker. If yours is recent, this applies today"
    return [
        Alarm(f"{unknown}: {finding.rule.title} [{finding.rule.name}]")
        for finding in _upgrade_findings_for_today(checked)
    ]
