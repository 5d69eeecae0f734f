"""`quorate monitor`: whether a running cluster would fail over now, as one of four statuses."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from enum import IntEnum

from quorate.risks.risk import Risk
from quorate.site.check import subjects
from quorate.site.check.check import BrokenRule, Checked, Spot, check
from quorate.site.collect.collect import HERE, Login, Visit, as_files, fetch
from quorate.site.coverage import unanswered_probes
from quorate.site.rules.running import not_seen
from quorate.site.rules.vm_parts import vm_part_unknown
from quorate.site.site import Site
from quorate.site.takeover import vm_parts


class Status(IntEnum):
    """As a plugin of Nagios exits."""

    OK = 0
    WARNING = 1
    CRITICAL = 2
    UNKNOWN = 3


ORDER = (Status.CRITICAL, Status.UNKNOWN, Status.WARNING, Status.OK)
"""The worst first. What was not seen may hide more than a warning."""


@dataclass(frozen=True)
class Alert:
    """One thing that is wrong."""

    status: Status
    rule: str
    subject: str
    text: str
    remedy: str = ""
    accepted: Risk | None = None
    is_sequel: bool = False
    """Whether it follows from another one."""


@dataclass
class Health:
    """What one call has found."""

    visits: list[Visit] = field(default_factory=list)
    checked: Checked | None = None
    alerts: list[Alert] = field(default_factory=list)
    """The worst first, and causes before what follows from them."""

    @property
    def open(self) -> list[Alert]:
        """The alerts that nobody has accepted."""
        return [alert for alert in self.alerts if not alert.accepted]

    @property
    def status(self) -> Status:
        """The status of the worst alert that nobody has accepted, or OK."""
        return self.open[0].status if self.open else Status.OK


def unknown(text: str) -> Health:
    """Return a health of UNKNOWN with the message `text`, for a check that could not be made."""
    return Health(alerts=[Alert(Status.UNKNOWN, "not-read", subjects.WHOLE, text)])


def check_hosts(
    hosts: Sequence[str], login: Login, risks: Sequence[Risk], *, strict: bool
) -> Health:
    """Collect the files and the state of `hosts`, or else of this node, and return their health.

    Raises:
        InputError: a comment on a node accepts a risk without a reason, or names no rule.
    """
    return judged(fetch(hosts or [HERE], login), risks, strict=strict)


def judged(visits: list[Visit], risks: Sequence[Risk] = (), *, strict: bool = False) -> Health:
    """Return the health of the hosts that were visited. With `strict`, a note is an alert too."""
    health = Health(visits)
    health.alerts += (_alert_of_failed_visit(visit) for visit in visits if visit.error)
    if read := [visit for visit in visits if visit.files]:
        files = as_files(read, "cluster")
        files.risks += risks
        health.checked = checked = check(files, forecast=False)
        health.alerts += _alerts_of_unread_files(checked, read)
        # A node alone reads no other, and a silent one has its own alert.
        has_own_alerts = any(visit.error or visit.host == HERE for visit in visits)
        for finding in checked.findings:
            spots = finding.remarks
            if has_own_alerts:
                spots = _without_unread_nodes(checked.site, finding)
            health.alerts += _alerts_of_finding(replace(finding, remarks=spots), strict=strict)
    health.alerts.sort(key=lambda alert: (ORDER.index(alert.status), alert.is_sequel))
    return health


def _without_unread_nodes(site: Site, finding: BrokenRule) -> tuple[Spot, ...]:
    """Return the places of `finding`, but for those that only say that a node was not read."""
    spots = finding.remarks
    if finding.rule.name == not_seen.name:
        return tuple(spot for spot in spots if spot.harm.part != unanswered_probes.WHOLE_NODE)
    if finding.rule.name == vm_part_unknown.name and set(site.nodes) - site.running.keys():
        probed = {
            (part.guest.id, part.shown_name or part.need.noun)
            for part in vm_parts.every(site)
            if part.need.probe
        }
        return tuple(
            spot
            for spot in spots
            if (spot.harm.subject.partition(",")[0], spot.harm.part) not in probed
        )
    return spots


def _alert_of_failed_visit(visit: Visit) -> Alert:
    """Return the alert for a host that was not read: critical if it was silent, else unknown."""
    subject = visit.host.rpartition("@")[2] or subjects.WHOLE
    if visit.answered or visit.host == HERE:
        return Alert(Status.UNKNOWN, "not-read", subject, visit.error)
    return Alert(Status.CRITICAL, "node-silent", subject, visit.error)


def _alerts_of_unread_files(checked: Checked, read: list[Visit]) -> Iterator[Alert]:
    """Yield an UNKNOWN alert for each failure of the check, and each host that is no member."""
    members = {node.host for node in checked.site.running.values()}
    strangers = [visit.node for visit in read if visit.node not in members]
    texts = checked.failed + [f"{node} is no member of this cluster" for node in strangers]
    for text in texts:
        yield Alert(Status.UNKNOWN, "not-read", subjects.WHOLE, text)


def _alerts_of_finding(finding: BrokenRule, *, strict: bool) -> Iterator[Alert]:
    """Yield an alert for each place of `finding`, if its rule is severe enough for one."""
    rule = finding.rule
    is_outage = rule.about == "forecast"  # critical also as a guess: here all files are given
    if rule.severity == "error" or is_outage:
        status = Status.CRITICAL
    elif rule.name == not_seen.name:
        status = Status.UNKNOWN
    elif rule.severity == "warning" or (strict and rule.severity == "note"):
        status = Status.WARNING
    else:
        return
    for spot in finding.remarks:
        text = f"{rule.title.rstrip('.')}: {spot.text}"
        yield Alert(
            status, rule.name, spot.subject, text, spot.instead, finding.accepted, is_outage
        )
