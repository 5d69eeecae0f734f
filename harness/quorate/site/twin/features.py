"""What some tests take for granted, and a site's configuration rules out. They are skipped."""

from collections.abc import Sequence

from quorate.site.drbd import replication, resync
from quorate.site.pacemaker import locations
from quorate.site.site import Site
from quorate.site.twin.workloads import Workload


def lacking(site: Site, workloads: Sequence[Workload]) -> list[str]:
    """Return names of `plan/features.py`."""
    owners = [workload.owner for workload in workloads]
    drbds = [drbd for w in workloads if w.replica and (drbd := site.drbd_of(w.replica))]
    constraints = (xml for owner in owners for xml in locations.constraints(site)[owner.id])
    reactions = (op["on-fail"] for owner in owners for op in owner.monitors)
    floors_kib = (resync.floor_of(site, w.replica) for w in workloads if w.replica)
    lacks = {
        "free move": any(xml.get("id", "").startswith("cli-") for xml in constraints),
        "orderly stop": any(owner.params["force_stop"].on for owner in owners),
        "own volume": any(workload.disk.group for workload in workloads),
        "plain libvirt": any(r.type.startswith(("libvirt", "virtqemud")) for r in site.resources),
        "restart in place": any(owner.meta["migration-threshold"].number == 1 for owner in owners)
        or not all(reaction.is_("", "restart") for reaction in reactions),
        "verify-alg": not (drbds and all(c["verify-alg"] for c in replication.links(site, *drbds))),
        "fast resync": any(map(resync.is_slow, floors_kib)),
    }
    return [name for name, is_lacking in lacks.items() if is_lacking]
