"""The status section of a CIB: what runs, and what has failed."""

from collections.abc import Iterator
from typing import NamedTuple

from quorate.site.read.cib import score
from quorate.site.read.xml import Element
from quorate.survival.transitions import went_well

CODES = {1: "error", 5: "not installed", 6: "not configured", 7: "not running"}
Copy = tuple[str, str]
"""A resource and a node."""


class Failure(NamedTuple):
    """An operation that did not end as Pacemaker expected."""

    resource: str
    node: str
    operation: str
    element: Element
    is_last: bool
    """Whether nothing has happened to the resource on that node since."""

    def __str__(self) -> str:
        timed_out, code = self.element.get("op-status") == "2", score(self.element.get("rc-code"))
        how = "timed out" if timed_out else f"failed ({CODES.get(code, f'exit status {code}')})"
        return f"the {self.operation} of {self.resource} {how} on {self.node}"


def failures(root: Element) -> list[Failure]:
    """Return each failed operation in the status of the CIB `root`, once.

    Pacemaker keeps a second entry of the last one.
    """
    by_call = {}
    for (name, node), results in _histories(root):
        last_call = max(score(result.get("call-id")) for result in results)
        for result in filter(_has_failed, results):
            call, operation = score(result.get("call-id")), result.get("operation", "")
            by_call[name, node, call] = Failure(name, node, operation, result, call == last_call)
    return [*by_call.values()]


def _has_failed(result: Element) -> bool:
    """Return whether the `result` of an operation differs from what Pacemaker expected.

    A probe may find any role, or that the node lacks the program or its settings.
    """
    code, key = result.get("rc-code"), result.get("transition-key", "").split(":")
    if result.get("op-status") in ("-1", "1") or code in ("190", "191"):  # pending, or degraded
        return False
    if result.get("operation") == "monitor" and result.get("interval", "0") == "0":
        return code not in ("0", "2", "5", "7", "8")
    return code != key[2] if len(key) == 4 else not went_well(result)


def migrating(root: Element) -> set[str]:
    """Return the resources that a live migration has not yet stopped on its source."""
    return {
        name
        for (name, _), results in _histories(root)
        if any(result.get("operation") == "migrate_to" for result in results)
    }


def _histories(root: Element) -> Iterator[tuple[Copy, Element]]:
    """Yield each resource and node with the results of its operations there."""
    for node in root.iterfind("status/node_state"):
        for results in filter(len, node.iter("lrm_resource")):
            yield (results.get("id", "").partition(":")[0], node.get("uname", "")), results


def running(root: Element) -> set[Copy]:
    """Return each resource and node on which the status of the CIB `root` shows it as running."""
    copies = set()
    for copy, results in _histories(root):
        last = max(results, key=lambda result: score(result.get("call-id")))
        if last.get("operation") != "stop" and last.get("rc-code") in ("0", "8"):
            copies.add(copy)
    return copies


def failing(root: Element) -> set[str]:
    """Return the resources with an operation that has failed."""
    return {
        history.get("id", "").partition(":")[0]
        for history in root.iterfind("status//lrm_resource")
        if not all(map(went_well, history))
    }
