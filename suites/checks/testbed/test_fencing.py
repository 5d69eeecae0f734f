"""Clusters whose fencing is broken. Quorate names the device, and does the least harm."""

import pytest

from suites.checks.testbed.bed import AS_FOUND, BAD_INCLUDE, NOT_AS_FOUND
from suites.checks.testbed.rack import HERE, NET

pytestmark = pytest.mark.slow
SPARE_BMC = f"""cd $RACK; ip address add $NET.24/24 dev lan0
setsid --fork /usr/bin/python3 {HERE}/server.py 4 $NET.24 $BMC_PASSWORD >/dev/null 2>&1"""


@pytest.mark.parametrize(
    "tests", ["fence_device or cut_link", "power_cut"], ids=["in_order", "alone"]
)
def test_swapped_addresses(bed, tests):
    """One node stays on, and brings the other one back. That also holds for one test alone."""
    bed.vary("pcs stonith update ipmi-1 ip=$NET.22", "pcs stonith update ipmi-2 ip=$NET.21")

    run = bed.accept(tests)

    assert run.status == 1
    assert "ipmi-1 was to switch pcmk-1 off, but pcmk-2 lost the power" in run.first_screen
    assert bed.rack.switched == ["pcmk-2 off", "pcmk-2 on"]
    assert AS_FOUND in run.text
    assert bed.whole()


def test_no_fence_delay(bed):
    """The cut is refused with the fix. If it is allowed, the way back needs no node."""
    bed.vary("pcs stonith update ipmi-1 pcmk_delay_base=", "echo 5 >$RACK/switching_s")

    run = bed.accept("cut_link")
    assert "cut-link is refused: it can end in a double fencing" in run.text
    assert "pcmk_delay_base" in run.text
    assert bed.rack.switched == []

    run = bed.accept("cut_link", allow=["cut-link", "double-fencing"])
    assert sorted(bed.rack.switched[-2:]) == ["pcmk-1 off", "pcmk-2 off"]
    assert run.status == 1
    assert run.moment_s("no node answers") - (bed.rack.folder / "power.log").stat().st_mtime < 60
    assert all(text in run.text for text in (NOT_AS_FOUND, f"{NET}.21", f"{NET}.22"))
    bed.rack.sh("power on 1; power on 2")
    assert bed.restore(run)


def test_wrong_password(bed):
    """The device has failed on all nodes. The agent's own message is shown."""
    bed.vary("pcs stonith update ipmi-2 password=mistyped")

    run = bed.accept()

    assert (run.status, run.verdicts) == (1, [])
    assert f"ipmi-2 at {NET}.22 gives pcmk-1 no status of pcmk-2 (" in run.first_screen
    assert "Unable to obtain correct plug status" in run.text
    assert "Fix: Check the address, user and password of" in run.text
    assert "mistyped" not in run.text


@pytest.mark.parametrize("bed", ["three"], indirect=True)
def test_third_node_that_is_of_no_use(bed):
    """It can neither be fenced nor run the service. A run that spares it says so."""
    bed.vary(SPARE_BMC, BAD_INCLUDE.format("pcmk-3"), "pcs stonith update ipmi-3 ip=$NET.24")

    run = bed.accept()
    assert (run.status, run.verdicts) == (1, [])
    assert f"ipmi-3 at {NET}.24 reports that pcmk-3.example.test is off" in run.text

    bed.vary("pcs stonith update ipmi-3 ip=$NET.23", "pcs stonith cleanup")
    run = bed.accept("be_moved and not move2")
    assert run.status == 0
    for text in ("the fencing of pcmk-3.example.test by ipmi-3", "web on pcmk-3.example.test"):
        assert text in run.last
        assert text in run.first_screen

    run = bed.accept("be_moved")
    assert run.status == 1
    assert "pcmk-3" in run.statement


def test_host_list_with_another_name(bed):
    """The device has the node's FQDN, and Pacemaker its short name."""
    bed.vary("pcs stonith update ipmi-2 pcmk_host_list=pcmk-2.example.test")

    run = bed.accept()

    assert (run.status, run.verdicts) == (1, [])
    assert 'pcmk-2 is not in pcmk_host_list="pcmk-2.example.test" of ipmi-2' in run.text


def test_two_nodes_without_two_node(bed):
    """The survivor has no quorum, so it fences nobody."""
    edit = "sed -i 's/two_node: 1/two_node: 0/' /etc/corosync/corosync.conf"
    bed.vary(f'ssh pcmk-1 "{edit}"', f'ssh pcmk-2 "{edit}; corosync-cfgtool -R"')

    run = bed.accept(allow=["power-cut"])

    assert (run.status, bed.rack.switched) == (1, [])
    assert "two_node: 1" in run.text


def test_power_cycle_of_a_node_that_is_off(bed):
    """With method=cycle, a running node can be fenced, but not one without power."""
    bed.vary(*(f"pcs stonith update ipmi-{number} method=cycle" for number in (1, 2)))

    run = bed.accept("power_cut")

    assert run.status == 1
    assert "ipmi-" in run.statement
    assert run.moment_s("reverting") - run.moment_s("fault: power cut") < 150
    assert bed.whole()
