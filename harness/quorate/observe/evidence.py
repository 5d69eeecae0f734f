"""The evidence of a test: output of the nodes, their consoles, and logs of the lab's processes."""

import base64
import bz2
import io
import re
import tarfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from shlex import quote

from quorate.plan.elements import Node
from quorate.progress import log
from quorate.survival.drbd_handler import WRAPPER_MARK
from quorate.target.shell import Unreachable
from quorate.target.target import Capability, Target

GUESTS = """\
for guest in $(virsh list --name); do
    for _ in 1 2 3; do
        echo "$guest: $(virsh qemu-monitor-command "$guest" --hmp 'info registers' | grep RIP=)"
    done
done"""
"""Shows three times where the processor of each guest is, and whether it is idle (HLT=1)."""

WRAPPER = "/usr/local/sbin/fence-peer"

# The last commands may hang in a broken cluster. A node is given up at its first time-out.
COMMANDS = {
    "kernel": "dmesg",
    # The newest lines of all boots: those of a fenced node are in an earlier boot.
    "journal": "journalctl --no-pager -o short-precise -n 4000",
    "drbd": (
        "cat /proc/drbd; ! grep -Eqs '^version: (9|.* core: 9)' /proc/drbd || "
        "drbdsetup status --verbose"
    ),
    "drbd-conf": "drbdadm dump 2>/dev/null | grep -v shared-secret",
    "fence-peer": f"! grep -qs {quote(WRAPPER_MARK)} {WRAPPER} || cat {WRAPPER}",
    "corosync-conf": "grep -v '^[[:space:]]*key:' /etc/corosync/corosync.conf",
    "corosync-cmapctl": (
        r"corosync-cmapctl | grep -E '^(totem|quorum|nodelist)\.' | grep -v '^totem\.key '"
    ),
    # Without DRBD's module, drbdsetup would load it.
    "drbdsetup-show": (
        "[ ! -e /proc/drbd ] || drbdsetup show all --show-defaults | grep -v shared-secret"
    ),
    "protection": "systemctl show -p CPUWeight pacemaker; grep -Hs . /sys/kernel/mm/lru_gen/min_*",
    "status": "ip -br a; corosync-quorumtool -s; corosync-cfgtool -s; crm_mon -1rf",
    "cib": "cibadmin --query",
    "guests": GUESTS,
}
DOMAINS = "virsh list --name | xargs -rn1 virsh dumpxml"
SCHEDULER = "tar -C /var/lib/pacemaker -cz pengine | base64"
"""The inputs of Pacemaker's scheduler. `crm_simulate -S -x FILE` replays one."""
NEWEST = "cd /var/lib/pacemaker && ls -t pengine/*.bz2 | head -n 50 | tar -czT - | base64"
"""An existing cluster keeps thousands of them."""


class Evidence:
    """Notes the length of the host's logs when a test begins, and saves all evidence later."""

    def __init__(self, target: Target) -> None:
        self._target = target
        self._lengths = {name: len(_content(file)) for name, file in self._logs().items()}

    def collect(self, folder: Path) -> None:
        """Write the host's files and the nodes' answers to a folder."""
        for machine, console in self._consoles().items():
            if text := console.read_bytes():
                self._write(folder / f"console-{machine}.log", text)
        for name, file in self._logs().items():
            if added := _content(file)[self._lengths[name] :]:
                self._write(folder / name, added)
        if not self._target.gone:
            topology = self._target.topology  # an inventory has no login for a quorum device
            nodes = (topology.machines if self._sees_host else topology.nodes).values()
            self._target.shell.each(nodes, lambda node: self._collect_from_node(node, folder))

    def _collect_from_node(self, node: Node, folder: Path) -> None:
        """Write the scheduler inputs, command outputs and VM definitions of `node` to `folder`."""
        if self._target.is_off(node):
            (folder / f"{node}-is-off").touch()
            return
        try:
            inputs = self._target.shell.run(node, SCHEDULER if self._sees_host else NEWEST)
            self._unpack(folder, node, inputs.stdout)
            for name, command in COMMANDS.items():
                if command == GUESTS and not self._sees_host:  # libvirt would mark each as tainted
                    continue
                answer = self._target.shell.run(node, command)
                text = answer.stdout + answer.stderr
                self._write(folder / f"{node}-{name}.txt", text.encode())
            domains = self._target.shell.run(node, DOMAINS).stdout
            for domain in re.finditer(r"(?s)<domain .*?<name>([\w.-]+)<.*?</domain>", domains):
                self._write(folder / f"domain-{domain[1]}.xml", domain[0].encode())
        except Unreachable as error:
            log.warning("evidence: %s", error)

    def _unpack(self, folder: Path, node: Node, archive: str) -> None:
        """Unpack each scheduler input to XML. Secrets cannot be redacted in a packed file."""
        try:
            for name, packed in _members(archive):
                plain = bz2.BZ2Decompressor().decompress(packed)  # also of a file cut short
                self._write(folder / f"{node}-{name.removesuffix('.bz2')}.xml", plain)
        except (tarfile.TarError, ValueError, EOFError, OSError) as error:
            log.warning("evidence: %s: scheduler inputs: %s", node, error)

    def _write(self, file: Path, text: bytes) -> None:
        """Write a file without secrets. All files are written by this method."""
        file.touch(mode=0o666 if self._sees_host else 0o600)  # a real cluster's texts are private
        file.write_bytes(self._target.redact(text))

    def _consoles(self) -> Mapping[str, Path]:
        """Return the console file of each machine; none if the target shows no host."""
        return self._target.host.consoles() if self._sees_host else {}

    def _logs(self) -> Mapping[str, Path]:
        """Return the log files of the target's host by name; none if it shows no host."""
        return self._target.host.logs() if self._sees_host else {}

    @property
    def _sees_host(self) -> bool:
        """Whether the target gives access to the host of its machines, as a lab does."""
        return Capability.HOST in self._target.capabilities


def _content(file: Path) -> bytes:
    """Return the bytes of `file`, or none if it is missing."""
    return file.read_bytes() if file.exists() else b""


def _members(archive: str) -> Iterator[tuple[str, bytes]]:
    """Yield the names and the packed contents of the scheduler's inputs."""
    with tarfile.open(fileobj=io.BytesIO(base64.b64decode(archive))) as tar:
        for member in tar:
            file = tar.extractfile(member)
            if file and member.name.endswith(".bz2"):
                yield Path(member.name).name, file.read()
