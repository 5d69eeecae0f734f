"""The scheduler of a node's Pacemaker, on a copy of the CIB."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from copy import deepcopy
from functools import partial
from xml.etree.ElementTree import Element, ParseError, tostring

from quorate.programs.safe.layout import Layout
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import PROMOTED, STATUS, parse_xml, placement
from quorate.programs.safe.shell import Unanswered
from quorate.survival.cib_edits import set_value
from quorate.survival.transitions import MOST_TRANSITIONS, transitions

BETWEEN = "--- quorate-safe ---"
ON_COPY = """set -e; unset CIB_shadow; folder=$(mktemp -d); trap 'rm -rf "$folder"' EXIT
cd "$folder"; cat >cib
"""
SCHEDULE = f"CIB_shadow_dir=. crm_simulate -x cib -R -s -U -G graph; echo '{BETWEEN}'; cat graph"


class Simulation:
    """The state that Pacemaker's scheduler reaches from a CIB, and its reasons."""

    def __init__(self, nodes: Members, cib: Element, gone: Collection[str] = ()) -> None:
        self.cib = deepcopy(cib)
        try:
            self._transitions = [*transitions(self.cib, partial(_run_scheduler, nodes))]
            status = _run_on_cib_copy(nodes, self.cib, f"CIB_file=cib {STATUS}")
        except ParseError:
            raise Unanswered("Pacemaker's scheduler (crm_simulate) prints no result") from None
        except Unanswered as error:
            raise Unanswered(f"Pacemaker's scheduler (crm_simulate) has failed: {error}") from None
        self.scores, self.status = (
            self._transitions[-1].report.decode(),
            parse_xml(status, "crm_mon"),
        )
        self.runs, self.layout = placement(self.status, gone), Layout(self.cib)
        if restless := self.interrupted(MOST_TRANSITIONS - 1):
            raise Unanswered(f"Pacemaker's scheduler finds no lasting place for {min(restless)}")

    def actions(self, first: int = 0) -> Iterator[tuple[str, str, str]]:
        """Yield the operation, the primitive and the node of each action from `first` on."""
        for transition in self._transitions[first:]:
            of_resources = (action for action in transition.actions if action.resource)
            yield from ((action.operation, action.resource, action.node) for action in of_resources)

    def interrupted(self, first: int = 0) -> set[str]:
        """Return the primitives that are stopped or migrated on the way."""
        return {name for op, name, _ in self.actions(first) if op in ("stop", "migrate_to")}

    def halts(self) -> set[tuple[str, str]]:
        """Return each service that ends on a node, with that node. A live migration ends none."""
        actions = {*self.actions()}
        halts = set()
        for operation, name, node in actions:
            if ("migrate_to", name, node) in actions:
                continue
            if operation == "stop":
                halts.add((name, node))
            elif operation == "demote":
                halts.add((name + PROMOTED, node))
        return halts


def _run_scheduler(nodes: Members, cib: Element) -> tuple[bytes, bytes]:
    """Run crm_simulate once on `cib`, and return its scores and its transition graph."""
    scores, _, graph = _run_on_cib_copy(nodes, cib, SCHEDULE).partition(BETWEEN)
    return scores.encode(), graph.strip().encode()


def _run_on_cib_copy(nodes: Members, cib: Element, command: str) -> str:
    """Run `command` on a member, in a temporary folder that has `cib` in the file "cib"."""
    return nodes.run(ON_COPY + command, stdin=tostring(cib, encoding="unicode"))


def with_pair(cib: Element, path: str, section: str, name: str, value: str) -> Element:
    """Return a copy of the CIB, in which the element at `path` has `value` for `name`."""
    copy = deepcopy(cib)
    for element in copy.findall(path):
        set_value(element, section, name, value)
    return copy
