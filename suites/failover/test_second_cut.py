"""The survivor loses power as well, in the middle of a failover."""

import pytest
from quorate import PowerOff, Trigger, nobody_fenced_but, promoted, settled, started

pytestmark = [pytest.mark.one_guest, pytest.mark.power]

SAVE_FENCINGS = (
    "systemd-run --quiet --collect --property=RuntimeMaxSec=600 sh -c "
    "'journalctl --follow --lines=0 --identifier=pacemaker-fenced | "
    "while read -r _; do journalctl --sync; done'"
)
"""A power cut takes the journal's last second. Of two nodes, only the survivor logs the fencing."""


@pytest.mark.parametrize(
    "moment", [pytest.param("promoted", marks=pytest.mark.needs("drbd", "one primary")), "started"]
)
@pytest.mark.needs("one peer")
def test_no_write_is_lost_when_the_survivor_loses_power_in_the_middle_of_a_failover(
    cluster, guest, clients, inject, moment
):
    """Given a guest whose node has lost power,
    when the survivor loses power as well, just as it has promoted the guest's replica or started
    the guest,
    then nothing runs on the arbitrator, and when both have power again every guest runs once, with
    every acknowledged write.
    """
    host, survivor = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    trigger: Trigger = {"promoted": promoted, "started": started}[moment](guest, survivor)
    cluster.allow_fencing(
        survivor, "nobody can confirm its loss before the quorum is back", when="quorum returns"
    )
    cluster.run(survivor, SAVE_FENCINGS)

    with inject(PowerOff(host)), inject(PowerOff(survivor), when=trigger):
        cluster.holds(nobody_fenced_but(host, survivor))
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()
