"""What a VM lacks on its next node, though Pacemaker starts it there."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.site.drift.drift import Drift
from quorate.site.site import Site
from quorate.site.takeover import vm_parts

LEFT_BEHIND = {
    "data": "{guest} fails to start, or starts with old data: no resource moves {part}",
    "file": "{guest} may fail to start: no resource moves {part}",
    "device": "{guest} may fail to start: it leaves {part} behind",
    "state": "{guest} starts without {part}",
}


def left_behind(site: Site) -> Iterator[Drift]:
    """Yield the parts of VMs that stay on their node, or that another node may lack."""
    for part in vm_parts.at_risk(site, "stays"):
        caveat = LEFT_BEHIND[part.need.kind].format(guest=part.guest.id, part=part.label)
        drift = Drift(part.place, "", part.label, caveat=caveat, resource=part.guest.id)
        yield drift if part.need.kind == "state" else replace(drift, fails="maybe")
    for part in vm_parts.at_risk(site, "unknown"):
        caveat = f"{part.guest.id} starts only if its new node has {part.label}"
        yield Drift(
            part.place, "", part.label, caveat=caveat, resource=part.guest.id, fails="maybe"
        )
