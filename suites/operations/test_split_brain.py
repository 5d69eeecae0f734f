"""The administrator has started a VM on old data, and must give up one replica."""

from datetime import timedelta

import pytest
from quorate import DroppedTraffic, PowerOff, disconnected, fenced, online, outdated, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.operations, pytest.mark.returns]

COPY = "/var/discarded.img"
FORCE = """cibadmin --delete --xpath "//rsc_location[starts-with(@id, '{ban}')]" """
REFUSED = r"^kernel: (block )?drbd[^:]*: .*(?i:split.brain|error receiving|meta conn|Alone)"


@pytest.mark.needs("templates", "drbd", "one primary", "third vote", "small guests")
def test_split_brain_costs_only_the_writes_that_the_runbook_names(
    cluster, guest, runbook, probe, inject, write_ledger, trial
):
    """Given a guest that wrote without replication until its node lost power, and an administrator
    who forced it to start on the other node,
    when the lost node returns, and its replica is discarded by the runbook,
    then only writes after the time that the runbook prints are gone, the saved copy has them, and
    the replicas are equal again. The runbook refuses to discard the replica that is in use.
    """
    loser = cluster.host_of(guest)
    winner = cluster.peer_of(loser, guest)
    runbook.variables.update(RES=guest.volume, COPY=COPY)
    cluster.expects(REFUSED, "DRBD reports the split brain", alarms="split_brain")

    with inject(DroppedTraffic(winner, (cluster.topology.replication,), ports=(guest.port,))):
        cluster.wait_until(outdated(guest))
        trial.wait_until_served()
        probe.wait_while_asking(timedelta(seconds=5))  # for writes that only this replica has
        with inject(PowerOff(loser)):
            cluster.wait_until(fenced(loser))
            cluster.run(winner, FORCE.format(ban=f"drbd-fence-by-handler-{guest.volume}-"))
            cluster.wait_until(runs_on(guest, winner))
            trial.wait_until_served()
    cluster.wait_until(online(cluster.nodes) & disconnected(guest))
    cluster.wait_for_pacemaker(within=cluster.timings.patience)
    cluster.holds(disconnected(guest))
    assert cluster.succeeds(loser, "dmesg | grep 'Split-Brain detected'")

    assert "in use" in runbook.refusal("Discard a replica", winner)
    named = write_ledger.after(runbook.follow("Save a replica", loser), loser)
    write_ledger.give_up(named)
    runbook.follow("Discard a replica", loser)

    assert set() < write_ledger.missing() <= named
    assert write_ledger.in_file(named, loser, COPY) == named
