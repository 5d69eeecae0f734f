"""One of the two disks under a node's operating system fails, and is put back.

It needs nodes with a RAID1: pytest suites/storage --profile raid1
"""

from typing import Literal

import pytest
from quorate import FailedSystemDisk

pytestmark = pytest.mark.storage

DISKS: tuple[Literal["first", "second"], ...] = ("first", "second")


@pytest.fixture(autouse=True)
def raid1(plan):
    """Skips the test if the nodes have a single system disk."""
    if plan.system_disks < 2:
        pytest.skip("the nodes have no RAID1; use --profile raid1")


@pytest.mark.parametrize(("number", "disk"), list(enumerate(DISKS)), ids=DISKS)
@pytest.mark.concerns("disks.system")
def test_nothing_moves_when_a_data_node_loses_one_of_its_system_disks(
    cluster, outcome, number, disk
):
    """Given nodes with their operating system on a RAID1 of two disks,
    when one of the disks fails,
    then no guest moves or is disturbed, nobody is fenced, and the arrays are clean again when the
    disk is put back.
    """
    outcome.verify(FailedSystemDisk(cluster.data_nodes[number], disk))
