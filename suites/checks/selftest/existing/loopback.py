"""Three nodes with a real sshd on loopback. The cluster's programs replay captured output."""

import json
import os
import socket
import subprocess
import tarfile
from datetime import timedelta
from pathlib import Path

from quorate.waiting import wait_until

CAPTURED = Path(__file__).parent.parent / "captured"
NODES = ("alpha", "bravo", "arbiter")
CHANGING = ("crm_attribute", "pgrep", "stonith_admin")
PROGRAMS = {
    **dict.fromkeys(CHANGING, 'echo "$NODE ${0##*/} $*" >> calls'),
    **dict.fromkeys(("crm_mon", "corosync-quorumtool", "corosync-cfgtool"), 'cat "${0##*/}"'),
    **dict.fromkeys(("drbdsetup", "cibadmin", "id"), 'cat "${0##*/}"'),
    "nft": '[ "$1" = list ] && cat nft || echo "$NODE nft $*" >> calls',
    **dict.fromkeys(("virsh", "journalctl", "dmesg", "drbdadm", "tar", "dmsetup"), ""),
    "systemctl": "case $1 in is-active) cat units-$NODE;; -q) false;; show) ;; *) "
    'echo "$NODE systemctl $*" >> calls; esac',
    **dict.fromkeys(("ip", "ss"), 'cat "${0##*/}"'),
    "crmadmin": "cat crmadmin",
    "head": "cat drbd-version",
    "crm_node": "echo $NODE",
    "crm_resource": '[ "$3" = -g ] && echo "its $4" || echo "$NODE crm_resource $*" >> calls',
    "fence_virt": 'echo "$NODE fence_virt" $(cat) >> calls; cat agent-says; exit $(cat power)',
    "sudo": 'echo "$*" >> sudo.log; ! grep . sudo-says >&2 && exec ${1#-n} "${@:2}"',
    "systemd-run": 'shift 4; setsid --fork "$@" < /dev/null > /dev/null 2>&1',
}
SSHD = """\
ListenAddress 127.0.0.1:{port}
HostKey {top}/host
AuthorizedKeysFile {top}/key.pub
PasswordAuthentication no
KbdInteractiveAuthentication no
KexAlgorithms curve25519-sha256
StrictModes no
PidFile none
SetEnv NODE={node} HOME={top} PATH={top}/bin:/usr/bin:/bin
ForceCommand cd {top}/state && echo Welcome && eval "$SSH_ORIGINAL_COMMAND"
"""


def eventually(fact):
    wait_until("the nodes have reacted", lambda: bool(fact()), within=timedelta(seconds=30))


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


class Loopback:
    def __init__(self, top):
        self.top, self.state, self.ports, self.daemons = top, top / "state", {}, []
        (top / "bin").mkdir()
        for name, script in PROGRAMS.items():
            (top / "bin" / name).write_text(f"#!/bin/bash\n{script}\n")
            (top / "bin" / name).chmod(0o755)
        for key in ("host", "key"):
            subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", top / key], check=True)
        if os.geteuid() == 0:  # its service would make it
            Path("/run/sshd").mkdir(mode=0o755, exist_ok=True)

    def start(self, node):
        config, log = self.top / f"{node}.conf", self.top / f"{node}.log"
        self.ports[node] = free_port()
        config.write_text(SSHD.format(top=self.top, node=node, port=self.ports[node]))
        log.touch()
        self.daemons.append(subprocess.Popen(["/usr/sbin/sshd", "-D", "-f", config, "-E", log]))
        eventually(lambda: "listening" in log.read_text())

    def reset(self, folder):
        """Make it a sound cluster, with its state in that folder."""
        self.state.unlink(missing_ok=True)
        self.state.symlink_to(folder)
        host_key, ports = (self.top / "host.pub").read_text(), self.ports.items()
        files = {
            "crm_mon": captured("view-settled-arbiter.xml"),
            "corosync-quorumtool": captured("quorumtool.txt"),
            "corosync-cfgtool": captured("cfgtool.txt"),
            "drbdsetup": captured("drbd-events2.txt").partition("exists -")[0],
            "drbd-version": "version: 8.4.11\n",
            "id": "1000\n",
            "power": "0",
            **dict.fromkeys(
                ("calls", "sudo-says", "agent-says", "cibadmin", "ip", "ss", "nft"), ""
            ),
            **{f"survey-{node}": captured(f"survey-settled-{node}.txt") for node in NODES},
            **{f"units-{node}": "active\nactive\ninactive\nactive\ninactive\n" for node in NODES},
            "crmadmin": "Controller on alpha in state S_IDLE: ok\n",
            "collect.sh": "cat collected",
            "collected": collected(),
            "known_hosts": "".join(f"[127.0.0.1]:{port} {host_key}" for _, port in ports),
            "ssh_config": f"HostName 127.0.0.1\nIdentityFile {self.top}/key\nIdentityAgent none\n"
            f"UserKnownHostsFile {folder}/known_hosts\n"
            + "".join(f"Host {node}\nPort {port}\n" for node, port in ports),
        }
        for name, text in files.items():
            (folder / name).write_text(text)

    def edit(self, file, old, new):
        text = (self.state / file).read_text()
        assert old in text
        (self.state / file).write_text(text.replace(old, new))

    def inventory(self, **keys):
        usual = {"ssh_config": "ssh_config", "nodes": {node: node for node in NODES}}
        (self.state / "inventory.yml").write_text(json.dumps(usual | keys))
        return self.state / "inventory.yml"

    @property
    def changes(self):
        """The commands that would have changed a cluster."""
        calls = (self.state / "calls").read_text().splitlines()
        reading = ("action=status", "--check", "--query", " list ", "crm_resource --wait")
        return [call for call in calls if not any(word in call for word in reading)]


def captured(name):
    return (CAPTURED / name).read_text()


def collected():
    with tarfile.open(CAPTURED / "collected.tar.xz") as tar:
        own = (one for one in tar if one.isfile() and one.name.startswith("alpha/"))
        files = {one.name[6:]: tar.extractfile(one).read().decode() for one in own}
    return "".join(f"\0{name}\0{text}" for name, text in (files | {"node": "any"}).items())
