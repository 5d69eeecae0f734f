"""The blocks that take a node out and bring it back, as a reader pastes them."""

import subprocess

import pytest
from quorate.fixtures.operations.runbook import CHECK, END, PAGE, START, sections
from quorate.fixtures.pages import as_pasted, steps_of

from suites.checks.selftest.runbook import outputs
from suites.checks.selftest.runbook.paper import DRBD, RECORD, location, pairs, primitive
from suites.checks.selftest.runbook.terminal import paste

pytestmark = pytest.mark.programs
QNETD = {"quorum.device.net.host": outputs.address("alpha")}
VM = primitive("web", pairs("instance_attributes", "web", config="/etc/web.xml"))


def is_out(paper):
    """Skip the check of the peer, which other tests have."""
    paper.program("bravo", CHECK, "echo safe")
    return paper


def test_each_step_is_one_block_that_begins_with_the_check_and_has_its_undoing():
    blocks, texts = steps_of(PAGE), PAGE.read_text().split("\n## ")
    assert len(sections()) == 9
    assert all(step.check and step.commands for step in sections().values())
    for heading, block in blocks.items():
        assert (block.split("\n")[0], block.split("\n")[-2]) == (START, END), heading
        assert block.count("ssh ") == block.count("ssh -n "), heading
        [text] = (text for text in texts if text.startswith(f"{heading}\n"))
        assert f'Undo "{heading}"' in blocks or "undo" in text.lower(), heading


@pytest.mark.parametrize("heading", [*sections(), "Prepare", "Confirm that a node is off"])
def test_a_block_ends_at_a_refusal_and_the_shell_stays_open(two, heading):
    two.program("", CHECK, "echo not safe >&2; exit 1")
    for name in ("rm", "tar", "dd", "find", "lvextend", "drbdadm", "virsh", "crm_attribute"):
        two.program("", name, RECORD)
    assert (paste(two, heading), two.changes) == ((1, "not safe"), [])


def test_the_lab_pastes_into_a_shell_that_goes_on_after_an_error():
    command = as_pasted(
        f"false\n{START}\necho $WORD >&2\n(exit 3)\necho on\n{END}", {"WORD": "a b"}
    )
    done = subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout, done.stderr) == (3, "", "a b\n")


@pytest.mark.parametrize(
    ("corosync", "constraint", "why"),
    [
        (
            {},
            "",
            "bravo would have no quorum (1 of the 2 votes that are needed), so web would stop",
        ),
        ({"flags": "AutoTieBreaker"}, "", "auto_tie_breaker prefers id 1"),
        ({"device": 1, "settings": QNETD}, "", "because qnetd runs on alpha"),
        ({"flags": "2Node"}, location("web", "bravo"), "web-bravo keeps web from bravo"),
    ],
    ids=["no two_node", "auto_tie_breaker", "qnetd", "ban"],
)
def test_no_node_is_taken_out_if_a_vm_would_stop(two, corosync, constraint, why):
    two.start(constraints=constraint).corosync(**corosync)
    status, output = paste(two, "Take out")
    assert (status, two.changes) == (1, [])
    assert why in output


def test_a_node_in_standby_is_not_out_while_the_others_need_its_vote(two):
    two.start(of_nodes={"alpha": pairs("instance_attributes", "alpha", standby="on")}).corosync()
    assert "bravo would have no quorum" in two.run("quorate-safe --without alpha").stderr


def test_a_node_is_taken_out_on_itself_and_that_is_undone(two):
    two.start()
    wrong = "not safe: Pacemaker's name of this node is bravo, not alpha"
    assert paste(two, "Take out", "bravo") == (1, wrong)
    assert paste(two, "Take out") == (0, "safe\nsafe")
    assert two.changes[1:] == [
        "alpha: systemctl stop pacemaker corosync",
        "alpha: systemctl mask --runtime pacemaker corosync",
    ]
    assert paste(two, 'Undo "Take out"').status == 0
    assert two.changes[3:5] == [
        "alpha: systemctl unmask --runtime pacemaker corosync",
        "alpha: systemctl start corosync pacemaker",
    ]
    assert "alpha: systemctl start corosync-qdevice" in two.changes
    assert "Started alpha" in two.ask("crm_mon -1 --resource web")


def test_what_pacemaker_does_not_own_is_neither_masked_nor_rebooted(two):
    is_out(two.start(VM)).drbd()
    two.answers("alpha", "systemctl", {"is-enabled": "echo masked; exit 1"})
    two.write("alpha", "/etc/web.xml", "<domain>\n<name>www</name>")
    for name in ("www.xml", "mail.xml", "driver.pid"):
        two.write("alpha", f"/run/libvirt/qemu/{name}", "")
    assert paste(two, "Prepare").output.split("; ") == [
        "not safe: the VM mail is no resource of Pacemaker, so it needs libvirt-guests",
        "DRBD web is no resource of Pacemaker (auto-promote?), so it needs drbd.service",
    ]
    output = paste(two, "Reboot").output
    assert "the VM mail would lose its power with alpha" in output
    assert "DRBD web would stay down on alpha after a boot" in output
    assert two.changes == []

    (two.folder / "alpha/run/libvirt/qemu/mail.xml").unlink()
    two.start(VM + DRBD)
    assert [paste(two, step).status for step in ("Prepare", 'Undo "Prepare"', "Reboot")] == [0] * 3
    assert [line.split()[2] for line in two.changes] == ["mask", "unmask", "reboot"]


def test_the_node_with_qnetd_is_not_rebooted(two):
    is_out(two.start()).corosync(QNETD, device=1, absent=["alpha"])
    assert "qnetd runs on this node" in paste(two, "Reboot").output
    assert two.changes == []


@pytest.mark.parametrize(
    ("step", "card", "is_safe"), [("lose", "01", False), ("lose", "02", True), ("stop", "01", True)]
)
def test_a_qnetd_in_a_vm_is_lost_with_its_node_but_moves_before_a_stop(two, step, card, is_safe):
    two.start(VM).corosync({"quorum.device.net.host": "192.0.2.9"}, device=1)
    two.write("alpha", "/etc/web.xml", "<name>web</name>")
    two.write("alpha", "/run/libvirt/qemu/web.xml", f"<mac address='52:54:00:00:00:{card}'/>\n")
    two.prints("alpha", "ip", "192.0.2.9 dev br0 lladdr 52:54:00:00:00:01 REACHABLE\n")
    done = two.run(f"quorate-safe --if {step} alpha")
    assert (done.returncode == 0) is is_safe
    assert ("because qnetd runs on a VM of alpha" in done.stdout + done.stderr) is not is_safe


def test_a_program_that_reads_the_terminal_takes_no_line_of_the_block(two):
    is_out(two).program("alpha", "apt-get", f"{RECORD}; timeout --foreground 0.1 cat; true")
    assert paste(two, "Update") == (0, "safe")
    assert [line.split()[-1] for line in two.changes] == ["update", "dist-upgrade"]


def test_an_update_is_undone_by_the_history_of_apt(two):
    upgrades = (
        "Upgrade: vim:amd64 (1, 2)\nUpgrade: sbd:amd64 (1:1.5-1, 1:1.5-2), pcs:all (3~a, 4)\n"
    )
    is_out(two).write("alpha", "/var/log/apt/history.log", upgrades)
    assert [paste(two, step).status for step in ("Update", 'Undo "Update"')] == [0, 0]
    assert two.changes[-1].endswith(" install sbd:amd64=1:1.5-1 pcs:all=3~a")


def test_an_upgrade_is_undone_only_before_it_is_installed(two):
    sources = is_out(two).write("alpha", "/etc/apt/sources.list", "bookworm bookworm-security")
    two.program("alpha", "apt-get", '[ "$1" = update ]')
    assert (paste(two, "Upgrade to Debian 13").status, "bookworm" in sources.read_text()) == (1, 0)
    two.write("alpha", "/etc/debian_version", "13.1\n")
    assert paste(two, 'Undo "Upgrade to Debian 13"') == (1, "not safe: Debian has no downgrade")
    two.write("alpha", "/etc/debian_version", "12.11\n")
    assert paste(two, 'Undo "Upgrade to Debian 13"').status == 0
    assert sources.read_text() == "bookworm bookworm-security"


def test_only_a_lost_and_silent_node_is_confirmed(two):
    def output():
        return paste(two, "Confirm that a node is off", NODE="bravo").output

    two.start().corosync({"nodelist.node.0.nodeid": 2, "nodelist.node.0.ring1_addr": "second"})
    assert output() == "not safe: Pacemaker does not wait for the fencing of bravo"
    two.change("", "cib.xml", 'uname="bravo" in_ccm="true"', 'uname="bravo" in_ccm="false"')
    two.program("alpha", "ping", '[ "$5" = second ]')
    assert output() == "not safe: bravo answers a ping at second, so it is not off"
    two.program("alpha", "ping", "exit 1")
    two.drbd()
    assert output() == "not safe: DRBD web is still connected, so bravo is not off"
    two.change("alpha", "states", "Connected", "Connecting")
    assert (output(), two.changes) == ("safe", ["alpha: stonith_admin --confirm bravo"])
