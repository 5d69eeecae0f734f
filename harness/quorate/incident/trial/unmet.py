"""What a failed test has waited for, and what its own faults have put into the CIB."""

import re
from collections.abc import Collection, Iterator
from typing import NamedTuple

from quorate.errors import Unmet
from quorate.judge.recovery import last_view
from quorate.record.events import Failure, FaultInjecting
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.site.read.xml import Element
from quorate.site.site import Site

IN_WORDS = re.compile(
    r"(?:not in (?P<seconds>\d+) s|did not hold): (?P<sentence>[^;]*)"
    r"(?:; missing: (?P<missing>[^;]*))?(?:; it has become impossible: (?P<why>.*?); last seen: )?"
)
"""Before format 6, a record has a condition only in these words."""


class Stay(NamedTuple):
    """A guest that a fault was to move, and that still runs where it did."""

    guest: str
    node: str
    destination: str
    """Empty if any other node would do."""


def unmet_of(record: Record | None, finding: Finding) -> Unmet | None:
    """Return the condition at which a test has failed; None for any other finding."""
    reason = str(finding.facts.get("reason")) if finding.is_of("expected") else ""
    for failure in record.of(Failure) if record else ():
        if failure.reason == reason and failure.unmet:
            return failure.unmet
    if not (match := IN_WORDS.match(reason)):
        return None
    waited_s = float(match["seconds"]) if match["seconds"] else None
    missing = (match["missing"],) if match["missing"] else ()
    return Unmet(match["sentence"], missing, waited_s, match["why"] or "")


def stays(record: Record) -> Iterator[Stay]:
    """Yield each guest that has not followed a move or a standby by the end of the test."""
    hosts = {resource.name: resource.nodes for resource in last_view(record).resources}
    for fault in _in_place(record):
        kind, moved = fault.form.get("kind"), fault.form.get("guest")
        for name, guest in record.topology.guests.items():
            is_aimed = kind == "standby" or (kind == "move" and name == moved)
            if is_aimed and hosts.get(guest.resource) == fault.victims:
                yield Stay(name, fault.victims[0], str(fault.form.get("destination", "")))


def settings_that_are_no_cause(record: Record, site: Site) -> list[Element]:
    """Return the settings that are no cause: those of the faults, and an arbitrator's standby."""
    data_nodes = {node.name for node in record.topology.data_nodes}
    settings = _standby_settings(site, {*record.topology.nodes} - data_nodes)
    for fault in record.faults:
        match fault.form.get("kind"):
            case "standby":
                settings += _standby_settings(site, fault.victims)
            case "move":
                ours = site.cib.find("constraints/rsc_location[@score='INFINITY']")
                ours = [
                    constraint
                    for constraint in ours
                    if constraint.get("node") == fault.form.get("destination")
                ]
                settings += (
                    constraint
                    for constraint in ours
                    if constraint.get("id", "").startswith("cli-prefer-")
                )
            case "maintenance":
                settings += site.cib.find("crm_config/*/nvpair[@name='maintenance-mode']")
    return settings


def _standby_settings(site: Site, nodes: Collection[str]) -> list[Element]:
    """Return the attribute `standby` of each of `nodes` that has one."""
    return [
        pair
        for node in site.cib.find("nodes/node")
        if node.get("uname") in nodes
        for pair in node.findall("*/nvpair[@name='standby']")
    ]


def _in_place(record: Record) -> Iterator[FaultInjecting]:
    """Return the faults of `record` that were never lifted."""
    return (fault for fault in record.faults if record.lifted_s(fault) is None)
