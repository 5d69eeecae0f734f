"""`quorate check --fixes`: makes the fixes in a copy, and keeps those that prove right there."""

from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace

from quorate.errors import InputError
from quorate.programs.quorate_edit.edit import Stop
from quorate.site.check.check import BrokenRule, Checked
from quorate.site.check.compare import Difference, compare
from quorate.site.edits.fix import Edit, Fix
from quorate.site.fixes.catalogue import RECIPES, precautions
from quorate.site.fixes.copy import Copy
from quorate.site.rules.catalogue import SEVERITIES, rule_named
from quorate.text import named

ALL = "all"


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

    @classmethod
    def of(cls, checked: Checked) -> Fixed:
        """Return a site without any fix."""
        return cls(checked, Copy(checked.site))

    @property
    def findings(self) -> list[BrokenRule]:
        """Those of the copy, but not the accepted ones."""
        found = self.before.findings
        if both := self.difference:
            compared = {
                one.rule.name for one in both.old.findings
            }  # not what the nodes have loaded
            found = [one for one in found if one.rule.name not in compared]
            found += (*both.unchanged, *both.new.findings)
        return [one for one in found if not one.accepted]

    @property
    def left(self) -> list[Fix]:
        """The fix for each finding of the copy, and each precaution that was not taken."""
        site = self.difference.new.site if self.difference else self.before.site
        own = {one.rule: one for one in (*(f.fix for f in self.findings), *precautions(site))}
        return [
            Fix(rule, by_hand=self.refused[rule]) if rule in self.refused else fix
            for rule, fix in own.items()
        ]


def fixed(checked: Checked, chosen: Collection[str] = ()) -> Fixed:
    """Return `checked` with each plain fix, and with those of the rules in `chosen`.

    A fix may uncover another finding, so this goes on until no fix is left.

    Raises:
        InputError: a part was not read, or a rule in `chosen` has no fix.
    """
    for name in (name for name in chosen if name != ALL):
        if rule_named(name, "--choose: ").name not in RECIPES:
            raise InputError(f"--choose {name}: only you can fix that; see `quorate rules {name}`")
    for line in checked.not_read:
        raise InputError(f"--fixes needs all files to be read: {line}")
    now, tried = Fixed.of(checked), set[str]()
    while wanted := [one for one in now.left if one.rule not in tried and _is_wanted(one, chosen)]:
        batch = _without_conflicts(wanted)
        try:
            now = with_fixes(now, batch)
        except Stop:  # find out which of them it is
            for fix in batch:
                try:
                    now = with_fixes(
                        now, [one for one in now.left if one.rule == fix.rule and one.edits]
                    )
                except Stop as error:
                    now.refused[fix.rule] = checked.secrets.hide(str(error))
        tried |= {one.rule for one in batch}
    return now


def _is_wanted(fix: Fix, chosen: Collection[str]) -> bool:
    return fix.kind == "plain" or (fix.kind == "choice" and bool({ALL, fix.rule} & {*chosen}))


def _without_conflicts(fixes: Sequence[Fix]) -> list[Fix]:
    """Return `fixes` but for those that give a setting of an earlier one another value."""
    taken: dict[tuple[str, str, str], set[Edit]] = {}
    found = []
    for fix in fixes:
        own: dict[tuple[str, str, str], set[Edit]] = {}
        for edit in fix.edits:
            own.setdefault((edit.kind, edit.owner, edit.name), set()).add(edit)
        if all(taken.get(setting, edits) == edits for setting, edits in own.items()):
            taken |= own
            found.append(fix)
    return found


def with_fixes(now: Fixed, more: Sequence[Fix]) -> Fixed:
    """Return the site with `more` fixes.

    Raises:
        Stop: one cannot be made, leaves its finding, or does harm.
    """
    if not more:
        return now
    fixes, copy = _chained([*now.fixes, *more]), Copy(now.before.site)
    for edit in dict.fromkeys(edit for fix in fixes for edit in fix.edits):
        copy.apply(edit)
    difference = compare(copy.files(), now.before.site.files, forecast=False, with_actions=True)
    then = replace(now, copy=copy, fixes=fixes, difference=difference)
    for line in difference.new.not_read:
        raise Stop(f"the edited copy cannot be read: {line}")
    before, after = _counts(now.findings or difference.old.of(*SEVERITIES)), _counts(then.findings)
    serious = {one.rule.name for one in then.findings if one.rule.severity in ("error", "warning")}
    if brought := sorted(serious & {*(after - before)}):
        raise Stop(f"it would bring {named(brought)}")
    if any(0 < before[fix.rule] <= after[fix.rule] for fix in more):
        raise Stop("the usual one leaves the finding here")
    earlier = now.difference and now.difference.actions
    disturbed = [one.resource for one in difference.actions or () if one not in (earlier or ())]
    if disturbed and (more[1:] or more[0].kind == "plain"):
        raise Stop(f"it would stop, start or move {named(disturbed)}")
    return then


def _counts(findings: Sequence[BrokenRule]) -> Counter[str]:
    return Counter(one.rule.name for one in findings for _ in one.remarks)


def _chained(fixes: Sequence[Fix]) -> list[Fix]:
    """Return `fixes` with one edit for a setting that changes twice, so that a step can repeat."""
    whole: dict[tuple[object, ...], Edit] = {}
    for edit in (edit for fix in fixes for edit in fix.edits):
        first = whole.get(key := (*edit.setting, edit.old), edit)
        whole[key] = whole[(*edit.setting, edit.new)] = replace(first, new=edit.new)
    last = {(*edit.setting, edit.old): edit for edit in whole.values()}
    final = {key: last[(*edit.setting, edit.old)] for key, edit in whole.items()}
    return [
        replace(fix, edits=(*dict.fromkeys(final[(*e.setting, e.old)] for e in fix.edits),))
        for fix in fixes
    ]
