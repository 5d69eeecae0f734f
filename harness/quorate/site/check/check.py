"""`quorate check`: from paths to the findings and the forecast of each site."""

import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple

from quorate.errors import InputError
from quorate.risks.file import risks_at
from quorate.risks.risk import Risk
from quorate.site import remedy, tools, versions
from quorate.site.check import accepted, subjects
from quorate.site.check.unused_risks import unused_in_check
from quorate.site.coverage import pasted_text, unanswered_probes
from quorate.site.coverage.not_in_files import not_in_files
from quorate.site.edits.fix import Fix
from quorate.site.fixes.catalogue import fix_for, joined
from quorate.site.fixes.commands import tool_of
from quorate.site.fixes.words import advice
from quorate.site.forecast.forecast import Forecast, forecasts, is_possible
from quorate.site.forecast.simulation import State, present
from quorate.site.read.cib import RENAMED
from quorate.site.read.files import AUTOMATION, FOREIGN, Files, find
from quorate.site.read.source import CONFIGURATIONS, PACEMAKER, Place
from quorate.site.read.two_clusters import refuse_two_clusters
from quorate.site.read.walk import ARCHIVE
from quorate.site.rules.catalogue import RULES, SEVERITIES, rules_for
from quorate.site.rules.hit import Hit
from quorate.site.rules.rule import Rule
from quorate.site.secrets import Secrets
from quorate.site.site import Site
from quorate.text import named

STDIN = Path("-")


class Spot(NamedTuple):
    """One place that breaks a rule."""

    place: Place
    text: str
    harm: accepted.Harm
    instead: str
    """Its fix as advice, or else the rule's remedy with the names of this place."""
    particular: str
    """Only those sentences of the remedy that have the names."""
    fix: Fix
    meant: str = ""
    """The right spelling, if the mistake is a misspelt name."""

    @property
    def subject(self) -> str:
        """The subject with which an accepted risk covers only this place: `mail,/dev/vg0/swap`."""
        return self.harm.exact_subject


@dataclass(frozen=True)
class BrokenRule:
    """A rule, with all places of a site that break it."""

    rule: Rule
    remarks: tuple[Spot, ...]
    fix: Fix
    accepted: Risk | None = None
    """The owner's entry that covers these places."""

    @property
    def remedies(self) -> list[str]:
        """The texts that tell the user how to fix the places for which there is no edit.

        The first of these places gets its whole remedy, the others what differs.
        """
        by_hand = [spot for spot in self.remarks if not spot.fix.edits]
        if not by_hand:
            return []
        whole = by_hand[0].instead
        differences = (
            remedy.drop_repeated_sentences(spot.particular, whole) for spot in by_hand[1:]
        )
        return [whole, *filter(None, dict.fromkeys(differences))]


@dataclass
class Checked:
    """What the files of a site say. Only `site` and `now` have its secrets."""

    site: Site
    secrets: Secrets
    findings: list[BrokenRule] = field(default_factory=list)
    """The worst first."""
    now: State | None = None
    forecasts: list[Forecast] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)
    """Programs that are missing or gave no result, and lines of a post that were not read."""
    unchecked: list[str] = field(default_factory=list)
    """What the files do not show."""
    unused_risks: list[str] = field(default_factory=list)
    """A line for each accepted risk that covers nothing."""

    def of(self, *severities: str) -> list[BrokenRule]:
        """Return the findings that have one of `severities` and are not accepted."""
        return [f for f in self.findings if f.rule.severity in severities and not f.accepted]

    @property
    def accepted(self) -> list[tuple[BrokenRule, Risk]]:
        """The accepted findings, each with the entry that covers it."""
        return [(finding, finding.accepted) for finding in self.findings if finding.accepted]

    @property
    def not_read(self) -> list[str]:
        """A message for each part of the given files that could not be checked.

        With one of them, there is no pass.
        """
        lines = list(self.failed)
        for finding in self.of("error"):
            if finding.rule.is_unread:
                for spot in finding.remarks:
                    names_its_file = spot.harm.state in self.site.files.damaged
                    lines.append(spot.text if names_its_file else f"{spot.place}: {spot.text}")
        return lines

    def note_failure(self, error: object) -> None:
        """Add the message of `error` to `failed`, once and without secrets."""
        if (line := self.secrets.hide(str(error))) not in self.failed:
            self.failed.append(line)

    def forecast_from(self, now: State) -> None:
        """Store `now` as the cluster's state, and compute and store the forecasts from it.

        Raises:
            tools.Failed: the scheduler gives no result.
        """
        self.now, hide = now, self.secrets.hide
        self.forecasts = [
            replace(
                forecast,
                why_unfenced=hide(forecast.why_unfenced),
                caveats=[*map(hide, forecast.caveats)],
                at_boot=[*map(hide, forecast.at_boot)],
                fates=[replace(f, why=hide(f.why)) if f.why else f for f in forecast.fates],
            )
            for forecast in forecasts(self.site, now)
        ]


def clusters(paths: Sequence[Path]) -> list[Files]:
    """Return the files of each cluster: one, unless several folders or archives have a CIB.

    Raises:
        InputError: a path cannot be read, none has a configuration, a risk has a mistake, or the
            files of two clusters lie together.
    """
    files_by_path = {
        path: _read_stdin() if path == STDIN else find(path) for path in dict.fromkeys(paths)
    }
    for path, files in files_by_path.items():
        files.risks += risks_at(path)
    whole = [path for path in files_by_path if path.is_dir() or ARCHIVE.search(path.name)]
    several = sum(bool(files_by_path[path].of(*PACEMAKER)) for path in whole) > 1
    apart = [files_by_path.pop(path) for path in whole if several]
    rest = Files(named([files.name for files in files_by_path.values()]))
    for files in files_by_path.values():
        rest.join(files)
    together = [*apart, rest] if files_by_path else apart
    if not any(files.of(*CONFIGURATIONS) or _is_status(files) for files in together):
        raise InputError(_why_unusable(rest))
    for files in together:
        refuse_two_clusters(files)
        if AUTOMATION in files.skipped and not files.of(*PACEMAKER):
            files.damaged += [f"{name}: {AUTOMATION}" for name in files.skipped.pop(AUTOMATION)]
    return together


def _is_status(files: Files) -> bool:
    """Return whether `files` have a cluster's status, and no damaged file."""
    return bool(files.states) and not files.damaged


def _why_unusable(files: Files) -> str:
    """Return why `files` give nothing to check, as one line."""
    if files.damaged:
        return files.damaged[0]
    for why, names in files.skipped.items():
        if why != FOREIGN:
            return f"{names[0]}: {why}"
    wanted = "name the output of `cibadmin -Q` or `pcs config`, corosync.conf or DRBD's files"
    return f"{files.name}: {FOREIGN}; {wanted}. For logs, type `quorate explain`"


def _read_stdin() -> Files:
    """Return what standard input has, as the files of one cluster."""
    if sys.stdin is None:
        raise InputError("standard input is closed; name a file instead of -")
    files = Files("stdin")
    files.read("stdin", sys.stdin.buffer)
    files.finish()
    if not (
        files.sources or files.states or files.damaged
    ):  # as after `cibadmin -Q |` on a stopped node
        files.damaged.append("stdin: no configuration; did the command before the pipe fail?")
    return files


def check(files: Files, *, forecast: bool = True) -> Checked:
    """Run all rules on a cluster's `files`, and return the findings and the forecasts.

    Raises:
        InputError: a comment accepts a risk without a reason, or there is no such rule.
    """
    return check_site(Site(files), forecast=forecast)


def check_site(site: Site, *, forecast: bool, with_fixes: bool = True) -> Checked:
    """Run all rules on `site`, and return the findings and, if asked for, the forecasts.

    The findings have their remedies only if `with_fixes` is set.

    Raises:
        InputError: as `check`.
    """
    risks = accepted.risks_of(site)
    checked = Checked(site, secrets_of(site))
    hide = checked.secrets.hide
    for line in (*site.failed, *unanswered_probes.failures(site), *pasted_text.not_read(site)):
        checked.note_failure(line)
    broken: list[tuple[Rule, list[Hit]]] = []
    for rule in rules_for(site):
        try:
            broken += _hits_by_certainty(checked, rule)
        except tools.Failed as error:
            checked.note_failure(error)
    broken.sort(key=lambda pair: (SEVERITIES.index(pair[0].severity), pair[0].about == "forecast"))
    for rule, hits in broken:
        if with_fixes:
            spots = [_spot_with_fix(checked, rule, hit, _causes(hit, broken)) for hit in hits]
        else:
            spots = [_spot(checked, rule, hit) for hit in hits]
        checked.findings += _by_risk(checked, rule, spots, risks)
    checked.unused_risks += map(hide, unused_in_check(risks, _subjects_by_rule(checked)))
    if forecast and site.cibs:
        _add_forecasts(checked)
    checked.unchecked += map(hide, not_in_files(site, forecast=checked.now is not None))
    return checked


def _hits_by_certainty(checked: Checked, rule: Rule) -> Iterator[tuple[Rule, list[Hit]]]:
    """Run `rule`, and yield it once with its sure hits and once with its unsure hits.

    A hit is unsure if it has a proviso, or a pasted text blurs it. It is at most a warning.
    """
    by_weight: dict[pasted_text.Weight, list[Hit]] = {}
    for hit in rule.hits(checked.site):
        weight = pasted_text.weight(checked.site, rule.about, hit.place, hit.text)
        weight = "unsure" if hit.unless and weight == "sure" else weight
        by_weight.setdefault(weight, []).append(hit)
    if sure := by_weight.get("sure"):
        yield rule, sure
    if unsure := by_weight.get("unsure"):
        lesser = replace(rule, severity="warning") if rule.severity == "error" else rule
        yield lesser, [replace(hit, unless=hit.unless or pasted_text.UNSURE) for hit in unsure]
        if rule.is_unread:
            for hit in unsure:
                checked.note_failure(f"{hit.place}: {hit.text}; {pasted_text.WAY_OUT}")


def _causes(hit: Hit, broken: list[tuple[Rule, list[Hit]]]) -> list[str]:
    """Return the names of the `broken` rules whose mistakes cause `hit`."""
    return [*dict.fromkeys(rule.name for rule, _ in broken if {*rule.explains} & {*hit.causes})]


def _spot(checked: Checked, rule: Rule, hit: Hit) -> Spot:
    """Return `hit` of `rule` as it is reported: with its remedy and fix, and without secrets."""
    hide = checked.secrets.hide
    text = f"{hit.text} ({hit.unless})" if hit.unless else hit.text
    subject = hide(subjects.subject(checked.site, hit))
    harm = accepted.Harm(subject, hide(hit.subject.part), hide(hit.state), hit.is_grave, hit.value)
    return Spot(hit.place, hide(text), harm, "", "", Fix(rule.name), hit.meant)


def _spot_with_fix(checked: Checked, rule: Rule, hit: Hit, causes: list[str]) -> Spot:
    """Return `hit` as it is reported, with its remedy and its fix.

    If it follows from the rules in `causes`, the remedy is to fix those.
    """
    site, hide = checked.site, checked.secrets.hide
    usual_remedy = _in_its_words(site, rule.instead)
    instead = remedy.fill_in_names(usual_remedy, hit.names)
    particular = remedy.sentences_with_names(usual_remedy, hit.names)
    fix = fix_for(site, rule, [hit], hide)
    if fix.instead:
        instead = particular = fix.instead
    if causes:
        instead = particular = f"Fix {' and '.join(causes)}, from which this follows."
        fix = Fix(rule.name, follows=(*causes,))
    instead = advice(site, fix) or instead
    spot = _spot(checked, rule, hit)
    return spot._replace(instead=hide(instead), particular=hide(particular), fix=fix)


def _in_its_words(site: Site, text: str) -> str:
    """Return the remedy `text` for the tool of `site`, with its names of roles and options."""
    text = remedy.for_tool(text, tool_of(site))
    for option in RENAMED.values():
        text = text.replace(f"-n {option} ", f"-n {site.options[option].name} ")
    for role, sites_word in zip(("Promoted", "Unpromoted"), versions.roles(site), strict=True):
        text = re.sub(rf"(?:(?<=[:=])|(?<=with )){role}\b", sites_word, text)
    return text


def _by_risk(
    checked: Checked, rule: Rule, spots: list[Spot], risks: list[Risk]
) -> Iterator[BrokenRule]:
    """Group the `spots` of `rule` by the accepted risk that covers them; yield a finding for each.

    The spots that no risk covers form one group.
    """
    site, hide = checked.site, checked.secrets.hide
    entries = accepted.RisksOfRule(risks, rule.name, [spot.harm for spot in spots], site.nodes)
    spots_by_risk: dict[Risk | None, list[Spot]] = {}
    for spot in spots:
        risk = entries.covering(spot.harm)
        why_not = "" if risk else entries.why_not_covered(spot.harm)
        text = f"{spot.text} ({hide(why_not)})" if why_not else spot.text
        spots_by_risk.setdefault(risk, []).append(spot._replace(text=text))
    for risk, covered in spots_by_risk.items():
        fix = joined(site, rule, [spot.fix for spot in covered])
        shown = risk and replace(risk, reason=hide(risk.reason))
        yield BrokenRule(rule, (*covered,), fix, shown)


def _subjects_by_rule(checked: Checked) -> dict[str, list[str]]:
    """Return the subject of each place in `checked`, by the name of the broken rule."""
    subjects_by_rule: dict[str, list[str]] = {}
    for finding in checked.findings:
        of_rule = subjects_by_rule.setdefault(finding.rule.name, [])
        of_rule += (spot.subject for spot in finding.remarks)
    return subjects_by_rule


def secrets_of(site: Site) -> Secrets:
    """Return the secrets in a site's files."""
    sources = site.files.sources
    public = [*site.nodes, *site.cib.resources, *(source.name for source in sources)]
    printed = " ".join(f"{rule.title} {rule.consequence} {rule.instead}" for rule in RULES.values())
    return Secrets((source.text for source in sources), " ".join(public), printed)


def _add_forecasts(checked: Checked) -> None:
    """Add the forecasts to `checked`, or note there why there are none."""
    site = checked.site
    if pasted_text.lacks_sections(site):
        checked.unchecked.append("The forecast: lines of Corosync's or DRBD's files are left out")
        return
    if not is_possible(site):
        checked.unchecked.append("The forecast: it needs nodes and constraints; add `cibadmin -Q`")
        return
    try:
        checked.forecast_from(present(site))
    except tools.Failed as error:
        checked.note_failure(error)
