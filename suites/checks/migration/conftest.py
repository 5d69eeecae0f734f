"""Two hosts with a real libvirt each, loop devices, and a VM that has only firmware."""

import os
import subprocess
from pathlib import Path

import pytest
from quorate.lab.init import QEMU_CONF

from suites.checks.migration.two_hosts import Hosts

UNSHARE = ["unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"]


@pytest.fixture(scope="session")
def namespaces(tmp_path_factory):
    """The hosts' folder, and the process that holds their namespaces."""
    assert os.geteuid() == 0, "these tests need root"
    folder = tmp_path_factory.mktemp("hosts")
    (folder / "qemu.conf").write_text(QEMU_CONF)
    command = [*UNSHARE, "bash", Path(__file__).with_name("hosts.sh"), folder]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout.readline() == b"ready\n"
        yield folder, process.pid


@pytest.fixture
def hosts(namespaces):
    """The old host has a raw disk with data, and the node a larger, dirty device."""
    hosts = Hosts(*namespaces)
    try:
        hosts.prepare()
        yield hosts
    finally:
        hosts.clear()
