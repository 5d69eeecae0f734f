"""The order of the edits of the CIB, and what Pacemaker does after each of them.

Pacemaker acts after each line, so its scheduler is asked about each state on the way.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace

from lxml import etree

from quorate.programs.quorate_edit.edit import IN_CIB, Edit
from quorate.site.edits.fix import Fix
from quorate.site.fixes.xml_copy import in_xml
from quorate.site.forecast import transition
from quorate.site.forecast.simulation import State, present
from quorate.site.forecast.transition import Action
from quorate.site.read.cib import score
from quorate.site.site import Site

TIMERS = (
    "stonith-max-attempts",
    "stonith-timeout",
    "shutdown-escalation",
    "priority-fencing-delay",
)
"""Properties that say how long to wait or to try, and place nothing."""
CALMING = {("allow-migrate", "false"), ("interleave", "true")}
"""Meta attributes that only say how a resource moves or restarts, if it must."""


@dataclass(frozen=True)
class Route:
    """The way from a cluster's CIB to the fixed one, and back in the opposite order."""

    edits: Sequence[Edit]
    actions: dict[Edit, list[Action]] = field(default_factory=dict)
    """What Pacemaker does after an edit, or after the undo of one; only where it acts."""

    def spares_services(self, site: Site, edit: Edit) -> bool:
        """Return whether `edit` and its undo only reload agents, or act on what has no clients."""
        fence_devices = [resource for resource in site.resources if resource.is_fence_device]
        without_clients = {resource.id for resource in (*fence_devices, *site.cib.of_type("ping"))}
        actions = (*self.actions.get(edit, ()), *self.actions.get(edit.undo, ()))
        return all(
            action.what == "reloads" or action.resource in without_clients for action in actions
        )


def first_guess(fixes: Sequence[Fix]) -> Route:
    """Return an order for the CIB edits of `fixes`, guessed without asking the scheduler.

    The edits that keep resources where they are come first.
    """
    edits = dict.fromkeys(edit for fix in fixes for edit in fix.edits if edit.kind in IN_CIB)
    return Route(sorted(edits, key=lambda edit: not (_is_timer(edit) or _holds_in_place(edit))))


def route_of(site: Site, fixes: Sequence[Fix], *, acts_in_the_end: bool) -> Route:
    """Return the order of the edits of `fixes` that disturbs `site` the least.

    `acts_in_the_end` is whether Pacemaker would do anything if it got all edits at once.

    Raises:
        tools.Failed: the scheduler gives no result.
    """
    guess = first_guess(fixes)
    timers = [edit for edit in guess.edits if _is_timer(edit)]
    holding = [edit for edit in guess.edits if _holds_in_place(edit)]
    waiting = [edit for edit in guess.edits if not (_is_timer(edit) or _holds_in_place(edit))]
    if not (waiting or acts_in_the_end):
        return guess

    stage = _Stage(site, present(site))
    needed = stage.after([*holding, *waiting]).actions
    held = stage.after(holding)
    if held.actions:
        holding, waiting = [], [*holding, *waiting]
    else:
        stage = held
    asked, actions = [], {}
    while waiting:
        edit, stage = _calmest(stage, _ready(waiting, fixes), needed)
        waiting.remove(edit)
        asked.append(edit)
        if stage.actions:
            actions[edit] = stage.actions
    if actions:  # else the way back leads through the same states, in which nothing happens
        actions |= dict(_undone(stage, asked, holding))
    return Route([*timers, *holding, *asked], actions)


def _is_timer(edit: Edit) -> bool:
    """Return whether `edit` only changes how long or how often Pacemaker waits for something."""
    if edit.kind == "op":
        changed = {*edit.old.split()} ^ {*edit.new.split()}
        return all(pair.startswith(("timeout=", "interval=", "role=")) for pair in changed)
    return edit.kind == "property" and edit.name in TIMERS


def _holds_in_place(edit: Edit) -> bool:
    """Return whether `edit` only keeps resources in place, as an order or more stickiness does.

    Such edits cannot undo each other's effect, so one answer of the scheduler covers many.
    """
    if edit.kind == "constraint":
        return edit.new.startswith("<rsc_order ")
    if edit.kind not in ("meta", "default"):
        return False
    if edit.name == "resource-stickiness":
        return score(edit.new) > score(edit.old)
    return (edit.name, edit.new) in CALMING


@dataclass(frozen=True)
class _Stage:
    """A cluster after some lines, when Pacemaker has done its work."""

    site: Site
    state: State
    actions: list[Action] = field(default_factory=list)
    """What the last lines have caused."""

    def after(self, edits: Sequence[Edit]) -> _Stage:
        """Return the cluster's state and Pacemaker's actions after it gets all `edits` at once."""
        if not edits:
            return replace(self, actions=[])
        text = etree.tostring(self.site.cib.root, encoding="unicode")
        for edit in edits:
            text = in_xml(text, edit)
        site = self.site.with_cib(etree.fromstring(text))
        state, actions = transition.follow_change(site, self.site, self.state)
        actions += _replica_actions(site, self.state, state, actions)
        return _Stage(site, state, actions)


def _replica_actions(
    site: Site, before: State, after: State, known: Sequence[Action]
) -> list[Action]:
    """Return the starts and stops of promotable clones that the `known` actions do not tell."""
    reported = {(action.resource, action.what) for action in known}
    actions = []
    for name in (resource.id for resource in site.resources if resource.is_promotable):
        old, new = tuple(before.active.get(name, ())), tuple(after.active.get(name, ()))
        if {*new} - {*old}:
            actions.append(Action(name, "starts", old, new))
        if {*old} - {*new} and (name, "stops") not in reported:
            actions.append(Action(name, "stops", old, new))
    return actions


def _ready(waiting: Sequence[Edit], fixes: Sequence[Fix]) -> list[Edit]:
    """Return the `waiting` edits that need no other waiting edit of their fix to be made first.

    For example, a fix adds a constraint before it deletes one.
    """

    def shape(edit: Edit) -> tuple[str, str, bool]:
        """Return a key that is equal for those edits of a fix whose order does not matter."""
        return edit.kind, "" if edit.kind == "constraint" else edit.name, bool(edit.new)

    blocked, unmade = set(), set(waiting)
    for fix in fixes:
        left = [edit for edit in fix.edits if edit in unmade]
        for number, edit in enumerate(left):
            if shape(edit) != shape(left[0]):
                blocked.update(left[number:])
                break
    return [edit for edit in waiting if edit not in blocked] or [waiting[0]]


def _calmest(stage: _Stage, edits: Sequence[Edit], needed: Sequence[Action]) -> tuple[Edit, _Stage]:
    """Return the one of `edits` that causes the fewest actions beyond `needed`, and its stage.

    Of equal ones, the first is taken.
    """
    tried = []
    for edit in edits:
        following = stage.after([edit])
        needless = sum(action not in needed for action in following.actions)
        if not needless:
            return edit, following
        tried.append((needless, edit, following))
    _, edit, following = min(tried, key=lambda attempt: attempt[0])
    return edit, following


def _undone(
    stage: _Stage, asked: Sequence[Edit], holding: Sequence[Edit]
) -> Iterator[tuple[Edit, list[Action]]]:
    """Simulate undoing `asked`, then `holding`; yield each undo that causes actions, with those.

    `holding` were made before `asked`.
    """
    for edits in (asked, holding):
        undoing = [edit.undo for edit in reversed(edits)]
        if edits is holding and not stage.after(undoing).actions:
            return
        for edit in undoing:
            stage = stage.after([edit])
            if stage.actions:
                yield edit, stage.actions
