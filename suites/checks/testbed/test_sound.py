"""Sound clusters pass, and are left as they were found."""

import subprocess

import pytest
from quorate.existing.coverage import WHOLE
from ruamel.yaml import YAML

from suites.checks.testbed.bed import AS_FOUND, PCSD, UNIT
from suites.checks.testbed.rack import NET

pytestmark = pytest.mark.slow
LOGIN = """for node in pcmk-1 pcmk-2 pcmk-3; do ssh $node 'chsh -s /bin/tcsh admin
    localedef -i de_DE -f ISO-8859-1 de_DE; echo LANG=de_DE >/etc/default/locale
    echo echo Willkommen >~admin/.tcshrc'
done"""
QDEVICE = r"""power on 3; await pcmk-3; ssh pcmk-3 systemctl start corosync-qnetd
device='device {\nmodel: net\nvotes: 1\nnet {\nhost: pcmk-3\nalgorithm: ffsplit\ntls: off\n}\n}'
for node in pcmk-1 pcmk-2; do
    ssh $node "sed -i 's/two_node: 1/$device/' /etc/corosync/corosync.conf"
done
ssh pcmk-1 corosync-cfgtool -R
for node in pcmk-1 pcmk-2; do ssh $node systemctl start corosync-qdevice; done
timeout 90 ssh pcmk-2 "until corosync-quorumtool | grep -q 'Total votes: *3'; do sleep 1; done"
"""
REDIS = """for node in pcmk-1 pcmk-2; do
    ssh $node "sed -i '/^bind /d; s/^protected-mode yes/protected-mode no/' /etc/redis/redis.conf"
done
pcs resource create db ocf:heartbeat:redis promotable notify=true
pcs constraint colocation add web with Promoted db-clone
pcs constraint order promote db-clone then start web"""


def passed(run, faults):
    """Check that so many faults have passed."""
    assert (run.status, [each.verdict for each in run.verdicts]) == (0, ["pass"] * faults)
    assert AS_FOUND in run.text


def test_first_inventory_and_a_power_cut(bed):
    """Quorate writes the inventory. Each node is fenced alone before the power is cut."""
    subprocess.run(bed.quorate("inventory", "admin@pcmk-2"), check=True)
    assert YAML(typ="safe").load(bed.folder / "site-inventory.yml") == bed.inventory | {"allow": []}

    run = bed.accept(allow=["power-cut"])

    passed(run, 3)
    assert bed.rack.switched[::2] == ["pcmk-1 off", "pcmk-2 off", "pcmk-1 off"]
    assert run.last == "Not tested: the faults move, standby, cut-link, kill-corosync."
    assert bed.restore(run) == "pcmk-1"


def test_all_faults(bed):
    """The pass covers the cluster, and claims nothing about writes."""
    run = bed.accept()

    passed(run, 7)
    assert run.last == WHOLE
    assert "no write lost" not in run.text
    assert {run.verdicts[0].invariants[number] for number in ("I1", "I4", "I11", "I12")} == {"held"}


@pytest.mark.parametrize("bed", ["three"], indirect=True)
def test_three_nodes_with_long_names_and_another_shell(bed):
    """The service runs on each of three nodes, and each is fenced."""
    bed.vary(LOGIN)

    run = bed.accept(allow=["move", "cut-link"])

    passed(run, 6)
    assert run.last == "Not tested: the faults standby, kill-corosync, power-cut."


def test_two_links_and_two_services(bed):
    """A cut link fences nobody. A service that the inventory lacks is named."""
    bed.vary(
        PCSD,
        "pcs cluster link add pcmk-1=10.88.1.11 pcmk-2=10.88.1.12",
        "pcs resource create mail ocf:heartbeat:IPaddr2 ip=$NET.101 cidr_netmask=24",
        "pcs resource create backup ocf:heartbeat:Dummy",
    )
    services = bed.inventory["services"] | {"mail": {"probe": f"ping://{NET}.101"}}

    run = bed.accept("test_faults", services=services, allow=["move", "cut-link"])

    passed(run, 4)
    assert bed.rack.switched == []
    assert "backup (not in the inventory)" in run.last


def test_node_that_stays_off_and_boots_slowly(bed):
    """With stonith-action=off, Quorate switches the node on, and shows that it waits."""
    bed.vary("pcs property set stonith-action=off", "echo 150 >$RACK/firmware_s")

    run = bed.accept("without_corosync")

    passed(run, 1)
    assert "missing: pcmk-1 answers over SSH" in run.text
    assert run.longest_silence_s < 75


def test_quorum_device_that_is_not_enabled_at_boot(bed):
    """A fenced node gets back each unit that ran before."""
    bed.vary(QDEVICE)

    run = bed.accept("without_corosync")

    passed(run, 1)
    assert "pcmk-1: started corosync, corosync-qdevice, pacemaker" in run.text


def test_promotable_redis_and_a_unit_of_systemd(bed):
    """The agent notes its master in the CIB, which changes no configuration."""
    app = "pcs resource create app systemd:app --group web"
    bed.vary(UNIT.format(""), app, REDIS)
    bed.whole()

    run = bed.accept(
        "be_moved", services={"web": {"probe": f"tcp://{NET}.100:6379", "write": ["redis"]}}
    )

    passed(run, 1)
    assert "no write lost" in run.text


def test_without_nft_only_the_cut_is_left_out(bed):
    """That is said before the first fault. A probe of sshd gets a warning."""
    bed.vary("ssh pcmk-1 rm /usr/sbin/nft")

    run = bed.accept("cut_link or without_corosync")

    passed(run, 1)
    assert run.text.index("pcmk-1 has no nft") < run.text.index("fault: ")
    assert "cut-link" in run.last
    ssh = {"web": {"probe": f"tcp://{NET}.100:22"}}
    assert "PerSourcePenalties" in bed.accept("online", services=ssh).text
