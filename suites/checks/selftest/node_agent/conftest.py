"""Fixtures for a node agent that runs on this machine."""

import ctypes
import os
import signal
import socket
import subprocess
from pathlib import Path

import pytest
from quorate.observe.agent_control import SCRIPT

SHIPPED = "ALIVE_S = 1.0\n"
OF_A_NODE = "/usr/bin/python3"
"""The agent runs with the system's Python."""
PIDFD_OPEN = 434


@pytest.fixture(autouse=True)
def pidfd_open(monkeypatch):
    """The system call, for the parts that are tested in this process. conda's Python lacks it."""

    def call(pid):
        if (handle := ctypes.CDLL(None, use_errno=True).syscall(PIDFD_OPEN, pid, 0)) < 0:
            raise OSError(ctypes.get_errno(), "pidfd_open")
        return handle

    monkeypatch.setattr(os, "pidfd_open", call, raising=False)


@pytest.fixture
def hypervisor():
    """The socket to which the agent sends its lines."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as receiver:
        receiver.bind(("127.0.0.1", 0))
        receiver.settimeout(10)
        yield receiver


@pytest.fixture
def agent(hypervisor):
    """Start the agent with the commands of a folder only, and return its lines.

    By default it prints every sample, so no test waits long.
    """
    started: list[subprocess.Popen[str]] = []

    def start(tools=Path("/nowhere"), *, alive="0.1", reopen="5.0", signs=()):
        host, port = hypervisor.getsockname()
        assert SHIPPED in SCRIPT
        script = SCRIPT.replace(SHIPPED, f"ALIVE_S = {alive}\n")
        script = script.replace("REOPEN_S = 5.0", f"REOPEN_S = {reopen}")
        command = [OF_A_NODE, "-ISc", script, host, str(port), "drbd,domain", *signs]
        path = os.environ | {"PATH": f"{tools}"}
        # In its own session, so that its children can be killed with it.
        started.append(
            subprocess.Popen(
                command, stdout=subprocess.PIPE, text=True, env=path, start_new_session=True
            )
        )
        assert started[-1].stdout is not None
        return iter(started[-1].stdout)

    yield start
    for process in started:
        os.killpg(process.pid, signal.SIGKILL)
        process.communicate()


@pytest.fixture
def program(tmp_path):
    program = tmp_path / "qemu-system-x86_64"
    program.symlink_to("/bin/sh")
    return program
