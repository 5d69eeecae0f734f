"""What keeps a fault from a cluster that is well: errors in its files, and the harm to come."""

from collections.abc import Callable, Iterator
from dataclasses import replace

from quorate.existing.faults import Allowable, CutLink, Fence
from quorate.existing.target import ExistingCluster
from quorate.programs.safe import Harm
from quorate.site.check.check import BrokenRule, Checked
from quorate.site.fencing import levels as fencing
from quorate.site.rules.fencing import fence_device_missing
from quorate.site.rules.memory import memory_short
from quorate.site.rules.quorum import survivor_has_no_quorum
from quorate.site.rules.rule import Stops
from quorate.site.rules.vm_parts import disk_stays_behind, vm_part_unknown
from quorate.site.site import Site
from quorate.site.takeover import vm_parts

Broken = Callable[[], list[BrokenRule]]
"""Most faults need no check of the files."""


def errors(checked: Checked) -> Iterator[str]:
    """Yield why a node may not come back, or a service may not fail over. Unknown is not sound."""
    for one in checked.of("error"):
        if one.rule.stops == "faults" or one.rule.is_unread:
            yield _worded(one)
    yield from (f"the files are checked only in part: {line}" for line in checked.failed)
    # The question before a fault asks the nodes for each path, but not for a storage pool.
    parts = vm_parts.at_risk(checked.site, "unknown", "data")
    unasked = {f"{part.guest.id}: {part.label}" for part in parts if not part.need.probe}
    for one in (one for one in checked.of("warning") if one.rule.name == vm_part_unknown.name):
        if spots := tuple(spot for spot in one.remarks if spot.text in unasked):
            yield _worded(replace(one, remarks=spots))


def is_accepted(harm: Harm, checked: Callable[[], Checked]) -> bool:
    """Return whether the cluster's owner has accepted the finding that stands behind `harm`."""
    rules = {"stale": disk_stays_behind.name, "memory": memory_short.name}
    return harm.kind in rules and any(
        one.rule.name == rules[harm.kind]
        and (harm.kind == "memory" or harm.subject in spot.subject.split(","))
        for one, _ in checked().accepted
        for spot in one.remarks
    )


def risks(
    target: ExistingCluster, fault: Allowable, harms: list[Harm], broken: Broken
) -> Iterator[str]:
    """Yield why a fault is left out of the run, each with its fix."""
    if isinstance(fault, Fence) and not target.power.reboots(fault.node.name):
        yield f"no device reboots {fault.node}; kill-corosync tests a watchdog"
    found = {"double-fencing": list[str](), "split-brain": list[str]()}
    if isinstance(fault, CutLink) and fault.parted:  # after the other faults, one side can act
        found["double-fencing"] += _of(broken, "splits")
    for harm in harms:
        if harm.kind == "diverges":
            fix = next(_of(broken, "divergence"), "Test that in `quorate twin`.")
            found["split-brain"].append(f"{harm.text[:1].upper()}{harm.text[1:]}. {fix}")
        elif harm.kind == "fences" and isinstance(fault, CutLink) and not fault.parted:
            yield f"{harm.text}, though Corosync has another link; test that in `quorate twin`"
    for risk, whys in found.items():
        if whys and risk not in target.inventory.allow:
            harm_text = f"it can end in a {risk.replace('-', ' ')}"
            yield f"{harm_text}. {whys[0]} To take that risk, add {risk} to `allow`"


def unfenced(site: Site) -> Iterator[str]:
    """STONITH is on, each node has a fence device or a watchdog, and the others keep the quorum."""
    if not fencing.is_on(site):
        yield "stonith-enabled is false"
    for node, how in fencing.of_each(site).items():
        if not how.works:
            whys = [defect.text for defect in how.defects]
            whys += (
                hit.text for hit in fence_device_missing.hits(site) if hit.subject.node == node
            )
            yield f"{node} cannot be fenced: {whys[0] if whys else 'it has no fence device'}"
    if losses := " or ".join(text for _, text in survivor_has_no_quorum.remarks(site)):
        yield f"{losses}, nobody has the quorum to fence. {survivor_has_no_quorum.instead}"


def _of(broken: Broken, stopped: Stops) -> Iterator[str]:
    return (_worded(one) for one in broken() if one.rule.stops == stopped)


def _worded(broken: BrokenRule) -> str:
    rule, found = broken.rule, ", ".join(dict.fromkeys(one.text for one in broken.remarks))
    return f"{rule.title.rstrip('.')} ({rule.name}: {found}). Fix: {rule.instead}"
