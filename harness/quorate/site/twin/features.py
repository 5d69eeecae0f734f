"""What some tests take for granted, and a site's configuration rules out. They are skipped."""

from collections.abc import Sequence

from quorate.site.drbd import replication, resync
from quorate.site.pacemaker import locations
from quorate.site.site import Site
from quorate.site.twin.workloads import Workload


def lacking_features(site: Site, workloads: Sequence[Workload]) -> list[str]:
    """Return the features of `plan/features.py` that `site` rules out for its `workloads`."""
    owners = [workload.owner for workload in workloads]
    replicas = [workload.replica for workload in workloads if workload.replica]
    drbds = [drbd for replica in replicas if (drbd := site.drbd_of(replica))]
    can_verify = drbds and all(link["verify-alg"] for link in replication.links(site, *drbds))
    constraints = (xml for owner in owners for xml in locations.constraints(site)[owner.id])
    reactions = (op["on-fail"] for owner in owners for op in owner.monitors)
    floors_kib = (resync.replica_floor_kib(site, replica) for replica in replicas)
    moves_at_first_failure = any(owner.meta["migration-threshold"].number == 1 for owner in owners)
    always_restarts = all(reaction.is_("", "restart") for reaction in reactions)
    lacks = {
        "free move": any(xml.get("id", "").startswith("cli-") for xml in constraints),
        "orderly stop": any(owner.params["force_stop"].on for owner in owners),
        "own volume": any(workload.disk.group for workload in workloads),
        "plain libvirt": any(
            resource.type.startswith(("libvirt", "virtqemud")) for resource in site.resources
        ),
        "restart in place": moves_at_first_failure or not always_restarts,
        "verify-alg": not can_verify,
        "fast resync": any(map(resync.is_slow, floors_kib)),
    }
    return [name for name, is_lacking in lacks.items() if is_lacking]
