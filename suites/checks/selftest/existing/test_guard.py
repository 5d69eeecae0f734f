"""What is read from an existing cluster, which faults reach it, and which are refused."""

import json
import re
from datetime import timedelta

import pytest
from quorate.errors import ClusterError, InputError, LabError, Unsupported
from quorate.existing import faults, health
from quorate.existing.guard import Guard, Refused
from quorate.existing.requirements import lacks
from quorate.existing.scenarios import fault_aimed_at
from quorate.faults.inject import Injector
from quorate.faults.operations import Standby
from quorate.faults.power import PowerOff
from quorate.judge import limits
from quorate.record.timeline import Timeline

from suites.checks.selftest.existing.loopback import free_port

pytestmark = pytest.mark.programs
DEGRADED = [
    ("crm_mon", 'online="true"', 'online="false"', "alpha is offline"),
    ("crm_mon", 'standby="false"', 'standby="true"', "alpha is in standby"),
    ("crm_mon", 'with_quorum="true"', 'with_quorum="false"', "has no quorum"),
    ("crm_mon", 'maintenance="false"', 'maintenance="true"', "alpha is in maintenance"),
    ("crm_mon", 'managed="true"', 'managed="false"', "web is failed, blocked or unmanaged"),
    ("crm_mon", 'id="fence-alpha"', 'id="other"', "fence-alpha is stopped"),
    ("corosync-quorumtool", "Total votes:      3", "Total votes: 2", "sees 2 of 3 votes"),
    ("corosync-cfgtool", "\tconnected", "\tdisconnected", "link 0 of alpha is down"),
    ("drbdsetup", "Connected", "StandAlone", "shop on alpha has connection:StandAlone"),
    ("drbdsetup", "peer-disk:UpToDate", "peer-disk:Inconsistent", "peer-disk:Inconsistent"),
]


def guard_of(target, **other):
    return Guard(target, **{"name": target.topology.name, "dry_run": False} | other)


def rewrite(nodes, file, pattern, new):
    old = re.search(pattern, (nodes.state / file).read_text(), re.DOTALL)
    nodes.edit(file, old[0], old.expand(new))


def fault_of(name, target):
    return fault_aimed_at(name, target, target.topology.guests["web"])


def test_the_topology_is_the_clusters_and_only_named_stores_are_written(connect, allowing):
    web = allowing["services"]["web"]
    topology = connect(services={"web": web, "shop": web | {"write": ["redis"]}}).topology
    assert [node.name for node in topology.data_nodes] == ["alpha", "bravo"]
    found = {name: (g.services, g.minor, str(g.address)) for name, g in topology.guests.items()}
    assert found == {"web": ((), 1, "localhost"), "shop": (("redis",), 2, "localhost")}


@pytest.mark.parametrize(
    ("keys", "why"),
    [
        ({"nodes": {"alpha": "alpha"}}, "nodes.bravo: missing"),
        ({"restart_s": 1200}, "up to 900, since no limit for an outage may exceed 1000 s"),
        ({"nodes": {"alpha": "bravo"}}, "nodes.alpha: that address leads to bravo"),
        ({"services": {"mail": {"probe": "ping://127.0.0.1"}}}, "mail: the cluster has no such"),
    ],
)
def test_an_inventory_of_another_cluster_is_refused(connect, keys, why):
    with pytest.raises(InputError, match=why):
        connect(**keys)


def test_each_kind_of_degradation_is_found(connect, nodes, alpha):
    target = connect()
    guard_of(target).require_sound()
    for file, old, new, why in DEGRADED:
        nodes.edit(file, old, new)
        assert why in str(health.degraded(target.site, [health.ask(target.shell, alpha)]))
        nodes.edit(file, new, old)


@pytest.mark.parametrize(
    ("old", "new", "why"),
    [
        (
            '"stonith-enabled" value="true"',
            '"stonith-enabled" value="no"',
            "stonith-enabled is false. Fix: .*`crm_attribute -n stonith-enabled -v true`",
        ),
        (
            '"pcmk_host_list" value="bravo"',
            '"pcmk_host_list" value="x"',
            "bravo cannot be fenced.* Fix: List all nodes of a device",
        ),
    ],
)
def test_no_fault_without_fencing_though_it_was_on_at_first(connect, nodes, old, new, why):
    guard = guard_of(connect())
    nodes.edit("collected", old, new)
    with pytest.raises(Refused, match=f"without fencing: {why}"):
        guard.require_sound()


def test_each_device_is_asked_and_its_message_has_no_password(connect, nodes):
    nodes.edit("collected", 'name="key_file"', 'name="password"')
    target = connect()
    nodes.edit("power", "0", "2")
    with pytest.raises(Refused, match=r"fence-alpha at \S+ reports that alpha is off"):
        guard_of(target).require_sound()
    nodes.edit("power", "2", "1")
    (nodes.state / "agent-says").write_text(
        "2026-01-05 10:00:00,123 ERROR: its password is wrong\n"
    )
    assert "gives bravo no status of alpha (**** is wrong)" in next(target.power.defects()).text
    assert nodes.changes == []


def test_what_a_node_lacks_is_named_with_its_version():
    fit = "Pacemaker 2.0.4\nbash 5.2.37(1)-release\n/usr/sbin/nft\n/usr/bin/systemd-run\n"
    assert lacks("alpha", fit) == {}
    assert [*lacks("alpha", fit.replace("/usr/sbin/nft", ""))] == ["cut-link"]
    assert "alpha has bash 4.4" in lacks("alpha", fit.replace("5.2", "4.4"))["move"]
    with pytest.raises(LabError, match=r"alpha has Pacemaker 1\.1\.23, and the tests need 2\.0\.4"):
        lacks("alpha", fit.replace("2.0.4", "1.1.23-1.el7"))


def test_an_error_that_shows_only_at_a_boot_stops_all_faults(connect, nodes):
    guard = guard_of(connect())
    rewrite(nodes, "collected", r"ring0_addr: \S+", "ring0_addr: alpha")
    nodes.edit("collected", "etc/hosts\x00", "etc/hosts\x00127.0.1.1 alpha\n")
    with pytest.raises(Refused, match=r"finds an error: .*ring-on-loopback: .*alpha.*Fix: "):
        guard.require_sound()
    nodes.edit("collected", "totem {", "# quorate: ignore ring-on-loopback: a test\ntotem {")
    guard.require_sound()


@pytest.mark.parametrize(
    ("disk", "rule"),
    [
        ("<source dev='/dev/vg_guests/other'/>", "disk-stays-behind"),
        ("<source pool='local' volume='other'/>", "vm-part-unknown"),
    ],
)
def test_no_vm_is_moved_onto_a_disk_that_may_be_old(
    connect, nodes, tmp_path, monkeypatch, disk, rule
):
    guard = guard_of(connect())
    nodes.edit("collected", "</devices>", f"<disk device='disk'>{disk}</disk></devices>")
    with pytest.raises(Refused, match=rule):
        guard.require_sound()
    monkeypatch.chdir(tmp_path)
    (tmp_path / "accepted-risks.yml").write_text(f"- {{rule: {rule}, reason: swap, by: Ann}}")
    guard.require_sound()


def test_no_fault_while_a_file_was_not_read(connect, nodes):
    guard = guard_of(connect())
    nodes.edit("collected", "\x00cib.xml\x00", "\x00unreadable.txt\x00/etc/x\n\x00cib.xml\x00")
    with pytest.raises(Refused, match=r"checked only in part: .*/etc/x"):
        guard.require_sound()


def test_no_fault_while_a_service_is_down(connect):
    target = connect(services={"web": {"probe": f"tcp://127.0.0.1:{free_port()}"}})
    with pytest.raises(Refused, match="degraded cluster: web does not answer"):
        guard_of(target).require_sound()


def test_only_an_allowed_and_confirmed_fault_passes_an_injector(connect, nodes):
    target = connect(allow=["standby"])
    node = target.topology.nodes["alpha"]
    for fault, expiry, why in [
        (faults.PowerCut(node), guard_of(target).arm, "power-cut is not allowed"),
        (faults.Standby(node), guard_of(target, name="").arm, "need --cluster-name"),
        (faults.Standby(node), guard_of(target, name="other").arm, "need --cluster-name"),
        (faults.Standby(node), guard_of(target, dry_run=True).arm, "a dry run"),
        (Standby(node), guard_of(target).arm, "a fault for the lab"),
        (PowerOff(node), None, "cannot run later"),
    ]:
        inject = Injector(target, Timeline(), ready=lambda: None, expiry=expiry)
        with pytest.raises(Unsupported, match=why), inject(fault):
            pass
        inject.close()
    with pytest.raises(Unsupported, match="only an allowed power-cut"):
        target.power.power_off("alpha")
    assert nodes.changes == []


def test_the_way_to_power_on_is_written_and_timed_before_a_cut(
    connect, nodes, terminal, monkeypatch
):
    target = connect()
    guard, fault = guard_of(target), fault_of("power-cut", target)
    with pytest.raises(Unsupported, match="before alpha was fenced alone"):
        guard.arm(target, fault)
    guard.coverage.fenced.update(target.topology.nodes)
    timer = guard.arm(target, fault)
    [script] = nodes.state.glob("quorate-revert-*/script")
    assert "restore.sh" in terminal.getvalue()
    assert "action=on plug=alpha" in (nodes.state / "restore.sh").read_text()
    assert target.power.command("alpha", "on") in script.read_text()
    with pytest.raises(Unsupported, match="only one fault"):
        guard.arm(target, fault)
    with pytest.raises(Refused, match="a fault of another run is in place"):
        guard_of(target).require_sound()
    monkeypatch.setattr(faults, "SWITCHING", timedelta())
    with pytest.raises(
        ClusterError, match="fence-alpha was to switch alpha off, but it kept running"
    ):
        fault.inject(target)
    timer.cancel()
    given = "action=off plug=alpha ipaddr=its ipaddr key_file=its key_file"
    assert nodes.changes == [f"bravo fence_virt {given}"]


def test_no_fault_that_could_not_be_reverted(connect, nodes):
    target = connect()
    (nodes.state / "cibadmin").write_text('<rsc_location id="cli-prefer-web"/>')
    nodes.edit("power", "0", "1")
    for name, why in (("move", "an earlier move"), ("power-cut", "does not report")):
        with pytest.raises(Refused, match=why):
            guard_of(target).require_ready(fault_of(name, target))
    with pytest.raises(LabError, match="fence-alpha does not report the power of alpha"):
        target.power.is_running("alpha")
    nodes.edit("collected", "fence_virt", "fence_scsi")
    target.refresh()
    with pytest.raises(Unsupported, match="no fence device is known to switch"):
        guard_of(target).require_ready(fault_of("power-cut", target))


def test_limits_have_time_for_a_restart_and_yield_to_the_users(connect, tmp_path):
    timers, file = connect().topology.timers, tmp_path / "objectives.yml"
    file.write_text("kvm: {power_cut: {hit: {reads: {longest_s: 7}}}}")
    quick = limits.in_force(file, timers, 0)["power_cut"]["hit"]["writes"]["longest_s"]
    file.write_text(json.dumps(limits.in_force(file, timers, 100)))
    hit = limits.load(file).power_cut.hit.limits
    assert (hit.reads.longest_s, hit.writes.longest_s, hit.phases) == (7, quick + 100, None)


def test_the_evidence_has_no_secret_of_a_command_or_of_the_cib(connect, nodes):
    key = '<nvpair id="kg" name="hexadecimal_kg" value="0a1b2c3d4e"/>'
    nodes.edit("collected", "</cluster_property_set>", f"{key}</cluster_property_set>")
    log = "CRON[811]: (root) CMD (mysqldump -phunter2 shop)\nipmitool -y 0a1b2c3d4e\n"
    redact = connect().redact
    assert redact(log.encode()) == b"CRON[811]: (root) CMD (mysqldump ****\nipmitool -y ****\n"
    assert b"0a1b" not in redact(f"<cib>{key}</cib>".encode())


def test_a_journal_without_its_secrets_is_still_json(connect):
    line = json.dumps({"__CURSOR": "s=1", "MESSAGE": 'fence_ipmilan password="hunter2"'})
    assert json.loads(connect().redact(line.encode()))["MESSAGE"] == 'fence_ipmilan password="****"'


def test_the_writer_knows_the_file_of_a_password_and_a_record_does_not(connect, tmp_path):
    web = {"probe": "ping://127.0.0.1", "write": ["mysql"], "password_file": str(tmp_path / "word")}
    topology = connect(services={"web": web}).topology
    guest = topology.guests["web"]
    assert (guest.name, guest.password_file) == ("web", web["password_file"])
    assert "password_file" not in topology.model_dump_json()
