"""The result of `quorate explain`: as text, and as a page."""

import re
from collections.abc import Iterator, Sequence
from datetime import timedelta, timezone
from itertools import groupby
from pathlib import Path
from time import gmtime

from quorate.incident.chain import Chain, Link
from quorate.incident.course import Outcome, Step
from quorate.incident.equal import group_equal_incidents
from quorate.incident.explain import MOST_SHOWN, Explanation
from quorate.incident.incidents import Incident
from quorate.incident.line import Line
from quorate.incident.read.times import DATED_S, moment
from quorate.report.accounts import amount_read, cut, reading_gaps
from quorate.report.bars import Bar, Lanes
from quorate.site.read.source import Place
from quorate.text import counted, named
lazy from quorate.report.rendering import write_html

MOST_STEPS, LONGEST_QUOTE = 12, 400
"""On the terminal. The other forms have all."""
HALF_YEAR_S = 180 * 86400
LANE_LETTERS = 17


def headline(explanation: Explanation) -> str:
    """Return how many incidents `explanation` has. An all-clear needs all logs."""
    count, logs = len(explanation.incidents), f"the logs of {named(explanation.nodes)}"
    if explanation.earlier_s is not None:
        return f"The last {count} of at least {count + 1} incidents in {logs}"
    if count:
        return f"{counted(count, 'incident')} in {logs}"
    if explanation.account.is_whole:
        return f"No incident in {logs}"
    return f"Not all could be read, and nothing was found in the rest of {logs}"


def covered_period(explanation: Explanation) -> str:
    """Return the time that the logs cover."""
    ends_s = explanation.from_s, explanation.until_s
    if explanation.until_s < DATED_S:
        return " to ".join(map(moment, ends_s)) if moment(explanation.from_s) else "without times"
    zone = (
        "as logged"
        if explanation.zone_s is None
        else timezone(timedelta(seconds=explanation.zone_s))
    )
    if explanation.until_s - explanation.from_s > HALF_YEAR_S:
        ends = [f"{gmtime(at_s).tm_year} {moment(at_s)}" for at_s in ends_s]
    else:
        ends = [moment(at_s) for at_s in ends_s]
    return f"{' to '.join(ends)} ({zone})"


def incident_time(incident: Incident) -> str:
    """Return the time of the event that heads an incident."""
    return moment(incident.chains[0].links[0].at_s or incident.from_s)


def repeats_sentence(group: list[Incident]) -> str:
    """Return how often an incident happened, if that is more than once."""
    if len(group) == 1:
        return ""
    earlier = [*map(incident_time, group[1:])]
    shown = [*earlier[:3], "...", earlier[-1]] if len(earlier) > 4 else earlier
    return f"{len(group)} times; before this one: {', '.join(shown)}."


def effect_sentence(chain: Chain) -> str:
    """Return the first link of `chain` as a sentence. A name keeps its small letter."""
    text = chain.links[0].text
    return f"{text[0].upper()}{text[1:]}." if text.startswith(("the ", "an ")) else f"{text}."


def cause_sentence(chain: Chain, earlier: Sequence[Chain] = ()) -> str:
    """Return the cause of `chain` as a sentence, without repeating the `earlier` chains."""
    new_count = len(new_links(chain, earlier))
    if new_count < len(chain.links):
        links = chain.links[1 : new_count + 1]
        return f"Cause: {', because '.join(link.text for link in links)} (see above)."
    if chain.cause:
        return f"Cause: {chain.cause.sentence}"
    return f"Cause {chain.cause.sentence}" if chain.fetch else "The logs show no earlier cause."


def new_links(chain: Chain, earlier: Sequence[Chain]) -> tuple[Link, ...]:
    """Return the links of `chain` without an ending that one of the `earlier` chains has too."""
    known_endings = set()
    for other in earlier:
        for index in range(len(other.links)):
            known_endings.add(tuple(link.text for link in other.links[index:]))
    texts = tuple(link.text for link in chain.links)
    for index in range(1, len(texts)):
        if texts[index:] in known_endings:
            return chain.links[:index]
    return chain.links


def links_with_own_line(links: Sequence[Link]) -> list[Link]:
    """Return one link for each line of a log: the effect, if its cause has the same line."""
    return [next(same) for _, same in groupby(links, lambda link: (link.place, link.at_s or link))]


def outcome_sentence(outcome: Outcome) -> str:
    """Return what became of a resource."""
    name, source, target = outcome[:3]
    if not target:
        return f"{name} stayed down" if outcome.is_down else f"{name}: no start is logged"
    if source == target:
        return f"{name} was started again on {target}"
    return f"{name} moved from {source} to {target}" if source else f"{name} started on {target}"


def step_sentence(step: Step) -> str:
    """Return `step` with its length, as `start of web on alpha: 3.2 s`."""
    length = f"{step.until_s - step.from_s:.1f} s"
    end = {"ok": length, "failed": f"failed after {length}", "unknown": "no result is logged"}
    if not moment(step.from_s):
        end |= {"ok": "done", "failed": "failed"}
    return f"{_step_name(step)}: {end[step.result]}"


def _step_name(step: Step) -> str:
    """Return what a step did, as `start of web on alpha`."""
    what = "detection of the loss" if step.what == "detection" else step.what
    where = "" if step.subject == step.node else f" on {step.node}"
    return f"{what} of {step.subject}{where}"


def time_of_day(at_s: float | None) -> str:
    """Return the time of day, or the uptime."""
    return "" if at_s is None else moment(at_s)[7:]


def terminal_lines(explanation: Explanation) -> Iterator[str]:
    """Yield the lines for a terminal."""
    yield f"{headline(explanation)}, {covered_period(explanation)}"
    yield amount_read(explanation.account)
    for sentence, line in reading_gaps(explanation.account):
        if line:
            yield f"  {sentence}:"
            yield f"    | {line}"
        else:
            yield f"  {sentence}"
    yield ""
    for group in group_equal_incidents(explanation.incidents):
        yield from _incident_lines(explanation, group)
    yield from _set_aside_lines(explanation)
    for head, lines in (
        ("Clocks, corrected", explanation.clocks),
        ("Not seen", missing_evidence(explanation)),
    ):
        if lines:
            yield head
            yield from (f"  {without_folder(line, explanation)}" for line in lines)


def missing_evidence(explanation: Explanation) -> list[str]:
    """Return the sentences of `explanation` on missing evidence, except on unread files.

    The first lines of the output have named those files.
    """
    return [line for line in explanation.unseen if line not in explanation.account.unread]


def without_folder(sentence: str, explanation: Explanation) -> str:
    """Return a sentence without the folder in the names of its files."""
    return re.sub(rf"(?<!\S){re.escape(explanation.account.folder)}(?=\S)", "", sentence)


def _incident_lines(explanation: Explanation, group: list[Incident]) -> Iterator[str]:
    """Yield the chains, the steps and the resources of the newest incident in `group`."""
    incident = group[0]
    for number in range(len(incident.chains)):
        yield from _chain_lines(explanation, group, number)
    if incident.first != incident.chains[0].links[-1]:
        yield "  What happened first:"
        yield from _link_rows(explanation, incident.first)
    if incident.steps:
        yield "  Steps:"
    for step in incident.steps[:MOST_STEPS]:
        yield _row(explanation, step_sentence(step), step.place, step.from_s)
    if len(incident.steps) > MOST_STEPS:
        yield f"    and {len(incident.steps) - MOST_STEPS} more; --page and --json have all"
    if incident.outcomes:
        yield "  Resources:"
    for outcome in incident.outcomes:
        yield _row(explanation, outcome_sentence(outcome), outcome.line.place, outcome.line.at_s)
    yield ""


def _chain_lines(explanation: Explanation, group: list[Incident], number: int) -> Iterator[str]:
    """Yield the effect, the cause, the fix and the log lines of the chain with that `number`."""
    incident = group[0]
    chain, earlier = incident.chains[number], incident.chains[:number]
    if earlier:
        yield f"  Also: {effect_sentence(chain)}"
    else:
        yield f"{incident_time(incident)} {effect_sentence(chain)}".lstrip()
    yield f"  {cause_sentence(chain, earlier)}"
    if chain.fix and all(chain.fix != other.fix for other in earlier):
        yield f"  Fix: {chain.fix}"
    if len(group) > 1 and not earlier:
        yield f"  {repeats_sentence(group)}"
    for link in reversed(links_with_own_line(new_links(chain, earlier))):
        yield from _link_rows(explanation, link)
    yield from _quoted_lines(explanation, "  New just before:", incident.new.get(chain, []), 4)


def _link_rows(explanation: Explanation, link: Link) -> Iterator[str]:
    """Yield the row of `link`, and the log line that shows it."""
    yield _row(explanation, link.text, link.place, link.at_s)
    if link.place in explanation.quotes:
        yield f"{'':14}| {cut(explanation.quotes[link.place], LONGEST_QUOTE)}"


def _row(explanation: Explanation, words: str, place: Place, at_s: float | None) -> str:
    """Return one row for the terminal: the time of day, `words`, and `place` in brackets."""
    return f"    {time_of_day(at_s):8}  {words}  [{explanation.account.short(place)}]"


def _set_aside_lines(explanation: Explanation) -> Iterator[str]:
    """Yield the errors that had no effect, and the rare lines."""
    head = "Errors and warnings that were set aside, as no effect of them is logged"
    yield from _quoted_lines(explanation, head, explanation.aside[:MOST_SHOWN], 2)
    if len(explanation.aside) > MOST_SHOWN:
        yield f"  and {len(explanation.aside) - MOST_SHOWN} more; see --page or --json"
    yield from _quoted_lines(explanation, "Rare lines that no rule took", explanation.rare, 2)


def _quoted_lines(
    explanation: Explanation, head: str, lines: list[Line], indent: int
) -> Iterator[str]:
    """Yield `head` and the quoted `lines`, or nothing if there are none."""
    if lines:
        yield head
    for place in (line.place for line in lines):
        quote = cut(explanation.quotes[place], LONGEST_QUOTE)
        yield f"{'':{indent}}| {quote}  [{explanation.account.short(place)}]"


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
        bars.setdefault(name, []).append(Bar(*period, _step_name(step), kind))
    return Lanes(0, max(1, incident.until_s - incident.from_s), bars)


def write_incidents(explanation: Explanation, page: Path) -> None:
    """Write the page of `explanation` to the file `page`.

    Raises:
        LabError: it cannot be written.
    """
    explanation_filters = (
        headline,
        covered_period,
        amount_read,
        reading_gaps,
        missing_evidence,
        without_folder,
        group_equal_incidents,
    )
    incident_filters = (
        incident_time,
        repeats_sentence,
        effect_sentence,
        cause_sentence,
        outcome_sentence,
        step_sentence,
        time_of_day,
        moment,
        lanes,
        new_links,
    )
    write_html(
        "incidents", page, (*explanation_filters, *incident_filters), {"explanation": explanation}
    )
