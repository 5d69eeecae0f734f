"""Twins of examples/cluster with edits. Pacemaker's and DRBD's own programs check each."""

from contextlib import nullcontext

import pytest
from lxml import etree
from quorate import SlowResync
from quorate.build.component import load_stack
from quorate.errors import InputError, Unsupported
from quorate.fixtures.stack import guests, layers, sbd
from quorate.judge import limits
from quorate.judge.derived_limits import too_low
from quorate.plan.load import load, resolve
from quorate.site import tools
from quorate.site.check.check import clusters
from quorate.site.site import Site
from quorate.site.topology.settings import settings_of
from quorate.site.topology.topology import topology_of
from quorate.site.twin import folder, make, overrides
from quorate.site.twin.reading import read_back

from suites.checks.selftest.site.example import EXAMPLE, crm_statements, edited
from suites.checks.selftest.site.twins import twin_of

pytestmark = pytest.mark.programs
SECOND = (
    "crm.txt | | primitive web VirtualDomain config=/vms/Win.2019.xml",
    "crm.txt | | colocation on-store inf: ( mail web ) store",
    "crm.txt | | order after-store Mandatory: store ( mail web )",
    "crm.txt | inf: mail disks | inf: store disks",
    "crm.txt | mail:start | store:start",
)
IMAGES = (
    *SECOND,
    "crm.txt | | primitive store Filesystem device=/dev/drbd0 directory=/vms fstype=xfs",
    "mail.xml | dev='/dev/drbd0' | file='/vms/mail.qcow2'",
    "mail.xml | cache='none' | cache='writeback'",
)
LVM = (
    *SECOND,
    "crm.txt | | primitive store LVM-activate vgname=vms vg_access_mode=tagging",
    "mail.xml | /dev/drbd0 | /dev/vms/mail",
)
SECRETS = (
    "crm.txt | plug=1 | plug=1 password=PRIVATE1 odd=PRIVATE2",
    "crm.txt | | primitive db mysql a=PRIVATE3 meta b=PRIVATE4 op monitor interval=9 x=PRIVATE5",
    "crm.txt | | alert pager /opt/PRIVATE6 to PRIVATE7@example.org",
    "crm.txt | east utilization | east attributes pin=PRIVATE8 utilization",
    "crm.txt | params config= | description=PRIVATE9 params monitor_scripts=/opt/PRIVATEa config=",
    'drbd.res | protocol C; | protocol C; cram-hmac-alg sha1; shared-secret "PRIVATEb";',
    "drbd.res | crm-fence-peer.sh | crm-fence-peer.sh --timeout 50; mail PRIVATEc",
    "drbd.res | .sh root | .sh PRIVATEd",
    "corosync.conf | token: 3000 | token: 3000\\nkey: PRIVATEe",
)
SBD = (
    "crm.txt | stonith:fence_apc | stonith:fence_sbd",
    "sbd | | SBD_DEVICE=/dev/sdx\\nSBD_WATCHDOG_TIMEOUT=8",
)
LIVE = "crm.txt | utilization hv_memory=4096 | meta allow-migrate=true"
SAN = """node 1: east
node 2: west
primitive poison stonith:external/sbd sbd_device=/dev/sdx pcmk_delay_base=3
primitive mail VirtualDomain config=/vms/mail.xml meta allow-migrate=true
"""
KEPT = {
    "SBD beside DRBD": (SBD, 'name="delay" value="16"'),
    "wrong host list": (["crm.txt | list=west | list=wset"], 'pcmk_host_list" value="wset"'),
    "wrong plug": (["crm.txt | 202 plug=2 | 201 plug=1"], 'value="west:east"'),
    "swapped plugs": (
        [
            "crm.txt | plug=1 | pcmk_host_map=east:west",
            "crm.txt | plug=2 | pcmk_host_map=west:east",
        ],
        'value="west:east;east:west"',
    ),
    "plug of a node without a device": (
        ["crm.txt | plug=1 | pcmk_host_map=east:west", "crm.txt | list=west | list=wset"],
        'value="east:west;west:no-such-plug"',
    ),
    "kdump": (["crm.txt | west stonith:fence_apc | west stonith:fence_kdump"], "west:no-such-plug"),
    "stopped device": (["crm.txt | list=west | list=west meta target-role=Stopped"], '"Stopped"'),
    "levels": (["crm.txt | | fencing_topology west: fence-west"], 'devices="fence-west"'),
    "standby": (["crm.txt | west util | west attributes standby=on util"], "standby=on of west"),
    "third node": (["THIRD"], "role: arbitrator"),
    "quorum device": (["QDEVICE"], "host: 10.77.2.13"),
    "watchdog": (["WATCHDOG"], 'pcmk_delay_base" value="70s"'),
    "DRBD 9": (["DRBD_9", "TIEBREAKER"], "DRBD 8.4 lacks these options: quorum"),
    "DRBD 8.3": (["drbd.res | c-min-rate 30M | no-md-flushes"], "md-flushes no;"),
    "old Pacemaker": (["crm.txt | | property dc-version=2.0.5"], "release: bookworm"),
    "hidden error": (["corosync.conf | 100.12 | 100.11"], "check`: nodes-share-address"),
    "no VM": (["crm.txt | VirtualDomain | postfix"], '<primitive id="with-mail"'),
    "odd name": (["mail.xml | >mail< | >a $(b) &lt;c<"], "domain: a___b___c"),
    "template": (
        [
            "crm.txt | mail VirtualDomain | mail @vm",
            "crm.txt | | rsc_template vm VirtualDomain op start timeout=77",
        ],
        "guest_start_timeout_s: 77",
    ),
}
NO_AGENT = "crm.txt | ocf:linbit:drbd | ocf:pacemaker:Stateful"
REFUSED = {
    "no Ceph": ["mail.xml | dev='/dev/drbd0' | protocol='rbd' name='vms/mail'"],
    "no distributed storage": ["crm.txt | | primitive fs Filesystem fstype=glusterfs"],
    "without a device": ["NO_DEVICES"],
    "notify=true": ["crm.txt | notify=true |"],
    "mail would run nowhere": ["crm.txt | hv_memory=4096 | hv_memory=9999"],
    "on no file system": ["mail.xml | dev='/dev/drbd0' | file='/local/mail.img'"],
    "DRBD 8.4 refuses": ["drbd.res | ko-count 3 | ko-count 9999"],
    "fencing of mail with protocol A": ["drbd.res | protocol C | protocol A"],
    r"mail promotes itself .auto-promote.*--inventory$": [NO_AGENT, "DRBD_9"],
    r"nothing promotes /dev/drbd0, unless .*auto-promote": [NO_AGENT],
    r"promotes itself .auto-promote": [
        "crm.txt | promotable=true |",
        "drbd.res | internal; | internal; options { auto-promote yes; }",
    ],
    r"become-primary-on.*--inventory$": [
        NO_AGENT,
        "drbd.res | internal; | internal; startup { become-primary-on both; }",
    ],
    "something is left out": ["crm.txt | op_defaults | [...]\\nop_defaults"],
    "needs a host name": ["crm.txt | 1: east | 1: 11"],
}
STATEMENTS = crm_statements(
    [IMAGES, LVM, SECRETS, [LIVE], *REFUSED.values(), *(edits for edits, _ in KEPT.values())]
)


@pytest.fixture
def twin(tmp_path):
    tools.crmsh(STATEMENTS)

    def write(*edits, guests=()):
        [files] = clusters([edited(tmp_path / "site", *edits)])
        folder.write(make.make(files, guests), tmp_path / "twin")
        return tmp_path / "twin"

    return write


def everything(path):
    return "".join(file.read_text() for file in path.iterdir())


@pytest.mark.usefixtures("twin")
def test_topology_has_the_names_and_addresses_of_the_site():
    topology = topology_of(Site(*clusters([EXAMPLE])), {"mail": "192.0.2.25"})

    addresses = {name: str(one) for name, one in topology.nodes["west"].addresses.items()}
    assert addresses == {"backplane": "198.51.100.12", "lan": "192.0.2.12"}
    assert topology.guests["mail"].resources == ("mail", "disk")
    assert topology.fencing.devices["fence-east"].delay_s == 15


@pytest.mark.parametrize(
    "edit",
    [
        "crm.txt | list=east | list=east.example.org",
        "crm.txt | | primitive old stonith:fence_apc pcmk_host_list=gone pcmk_delay_base=60",
    ],
)
def test_a_device_that_fences_nobody_counts_only_if_a_node_lacks_one(tmp_path, edit):
    site = Site(*clusters([edited(tmp_path, edit)]))
    assert topology_of(site, {}).timers.fence_delay_s == 15


@pytest.mark.parametrize("case", KEPT)
def test_twin_has(twin, case):
    edits, words = KEPT[case]
    assert words in everything(twin(*edits))


@pytest.mark.parametrize("words", REFUSED)
def test_refusal_writes_nothing(twin, tmp_path, words):
    with pytest.raises(InputError, match=words):
        twin(*REFUSED[words])
    assert not (tmp_path / "twin").exists()


def test_no_secret_address_or_script_is_copied(twin):
    text = everything(twin(*SECRETS))

    assert not [word for word in ("PRIVATE", "192.0.2.", "198.51.100.") if word in text]
    assert 'crm-fence-peer.sh --timeout 50"' in text


@pytest.mark.parametrize(
    ("edits", "source", "cache", "made_once"),
    [
        (IMAGES, {"file": "/mnt/store/mail.img"}, "writeback", "mkfs.ext4"),
        (LVM, {"dev": "/dev/vms/mail"}, "none", "vgcreate"),
    ],
)
def test_vms_share_a_volume(twin, lab, edits, source, cache, made_once):
    lab.plan = plan = load(twin(*edits))
    lab.shell.answer("", "")
    assert guests.COMPONENT in load_stack(plan.stack)

    guests.install(lab)

    disk = etree.fromstring(lab.shell.files["west", "/etc/guests/mail.xml.new"]).find(".//disk")
    assert (disk.find("source").attrib, disk.find("driver").get("cache")) == (source, cache)
    script = "\n".join(layers.layer_commands(plan, plan.volumes["mail"]))
    assert [script.count(word) for word in (made_once, *source.values(), "qemu-img")] == [1, 1, 2]


def test_quorum_device_and_live_migration_have_their_components(twin):
    plan = load(twin("QDEVICE", LIVE))

    assert {"qdevice", "migration"} <= {one.name for one in load_stack(plan.stack)}
    assert {"corosync-qdevice", "pacemaker"} <= {*plan.packages["data"]}


def test_shared_disk_keeps_its_sbd(tmp_path, lab):
    (tmp_path / "crm.txt").write_text(SAN)
    (tmp_path / "sbd").write_text("SBD_WATCHDOG_TIMEOUT=8")
    folder.write(made := make.make(*clusters([tmp_path])), tmp_path / "twin")
    lab.plan = plan = load(tmp_path / "twin")
    lab.shell.answer("", "")

    guests.install(lab)
    sbd.install(lab)

    assert b"\nSBD_PACEMAKER=yes\n" in lab.shell.files["west", "/etc/default/sbd"]
    assert {"sbd", "shared_disk"} <= {one.name for one in load_stack(plan.stack)}
    assert b"drbd" not in lab.shell.files["west", "/etc/guests/mail.xml.new"]
    assert 'id="poison" class="stonith" type="fence_sbd"' in made.files["cib.xml"]
    assert made.objectives["kvm"]["power_cut"]["hit"]["phases"]["fenced_s"] == 5 + 3 + 16
    assert not too_low(made.objectives["kvm"], plan.topology.timers)


def test_guest_of_the_reference_plan_is_not_added(twin):
    assert [*load(twin("mail.xml | >mail< | >web<")).guests] == ["web"]


def test_user_chooses_the_vms_that_do_not_all_fit(twin, monkeypatch):
    monkeypatch.setattr(make, "most_vms", lambda _: 1)
    with pytest.raises(InputError, match=r"holds 1 of the 2 VMs.*--guest"):
        twin(*IMAGES)

    plan = load(twin(*IMAGES, guests=["web"]))

    assert plan.topology.by_domain == {"Win.2019": "Win_2019"}
    assert 'id="mail" class="ocf" type="Dummy"' in plan.twin.text("cib.xml")


def test_limits_follow_the_timers(twin):
    path = twin("corosync.conf | token: 3000 | token: 8000")
    plan, derived = load(path), limits.load(path / "objectives.yml")

    assert derived.power_cut.hit.limits.reads.longest_s == 24 + 11 + 15
    assert derived == limits.load(timers=plan.topology.timers)
    assert plan.topology.timers.ping_attempts_s == 36


def test_each_number_of_the_plan_reaches_the_files(twin):
    path = twin()
    read = load(path).twin.as_read
    wanted = {key: abs(value - 1) for key, value in read.items() if type(value) is int}
    wanted |= {"drbd.fencing": "resource-only", "pacemaker.no_quorum_policy": "freeze"}
    plan = load(path, settings=[f"{key}={value}" for key, value in wanted.items()])

    cib, drbd = overrides.cib(plan, {"dc-version": "3.0.0"}), overrides.drbd(plan)

    files = {"cib.xml": cib, "drbd.res": drbd, "corosync.conf": overrides.corosync(plan)}
    assert settings_of(read_back(files)) == read | wanted
    assert not tools.verify(cib.encode())
    assert not next(tools.drbd_complaints(drbd, "east"))
    with pytest.raises(InputError, match="no such setting"):
        load(path, settings=["pacemaker.preference=1"])


def test_edits_are_kept_and_give_a_new_checkpoint(twin, tmp_path):
    path = twin()
    (path / "objectives.yml").write_text("kvm: {}")

    plan = load(twin("corosync.conf | token: 3000 | token: 8000"))

    assert (plan.corosync.token_ms, (path / "objectives.yml").read_text()) == (8000, "kvm: {}")
    resolve(plan, tmp_path / "plan.json")
    assert load(tmp_path / "plan.json").digest == plan.digest
    (path / "drbd.res").write_text("# mine")
    before = everything(path)
    with pytest.raises(InputError, match=r"you have edited drbd\.res"):
        twin()
    assert everything(path) == before
    assert load(path).digest != plan.digest
    (path / folder.WRITTEN).unlink()
    with pytest.raises(InputError, match="is not empty"):
        twin()


def test_node_ids_that_knet_refuses_keep_their_order(twin):
    made = twin(
        "corosync.conf | nodeid: 1 | nodeid: 3221225995",
        "corosync.conf | two_node: 1 | auto_tie_breaker: 1\\nauto_tie_breaker_node: 3221225995",
    )

    assert load(made).node_id == {"east": 2, "west": 1}
    assert "auto_tie_breaker_node: 2\n" in (made / "corosync.conf").read_text()
    assert "too high for knet" in (made / "README").read_text()


@pytest.mark.parametrize(("rate", "fits"), [("30M", True), ("250k", False)])
def test_a_full_resync_is_ruled_out_at_the_default_rate(twin, rate, fits):
    plan = load(twin(f"drbd.res | c-min-rate 30M | c-min-rate {rate}"))
    fault = SlowResync(plan.data_nodes[1], plan.guests["mail"], percent=40)
    with nullcontext() if fits else pytest.raises(Unsupported, match="c-min-rate"):
        fault.check_fit(plan)


def test_a_full_resync_is_ruled_out_if_the_defaults_are_only_assumed(tmp_path):
    crm = (edited(tmp_path / "whole") / "crm.txt").read_text()
    _, plan = twin_of(tmp_path, crm=crm)
    assert "fast resync" in plan.twin.lacks
