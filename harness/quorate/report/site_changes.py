"""What to change on a cluster: each fix once, with the findings that it clears, the worst first."""

from dataclasses import dataclass, field

from quorate.report import failover_verdict
from quorate.site.check.check import BrokenRule, Checked
from quorate.site.edits.fix import Edit
from quorate.site.rules.catalogue import SEVERITIES
from quorate.site.rules.fence_devices import fence_device_shares_power


@dataclass(eq=False)
class Change:
    """One fix, as `check` lists it."""

    number: int
    findings: list[BrokenRule]
    """Those that it clears. The first one has brought it."""
    edits: list[Edit]
    """Without those of an earlier change."""
    after: list[int] = field(default_factory=list)
    """The numbers of the earlier changes whose edits it needs."""

    @property
    def title(self) -> str:
        """A sentence that says what to do; without edits, it says what is wrong."""
        first = self.findings[0]
        return f"{first.fix.title}." if self.edits else first.rule.title

    @property
    def rules(self) -> list[str]:
        """The names of the rules whose findings it clears."""
        return [*dict.fromkeys(finding.rule.name for finding in self.findings)]

    @property
    def price(self) -> str:
        """What it costs or risks; "" if nothing."""
        prices = dict.fromkeys(finding.fix.price for finding in self.findings)
        return " ".join(filter(None, prices))

    @property
    def label(self) -> str:
        """Its number, and whether it needs a decision: "Fix 2, by hand"."""
        if not self.edits:
            return f"Fix {self.number}, by hand"
        return f"Fix {self.number}, your choice" if self.price else f"Fix {self.number}"


def by_urgency(checked: Checked) -> list[BrokenRule]:
    """Return the findings of `checked` that are not accepted, in the order in which to fix them.

    What was not read comes first, then the cause of the worst outage, then those of other outages.
    """
    findings = checked.of(*SEVERITIES)
    causes = {rule for f in findings for spot in f.remarks for rule in spot.fix.follows}
    worst_cut = failover_verdict.worst_power_cut(checked)
    worst_reasons = (
        failover_verdict.services_down(checked, worst_cut)[0].causes if worst_cut else ()
    )
    obstacles = failover_verdict.obstacles_by_version(checked)

    def rank(finding: BrokenRule) -> int:
        """Return the class of `finding`. Within a class, the catalogue has the order."""
        rule = finding.rule
        is_cause = rule.name in causes
        classes = [
            rule.is_unread and rule.severity == "error",
            is_cause and not {*rule.explains}.isdisjoint(worst_reasons),
            is_cause,
            rule.about == "forecast" and rule.severity == "error",
            # New hardware takes weeks, and the other errors need not wait for it.
            rule.severity == "error" and rule.name != fence_device_shares_power.name,
            rule.severity == "error",
            finding in obstacles,
            True,
        ]
        return classes.index(True)

    return sorted(findings, key=rank)


def changes_of(checked: Checked) -> list[Change]:
    """Return the changes that clear the findings of `checked`, the most urgent one first."""
    changes: list[Change] = []
    for finding in by_urgency(checked):
        if causes := [change for change in changes if {*change.rules} & {*finding.fix.follows}]:
            for change in causes:
                change.findings.append(finding)
        else:
            _add_fix(finding, changes)
    return changes


def _add_fix(finding: BrokenRule, changes: list[Change]) -> None:
    """Add `finding` to the last of `changes` that it needs, or add a change with what they lack."""
    needed = [change for change in changes if {*change.edits} & {*finding.fix.edits}]
    listed = {edit for change in needed for edit in change.edits}
    edits = [edit for edit in finding.fix.edits if edit not in listed]
    if needed and not edits:
        last = needed.pop()
        last.findings.append(finding)
        last.after = sorted({*last.after, *(change.number for change in needed)})
    else:
        changes.append(Change(len(changes) + 1, [finding], edits, [c.number for c in needed]))


def first_change(checked: Checked) -> str:
    """Return the sentence that names the most urgent change; "" if none is urgent."""
    if not (checked.of("error", "warning") or failover_verdict.obstacles_by_version(checked)):
        return ""
    changes = changes_of(checked)
    verb = "Change" if changes[0].edits else "Fix"
    return f"{verb} this first: {changes[0].title} See fix 1."


def numbers_for(finding: BrokenRule, changes: list[Change]) -> list[int]:
    """Return the numbers of the `changes` that clear `finding`."""
    return [change.number for change in changes if finding in change.findings]
