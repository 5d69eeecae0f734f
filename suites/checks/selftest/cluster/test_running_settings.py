"""Once a cluster runs, its own files say what it is: for a plan, a twin and an inventory alike."""

import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
from quorate.cluster.cluster import Cluster
from quorate.cluster.configuration import QUERY, read_settings
from quorate.errors import LabError, Unsupported
from quorate.plan.load import load, resolve
from quorate.plan.plan import Acceleration
from quorate.record.timeline import Timeline
from quorate.site import tools
from quorate.suites.monitors import reaction_time

from suites.checks.selftest.fake_lab import FILES, collected_answer, run_with

TWIN = Path(__file__).parents[1] / "site/twin-0.3.0/plan.yml"
NO_STONITH = '"stonith-enabled" value="true"', '"stonith-enabled" value="false"'
LONG_TOKEN = "token: 3000", "token: 10000"
AS_CAPTURED = (
    *("drbd_ping_timeout_ds=40", "drbd_timeout_ds=150", "agent_scale=4", "monitor_scale=4"),
    *("resync_scale=0.1", "stonith_timeout_s=180", "ping_dampen_s=80"),
)


@pytest.fixture
def cluster(lab):
    return Cluster(lab, Timeline())


@pytest.fixture
def existing(lab, plan):
    """Return the plan of an existing cluster that has the lab's files for hardware, with edits."""

    def about(*edits):
        lab.accel = Acceleration.KVM
        run_with(lab, *edits)
        return plan.about(lab.topology)

    return about


@pytest.mark.parametrize("profile", ["", "live-migration", "qdevice", "shared-disk", "two-nodes"])
def test_the_files_of_a_real_lab_say_what_its_plan_does(lab, cluster, profile):
    timers = [f"timings.kvm.{one}" for one in AS_CAPTURED]
    timers.append("operations.drbd_monitor_timeout_s=20")
    lab.plan = load(profiles=[profile] if profile else [], settings=timers)
    planned = lab.topology
    lab.shell.answer(FILES, collected_answer(f"collected-{profile}".rstrip("-")))

    lab.baseline.begin_test()

    assert dict(lab.topology.timers) == pytest.approx(dict(planned.timers))
    assert (lab.topology.quorum, lab.topology.token_ms) == (planned.quorum, planned.token_ms)
    assert cluster.plan.model_dump() == lab.plan.model_dump()
    assert reaction_time(cluster, "guest", hangs=True).seconds == 40 + 120 + 10


def test_what_a_script_has_changed_in_a_lab_counts(lab, cluster):
    run_with(lab, NO_STONITH, LONG_TOKEN, ('interval="10s"/>', 'interval="100s"/>'))

    assert not cluster.plan.pacemaker.stonith_enabled
    assert not cluster.topology.fencing.enabled
    assert (cluster.plan.corosync.token_ms, cluster.timers.membership_s) == (10000, 22)
    assert cluster.plan.pacemaker.preference == lab.plan.pacemaker.preference
    assert reaction_time(cluster, "guest").seconds == 110
    assert lab.plan.pacemaker.stonith_enabled, "the next build is as planned"


def test_an_edit_of_a_twin_changes_its_waits(lab, cluster):
    lab.plan = load(TWIN)
    run_with(lab, ('interval="30s"', 'interval="2min"'))

    assert cluster.plan.operations.guest_monitor_s == cluster.timers.guest_monitor_s == 120
    assert reaction_time(cluster, "guest").seconds == 130
    with pytest.raises(Unsupported, match=r"needs pacemaker\.preference"):
        _ = cluster.plan.pacemaker.preference


def test_an_existing_cluster_has_its_own_values(existing, tmp_path):
    plan = existing(NO_STONITH, LONG_TOKEN, ('timeout" value="60s"', 'timeout" value="2min"'))

    assert (plan.pacemaker.stonith_enabled, plan.corosync.token_ms) == (False, 10000)
    assert plan.timings.kvm.stonith_timeout_s == 120
    assert plan.volumes["web"].minor == 1
    resolve(plan, tmp_path / "plan.json")
    assert "preference" not in (tmp_path / "plan.json").read_text()


@pytest.mark.parametrize(
    "key",
    [
        *("release", "networks", "system_disks", "memory.min_ttl_ms", "guest_disk.cache"),
        *("pacemaker.preference", "drbd.c_max_rate_mib", "timings.kvm.boot_delay_s"),
        *("nodes.alpha.memory_mib", "guests.web.memory_mib", "volumes.web.size_mib"),
    ],
)
def test_a_test_of_what_its_files_do_not_state_is_skipped(lab, plan, key):
    lab.plan = load(settings=["guests.web.memory_mib=128"])
    run_with(lab)
    topology = lab.found.model_copy(update={"guests": lab.topology.model_dump()["guests"]})
    with pytest.raises(Unsupported, match="this needs"):
        plan.about(type(topology)(**dict(topology))).at(key)


def test_a_setting_in_which_resources_differ_has_no_value(existing):
    own = '<meta_attributes id="m"><nvpair id="n" name="resource-stickiness" value="0"/>'
    begin = '<instance_attributes id="web-settings">'
    plan = existing((begin, f"{own}</meta_attributes>{begin}"))

    assert plan.pacemaker.migration_threshold == 3
    with pytest.raises(Unsupported, match="resource_stickiness"):
        _ = plan.pacemaker.resource_stickiness


@pytest.mark.usefixtures("clock")
def test_another_node_is_asked_and_no_answer_is_an_error(lab):
    lab.shell.silent = {"alpha"}
    assert read_settings(lab).resources["web"].kind == "guest"
    lab.shell.answer(FILES, "\0cib.xml\0")
    with pytest.raises(LabError, match="the settings of the cluster cannot be read"):
        read_settings(lab)


def test_the_query_gives_each_file_that_a_node_has(tmp_path):
    (tmp_path / "drbd.d").mkdir()
    (tmp_path / "drbd.d/a b.res").write_text("resource a {}\n")
    (tmp_path / "cibadmin").write_text("#!/bin/sh\necho '<cib/>'")
    (tmp_path / "cibadmin").chmod(0o755)
    query = f"PATH={tmp_path}:$PATH; {QUERY.replace('/etc/', f'{tmp_path}/')}"

    done = subprocess.run(["bash", "-c", query], capture_output=True, text=True, check=True)

    path = f"{tmp_path}/drbd.d/a b.res"[1:]
    assert done.stdout.split("\0") == ["", "cib.xml", "<cib/>\n", path, "resource a {}\n"]


def test_a_lab_needs_no_pacemaker_on_this_machine(lab, monkeypatch):
    with_it, run = read_settings(lab), lab.shell.run

    def on_the_node(node, command, **options):
        if "crm_simulate" not in command:
            return run(node, command, **options)
        done = subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=True)
        return SimpleNamespace(stdout=done.stdout)

    def missing(name):
        raise tools.Failed(f"{name} is not installed")

    monkeypatch.setattr(tools, "find", missing)
    monkeypatch.setattr(lab.shell, "run", on_the_node)
    monkeypatch.setattr("quorate.cluster.scheduler.some_member", lambda _: lab.plan.first_dc)
    assert read_settings(lab) == with_it
