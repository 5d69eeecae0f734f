"""The result of `quorate check` for programs: JSON and SARIF."""

import os
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict
from urllib.parse import quote

from quorate.programs.quorate_edit.edit import Stop
from quorate.report.inventory_words import overview
from quorate.site.check.check import BrokenRule, Checked, Spot
from quorate.site.check.compare import Difference
from quorate.site.edits.fix import Fix
from quorate.site.fixes import folder
from quorate.site.fixes.copy import Copy
from quorate.site.fixes.copy_files import edited_text, replacements
from quorate.site.fixes.masking import Masker


def plain(checked: Checked, difference: Difference | None = None) -> dict[str, object]:
    """Return the JSON form of `checked`, with its `difference` from an older version."""
    form: dict[str, object] = {
        "name": checked.site.files.name,
        "not_read": checked.not_read,
        "files": {source.name: source.kind for source in checked.site.files.sources},
        "cluster": overview(checked),
        "forecast": [*map(asdict, checked.forecasts)],
        "findings": _json_findings(checked.findings),
        "fixes": [
            folder.plain(finding.fix) for finding in checked.findings if not finding.accepted
        ],
        "accepted": [
            _json_finding(finding, spot)
            | {"reason": risk.reason, "by": risk.by, "until": risk.until and str(risk.until)}
            for finding, risk in checked.accepted
            for spot in finding.remarks
        ],
        "unused_risks": checked.unused_risks,
        "not_checked": [*checked.failed, *checked.unchecked],
        "skipped": checked.site.files.skipped,
    }
    if difference:
        actions = difference.actions
        form["against"] = {
            "name": difference.old.site.files.name,
            "not_read": difference.old.not_read,
            "actions": None if actions is None else [*map(asdict, actions)],
            "worse": [*map(asdict, difference.worse)],
            "unchanged": _json_findings(difference.unchanged),
            "gone": _json_findings(difference.gone),
        }
    return form


def _json_findings(findings: Iterable[BrokenRule]) -> list[dict[str, object]]:
    """Return a JSON object for each place of the `findings` that are not accepted."""
    return [
        _json_finding(finding, spot)
        for finding in findings
        if not finding.accepted
        for spot in finding.remarks
    ]


def _json_finding(finding: BrokenRule, spot: Spot) -> dict[str, object]:
    """Return the JSON object for `finding` at one `spot`."""
    return {
        "rule": finding.rule.name,
        "severity": finding.rule.severity,
        **spot.place._asdict(),
        "detail": spot.text,
        "title": finding.rule.title,
        "consequence": finding.rule.consequence,
        "instead": spot.instead,
        "subject": spot.subject,
    }


def sarif(sites: Sequence[Checked]) -> dict[str, object]:
    """Return the findings of `sites` as a SARIF 2.1.0 log."""
    findings = [finding for checked in sites for finding in checked.findings]
    rules = [
        {
            "id": rule.name,
            "shortDescription": {"text": rule.title},
            "fullDescription": {"text": rule.consequence},
            "help": {"text": rule.instead},
        }
        for rule in {finding.rule.name: finding.rule for finding in findings}.values()
    ]
    results, failed = [], []
    for checked in sites:
        for finding in checked.findings:
            results += _sarif_results(checked, finding)
        failed += [{"level": "error", "message": {"text": line}} for line in checked.failed]
    run = {
        "tool": {"driver": {"name": "Quorate", "rules": rules}},
        "invocations": [{"executionSuccessful": not failed, "toolExecutionNotifications": failed}],
        "results": results,
    }
    return {"version": "2.1.0", "runs": [run]}


def _sarif_results(checked: Checked, finding: BrokenRule) -> list[dict[str, object]]:
    """Return a SARIF result for each place of `finding`.

    The first place has the fix for all, so that nobody applies it twice.
    """
    first, *others = (_sarif_result(finding, remark) for remark in finding.remarks)
    changes = [] if finding.accepted else [*_sarif_changes(checked, finding.fix)]
    text = f"{finding.fix.title}. {finding.fix.price}".strip()
    fixes = [{"description": {"text": text}, "artifactChanges": changes}]
    return [first | {"fixes": fixes} if changes else first, *others]


def _sarif_changes(checked: Checked, fix: Fix) -> Iterator[dict[str, object]]:
    """Yield what `fix` replaces in each file; nothing if that would show a secret."""
    copy = Copy(checked.site)
    try:
        for edit in fix.edits:
            copy.apply(edit)
    except Stop:
        return
    pieces = {name: [*replacements(copy, name)] for name, new in copy.changed.items() if new}
    masker = Masker(checked.site)
    for name in filter(copy.original, pieces):
        public = masker.mask(name, edited_text(copy, name))
        for *_, text in pieces[name]:
            if text not in public or checked.secrets.hide(text) != text:
                return
    for name, replaced in pieces.items():
        yield {
            "artifactLocation": _sarif_location(name),
            "replacements": [
                {
                    "deletedRegion": {"charOffset": offset, "charLength": size},
                    "insertedContent": {"text": text},
                }
                for offset, size, text in replaced
            ],
        }


def _sarif_location(name: str) -> dict[str, str]:
    """Return SARIF's location of the file `name`, relative to the working directory."""
    return {"uri": quote(os.fsencode(os.path.relpath(name)))}


def _sarif_result(finding: BrokenRule, remark: Spot) -> dict[str, object]:
    """Return the SARIF result for `finding` at the place of `remark`."""
    file = _sarif_location(remark.place.file)
    where = {"artifactLocation": file, "region": {"startLine": remark.place.line}}
    reasons = [finding.accepted.justification] if finding.accepted else []
    return {
        "ruleId": finding.rule.name,
        "level": finding.rule.severity.replace("upgrade", "note"),
        "message": {"text": f"{finding.rule.title} {remark.text}"},
        "locations": [{"physicalLocation": where}],
        "suppressions": [{"kind": "inSource", "justification": why} for why in reasons],
    }
