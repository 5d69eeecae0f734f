"""A guest's serial console, read and typed into at the hypervisor.

The console is a virtio port of the guest's node, whose output goes to a file. So it needs neither
the network nor a program of the node.
"""

import json
import os
import re
from contextlib import suppress
from pathlib import Path
from typing import Any

import libvirt
import libvirt_qemu

from quorate.errors import LabError
from quorate.lab.capsule import Capsule
from quorate.lab.state import State
from quorate.plan.plan import Plan

OPEN = re.compile(r'chardev = "(\w+)"\s+nr = .*\s+name = "console\.(.+)"\s+port \d+, guest on')


class Port:
    """The console of one guest on one node."""

    def __init__(
        self, state: State, machine: libvirt.virDomain, guest: str, *, private: bool = False
    ) -> None:
        self.node: str = machine.name()
        self.log = state.console(self.node, guest, private=private)
        self._machine, self._guest = machine, guest
        self._read = 0

    def is_open(self) -> bool:
        """Return whether the node runs the guest: its QEMU holds the port open."""
        return self._open_device() is not None

    def news(self) -> bytes:
        """Return the console's output since the last call. A restore of the lab begins anew."""
        with suppress(FileNotFoundError), self.log.open("rb") as log:
            log.seek(self._read if self._read <= log.seek(0, os.SEEK_END) else 0)
            text, self._read = log.read(), log.tell()
            return text
        return b""

    def send(self, keys: bytes) -> None:
        """Type into the console. Keys are dropped if the node has just lost its power."""
        pipe = self.log.with_suffix(".in")
        with suppress(libvirt.libvirtError, OSError):
            label = self._open_device()
            for device in self._run_qmp("query-chardev"):
                if (device["label"], device["filename"]) == (label, "file"):
                    self._add_input(device["label"], pipe)
            with os.fdopen(os.open(pipe, os.O_WRONLY | os.O_NONBLOCK), "wb") as typed:
                typed.write(keys)

    def _add_input(self, label: str, pipe: Path) -> None:
        """Give the port a pipe for input. Its output goes to the same file as before.

        QEMU holds both ends of the pipe, so nothing has to be undone when the user leaves.
        """
        with suppress(FileExistsError):
            os.mkfifo(pipe, 0o600)
        with suppress(FileExistsError):
            pipe.with_suffix(".out").symlink_to(os.devnull)
        data = {"device": str(pipe.with_suffix("")), "logfile": str(self.log), "logappend": True}
        self._run_qmp("chardev-change", id=label, backend={"type": "pipe", "data": data})

    def _open_device(self) -> str | None:
        """Return QEMU's character device behind the port, if the node holds that open.

        `frontend-open` of query-chardev would do, but a change of the device resets it.
        """
        try:
            tree = self._run_qmp("human-monitor-command", **{"command-line": "info qtree"})
        except libvirt.libvirtError:  # the node is off
            return None
        return next((label for label, guest in OPEN.findall(tree) if guest == self._guest), None)

    def _run_qmp(self, command: str, **arguments: object) -> Any:
        """Run `command` on the QEMU monitor of the node, and return its result."""
        request = json.dumps({"execute": command, "arguments": arguments})
        answer = json.loads(libvirt_qemu.qemuMonitorCommand(self._machine, request, 0))
        if "error" in answer:
            raise LabError(f"{self.node}: QEMU refuses {command} ({answer['error']['desc']})")
        return answer["return"]


def ports_of(guest: str, state: State, plan: Plan) -> list[Port]:
    """Return the guest's console on each data node, the one with the newest output last.

    Raises:
        LabError: the lab lacks a machine.
    """
    libvirt.registerErrorHandler(lambda *_: None, None)
    try:
        hypervisor = libvirt.open(Capsule(state).libvirt_uri)
        machines = (hypervisor.lookupByName(node.name) for node in plan.data_nodes)
        ports = [Port(state, m, guest, private=bool(plan.guests[guest].image)) for m in machines]
    except libvirt.libvirtError as error:
        raise LabError(f"lab {state.name!r} is not ready ({error}); wait until it is up") from None
    return sorted(ports, key=lambda port: port.log.stat().st_mtime if port.log.exists() else 0)
