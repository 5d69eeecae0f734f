"""The nodes' systems in a twin: the release, and the lab's remedies where the site has them."""

from typing import Any

from quorate.site import versions
from quorate.site.drbd import replication
from quorate.site.rules.nodes import (
    corosync_killable,
    cpu_weight_missing,
    node_hangs_without_memory,
    units,
)
from quorate.site.site import Site
from quorate.site.twin.drbd import has_stock_handler
from quorate.site.twin.notes import Notes
from quorate.site.twin.versions import collected

PACEMAKER = {"bookworm": "2.1.5", "trixie": "3.0.0"}
FOLLOWED = (cpu_weight_missing, corosync_killable, node_hangs_without_memory)
"""The rules of `quorate check` about the settings that `remedies_of` copies."""


def release_of(site: Site, notes: Notes) -> str:
    """DRBD's own handler works only before Pacemaker 2.1.7. A site with both gets both.

    So does one that has the Pacemaker of Debian 12.
    """
    is_stock = any(map(has_stock_handler, replication.links(site)))
    installed = (own.get("pacemaker", "") for own in collected(site).values())
    is_old = is_stock and versions.pacemaker(site) < (2, 1, 7)
    is_old |= next(installed, "").startswith(f"{PACEMAKER['bookworm']}-")
    system = "Debian 12 with Pacemaker 2.1" if is_old else "Debian 13 with Pacemaker 3.0"
    notes.replaced.add(f"{system}, Corosync 3.1 and DRBD 8.4, and the lab's addresses and keys")
    if is_old and not versions.pacemaker(site):
        notes.replaced.add(
            "The files name no version, so one is assumed on which crm-fence-peer.sh works; "
            "with Pacemaker 2.1.7 or later, add --profile debian-13"
        )
    notes.left_out.add("Hardware, bonds, firewalls, other settings of the nodes, and all data")
    return "bookworm" if is_old else "trixie"


def remedies_of(site: Site, notes: Notes) -> tuple[list[str], dict[str, Any]]:
    """Return the components that protect CPU and memory, and their keys. The worst node counts."""
    weight = min((unit["CPUWeight"].number for _, unit in units(site, "pacemaker")), default=0)
    score = max((unit["OOMScoreAdjust"].number for _, unit in units(site, "corosync")), default=0)
    lines = (found for file in site.files.of("min_ttl") for _, found in file.matches(r"\d{1,9}$"))
    ttl_ms = min((min(60_000, int(found[0])) for found in lines), default=0)
    components, keys = [], {}
    if not site.files.of("units"):
        notes.replaced.add("No CPU weight or OOM protection is assumed without `quorate collect`")
    if weight:
        notes.own.add("The nodes", f"CPUWeight={weight}")
        notes.replaced.add("With your CPU weight comes kernel.sched_rr_timeslice_ms=4")
        components.append("processor")
        keys["systemd"] = {"pacemaker_cpu_weight": weight, "system_slice_cpu_weight": 100}
    if score or ttl_ms:
        notes.own.add("The nodes", f"OOMScoreAdjust={score}", f"min_ttl_ms {ttl_ms}")
        notes.replaced.add("Pacemaker has Corosync's OOMScoreAdjust, and huge pages are on request")
        components.append("memory")
        keys["memory"] = {"oom_score_adj": score, "min_ttl_ms": ttl_ms}
    return components, keys
