"""What keeps a fault from a cluster that is well: errors in its files, and the harm to come."""

from collections.abc import Callable, Iterator
from dataclasses import replace

from quorate.cluster.health import Problem, fix_from
from quorate.existing.faults import Allowable, CutLink, Fence
from quorate.existing.target import ExistingCluster
from quorate.programs.safe import Harm
from quorate.site.check.check import BrokenRule, Checked, Spot
from quorate.site.fencing import levels as fencing
from quorate.site.rules.catalogue import RULES
from quorate.site.rules.fencing import fence_device_missing, fencing_off
from quorate.site.rules.memory import memory_short
from quorate.site.rules.quorum import survivor_has_no_quorum
from quorate.site.rules.rule import Stops
from quorate.site.rules.vm_parts import disk_stays_behind, vm_part_unknown
from quorate.site.site import Site
from quorate.site.takeover import vm_parts

Broken = Callable[[], list[BrokenRule]]
"""Checks the cluster's files when it is called. Most faults need no such check."""


def errors(checked: Checked) -> Iterator[str]:
    """Yield each finding in `checked` that forbids all faults, and each check that failed.

    After these, a node may not come back, or a service may not fail over. Unknown is not sound.
    """
    for broken in checked.of("error"):
        if broken.rule.stops == "faults" or broken.rule.is_unread:
            yield _format_finding(broken)
    yield from (f"the files are checked only in part: {line}" for line in checked.failed)
    # The question before a fault asks the nodes for each path, but not for a storage pool.
    parts = vm_parts.at_risk(checked.site, "unknown", "data")
    unasked = {
        (part.guest.id, part.shown_name or part.need.noun) for part in parts if not part.need.probe
    }
    for broken in checked.of("warning"):
        if broken.rule.name != vm_part_unknown.name:
            continue
        spots = tuple(spot for spot in broken.remarks if _vm_and_part(spot) in unasked)
        if spots:
            yield _format_finding(replace(broken, remarks=spots))


def _vm_and_part(spot: Spot) -> tuple[str, str]:
    """Return the resource of the VM that `spot` is about, and the name of its disk or device."""
    return spot.harm.subject.partition(",")[0], spot.harm.part


def is_accepted(harm: Harm, checked: Callable[[], Checked]) -> bool:
    """Return whether the cluster's owner has accepted the finding that stands behind `harm`."""
    rules = {"stale": disk_stays_behind.name, "memory": memory_short.name}
    if harm.kind not in rules:
        return False
    for broken, _ in checked().accepted:
        if broken.rule.name != rules[harm.kind]:
            continue
        for spot in broken.remarks:
            if harm.kind == "memory" or harm.subject in spot.subject.split(","):
                return True
    return False


def reasons_to_leave_out(
    target: ExistingCluster, fault: Allowable, harms: list[Harm], broken: Broken
) -> Iterator[str]:
    """Yield why a fault is left out of the run, each with its fix."""
    if isinstance(fault, Fence) and not target.power.reboots(fault.node.name):
        yield f"no device reboots {fault.node}; kill-corosync tests a watchdog"
    reasons_by_risk = {"double-fencing": list[str](), "split-brain": list[str]()}
    if isinstance(fault, CutLink) and fault.parted:  # after the other faults, one side can act
        reasons_by_risk["double-fencing"] += _findings_that_stop(broken, "splits")
    for harm in harms:
        if harm.kind == "diverges":
            fix = next(_findings_that_stop(broken, "divergence"), "Test that in `quorate twin`.")
            reasons_by_risk["split-brain"].append(f"{harm.text[:1].upper()}{harm.text[1:]}. {fix}")
        elif harm.kind == "fences" and isinstance(fault, CutLink) and not fault.parted:
            yield f"{harm.text}, though Corosync has another link; test that in `quorate twin`"
    for risk, reasons in reasons_by_risk.items():
        if reasons and risk not in target.inventory.allow:
            harm_text = f"it can end in a {risk.replace('-', ' ')}"
            yield f"{harm_text}. {reasons[0]} To take that risk, add {risk} to `allow`"


def unfenced(site: Site) -> Iterator[Problem]:
    """Yield why fencing cannot work: STONITH is off, a node has no device, or quorum is lost."""
    if not fencing.is_on(site):
        yield Problem("stonith-enabled is false", fencing_off.instead)
    for node, node_fencing in fencing.of_each(site).items():
        if not node_fencing.works:
            reasons = [defect.text for defect in node_fencing.defects]
            reasons += (
                hit.text for hit in fence_device_missing.hits(site) if hit.subject.node == node
            )
            reason = reasons[0] if reasons else "it has no fence device"
            yield Problem(f"{node} cannot be fenced: {reason}", _fix_of_fencing(site, node))
    if losses := " or ".join(text for _, text in survivor_has_no_quorum.remarks(site)):
        yield Problem(f"{losses}, nobody has the quorum to fence", survivor_has_no_quorum.instead)


def _fix_of_fencing(site: Site, node: str) -> str:
    """Return the fix that `quorate check` has for `node`, which cannot be fenced."""
    rules = [rule for rule in RULES.values() if "fencing" in rule.explains]
    for rule in rules:
        for hit in rule.hits(site):
            if hit.subject.node == node:
                return fix_from(rule, **hit.names)
    return f"Give {node} a fence device that another node may use."


def _findings_that_stop(broken: Broken, stopped: Stops) -> Iterator[str]:
    """Yield the text of each broken rule that forbids the kind of fault named by `stopped`."""
    return (_format_finding(finding) for finding in broken() if finding.rule.stops == stopped)


def _format_finding(broken: BrokenRule) -> str:
    """Return a broken rule as "Title (rule: details). Fix: ..."."""
    rule, details = broken.rule, ", ".join(dict.fromkeys(remark.text for remark in broken.remarks))
    return f"{rule.title.rstrip('.')} ({rule.name}: {details}). Fix: {rule.instead}"
