"""All that is known of a cluster during a period: its logs, and its configuration."""

import re
from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from operator import attrgetter

from quorate.incident.inputs import Inputs
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind, fact_of, facts_of
from quorate.incident.partitions import drop_minority_decisions
from quorate.incident.spans import SLACK_S
from quorate.incident.troubles import is_error
from quorate.site.site import Site, short

TIME = attrgetter("at_s")


class Evidence:
    """Lines and facts are in the order of time, and name nodes as Pacemaker does."""

    def __init__(self, lines: Iterable[Line], inputs: Inputs, faults: Iterable[Fact] = ()) -> None:
        self.inputs = inputs
        ordered = sorted(lines, key=TIME)
        self.names = _node_names_by_host(ordered)
        self._lines: dict[str, list[Line]] = defaultdict(list)
        self._facts_and_errors: dict[Kind, list[Fact]] = defaultdict(list)
        self._indexes: dict[tuple[object, ...], dict[tuple[str, ...], list[Fact]]] = {}
        ordered = [line._replace(node=self.names[line.node]) for line in ordered]
        self.facts = drop_minority_decisions(
            sorted([*_facts_and_errors(ordered), *faults], key=TIME)
        )
        for line in ordered:
            self._lines[line.node].append(line)
        self._programs = {
            node: {line.program for line in node_lines} for node, node_lines in self._lines.items()
        }
        self.has_scheduler = self.has(("pacemaker-sched", "pengine"), *self._programs)
        for fact in self.facts:
            self._facts_and_errors[fact.kind].append(fact)

    def lines(self, node: str, from_s: float = -inf, until_s: float = inf) -> Sequence[Line]:
        """Return the lines that `node` logged from `from_s` to `until_s`."""
        return _between(self._lines.get(node, []), from_s, until_s)

    def facts_between(self, from_s: float, until_s: float) -> list[Fact]:
        """Return the facts of all kinds from `from_s` to `until_s`."""
        return _between(self.facts, from_s, until_s)

    def programs(self, node: str) -> set[str]:
        """Return the programs of which a node has a line."""
        return self._programs.get(node, set())

    def has(self, programs: str | tuple[str, ...], *nodes: str) -> bool:
        """Return whether one of `nodes` has a line of a program that begins with `programs`."""
        return any(name.startswith(programs) for node in nodes for name in self.programs(node))

    def all(
        self, kind: Kind, from_s: float = -inf, until_s: float = inf, **same: str
    ) -> list[Fact]:
        """Return the facts of `kind` in a period whose fields have the values in `same`."""
        if (index := self._indexes.get((kind, *same))) is None:
            index = self._indexes[kind, *same] = {}
            for fact in self._facts_and_errors[kind]:
                index.setdefault(tuple(getattr(fact, name) for name in same), []).append(fact)
        return _between(index.get((*same.values(),), []), from_s, until_s)

    def first(self, kind: Kind, from_s: float, until_s: float = inf, **same: str) -> Fact | None:
        """Return the earliest fact that `all` would return, or None."""
        return next(iter(self.all(kind, from_s, until_s, **same)), None)

    def before(self, kind: Kind, at_s: float, within_s: float = inf, **same: str) -> Fact | None:
        """Return the last fact of `kind` up to `at_s`, or else the first one just after it."""
        earlier = self.all(kind, at_s - within_s, at_s, **same)
        return earlier[-1] if earlier else self.first(kind, at_s, at_s + SLACK_S, **same)

    def input_of(self, transition: Fact | None) -> Site | None:
        """Return the cluster as the scheduler saw it for `transition`, or None if not saved."""
        return transition and self.inputs.named(transition.detail, transition.node)

    def site_at(self, at_s: float) -> Site | None:
        """Return the scheduler's last input up to `at_s`, or else the present configuration."""
        return self.input_of(self.before(Kind.TRANSITION, at_s)) or self.inputs.present

    def is_fence_device(self, fact: Fact) -> bool:
        """Return whether the resource of `fact` is a fence device, by the CIB or its name."""
        site = self.site_at(fact.at_s)
        if site and fact.resource in site.cib.resources:
            return site.cib.resources[fact.resource].is_fence_device
        return bool(re.search(r"(?i)fenc|stonith|ipmi|sbd|\bilo|drac", fact.resource))


def _between[Timed: (Line, Fact)](items: list[Timed], from_s: float, until_s: float) -> list[Timed]:
    """Return those of the sorted `items` that lie in a period."""
    return items[bisect_left(items, from_s, key=TIME) : bisect_right(items, until_s, key=TIME)]


def _facts_and_errors(lines: Iterable[Line]) -> Iterator[Fact]:
    """Yield what `lines` state. An error that is not understood is a fact of its own."""
    for line in lines:
        if facts := [*facts_of(line)]:
            yield from facts
        elif is_error(line):
            yield Fact(Kind.ERROR, line, line.node, line.agent_of, line.shape[1])


def _node_names_by_host(lines: Sequence[Line]) -> dict[str, str]:
    """Return Pacemaker's name for each host name. A node logs the results of its own operations."""
    named: dict[str, str] = {}
    results: dict[str, Counter[str]] = defaultdict(Counter)
    for line in lines:
        if (fact := fact_of(line._replace(node=""))) and fact.node:
            named[short(fact.node)] = fact.node
            if line.text.startswith("Result of"):
                results[short(line.node)][fact.node] += 1
    names = {host: nodes.most_common(1)[0][0] for host, nodes in results.items()} | named
    return {host: names.get(short(host), host) for host in {line.node for line in lines}}
