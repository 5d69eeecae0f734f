"""`quorate check NEW --against OLD`: what a change of the configuration will do."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.errors import InputError
from quorate.site import tools
from quorate.site.check.accepted import Harm
from quorate.site.check.check import STDIN, BrokenRule, Checked, Spot, check, check_site, clusters
from quorate.site.coverage.not_in_files import NO_STATE
from quorate.site.fixes.unmasking import unmasked
from quorate.site.forecast import simulation, transition
from quorate.site.forecast.forecast import Fate, Forecast, is_possible
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.read.configuration import Configuration
from quorate.site.read.files import Files
from quorate.site.read.source import PACEMAKER
from quorate.site.read.walk import ARCHIVE
from quorate.site.site import Site
from quorate.text import named

FENCED = ("", "device", "watchdog", "unknown")
LOADED = re.compile(r"running/(corosync-cmapctl|drbdsetup-show|guest-[^/]+)\.out$|quorumtool\.txt$")
HOW_TO_STATE_RAM = (
    "`quorate collect` reads a node's memory, or write `MemTotal: 48 GiB` into NODE/meminfo"
)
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

    @property
    def is_sure(self) -> bool:
        """Whether the forecast is worse for certain, and not only perhaps.

        It is not certain if guests only need more of a node whose memory is not known.
        """
        before, after = self.before, self.after
        return bool(
            after.fates
            or _dangers_of(after) - _dangers_of(before)
            or _lack_mib(after) > _lack_mib(before)
        )

    @property
    def harms(self) -> list[str]:
        """What gets worse, as keys that tell this forecast from another one for its event."""
        before, after = self.before, self.after
        needs_mib = _grown(before, after) | _lack_by_node(after)
        return [
            *(f"{fate.resource} {fate.what}" for fate in after.fates),
            *_dangers_of(after) - _dangers_of(before),
            *(f"{node} {mib}" for node, mib in needs_mib.items()),
        ]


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
    """Check the new and the old files of a cluster, and return how the results differ.

    Without `forecast`, nothing says what would move.

    Raises:
        InputError: as `check`.
    """
    new_files, old_files = _without_loaded(new_files, old_files)
    old, site = check(old_files, forecast=forecast), Site(new_files)
    try:
        actions, failed = _actions_of_change(site, old.site), old.failed
    except tools.Failed as error:
        actions, failed = None, [*old.failed, old.secrets.hide(str(error))]
    new = check_site(site, forecast=forecast)
    for line in failed:
        new.note_failure(line)
    added, unchanged = _split(new, old)
    gone = [] if new.not_read else _split(old, new)[0]
    if actions is None:
        new.unchecked.insert(0, NO_TRANSITION)
    elif forecast:  # the state is that of the old side
        new.unchecked = [line for line in new.unchecked if line != NO_STATE]
        new.unchecked += [line for line in old.unchecked if line == NO_STATE]
        worse = [*worse_forecasts(new.forecasts, old.forecasts)]
        new.unchecked[:0] = _unknown_room(worse)
        return Difference(replace(new, findings=added), old, unchanged, gone, actions, worse)
    return Difference(replace(new, findings=added), old, unchanged, gone)


def compare_copy(edited: Files, original: Checked) -> Difference:
    """Check the `edited` files, and return how they differ from `original`, without forecasts.

    A copy with a state is checked as `check` would check it. After the scheduler's work, a node
    that is lost now would be fenced, and so seem to be a new finding.
    """
    new_files, old_files = _without_loaded(edited, original.site.files)
    old = original if old_files is original.site.files else check(old_files, forecast=False)
    site = Site(new_files)
    try:
        actions, failure = _actions_of_change(site, old.site), None
    except tools.Failed as error:
        actions, failure = None, error
    if has_state(site):
        simulation.STARTS_FROM.pop(site, None)
    new = check_site(site, forecast=False)
    if failure:
        new.note_failure(failure)
    added, unchanged = _split(new, old)
    gone, _ = _split(old, new)
    return Difference(replace(new, findings=added), old, unchanged, gone, actions)


def _without_loaded(new: Files, old: Files) -> tuple[Files, Files]:
    """Return `new` and `old` without the outputs of what the nodes have loaded, if those are equal.

    The nodes are going to load the change.
    """
    loaded = _loaded_texts(new)
    if not loaded or loaded != _loaded_texts(old):
        return new, old
    return _only_files(new), _only_files(old)


def _loaded_texts(files: Files) -> list[str]:
    """Return the sorted texts in `files` that show what the running nodes have loaded."""
    sources = (*files.sources, *files.states)
    return sorted(source.text for source in sources if LOADED.search(source.name))


def _only_files(files: Files) -> Files:
    """Return `files` without the outputs that show what the running nodes have loaded."""
    return replace(
        files,
        sources=[source for source in files.sources if not LOADED.search(source.name)],
        states=[source for source in files.states if not LOADED.search(source.name)],
    )


def both_sides(paths: Sequence[Path], against: Sequence[Path]) -> tuple[Files, Files]:
    """Return the files after the change in `paths`, and those before it in `against`.

    Raises:
        InputError: a side cannot be read, or has two clusters.
    """
    if STDIN in paths and STDIN in against:
        raise InputError("standard input can be only one side of --against; save the other one")
    new, old = one_cluster(paths), one_cluster(against)
    new = unmasked(new, old, against)
    is_whole = any(path.is_dir() or ARCHIVE.search(path.name) for path in paths)
    return new if is_whole else _with_rest_of_site(new, old), old


def one_cluster(paths: Sequence[Path]) -> Files:
    """Return the files of the cluster in `paths`. Raise InputError if there are several."""
    first, *others = clusters(paths)
    if others:
        both = f"{first.name} and {others[0].name}"
        raise InputError(f"--against: {both} are two clusters; name one folder on each side")
    return first


def _with_rest_of_site(new: Files, old: Files) -> Files:
    """Return a lone new CIB or corosync.conf together with the other files of the old site.

    A part of Pacemaker's configuration, such as a few commands of pcs, is applied to the old one.
    """
    kinds = {source.kind for source in new.sources}
    if not kinds <= {*PACEMAKER, "corosync"}:
        return new
    is_part = not _replaces(new, old)
    kinds = kinds - {*PACEMAKER} if is_part else kinds | {*PACEMAKER}
    rest = [source for source in old.sources if source.kind not in kinds]
    whole = Files(new.name)
    whole.join(replace(old, sources=rest))
    whole.join(new)
    return whole


def _replaces(new: Files, old: Files) -> bool:
    """Return whether the Pacemaker configuration in `new` replaces that in `old` as a whole."""
    sources = new.of(*PACEMAKER)
    both = Configuration(Files(new.name, old.of(*PACEMAKER) + sources))
    return any(cib.file == source.name for cib in both.cibs for source in sources)


def _split(ours: Checked, theirs: Checked) -> tuple[list[BrokenRule], list[BrokenRule]]:
    """Return the findings that only `ours` has, and those that `theirs` has too.

    Lines may have moved.
    """
    unmatched = Counter(
        _key(finding, spot) for finding in theirs.findings for spot in finding.remarks
    )
    only_ours, of_both = [], []
    for finding in ours.findings:
        new_spots, shared_spots = [], []
        for spot in finding.remarks:
            key = _key(finding, spot)
            unmatched[key] -= 1
            if unmatched[key] < 0 or finding.rule.is_unread:
                new_spots.append(spot)
            else:
                shared_spots.append(spot)
        if new_spots:
            only_ours.append(replace(finding, remarks=tuple(new_spots)))
        if shared_spots:
            of_both.append(replace(finding, remarks=tuple(shared_spots)))
    return only_ours, of_both


def _key(finding: BrokenRule, spot: Spot) -> tuple[str, str, Harm]:
    """Return what makes `spot` of `finding` the same in both versions of the files."""
    return finding.rule.name, finding.rule.severity, spot.harm


def _actions_of_change(new: Site, old: Site) -> list[transition.Action] | None:
    """Return Pacemaker's actions when the running `old` site gets the `new` configuration.

    The forecasts of `new` then start from the resulting state. None means that it is not known.
    """
    given = {source.name for source in new.files.of(*PACEMAKER)}
    is_damaged = any(remark.place.file in given for remark in new.unread)
    if is_damaged or not (new.cibs and is_possible(old)):
        return None
    if old.cib.whole and not new.cib.whole:  # all that it lacks would seem to stop
        raise tools.Failed(f"{new.cib.file} is only a part; name the whole new configuration")
    then, actions = transition.follow_change(new, old, simulation.present(old))
    simulation.STARTS_FROM[new] = then
    return actions


def worse_forecasts(new: list[Forecast], old: list[Forecast]) -> Iterator[Worse]:
    """Yield each forecast that is worse than the old one for its event."""
    earlier = {(forecast.event, frozenset(forecast.nodes)): forecast for forecast in old}
    old_fates = (fate for forecast in old for fate in forecast.fates)
    migrated = {fate.resource for fate in old_fates if fate.what == "migrates"}
    for after in new:
        before = earlier.get((after.event, frozenset(after.nodes)))
        was = {fate.resource: fate for fate in before.fates} if before else {}
        fates = [
            fate for fate in after.fates if _suffers(after, fate, was.get(fate.resource), migrated)
        ]
        same = [was[fate.resource] for fate in fates if fate.resource in was]
        worse = Worse(before and replace(before, fates=same), replace(after, fates=fates))
        if worse.is_sure or _grown(before, after):
            yield worse


def _lack_mib(forecast: Forecast | None) -> int:
    """Return the MiB that the nodes lack for their guests, their QEMUs and themselves."""
    return sum(_lack_by_node(forecast).values()) if forecast else 0


def _lack_by_node(forecast: Forecast) -> dict[str, int]:
    """Return the MiB that each node lacks, if its memory is known and too small."""
    lacks_mib = {}
    for node, room in forecast.headroom.items():
        needed_mib, room_mib = forecast.memory_mib[node]
        lacks_mib[node] = max(needed_mib - room_mib, -room.left_mib)
    return {node: mib for node, mib in lacks_mib.items() if mib > 0}


def _grown(before: Forecast | None, after: Forecast) -> dict[str, int]:
    """Return the MiB needed on each node of unknown memory whose guests need more than `before`."""
    was = before.memory_mib if before else {}
    unknown = {node: needed for node, (needed, room) in after.memory_mib.items() if not room}
    most, now = before.maximum_mib if before else {}, after.maximum_mib
    larger = {node: now[node] for node in unknown if now.get(node, 0) > most.get(node, 0)}
    return larger | {node: mib for node, mib in unknown.items() if mib > was.get(node, (0, 0))[0]}


def _unknown_room(worse: list[Worse]) -> Iterator[str]:
    """Yield a line on the nodes of unknown memory whose guests need more in `worse`."""
    needs = sorted(
        pair for forecasts in worse for pair in _grown(forecasts.before, forecasts.after).items()
    )
    if most := dict(needs):
        yield (
            f"Whether {named([f'{node} has {mib} MiB' for node, mib in most.items()])} for its "
            f"guests: {HOW_TO_STATE_RAM}"
        )


def _suffers(forecast: Forecast, fate: Fate, was: Fate | None, migrated: set[str]) -> bool:
    """Return whether a resource's `fate` in `forecast` is worse than its old fate `was`.

    To run on another node is not worse.
    """
    if was is None:
        return fate.what == "down" and forecast.event != "quorum"
    if was.what in ("down", fate.what):
        return False
    if fate.what == "starts":
        return forecast.event == "standby" and fate.resource in migrated
    return fate.what == "down" or (fate.what, was.what) == ("restarts", "stays")


def _dangers_of(forecast: Forecast | None) -> set[str]:
    """Return the names of the dangers in `forecast`: too little memory, no sure fencing."""
    if forecast is None:
        return set()
    risks = {f"memory of {node}" for node in _lack_by_node(forecast)}
    if forecast.fencing not in FENCED:
        risks |= {"not fenced", "shares power"}  # the first includes the second
    if forecast.shares_power:
        risks.add("shares power")
    return risks
