"""The administrator follows the steps that `quorate check --fixes` has written."""

import pytest
from quorate import nobody_fenced_but

pytestmark = [pytest.mark.operations, pytest.mark.lab_only]


def test_written_steps_run_while_clients_write(cluster, written_steps, clients, inject, objectives):
    """Given the twin of a cluster before its fixes, and clients that write,
    when the administrator runs the written steps on its nodes, and then their undo,
    then each step succeeds, nobody is fenced, and no acknowledged write is lost. No client notices
    it, but for one planned move if a chosen fix moves its VM. Such steps are not undone.
    """
    limits = objectives.planned_move.hit if written_steps.may_move else objectives.unaffected
    for client in clients.values():
        client.require(limits)
    cluster.changes_for_good("the fixes are made", rewritten=("*",))

    parts = [written_steps] if written_steps.may_move else [written_steps, written_steps.undo]
    for steps in parts:
        with inject(steps):
            cluster.wait_for_pacemaker(within=cluster.timings.patience)
            cluster.holds(nobody_fenced_but())
            for client in clients.values():
                cluster.wait_until_answered(client)
