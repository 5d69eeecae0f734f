"""`quorate explain`: from paths to the incidents in them, and what they do not show."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import islice
from math import inf
from pathlib import Path
from tempfile import TemporaryDirectory
from time import gmtime, strftime

from quorate.errors import InputError
from quorate.incident.account import Account, account, why_no_log
from quorate.incident.equal import likeness
from quorate.incident.evidence import Evidence
from quorate.incident.incidents import Incident, incidents
from quorate.incident.inputs import Inputs
from quorate.incident.line import Line
from quorate.incident.messages import understood
from quorate.incident.ranking.novel import MOST, in_order, novel, outstanding
from quorate.incident.ranking.weights import is_weighty
from quorate.incident.read.periods import BEFORE_S, MOST_LINES, Periods
from quorate.incident.read.times import DATED_S, moment
from quorate.incident.read.unpack import Unpacked
from quorate.incident.spans import SLACK_S
from quorate.incident.unseen import unseen, unseen_orders, unseen_shutdowns
from quorate.site.read.source import Place
from quorate.site.site import short
from quorate.text import named

MOST_INCIDENTS = 20
"""So many different ones are told."""
MOST_COUNTED, MOST_PARSED = 1000, 2**22
"""More equal ones are counted only up to that number, and until so many bytes have been parsed."""
MOST_ASIDE, MOST_SHOWN = 100, 8


@dataclass
class Explanation:
    """Times are seconds of the wall clock: their UTC form reads as the logs do."""

    nodes: list[str]
    account: Account
    from_s: float
    until_s: float
    zone_s: int | None
    """The offset of that clock from UTC, if a log states it."""
    incidents: list[Incident] = field(default_factory=list)
    """The newest first."""
    earlier_s: float | None = None
    """The end of the last incident that is left out."""
    aside: list[Line] = field(default_factory=list)
    """The errors and warnings of logs without an incident. Only `quotes` has their safe text."""
    rare: list[Line] = field(default_factory=list)
    """The most telling other lines of logs in which nothing has hit a service or a node."""
    quotes: dict[Place, str] = field(default_factory=dict)
    """The lines that all of these name, as the logs have them but for secrets."""
    unseen: list[str] = field(default_factory=list)
    clocks: list[str] = field(default_factory=list)
    """What was corrected."""


def explain(
    paths: Sequence[Path],
    from_s: float = -inf,
    until_s: float = inf,
    progress: Callable[[str], None] = lambda _: None,
) -> Explanation:
    """Read logs, folders and archives.

    Raises:
        InputError: a path is missing or too large, or none has a log.
    """
    with TemporaryDirectory(prefix="quorate-") as scratch:
        files = Unpacked(Path(scratch), progress)
        for path in dict.fromkeys(paths):
            files.add(path, alone=len(paths) == 1)
        inputs = Inputs(files.configuration, files.inputs)
        periods = Periods(files.logs, progress) if files.logs else None
        if not (periods and any(log.blocks for log in periods.used)):
            raise InputError(why_no_log(paths, account(files, [], inputs.hide)))
        nodes = sorted({short(node) for log in periods.logs for node in log.nodes})
        given = account(files, periods.logs, inputs.hide)
        found = Explanation(nodes, given, *periods.whole, periods.calendar.zone_s)
        _search(found, periods, inputs, (from_s, until_s), progress)
    found.unseen += [*_limits(found, periods, inputs), *files.unread, *sorted(inputs.problems)]
    if from_s > found.until_s or until_s < found.from_s:
        found.unseen.insert(0, "Any line from the time that --since and --until choose.")
    else:
        found.from_s, found.until_s = max(found.from_s, from_s), min(found.until_s, until_s)
    found.unseen = [*dict.fromkeys(found.unseen)]
    found.clocks = [
        f"{node} is {abs(lead_s):.0f} s {'ahead' if lead_s > 0 else 'behind'} in {file}."
        if abs(lead_s) < DATED_S
        else f"{file} has no dates; it got those of the events that it shares with other logs."
        for (file, node), lead_s in periods.leads_s.items()
    ]
    return found


def _search(
    found: Explanation,
    periods: Periods,
    inputs: Inputs,
    asked: tuple[float, float],
    progress: Callable[[str], None],
) -> None:
    """Add the incidents, from the newest to the last one that is told."""
    kinds: set[object] = set()
    for period in periods.between(*asked)[::-1]:
        progress(f"explaining {moment(period[0])} to {moment(period[1])}")
        is_costly = sum(log.parsed for log in periods.logs) > MOST_PARSED
        most = MOST_INCIDENTS if is_costly else MOST_COUNTED
        evidence = Evidence(periods.lines(*period), inputs)
        within = max(asked[0], period[0]), min(asked[1], period[1])
        for incident in incidents(evidence, *within):
            is_first = likeness(incident) not in kinds
            kinds.add(likeness(incident))
            if len(found.incidents) >= most or len(kinds) > MOST_INCIDENTS:
                found.earlier_s = incident.until_s
                return
            found.incidents.append(incident)
            found.unseen += unseen(evidence, incident, periods)
            if is_first:
                _add_new(incident, periods)
            _quote(found, periods, evidence, _places(incident))
        if not found.incidents:
            found.unseen += unseen_orders(evidence, *asked)
            found.unseen += unseen_shutdowns(evidence, *within)
    if all(chain.is_lesser for incident in found.incidents for chain in incident.chains):
        progress("ranking the other lines")
        _add_rest(found, periods, inputs, asked)


def _add_new(incident: Incident, periods: Periods) -> None:
    told = [incident.first, *(link for chain in incident.chains for link in chain.links)]
    first, *others = incident.chains
    for chain in [first, *(chain for chain in others if chain.fetch)][:MOST_SHOWN]:
        near, usual = periods.near(chain.begin_s - BEFORE_S, chain.begin_s + SLACK_S)
        shown = {line.shape for lines in incident.new.values() for line in lines}
        incident.new[chain] = [e for e in novel(near, usual, chain, told) if e.shape not in shown]


def _places(incident: Incident) -> dict[Place, float]:
    """Return the lines that an incident names, with their times."""
    links = (incident.first, *(link for chain in incident.chains for link in chain.links))
    return (
        {link.place: link.at_s or incident.from_s for link in links}
        | {step.place: step.until_s for step in incident.steps}
        | {outcome.line.place: outcome.line.at_s for outcome in incident.outcomes}
        | {line.place: line.at_s for lines in incident.new.values() for line in lines}
    )


def _quote(
    found: Explanation, periods: Periods, evidence: Evidence, places: dict[Place, float]
) -> None:
    logs = {log.name: log for log in periods.logs}
    for place, at_s in places.items():
        if place.file in logs and place not in found.quotes:
            text = logs[place.file].text(place.line)
            found.quotes[place] = evidence.inputs.hide(text, evidence.site_at(at_s))


def _add_rest(
    found: Explanation, periods: Periods, inputs: Inputs, asked: tuple[float, float]
) -> None:
    """Add what stands out in the whole logs. A lesser incident may not be what the reader seeks."""
    lines, usual = periods.whole_logs(*asked)
    best, notable = outstanding(lines, usual, asked[1])
    found.aside = [] if found.incidents else notable[:MOST_ASIDE]
    shown = {e.shape for e in lines if e.place in found.quotes}
    shown |= {line.shape for line in found.aside[:MOST_SHOWN]}
    rare = [line for line in best if line.shape not in shown]
    told_s = {at_s for each in found.incidents for at_s in (each.from_s, each.until_s)}
    apart = (e for e in rare if is_weighty(e) and all(abs(e.at_s - s) > SLACK_S for s in told_s))
    chosen = [*rare[: 0 if found.incidents else MOST], *islice(apart, MOST_SHOWN)]
    found.rare = in_order([*dict.fromkeys(chosen)][:MOST_SHOWN])
    places = {line.place: line.at_s for line in (*found.aside, *found.rare)}
    _quote(found, periods, Evidence(filter(understood, lines), inputs), places)


def _limits(found: Explanation, periods: Periods, inputs: Inputs) -> Iterator[str]:
    if not any(log.has_stack for log in periods.logs):
        doubt = "" if found.incidents else " Are these the logs of a cluster node?"
        yield "Any line of Pacemaker or Corosync." + doubt
    known = inputs.present.nodes if inputs.present and not found.incidents else []
    if len(known) > len(found.nodes):
        yield f"The logs of {named([node for node in known if short(node) not in found.nodes])}."
    yield from periods.guesses
    for log in (log for log in periods.used if log.style == "untimed"):
        yield f"The times of {log.name}: only the order of its lines counts."
    if found.earlier_s is not None:
        count = len(found.incidents)
        until = strftime("%Y-%m-%d %H:%M:%S", gmtime(found.earlier_s + 1))
        yield f"Incidents before the last {count}: add `--until '{until}'`."
    for at_s in periods.crowded_s:
        yield f"More than {MOST_LINES:,} lines after {moment(at_s)}: add --since and --until."
