"""The profile shared-disk: its plans, its disk in checkpoints, its CIB, and resets."""

import json
import subprocess

import pytest
from lxml import etree
from quorate.build.component import load_stack
from quorate.cluster.snapshot import parse_survey
from quorate.errors import InputError, LabError
from quorate.fixtures.stack import resources
from quorate.judge.derived_limits import limits_of, too_low
from quorate.lab import shared_disk
from quorate.lab.checkpoint import Checkpoint
from quorate.lab.state import State
from quorate.observe.power_log import PowerLog
from quorate.plan.load import load
from quorate.record.events import PowerChange
from quorate.record.timeline import Timeline

from suites.checks.selftest.doctored import CAPTURED
from suites.checks.selftest.plan.collected import assert_only_kernels_unknown
from suites.checks.selftest.site.example import checked


def shared(*profiles):
    return load(profiles=["shared-disk", *profiles])


def cib_of(lab, *profiles):
    lab.plan = shared(*profiles)
    lab.shell.answer("", "<crm_config/>")
    resources.install(lab)
    return etree.fromstring(lab.shell.files[lab.plan.first_dc.name, "/run/cib.xml"])


@pytest.mark.parametrize("other", ["two-nodes", "qdevice", "live-migration", "raid1"])
def test_it_combines_with_other_profiles(lab, other):
    cib = cib_of(lab, other)
    names = {component.name for component in load_stack(lab.plan.stack)}
    assert names & {"sbd", "shared_disk", "lvm", "drbd"} == {"sbd", "shared_disk"}
    assert {*cib.xpath("//primitive/@type")} == {"fence_sbd", "ping", "VirtualDomain"}
    constrained = cib.xpath("//@rsc | //@with-rsc | //@first | //@then")
    assert {*constrained} <= {*cib.xpath("resources//@id")}
    [fenced] = cib.xpath("//nvpair[@name='pcmk_host_list']/@value")
    assert fenced.split() == shared_disk.users(lab.plan) == [*lab.topology.nodes]
    timers = lab.plan.topology.timers
    assert too_low(limits_of(timers), timers) == []


def test_of_two_nodes_the_first_is_fenced_later_and_its_start_waits_for_that(lab):
    assert cib_of(lab, "two-nodes").xpath("//*[@name='pcmk_delay_base']/@value") == ["alpha:10s"]
    assert lab.topology.timers.sbd_start_delay_s == 7 + 10 + 10


@pytest.mark.parametrize(
    ("setting", "words"),
    [
        ("release=bookworm", "cannot drive the watchdog"),
        ("storage=drbd", "needs a shared disk"),
        ("fencing.per_node=true", "SBD is the only fence device"),
        ("fencing.watchdog_s=0", "write 2 or more"),
        ("fencing.watchdog_s=30", "a fencing by SBD takes 60 s"),
        (f"guests.web.volume={'v' * 37}", "36 characters at most"),
        ("volumes.web.mount=/srv", "no cluster file system"),
    ],
)
def test_what_makes_no_cluster_is_refused(setting, words):
    with pytest.raises(InputError, match=words):
        load(profiles=["shared-disk"], settings=[setting])


def test_check_finds_no_mistake_in_its_collected_files():
    result = checked(CAPTURED.with_name("collected-shared-disk.tar.xz"), forecast=False)
    # A label does not show that all nodes see the same disk.
    disks = [f"{name}: the disk /dev/disk/by-partlabel/{name}" for name in ("web", "shop")]
    assert_only_kernels_unknown(result, besides=disks)
    assert result.site.files.of("sbd")


def test_a_survey_shows_the_volumes_that_a_node_has():
    seen = parse_survey("shared-disk EFI\nshared-disk shop\nboot 1\n", shared().topology)
    assert [*seen.replicas] == ["shop"]


def test_the_disk_has_a_partition_for_sbd_and_one_for_each_volume(tmp_path):
    shared_disk.create(tmp_path / "disk", shared())
    table = json.loads(subprocess.check_output(["sfdisk", "--json", tmp_path / "disk"]))
    found = [(p.get("name"), p["size"] // 2048) for p in table["partitiontable"]["partitions"]]
    assert found == [(None, 4), ("web", 256), ("shop", 256)]


def test_each_checkpoint_keeps_the_disk_as_it_was(state, hypervisor, plan, monkeypatch):
    disk = state.disks / shared_disk.FILE
    monkeypatch.setattr(hypervisor, "disks", lambda _: [disk])
    saved = {name: Checkpoint(state.folder / name, state.disks) for name in ("base", "derived")}
    for name, checkpoint in saved.items():
        disk.write_text(name)
        checkpoint.save(hypervisor, [*plan.nodes], "", step="saving")
        checkpoint.restore(hypervisor)
    for name, checkpoint in saved.items():
        disk.write_text("written in a test")
        checkpoint.restore(hypervisor)
        assert disk.read_text() == name

    other = State(state.root, "other")
    other.prepare()
    taken = Checkpoint(other.checkpoint, other.disks)
    taken.take_over(saved["base"])
    taken.restore(hypervisor)
    assert (other.disks / disk.name).read_text() == "base"

    (other.checkpoint / disk.name).unlink()
    with pytest.raises(LabError, match="--discard"):
        taken.restore(hypervisor)


@pytest.mark.parametrize(("profiles", "noted"), [([], []), (["shared-disk"], ["reset", "started"])])
def test_a_reset_counts_once_and_only_with_a_watchdog(lab, monkeypatch, profiles, noted):
    lab.plan, timeline = load(profiles=profiles), Timeline()
    monkeypatch.setattr(lab.power, "subscribe", lambda tell: [tell("alpha", "reset") for _ in "12"])
    PowerLog(lab, timeline).start()
    assert [event.change for event in timeline.of(PowerChange)] == noted
