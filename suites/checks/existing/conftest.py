"""The lab plays an existing cluster. A second Quorate gets nothing of it but an inventory."""

import json
import os
import subprocess
import sys

import pytest
from quorate.clock.page import Setting, adaptive_page
from quorate.paths import CHECKOUT
from quorate.target.inventory import FAULTS

ADMIN = """\
set -e
id ops || useradd --create-home --password '*' ops
install -D --owner ops --mode 600 /tmp/ops.pub ~ops/.ssh/authorized_keys
printf '%s\\n' 'Defaults !fqdn' 'ops ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ops
sync"""


@pytest.fixture
def inventory(cluster, tmp_path):
    """The files of an administrator whose user has sudo. The key does not log in as root."""
    shell, key, known = cluster.target.shell, tmp_path / "key", tmp_path / "known_hosts"
    subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", key], check=True)
    config, host_keys = [f"User ops\nIdentityFile {key}\nUserKnownHostsFile {known}"], []
    for node in cluster.nodes:
        shell.put(node, "/tmp/ops.pub", key.with_suffix(".pub").read_text())
        shell.check(node, ADMIN)
        address = node.addresses["mgmt"]
        config.append(f"Host {node}\nHostName {address}")
        host_keys.append(f"{address} {shell.check(node, 'cat /etc/ssh/ssh_host_ed25519_key.pub')}")
    known.write_text("".join(host_keys))
    (tmp_path / "ssh_config").write_text("\n".join(config))
    content = {
        "ssh_config": "ssh_config",
        "nodes": {node.name: node.name for node in cluster.nodes},
        "services": {
            guest.resource: {"probe": f"http://{guest.address}/", "write": ["redis"]}
            for guest in cluster.topology.guests.values()
        },
        "allow": [*FAULTS],
        "revert_after_s": 30,
    }
    (tmp_path / "inventory.yml").write_text(json.dumps(content))
    return tmp_path / "inventory.yml"


@pytest.fixture
def accept(cluster, inventory):
    """Start `pytest suites/smoke --inventory`. As our child it is in the lab's network."""
    lab, started = cluster.target, []
    if page := adaptive_page():  # the run knows nothing of a lab, so it needs a fixed rate
        page.set(Setting(lab.plan.clock_rate))
    clocks = [f"--accel={lab.accel}", f"--set=clock_rate={lab.plan.clock_rate}"]
    files = [f"--inventory={inventory}", f"--lab-dir={inventory.parent}/lab"]
    environment = {key: one for key, one in os.environ.items() if not key.startswith("QUORATE_")}

    def start(*options):
        command = [sys.executable, "-m", "pytest", "suites/smoke", *clocks, *files, *options]
        started.append(subprocess.Popen(command, cwd=CHECKOUT, env=environment))
        return started[-1]

    yield start
    for process in started:
        process.kill()
        process.wait()
