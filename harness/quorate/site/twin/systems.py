"""The nodes' systems in a twin: the release, and the lab's remedies where the site has them."""

from typing import Any

from quorate.site import node_settings, versions
from quorate.site.drbd import replication
from quorate.site.node_settings import SETTINGS, USUAL_SLICE_MS
from quorate.site.site import Site
from quorate.site.twin.drbd import has_stock_handler
from quorate.site.twin.notes import Notes
from quorate.site.twin.versions import collected_packages

PACEMAKER = {"bookworm": "2.1.5", "trixie": "3.0.0"}
FOLLOWED = (*(setting.rule for setting in SETTINGS.values()), "fencing-confirmed-late")
"""The rules of `quorate check` about the settings that `remedies_of` copies."""


def release_of(site: Site, notes: Notes) -> str:
    """Return the twin's release of Debian: `bookworm` if `site` needs its Pacemaker, or `trixie`.

    DRBD's own handler works only before Pacemaker 2.1.7. A site with both gets both.

    So does one that has the Pacemaker of Debian 12.
    """
    is_stock = any(map(has_stock_handler, replication.links(site)))
    installed = (packages.get("pacemaker", "") for packages in collected_packages(site).values())
    is_old = is_stock and versions.pacemaker(site) < (2, 1, 7)
    is_old |= next(installed, "").startswith(f"{PACEMAKER['bookworm']}-")
    system = "Debian 12 with Pacemaker 2.1" if is_old else "Debian 13 with Pacemaker 3.0"
    notes.replaced.add(f"{system}, Corosync 3.1 and DRBD 8.4, and the lab's addresses and keys")
    if is_old and not versions.pacemaker(site):
        notes.replaced.add(
            "The files name no version, so one is assumed on which crm-fence-peer.sh works; "
            "with Pacemaker 2.1.7 or later, add --profile debian-13"
        )
    notes.left_out.add(
        "Your hardware, bonds, firewalls, other settings of the nodes, and data are not copied"
    )
    return "bookworm" if is_old else "trixie"


def remedies_of(site: Site, notes: Notes) -> tuple[list[str], dict[str, Any]]:
    """Return the lab's components and plan keys that reproduce the nodes' system settings.

    The worst node counts.
    """
    settings = node_settings.settings_of(site)
    weight, score, ttl_ms = (
        settings["CPUWeight"],
        settings["OOMScoreAdjust"],
        min(60_000, settings["min_ttl_ms"]),
    )
    delay_s, slice_ms = (
        min(600, settings["start delay"]),
        settings["sched_rr_timeslice_ms"] or USUAL_SLICE_MS,
    )
    components: list[str] = []
    keys: dict[str, Any] = {"twin": {"start_delay_s": delay_s, "time_slice_ms": slice_ms}}
    if unknown := [
        name for name, setting in SETTINGS.items() if setting.rule in node_settings.unknown(site)
    ]:
        notes.replaced.add(
            "Only `quorate collect` reads these settings of the nodes, so Debian's defaults apply",
            *unknown,
        )
    if settings["tcp_mtu_probing"]:
        notes.own.add("The nodes", f"tcp_mtu_probing {settings['tcp_mtu_probing']}")
        keys["twin"]["tcp_mtu_probing"] = min(2, settings["tcp_mtu_probing"])
    if weight:
        notes.own.add("The nodes", f"CPUWeight={weight}")
        components.append("processor")
        keys["systemd"] = {"pacemaker_cpu_weight": weight, "system_slice_cpu_weight": 100}
    if score or ttl_ms:
        notes.own.add("The nodes", f"OOMScoreAdjust={score}", f"min_ttl_ms {ttl_ms}")
        notes.replaced.add("Pacemaker has Corosync's OOMScoreAdjust, and huge pages are on request")
        components.append("memory")
        keys["memory"] = {"oom_score_adj": score, "min_ttl_ms": ttl_ms}
    if delay_s or slice_ms != USUAL_SLICE_MS:
        notes.own.add(
            "The nodes", f"Corosync's start delay {delay_s} s", f"time slice {slice_ms} ms"
        )
        components.append("node_settings")
    return components, keys
