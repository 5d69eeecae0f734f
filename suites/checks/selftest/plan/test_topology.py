"""A cluster of another shape, with other names: its plan, its files, its snapshots, its faults."""

import subprocess
from pathlib import Path

import pytest
import quorate as q
from quorate.cluster.asking import avoiding, some_member
from quorate.errors import InputError, Invalid, Unsupported
from quorate.fixtures.stack.templating import render
from quorate.observe.agent_control import watched_in
from quorate.observe.agent_lines import events
from quorate.observe.observation import Observation
from quorate.plan.elements import Volume
from quorate.plan.load import load, resolve
from quorate.record.boots import Life
from quorate.record.timeline import Timeline

from suites.checks.selftest.fakes import FakeShell, FakeTarget
from suites.checks.selftest.records import cut

FILE = Path(__file__).parents[1] / "other_names.yml"
PLAN = load(FILE)
ONE, TWO = PLAN.data_nodes
MAIL = PLAN.guests["vm_mail"]
VIEW = f"""<pacemaker-result><summary><current_dc present="true" name="{ONE}" with_quorum="true"/>
</summary><nodes><node name="{ONE}" online="true"/><node name="{TWO}" online="true"/></nodes>
<resources><resource id="other" role="Stopped" managed="true"/><group id="g">
<resource id="p_vm" role="Started" managed="true"><node name="{TWO}"/></resource>
</group></resources></pacemaker-result>"""
REPLICA = """drbd exists resource name:r0 role:{}
drbd exists connection name:r0 conn-name:peer connection:Connected
drbd exists device name:r0 volume:0 minor:0 disk:UpToDate
drbd exists peer-device name:r0 conn-name:peer volume:0 replication:Established peer-disk:UpToDate
"""


@pytest.fixture
def target(tmp_path):
    shell = FakeShell()
    shell.answer("")
    shell.answer("^crm_mon", VIEW)
    shell.answer("boot_id", REPLICA.format("Secondary"), on=ONE.name)
    shell.answer("boot_id", REPLICA.format("Primary") + "qemu guest=Mail.2019", on=TWO.name)
    return FakeTarget(PLAN, tmp_path, shell)


def other(**parts):
    return q.Topology(**{**dict(PLAN.topology), **parts})


def test_a_resolved_plan_and_a_stored_topology_are_read_as_they_were(tmp_path):
    resolve(PLAN, tmp_path / "plan.json")
    assert load(tmp_path / "plan.json") == PLAN
    stored = q.Topology.model_validate_json(PLAN.topology.model_dump_json())
    assert stored.guests["vm_mail"].resources == ("p_vm", "p_drbd")
    assert stored.by_id == {"7": ONE.name, "3": TWO.name}


def test_the_hypervisor_takes_no_address_of_a_direct_cable():
    assert PLAN.gateway("backplane") not in PLAN.networks["backplane"]
    assert "eth1 10.77.1.2" in q.SlowTraffic(ONE, ("backplane",)).words(PLAN)["each_late"]


@pytest.mark.parametrize(
    ("setting", "words"),
    [
        ("nodes.Node2.id=7", "nodes.Node2.id: the same as"),
        ("volumes.r1.port=7700", "volumes.r1.port: the same as volumes.r0.port"),
        ("guests.vm_mail.resource=p_drbd", "the same as volumes.r0.resource"),
        ("guests.vm_mail.domain=a;b", "write a name of letters"),
        ("corosync.rings=[lan, lan]", "a network is there twice"),
        ("storage=shared-disk", "no component builds `storage: shared-disk`"),
        ("fencing.per_node=false", "starts nothing without a device"),
        ("components.own=after nothing", "components.own: no such place"),
    ],
)
def test_a_plan_that_makes_no_cluster_is_refused(setting, words):
    with pytest.raises(InputError, match=words):
        load(FILE, settings=[setting])


def test_profiles_add_up(tmp_path):
    texts = {
        "a.yml": "nodes: {arbiter: {role: qdevice}}\ncomponents: {qdevice: after membership}",
        "b.yml": "live_migration: true\ndrbd: {primaries: 2}",
        "c.yml": "components: {b: instead of lvm, migration: before guests}",
    }
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    plan = load(profiles=[*(str(tmp_path / name) for name in texts), "services"])
    assert plan.stack[4:8] == ["membership", "qdevice", "b", "drbd"]
    assert [(g.live, g.disk.primaries) for g in plan.guests.values()] == [(True, 2)] * 2
    assert [*plan.topology.nodes] == ["alpha", "bravo"]
    assert plan.topology.may_be_quorate(["alpha"])
    assert not plan.topology.is_majority(["alpha"])


def test_a_majority_is_one_of_votes():
    topology = load(settings=["nodes.alpha.votes=3"]).topology
    assert topology.is_majority(["alpha"])
    assert not topology.is_majority(["bravo", "arbiter"])


def test_the_files_of_the_stack_have_the_stated_values(target):
    corosync = render(target, "corosync.conf")
    assert all(line in corosync for line in ("name: office", "nodeid: 7", "two_node: 1"))
    assert "ring1" not in corosync
    drbd = render(
        target, "drbd.res", volume=MAIL.disk, volume_group="vg", fence_handler="h", is_9=False
    )
    assert all(line in drbd for line in ("resource r0 {", "minor 0;", "10.77.1.2:7700"))


def test_pacemaker_accepts_the_cib(target):
    cib = render(target, "cib.xml", fence_address="a", fence_key="k", elected={})
    assert cib.count('name="pcmk_delay_base" value="5"') == 1
    assert 'rsc="p_vm" with-rsc="p_drbd-clone"' in cib
    epochs = 'epoch="1" num_updates="0" admin_epoch="0"'
    head = f'<cib validate-with="pacemaker-3.9" have-quorum="1" {epochs}>'
    up = 'in_ccm="true" crmd="online" join="member" expected="member"'
    states = "".join(f'<node_state id="{n.id}" uname="{n}" {up}/>' for n in PLAN.members)
    whole = f"{head}{cib}<status>{states}</status></cib>"
    subprocess.run(
        ["/usr/sbin/crm_verify", "-VV", "--xml-pipe"], input=whole, text=True, check=True
    )


def test_it_settles(target):
    status = q.Cluster(target, Timeline()).status()
    assert (q.settled(PLAN) & q.runs_on(MAIL, TWO)).lacking(status) == []


def test_a_volume_without_a_guest_must_be_healthy_too(target):
    target.plan = PLAN.about(other(volumes={"r0": MAIL.disk, "spare": Volume(minor=5)}))
    status = q.Cluster(target, Timeline()).status()
    assert q.settled(target.plan).lacking(status) == ["the replicas of spare are up to date"]


def test_a_group_without_storage_runs_where_pacemaker_says(target):
    group = q.Guest(kind="resource", resource="p_vm", address="www.example.org")
    target.plan = PLAN.about(other(storage="none", volumes={}, guests={"www": group}))
    cluster = q.Cluster(target, Timeline())
    assert q.settled(target.topology).lacking(cluster.status()) == []
    assert cluster.host_of(target.topology.guests["www"]).name == TWO.name
    assert watched_in(target.topology) == [""]


def test_an_agent_reports_a_volume_for_each_guest_on_it():
    topology = other(guests={"vm_mail": MAIL, "dns": q.Guest(address="dns", volume="r0")})

    def read(fact):
        return [*events(fact, Life("n", "b"), 1, topology=topology, monotonic=float)]

    [sample] = read("runs=Mail.2019/1@1.00 open= primary=0")
    assert (sample.guests, sample.primary) == ({"vm_mail"}, ("dns", "vm_mail"))
    assert [e.guest for e in read("drbd=change resource name:r0 role:Primary")] == [
        "vm_mail",
        "dns",
    ]


def test_a_command_goes_to_a_member_that_works_and_is_no_victim(target):
    assert some_member(target, [ONE.name]) == TWO
    for trouble in (target.shell.silent, target.shell.without_pacemaker):
        trouble.add(ONE.name)
        assert some_member(target) == some_member(target, [TWO.name]) == TWO
        trouble.clear()


def test_an_excluded_node_comes_after_one_that_a_fault_has_cut_off(target):
    with avoiding(target, [TWO.name]):
        assert some_member(target, [ONE.name]) == ONE
        assert some_member(target, but=ONE) == TWO
    assert some_member(target, [ONE.name]) == TWO


@pytest.mark.parametrize(
    ("fault", "node", "words"),
    [
        (q.Move(MAIL, TWO, source=ONE), TWO, "--resource p_vm --move"),
        (q.Standby(TWO), ONE, "--node Node2"),
        (q.PausedGuest(TWO, MAIL), TWO, "suspend Mail.2019"),
        (q.SlowResync(ONE, MAIL), ONE, "invalidate r0"),
        (q.StalledReplica(ONE, MAIL), ONE, "vg_guests-r0"),
    ],
)
def test_a_fault_uses_the_stated_names(target, fault, node, words):
    fault.inject(target)
    [(asked, command)] = target.shell.asked
    assert asked == node.name
    assert words in command


def test_the_loss_of_the_only_ring_costs_the_membership():
    assert q.CarrierLoss(ONE, ("backplane",)).effects(PLAN).leave == (ONE.name,)


def test_a_fault_that_needs_what_is_missing_is_not_injected(target):
    inject = q.Injector(target, Timeline(), ready=lambda: None)
    with pytest.raises(Unsupported, match="needs a ping rule"), inject(q.LostPingTarget(ONE)):
        pass
    assert target.shell.asked == target.later == []


def test_asking_for_a_missing_arbitrator_skips_but_not_after_a_fault(target):
    cluster = q.Cluster(target, Timeline())
    with pytest.raises(Unsupported, match="needs an arbitrator"):
        _ = cluster.arbitrator
    cluster.timeline.note(cut(1, ONE.name))
    with pytest.raises(Invalid) as raised:
        _ = cluster.arbitrator
    assert raised.type is Invalid


def test_only_a_target_that_lacks_something_goes_without_an_observer(target):
    assert Observation(target, Timeline(), run="r").unoffered == ()
    target.capabilities = frozenset()
    lacking = {"host_load", "node_agent", "consoles", "power_log", "copies"}
    assert {*Observation(target, Timeline(), run="r").unoffered} == lacking
