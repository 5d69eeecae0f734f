"""`quorate check`: from paths to the findings and the forecast of each site."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from quorate.errors import InputError
from quorate.site import tools
from quorate.site.forecast import Forecast, forecasts
from quorate.site.read.files import ARCHIVE, FOREIGN, Files, find
from quorate.site.read.source import Remark
from quorate.site.rules.catalogue import RULES, rule_named
from quorate.site.rules.rule import Rule
from quorate.site.scheduler_input import has_state
from quorate.site.simulation import State, present
from quorate.site.site import Site

IGNORE = re.compile(r"(?:#|<!--)\s*quorate:\s*ignore\b(.*)", re.IGNORECASE)
CONFIGURATIONS = ("cib", "crm", "corosync", "drbd", "guest")


@dataclass(frozen=True)
class Finding:
    """All places of a site that break one rule."""

    rule: Rule
    remarks: tuple[Remark, ...]
    ignored: str = ""
    """The user's reason for switching the rule off."""


@dataclass
class Checked:
    """What the files of a site say."""

    site: Site
    findings: list[Finding]
    """The worst first."""
    now: State | None = None
    forecasts: list[Forecast] = field(default_factory=list)

    def of(self, *severities: str) -> list[Finding]:
        """Return the findings of some severities, but not those that are switched off."""
        return [one for one in self.findings if one.rule.severity in severities and not one.ignored]


def clusters(paths: Sequence[Path]) -> list[Files]:
    """Return the files of each cluster: one, unless several folders or archives have a CIB.

    Raises:
        InputError: a path cannot be read, or none has a configuration.
    """
    found = {path: find(path) for path in paths}
    whole = [path for path in found if path.is_dir() or ARCHIVE.search(path.name)]
    several = sum(bool(found[path].of("cib", "crm")) for path in whole) > 1
    apart = [found.pop(path) for path in whole if several]
    rest = Files(named([*map(str, found)]))
    for files in found.values():
        rest.join(files)
    together = [*apart, rest] if found else apart
    if not any(files.of(*CONFIGURATIONS) for files in together):
        told = [f"{names[0]}: {why}" for why, names in rest.skipped.items() if why != FOREIGN]
        wanted = "name the output of `cibadmin -Q`, corosync.conf or DRBD's files"
        raise InputError([*rest.damaged, *told, f"{rest.name}: {FOREIGN}; {wanted}"][0])
    return together


def check(files: Files, *, forecast: bool = True) -> Checked:
    """Check one site.

    Raises:
        InputError: a rule is switched off without a reason, or there is no such rule.
    """
    site, ignored = Site(files), dict(_ignored(files))
    checked = Checked(site, [])
    for rule in RULES.values():
        try:
            if remarks := rule.remarks(site):
                checked.findings.append(Finding(rule, remarks, ignored.get(rule.name, "")))
        except tools.Failed as error:
            site.unchecked.append(f"{rule.name}: {error}")
    if forecast and site.cibs:
        _forecast(checked)
    site.unchecked += _lacking(site)
    return checked


def named(names: Sequence[str], most: int = 5) -> str:
    """Return the first names, and how many others there are."""
    return ", ".join(names[:most]) + (f" and {len(names) - most} more" if names[most:] else "")


def _forecast(checked: Checked) -> None:
    site = checked.site
    if not site.nodes or not (site.cib.whole or site.constraints.colocations.all):
        site.unchecked.append("The forecast: it needs nodes and constraints; add `cibadmin -Q`")
        return
    try:
        checked.now = present(site)
        checked.forecasts = forecasts(site, checked.now)
    except tools.Failed as error:
        site.unchecked.append(f"The forecast: {error}")
        return
    if not has_state(site):
        site.unchecked.append(
            "The present state: the forecast starts from nodes that have just booted, with good "
            "replicas; add the output of `cibadmin -Q`"
        )


def _ignored(files: Files) -> Iterator[tuple[str, str]]:
    for source in files.sources:
        lines = [line.partition("-->")[0] for line in IGNORE.findall(source.text)]
        if source.kind == "ignore":
            lines = re.findall(r"^ *(\w.*)", source.text, re.MULTILINE)
        for name, _, reason in (line.partition(":") for line in lines):
            if not reason.strip():
                raise InputError(f"{source.name}: ignore {name.strip()}: write `RULE: your reason`")
            yield rule_named(name.strip(), f"{source.name}: ").name, reason.strip()


def _lacking(site: Site) -> Iterator[str]:
    cib, files = site.cib, site.files
    replicas = [one.id for one in site.replicas if not site.drbd_of(one)]
    guests = [one.id for one in cib.of_type("VirtualDomain") if not site.definition_of(one)]
    guessed = " (the forecast supposes `two_node: 1`)" if len(site.nodes) == 2 else ""
    guessed *= "openais" not in site.options["cluster-infrastructure"].text
    lacks = {
        "Pacemaker: add the output of `cibadmin -Q`": not site.cibs,
        f"What {cib.file} lacks, such as fencing: only a part of the configuration is known; add "
        "the output of `cibadmin -Q`": site.cibs and not cib.whole,
        f"Votes and rings{guessed}: add /etc/corosync/corosync.conf": not site.corosyncs,
        f"DRBD's side of {named(replicas)}: add /etc/drbd.d": replicas,
        f"The disks of {named(guests)}: add the output of `virsh dumpxml`": guests,
        "Settings that hold only under a rule: the forecast uses them, the findings do not": (
            cib.find("/rule/../nvpair")
        ),
        "Bundles: the forecast leaves out their containers": cib.find("resources/bundle"),
        "Services, LVM and bridges of the nodes: `quorate collect` fetches their settings": (
            not files.of("units")
        ),
    }
    yield from (text for text, holds in lacks.items() if holds)
    yield "Whether fence devices, agents and handlers work: only a test shows that"
    for why, names in files.skipped.items():
        below = [name.removeprefix(f"{files.name}/") for name in names]
        yield f"Skipped {named(below)}: {why}"
