"""A node whose fence-peer handler runs over DRBD's own script and the real cibadmin.

A handler pauses where it sleeps, when its peer has answered, and before it places a ban. Only one
runs at a time, so an order of steps can be repeated.
"""

import os
import signal
import socket
import subprocess
from pathlib import Path

from quorate.site import tools

SCRIPTS = Path("/usr/lib/drbd")
TIMEOUT_S = 4000
"""For the wrapper: no promotion times out, and it waits two sleeps for a demotion."""
FUNCTIONS = """
unset SECONDS; SECONDS=0 HOSTNAME=${PWD##*/}
pause() { echo "$1" >&3; read -r <&3 || kill 0; }
sleep() { SECONDS=$((SECONDS + 500)); pause "sleep $1"; }
flock() { until command flock --nonblock 9; do pause lock; done; }
uname() { echo "$HOSTNAME"; }
logger() { cat >> log; }
renice() { :; }
find() { . ./state; [ "$has_guest" = False ] || echo /proc/1/fd/1; }
corosync-quorumtool() { . ./state; echo "Quorate: $quorate"; }
crm_resource() { . ./state; echo "resource disk is running on: $DRBD_PEER $peer_role"; }
crmadmin() { [ "$3" = --version ] || { pause answer; [ ! -e silent ] && echo "S_IDLE (ok)"; }; }
stonith_admin() { cat "../history-of-$2"; }
"""
CIBADMIN = """#!/bin/bash
[ "$1" != -C ] || pause ban
[ ! -e no-cib ] || exit 102
. ./state
[ "$1" != -Ql ] || cib=$local_cib
CIB_file=$cib exec {} "$@"
"""


class Node:
    """It has its own name, lock, /proc/drbd and quorum."""

    def __init__(self, folder, script, cib, *, primary, has_guest):
        self.folder, self.name = folder, folder.name
        self.primary, self.has_guest = primary, has_guest
        self.cib = self.local_cib = cib
        self.connected = self.quorate = True
        folder.mkdir()
        own_script = (SCRIPTS / "crm-fence-peer.sh").read_text()
        programs = dict.fromkeys(("crm-fence-peer.sh", "crm-unfence-peer.sh"), own_script)
        programs |= {"handler": script, "functions": FUNCTIONS}
        programs["cibadmin"] = CIBADMIN.format(tools.find("cibadmin"))
        for name, text in programs.items():
            moved = text.replace(str(SCRIPTS), ".").replace("/proc/drbd", "drbd")
            (folder / name).write_text(moved.replace("/var/lock/drbd", str(folder)))
            (folder / name).chmod(0o755)

    def publish(self, peer):
        """Write what the programs on this node see."""
        role, peer_role = ("Primary" if node.primary else "Secondary" for node in (self, peer))
        replica = f"cs:WFConnection ro:{role}/Unknown ds:UpToDate/DUnknown"
        if self.connected:
            replica = f"cs:Connected ro:{role}/{peer_role} ds:UpToDate/UpToDate"
        (self.folder / "drbd").write_text(f"version: 8.4.11\n 1: {replica} C r-----\n")
        (self.folder / "state").write_text(
            f"cib={self.cib} local_cib={self.local_cib} has_guest={self.has_guest} "
            f"quorate={'Yes' if self.quorate else 'No'} peer_role={'Promoted' * peer.primary}"
        )


class Handler:
    """One call. `at` is where it pauses, or "" when all its processes have ended."""

    def __init__(self, node, peer):
        self.node, self.status = node, None
        self.counts = True
        """DRBD ignores the status if the replicas have connected since the call."""
        self._socket, other_end = socket.socketpair()
        self._socket.settimeout(60)
        env = {"DRBD_RESOURCE": "web", "DRBD_MINOR": "1", "DRBD_PEER": peer.name}
        env |= {"PATH": f"{node.folder}:{os.defpath}", "BASH_ENV": "./functions"}
        with other_end:
            self._process = subprocess.Popen(
                ["sh", "-c", "read go; exec ./handler 3<&0 </dev/null"],
                cwd=node.folder,
                env=env,
                stdin=other_end,
                start_new_session=True,
            )
        self.at = "start"

    def step(self):
        self._socket.send(b"\n")
        self.at = self._socket.recv(99).decode().strip()
        if self.at in ("", "sleep 5"):  # the wrapper leaves a child that looks for a stale ban
            self.status = self._process.wait(60)

    def kill(self):
        if self.at:
            os.killpg(self._process.pid, signal.SIGKILL)
        self.at = ""
        self._process.wait()
        self._socket.close()
