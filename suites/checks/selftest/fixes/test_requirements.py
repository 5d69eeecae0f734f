"""A step finds out on its node what the files do not show, and loads nothing but its own edit."""

import shutil

import pytest
from lxml import etree
from quorate.programs.quorate_edit.edit import Edit
from quorate.site import paused_vms, tools
from quorate.site.edits.fix import Fix
from quorate.site.read.files import find
from quorate.site.site import Site

from suites.checks.selftest.fixes.node import Node
from suites.checks.selftest.site.example import edited

pytestmark = pytest.mark.programs
EAST, WRAPPER = ("east",), "/usr/local/sbin/fence-peer"
INSTALL = Edit("file", "", WRAPPER, "", "#!/bin/sh\n", EAST, hint="quorate fence-peer")
CALL = Edit("drbd", "handlers", "fence-peer", "/usr/lib/drbd/crm-fence-peer.sh", WRAPPER, EAST)
KO_COUNT = Edit("drbd", "net", "ko-count", "3", "4", EAST)
PROTOCOL = Edit("drbd", "net", "protocol", "C", "B", EAST)
TOKEN = Edit("corosync", "totem", "token", "3000", "4000", EAST)
ATTEMPTS = Edit("property", "", "stonith-max-attempts", "INFINITY", "99")


@pytest.fixture
def node(tmp_path):
    folder = edited(tmp_path / "cluster")
    return Node(Site(find(folder)), folder, tmp_path / "home")


def paste(node, *edits):
    """Paste all blocks for `edits`, also after a failure, and return the error of each."""
    node.get([Fix("a-rule", edits=edits)])
    results = [node.shell(block.script) for step in node.steps for block in step.run]
    assert [bool(result.stderr) for result in results] == [r.returncode != 0 for r in results]
    return [result.stderr for result in results]


def change(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


@pytest.mark.parametrize(
    "version", ["9.2.12 (api:2/proto:118-122)", "8.4.11 (api:1/proto:86-122) core: 9.3.4"]
)
def test_no_block_runs_after_the_wrapper_was_refused_for_drbd_9(node, version):
    node.put("proc/drbd", f"version: {version}\n")
    before = node.state()
    errors = paste(node, INSTALL, CALL, ATTEMPTS)
    assert "the node has DRBD 9" in errors[0]
    assert ["block 1 has failed" in error for error in errors[1:]] == [True, True]
    assert node.state() == before

    node.put("proc/drbd", "version: 8.4.11 (api:1/proto:86-101)\n")
    node.run()
    assert WRAPPER in node.drbd
    assert node.calls == [], "the kernel needs no reload for a handler"


@pytest.fixture
def stuck(node, tmp_path):
    """Both nodes of one cluster, where the script of a monitor could not be installed on west."""
    west = Node(node.site, node.files, tmp_path / "west", "west")
    script = Edit("file", "", "/usr/local/sbin/probe", "", "#!/bin/sh\n", ("east", "west"))
    use = Edit("param", "mail", "monitor_scripts", paused_vms.PATH, script.name)
    node.get([Fix("a-rule", edits=(script, use))])
    shutil.copytree(node.home / "fixes", west.home / "fixes", dirs_exist_ok=True)
    west.put(script.name, "somebody's own")
    install, call = (step.run[0].script for step in node.steps)
    assert "it is neither" in west.shell(install).stderr
    return west, install, call


def test_no_block_runs_after_one_has_failed_on_another_node(node, stuck):
    west, install, call = stuck
    before = node.state()
    for script in (install, call):
        assert "block 1 has failed on west" in node.shell(script).stderr
    assert node.state() == before

    (west.root / "usr/local/sbin/probe").unlink()
    assert west.shell(install).returncode == 0
    node.run()
    assert "/usr/local/sbin/probe" in node.cib.read_text()
    assert etree.parse(node.cib).findall("configuration/nodes/node/instance_attributes") == []


def test_the_undo_runs_after_a_failure_on_another_node(node, stuck):
    west, _, _ = stuck
    node.undo()
    (west.root / "usr/local/sbin/probe").unlink()
    assert west.shell(node.steps[0].undo[0].script).returncode == 0
    assert "quorate-unfinished" not in node.cib.read_text()


def test_a_node_without_pacemaker_gets_its_files(node):
    node.put("../bin/cibadmin", "#!/bin/sh\nexit 102\n").chmod(0o755)
    assert paste(node, INSTALL) == [""]


def test_the_installed_module_tells_the_version_if_none_is_loaded(node):
    (node.root / "proc/drbd").unlink()
    description = "drbd - Distributed Replicated Block Device v9.3.4"
    node.put("../bin/modinfo", f"#!/bin/sh\necho {description}\n").chmod(0o755)
    assert "the node has DRBD 9" in paste(node, INSTALL)[0]


def test_drbd_gets_no_handler_that_cannot_run(node):
    assert f"could not run {WRAPPER}" in paste(node, CALL)[0]
    assert WRAPPER not in node.drbd


def test_drbd_gets_no_handler_if_pacemaker_has_another_name_for_the_node(node):
    node.put("../bin/crm_node", "#!/bin/sh\necho east.example.net\n")
    assert "Pacemaker calls this node east.example.net" in paste(node, INSTALL, CALL)[1]
    assert WRAPPER not in node.drbd


def test_an_old_pacemaker_gets_no_setting_that_it_would_ignore(node):
    change(node.cib, '"2.1.5"', '"1.1.16-94ff4df"')
    assert "needs Pacemaker 1.1.17" in paste(node, ATTEMPTS)[0]


@pytest.mark.parametrize(("old", "new"), [("12:7788", "13:7788"), ("ping-int 2", "ping-int 9")])
def test_drbd_loads_no_edit_of_somebody_else(node, old, new):
    change(node.files / "drbd.res", old, new)
    before = node.state()
    assert "DRBD runs mail otherwise than its files say" in paste(node, KO_COUNT)[0]
    node.undo()
    assert (node.state(), node.calls) == (before, [])


@pytest.mark.parametrize("has_other_edit", [False, True])
def test_the_reload_of_drbds_agent_loads_no_edit_of_somebody_else(node, has_other_edit):
    scores = Edit("param", "disk", "adjust_master_score", "0 0 1000 10000", "0 0 900 10000")
    if has_other_edit:
        change(node.files / "drbd.res", "ping-int 2", "ping-int 9")
    check_error, _ = paste(node, scores)
    assert ("DRBD runs mail otherwise than its files say" in check_error) == has_other_edit
    assert (scores.new in node.cib.read_text()) != has_other_edit


def test_drbd_loads_the_rest_if_its_peer_has_handed_it_a_part(node):
    change(node.files / "drbd.res", "protocol C", "protocol B")
    node.shell("drbdadm start-all")
    change(node.files / "drbd.res", "protocol B", "protocol C")
    assert paste(node, KO_COUNT, PROTOCOL) == ["", ""]
    assert node.calls == ["drbdadm adjust mail"]


def test_a_replica_that_pacemaker_has_stopped_stays_down(node):
    (node.home / "kernel-mail").unlink()
    assert (paste(node, KO_COUNT), node.calls) == (["", ""], [])


def test_a_file_that_drbdadm_refuses_is_never_in_place(node):
    before = node.state()
    misplaced = Edit("drbd", "disk", "connect-int", "", "9", EAST)
    assert "would refuse the edited files" in paste(node, misplaced)[0]
    assert node.state() == before


def test_a_file_that_corosync_refuses_is_never_in_place(node):
    node.put("../bin/corosync", f'#!/bin/sh\nexec {tools.find("corosync")} "$@"\n')
    before = node.state()
    unknown = Edit("corosync", "totem", "transport", "knet", "pigeon", EAST)
    assert "Corosync would refuse the edited file" in paste(node, unknown)[0]
    assert node.state() == before


def test_corosync_loads_no_edit_of_somebody_else(node):
    change(node.files / "corosync.conf", "192.0.2.12", "192.0.2.13")
    assert "another ring1_addr of node 2" in paste(node, TOKEN)[0]
    assert node.calls == []
    change(node.files / "corosync.conf", "192.0.2.13", "192.0.2.12")
    node.run()
    assert node.calls[-1] == "corosync-cfgtool -R"
