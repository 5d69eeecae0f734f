"""The result of `quorate explain`: as text, and as a page."""

import re
from collections.abc import Iterator, Sequence
from datetime import timedelta, timezone
from itertools import groupby
from pathlib import Path
from time import gmtime

from quorate.incident.chain import Chain, Link
from quorate.incident.course import Outcome, Step
from quorate.incident.equal import grouped
from quorate.incident.explain import MOST_SHOWN, Explanation
from quorate.incident.incidents import Incident
from quorate.incident.line import Line
from quorate.incident.read.times import DATED_S, moment
from quorate.report.accounts import amount, cut, gaps
from quorate.report.bars import Bar, Lanes
from quorate.site.read.source import Place
from quorate.text import counted, named
lazy from quorate.report.rendering import write_html

MOST_STEPS, LONGEST_QUOTE = 12, 400
"""On the terminal. The other forms have all."""
HALF_YEAR_S = 180 * 86400
LANE_LETTERS = 17


def title(found: Explanation) -> str:
    """Return how many incidents there were. An all-clear needs all logs."""
    count, logs = len(found.incidents), f"the logs of {named(found.nodes)}"
    if found.earlier_s is not None:
        return f"The last {count} of at least {count + 1} incidents in {logs}"
    if count:
        return f"{counted(count, 'incident')} in {logs}"
    if found.account.is_whole:
        return f"No incident in {logs}"
    return f"Not all could be read, and nothing was found in the rest of {logs}"


def covered(found: Explanation) -> str:
    """Return the time that the logs cover."""
    ends_s = found.from_s, found.until_s
    if found.until_s < DATED_S:
        return " to ".join(map(moment, ends_s)) if moment(found.from_s) else "without times"
    zone = "as logged" if found.zone_s is None else timezone(timedelta(seconds=found.zone_s))
    has_years = found.until_s - found.from_s > HALF_YEAR_S
    ends = (f"{f'{gmtime(at_s).tm_year} ' * has_years}{moment(at_s)}" for at_s in ends_s)
    return f"{' to '.join(ends)} ({zone})"


def when(incident: Incident) -> str:
    """Return the time of the event that heads an incident."""
    return moment(incident.chains[0].links[0].at_s or incident.from_s)


def repeats(group: list[Incident]) -> str:
    """Return how often an incident happened, if that is more than once."""
    if not group[1:]:
        return ""
    earlier = [*map(when, group[1:])]
    shown = [*earlier[:3], "...", earlier[-1]] if earlier[4:] else earlier
    return f"{len(group)} times; before this one: {', '.join(shown)}."


def effect(chain: Chain) -> str:
    """Return the first link as a sentence. A name keeps its small letter."""
    text = chain.links[0].text
    return f"{text[0].upper()}{text[1:]}." if text.startswith(("the ", "an ")) else f"{text}."


def cause(chain: Chain, earlier: Sequence[Chain] = ()) -> str:
    """Return the other links. Pacemaker's own reason may be all that there is."""
    if again := chain.links[len(untold(chain, earlier)) :]:
        links = (*untold(chain, earlier)[1:], again[0])
        return f"Cause: {', because '.join(link.text for link in links)} (see above)."
    if chain.cause:
        return f"Cause: {chain.cause.sentence}"
    return f"Cause {chain.cause.sentence}" if chain.fetch else "The logs show no earlier cause."


def untold(chain: Chain, earlier: Sequence[Chain]) -> tuple[Link, ...]:
    """Return its links without those at its end with which an earlier chain ends too."""
    ends = {
        tuple(link.text for link in one.links[at:])
        for one in earlier
        for at in range(len(one.links))
    }
    texts = tuple(link.text for link in chain.links)
    return chain.links[: next((at for at in range(1, len(texts)) if texts[at:] in ends), None)]


def sources(links: Sequence[Link]) -> list[Link]:
    """Return one link for each line of a log: the effect, if its cause has the same line."""
    return [next(same) for _, same in groupby(links, lambda link: (link.place, link.at_s or link))]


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
    if not moment(step.from_s):
        end |= {"ok": "done", "failed": "failed"}
    return f"{what} of {step.subject}{where}: {end[step.result]}"


def clock(at_s: float | None) -> str:
    """Return the time of day, or the uptime."""
    return "" if at_s is None else moment(at_s)[7:]


def text(found: Explanation) -> Iterator[str]:
    """Yield the lines for a terminal."""
    yield f"{title(found)}, {covered(found)}"
    yield amount(found.account)
    for sentence, line in gaps(found.account):
        yield from (f"  {sentence}:", f"    | {line}") if line else [f"  {sentence}"]
    yield ""
    for group in grouped(found.incidents):
        yield from _incident(found, group)
    yield from _aside(found)
    for head, lines in (("Clocks, corrected", found.clocks), ("Not seen", unseen(found))):
        yield from (head, *(f"  {relative(line, found)}" for line in lines)) if lines else ()


def unseen(found: Explanation) -> list[str]:
    """Return what was not seen, but for the files that the first lines have named."""
    return [line for line in found.unseen if line not in found.account.unread]


def relative(sentence: str, found: Explanation) -> str:
    """Return a sentence without the folder in the names of its files."""
    return re.sub(rf"(?<!\S){re.escape(found.account.folder)}(?=\S)", "", sentence)


def _incident(found: Explanation, group: list[Incident]) -> Iterator[str]:
    incident = group[0]

    def row(text: str, place: Place, at_s: float | None) -> str:
        return f"    {clock(at_s):8}  {text}  [{found.account.short(place)}]"

    def rows(link: Link) -> Iterator[str]:
        yield row(link.text, link.place, link.at_s)
        if link.place in found.quotes:
            yield f"{'':14}| {cut(found.quotes[link.place], LONGEST_QUOTE)}"

    for number, chain in enumerate(incident.chains):
        yield f"  Also: {effect(chain)}" if number else f"{when(incident)} {effect(chain)}".lstrip()
        earlier = incident.chains[:number]
        yield f"  {cause(chain, earlier)}"
        yield from (
            [f"  Fix: {chain.fix}"] if chain.fix not in ("", *(c.fix for c in earlier)) else []
        )
        yield from [f"  {repeats(group)}"] if group[1:] and not number else []
        yield from (line for link in sources(untold(chain, earlier))[::-1] for line in rows(link))
        yield from _listed(found, "  New just before:", incident.new.get(chain, []), 4)
    if incident.first != incident.chains[0].links[-1]:
        yield from ("  What happened first:", *rows(incident.first))
    steps = [row(action(step), step.place, step.from_s) for step in incident.steps]
    yield from ("  Steps:", *steps[:MOST_STEPS]) if steps else ()
    if steps[MOST_STEPS:]:
        yield f"    and {len(steps) - MOST_STEPS} more; --page and --json have all"
    fates = [row(fate(each), each.line.place, each.line.at_s) for each in incident.outcomes]
    yield from ("  Resources:", *fates, "") if fates else [""]


def _aside(found: Explanation) -> Iterator[str]:
    head = "Errors and warnings that were set aside, as no effect of them is logged"
    yield from _listed(found, head, found.aside[:MOST_SHOWN], 2)
    if found.aside[MOST_SHOWN:]:
        yield f"  and {len(found.aside) - MOST_SHOWN} more; see --page or --json"
    yield from _listed(found, "Rare lines that no rule took", found.rare, 2)


def _listed(found: Explanation, head: str, lines: list[Line], indent: int) -> Iterator[str]:
    yield from [head] if lines else []
    for place in (line.place for line in lines):
        quote = cut(found.quotes[place], LONGEST_QUOTE)
        yield f"{'':{indent}}| {quote}  [{found.account.short(place)}]"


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
    of_all = (title, covered, amount, gaps, unseen, relative, grouped)
    of_one = (when, repeats, effect, cause, fate, action, clock, moment, lanes, untold)
    write_html("incidents", page, (*of_all, *of_one), {"found": found})
