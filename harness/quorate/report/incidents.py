"""The result of `quorate explain`: as text, as data, and as a page."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta, timezone
from pathlib import Path

from quorate.incident.chain import Chain, Link
from quorate.incident.course import Outcome, Step
from quorate.incident.explain import Explanation, moment
from quorate.incident.incidents import Incident
from quorate.report.bars import Bar, Lanes
from quorate.site.read.source import Place
from quorate.site.unchecked import named

MOST_STEPS = 12
"""On the terminal. The other forms have all."""
LANE_LETTERS = 17


def title(found: Explanation) -> str:
    """Return how many incidents there were."""
    count = len(found.incidents)
    return f"{count or 'No'} incident{'s' * (count > 1)} in the logs of {named(found.nodes)}"


def covered(found: Explanation) -> str:
    """Return the time that the logs cover."""
    zone = "as logged" if found.zone_s is None else timezone(timedelta(seconds=found.zone_s))
    return f"{moment(found.from_s)} to {moment(found.until_s)} ({zone})"


def effect(chain: Chain) -> str:
    """Return the first link as a sentence. A name keeps its small letter."""
    text = chain.links[0].text
    return f"The {text[4:]}." if text.startswith("the ") else f"{text}."


def cause(chain: Chain) -> str:
    """Return the other links. Pacemaker's own reason may be all that there is."""
    if chain.cause:
        return f"Cause: {chain.cause.sentence}"
    return f"Cause {chain.cause.sentence}" if chain.fetch else "The logs show no earlier cause."


def fate(outcome: Outcome) -> str:
    """Return what became of a resource."""
    name, source, target = outcome[:3]
    if not target:
        return f"{name} stayed down" if outcome.is_down else f"{name}: no start is logged"
    if source == target:
        return f"{name} was started again on {target}"
    return f"{name} moved from {source} to {target}" if source else f"{name} started on {target}"


def action(step: Step) -> str:
    """Return a step with its length."""
    what = "detection of the loss" if step.what == "detection" else step.what
    where = "" if step.subject == step.node else f" on {step.node}"
    length = f"{step.until_s - step.from_s:.1f} s"
    end = {"ok": length, "failed": f"failed after {length}", "unknown": "no result is logged"}
    return f"{what} of {step.subject}{where}: {end[step.result]}"


def clock(at_s: float | None) -> str:
    """Return the time of day."""
    return "" if at_s is None else moment(at_s)[7:]


def text(found: Explanation) -> Iterator[str]:
    """Yield the lines for a terminal."""
    yield f"{title(found)}, {covered(found)}"
    for incident in found.incidents:
        yield from _incident(incident)
    for head, lines in (("Clocks, corrected", found.clocks), ("Not seen", found.unseen)):
        yield from (head, *(f"  {line}" for line in lines)) if lines else ()


def _incident(incident: Incident) -> Iterator[str]:
    for number, chain in enumerate(incident.chains):
        yield f"{'  Also:' if number else moment(incident.from_s)} {effect(chain)}"
        yield f"  {cause(chain)}"
        yield from [f"  Fix: {chain.fix}"] if chain.fix else []
        yield from map(_row, chain.links[::-1])
    yield from ("  What happened first:", _row(incident.first))
    rows = [Link(action(step), step.place, step.from_s) for step in incident.steps]
    yield from ("  Steps:", *map(_row, rows[:MOST_STEPS])) if rows else ()
    if rows[MOST_STEPS:]:
        yield f"    and {len(rows) - MOST_STEPS} more; --page and --json have all"
    rows = [Link(fate(each), each.line.place, each.line.at_s) for each in incident.outcomes]
    yield from ("  Resources:", *map(_row, rows), "") if rows else [""]


def _row(link: Link) -> str:
    return f"    {clock(link.at_s):8}  {link.text}  [{link.place}]"


def plain(found: Explanation) -> dict[str, object]:
    """Return it for JSON."""
    zone = None if found.zone_s is None else timezone(timedelta(seconds=found.zone_s))

    def time(at_s: float) -> str:
        local = datetime.fromtimestamp(at_s, UTC).replace(tzinfo=zone)
        return local.isoformat(timespec="milliseconds")

    def link(text: str, place: Place, at_s: float | None) -> dict[str, object]:
        return {"text": text, "time": at_s and time(at_s), **place._asdict()}

    def chain(of: Chain) -> dict[str, object]:
        links = [link(*each) for each in of.links]
        return {"links": links, "found": not of.fetch, "fetch": of.fetch, "fix": of.fix}

    def step(of: Step) -> dict[str, object]:
        length_s = None if of.result == "unknown" else round(of.until_s - of.from_s, 3)
        facts = {"step": of.what, "subject": of.subject, "node": of.node, "result": of.result}
        return {**link(action(of), of.place, of.from_s), **facts, "length_s": length_s}

    def resource(of: Outcome) -> dict[str, object]:
        facts = {"resource": of.resource, "from": of.source, "to": of.target, "down": of.is_down}
        return {**link(fate(of), of.line.place, of.line.at_s), **facts}

    incidents = [
        {
            "from": time(incident.from_s),
            "until": time(incident.until_s),
            "first": link(*incident.first),
            "chains": [*map(chain, incident.chains)],
            "steps": [*map(step, incident.steps)],
            "resources": [*map(resource, incident.outcomes)],
        }
        for incident in found.incidents
    ]
    read = {"nodes": found.nodes, "logs": found.logs, "clocks": found.clocks}
    return {"incidents": incidents, **read, "not_seen": found.unseen}


def lanes(incident: Incident) -> Lanes:
    """Return a lane for each node and resource that took a step."""
    bars: dict[str, list[Bar]] = {}
    names: dict[str, str] = {}
    for step in (step for step in incident.steps if step.result != "unknown"):
        name = f"{step.subject} {step.what}"
        if len(name) > LANE_LETTERS:
            name = f"{step.subject[: LANE_LETTERS - len(step.what) - 2]}… {step.what}"
        while names.setdefault(name, step.subject) != step.subject:
            name += "'"
        period = step.from_s - incident.from_s, step.until_s - incident.from_s
        kind = "out" if step.result == "failed" else "phase"
        bars.setdefault(name, []).append(Bar(*period, action(step).partition(":")[0], kind))
    return Lanes(0, max(1, incident.until_s - incident.from_s), bars)


def write_incidents(found: Explanation, page: Path) -> None:
    """Write the page.

    Raises:
        LabError: it cannot be written.
    """
    from quorate.report.rendering import write_html  # the text comes sooner without Jinja

    filters = (title, covered, effect, cause, fate, action, clock, moment, lanes)
    write_html("incidents", page, filters, {"found": found})
