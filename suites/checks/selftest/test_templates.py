"""Each template, filled with the shipped plan, says what the cluster must be configured with."""

import re

import pytest
from jinja2 import UndefinedError
from lxml import etree
from quorate.fixtures.stack.templating import put_template, render
from quorate.plan.plan import RINGS, Acceleration


@pytest.fixture(params=Acceleration)
def lab(request, lab):
    """A lab of each acceleration."""
    lab.accel = request.param
    return lab


@pytest.fixture
def drbd(lab, plan):
    return render(
        lab, "drbd.res", volume=plan.volumes["shop"], volume_group="vg", fence_handler="/sbin/fence"
    )


def test_replication_runs_between_the_data_nodes_on_the_backplane(drbd):
    sides = re.findall(r"on (\w+) \{\s+address ([\d.:]+);", drbd)
    assert sides == [("alpha", "10.77.1.11:7790"), ("bravo", "10.77.1.12:7790")]


def test_a_replica_has_its_own_device_and_volume(drbd):
    assert "resource shop {" in drbd
    assert "device /dev/drbd2 minor 2;" in drbd
    assert "disk /dev/vg/shop;" in drbd


def test_a_primary_that_loses_its_peer_fences_it(drbd):
    assert "fencing resource-and-stonith;" in drbd
    assert "crm-unfence-peer.sh" in drbd


def test_a_primary_that_cannot_fence_its_peer_stays_frozen(lab, drbd):
    """For a day at least, in whichever of the script's two waits it is."""
    assert "fence-peer /sbin/fence;" in drbd
    (limits,) = re.findall(
        r"crm-fence-peer.sh --timeout (\d+) --dc-timeout (\d+)\n", render(lab, "fence-peer.sh")
    )
    assert all(int(limit) >= 86400 for limit in limits)


def test_a_promotion_that_waits_for_its_peer_ends_before_its_time_out(lab, plan):
    """DRBD calls the handler four times. Two promotions end before the stop that follows does."""
    (call_s,) = re.findall(r"exec timeout ([\d.]+) ", render(lab, "fence-peer.sh"))
    scale, ops = lab.timings.agent_scale, plan.operations
    promotion_s = 4 * float(call_s)
    assert lab.timings.stonith_timeout_s < promotion_s < scale * ops.drbd_promote_timeout_s
    both_s = scale * (ops.drbd_promote_timeout_s + ops.drbd_stop_timeout_s)
    assert 2 * promotion_s < both_s


def test_drbd_tries_to_connect_less_often_than_it_gives_up(lab, drbd):
    """As drbd.conf-8.4(5) wants it."""
    (connect_s,) = re.findall(r" connect-int (\d+);", drbd)
    assert int(connect_s) > lab.timings.drbd_timeout_ds / 10


def test_a_resync_goes_on_while_the_guest_writes(lab, plan, drbd):
    wanted = 1024 * plan.drbd.c_min_rate_mib * lab.timings.resync_scale
    assert f" c-min-rate {wanted:.0f}k;" in drbd


def test_a_person_is_told_of_a_split_brain(drbd):
    assert 'split-brain "/usr/lib/drbd/notify-split-brain.sh root";' in drbd


def test_no_split_brain_is_resolved_by_itself(drbd):
    assert re.findall(r"after-sb-\dpri (\w+);", drbd) == ["disconnect"] * 3


def test_the_profiles_limits_are_in_force(lab, drbd):
    assert f" timeout {lab.timings.drbd_timeout_ds};" in drbd
    assert f" ping-timeout {lab.timings.drbd_ping_timeout_ds};" in drbd


def test_corosync_has_two_rings_on_every_node(lab, plan):
    text = render(lab, "corosync.conf")
    assert f"token: {plan.corosync.token_ms}\n" in text
    for number, ring in enumerate(RINGS):
        addresses = re.findall(rf"ring{number}_addr: (\S+)", text)
        assert addresses == [str(node.addresses[ring]) for node in plan.nodes.values()]
    assert re.findall(r"name: (\w+)\s+nodeid: (\d)", text) == [
        ("alpha", "1"),
        ("bravo", "2"),
        ("arbiter", "3"),
    ]


@pytest.fixture
def definition(lab, plan):
    """The definition of shop."""
    names = {"media": "/m", "bridge": "br0", "lan": plan.networks["lan"], "gateway": "10.77.2.1"}
    return etree.fromstring(render(lab, "guest.xml", guest=plan.guests["shop"], **names).encode())


def test_a_guests_definition_is_whole(definition, plan):
    line = str(definition.findtext("os/cmdline")).split()
    assert (definition.get("type"), definition.findtext("name")) == ("kvm", "shop")
    assert definition.xpath("string(devices/disk/source/@dev)") == "/dev/drbd2"
    assert definition.xpath("string(devices/interface/mac/@address)") == plan.guests["shop"].mac
    assert "quorate.address=10.77.2.22/24" in line
    assert "quorate.guest=shop" in line


def test_a_guest_starts_without_needless_questions_and_firmware(definition):
    """Each costs an emulated node seconds of every failover."""
    names = {"qemu": "http://libvirt.org/schemas/domain/qemu/1.0"}
    removed = definition.xpath("qemu:capabilities/qemu:del/@capability", namespaces=names)
    assert removed == ["cpu-unavailable-features"]
    loader = definition.find("os/loader")
    assert loader is not None
    assert (loader.text, loader.get("type"), loader.get("readonly")) == (
        *("/usr/share/qemu/qboot.rom", "rom", "yes"),
    )


def test_every_node_knows_the_others_by_name(lab, plan):
    known = dict(line.split()[::-1] for line in render(lab, "network/hosts").splitlines() if line)
    assert {name: known[name] for name in plan.nodes} == {
        name: str(node.addresses["backplane"]) for name, node in plan.nodes.items()
    }


@pytest.mark.parametrize("name", ["20-backplane.network", "40-bridge.network"])
def test_a_card_has_the_nodes_own_address(name, lab, plan):
    """`node` is told to every template that is put on a node."""
    put_template(lab, plan.arbitrator, "/net", f"network/{name}", bridge="br0")
    network = "backplane" if "backplane" in name else "lan"
    text = lab.shell.files["arbiter", "/net"].decode()
    assert f"Address={plan.arbitrator.addresses[network]}/24\n" in text


@pytest.mark.parametrize("template", ["cib.xml", "drbd.res", "guest.xml", "network/30-lan.network"])
def test_what_a_template_is_not_told_leaves_no_gap(template, lab):
    with pytest.raises(UndefinedError):
        render(lab, template)
