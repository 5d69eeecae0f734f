"""A fault and an objective of your own.

pytest examples/own-fault --objectives examples/own-fault/objectives.yml
"""

from dataclasses import dataclass

import pytest
import quorate as q


@dataclass(frozen=True)
class Backup(q.NodeFault):
    """A backup job reads the logical volume of a guest, again and again."""

    guest: q.Guest

    NAME = "backup of $guest on $node"
    INJECT = """systemd-run --collect --unit=backup sh -c \
        'while dd if=/dev/vg_guests/$guest of=/dev/null bs=1M iflag=direct; do sleep 1; done'"""
    BITES = "systemctl is-active backup"
    GONE = f"! {BITES}"
    LIFT = f"{GONE} || systemctl stop backup"
    disturbs_guests = False

    def effects(self, _plan):
        return q.Effects()  # no node leaves the cluster or loses power


@pytest.mark.one_guest
def test_guest_serves_during_a_backup(cluster, guest, probe, inject, objectives):
    """Given a guest, when a backup reads its disk, then it stays on its node and serves."""
    host = cluster.host_of(guest)
    probe.require(objectives.own["backup"].hit)

    with inject(Backup(host, guest)):
        cluster.holds(q.runs_on(guest, host))
