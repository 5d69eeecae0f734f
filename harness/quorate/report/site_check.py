"""The result of `quorate check` for people: as text, and as a page."""

import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from pathlib import Path
lazy from importlib.metadata import version

from quorate.report import site_words as words
from quorate.report.manual import FILE, Section, sections
from quorate.site.check.check import BrokenRule, Checked
from quorate.site.check.compare import Difference
from quorate.site.rules.catalogue import SEVERITIES
from quorate.site.rules.rule import Rule
lazy from quorate.report.rendering import write_html

PLACES = 6
"""Places of a finding on the terminal. The other forms have all."""
SEVERITIES_OF_TODAY = ("error", "warning", "note")
WIDTH = 100


def text(
    checked: Checked, difference: Difference | None = None, *, with_verdict: bool = False
) -> Iterator[str]:
    """Yield the lines for a terminal: the verdict and the findings first, the inventory last."""
    yield f"{words.name(checked, difference)}: {words.result([checked], difference)}"
    if with_verdict:
        yield from wrapped([words.conclusion(checked)], 2)
    yield from _first_lines(
        [f"Not read: {line}" for line in words.not_read(checked, difference)], 2
    )
    yield from wrapped(words.without_version(checked), 2)
    if difference:
        yield from _change_sections(difference)
    yield from _findings_section(
        checked, "New findings" if difference else "Findings", SEVERITIES_OF_TODAY
    )
    yield from _findings_section(checked, "The next release", ("upgrade",))
    if difference and (lines := [*words.old_findings(difference)]):
        yield from ("", "Old findings", *wrapped(lines, 2))
    if not difference:
        yield from _fixes_section(checked)
    if lines := words.accepted(checked):
        yield from ("", "Accepted risks", *wrapped(lines, 2))
    if not difference:
        yield from _cluster_sections(checked)
    yield from ("", "Not checked", *wrapped(checked.unchecked, 2), "")


def _fixes_section(checked: Checked) -> Iterator[str]:
    """Yield the section that announces what `--fixes` writes, if that is anything."""
    counts, precautions = words.about_fixes(checked), words.about_precautions(checked)
    if counts or precautions:
        yield from ("", "Fixes")
    if counts:
        yield from wrapped([counts], 2)
    yield from wrapped(precautions[:1], 2)
    yield from wrapped(precautions[1:], 4)


def _cluster_sections(checked: Checked) -> Iterator[str]:
    """Yield the lines of the sections "Forecast" and "The cluster"."""
    if checked.forecasts:
        yield from ("", "Forecast")
    for forecast in checked.forecasts:
        yield from (f"  {words.event(forecast)}", *wrapped(words.outcome(forecast), 4))
    if inventory := [f"{title}: {line}" for title, line in words.overview(checked).items()]:
        yield from ("", "The cluster", *wrapped(inventory, 2))


def _change_sections(difference: Difference) -> Iterator[str]:
    """Yield the sections on what the change `difference` does, and which forecasts get worse."""
    if difference.actions is None:
        return
    yield from ("", "When it is applied", *wrapped(words.actions(difference.actions), 2))
    yield from ("", "Forecasts that get worse" if difference.worse else "No forecast gets worse")
    for worse in difference.worse:
        yield from (f"  {words.event(worse.after)}", *wrapped(words.worsening(worse), 4))


def _findings_section(checked: Checked, title: str, severities: Sequence[str]) -> Iterator[str]:
    """Yield the section `title` with the findings of `severities`."""
    findings = checked.of(*severities)
    yield from ("", title if findings else f"{title}: {words.nothing(checked)}")
    for finding in findings:
        yield from rule_lines(finding.rule, finding)


def rule_lines(rule: Rule, finding: BrokenRule | None = None) -> Iterator[str]:
    """Yield the lines that explain `rule`, with the places and remedies of its `finding`."""
    yield from wrapped([f"{rule.severity}: {rule.title} [{rule.name}]"], 2)
    spots = finding.remarks if finding else ()
    first, *others = finding.remedies if finding else [rule.instead]
    yield from _first_lines([f"{spot.place}: {spot.text}" for spot in spots], 4)
    likewise = (f"Also: {remedy}" for remedy in others[: PLACES - 1])
    label = words.LABELS[finding.fix.kind] if finding else "Instead"
    yield from wrapped([rule.consequence, f"{label}: {first}", *likewise], 4)
    for section in measured(rule):
        yield f"    Measured: {FILE.resolve()}#{section.anchor}"


def _first_lines(lines: Sequence[str], indent: int) -> Iterator[str]:
    """Yield the first few `lines` with `indent`, and then how many more there are."""
    yield from (" " * indent + line for line in lines[:PLACES])
    if len(lines) > PLACES:
        yield " " * indent + f"and {len(lines) - PLACES} more; --page and --json have all"


def wrapped(lines: Iterable[str], indent: int) -> Iterator[str]:
    """Yield `lines` wrapped to the terminal, with `indent`. Text in backticks is not broken."""
    wrapper = textwrap.TextWrapper(
        WIDTH, " " * indent, " " * (indent + 2), break_long_words=False, break_on_hyphens=False
    )
    for line in lines:
        glued = re.sub("`.+?`", lambda code: code[0].replace(" ", "\xa0"), line)
        yield from (part.replace("\xa0", " ") for part in wrapper.wrap(glued))


def measured(rule: Rule) -> list[Section]:
    """Return the manual's section with the measurement behind `rule`, if there is one."""
    return [
        section for section in sections() if rule.manual and section.title.startswith(rule.manual)
    ]


def counts(sites: Sequence[Checked]) -> list[list[str]]:
    """Return a table with its head: how many rules each site breaks."""
    rows = [[*SEVERITIES, "cluster"]]
    for checked in sites:
        numbers = [str(len(checked.of(severity))) for severity in SEVERITIES]
        rows.append([*numbers, checked.site.files.name])
    return rows


def write_check(sites: Sequence[Checked], page: Path, difference: Difference | None = None) -> None:
    """Write the HTML file `page` with the results for `sites`.

    Raises:
        LabError: it cannot be written.
    """
    rules = (finding.rule for checked in sites for finding in checked.of(*SEVERITIES))
    now = datetime.now().astimezone().isoformat(sep=" ", timespec="minutes")
    values = {
        "sites": sites,
        "difference": difference,
        "words": words,
        "cited": [section for rule in rules for section in measured(rule)],
        "made": f"{now}, by Quorate {version('quorate-ha')}",
    }
    write_html("check", page, (measured, counts), values)
