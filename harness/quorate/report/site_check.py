"""The result of `quorate check` as text, as a page, as JSON and as SARIF."""

import os
import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from pathlib import Path
from urllib.parse import quote

from quorate.report.manual import FILE, Section, sections
from quorate.report.site_words import event, outcome, overview
from quorate.site.check import Checked, Finding
from quorate.site.read.source import Remark
from quorate.site.rules.catalogue import SEVERITIES
from quorate.site.rules.rule import Rule

PLACES = 6
"""Places of a finding on the terminal. The other forms have all."""
PARTS = {"Findings": ("error", "warning", "note"), "The next release": ("upgrade",)}


def text(checked: Checked) -> Iterator[str]:
    """Yield the lines for a terminal."""
    yield f"The cluster in {checked.site.files.name}"
    for title, line in overview(checked).items():
        yield from _wrapped(f"{title}: {line}", 2)
    yield from ["", "Forecast"] * bool(checked.forecasts)
    for forecast in checked.forecasts:
        yield f"  {event(forecast)}"
        yield from (part for line in outcome(forecast) for part in _wrapped(line, 4))
    for title, severities in PARTS.items():
        yield from ("", title if checked.of(*severities) else f"{title}: nothing found")
        for finding in checked.of(*severities):
            yield from explained(finding.rule, finding.remarks)
    yield from ("", "Not checked")
    yield from (part for line in unchecked(checked) for part in _wrapped(line, 2))
    yield ""


def explained(rule: Rule, remarks: Sequence[Remark] = ()) -> Iterator[str]:
    """Yield a rule, with the places that break it."""
    yield from _wrapped(f"{rule.severity}: {rule.title} [{rule.name}]", 2)
    yield from (f"    {remark.place}: {remark.text}" for remark in remarks[:PLACES])
    if remarks[PLACES:]:
        yield f"    and {len(remarks) - PLACES} more; --page and --json have all"
    yield from _wrapped(rule.consequence, 4)
    yield from _wrapped(f"Instead: {rule.instead}", 4)
    for section in measured(rule):
        yield f"    Measured: {FILE.resolve()}#{section.anchor}"


def _wrapped(line: str, indent: int) -> list[str]:
    return textwrap.wrap(
        " " * indent + line,
        100,
        subsequent_indent=" " * (indent + 2),
        break_long_words=False,
        break_on_hyphens=False,
    )


def measured(rule: Rule) -> list[Section]:
    """Return the manual's finding behind a rule, if there is one."""
    return [one for one in sections() if rule.manual and one.title.startswith(rule.manual)]


def unchecked(checked: Checked) -> list[str]:
    """Return what was not checked, with the rules that the user has switched off."""
    off = (f"Switched off: {f.rule.name}: {f.ignored}" for f in checked.findings if f.ignored)
    return [*off, *checked.site.unchecked]


def counts(sites: Sequence[Checked]) -> list[list[str]]:
    """Return a table with its head: how many rules each site breaks."""
    rows = [
        [*(str(len(one.of(kind))) for kind in SEVERITIES), one.site.files.name] for one in sites
    ]
    return [[*SEVERITIES, "cluster"], *rows]


def write_check(sites: Sequence[Checked], page: Path) -> None:
    """Write the page.

    Raises:
        LabError: it cannot be written.
    """
    from quorate.report.page import write_page  # its imports take longer than a check
    from quorate.runs.run_folder import now, this_machine

    words = {one.__name__: one for one in (overview, event, outcome, measured, unchecked, counts)}
    rules = (finding.rule for one in sites for finding in one.of(*SEVERITIES))
    cited = [section for rule in rules for section in measured(rule)]
    made = f"{now()}, by Quorate {this_machine()['quorate']}"
    write_page("check", page, sites=sites, parts=PARTS, cited=cited, made=made, **words)


def plain(checked: Checked) -> dict[str, object]:
    """Return the JSON form of a site."""
    return {
        "name": checked.site.files.name,
        "files": {source.name: source.kind for source in checked.site.files.sources},
        "cluster": overview(checked),
        "forecast": [*map(asdict, checked.forecasts)],
        "findings": [
            {
                "rule": finding.rule.name,
                "severity": finding.rule.severity,
                **remark.place._asdict(),
                "detail": remark.text,
                "title": finding.rule.title,
                "consequence": finding.rule.consequence,
                "instead": finding.rule.instead,
            }
            for finding in checked.of(*SEVERITIES)
            for remark in finding.remarks
        ],
        "not_checked": unchecked(checked),
        "skipped": checked.site.files.skipped,
    }


def sarif(sites: Sequence[Checked]) -> dict[str, object]:
    """Return the findings as SARIF 2.1.0."""
    findings = [finding for one in sites for finding in one.findings]
    rules = [
        {
            "id": rule.name,
            "shortDescription": {"text": rule.title},
            "fullDescription": {"text": rule.consequence},
            "help": {"text": rule.instead},
        }
        for rule in dict.fromkeys(finding.rule for finding in findings)
    ]
    results = [_result(finding, remark) for finding in findings for remark in finding.remarks]
    run = {"tool": {"driver": {"name": "Quorate", "rules": rules}}, "results": results}
    return {"version": "2.1.0", "runs": [run]}


def _result(finding: Finding, remark: Remark) -> dict[str, object]:
    file = {"uri": quote(os.fsencode(os.path.relpath(remark.place.file)))}
    where = {"artifactLocation": file, "region": {"startLine": remark.place.line}}
    reasons = [finding.ignored] if finding.ignored else []
    return {
        "ruleId": finding.rule.name,
        "level": finding.rule.severity.replace("upgrade", "note"),
        "message": {"text": f"{finding.rule.title} {remark.text}"},
        "locations": [{"physicalLocation": where}],
        "suppressions": [{"kind": "inSource", "justification": why} for why in reasons],
    }
