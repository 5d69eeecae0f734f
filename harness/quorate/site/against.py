"""`quorate check NEW --against OLD`: what a change of the configuration will do."""

import re
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace

from quorate.site import tools, transition
from quorate.site.check import BrokenRule, Checked, check
from quorate.site.forecast import Fate, Forecast
from quorate.site.read.configuration import Configuration
from quorate.site.read.files import Files
from quorate.site.read.source import PACEMAKER, Remark
from quorate.site.rules.files import NOT_READ

FENCED = ("", "device", "watchdog", "unknown")
NO_TRANSITION = (
    "What stops or moves, and which forecasts get worse: that needs Pacemaker's whole "
    "configuration on both sides, as from `cibadmin -Q`"
)


@dataclass(frozen=True)
class Worse:
    """A forecast before and after a change, with only the fates that get worse."""

    before: Forecast | None
    """None for an event on a new node."""
    after: Forecast


@dataclass
class Difference:
    """What a change does."""

    new: Checked
    """With only the findings that are new, and those about parts that were not read."""
    old: Checked
    unchanged: list[BrokenRule]
    gone: list[BrokenRule]
    actions: list[transition.Action] | None = None
    """None if the scheduler was not asked."""
    worse: list[Worse] = field(default_factory=list)


def compare(new_files: Files, old_files: Files, *, forecast: bool = True) -> Difference:
    """Check two versions of a site.

    Raises:
        InputError: as `check`.
    """
    old = check(old_files, forecast=forecast)
    new = check(new_files, forecast=False)
    added, unchanged = _split(new, old)
    gone = [] if new.not_read else _split(old, new)[0]
    difference = Difference(replace(new, findings=added), old, unchanged, gone)
    if forecast:
        try:
            _apply(difference)
        except tools.Failed as error:
            difference.new.note_failure(error)
    return difference


def completed(new: Files, old: Files) -> Files:
    """Return a lone new CIB or corosync.conf together with the other files of the old site.

    A part of Pacemaker's configuration, such as a few commands of pcs, is applied to the old one.
    """
    kinds = {source.kind for source in new.sources}
    if not kinds <= {*PACEMAKER, "corosync"}:
        return new
    if _replaces(new, old):
        kinds |= {*PACEMAKER}
    else:
        kinds -= {*PACEMAKER}
    rest = [source for source in old.sources if source.kind not in kinds]
    whole = Files(new.name)
    whole.join(replace(old, sources=rest))
    whole.join(new)
    return whole


def _replaces(new: Files, old: Files) -> bool:
    """Return whether Pacemaker's new configuration is another copy, and no part of the old one."""
    sources = new.of(*PACEMAKER)
    both = Configuration(Files(new.name, old.of(*PACEMAKER) + sources))
    return any(cib.file == source.name for cib in both.cibs for source in sources)


def _split(ours: Checked, theirs: Checked) -> tuple[list[BrokenRule], list[BrokenRule]]:
    """Return the findings that only we have, and those of both. Lines may have moved."""
    our_key, their_key = _keys(ours), _keys(theirs)
    left = Counter(their_key(one, remark) for one in theirs.findings for remark in one.remarks)
    only, both = [], []
    for one in ours.findings:
        own, shared = [], []
        for remark in one.remarks:
            left[key := our_key(one, remark)] -= 1
            if left[key] < 0 or one.rule.name in NOT_READ:
                own.append(remark)
            else:
                shared.append(remark)
        only.append(replace(one, remarks=tuple(own)))
        both.append(replace(one, remarks=tuple(shared)))
    return [one for one in only if one.remarks], [one for one in both if one.remarks]


def _keys(checked: Checked) -> Callable[[BrokenRule, Remark], tuple[str, str]]:
    """Return what makes a finding the same one. Its text may name a file of its own version."""
    names = sorted({source.name for source in checked.site.files.sources}, reverse=True)
    file = re.compile(rf"(?<!\S)(?:{'|'.join(map(re.escape, names))})(?::\d+)?(?!\w)")
    return lambda finding, remark: (finding.rule.name, file.sub("FILE", remark.text))


def _apply(difference: Difference) -> None:
    new, old = difference.new, difference.old
    for line in old.failed:
        new.note_failure(line)
    given = {source.name for source in new.site.files.of(*PACEMAKER)}
    is_damaged = any(remark.place.file in given for remark in new.site.unread)
    if old.now is None or not new.site.cibs or is_damaged:
        new.unchecked.insert(0, NO_TRANSITION)
        return
    if old.site.cib.whole and not new.site.cib.whole:  # all that it lacks would seem to stop
        new.note_failure(NO_TRANSITION)
        return
    then = transition.applied(new.site, old.site, old.now)
    difference.actions = [*transition.actions(new.site, old.site, old.now, then)]
    new.forecast_from(then)
    new.unchecked[:0] = [line for line in old.unchecked if line.startswith("The present state")]
    difference.worse = [*_worse(new.forecasts, old.forecasts)]


def _worse(new: list[Forecast], old: list[Forecast]) -> Iterator[Worse]:
    earlier = {(one.event, frozenset(one.nodes)): one for one in old}
    migrated = {fate.resource for one in old for fate in one.fates if fate.what == "migrates"}
    for after in new:
        before = earlier.get((after.event, frozenset(after.nodes)))
        was = {fate.resource: fate for fate in before.fates} if before else {}
        fates = [
            one for one in after.fates if _suffers(after, one, was.get(one.resource), migrated)
        ]
        if fates or _risks(after) - _risks(before):
            same = [was[one.resource] for one in fates if one.resource in was]
            yield Worse(before and replace(before, fates=same), replace(after, fates=fates))


def _suffers(forecast: Forecast, fate: Fate, was: Fate | None, migrated: set[str]) -> bool:
    """Return whether a fate is worse. That a resource has another home is not."""
    if was is None:
        return fate.what == "down" and forecast.event != "quorum"
    if was.what in ("down", fate.what):
        return False
    if fate.what == "starts":
        return forecast.event == "standby" and fate.resource in migrated
    return fate.what == "down" or (fate.what, was.what) == ("restarts", "stays")


def _risks(forecast: Forecast | None) -> set[str]:
    if forecast is None:
        return set()
    memory = forecast.memory_mib.items()
    risks = {f"memory of {node}" for node, (needed, room) in memory if 0 < room < needed}
    if forecast.fencing not in FENCED:
        risks |= {"not fenced", "shares power"}  # the first includes the second
    if forecast.shares_power:
        risks.add("shares power")
    return risks
