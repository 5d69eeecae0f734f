"""`quorate explain`: from paths to the incidents in them, and what they do not show."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import islice
from math import inf
from pathlib import Path
from tempfile import TemporaryDirectory
from time import gmtime, strftime

from quorate.errors import InputError
from quorate.incident.account import Account, account_for_files, why_no_log
from quorate.incident.equal import likeness
from quorate.incident.evidence import Evidence
from quorate.incident.incidents import Incident, incidents
from quorate.incident.inputs import Inputs
from quorate.incident.line import Line
from quorate.incident.messages import fact_of
from quorate.incident.ranking.novel import MOST, in_order, outstanding_lines, rare_lines_before
from quorate.incident.ranking.weights import is_weighty
from quorate.incident.read.periods import BEFORE_S, MOST_LINES, Periods
from quorate.incident.read.times import DATED_S, moment
from quorate.incident.read.unpack import Unpacked
from quorate.incident.spans import SLACK_S
from quorate.incident.unseen import missing_for_incident, unseen_orders, unseen_shutdowns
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
    """Return the incidents and their causes from the logs, folders and archives in `paths`.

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
            raise InputError(why_no_log(paths, account_for_files(files, [], inputs.hide)))
        nodes = sorted({short(node) for log in periods.logs for node in log.nodes})
        files_read = account_for_files(files, periods.logs, inputs.hide)
        explanation = Explanation(nodes, files_read, *periods.whole, periods.calendar.zone_s)
        _add_incidents(explanation, periods, inputs, (from_s, until_s), progress)
    explanation.unseen += [
        *_missing_evidence(explanation, periods, inputs),
        *files.unread,
        *sorted(inputs.problems),
    ]
    if from_s > explanation.until_s or until_s < explanation.from_s:
        explanation.unseen.insert(0, "Any line from the time that --since and --until choose.")
    else:
        explanation.from_s, explanation.until_s = (
            max(explanation.from_s, from_s),
            min(explanation.until_s, until_s),
        )
    explanation.unseen = [*dict.fromkeys(explanation.unseen)]
    explanation.clocks = [
        _clock_correction(file, node, lead_s) for (file, node), lead_s in periods.leads_s.items()
    ]
    return explanation


def _clock_correction(file: str, node: str, lead_s: float) -> str:
    """Return the sentence for a clock that was `lead_s` ahead of the others in `file`."""
    if abs(lead_s) >= DATED_S:
        return f"{file} has no dates; it got those of the events that it shares with other logs."
    direction = "ahead" if lead_s > 0 else "behind"
    return f"{node} is {abs(lead_s):.0f} s {direction} in {file}."


def _add_incidents(
    explanation: Explanation,
    periods: Periods,
    inputs: Inputs,
    asked: tuple[float, float],
    progress: Callable[[str], None],
) -> None:
    """Add the incidents to `explanation`, from the newest until there are too many."""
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
            if len(explanation.incidents) >= most or len(kinds) > MOST_INCIDENTS:
                explanation.earlier_s = incident.until_s
                return
            explanation.incidents.append(incident)
            explanation.unseen += missing_for_incident(evidence, incident, periods)
            if is_first:
                _add_rare_lines_before(incident, periods)
            _add_quotes(explanation, periods, evidence, _quoted_places(incident))
        if not explanation.incidents:
            explanation.unseen += unseen_orders(evidence, *asked)
            explanation.unseen += unseen_shutdowns(evidence, *within)
    if all(chain.is_lesser for incident in explanation.incidents for chain in incident.chains):
        progress("ranking the other lines")
        _add_outstanding_lines(explanation, periods, inputs, asked)


def _add_rare_lines_before(incident: Incident, periods: Periods) -> None:
    """Add to `incident` the rare lines before each chain that needs them."""
    links = [incident.first, *(link for chain in incident.chains for link in chain.links)]
    first, *others = incident.chains
    for chain in [first, *(chain for chain in others if chain.fetch)][:MOST_SHOWN]:
        near, usual = periods.near(chain.begin_s - BEFORE_S, chain.begin_s + SLACK_S)
        shown = {line.shape for lines in incident.new.values() for line in lines}
        incident.new[chain] = [
            candidate
            for candidate in rare_lines_before(near, usual, chain, links)
            if candidate.shape not in shown
        ]


def _quoted_places(incident: Incident) -> dict[Place, float]:
    """Return the lines that an incident names, with their times."""
    links = (incident.first, *(link for chain in incident.chains for link in chain.links))
    return (
        {link.place: link.at_s or incident.from_s for link in links}
        | {step.place: step.until_s for step in incident.steps}
        | {outcome.line.place: outcome.line.at_s for outcome in incident.outcomes}
        | {line.place: line.at_s for lines in incident.new.values() for line in lines}
    )


def _add_quotes(
    explanation: Explanation, periods: Periods, evidence: Evidence, places: dict[Place, float]
) -> None:
    """Add the log's own text for each of `places` to `explanation`, without secrets."""
    logs = {log.name: log for log in periods.logs}
    for place, at_s in places.items():
        if place.file in logs and place not in explanation.quotes:
            text = logs[place.file].text(place.line)
            explanation.quotes[place] = evidence.inputs.hide(text, evidence.site_at(at_s))


def _add_outstanding_lines(
    explanation: Explanation, periods: Periods, inputs: Inputs, asked: tuple[float, float]
) -> None:
    """Add the notable and rare lines of the whole logs to `explanation`.

    A lesser incident may not be what the reader seeks.
    """
    lines, usual = periods.whole_logs(*asked)
    best, notable = outstanding_lines(lines, usual, asked[1])
    explanation.aside = [] if explanation.incidents else notable[:MOST_ASIDE]
    shown = {line.shape for line in lines if line.place in explanation.quotes}
    shown |= {line.shape for line in explanation.aside[:MOST_SHOWN]}
    rare = [line for line in best if line.shape not in shown]
    borders_s = {
        at_s for incident in explanation.incidents for at_s in (incident.from_s, incident.until_s)
    }

    def is_apart_from_incidents(line: Line) -> bool:
        """Return whether `line` is not close to the beginning or the end of any incident."""
        return all(abs(line.at_s - at_s) > SLACK_S for at_s in borders_s)

    chosen = [] if explanation.incidents else rare[:MOST]
    chosen += islice(filter(is_apart_from_incidents, filter(is_weighty, rare)), MOST_SHOWN)
    explanation.rare = in_order([*dict.fromkeys(chosen)][:MOST_SHOWN])
    places = {line.place: line.at_s for line in (*explanation.aside, *explanation.rare)}
    _add_quotes(explanation, periods, Evidence(filter(fact_of, lines), inputs), places)


def _missing_evidence(explanation: Explanation, periods: Periods, inputs: Inputs) -> Iterator[str]:
    """Yield a sentence for each log, time or incident that the answer lacks."""
    if not any(log.has_stack for log in periods.logs):
        doubt = "" if explanation.incidents else " Are these the logs of a cluster node?"
        yield "Any line of Pacemaker or Corosync." + doubt
    known = inputs.present.nodes if inputs.present and not explanation.incidents else []
    if len(known) > len(explanation.nodes):
        without_logs = [node for node in known if short(node) not in explanation.nodes]
        yield f"The logs of {named(without_logs)}."
    yield from periods.guesses
    for log in (log for log in periods.used if log.style == "untimed"):
        yield f"The times of {log.name}: only the order of its lines counts."
    if explanation.earlier_s is not None:
        count = len(explanation.incidents)
        until = strftime("%Y-%m-%d %H:%M:%S", gmtime(explanation.earlier_s + 1))
        yield f"Incidents before the last {count}: add `--until '{until}'`."
    for at_s in periods.crowded_s:
        yield f"More than {MOST_LINES:,} lines after {moment(at_s)}: add --since and --until."
