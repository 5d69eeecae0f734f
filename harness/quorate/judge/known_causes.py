"""The known causes of broken promises, and which of them the faults of a test can bring about."""

import re
import tomllib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Literal

from pydantic import TypeAdapter

from quorate.judge.judgement import Verdict
from quorate.judge.measures.spans import processes
from quorate.record.events import FaultInjecting, KnownGap
from quorate.record.events.trial import Lengthened
from quorate.record.timeline import Record, once

Names = Mapping[str, Sequence[str]]
"""What each `<key>` in a pattern stands for."""


@dataclass(frozen=True, kw_only=True)
class KnownCause:
    """An entry of known_causes.toml, or what a test states with `Cluster.known_gap`.

    Its patterns may have the `<victims>` of the first fault, and all `<disks>` and fence
    `<devices>`. With `per_vm`, they may have a `<guest>`, its `<host>`, its resources `<vm>` and
    `<replica>`, and the `<volume>` and the `<minor>` of its disk.
    """

    name: str = ""
    verdict: Verdict
    """That of the findings which it explains, unless the cluster's owner accepts them."""
    why: str
    fix: str = ""
    """Of a limit: what helps."""
    check_rule: str = ""
    """The rule of `quorate check` that finds the setting, and has its fix."""
    faults: tuple[str, ...] = ()
    """For each fault that it needs, expressions for `value` or `field=value`, with commas."""
    on_all_hosts: bool = False
    """Whether each data node must have the first fault."""
    per_vm: Literal["hit", "any"] | None = None
    """It is tried for each VM that the first fault hit, or for any VM on each node where it ran.
    So the evidence about one VM or node explains nothing of another."""
    rules: str
    subject: str = ""
    """As in `Finding.is_about`."""
    pattern: str = ""
    """As in `KnownGap`."""
    evidence: str = ""
    """Searched in `who: text` of the journals. `<subject>` is that of the finding."""
    logged_on: str = ""
    """A pattern for the node whose journal must have the evidence; by default any node."""
    also_logged: tuple[str, ...] = ()
    """Further lines that it needs, in any journal."""
    confirmed_by: str = ""
    """A function of `cause_checks.py`, for what no single line can show."""
    during_fault: bool = False
    """Whether the finding must have begun while the fault lasted."""
    lengthens: Lengthened | Literal["whole fault", "resync"] | None = None
    """The only time that it explains. The rest must meet the limit."""
    most: float | None = None
    """The greatest value that it explains."""
    most_over: float | None = None
    """The most by which a value may exceed its limit."""
    within: str = ""
    """A wider objective, to which the test must hold the guest too."""
    stops_pacemaker: bool = False
    """Whether its evidence is why a node is left without Pacemaker."""

    fault: FaultInjecting | None = None
    """The first of `faults`, as a record has it."""
    guest: str = ""
    """With `per_vm`, the VM for which it is tried."""
    host: str = ""
    """With `per_vm`, the node of that VM."""


_ENTRIES = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
TABLE = TypeAdapter(list[KnownCause]).validate_python(
    [{"name": name, **entry} for name, entry in _ENTRIES.items()]
)


@once
def possible_causes(record: Record) -> list[KnownCause]:
    """Return the known causes that fit the injected faults, then the test's own known gaps."""
    causes: list[KnownCause] = []
    for cause in TABLE:
        for fault in _first_faults(record, cause):
            causes.extend(_with_names(record, replace(cause, fault=fault)))
    # Up to version 0.8.0, the shipped tests stated the causes of the table, and more widely.
    gaps = (gap for gap in record.of(KnownGap) if all(cause.why not in gap.why for cause in TABLE))
    return causes + [_cause_of_gap(gap) for gap in gaps]


def fill_in_names(pattern: str, names: Names) -> str:
    """Return `pattern` with an expression for any of the `names` in place of their `<key>`.

    Example:
        filled("on <victims>", {"victims": ["a", "b"]}) == "on (?:a|b)"
    """
    for key, alternatives in names.items():
        any_name = "|".join(map(re.escape, alternatives)) or "(?!)"
        pattern = pattern.replace(f"<{key}>", f"(?:{any_name})")
    return pattern


def _cause_of_gap(gap: KnownGap) -> KnownCause:
    """Return a test's `gap` as a limit if it has evidence and a bound, else as an accepted risk."""
    is_limit = gap.evidence and (gap.lengthens or gap.most is not None)
    return KnownCause(
        verdict=Verdict.LIMIT if is_limit else Verdict.ACCEPTED,
        fix=gap.remedy,
        rules=gap.rule,
        **gap.model_dump(include={"why", "subject", "pattern", "evidence", "lengthens", "most"}),
    )


def _first_faults(record: Record, cause: KnownCause) -> Sequence[FaultInjecting | None]:
    """Return the injected faults that match the first entry of `cause.faults`.

    There are none unless the record has all that the cause needs. A cause without faults gives
    [None].
    """
    if not cause.faults:
        return [None]
    faults_by_form = [
        [fault for fault in record.faults if _has_form(fault, form)] for form in cause.faults
    ]
    if not all(faults_by_form):
        return []
    victims = {node for fault in faults_by_form[0] for node in fault.victims}
    if cause.on_all_hosts and not victims.issuperset(record.opened.data_nodes):
        return []
    return faults_by_form[0]


def _has_form(fault: FaultInjecting, form: str) -> bool:
    """Return whether `fault` has each part of a `form` such as "dropped_traffic, way=in"."""
    words = []
    for key, stated in fault.form.items():
        values = stated if isinstance(stated, list) else [stated]
        for value in filter(None, values):
            words += [str(value), f"{key}={value}"]
    return all(any(re.fullmatch(part, word) for word in words) for part in form.split(", "))


def _with_names(record: Record, cause: KnownCause) -> Iterator[KnownCause]:
    """Yield `cause` with the cluster's names in its patterns; with `per_vm`, once for each VM."""
    names = {
        "victims": cause.fault.victims if cause.fault else (),
        "disks": [disk.resource for disk in record.topology.disks.values()],
        "devices": [*record.topology.fencing.devices],
    }
    if cause.per_vm is None:
        yield _with_filled_patterns(cause, names)
        return
    for guest in record.topology.guests:
        for host in _hosts_to_try(record, cause, guest):
            of_vm = replace(cause, guest=guest, host=host)
            yield _with_filled_patterns(of_vm, names | _names_of_vm(record, guest, host))


def _hosts_to_try(record: Record, cause: KnownCause, guest: str) -> list[str]:
    """Return each node on which `guest` ran, or only that on which the fault of `cause` hit it."""
    runs, fault = processes(record, guest), cause.fault
    if cause.per_vm == "any" or fault is None:
        return [*dict.fromkeys(process.node for process in runs)]
    if fault.form.get("guest") not in (None, guest):
        return []
    hosts_so_far = [process.node for process in runs if process.started_s <= fault.at_s]
    was_hit = hosts_so_far and hosts_so_far[-1] in fault.victims
    return [hosts_so_far[-1]] if was_hit else []


def _names_of_vm(record: Record, guest: str, host: str) -> dict[str, list[str]]:
    """Return the names of `guest` and of its disk in the stack's logs."""
    disk = record.topology.disks.get(guest)
    return {
        "guest": [guest],
        "host": [host],
        "vm": [record.topology.guests[guest].resource],
        "replica": [disk.resource] if disk else [],
        "volume": [disk.name] if disk else [],
        "minor": [str(disk.minor)] if disk else [],
    }


def _with_filled_patterns(cause: KnownCause, names: Names) -> KnownCause:
    """Return `cause` with the `names` in place of each `<key>` of its patterns."""
    return replace(
        cause,
        subject=fill_in_names(cause.subject, names),
        evidence=fill_in_names(cause.evidence, names),
        logged_on=fill_in_names(cause.logged_on, names),
        also_logged=tuple(fill_in_names(pattern, names) for pattern in cause.also_logged),
    )
