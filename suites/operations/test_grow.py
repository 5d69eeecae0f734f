"""The disk of a running VM grows."""

import pytest
from quorate import PowerOff

pytestmark = [pytest.mark.one_guest, pytest.mark.operations, pytest.mark.returns]

MORE_MIB = 64
SECTORS = "cat /sys/block/vda/size"


@pytest.mark.needs("vm", "drbd", "own volume", "small guests")
def test_grown_disk_fails_over(cluster, guest, administrator, outcome):
    """Given a running VM,
    when the administrator grows its disk by the runbook, and then its node loses power,
    then no client notices the growth. The VM fails over in time, with the new size and with what it
    wrote to the new space. The lost node attaches its replica again, and both copies are equal.
    """
    before = int(administrator.type_in(guest, SECTORS))
    administrator.grow(guest, MORE_MIB)
    sectors = int(administrator.type_in(guest, SECTORS))
    assert round((sectors - before) / 2048) == MORE_MIB
    administrator.type_in(guest, f"echo grown | dd of=/dev/vda seek={sectors - 1} conv=fsync")

    with outcome.reached(PowerOff(cluster.host_of(guest)), from_now=True):
        assert int(administrator.type_in(guest, SECTORS)) == sectors
        last = administrator.type_in(guest, f"dd if=/dev/vda skip={sectors - 1} | head -n 1")
        assert last == "grown"
