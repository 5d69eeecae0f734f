"""The result of `quorate check` for people: as text, and as a page."""

import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
lazy from importlib.metadata import version

from quorate.report import (
    failover_verdict,
    forecast_words,
    inventory_words,
    site_changes,
    site_words as words,
)
from quorate.report.manual import Section, sections
from quorate.report.site_changes import Change
from quorate.report.site_instructions import (
    Instruction,
    continued,
    instructions_for,
    instructions_in,
)
from quorate.site.check.check import BrokenRule, Checked
from quorate.site.check.compare import Difference
from quorate.site.fixes.words import listed
from quorate.site.forecast.forecast import Forecast
from quorate.site.rules.catalogue import SEVERITIES
from quorate.site.rules.rule import Rule
lazy from quorate.report.rendering import write_html

PLACES = 6
"""The most places of a finding in the short form."""
WIDTH = 100
UNBROKEN = re.compile(r"`.+?`|\d s\b|See fix \d")
SCREEN = 44
"""The lines of a screen. The short form names fewer places of each finding to fit into them."""


@dataclass(frozen=True)
class View:
    """What the text of a check has."""

    with_verdict: bool = False
    is_short: bool = False
    """Whether lesser findings get only a line, and the inventory is left out."""
    explained: Sequence[str] = ("error",)
    """The severities that the short form explains. Without an error, it also explains warnings."""
    writer: str = ""
    """The command that writes the fixes of the cluster, if there is one."""


WHOLE = View()


def text(
    checked: Checked, difference: Difference | None = None, view: View = WHOLE
) -> Iterator[str]:
    """Yield the lines for a terminal: the verdict, the findings, their fixes, and then the rest."""
    changes = site_changes.changes_of(checked)
    head = [*_head(checked, difference, view)]
    yield from head
    if difference:
        yield from _change_sections(difference)
    title = "New findings" if difference else "Findings"
    yield from _findings_and_fixes(checked, title, changes, view, SCREEN - len(head))
    if difference and (lines := [*words.old_findings(difference)]):
        yield from ("", "Old findings", *wrapped(lines, 2))
    if not difference and (offer := words.offer_of_fixes(checked, view.writer)):
        yield from ("", "Let Quorate write the steps")
        yield from instruction_lines(instructions_in(offer), 2)
    if lines := words.accepted(checked):
        yield from ("", "Accepted risks", *wrapped(lines, 2))
    if not difference:
        yield from _forecast_section(checked, view)
    yield from ("", "Not checked", *wrapped(checked.unchecked, 2))
    if not difference:
        yield from _last_sections(checked, view)


def _findings_and_fixes(
    checked: Checked, title: str, changes: list[Change], view: View, room: int
) -> Iterator[str]:
    """Yield the section `title` within `room` lines, then the fixes and the lesser findings."""
    wanted = [change.number for change in changes if _is_explained(checked, change, view)]
    shown = changes[: max(wanted, default=0)]
    findings = site_changes.by_urgency(checked)
    explained = [finding for finding in findings if site_changes.numbers_for(finding, shown)]
    if explained:
        yield from ("", title)
        yield from _findings_within(room - 2 if view.is_short else None, explained, changes)
    elif not findings:
        yield from ("", f"{title}: {words.nothing(checked)}")
    for change in shown:
        yield from _fix_lines(checked, change, view.writer)
    if lesser := [_headline(finding.rule) for finding in findings if finding not in explained]:
        heading = "Lesser findings" if explained else title
        yield from ("", f"{heading} (-v explains them, and has their fixes)", *wrapped(lesser, 2))


def _head(checked: Checked, difference: Difference | None, view: View) -> Iterator[str]:
    """Yield the first lines: the counts, the verdict, what was not read, and the first change."""
    yield f"{words.name(checked, difference)}: {words.result([checked], difference)}"
    if view.with_verdict:
        yield from wrapped([failover_verdict.conclusion(checked)], 2)
    unread = [f"  Not read: {line}" for line in words.not_read(checked, difference)]
    yield from unread[:PLACES]
    if unread[PLACES:]:
        yield f"  and {len(unread) - PLACES} more; --page and --json have all"
    if not (difference or unread):
        yield from wrapped([site_changes.first_change(checked)], 2)
    yield from wrapped(failover_verdict.without_version(checked), 2)


def _is_explained(checked: Checked, change: Change, view: View) -> bool:
    """Return whether `view` has the instructions for `change`, and explains its findings."""
    severities = {*view.explained} if checked.of("error") else {*view.explained, "warning"}
    obstacles = failover_verdict.obstacles_by_version(checked)
    return not view.is_short or any(
        finding.rule.severity in severities or finding in obstacles for finding in change.findings
    )


def _findings_within(
    room: int | None, findings: Sequence[BrokenRule], changes: list[Change]
) -> list[str]:
    """Return the lines of `findings`, with as many places as fit into `room` lines; None is any."""
    if room is None:
        return [line for finding in findings for line in _finding_lines(finding, changes, None)]
    for places in range(PLACES, 0, -1):
        lines = [line for finding in findings for line in _finding_lines(finding, changes, places)]
        if len(lines) <= room:
            break
    return lines


def _finding_lines(finding: BrokenRule, changes: list[Change], most: int | None) -> Iterator[str]:
    """Yield the lines that explain `finding`, with `most` places; None is the long form."""
    yield from wrapped([_headline(finding.rule)], 2)
    places = [f"    {spot.place}: {spot.text}" for spot in finding.remarks[:most]]
    if more := len(finding.remarks) - len(places):
        places[-1] += f" (and {more} more)"
    yield from places
    numbers = listed([*map(str, site_changes.numbers_for(finding, changes))])
    yield from wrapped([f"{finding.rule.consequence} See fix {numbers}."], 4)
    if most is None:
        yield from wrapped(_references(finding.rule), 4)


def _headline(rule: Rule) -> str:
    """Return the line that names a finding of `rule`."""
    return f"{rule.severity}: {rule.title} [{rule.name}]"


def _references(rule: Rule) -> Iterator[str]:
    """Yield a sentence for each section of the manual that has a measurement behind `rule`."""
    for section in measured(rule):
        yield f'The manual\'s "Known problems" has more under "{section.title}".'


def _fix_lines(checked: Checked, change: Change, writer: str) -> Iterator[str]:
    """Yield the section for `change`: its title, the findings that it clears, and what to type."""
    yield ""
    yield from wrapped([f"{change.label}: {change.title}"], 0)
    yield from wrapped([f"It clears {listed(change.rules)}."], 2)
    yield from instruction_lines(instructions_for(checked, change, writer), 2)


def instruction_lines(instructions: Iterable[Instruction], indent: int) -> Iterator[str]:
    """Yield the lines of `instructions` with `indent`. A command has one line, however long."""
    for sentences, commands in instructions:
        yield from wrapped([sentences], indent, hanging=0)
        yield from (" " * (indent + 4) + command for command in commands)


def _is_power_cut_or_harmful_standby(forecast: Forecast) -> bool:
    """Return whether `forecast` is that of a power cut, or of a standby with an outage."""
    if forecast.event == "standby":
        return any(map(forecast_words.is_alarm, forecast_words.outcome(forecast)))
    return forecast.event == "power"


def _forecast_section(checked: Checked, view: View) -> Iterator[str]:
    """Yield the section "Forecast". The short form has the power cuts, and a standby that harms."""
    forecasts = [
        forecast
        for forecast in checked.forecasts
        if not view.is_short or _is_power_cut_or_harmful_standby(forecast)
    ]
    if forecasts:
        yield from ("", "Forecast")
    for forecast in forecasts:
        yield from (
            f"  {forecast_words.event(forecast)}",
            *wrapped(forecast_words.outcome(forecast), 4),
        )


def _last_sections(checked: Checked, view: View) -> Iterator[str]:
    """Yield the precautions and the inventory; in the short form, only how to get them."""
    if view.is_short:
        yield from ("", "With -v, you get every finding in full, all forecasts, and the inventory.")
        return
    if precautions := words.about_precautions(checked):
        yield from ("", "Precautions", *wrapped(precautions[:1], 2), *wrapped(precautions[1:], 4))
    if inventory := inventory_words.overview(checked):
        lines = [f"{title}: {line}" for title, line in inventory.items()]
        yield from ("", "The cluster", *wrapped(lines, 2))


def _change_sections(difference: Difference) -> Iterator[str]:
    """Yield the sections on what the change `difference` does, and which forecasts get worse."""
    if difference.actions is None:
        return
    yield from ("", "When it is applied", *wrapped(forecast_words.actions(difference.actions), 2))
    yield from ("", "Forecasts that get worse" if difference.worse else "No forecast gets worse")
    for worse in difference.worse:
        yield from (
            f"  {forecast_words.event(worse.after)}",
            *wrapped(forecast_words.worsening(worse), 4),
        )


def rule_lines(rule: Rule) -> Iterator[str]:
    """Yield the lines that explain `rule` for any cluster."""
    yield from wrapped([_headline(rule)], 0)
    yield from wrapped([rule.consequence], 2)
    yield from instruction_lines(instructions_in(f"Fix: {rule.instead}"), 2)
    yield from wrapped(_references(rule), 2)


def wrapped(lines: Iterable[str], indent: int, hanging: int = 2) -> Iterator[str]:
    """Yield `lines` wrapped to the terminal, with `indent`. Code and figures stay whole."""
    first, others = " " * indent, " " * (indent + hanging)
    wrapper = textwrap.TextWrapper(
        WIDTH, first, others, break_long_words=False, break_on_hyphens=False
    )
    for line in lines:
        glued = UNBROKEN.sub(lambda code: code[0].replace(" ", "\xa0"), line)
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


def write_check(
    sites: Sequence[Checked], page: Path, difference: Difference | None = None, writer: str = ""
) -> None:
    """Write the HTML file `page` with the results for `sites`. `writer` is as in `View`.

    Raises:
        LabError: it cannot be written.
    """
    rules = (finding.rule for checked in sites for finding in checked.of(*SEVERITIES))
    now = datetime.now().astimezone().isoformat(sep=" ", timespec="minutes")
    values = {
        "sites": sites,
        "difference": difference,
        "words": words,
        "failover_verdict": failover_verdict,
        "forecast_words": forecast_words,
        "inventory_words": inventory_words,
        "changes_of": site_changes.changes_of,
        "first_change": site_changes.first_change,
        "instructions_for": instructions_for,
        "writer": writer,
        "cited": [section for rule in rules for section in measured(rule)],
        "made": f"{now}, by Quorate {version('quorate-ha')}",
    }
    write_html("check", page, (measured, counts, continued, instructions_in), values)
