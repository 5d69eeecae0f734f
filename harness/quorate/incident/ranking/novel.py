"""The ranking of lines that no rule took, of any program and any level."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence

from quorate.incident.chain import Chain, Link
from quorate.incident.line import STACK, Line
from quorate.incident.ranking.dumps import folded
from quorate.incident.ranking.weights import (
    OF_DEVICE,
    complains,
    is_notable,
    is_weighty,
    of_boot,
    weight,
)

MOST, NEAR_S, BURST_S = 5, 30.0, 300.0
"""So many are shown. At that distance a line counts half. Repeats that near the effect are one."""
RARE_SHARE = 0.1
"""A line is rare in a whole log if at most this share of its minutes have it."""


def novel(
    near: Sequence[Line], usual: Iterable[Line], chain: Chain, told: Iterable[Link]
) -> list[Line]:
    """Return the rarest and nearest of some lines before a chain's beginning, in the order of time.

    A line is the rarer, the fewer minutes of `near` and `usual` have its shape.
    """
    at_s, places = chain.begin_s, {(link.place, link.at_s) for link in told}
    minutes = _minutes((*usual, *near), at_s)
    taken = {line.shape for line in near if (line.place, line.at_s) in places}
    often = 3 * min((len(minutes[shape]) for shape in taken), default=1)  # as its effect
    names = {name for link in chain.links for name in link.about}
    first = min((link.place for link in chain.links if link.at_s == at_s), default=None)

    def factor(line: Line) -> float:
        if line.shape in taken or len(minutes[line.shape]) > often:
            return 0
        share = (3 if line.node in names or line.agent_of in names else 1) / len(
            minutes[line.shape]
        )
        is_later = line.at_s > at_s or (first and line.place[0] == first[0] and line.place > first)
        if is_later:  # Pacemaker may pass on an agent's words after its result
            return 0.15 * share * (is_weighty(line) and complains(line) and line.at_s <= at_s + 1)
        return share * _nearness(at_s - line.at_s)

    return in_order(_ranked(near, factor)[:MOST])


def outstanding(
    lines: Sequence[Line], usual: Iterable[Line], until_s: float
) -> tuple[list[Line], list[Line]]:
    """Return the notable or rare lines of whole logs, the most telling first; and the notable ones.

    The end of a log says nothing, so nearness counts only if `until_s` is finite.
    """
    minutes, is_of_boot = _minutes((*usual, *lines), until_s), of_boot(lines)
    often = max(3, RARE_SHARE * len(set().union(*minutes.values())))
    hours = {shape: len({minute // 60 for minute in own}) for shape, own in minutes.items()}

    def factor(line: Line) -> float:
        is_wanted = len(minutes[line.shape]) <= often or is_notable(line)
        return is_wanted * _nearness(abs(until_s - line.at_s)) / hours[line.shape]

    best, notable = _ranked(lines, factor), dict[object, Line]()
    for line in (e for e in (*best, *folded(lines)) if is_notable(e) and not is_of_boot(e)):
        notable.setdefault((line.node, line.shape), line)
    return best, [*notable.values()]


def in_order(lines: Iterable[Line]) -> list[Line]:
    """Return lines in the order of time."""
    return sorted(lines, key=lambda line: (line.at_s, line.place))


def _minutes(lines: Iterable[Line], at_s: float) -> dict[tuple[str, str], set[float]]:
    minutes: dict[tuple[str, str], set[float]] = defaultdict(set)
    for line in lines:
        minutes[line.shape].add(0 if abs(line.at_s - at_s) < BURST_S else line.at_s // 60)
    return minutes


def _nearness(distance_s: float) -> float:
    return NEAR_S / (NEAR_S + distance_s) + 0.05


def _ranked(lines: Sequence[Line], factor: Callable[[Line], float]) -> list[Line]:
    """Return one line of each shape. Who says much, as at a start, says little with each line."""
    is_of_boot, lines = of_boot(lines), folded(line for line in lines if line.text)
    talk = Counter(key for key, _ in {((_source(e), e.at_s // 60), e.shape) for e in lines})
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
    """Pacemaker's daemons repeat each other."""
    return line.shape[1] if line.program.startswith(STACK) else line.shape


def _source(line: Line) -> tuple[str, str]:
    """In the kernel, each driver speaks for itself."""
    return line.node, line.text.partition(" ")[0] if line.program == "kernel" else line.program
