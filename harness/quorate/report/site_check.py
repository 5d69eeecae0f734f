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
OF_TODAY = ("error", "warning", "note")
WIDTH = 100


def text(
    checked: Checked, difference: Difference | None = None, *, with_verdict: bool = False
) -> Iterator[str]:
    """Yield the lines for a terminal: the verdict and the findings first, the inventory last."""
    yield f"{words.name(checked, difference)}: {words.result([checked], difference)}"
    if with_verdict:
        yield from wrapped([words.conclusion(checked)], 2)
    yield from _first([f"Not read: {line}" for line in words.not_read(checked, difference)], 2)
    yield from wrapped(words.without_version(checked), 2)
    if difference:
        yield from _change(difference)
    yield from _findings(checked, "New findings" if difference else "Findings", OF_TODAY)
    yield from _findings(checked, "The next release", ("upgrade",))
    if difference and (lines := [*words.old_findings(difference)]):
        yield from ("", "Old findings", *wrapped(lines, 2))
    if not difference:
        yield from _fixes(checked)
    if lines := words.accepted(checked):
        yield from ("", "Accepted risks", *wrapped(lines, 2))
    if not difference:
        yield from _cluster(checked)
    yield from ("", "Not checked", *wrapped(checked.unchecked, 2), "")


def _fixes(checked: Checked) -> Iterator[str]:
    """Yield the section that announces what `--fixes` writes, if that is anything."""
    counts, precautions = words.about_fixes(checked), words.about_precautions(checked)
    if counts or precautions:
        yield from ("", "Fixes")
    if counts:
        yield from wrapped([counts], 2)
    yield from wrapped(precautions[:1], 2)
    yield from wrapped(precautions[1:], 4)


def _cluster(checked: Checked) -> Iterator[str]:
    if checked.forecasts:
        yield from ("", "Forecast")
    for forecast in checked.forecasts:
        yield from (f"  {words.event(forecast)}", *wrapped(words.outcome(forecast), 4))
    if inventory := [f"{title}: {line}" for title, line in words.overview(checked).items()]:
        yield from ("", "The cluster", *wrapped(inventory, 2))


def _change(difference: Difference) -> Iterator[str]:
    if difference.actions is None:
        return
    yield from ("", "When it is applied", *wrapped(words.actions(difference.actions), 2))
    yield from ("", "Forecasts that get worse" if difference.worse else "No forecast gets worse")
    for worse in difference.worse:
        yield from (f"  {words.event(worse.after)}", *wrapped(words.worsening(worse), 4))


def _findings(checked: Checked, title: str, severities: Sequence[str]) -> Iterator[str]:
    findings = checked.of(*severities)
    yield from ("", title if findings else f"{title}: {words.nothing(checked)}")
    for finding in findings:
        yield from explained(finding.rule, finding)


def explained(rule: Rule, finding: BrokenRule | None = None) -> Iterator[str]:
    """Yield a rule, with the places that break it."""
    yield from wrapped([f"{rule.severity}: {rule.title} [{rule.name}]"], 2)
    spots, (first, *others) = (
        (finding.remarks, finding.remedies) if finding else ((), [rule.instead])
    )
    yield from _first([f"{spot.place}: {spot.text}" for spot in spots], 4)
    likewise = (f"Also: {remedy}" for remedy in others[: PLACES - 1])
    label = words.LABELS[finding.fix.kind] if finding else "Instead"
    yield from wrapped([rule.consequence, f"{label}: {first}", *likewise], 4)
    for section in measured(rule):
        yield f"    Measured: {FILE.resolve()}#{section.anchor}"


def _first(lines: Sequence[str], indent: int) -> Iterator[str]:
    yield from (" " * indent + line for line in lines[:PLACES])
    if lines[PLACES:]:
        yield " " * indent + f"and {len(lines) - PLACES} more; --page and --json have all"


def wrapped(lines: Iterable[str], indent: int) -> Iterator[str]:
    """Yield lines that fit. What is in backticks stays on one line, so that it can be copied."""
    wrapper = textwrap.TextWrapper(
        WIDTH, " " * indent, " " * (indent + 2), break_long_words=False, break_on_hyphens=False
    )
    for line in lines:
        glued = re.sub("`.+?`", lambda code: code[0].replace(" ", "\xa0"), line)
        yield from (part.replace("\xa0", " ") for part in wrapper.wrap(glued))


def measured(rule: Rule) -> list[Section]:
    """Return the manual's finding behind a rule, if there is one."""
    return [one for one in sections() if rule.manual and one.title.startswith(rule.manual)]


def counts(sites: Sequence[Checked]) -> list[list[str]]:
    """Return a table with its head: how many rules each site breaks."""
    rows = [
        [*(str(len(one.of(kind))) for kind in SEVERITIES), one.site.files.name] for one in sites
    ]
    return [[*SEVERITIES, "cluster"], *rows]


def write_check(sites: Sequence[Checked], page: Path, difference: Difference | None = None) -> None:
    """Write the page.

    Raises:
        LabError: it cannot be written.
    """
    rules = (finding.rule for one in sites for finding in one.of(*SEVERITIES))
    now = datetime.now().astimezone().isoformat(sep=" ", timespec="minutes")
    values = {
        "sites": sites,
        "difference": difference,
        "words": words,
        "cited": [section for rule in rules for section in measured(rule)],
        "made": f"{now}, by Quorate {version('quorate-ha')}",
    }
    write_html("check", page, (measured, counts), values)
