"""A lab takes CPU priority for its own processes, and for no other one."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.lab import cpu_priority

pytestmark = [
    pytest.mark.programs,
    pytest.mark.skipif(
        os.geteuid() != 0 or not Path("/proc/self/autogroup").exists(),
        reason="needs root, and a kernel with automatic groups",
    ),
]
RUN = """
import os, subprocess, threading
from quorate.lab import cpu_priority
cpu_priority._enter_scope = lambda: None
(thread := threading.Thread(target=threading.Event().wait, daemon=True)).start()
why = cpu_priority.take()
print(os.getpriority(os.PRIO_PROCESS, thread.native_id), flush=True)
group = [*cpu_priority.in_own_session(), "cut", "-d ", "-f3", "/proc/self/autogroup"]
subprocess.run(group, start_new_session=True)
print(why)
"""
NIGHT = "from quorate.runs.pytest_process import run_module; run_module('run', [], cwd='{}')"
CAPSULE = """
import os, subprocess
from quorate.lab import cpu_priority
cpu_priority.set_nice(os.getpid(), -7)
daemon = subprocess.check_output(["setsid", "sh", "-c", "sleep 9 >/dev/null & echo $!"], text=True)
cpu_priority.pass_to_new_sessions(set())
for pid in (daemon.strip(), "self"):
    print(open(f"/proc/{pid}/autogroup").read().split()[-1])
"""


def in_a_login(code, *before):
    """Return the lines of a program that a shell starts, and last the nice value of its session."""
    shell = ["sh", "-c", '"$@"; cut -d" " -f3 /proc/self/autogroup', "sh"]
    command = [*shell, *before, sys.executable, "-c", code]
    return subprocess.check_output(command, text=True, start_new_session=True).splitlines()


def test_the_run_and_what_it_starts_come_first_but_not_the_users_session():
    thread, own_session, _, users_session = in_a_login(RUN)
    assert int(thread) == int(own_session) <= cpu_priority.NICE
    assert users_session == "0"


def test_the_pytest_of_a_night_has_the_priority_of_its_lab(tmp_path):
    own_session = "print(open('/proc/self/autogroup').read().split()[-1])"
    (tmp_path / "run.py").write_text(RUN + own_session)
    *_, session, users_session = in_a_login(NIGHT.format(tmp_path))
    assert int(session) <= cpu_priority.NICE
    assert users_session == "0"


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_a_signal_to_the_group_of_a_night_ends_its_pytest(tmp_path, number):
    (tmp_path / "run.py").write_text("import time; print(flush=True); time.sleep(60); print('on')")
    command = ["env", "--default-signal", sys.executable, "-c", NIGHT.format(tmp_path)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, start_new_session=True) as night:
        night.stdout.readline()
        os.killpg(night.pid, number)
        assert night.stdout.read() == b""


def test_a_run_that_may_not_says_why():
    undo = str(-os.getpriority(os.PRIO_PROCESS, 0))
    without = ("nice", "-n", undo, "setpriv", "--bounding-set=-sys_nice", "--inh-caps=-sys_nice")
    thread, _, why, _ = in_a_login(RUN, "prlimit", "--nice=0", *without)
    assert (thread, "CAP_SYS_NICE" in why) == ("0", True)


def test_a_capsule_passes_it_to_a_daemon_and_to_no_session_outside():
    lines = in_a_login(CAPSULE, "unshare", "--pid", "--fork", "--kill-child", "--mount-proc")
    assert lines == ["-7", "0", "0"]


@pytest.mark.parametrize(
    ("groups", "weights", "limiting"),
    [
        ("0::/user.slice/user-0.slice/session-3.scope", {}, None),
        ("0::/user.slice/user-0.slice/session-3.scope", {"user.slice": 100}, "/user.slice"),
        ("0::/system.slice/night.service", {"system.slice": 100}, "/system.slice"),
        ("0::/quorate-7.scope", {"quorate-7.scope": 2000}, None),
        ("0::/", {".": 100}, "/"),
        ("2:cpuset:/a\n1:cpu,cpuacct:/\n0::/", {}, None),
        ("1:cpu,cpuacct:/docker/4f2a\n0::/", {}, "/docker"),
    ],
    ids=["no controller", "login", "unit", "own scope", "container", "v1", "v1 container"],
)
def test_a_control_group_can_bound_it(groups, weights, limiting, tmp_path, monkeypatch):
    monkeypatch.setattr(cpu_priority, "CGROUPS", tmp_path)
    for group, weight in weights.items():
        (tmp_path / group).mkdir(exist_ok=True)
        (tmp_path / group / "cpu.weight").write_text(f"{weight}\n")
    assert cpu_priority.limiting_group(groups) == limiting


def test_in_the_debian_tree_it_asks_the_machines_systemd(tmp_path, monkeypatch):
    (tmp_path / "unshare").write_text(f'#!/bin/sh\necho "$1 $5" >{tmp_path}/asked; exit 1')
    (tmp_path / "unshare").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr("quorate.machine.MARK", tmp_path)
    cpu_priority._enter_scope()
    assert (tmp_path / "asked").read_text() == "--root=/host busctl\n"
