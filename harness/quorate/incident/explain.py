"""`quorate explain`: from paths to the incidents in them, and what they do not show."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from math import inf
from pathlib import Path
from tempfile import TemporaryDirectory
from time import gmtime, strftime

from quorate.errors import InputError
from quorate.incident.evidence import Evidence
from quorate.incident.incidents import Incident, incidents
from quorate.incident.inputs import Inputs
from quorate.incident.line import STACK
from quorate.incident.messages import Kind
from quorate.incident.read.periods import MOST_LINES, Periods
from quorate.incident.read.unpack import Unpacked
from quorate.site.site import short
from quorate.site.unchecked import named

MOST_INCIDENTS = 20


@dataclass
class Explanation:
    """Times are seconds of the wall clock: their UTC form reads as the logs do."""

    nodes: list[str]
    logs: list[str]
    from_s: float
    until_s: float
    zone_s: int | None
    """The offset of that clock from UTC, if a log states it."""
    incidents: list[Incident] = field(default_factory=list)
    """The newest first."""
    unseen: list[str] = field(default_factory=list)
    clocks: list[str] = field(default_factory=list)
    """What was corrected."""


def moment(at_s: float) -> str:
    """Return a time as syslog writes it."""
    return strftime("%b %d %H:%M:%S", gmtime(at_s))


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
        periods = Periods(files.logs, progress) if files.logs else None
        if not (periods and any(log.blocks for log in periods.logs)):
            wanted = (
                "name a journal, pacemaker.log, a crm_report, or what `collect --since` fetched"
            )
            raise InputError([*files.unread, f"{named([*map(str, paths)])}: no log; {wanted}"][0])
        found, inputs = _overview(periods), Inputs(files.configuration, files.inputs)
        for period in periods.between(from_s, until_s)[::-1]:
            if len(found.incidents) > MOST_INCIDENTS:
                break
            progress(f"explaining {moment(period[0])} to {moment(period[1])}")
            evidence = Evidence(periods.lines(*period), inputs)
            for incident in incidents(evidence, from_s, until_s):
                found.incidents.append(incident)
                found.unseen += _unseen(evidence, incident, periods)
                if len(found.incidents) > MOST_INCIDENTS:
                    break
    found.unseen += [*_limits(found, periods, inputs), *files.unread, *sorted(inputs.problems)]
    found.unseen, found.incidents = [*dict.fromkeys(found.unseen)], found.incidents[:MOST_INCIDENTS]
    found.clocks = [
        f"{node} is {abs(lead_s):.0f} s {'ahead' if lead_s > 0 else 'behind'} in {file}."
        for (file, node), lead_s in periods.leads_s.items()
    ]
    return found


def _overview(periods: Periods) -> Explanation:
    nodes = sorted({short(node) for log in periods.logs for node in log.nodes})
    names = sorted(log.name for log in periods.logs)
    return Explanation(nodes, names, *periods.whole, periods.calendar.zone_s)


def _unseen(evidence: Evidence, incident: Incident, periods: Periods) -> Iterator[str]:
    for node in sorted({fact.node for fact in evidence.facts}):
        if not (lines := evidence.lines(node, until_s=incident.until_s)):
            yield f"The logs of {node} from before {moment(incident.until_s)}."
        elif all(line.program.startswith(STACK) or "(" in line.program for line in lines):
            yield f"The journal of {node}, with the words of its kernel and services."
    hosts = sorted({short(host) for host in evidence.names})
    if hosts[1:] and (apart := [host for host in hosts if not periods.clocks.is_compared(host)]):
        yield f"Whether the clock of {named(apart)} is right: no other log has the same events."
    transition = evidence.before(Kind.TRANSITION, incident.until_s)
    if not (transition or evidence.all(Kind.PLANNED) or evidence.all(Kind.UNCLEAN)):
        yield "The decisions of the scheduler: only the DC logs them."
    elif not evidence.input_of(transition):
        yield "The scheduler's inputs, with the constraints: /var/lib/pacemaker/pengine of the DC."


def _limits(found: Explanation, periods: Periods, inputs: Inputs) -> Iterator[str]:
    if not any(log.has_stack for log in periods.logs):
        yield "Any line of Pacemaker or Corosync. Are these the logs of a cluster node?"
    known = inputs.present.nodes if inputs.present and not found.incidents else []
    if len(known) > len(found.nodes):
        yield f"The logs of {named([node for node in known if short(node) not in found.nodes])}."
    for incident in found.incidents[MOST_INCIDENTS:]:
        until = strftime("%Y-%m-%d %H:%M:%S", gmtime(incident.until_s + 1))
        yield f"Incidents before the last {MOST_INCIDENTS}: add `--until '{until}'`."
    for at_s in periods.crowded_s:
        yield f"More than {MOST_LINES:,} lines after {moment(at_s)}: add --since and --until."
