"""A twin keeps a mistake, or its report names what it changed."""

import re
from functools import cache
from pathlib import Path

import pytest
from quorate.build.component import load_stack
from quorate.cluster.node_state import parse_node_state
from quorate.faults.operations import Maintenance, Move, Standby
from quorate.judge import limits
from quorate.plan.features import has
from quorate.plan.load import load
from quorate.plan.names import LVM_WORDS
from quorate.site.check.check import clusters
from quorate.site.site import Site
from quorate.site.twin import make, overrides
from quorate.site.twin.disks import disk_of
from quorate.site.twin.reading import read_back

from suites.checks.selftest.manual import sample
from suites.checks.selftest.site.example import EXAMPLE, edited
from suites.checks.selftest.site.twins import reported, succeeds, twin_of

pytestmark = pytest.mark.programs
FORMER = Path(__file__).with_name("twin-0.3.0")
SECOND_DRBD = (
    "crm.txt | | primitive logs ocf:linbit:drbd drbd_resource=logs",
    "crm.txt | | clone all-logs logs meta promotable=true notify=true",
    (
        "drbd.res | | resource logs { device /dev/drbd5; disk /dev/sdc; meta-disk internal; "
        "net { protocol B; } on east { address 198.51.100.11:7790; } "
        "on west { address 198.51.100.12:7790; } }"
    ),
)
SITES = {
    "healed": (
        *SECOND_DRBD,
        "mail.xml | /dev/drbd0 | /dev/sdb1",
        "mail.xml | </disk> | </disk><disk><source file='/local/swap.img'/></disk>",
        "crm.txt | 202 plug=2 | 202 power_wait=7 retry_on=3",
        "drbd.res | crm-fence-peer.sh | crm-fence-peer.sh -t 9; logger lost; exit 4",
        "corosync.conf | 198.51.100.11 | East-Sync",
        "hosts | | 127.0.1.1 east-sync\\n198.51.100.11 east-sync",
        "systemctl_show.txt | | Id=drbd.service\\nUnitFileState=enabled",
    ),
    "old": (
        "crm.txt | stonith-enabled=true | stonith-enabled=false dc-version=1.1.7",
        "corosync.conf | token: 3000 |",
        "corosync.conf | crypto_hash: sha256 |",
        "corosync.conf | transport: knet | transport: udpu",
        "drbd.res | ko-count 3; |",
        "drbd.res | crm-fence-peer.sh | pull-the-plug",
        "drbd.res | crm-unfence-peer.sh | notify.sh",
        "crm.txt | west util | west attributes api-token=PRIVATE1 util",
        "crm.txt | | location paid mail rule -inf: api-token eq PRIVATE1",
    ),
    "tuned": (
        *SECOND_DRBD,
        "crm.txt | | primitive web VirtualDomain config=/web.xml force_stop=1",
        "crm.txt | | colocation web-on-logs inf: web all-logs:Promoted",
        "crm.txt | | primitive daemon systemd:libvirtd",
        "crm.txt | stonith-enabled=true | maintenance-mode=false dc-version=3.0.0",
        "crm.txt | east util | east attributes standby=false util",
        "crm.txt | stickiness=200 | stickiness=200 migration-threshold=1",
        "crm.txt | | location cli-prefer-mail mail role=Started inf: east",
        "systemctl_show.txt | | Id=pacemaker.service\\nCPUWeight=300",
        "min_ttl_ms | | 700",
    ),
    "uncertain": (
        "crm.txt | | primitive tape Dummy\\nlocation near tape rule -inf: key-age gt 1234567",
        "crm.txt | west util | west attributes key-age=7654321 util",
    ),
}


@pytest.fixture(scope="module")
def twin(tmp_path_factory):
    return cache(lambda name: twin_of(tmp_path_factory.mktemp(name), *SITES[name]))


@pytest.mark.parametrize(
    ("site", "pattern"),
    [
        ("healed", "on no DRBD.*: /dev/sdb1 of mail"),
        ("healed", "It lacks these, which no resource moves.*: /local/swap.img"),
        ("healed", "asynchronous DRBD.*: logs"),
        ("healed", "lacks these findings.*fence-plug-by-name"),
        ("healed", "lacks these findings.*service-competes"),
        ("healed", "parameters are not copied: retry_on of fence-west"),
        ("healed", "commands are dropped from the fence-peer handler of: mail"),
        ("healed", "backplane for ring 0 and DRBD"),
        (
            "healed",
            "Yours share the network of ring 1; no test shows a loss of both.*fence-west",
        ),
        ("healed", "name no version"),
        ("old", r"ko-count 7 \(8.3: 0\)"),
        ("uncertain", "adds these findings.*split-brain-unnoticed"),
        ("uncertain", r"your cluster after a power cut of east: tape on west \(yours: down\)"),
    ],
)
def test_report_names_the_change(twin, site, pattern):
    assert re.search(pattern, reported(twin(site)[1]))


@pytest.mark.parametrize(
    ("site", "file", "text"),
    [
        ("healed", "cib.xml", 'name="delay" value="7"'),
        ("healed", "drbd.res", 'crm-fence-peer.sh -t 9; exit 4"'),
        ("healed", "plan.yml", "release: bookworm"),
        ("old", "cib.xml", 'name="stonith-enabled" value="false"'),
        ("old", "corosync.conf", "token: 1000\n"),
        ("old", "corosync.conf", "crypto_hash: sha1"),
        ("old", "corosync.conf", "transport: knet"),
        ("old", "drbd.res", "crm-unfence-peer.sh"),
    ],
)
def test_file_has(twin, site, file, text):
    assert text in twin(site)[1].twin.text(file)


def test_rule_on_a_secret_keeps_its_effect(twin):
    made, _ = twin("old")

    assert "PRIVATE" not in made.files["cib.xml"]
    assert "mail stays down (paid rules out west)" in made.failures[-1]


def test_twin_that_must_fail_says_what_avoids_it(twin):
    assert "--profile debian-12" in twin("tuned")[0].failures[-1]
    assert "STONITH is off" in twin("old")[0].failures[0]
    assert not twin("uncertain")[0].failures


def test_remedies_follow_the_collected_files(twin):
    plain, tuned = twin("healed")[1], twin("tuned")[1]

    assert {*tuned.stack} - {*plain.stack} == {"processor", "memory"}
    assert (tuned.systemd.pacemaker_cpu_weight, tuned.memory.min_ttl_ms) == (300, 700)
    assert tuned.memory.oom_score_adj == 0


def test_setting_reaches_each_resource_though_one_has_it_already(twin, tmp_path):
    before = twin("tuned")[1]

    after = load(tmp_path / before.twin.folder, settings=["drbd.protocol=C"])

    assert re.findall(r"protocol (.)", overrides.drbd(before)) == ["C", "B"]
    assert re.findall(r"protocol (.)", overrides.drbd(after)) == ["C", "C"]
    assert "drbd" in [c.name for c in load_stack(after.stack) if c.is_changed(before, after)]


@pytest.mark.parametrize("name", ["free move", "orderly stop", "plain libvirt", "restart in place"])
def test_configuration_rules_out_what_a_test_needs(twin, name):
    assert [has(twin(site)[1].topology, name) for site in ("healed", "tuned")] == [True, False]


def test_revert_restores_the_users_settings(twin, tmp_path):
    made, plan = twin("tuned")
    (east, west), cib = plan.data_nodes, tmp_path / "cib.xml"
    cib.write_text(made.files["cib.xml"])

    def elements():
        return parse_node_state("east", f"== cib\n{cib.read_text()}\n== complete").elements

    before, move = elements(), Move(plan.guests["mail"], west, source=east)
    for fault in (Standby(east), Standby(west), Maintenance(), move):
        steps = ("INJECT", "GONE", "LIFT", "LIFT", "GONE")
        assert [step for step in steps if not succeeds(fault, step, plan, cib)] == ["GONE"]
        assert elements() == before


def test_example_runs_on_the_current_release_without_a_certain_failure():
    made = make.make(*clusters([EXAMPLE]))

    assert (made.plan["release"], made.failures) == ("trixie", [])


def test_folder_of_version_0_3_0_opens_with_its_limits():
    plan = load(FORMER)

    assert [component.name for component in load_stack(plan.stack)][-2:] == ["guests", "resources"]
    assert "processor" in plan.stack
    assert overrides.drbd(plan) == (FORMER / "drbd.res").read_text()
    assert limits.load(FORMER / "objectives.yml").power_cut.hit.limits.reads.longest_s == 39


@pytest.mark.parametrize("value", [500, 200, 7])
def test_a_setting_holds_also_for_a_resource_with_its_own_value(tmp_path, value):
    twin_of(tmp_path, "crm.txt | hv_memory=4096 | hv_memory=4096 meta resource-stickiness=7")
    plan = load(tmp_path / "twin", settings=[f"pacemaker.resource_stickiness={value}"])

    site = read_back({"cib.xml": overrides.cib(plan, {})})

    assert {one.meta["resource-stickiness"].number for one in site.resources} == {value}


@pytest.mark.parametrize("name", ["snapshot", "pvmove0", "db_tmeta"])
def test_a_name_that_lvm_reserves_is_replaced(tmp_path, name):
    edits = (
        f"crm.txt | drbd_resource=mail | drbd_resource={name}",
        f"drbd.res | mail {{ | {name} {{",
    )
    made, plan = twin_of(tmp_path, *edits)

    [volume] = plan.volumes
    assert not LVM_WORDS.search(volume)
    assert f"disk /dev/vg_guests/{volume};" in made.files["drbd.res"]
    assert "resource-and-stonith" in made.files["drbd.res"]
    assert f'name="drbd_resource" value="{volume}"' in made.files["cib.xml"]
    assert f"{volume} ({name})" in reported(plan)


def test_a_vm_on_lvm_gets_a_logical_volume_that_lvm_takes(tmp_path):
    site = Site(*clusters([edited(tmp_path / "site", "crm.txt | | primitive vg LVM-activate")]))
    resources = site.cib.resources
    disk = disk_of(site, resources["mail"], [resources["vg"]], "snapshot")
    assert re.fullmatch(r"lvsnapshot_\w+", disk.logical_volume)


def test_the_manual_shows_what_the_command_prints_and_the_limit_that_it_writes(tmp_path):
    made, _ = twin_of(tmp_path)
    shown = sample("twin")
    told = {*made.sentences, *(line for lines in made.sentences.values() for line in lines)}
    assert {line.strip() for line in shown.splitlines() if line} <= told
    limit_s = made.objectives["kvm"]["power_cut"]["hit"]["reads"]["longest_s"]
    assert f"= {limit_s:g} s" in sample("limit-sum")
