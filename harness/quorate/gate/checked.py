"""The rows that need no lab: the findings and forecasts of the check."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.build.sides import Sides
from quorate.report import forecast_words
from quorate.risks.risk import greatest_value
from quorate.runs.rows import Row, Standing, row_detail, row_name
from quorate.site.check.check import BrokenRule, Checked, Spot
from quorate.site.check.compare import (
    HOW_TO_STATE_RAM,
    NO_TRANSITION,
    Difference,
    Worse,
    worse_forecasts,
)
from quorate.site.check.subjects import names_in
from quorate.site.forecast.forecast import Forecast
from quorate.site.forecast.transition import Action
from quorate.survival.node_memory import Headroom, headroom_in_words
from quorate.text import named

MEMORY = "forecast:memory"
"""The row of VMs that need more of a node whose memory no file states."""
PROMISES = {
    "verify-alg": "without verify-alg, nobody can compare the replicas",
    "fast resync": "a resync may now crawl while a VM writes (c-min-rate)",
}
"""By the feature that they need. Without another feature, a main test is skipped, and is a row."""


def rows_of_check(difference: Difference) -> Iterator[Row]:
    """Yield the rows of `quorate check NEW --against OLD`."""
    yield from map(_row_of_forecast, difference.worse)
    yield from _rows_of_headroom(difference)
    for finding in difference.new.of("error", "warning"):
        yield _row_of_finding(finding, difference.old)
    if difference.new.failed:
        yield incomplete_row(difference.new.failed[0])
    elif difference.actions is None:
        yield incomplete_row(NO_TRANSITION)
    if forced := sorted(
        _vms_stopped_by_force(difference.new) - _vms_stopped_by_force(difference.old)
    ):
        text = f"each stop or move switches {named(forced)} off at once"
        yield replace(
            _row_of_dropped_promise("orderly stop", text), detail=row_detail(",".join(forced))
        )
    for action in difference.actions or ():
        yield _row_of_action(action, difference.old)


def _row_of_finding(finding: BrokenRule, old: Checked) -> Row:
    """Return the row of a `finding` of the changed files. It names each place that it covers."""
    rule, new_spots = finding.rule, _new_spots(finding, old)
    standing = Standing.UNKNOWN if rule.about == "reading" else Standing.WORSE
    shown = new_spots or finding.remarks[:1]
    places = named([spot.text for spot in shown], 3)
    return Row(
        row_name("check", rule.name),
        standing if new_spots else Standing.NOT_WORSE,
        f"new {rule.severity} of the check: {rule.title} {places}",
        fix=shown[0].instead,
        value=greatest_value(spot.harm.value for spot in new_spots),
        is_typo=rule.about == "reading" and bool(shown[0].meant),
        detail=detail_of_spots(new_spots),
    )


def detail_of_spots(spots: Sequence[Spot]) -> str:
    """Return the detail of a row that stands for `spots`: their subjects and states."""
    subjects = sorted({spot.subject for spot in spots})
    return row_detail(subjects[0], subjects[1:]) if subjects else ""


def _row_of_action(action: Action, old: Checked) -> Row:
    """Return the row of what Pacemaker does to a resource when the change is applied."""
    resource = old.site.cib.resources.get(action.resource)
    is_fence_device = bool(resource and resource.is_fence_device)
    stays_stopped = action.what == "stops" and not action.after and not is_fence_device
    event = forecast_words.action_title(action)
    return Row(
        row_name(action.what, action.resource),
        Standing.WORSE if stays_stopped else Standing.NOT_WORSE,
        f"when applied: {event}: {action.resource}",
        event=event,
        subject=action.resource,
    )


def rows_of_first_check(checked: Checked) -> Iterator[Row]:
    """Yield the rows of a cluster without an earlier version: the losses that it cannot bear."""
    power_cuts = [
        replace(forecast, shares_power=False)
        for forecast in checked.forecasts
        if forecast.event == "power"
    ]
    yield from (
        _row_of_forecast(worse) for worse in worse_forecasts(power_cuts, []) if worse.is_sure
    )
    if checked.not_read:
        yield incomplete_row(checked.not_read[0])
    elif not power_cuts:
        yield incomplete_row("the files allow no forecast of a power cut")


def incomplete_row(why: str) -> Row:
    """Return the row of a check that has not seen all that it needs."""
    text = f"not checked: {why}"
    return Row("check:incomplete", Standing.UNKNOWN, text, detail=row_detail("", [why]))


def _new_spots(finding: BrokenRule, old: Checked) -> list[Spot]:
    """Return the places of `finding` that count as new against the `old` check.

    A warning is not new where it stood before, nor for a new VM if the others have it.
    """
    of_same_rule = [
        earlier for earlier in old.of("error", "warning") if earlier.rule.name == finding.rule.name
    ]
    if finding.rule.severity == "error" or not of_same_rule:
        return [*finding.remarks]
    had = {_key_of_warning(spot) for alike in of_same_rule for spot in alike.remarks}
    names = names_in(old.site)
    others = (spot for spot in finding.remarks if _key_of_warning(spot) not in had)
    return [spot for spot in others if not names or {*spot.harm.subject.split(",")} <= names]


def _key_of_warning(spot: Spot) -> tuple[str, str, str]:
    """Return what makes `spot` the same warning as an earlier one.

    Only a grave state counts: a change that fixes one of two short timeouts makes nothing worse.
    """
    harm = spot.harm
    return harm.subject, harm.part, harm.state if harm.is_grave else ""


def _row_of_forecast(worse: Worse) -> Row:
    """Return the row of a forecast that gets worse. It is unknown if only memory may lack."""
    after = worse.after
    sizes = (after.memory_mib if worse.is_sure else _needs_without_balloons(after)).values()
    lines = [_shortage_in_words(need, room) for need, room in sizes if need > room]
    lines += (
        f"{node} has {headroom_in_words(room)}"
        for node, room in after.headroom.items()
        if room.left_mib < 0 and not lines
    )
    rest = Worse(worse.before, replace(after, memory_mib={}, headroom={}))
    lines += forecast_words.new_in_forecast(rest)
    text = f"{forecast_words.event(after)}: {named(lines, 2)}"
    detail = row_detail(",".join(after.nodes), [after.event, *worse.harms])
    if worse.is_sure:
        return Row(row_name("forecast", after.event), Standing.WORSE, text, detail=detail)
    return Row(MEMORY, Standing.UNKNOWN, text, fix=HOW_TO_STATE_RAM, detail=detail)


def _shortage_in_words(need_mib: int, room_mib: int) -> str:
    """Return what a survivor needs and has. A room of 0 is unknown."""
    room = size_in_words(room_mib) if room_mib else "an unknown size"
    return f"a survivor needs {size_in_words(need_mib)}, and has {room}"


def _rows_of_headroom(difference: Difference) -> Iterator[Row]:
    """Yield what the fullest survivor has left, if the change alters that and all still fits."""
    before, after = _least_headroom(difference.old), _least_headroom(difference.new)
    if after and after != before and after.left_mib >= 0:
        text = f"without one node, a survivor has {headroom_in_words(after)}"
        yield Row("memory:left", Standing.NOT_WORSE, text)


def _least_headroom(checked: Checked) -> Headroom | None:
    """Return the headroom of the fullest node after the loss or the standby of one node."""
    of_one_node = [forecast for forecast in checked.forecasts if len(forecast.nodes) == 1]
    rooms = [room for forecast in of_one_node for room in forecast.headroom.values()]
    return min(rooms, default=None)


def _needs_without_balloons(forecast: Forecast) -> dict[str, tuple[int, int]]:
    """Return each node's need and room in MiB, if all its VMs take their maximum."""
    sizes, most = forecast.memory_mib.items(), forecast.maximum_mib
    return {node: (max(need, most[node]), room) for node, (need, room) in sizes}


def size_in_words(mib: int) -> str:
    """Return `mib` in words, as `512 MiB` or `1.5 GiB`."""
    return f"{mib / 1024:.4g} GiB" if mib >= 1024 else f"{mib} MiB"


def rows_of_promises(sides: Sides) -> Iterator[Row]:
    """Yield a row for each promise that the tests of the changed twin no longer check."""
    dropped = {*sides.changed.twin.lacks} - {*sides.unchanged.twin.lacks}
    yield from (
        _row_of_dropped_promise(name, text) for name, text in PROMISES.items() if name in dropped
    )


def _row_of_dropped_promise(promise: str, text: str) -> Row:
    """Return the worse row of a `promise` that the change gives up, as `text` says."""
    return Row(row_name("promise", promise), Standing.WORSE, f"a promise is dropped: {text}")


def _vms_stopped_by_force(checked: Checked) -> set[str]:
    """Return the VMs with force_stop, which are switched off instead of shut down."""
    return {guest.id for guest in checked.site.guests if guest.params["force_stop"].on}
