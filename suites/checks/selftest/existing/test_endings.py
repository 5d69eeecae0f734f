"""When a wait ends, how nodes come back, and what the end of a run says."""

import re
import socket
import subprocess
from dataclasses import replace
from datetime import timedelta

import pytest
from quorate import runs_on
from quorate.errors import ClusterError
from quorate.existing import rejoin
from quorate.existing.coverage import Coverage
from quorate.existing.diagnosis import diagnose
from quorate.existing.presence import best_view
from quorate.existing.rescue import failbacks
from quorate.existing.restore import Restore
from quorate.existing.waits import WatchedCluster
from quorate.record.status import Fencing
from quorate.record.timeline import Timeline

from suites.checks.selftest.existing.loopback import free_port
from suites.checks.selftest.existing.test_guard import fault_of
from suites.checks.selftest.node_answers import CIB

pytestmark = pytest.mark.programs
START = "alpha systemctl --no-block start corosync corosync-qdevice pacemaker"


def typed(restore):
    done = subprocess.run(restore.command, shell=True, check=False, capture_output=True, text=True)
    return done.returncode, done.stdout.splitlines()[-1]


def test_a_wait_ends_when_the_dc_is_idle_or_no_node_answers(connect, nodes, monkeypatch):
    monkeypatch.setattr("quorate.cluster.outlook.QUIET_S", 0)
    target = connect()
    moved = runs_on(target.topology.guests["web"], target.topology.nodes["bravo"])
    why = WatchedCluster(target, Timeline())._hopeless(moved, 0)
    status = WatchedCluster(target, Timeline()).status()
    failed = replace(status, view=replace(status.view, failures=("fs_start_0 on bravo: error",)))

    assert why(status) is None  # a monitor of DRBD may yet allow a promotion
    assert why(failed).endswith(" s (failed: fs_start_0 on bravo: error)")
    nodes.edit("crmadmin", "S_IDLE", "S_TRANSITION_ENGINE")
    assert why(failed) is None
    with pytest.raises(ClusterError, match=r"^no node answers: .* at \S+ \(fence-alpha\)"):
        why(replace(status, nodes=dict.fromkeys(status.nodes)))


def test_a_node_is_switched_on_and_gets_the_units_that_it_had(connect, nodes, monkeypatch):
    target = connect()
    others = {name: node for name, node in target.before.items() if name != "alpha"}
    booted = others | {"alpha": target.before["alpha"]._replace(boot="new", units=())}
    monkeypatch.setattr(target, "look", iter([others, booted, booted, target.before, {}]).__next__)
    monkeypatch.setattr(rejoin, "EVERY", timedelta())
    nodes.edit("power", "0", "2")

    rejoin.bring_back(target)

    assert nodes.changes[0].startswith("bravo fence_virt action=on plug=alpha")
    assert [call for call in nodes.changes if "systemctl" in call] == [START]
    for _ in range(2):
        with pytest.raises(ClusterError, match="no node answers"):
            rejoin.bring_back(target)


def test_the_end_says_what_differs_and_its_commands_run(connect, nodes, tmp_path):
    (nodes.state / "cibadmin").write_text(CIB)
    target = connect()
    restore = Restore(target, tmp_path)
    assert restore.report(None) == ["The cluster is as found."]

    nodes.edit("units-alpha", "active", "failed")
    nodes.edit("cibadmin", "<constraints>", '<constraints><rsc_location id="cli-prefer-web"/>')
    head, *lines = restore.report(fault_of("move", target))

    assert "NOT as found" in head
    assert "  # These ids of the CIB differ: cli-prefer-web." in lines
    assert typed(restore) == (1, "The cluster is NOT as found; see `crm_mon -1rf` on a node.")
    assert nodes.changes == ["alpha crm_resource --resource web --clear", START]
    (nodes.state / "cibadmin").write_text(CIB)
    assert typed(restore) == (0, "The cluster is as found, as Pacemaker sees it.")


def test_nothing_is_moved_to_a_node_on_which_its_start_has_failed(connect, nodes, tmp_path):
    (nodes.state / "cibadmin").write_text(CIB)
    restore = Restore(connect(), tmp_path)
    view = (nodes.state / "crm_mon").read_text()
    swapped = re.sub("alpha|bravo", lambda f: {"alpha": "bravo", "bravo": "alpha"}[f[0]], view)
    (nodes.state / "crm_mon").write_text(swapped)
    restore.report(None)
    assert typed(restore) == (0, "The cluster is as found, but for where services run.")
    assert "crm_resource --move --resource web --node alpha" in str(nodes.changes)

    failure = '<failure op_key="web_start_0" node="alpha" exitstatus="error" exitcode="1"/>'
    nodes.edit("crm_mon", "</resources>", f"</resources><failures>{failure}</failures>")
    (nodes.state / "calls").write_text("")
    assert "web stays until you fix that" in str(restore.report(None))
    assert typed(restore)[0] == 1
    assert not re.search("resource web|cleanup", str(nodes.changes))


def test_a_service_that_no_longer_answers_is_not_as_found(connect, nodes, tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.existing.restore.LAST_PROBES", timedelta())
    (nodes.state / "cibadmin").write_text(CIB)
    with socket.create_server(("127.0.0.1", 0)) as server:
        target = connect(services={"web": {"probe": f"tcp://127.0.0.1:{server.getsockname()[1]}"}})
        restore = Restore(target, tmp_path)

    assert restore.report(None) == [
        "The cluster is NOT as found: web does not answer at 127.0.0.1 (ConnectionRefusedError)."
    ]


def test_a_silent_service_is_moved_to_where_it_answered(connect, nodes):
    target = connect(services={"web": {"probe": f"tcp://127.0.0.1:{free_port()}"}}, restart_s=0)
    assert [*failbacks(target, [])] == []

    view = (nodes.state / "crm_mon").read_text()
    swapped = re.sub("alpha|bravo", lambda f: {"alpha": "bravo", "bravo": "alpha"}[f[0]], view)
    (nodes.state / "crm_mon").write_text(swapped)

    assert [move.name for move in failbacks(target, [])] == ["move of web to alpha"]


def test_a_node_that_stays_alone_ends_the_wait_with_its_cause(
    connect, nodes, tmp_path, monkeypatch
):
    target = connect()
    restore, old = Restore(target, tmp_path), target.health["alpha"].addresses[0]
    target.before["alpha"] = target.before["alpha"]._replace(boot="an earlier one")
    monkeypatch.setattr(rejoin, "ALONE_S", -1000)
    nodes.edit("crm_mon", '"alpha" id="1" online="true"', '"alpha" id="1" online="false"')
    nodes.edit("corosync-quorumtool", "Nodes:            3", "Nodes:            1")
    nodes.edit("corosync-cfgtool", old, "127.0.1.1")

    with pytest.raises(ClusterError, match="Corosync on alpha does not join the others"):
        rejoin.bring_back(target)

    [found] = diagnose(target, ["alpha"])
    assert found.cause.startswith(f"Corosync on alpha has the address 127.0.1.1, and not {old}")
    assert found.cause in str(restore.report(None))
    nodes.edit("crm_mon", '"alpha" id="1" online="false"', '"alpha" id="1" online="true"')
    typed(restore)
    assert nodes.changes[-2:] == ["alpha systemctl stop pacemaker corosync", START]


def test_only_what_was_seen_in_this_run_is_covered(connect):
    target = connect()
    earlier, now = (Fencing(node, "reboot", "success", "") for node in ("alpha", "bravo"))
    target.earlier_fencings = frozenset([earlier])
    fencings = earlier, now, Fencing("arbiter", "reboot", "failed", "")
    coverage = Coverage(target)

    coverage.note(replace(best_view(target.before), fencings=fencings))

    assert [*coverage.left_out()][:-1] == [
        "the fencing of alpha by fence-alpha",
        "the fencing of arbiter by fence-arbiter",
        "web on bravo",
        "shop (not in the inventory)",
    ]
