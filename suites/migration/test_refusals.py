"""The commands of docs/migration.md refuse before they write."""

import pytest
from quorate import nothing_failed, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.operations, pytest.mark.needs("small guests")]

VOLUME_GROUP = "vg_guests"
VOLUMES = f"/dev/{VOLUME_GROUP}"
MAKE = f"""lvcreate -q -y -L 4M -n too_small {VOLUME_GROUP}
for name in is_mounted has_data; do
    lvcreate -q -y -L 8M -n $name {VOLUME_GROUP}; mkfs.ext4 -q {VOLUMES}/$name
done
mount -o ro {VOLUMES}/is_mounted /mnt"""
MARK = "mark-of-the-source"


def test_target_that_is_too_small_or_in_use_is_refused(migration, cluster, guest):
    """Given a disk on another host,
    when the administrator copies it to a volume that is too small, mounted, holds data, lies below
    DRBD or belongs to a running guest, or copies the disk of a running guest,
    then one line says why not, and neither the target nor the source is written to.
    """
    node = migration.node
    # The node must hold the secondary replica. With three hosts, it does not for each VM.
    other = next(g for g in cluster.guests if cluster.peer_of(cluster.host_of(g), g) == node)
    running = next(g for g in cluster.guests if cluster.host_of(g) == migration.old_host)
    migration.run(node, MAKE)
    migration.run(migration.old_host, f"echo {MARK} > $SOURCE; truncate -s 8M $SOURCE")
    reasons = {
        f"TARGET={VOLUMES}/too_small": "is too small",
        f"TARGET={VOLUMES}/is_mounted": "in use by the mount /mnt",
        f"TARGET={VOLUMES}/has_data": "holds data (ext4)",
        f"TARGET={VOLUMES}/{other}": "is in use by",
        f"TARGET=/dev/drbd{guest.minor}": "is in use by process",
        f"TARGET=/dev/drbd{other.minor}": "the node on which DRBD is primary",
        f"SOURCE=/dev/drbd{running.minor}": "shut the VM down first",
    }

    with migration.source_unchanged():
        for mistake, reason in reasons.items():
            done = migration.attempt("Copy a disk", after=mistake)
            assert (done.code, done.stderr.count("\n")) == (2, 1), done.stderr
            assert reason in done.stderr

    assert MARK not in migration.run(node, f"head -c 64 {VOLUMES}/*")
    cluster.wait_until(runs_on(guest, node) & nothing_failed())
