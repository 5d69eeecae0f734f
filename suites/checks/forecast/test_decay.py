"""`make forecast`: decay is told before the fault, and the power cut then ends as forecast."""

import shlex
import subprocess
import sys
from datetime import timedelta

import pytest
from lxml import etree
from quorate.report import forecast_words, site_monitor
from quorate.site.check.check import check
from quorate.site.collect.collect import Login, as_files, fetch
from quorate.site.monitor import monitor
from quorate.site.monitor.monitor import Status
from quorate.site.pacemaker import cib_status
from quorate.waiting import wait_for

pytestmark = pytest.mark.slow
QUORATE = (sys.executable, "-m", "quorate.cli")
TIMEOUT_S = 600
"""For emulated nodes."""


class Decaying:
    """The lab, with the first guest, its node and the node that would take it over."""

    def __init__(self, lab):
        self.lab, self.guest = lab, next(iter(lab.topology.guests.values()))
        self.ssh = [*QUORATE, "ssh", f"--lab={lab.state.name}", f"--lab-dir={lab.state.root}"]
        nodes = [*lab.plan.data_nodes]
        copies = cib_status.running(self.cib(nodes[0]))
        [self.home] = [node for node in nodes if (self.guest.resource, node.name) in copies]
        self.other = next(node for node in nodes if node != self.home)

    def cib(self, node):
        """Return the CIB as a node has it."""
        return etree.fromstring(self.lab.shell.check(node, "cibadmin --query"))

    def on_both(self, command):
        """Run a command on both data nodes."""
        for node in (self.home, self.other):
            self.lab.shell.check(node, command)

    def expect_alert(self, rule, status):
        """Check that an alert names the decay. Return the forecast for the guest's node."""
        visits = fetch(self.lab.plan.nodes, Login(self.ssh, within_s=TIMEOUT_S))
        health = monitor.judged(visits)
        print(site_monitor.line(health), *site_monitor.details(health), sep="\n")
        assert health.status == status
        assert rule in {alert.rule for alert in health.alerts}
        cuts = (one for one in check(as_files(visits, "lab")).forecasts if one.event == "power")
        forecast = next(one for one in cuts if one.nodes == (self.home.name,))
        print(forecast_words.event(forecast), *forecast_words.outcome(forecast), sep="\n  ")
        return forecast

    def cut_power(self):
        """Switch the guest's node off. It stays off after its fencing."""
        self.lab.shell.check(self.other, "crm_attribute -n stonith-action -v off")
        self.lab.shell.check(self.home, "sync")
        self.lab.power.power_off(self.home.name)
        self.lab.shell.forget(self.home)

    def wait_until(self, sentence, met):
        """Wait for something in the CIB of the other node, and return that CIB."""
        within, every = timedelta(seconds=TIMEOUT_S), timedelta(seconds=5)
        return wait_for(sentence, lambda: self.cib(self.other), met, within=within, every=every)

    def fails(self, resource, operation):
        """Wait until an operation has failed on the other node. Return where the guest runs."""
        failure = resource, self.other.name, operation
        cib = self.wait_until(
            f"the {operation} of {resource} has failed on {self.other}",
            lambda cib: failure in {one[:3] for one in cib_status.failures(cib)},
        )
        return {node for name, node in cib_status.running(cib) if name == self.guest.resource}


@pytest.fixture
def decaying(restored):
    """The restored lab. The next test restores it again."""
    return Decaying(restored)


def fate(forecast, resource):
    """Return what the forecast says of a resource."""
    return next(one for one in forecast.fates if one.resource == resource)


def test_healthy_lab_gives_no_alert(restored):
    """`quorate monitor` says OK of the cluster as it was built."""
    lab = restored
    ssh = shlex.join([*QUORATE, "ssh", f"--lab={lab.state.name}", f"--lab-dir={lab.state.root}"])
    command = [*QUORATE, "monitor", *lab.plan.nodes, "--ssh", ssh, f"--timeout={TIMEOUT_S}", "-v"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout.partition(" - ")[0]) == (0, "QUORATE OK"), done.stdout


@pytest.mark.power
def test_guest_has_bridge_that_other_node_lacks(decaying):
    """A guest got a second interface, whose bridge is on its own node only. It stays down."""
    guest, other = decaying.guest, decaying.other
    interface = "<interface type='bridge'><source bridge='br1'/><model type='virtio'/></interface>"
    decaying.lab.shell.check(decaying.home, "ip link add br1 up type bridge")
    decaying.on_both(f'sed -i "s,</devices>,{interface}&," /etc/guests/{guest.domain}.xml')

    told = fate(decaying.expect_alert("network-missing-on-node", Status.CRITICAL), guest.resource)
    assert (told.what, f"{other} has no bridge br1" in told.why) == ("down", True)

    decaying.cut_power()
    assert decaying.fails(guest.resource, "start") == set()


@pytest.mark.power
def test_drbd_still_fences_without_its_handler(decaying):
    """DRBD's fencing was taken out of the files, but is still loaded. Nothing is promoted."""
    guest, other = decaying.guest, decaying.other
    replica = decaying.lab.topology.volumes[guest.volume].resource
    decaying.on_both(f"sed -i -E '/^ *(fencing|fence-peer) /d' /etc/drbd.d/{guest.volume}.res")

    told = fate(decaying.expect_alert("drbd-not-adjusted", Status.CRITICAL), guest.resource)
    assert (told.what, f"DRBD on {other} has no fence-peer handler" in told.why) == ("down", True)

    decaying.cut_power()
    assert decaying.fails(replica, "promote") == set()


@pytest.mark.power
def test_next_kernel_lacks_drbd(decaying):
    """A node's disk lacks DRBD's module. Its guest fails over, and its replicas stay down."""
    lab, guest, home, other = decaying.lab, decaying.guest, decaying.home, decaying.other
    lab.shell.check(home, "rm $(modinfo -n drbd)")

    forecast = decaying.expect_alert("drbd-module-missing", Status.CRITICAL)
    assert fate(forecast, guest.resource).nodes == (other.name,)
    assert [line for line in forecast.at_boot if line.startswith("DRBD does not start")]

    decaying.cut_power()
    moved = guest.resource, other.name
    decaying.wait_until(f"{guest} runs on {other}", lambda cib: moved in cib_status.running(cib))
    lab.power.power_on(home.name)
    refused = (
        f"status/node_state[@uname='{home}']//lrm_resource[@type='drbd']"
        "/lrm_rsc_op[@op-status!='-1'][@rc-code!='0'][@rc-code!='7']"
    )
    cib = decaying.wait_until(f"DRBD fails on {home}", lambda cib: bool(cib.xpath(refused)))
    replicas = {volume.resource for volume in lab.topology.volumes.values()}
    assert not cib_status.running(cib) & {(replica, home.name) for replica in replicas}
