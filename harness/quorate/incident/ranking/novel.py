"""The ranking of lines that no rule took, of any program and any level."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence

from quorate.incident.chain import Chain, Link
from quorate.incident.line import STACK, Line
from quorate.incident.ranking.dumps import fold_kernel_reports
from quorate.incident.ranking.weights import (
    OF_DEVICE,
    boot_chatter_test,
    complains,
    is_notable,
    is_weighty,
    weight,
)

MOST, NEAR_S, BURST_S = 5, 30.0, 300.0
"""So many are shown. At that distance a line counts half. Repeats that near the effect are one."""
RARE_SHARE = 0.1
"""A line is rare in a whole log if at most this share of its minutes have it."""


def rare_lines_before(
    near: Sequence[Line], usual: Iterable[Line], chain: Chain, explained: Iterable[Link]
) -> list[Line]:
    """Return the rarest lines of `near` from just before `chain` began, in order of time.

    A line is the rarer, the fewer minutes of `near` and `usual` have its shape.
    """
    at_s, places = chain.begin_s, {(link.place, link.at_s) for link in explained}
    minutes = _minutes_by_shape((*usual, *near), at_s)
    taken = {line.shape for line in near if (line.place, line.at_s) in places}
    often = 3 * min((len(minutes[shape]) for shape in taken), default=1)  # as its effect
    names = {name for link in chain.links for name in link.about}
    first = min((link.place for link in chain.links if link.at_s == at_s), default=None)

    def factor(line: Line) -> float:
        """Return the score of `line`: higher if it is rare and comes just before the chain."""
        if line.shape in taken or len(minutes[line.shape]) > often:
            return 0
        is_about_effect = line.node in names or line.agent_of in names
        share = (3 if is_about_effect else 1) / len(minutes[line.shape])
        is_later = line.at_s > at_s or (first and line.place[0] == first[0] and line.place > first)
        if is_later:  # Pacemaker may pass on an agent's words after its result
            may_be_passed_on = is_weighty(line) and complains(line) and line.at_s <= at_s + 1
            return 0.15 * share if may_be_passed_on else 0
        return share * _nearness(at_s - line.at_s)

    return in_order(_rank_lines(near, factor)[:MOST])


def outstanding_lines(
    lines: Sequence[Line], usual: Iterable[Line], until_s: float
) -> tuple[list[Line], list[Line]]:
    """Return the rare or notable `lines` by rank, and then a list of the notable ones only.

    The end of a log says nothing, so nearness counts only if `until_s` is finite.
    """
    minutes, is_of_boot = _minutes_by_shape((*usual, *lines), until_s), boot_chatter_test(lines)
    often = max(3, RARE_SHARE * len(set().union(*minutes.values())))
    hours = {
        shape: len({minute // 60 for minute in minutes_of_shape})
        for shape, minutes_of_shape in minutes.items()
    }

    def factor(line: Line) -> float:
        """Return the score of `line`: 0 unless it is rare or notable, higher if it is near."""
        is_wanted = len(minutes[line.shape]) <= often or is_notable(line)
        return _nearness(abs(until_s - line.at_s)) / hours[line.shape] if is_wanted else 0

    best, notable = _rank_lines(lines, factor), dict[object, Line]()
    for line in (*best, *fold_kernel_reports(lines)):
        if is_notable(line) and not is_of_boot(line):
            notable.setdefault((line.node, line.shape), line)
    return best, [*notable.values()]


def in_order(lines: Iterable[Line]) -> list[Line]:
    """Return lines in the order of time."""
    return sorted(lines, key=lambda line: (line.at_s, line.place))


def _minutes_by_shape(lines: Iterable[Line], at_s: float) -> dict[tuple[str, str], set[float]]:
    """Return, for each shape, the minutes that have it. Those near `at_s` count as one."""
    minutes: dict[tuple[str, str], set[float]] = defaultdict(set)
    for line in lines:
        minutes[line.shape].add(0 if abs(line.at_s - at_s) < BURST_S else line.at_s // 60)
    return minutes


def _nearness(distance_s: float) -> float:
    """Return what a line counts at `distance_s` from the effect: about 1 at none."""
    return NEAR_S / (NEAR_S + distance_s) + 0.05


def _rank_lines(lines: Sequence[Line], factor: Callable[[Line], float]) -> list[Line]:
    """Return one of `lines` for each shape, sorted by weight times `factor`, the best first.

    A program that logs much, as at its start, gets less weight for each line.
    """
    is_of_boot, lines = (
        boot_chatter_test(lines),
        fold_kernel_reports(line for line in lines if line.text),
    )
    messages = {(_source(line), line.at_s // 60, line.shape) for line in lines}
    talk = Counter((source, minute) for source, minute, _ in messages)
    scores: dict[Line, float] = {}
    for line in lines:
        if share := factor(line) / talk[_source(line), line.at_s // 60] ** 0.25:
            if is_of_boot(line):
                share *= 0.3 if OF_DEVICE.match(line.text) else 0.1
            scores[line] = share * weight(line)
    best, sources = dict[object, Line](), Counter[object]()
    for line in sorted(scores, key=lambda line: -scores[line]):
        if scores[line] and best.setdefault(_gist(line), line) is line:
            sources[line.node, line.program] += 1  # one program must not fill the list
            scores[line] /= sources[line.node, line.program] ** 0.5
    return sorted(best.values(), key=lambda line: (-scores[line], -line.at_s))


def _gist(line: Line) -> object:
    """Return what makes `line` a repetition. Pacemaker's daemons repeat each other."""
    return line.shape[1] if line.program.startswith(STACK) else line.shape


def _source(line: Line) -> tuple[str, str]:
    """Return the node and the speaker of `line`. In the kernel, each driver speaks for itself."""
    return line.node, line.text.partition(" ")[0] if line.program == "kernel" else line.program
