"""A site and its forecast in words, for the terminal and the page."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.site import versions
from quorate.site.check.check import BrokenRule, Checked
from quorate.site.check.compare import Difference, Worse
from quorate.site.coverage.not_in_files import assumed
from quorate.site.fencing import levels as fencing
from quorate.site.fixes.catalogue import precautions
from quorate.site.fixes.withheld import why_withheld
from quorate.site.forecast import held_down
from quorate.site.forecast.forecast import Fate, Forecast
from quorate.site.forecast.simulation import State
from quorate.site.forecast.transition import Action
from quorate.site.pacemaker import storage_dependencies
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.rules.catalogue import RULES, SEVERITIES
from quorate.site.rules.fence_devices import fence_device_shares_power
from quorate.site.secrets import device
from quorate.site.site import Site
from quorate.site.takeover import vm_parts
from quorate.survival.node_memory import headroom_in_words, in_gib
from quorate.text import named


class Aside(str):
    """A line that a comparison of two forecasts leaves out."""


class Alarm(str):
    """A line that means an outage. A page marks it."""


MOST = 12
"""Names in a line. The JSON form has all."""
FATES = {
    "down": "Down",
    "promoted": "Promoted on",
    "starts": "Starts on",
    "migrates": "Migrates live to",
    "restarts": "Restarts on",
    "stays": "Stays on",
}
FENCING = {
    "watchdog": "Its watchdog counts as its fencing",
    "off": Alarm("Nobody fences it: fencing is off"),
    "no quorum": Alarm("Nobody fences it: the others have no quorum"),
    "maintenance": Alarm("Nobody fences it: the cluster is in maintenance mode"),
    "unknown": "The files do not show its fencing; the rest supposes that it succeeds",
}
ACTIONS = {
    "stops": "Stops on {left}",
    "demoted": "Demoted on {left}",
    "restarts": "Restarts on {after}",
    "moves": "Stops on {left}, and starts on {reached}",
    "migrates": "Migrates live from {left} to {reached}",
    "reloads": "Reloads on {after}",
    "promoted": "Promoted on {reached}",
    "starts": "Starts on {reached}",
}
OUTAGES = {"down", "stops", "demoted", "restarts", "moves"}
"""The fates and actions that interrupt a service."""


def short_name(checked: Checked) -> str:
    """Return the name that the cluster gives itself, or else that of its files."""
    site = checked.site
    cluster_name = site.corosync.totem["cluster_name"].value or site.options["cluster-name"].text
    return f"Cluster {checked.secrets.hide(cluster_name)}" if cluster_name else site.files.name


def name(checked: Checked, difference: Difference | None = None) -> str:
    """Return the name of the cluster, with that of its files."""
    cluster_name, files = short_name(checked), checked.site.files.name
    against = f" against {difference.old.site.files.name}" if difference else ""
    return f"{files}{against}" if cluster_name == files else f"{cluster_name} ({files}{against})"


def result(sites: Sequence[Checked], difference: Difference | None = None) -> str:
    """Return the counts for `sites`, as "2 errors, 1 warning". With `difference`, they are new."""
    counts = []
    for severity in ("error", "warning"):
        count = sum(len(checked.of(severity)) for checked in sites)
        counts.append(_counted(count, f"new {severity}" if difference else severity))
    if count := sum(len(checked.accepted) for checked in sites):
        counts.append(_counted(count, "accepted risk"))
    text = ", ".join(counts)
    return f"not fully checked; {text}" if any(checked.not_read for checked in sites) else text


def tone(sites: Sequence[Checked]) -> str:
    """Return the CSS class of the page's head for `sites`: "fail", "invalid" or "pass"."""
    if any(checked.of("error") or checked.not_read for checked in sites):
        return "fail"
    return "invalid" if any(checked.of("warning") for checked in sites) else "pass"


def not_read(checked: Checked, difference: Difference | None = None) -> list[str]:
    """Return the parts that were not read, on both sides of a change."""
    of_old = difference.old.not_read if difference else []
    return [*dict.fromkeys(checked.not_read + of_old)]


def nothing(checked: Checked) -> str:
    """Return the words for a section without findings. They say if a part was not read."""
    return "none in the parts that were read" if checked.not_read else "nothing found"


def accepted(checked: Checked) -> list[str]:
    """Return a line for each accepted finding with its reason, and for each unused risk."""
    lines = []
    for finding, risk in checked.accepted:
        subjects = " ".join(dict.fromkeys(spot.subject for spot in finding.remarks))
        title = finding.rule.title.rstrip(".")
        lines.append(f"{title} [{finding.rule.name} {subjects}]: {risk.justification}")
    return lines + checked.unused_risks


def _counted(number: int, noun: str) -> str:
    """Return `number` with `noun` in the singular or the plural, as "2 errors"."""
    return f"1 {noun}" if number == 1 else f"{number} {noun}s"


def overview(checked: Checked) -> dict[str, str]:
    """Return the inventory of the cluster, a line for each title such as "Nodes" or "Fencing"."""
    site = checked.site
    guests = [guest.id for guest in site.guests]
    lines = {
        "Nodes": [_node_with_state(checked, node) for node in site.nodes],
        "Votes": [*_vote_phrases(site)],
        "Rings": [str(site.corosync.rings)] if site.corosync.totem else [],
        "Fencing": [*_fencing_phrases(site)],
        "Storage": _storage_names(site),
        "Guests": guests or sorted({definition.name for definition in site.definitions}),
        "Others": _other_resources(site),
        "Needs": [f"{user.id} on {disk.id}" for user, disk in storage_dependencies.storage(site)],
    }
    if checked.now:
        lines |= _placement_lines(site, checked.now)
    if assumptions := assumed(site):
        lines["Assumed"] = [assumptions]
    hide = checked.secrets.hide
    return {title: hide(named(names, MOST)) for title, names in lines.items() if names}


def _storage_names(site: Site) -> list[str]:
    """Return the DRBD resources and file systems of `site`, as "DRBD r0" and "ext4 on /dev/x"."""
    drbd_names = [replica.param("drbd_resource") for replica in site.replicas]
    drbd_names += [drbd.name for drbd in site.drbds]
    names = [f"DRBD {drbd_name}" for drbd_name in dict.fromkeys(drbd_names)]
    for mount in site.cib.of_type("Filesystem"):
        shown_device = device(mount.param("device"))
        names.append(f"{mount.param('fstype')} on {shown_device}")
    return names


def _other_resources(site: Site) -> list[str]:
    """Return each primitive that is no VM, fence device or storage, as "ip (IPaddr2)"."""
    names = []
    for resource in site.resources:
        is_storage = resource.type in ("drbd", "Filesystem")
        if not (resource.is_guest or resource.is_fence_device or is_storage):
            names.append(f"{resource.id} ({resource.type})")
    return names


def _placement_lines(site: Site, now: State) -> dict[str, list[str]]:
    """Return the resources in the state `now`, by titles such as "Runs on east" and "Failed"."""
    if has_state(site):
        runs, running = "Runs", now.began.running
    else:
        runs, running = "Would run", now.running
    guest_nodes = sorted({node for nodes in running.values() for node in nodes} - {*site.nodes})
    lines = {}
    for node in (*site.nodes, *guest_nodes):
        lines[f"{runs} on {node}"] = [name for name in sorted(running) if node in running[name]]
    all_ids = [resource.id for resource in site.resources]
    lines[f"{runs} nowhere"] = [name for name in all_ids if name not in running]
    lines["Failed"] = sorted(now.began.failed)
    lines["Pending"] = [*_pending_actions(site, now)] if has_state(site) else []
    return lines


def _pending_actions(site: Site, now: State) -> Iterator[str]:
    """Yield what Pacemaker does next in the state `now`. The forecast starts after that."""
    yield from (f"fence {node}" for node in now.began.to_fence)
    for resource in site.resources:
        before, after = (state.running.get(resource.id, []) for state in (now.began, now))
        start, stop = ("promote", "demote") if resource.is_promotable else ("start", "stop")
        yield from (f"{start} {resource.id} on {node}" for node in after if node not in before)
        if before and not after:
            yield f"{stop} {resource.id}"


def _node_with_state(checked: Checked, name: str) -> str:
    """Return the node `name`, with "(unclean)", "(offline)" or "(standby)" if it is so."""
    known = checked.site.cib.nodes.get(name)
    if checked.now and name in checked.now.began.unclean:
        return f"{name} (unclean)"
    if checked.now and name not in checked.now.online:
        return f"{name} (offline)"
    return f"{name} (standby)" if known and known.attributes["standby"].on else name


def _vote_phrases(site: Site) -> Iterator[str]:
    """Yield the phrases on the votes of `site`, its quorum device and its no-quorum-policy."""
    corosync = site.corosync
    if site.corosyncs:
        yield f"{site.votes} with two_node" if corosync.two_node else f"{site.votes} in all"
        if corosync.device:
            yield f"{corosync.device_votes} of a quorum device"
    if site.cib.whole:
        yield f"without quorum: {site.options['no-quorum-policy'].text or 'stop'}"


def _fencing_phrases(site: Site) -> Iterator[str]:
    """Yield a phrase for each fence device of `site`, and one if it has none or fencing is off."""
    for fence_device in fencing.devices(site):
        nodes = " and ".join(fencing.targets(site, fence_device)) or "no node"
        yield f"{fence_device.type} for {nodes}{' (stopped)' if fence_device.is_stopped else ''}"
    if not fencing.is_on(site):
        yield "off"
    elif fencing.by_watchdog(site):
        yield "watchdog"
    elif not fencing.devices(site):
        yield "no device" if site.cib.whole else "not shown"


def event(forecast: Forecast) -> str:
    """Return the heading of `forecast`, such as "If east loses power now"."""
    nodes = " and ".join(forecast.nodes)
    verb = "go" if len(forecast.nodes) > 1 else "goes"
    return {
        "power": f"If {nodes} loses power now",
        "standby": f"If {nodes} {verb} into standby",
        "quorum": "If the quorum is lost",
    }[forecast.event]


def outcome(forecast: Forecast) -> Iterator[str]:
    """Yield the lines of `forecast`: the fencing, each resource's fate, memory and caveats."""
    yield from _fencing_lines(forecast)
    groups: dict[tuple[str, str], list[str]] = {}
    for fate in sorted(forecast.fates, key=lambda fate: [*FATES].index(fate.what)):
        where = " and ".join(fate.nodes)
        if fate.why and fate.nodes:
            where += f" (no live migration: {fate.why})"
        elif fate.why:
            where = f"({fate.why})"
        groups.setdefault((fate.what, where), []).append(fate.resource)
    for (what, where), names in groups.items():
        line = f"{FATES[what]} {where}: {named(names, MOST)}"
        yield Alarm(line) if what in OUTAGES else line
    if not groups:
        yield Aside("Nothing runs, before or after")
    yield from _memory_lines(forecast)
    yield from map(Alarm, _first_few(forecast.caveats))
    yield from (f"When it boots again: {line}" for line in _first_few(forecast.at_boot))
    if forecast.fails_back:
        yield f"Fails back when it has joined again: {named(forecast.fails_back, MOST)}"


def _memory_lines(forecast: Forecast) -> Iterator[str]:
    """Yield what the guests need on each node that gets one, and what is left there."""
    for node, (needed_mib, room_mib) in forecast.memory_mib.items():
        need = f"Guests on {node} need {in_gib(needed_mib)}"
        if not room_mib:
            yield f"{need}; its memory is not known"
        elif needed_mib > room_mib:
            yield Alarm(f"{need} of {in_gib(room_mib)}: {in_gib(needed_mib - room_mib)} too little")
        else:
            room = forecast.headroom[node]
            line = f"{need} of {in_gib(room_mib)}: {headroom_in_words(room)}"
            yield Alarm(line) if room.left_mib < 0 else Aside(line)


def _first_few(lines: Sequence[str], most: int = 4) -> list[str]:
    """Return the first `most` of `lines`, and then a line that says how many more there are."""
    if len(lines) <= most:
        return list(lines)
    return [*lines[:most], f"{len(lines) - most} more; see the findings"]


def _fencing_lines(forecast: Forecast) -> Iterator[str]:
    """Yield who fences the lost node of `forecast`, or why nobody does, and which writes wait."""
    if forecast.devices:
        yield f"{forecast.fenced_from or 'Another node'} fences it with {named(forecast.devices)}"
    elif forecast.why_unfenced:
        yield Alarm(f"Nobody can fence it: {forecast.why_unfenced}")
    elif forecast.fencing:
        yield FENCING[forecast.fencing]
    if forecast.shares_power:
        yield Alarm("If its BMC has lost power too, the fencing fails, and nothing moves")
    if forecast.held:
        yield f"Writes wait until it is fenced: {named(forecast.held, MOST)}"
    if forecast.paused:
        yield Aside(f"Writes wait until DRBD misses its peer: {named(forecast.paused, MOST)}")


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


def is_alarm(line: str) -> bool:
    """Return whether a line of a forecast or of a change means an outage."""
    return isinstance(line, Alarm)


def actions(done: Sequence[Action]) -> Iterator[str]:
    """Yield a line for each kind of action in `done`, as "Restarts on east: web"; worst first."""
    groups: dict[tuple[str, str], list[str]] = {}
    for action in sorted(done, key=lambda action: [*ACTIONS].index(action.what)):
        groups.setdefault((action.what, action_title(action)), []).append(action.resource)
    for (what, title), names in groups.items():
        line = f"{title}: {', '.join(names)}"
        yield Alarm(line) if what in OUTAGES else line
    if not groups:
        yield "Nothing stops, restarts or moves"


def action_title(action: Action) -> str:
    """Return what happens to the resource of `action`, as `Restarts on east`."""
    return ACTIONS[action.what].format(
        left=" and ".join(node for node in action.before if node not in action.after),
        reached=" and ".join(node for node in action.after if node not in action.before),
        after=" and ".join(action.after) or "its nodes",
    )


def worsening(worse: Worse) -> Iterator[str]:
    """Yield the lines of a forecast that a change brings, then those that it takes away."""
    yield from new_in_forecast(worse)
    after = _comparable_lines(worse.after)
    yield from (f"Before: {line}" for line in _comparable_lines(worse.before) if line not in after)


def new_in_forecast(worse: Worse) -> list[str]:
    """Return the lines that the forecast of `worse` has only after the change."""
    before = _comparable_lines(worse.before)
    return [line for line in _comparable_lines(worse.after) if line not in before]


def _comparable_lines(forecast: Forecast | None) -> list[str]:
    """Return the lines of `forecast` that count when two forecasts are compared."""
    lines = outcome(forecast) if forecast else ()
    return [line for line in lines if not isinstance(line, Aside)]


def old_findings(difference: Difference) -> Iterator[str]:
    """Yield the lines "Gone" and "Still there", with the rules broken before the change."""
    for title, findings in (("Gone", difference.gone), ("Still there", difference.unchanged)):
        if names := [
            f"{finding.rule.name} ({finding.rule.severity})"
            for finding in findings
            if not finding.accepted
        ]:
            yield f"{title}: {', '.join(names)}"


def fixes(number: int) -> str:
    """Return `number` with its noun: "1 fix" or "2 fixes"."""
    return "1 fix" if number == 1 else f"{number} fixes"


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


def about_fixes(checked: Checked) -> str:
    """Return how many findings `--fixes` removes; "" if none. One fix may remove several."""
    offered = [finding.fix for finding in checked.findings if not finding.accepted]
    kinds = [fix.kind for fix in offered if not why_withheld(checked.site, fix.edits)]
    plain, choice = kinds.count("plain"), kinds.count("choice")
    if checked.not_read or not plain + choice:
        return ""
    if not plain:
        what = f"{choice} of these findings, with `--choose all`"
    elif choice:
        what = f"{plain} of these findings, and for {choice} more with `--choose all`"
    else:
        what = f"{plain} of these findings"
    return f"`--fixes` writes the steps, with their undo, for {what}."


def offer_of_fixes(checked: Checked, writer: str) -> str:
    """Return what `--fixes` can do for `checked`, with the command `writer` if there is one."""
    about = about_fixes(checked)
    if not (about and writer):
        return about
    has_plain_fix = any(finding.fix.kind == "plain" for finding in checked.of(*SEVERITIES))
    command = writer if has_plain_fix else f"{writer} --choose all"
    return f"{about} It changes nothing on the cluster. Type `{command}`."


def about_precautions(checked: Checked) -> list[str]:
    """Return the lines that list possible mistakes which no file shows or rules out.

    `--choose all` writes a fix for them too.
    """
    site, has_finding = checked.site, {finding.rule.name for finding in checked.findings}
    lines = [
        f"{RULES[fix.rule].title} [{fix.rule}]"
        for fix in precautions(site)
        if fix.edits and fix.rule not in has_finding and not why_withheld(site, fix.edits)
    ]
    if checked.not_read or not lines:
        return []
    return [
        "No file shows whether the nodes have these mistakes. `--choose all` adds their fixes:",
        *lines,
    ]
