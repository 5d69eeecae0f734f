"""What a VM lacks on its next node, though Pacemaker starts it there."""

from collections.abc import Iterator

from quorate.site.drift.drift import Drift
from quorate.site.site import Site
from quorate.site.takeover import vm_parts

CAVEATS: tuple[tuple[vm_parts.Answer, tuple[str, ...], str], ...] = (
    ("stays", ("data", "file"), "fails to start, or starts with old data: no resource moves {}"),
    ("stays", ("device",), "may fail to start: it leaves {} behind"),
    ("taken", (), "fails to start if another VM has {} there"),
    ("unknown", (), "starts only if its new node has {}"),
    ("stays", ("state",), "starts without {}"),
)


def left_behind(site: Site) -> Iterator[Drift]:
    """Yield the parts of VMs that stay on their node, or that another node may lack.

    The worst come first. UEFI variables are left out: most VMs boot with new ones.
    """
    for answer, kinds, caveat in CAVEATS:
        for part in vm_parts.at_risk(site, answer, *kinds):
            if part.need.kind != "state" or part.need.element.tag == "tpm":
                yield _drift(part, caveat)
    for part in vm_parts.deleted_tpms(site):
        yield _drift(part, "loses {} at each stop")


def _drift(part: vm_parts.Part, caveat: str) -> Drift:
    """Return the drift of a VM's `part`. `caveat` has `{}` for the part's label."""
    text = f"{part.guest.id} {caveat.format(part.label)}"
    return Drift(part.place, "", part.label, caveat=text, resource=part.guest.id, fails="maybe")
