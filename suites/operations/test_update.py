"""The administrator updates and reboots one node after the other."""

from contextlib import ExitStack

import pytest
from quorate import PowerOff, fenced, nobody_fenced_but, stopped_on

pytestmark = [pytest.mark.operations, pytest.mark.returns, pytest.mark.minutes]


def test_each_node_is_updated_and_rebooted(cluster, updates, runbook, administrator):
    """Given new packages of Corosync, Pacemaker and DRBD's tools,
    when the administrator updates and reboots each node in turn, by the runbook,
    then each node costs its guests one planned move and the others nothing, nobody is fenced, and
    no acknowledged write is lost.
    """
    for node in cluster.nodes:
        assert updates.lacking(node)
        with administrator.taken_out(node):
            runbook.follow("Update", node)
            administrator.reboot(node)
        assert not updates.lacking(node)
    cluster.check(nobody_fenced_but())


@pytest.mark.needs("drbd", "arbitrator", "two hosts")
def test_other_node_loses_power_during_an_update(cluster, updates, runbook, administrator, inject):
    """Given a data node that is out for an update,
    when the other one loses power,
    then the runbook's checks refuse to go on. If the administrator brings the node back anyway, no
    guest starts on its old data. All return with the other node, and no acknowledged write is lost.
    """
    node, other = cluster.data_nodes

    runbook.check("Take out", node)
    with ExitStack() as absence:
        absence.enter_context(inject(administrator.absence_of(node)))
        runbook.follow("Update", node)
        with inject(PowerOff(other)):
            assert runbook.refusal("Reboot", node)
            administrator.reboot(node, checked=False)
            cluster.wait_until(fenced(other))
            assert f"{other}: offline" in runbook.refusal("Bring back", node)

            absence.close()
            cluster.wait_for_pacemaker(within=cluster.timings.patience)
            assert cluster.succeeds(node, "drbdadm dstate all | grep -q ^Outdated")
            for guest in cluster.guests:
                cluster.holds(stopped_on(guest, node))
    runbook.wait("Bring back", node)
    assert not updates.lacking(node)
