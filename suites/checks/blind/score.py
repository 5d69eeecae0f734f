"""Holds the answer of `quorate explain --json` against the faults of a test."""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple

from suites.checks.blind.cases import Case, Injected
from suites.checks.blind.expected import expected

RIGHT, NOT_FOUND, MISSED, WRONG = GRADES = "right", "not found", "missed", "wrong"
"""From the best to the worst."""
UNKNOWN = "not counted"
"""Something else than a fault did harm, as in a broken cluster, so the true cause is unknown."""
FAILURE = re.compile(
    r"Unexpected result|was (?:not )?terminated \(|will be fenced|terminated with signal"
    r"|(?:corosync|pacemaker|sbd)\.service: Main process exited|Local IO failed|Split-Brain"
    r"|Online verify found"
)
LOSS = re.compile(r"state is now lost|conn\( \w+ -> (?:NetworkFailure|Timeout|BrokenPipe)")
"""With `FAILURE`, the lines that prove harm. An orderly shutdown may log these."""
MOVE = re.compile(r"Actions: (?:Move|Migrate|Demote) +(?!fence)")
"""It is harm if the test has ordered nothing."""
STOP = re.compile(r"Actions: Stop +(?!fence)[^\s:]+ ")
"""No node takes that service. It is harm, whatever the test has ordered."""
DOWN = re.compile(r"stayed down|did not run|was down|failed back")


class Told(NamedTuple):
    """A chain of the answer."""

    links: list[str]
    has_cause: bool
    """Whether it names a first cause."""


def chains(answer: dict[str, Any]) -> list[Told]:
    """Return the chains of all incidents, the earliest first."""
    return [
        Told([link["text"] for link in chain["links"]], chain["found"] and bool(chain["links"][1:]))
        for incident in answer["incidents"][::-1]
        for chain in incident["chains"]
    ]


def grade(case: Case, told: list[Told]) -> str:
    """Return the worst grade that a fault of the test gets."""
    logged = "".join(case.journals.values())
    faults = [fault for fault in case.faults if expected(fault.form).is_incident != "ordered"]
    if not told and STOP.search(logged):
        return MISSED
    if not faults:
        return _of_orders(case, told, has_failure=bool(FAILURE.search(logged)))
    if any(_is_false(case, chain) for chain in told):
        return WRONG
    if sure := [fault for fault in faults if expected(fault.form).is_incident == "always"]:
        return max((_of_fault(case, fault, told) for fault in sure), key=GRADES.index)
    if not told:
        has_moved = faults == case.faults and MOVE.search(logged)
        return MISSED if FAILURE.search(logged) or LOSS.search(logged) or has_moved else RIGHT
    return min((_of_fault(case, fault, told) for fault in faults), key=GRADES.index)


def _of_orders(case: Case, told: list[Told], *, has_failure: bool) -> str:
    if has_failure:
        return UNKNOWN if told else MISSED
    if not all(DOWN.search(chain.links[0]) for chain in told):
        return WRONG
    return max((_of_outage(case, chain) for chain in told), key=GRADES.index, default=RIGHT)


def _of_outage(case: Case, chain: Told) -> str:
    if any(_names(fault, chain, case) for fault in case.faults):
        return RIGHT
    if chain.has_cause or not case.faults:
        return WRONG
    return RIGHT if all(expected(fault.form).is_traceless for fault in case.faults) else NOT_FOUND


def _of_fault(case: Case, fault: Injected, told: list[Told]) -> str:
    if any(_names(fault, chain, case) for chain in told):
        return RIGHT
    own = [chain for chain in told if not any(_names(other, chain, case) for other in case.faults)]
    about = [
        chain
        for chain in own
        if any(_nodes_in(link, case) & {*fault.victims} for link in chain.links)
    ]
    if any(not chain.has_cause for chain in about):
        return RIGHT if expected(fault.form).is_traceless else NOT_FOUND
    if any(chain.has_cause for chain in own):
        return WRONG
    return NOT_FOUND if own else MISSED


def _names(fault: Injected, chain: Told, case: Case) -> bool:
    """Return whether a link names the fault, on one of its nodes or on none."""
    parties = _parties(fault)
    return any(
        re.search(expected(fault.form).cause, link, re.IGNORECASE)
        and (not (nodes := _nodes_in(link, case)) or not parties or nodes & parties)
        for link in chain.links
    )


def _is_false(case: Case, chain: Told) -> bool:
    """Return whether it has a node lost that never was, or a victim lost for another cause."""
    parties = {node for fault in case.faults for node in _parties(fault)}
    for node, rest in _losses(case, chain):
        is_named = any(_names(fault, rest, case) for fault in case.faults)
        is_other_side = is_named and rest.links[0].startswith("the network between")
        if node not in parties | case.went_off and not is_other_side:
            return True
        if node in parties and rest.links and chain.has_cause and not is_named:
            return True
    return False


def _losses(case: Case, chain: Told) -> Iterator[tuple[str, Told]]:
    """Yield each node that a chain has leave the cluster, with the links that say why."""
    for number, link in enumerate(chain.links):
        for node in case.journals:
            if link.startswith(f"{node} left the cluster"):
                yield node, chain._replace(links=chain.links[number + 1 :])


def _parties(fault: Injected) -> set[str]:
    others = (fault.form.get(field) for field in ("peer", "loser"))
    return {*fault.victims, *(node for node in others if isinstance(node, str))}


def _nodes_in(link: str, case: Case) -> set[str]:
    nodes = {*case.journals, *(node for fault in case.faults for node in fault.victims)}
    return {node for node in nodes if re.search(rf"(?<![\w-]){re.escape(node)}(?![\w-])", link)}
