"""`quorate check --fixes`: makes the fixes in a copy, and keeps those that prove right there."""

from collections import Counter
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from quorate.errors import InputError
from quorate.programs.quorate_edit.edit import Stop
from quorate.site import tools
from quorate.site.check.check import BrokenRule, Checked
from quorate.site.check.compare import Difference, compare_copy
from quorate.site.edits.fix import Edit, Fix
from quorate.site.fixes.catalogue import precautions
from quorate.site.fixes.copy import Copy
from quorate.site.fixes.route import Route, first_guess, route_of
from quorate.site.fixes.withheld import why_withheld
from quorate.site.forecast.simulation import present
from quorate.site.forecast.transition import follow_change
from quorate.site.rules.catalogue import SEVERITIES, rule_named
from quorate.text import named

ALL = "all"
MOST_ROUNDS = 12
"""Two fixes that raise each other's timeouts would never end."""
START_FENCE_DEVICES = ("fence-device-stopped", "fence-device-banned")
"""A device that shares its node's power is reported once it can run, and is better than none."""


@dataclass
class Fixed:
    """A site after some fixes."""

    before: Checked
    copy: Copy
    fixes: list[Fix] = field(default_factory=list)
    difference: Difference | None = None
    """From the site to its copy; None while there is no fix."""
    refused: dict[str, str] = field(default_factory=dict)
    """Why the fix of a rule was not right in the copy."""
    route: Route | None = None
    """What Pacemaker does after each line; None if the scheduler was not asked."""

    @classmethod
    def of(cls, checked: Checked) -> Fixed:
        """Return a `Fixed` for the `checked` site to which no fix has been applied yet."""
        return cls(checked, Copy(checked.site))

    @property
    def findings(self) -> list[BrokenRule]:
        """The findings that remain in the fixed copy, without the accepted ones."""
        findings = self.before.findings
        if self.difference:
            # What the nodes have loaded may not have been compared. Its findings stay.
            compared = {finding.rule.name for finding in self.difference.old.findings}
            findings = [finding for finding in findings if finding.rule.name not in compared]
            findings += (*self.difference.unchanged, *self.difference.new.findings)
        return [finding for finding in findings if not finding.accepted]

    @property
    def left(self) -> list[Fix]:
        """The fixes not yet applied: for the remaining findings and for the open precautions."""
        site = self.difference.new.site if self.difference else self.before.site
        of_findings = [finding.fix for finding in self.findings]
        by_rule = {fix.rule: fix for fix in (*of_findings, *precautions(site))}
        left = []
        for rule, fix in by_rule.items():
            reason = self.refused.get(rule) or why_withheld(site, fix.edits)
            if fix.edits and self.fixes and not reason:
                # Only the files as they were given show what the nodes have not loaded yet.
                earlier = [edit for applied in self.fixes for edit in applied.edits]
                reason = why_withheld(self.before.site, [*earlier, *fix.edits])
            left.append(Fix(rule, by_hand=reason) if reason else fix)
        return left


def fixed(checked: Checked, chosen: Collection[str] = ()) -> Fixed:
    """Return `checked` with each plain fix, and with those of the rules in `chosen`.

    A fix may uncover another finding, or make a refused fix right. So this goes on until no fix is
    left, and a second run on the result writes nothing.

    Raises:
        InputError: a part was not read, or a rule in `chosen` has no fix.
    """
    for name in chosen:
        if name != ALL and not rule_named(name, "--choose: ").fix:
            raise InputError(f"--choose {name}: only you can fix that; see `quorate rules {name}`")
    if checked.not_read:
        raise InputError(f"--fixes needs all files to be read: {checked.not_read[0]}")
    now = Fixed.of(checked)
    fixes_at_last_try: list[Fix] = []
    for _ in range(MOST_ROUNDS):
        if wanted := [fix for fix in now.left if _is_wanted(fix, chosen)]:
            now = _with_right_ones(now, _without_conflicts(wanted))
        elif now.refused and now.fixes != fixes_at_last_try:
            now, fixes_at_last_try = replace(now, refused={}), now.fixes
        else:
            break
    return _with_route(now)


def _is_wanted(fix: Fix, chosen: Collection[str]) -> bool:
    """Return whether `fix` is plain, or is a choice whose rule is in `chosen`."""
    is_chosen = ALL in chosen or fix.rule in chosen
    return fix.kind == "plain" or (fix.kind == "choice" and is_chosen)


def _without_conflicts(fixes: Sequence[Fix]) -> list[Fix]:
    """Return `fixes` but for those that give a setting of an earlier one another value."""
    taken: dict[tuple[str, str, str], set[Edit]] = {}
    agreeing = []
    for fix in fixes:
        by_setting: dict[tuple[str, str, str], set[Edit]] = {}
        for edit in fix.edits:
            by_setting.setdefault((edit.kind, edit.owner, edit.name), set()).add(edit)
        if all(taken.get(setting, edits) == edits for setting, edits in by_setting.items()):
            taken |= by_setting
            agreeing.append(fix)
    return agreeing


def _with_right_ones(now: Fixed, batch: Sequence[Fix]) -> Fixed:
    """Return `now` with each fix of `batch` that `with_fixes` accepts; note why others failed."""
    try:
        return with_fixes(now, batch)
    except Stop as error:
        if len(batch) == 1:
            reason = now.before.secrets.hide(str(error))
            return replace(now, refused=now.refused | {batch[0].rule: reason})
    for rule in (fix.rule for fix in batch):
        still_needed = [fix for fix in now.left if fix.rule == rule and fix.edits]
        now = _with_right_ones(now, still_needed)
    return now


def with_fixes(now: Fixed, more: Sequence[Fix]) -> Fixed:
    """Apply the fixes of `now` and `more` to a copy of the site, check it, and return the result.

    Raises:
        Stop: one cannot be made, leaves its finding, or does harm.
    """
    if not more:
        return now
    fixes = _merge_chains([*now.fixes, *more])
    if fixes == now.fixes:
        raise Stop("the usual one leaves the finding here")
    copy = Copy(now.before.site)
    for edit in dict.fromkeys(edit for fix in fixes for edit in fix.edits):
        copy.apply(edit)
    difference = compare_copy(copy.files(), now.before)
    if difference.new.not_read:
        raise Stop(f"the edited copy cannot be read: {difference.new.not_read[0]}")
    then = replace(now, copy=copy, fixes=fixes, difference=difference)

    before = _places_by_rule(now.findings or difference.old.of(*SEVERITIES))
    after = _places_by_rule(then.findings)
    serious = {f.rule.name for f in then.findings if f.rule.severity in ("error", "warning")}
    if any(fix.rule in START_FENCE_DEVICES for fix in more):
        serious.discard("fence-device-shares-power")
    if brought := sorted(serious & {*(after - before)}):
        raise Stop(f"it would bring {named(brought)}")
    if any(0 < before[fix.rule] <= after[fix.rule] for fix in more):
        raise Stop("the usual one leaves the finding here")

    is_one_choice = len(more) == 1 and more[0].kind == "choice"
    if not is_one_choice and (disturbed := _disturbed_resources(now.difference, difference)):
        raise Stop(f"it would stop, start or move {named(disturbed)}")
    return then


def _disturbed_resources(before: Difference | None, after: Difference) -> list[str]:
    """Return the resources that the fixes from the copy `before` to the copy `after` disturb.

    A fix may only change what an earlier one does: with more stickiness, a VM restarts in place
    and does not move. So the scheduler is asked what it does once the earlier fixes have settled.
    """
    earlier = (before.actions or []) if before else []
    actions = [action for action in after.actions or () if action not in earlier]
    if before and earlier and actions:
        with suppress(tools.Failed):
            _, actions = follow_change(after.new.site, before.new.site, present(before.new.site))
    return [*dict.fromkeys(action.resource for action in actions)]


def _places_by_rule(findings: Sequence[BrokenRule]) -> Counter[str]:
    """Count the places of `findings` by the name of their rule."""
    return Counter(finding.rule.name for finding in findings for _ in finding.remarks)


def _merge_chains(fixes: Sequence[Fix]) -> list[Fix]:
    """Return `fixes` with one fix for each rule, and one edit for a setting that changes twice.

    Only so can a step be repeated.
    """
    chains: list[list[Edit]] = []
    by_last_value: dict[tuple[object, ...], list[Edit]] = {}
    for edit in dict.fromkeys(edit for fix in fixes for edit in fix.edits):
        chain = by_last_value.pop((*edit.setting, edit.old), [])
        if not chain:
            chains.append(chain)
        chain.append(edit)
        by_last_value[*edit.setting, edit.new] = chain
    whole = {edit: replace(chain[0], new=chain[-1].new) for chain in chains for edit in chain}

    by_rule: dict[str, Fix] = {}
    for fix in fixes:
        earlier = by_rule.get(fix.rule, replace(fix, edits=()))
        edits = dict.fromkeys([*earlier.edits, *(whole[edit] for edit in fix.edits)])
        changes = tuple(edit for edit in edits if edit.old != edit.new)
        by_rule[fix.rule] = replace(earlier, edits=changes, price=earlier.price or fix.price)
    return [fix for fix in by_rule.values() if fix.edits]


def _with_route(done: Fixed) -> Fixed:
    """Return `done` with the order of its edits, and with what Pacemaker does after each."""
    route = None
    if done.difference and done.difference.actions is not None:
        acts = bool(done.difference.actions)
        try:
            route = route_of(done.before.site, done.fixes, acts_in_the_end=acts)
        except (tools.Failed, Stop) as error:
            done.before.note_failure(error)
    order = (route or first_guess(done.fixes)).edits
    positions = {edit: position for position, edit in enumerate(order)}

    def on_route(edit: Edit) -> Edit:
        """Return `edit` with its position, and with what the scheduler has said of it."""
        return replace(
            edit,
            position=positions.get(edit, 0),
            causes_actions=bool(route and edit in route.actions),
            spares_services=bool(route and route.spares_services(done.before.site, edit)),
        )

    fixes = [replace(fix, edits=tuple(map(on_route, fix.edits))) for fix in done.fixes]
    return replace(done, fixes=fixes, route=route)
