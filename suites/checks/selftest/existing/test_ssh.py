"""The user's own ssh against a real sshd, and what ends on a node when Quorate does."""

import subprocess
import sys
import threading
import time
from contextlib import closing
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import psutil
import pytest
from quorate.existing.agents import lines_of
from quorate.existing.timer import NodeTimer
from quorate.target.inventory import load_inventory
from quorate.target.shell import ShellError, Unreachable
from quorate.target.user_ssh import UserSsh

from suites.checks.selftest.existing.loopback import eventually

pytestmark = pytest.mark.programs
KILLED = """
import os, pathlib, sys
from quorate.existing import timer
from quorate.plan.elements import Node
from quorate.target.inventory import load_inventory
from quorate.target.user_ssh import UserSsh
file, node = pathlib.Path(sys.argv[1]), Node(role="data").named("alpha")
shell, timer.FOLDER = UserSsh(load_inventory(file)), str(file.parent)
print(shell._sockets, flush=True)
timer.NodeTimer(shell, node, "touch reverted", after_s=3).arm()
os.kill(os.getpid(), 9)
"""


def has_ended(pid):
    try:
        return psutil.Process(pid).status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def change_host_key(nodes):
    nodes.edit("known_hosts", *((nodes.top / f"{key}.pub").read_text() for key in ("host", "key")))


def test_a_command_runs_through_sudo_which_does_not_see_it(ssh, alpha, nodes):
    done = ssh.run(alpha, 'echo "it\'s $NODE"; echo wrong >&2; exit 255')
    assert (done.stdout, done.stderr, done.code) == ("it's alpha\n", "wrong\n", 255)
    assert "wrong" not in (nodes.state / "sudo.log").read_text()


def test_root_needs_no_sudo(ssh, alpha, nodes):
    nodes.edit("id", "1000", "0")
    ssh.put(alpha, "a folder/$file", b"\0\xff")
    assert (nodes.state / "a folder/$file").read_bytes() == b"\0\xff"
    assert not (nodes.state / "sudo.log").exists()


def test_sudo_that_wants_a_password_is_explained(ssh, alpha, nodes):
    (nodes.state / "sudo-says").write_text("sudo: a password is required")
    with pytest.raises(Unreachable, match="a password is required; allow sudo without"):
        ssh.run(alpha, "true")


def test_the_key_may_be_in_the_agent_alone(ssh, alpha, nodes):
    place = nodes.top / "agent"
    nodes.edit("ssh_config", "/key\nIdentityAgent none", f"/gone\nIdentityAgent {place}")
    with pytest.raises(Unreachable, match="load your key with ssh-add"):
        ssh.run(alpha, "true")
    with subprocess.Popen(["ssh-agent", "-D", "-a", place], stdout=subprocess.PIPE) as agent:
        try:
            agent.stdout.readline()
            subprocess.run(["ssh-add", nodes.top / "key"], env={"SSH_AUTH_SOCK": place}, check=True)
            assert ssh.run(alpha, "true").ok
        finally:
            agent.terminate()


def test_a_changed_host_key_is_refused_whatever_the_config_says(ssh, alpha, nodes):
    change_host_key(nodes)
    nodes.edit("ssh_config", "HostName", "StrictHostKeyChecking no\nHostName")
    with pytest.raises(Unreachable, match=r"^alpha: its host key has changed"):
        ssh.run(alpha, "true")


@pytest.mark.parametrize("checking", ["no", "accept-new"])
def test_an_unknown_host_key_is_refused_whatever_the_config_says(ssh, alpha, nodes, checking):
    (nodes.state / "known_hosts").write_text("")
    nodes.edit("ssh_config", "HostName", f"StrictHostKeyChecking {checking}\nHostName")
    with pytest.raises(Unreachable, match="its host key is not known"):
        ssh.run(alpha, "true")
    assert (nodes.state / "known_hosts").read_text() == ""


def test_a_key_that_others_can_read_is_refused(alpha, nodes):
    nodes.edit("ssh_config", "/key\n", "/gone\n")
    (key := nodes.state / "open-key").write_bytes((nodes.top / "key").read_bytes())
    key.chmod(0o644)
    inventory = replace(load_inventory(nodes.inventory()), key=key)
    with pytest.raises(Unreachable, match="chmod it to 600"):
        UserSsh(inventory).run(alpha, "true")


def test_a_late_command_and_a_lost_connection_do_not_end_the_shell(ssh, alpha):
    with pytest.raises(Unreachable, match="no end of `sleep 5`"):
        ssh.run(alpha, "sleep 5", deadline=timedelta(seconds=0.1))
    with pytest.raises(Unreachable), ssh.dialog(alpha, "cat") as ask:  # noqa: PT012
        ssh.forget(alpha)
        ask()
    assert ssh.run(alpha, "true").ok


def test_the_node_reverts_a_fault_after_kill_9(nodes):
    command = [sys.executable, "-c", KILLED, nodes.inventory()]
    killed = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    assert killed.returncode == -9
    eventually((nodes.state / "reverted").exists)
    sockets = Path(killed.stdout.strip())
    eventually(lambda: not [*nodes.state.glob("quorate-*"), *sockets.iterdir()])
    sockets.rmdir()


def test_a_timer_runs_out_only_when_it_is_no_longer_reset(ssh, alpha, nodes):
    timer = NodeTimer(ssh, alpha, "touch reverted", after_s=6)
    timer.arm()
    time.sleep(7)  # longer than the timer, so only its resets keep it from running out
    timer.release()
    assert not (nodes.state / "reverted").exists()
    eventually((nodes.state / "reverted").exists)


def test_a_cancelled_timer_reverts_nothing(ssh, alpha, nodes):
    timer = NodeTimer(ssh, alpha, "touch reverted", after_s=60)
    timer.arm()
    timer.cancel()
    eventually(lambda: not [*nodes.state.glob("quorate-*")])
    assert not (nodes.state / "reverted").exists()


def test_a_timer_that_does_not_start_is_an_error(ssh, alpha, monkeypatch):
    monkeypatch.setattr("quorate.existing.timer.FOLDER", "missing")
    with pytest.raises(ShellError):
        NodeTimer(ssh, alpha, "true", after_s=60).arm()


@pytest.mark.parametrize(("after_s", "closes"), [(2, False), (600, True)])
def test_an_observer_ends_with_its_children_without_quorate(ssh, alpha, after_s, closes):
    command, end = "sh -c 'sleep 60 & echo $!; wait'", threading.Event()
    with closing(lines_of(ssh, alpha, command, after_s=after_s, end=end)) as lines:
        child = int(next(lines))
        if closes:
            ssh.forget(alpha)
        eventually(lambda: has_ended(child))
