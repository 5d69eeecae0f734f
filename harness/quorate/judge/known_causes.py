"""The known causes of broken promises, and which of them the faults of a test can bring about."""

import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Literal

from pydantic import TypeAdapter

from quorate.judge.judgement import Verdict
from quorate.judge.measures.spans import processes
from quorate.record.events import FaultInjecting, KnownGap
from quorate.record.events.trial import Lengthened
from quorate.record.timeline import Record, once


@dataclass(frozen=True, kw_only=True)
class KnownCause:
    """An entry of known_causes.toml, or what a test states with `Cluster.known_gap`.

    `subject` and `evidence` may have `<victims>` of the first fault, the guests that it `<hit>`,
    their resources `<hit_vms>` and `<hit_disks>`, and all `<vms>`, `<disks>` and fence `<devices>`.
    """

    name: str = ""
    verdict: Verdict
    """That of the findings which it explains, unless the cluster's owner accepts them."""
    why: str
    fix: str = ""
    """Of a limit: what helps."""
    faults: tuple[str, ...] = ()
    """For each fault that it needs, expressions for `value` or `field=value`, with commas."""
    on_all_hosts: bool = False
    """Whether each data node must have the first fault."""
    rules: str
    subject: str = ""
    """As in `Finding.is_about`."""
    pattern: str = ""
    """As in `KnownGap`."""
    evidence: str = ""
    """Searched in `who: text` of the journals. `<subject>` is that of the finding."""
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


_ENTRIES = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
TABLE = TypeAdapter(list[KnownCause]).validate_python(
    [{"name": name, **entry} for name, entry in _ENTRIES.items()]
)


@once
def possible_causes(record: Record) -> list[KnownCause]:
    """Return the causes whose faults the test has injected, and then those that it states."""
    of_table = (one for cause in TABLE for one in _with_faults(record, cause))
    # Up to version 0.8.0, the shipped tests stated the causes of the table, and more widely.
    own = (gap for gap in record.of(KnownGap) if all(one.why not in gap.why for one in TABLE))
    return [*of_table, *map(_stated, own)]


def _stated(gap: KnownGap) -> KnownCause:
    """Without evidence or without a bound it is no limit, but a risk that the project accepts."""
    is_limit = gap.evidence and (gap.lengthens or gap.most is not None)
    return KnownCause(
        verdict=Verdict.LIMIT if is_limit else Verdict.ACCEPTED,
        fix=gap.remedy,
        rules=gap.rule,
        **gap.model_dump(include={"why", "subject", "pattern", "evidence", "lengthens", "most"}),
    )


def _with_faults(record: Record, cause: KnownCause) -> Iterator[KnownCause]:
    found = [[one for one in record.faults if _has_form(one, form)] for form in cause.faults]
    victims = {node for faults in found[:1] for fault in faults for node in fault.victims}
    if not all(found) or (cause.on_all_hosts and not victims >= {*record.opened.data_nodes}):
        return
    for fault in found[0] if found else [None]:
        names = _names(record, fault)
        subject, evidence = (filled(text, names) for text in (cause.subject, cause.evidence))
        yield replace(cause, subject=subject, evidence=evidence, fault=fault)


def _has_form(fault: FaultInjecting, form: str) -> bool:
    fields = ((key, own if isinstance(own, list) else [own]) for key, own in fault.form.items())
    words = [word for key, own in fields for one in own if one for word in (one, f"{key}={one}")]
    return all(any(re.fullmatch(part, str(word)) for word in words) for part in form.split(", "))


def _names(record: Record, fault: FaultInjecting | None) -> dict[str, list[str]]:
    guests, disks = record.topology.guests, record.topology.disks
    hit = [guest for guest in guests if fault and _hits(record, fault, guest)]
    return {
        "victims": [*fault.victims] if fault else [],
        "hit": hit,
        "hit_vms": [guests[name].resource for name in hit],
        "hit_disks": [disks[name].resource for name in hit if name in disks],
        "vms": [guest.resource for guest in guests.values()],
        "disks": [disk.resource for disk in disks.values()],
        "devices": [*record.topology.fencing.devices],
    }


def _hits(record: Record, fault: FaultInjecting, guest: str) -> bool:
    """Return whether `guest` ran on a victim of `fault`, and the fault names no other guest."""
    before = (one for one in processes(record, guest) if one.started_s <= fault.at_s)
    last = max(before, key=lambda one: one.started_s, default=None)
    return bool(last and last.node in fault.victims) and fault.form.get("guest") in (None, guest)


def filled(pattern: str, names: dict[str, list[str]]) -> str:
    """Return `pattern` with an expression for any of the `names` in place of their `<key>`."""
    for key, own in names.items():
        pattern = pattern.replace(f"<{key}>", f"(?:{'|'.join(map(re.escape, own)) or '(?!)'})")
    return pattern
