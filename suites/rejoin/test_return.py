"""A node that was lost returns: it joins by itself, and nothing fails back."""

from collections.abc import Callable

import pytest
from quorate import (
    CarrierLoss,
    FailedReplica,
    Fault,
    FrozenNode,
    GuestPlan,
    KernelCrash,
    NodePlan,
    PowerOff,
    Shutdown,
)

pytestmark = [pytest.mark.one_guest, pytest.mark.returns, pytest.mark.power]

LOSSES: dict[str, Callable[[NodePlan, GuestPlan], Fault]] = {
    "power cut": lambda node, _: PowerOff(node),
    "isolation": lambda node, _: CarrierLoss(node),
    "crash": lambda node, _: KernelCrash(node, "panic"),
    "freeze": lambda node, _: FrozenNode(node),
    "shutdown": lambda node, _: Shutdown(node),
    "failed disk": FailedReplica,
}
NEEDS = {
    "isolation": ["third vote"],
    "freeze": ["outside fencing"],
    "failed disk": ["drbd", "one primary"],
}
POWER_CUT = "suites/failover/test_power_cut.py::test_guest_moves_when_its_node_loses_power"
CRASH = "suites/failover/test_node_crash.py::test_guest_moves_when_the_kernel_of_its_node_crashes"
FREEZE = (
    "suites/failover/test_node_crash.py::"
    "test_guest_moves_when_its_node_freezes_for_longer_than_the_token"
)
SHUTDOWN = "suites/failover/test_shutdown.py::test_guest_moves_first_when_its_node_is_shut_down"
FAILED_DISK = (
    "suites/storage/test_failed_disk.py::test_guest_moves_when_the_disk_of_its_primary_fails"
)
GATE = {
    "power cut": [
        pytest.mark.core,
        pytest.mark.concerns("placement", "resync"),
        pytest.mark.includes(POWER_CUT),
    ],
    "crash": [pytest.mark.includes(CRASH, how="panic")],
    "freeze": [pytest.mark.includes(FREEZE)],
    "shutdown": [pytest.mark.nightly, pytest.mark.includes(SHUTDOWN)],
    "failed disk": [pytest.mark.includes(FAILED_DISK)],
}
"""The test of an isolation is not included: it watches for longer."""


@pytest.mark.parametrize(
    "how",
    [
        pytest.param(how, marks=[pytest.mark.needs(*NEEDS.get(how, [])), *GATE.get(how, [])])
        for how in LOSSES
    ],
)
def test_node_returns_after_a(cluster, guest, outcome, objectives, how):
    """Given a node that lost its guest to the other data node, by a power cut, an isolation, a
    crash, a freeze, a shutdown or a failed disk,
    when the cause is gone,
    then the node joins without help, its replicas are resynchronised in time, both copies of each
    disk are equal, and the guest does not fail back.
    """
    loss = LOSSES[how](cluster.host_of(guest), guest)
    if how == "isolation":
        outcome.verify(loss, limits=objectives.power_cut)
    else:
        outcome.verify(loss)
