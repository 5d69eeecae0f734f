"""Access to Vagrant: makes the machines of a lab with `vagrant up`."""

import hashlib
import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from textwrap import shorten
from typing import IO

import psutil
import vagrant

from quorate.command import run
from quorate.errors import LabError
from quorate.lab import own_hardware, own_image, shared_disk
from quorate.lab.capsule import Capsule
from quorate.lab.emulator import EMULATOR
from quorate.lab.images.disk import SEE_LOG, overlay
from quorate.lab.images.image import Image
from quorate.lab.keys import public_key
from quorate.lab.lab_host import DATA
from quorate.lab.state import State
from quorate.lab.vagrant_plugin import lend_plugin
from quorate.plan.elements import Node
from quorate.plan.plan import NETWORKS, Acceleration, NodePlan, Plan, Role
from quorate.plan.sizes import Sizes
from quorate.progress import log, reporter

VAGRANTFILE = Path(__file__).with_name("Vagrantfile")
BOX, BOX_VERSION = "quorate-node", "1.0.0"
BOX_GIB = 4
BOOT_TIMEOUT_S = 600
NOISE = re.compile(r"^(\[fog\]|\S+: warning: |\s+from /).*|\x1b\[[\d;]*m", re.MULTILINE)
"""Warnings of libraries, Ruby's backtrace and colours, which surround an error of Vagrant."""
UNUSED_BY_ARBITRATOR = (
    "libvirtd.service",
    "libvirtd.socket",
    "libvirtd-ro.socket",
    "libvirtd-admin.socket",
    "virtlogd.service",
    "virtlogd.socket",
    "virtlogd-admin.socket",
    "virtlockd.service",
    "virtlockd.socket",
    "virtlockd-admin.socket",
)
"""Units masked on the arbitrator. It boots the same image as the data nodes, but runs no guest."""
KERNEL = (
    "root=/dev/vda1 rw console=ttyS0 net.ifnames=0 quiet mitigations=off no_timer_check "
    "audit=0 init_on_alloc=0 rcupdate.rcu_cpu_stall_timeout=120 systemd.show_status=0 "
    "norandmaps"
)
"""Kernel command line of every machine. It switches off features that cost an emulated processor
time and serve no test.

`norandmaps` saves most. QEMU caches translated code by address, so with randomized addresses a
program is translated at each start: fork and exec take 55 ms instead of 23 ms."""

TSC = {Acceleration.KVM: "tsc=reliable", Acceleration.TCG: "tsc=unstable"}
"""An emulated TSC is that of this machine, so it does not follow the lab's clock."""


def definition_digest() -> str:
    """Return a digest of the machines' definition. A checkpoint is valid only for the same one."""
    definition = VAGRANTFILE.read_text() + KERNEL + str(TSC) + "".join(UNUSED_BY_ARBITRATOR)
    return hashlib.sha256(definition.encode()).hexdigest()[:8]


def _kill_vagrant() -> None:
    """Kill Vagrant processes that are left.

    An interrupted Vagrant takes a while to notice that its libvirt is gone, and meanwhile writes to
    the lab's folder. python-vagrant keeps no handle of the process.
    """
    for child in psutil.Process().children():
        with suppress(psutil.Error):
            if any(Path(word).name == "vagrant" for word in child.cmdline()[:2]):
                child.kill()
                child.wait()


class Machines:
    """The Vagrant environment of a lab."""

    def __init__(self, state: State, plan: Plan) -> None:
        self.state = state
        self.plan = plan
        self._values = state.folder / "values.json"
        self._log = state.folder / "vagrant.log"
        self._env = {
            **os.environ,
            "QUORATE_PLAN": str(state.plan),
            "QUORATE_VALUES": str(self._values),
            "VAGRANT_HOME": str(state.folder / "vagrant"),
            "VAGRANT_DOTFILE_PATH": str(state.folder / "vagrant" / "machines"),
            "VAGRANT_CHECKPOINT_DISABLE": "1",
            "VAGRANT_DEFAULT_PROVIDER": "libvirt",
        }

    def prepare(self, capsule: Capsule, node: Image, guest: Image, accel: Acceleration) -> None:
        """Write the disks and settings that `up` needs."""
        self._remove_old_machines()
        self._seed_box(node)
        lend_plugin(self.state.folder / "vagrant")
        self._seed_media(guest)
        self._seed_second_system_disks(node)
        if vm := self.plan.own_vm:
            with reporter.step(f"copying the image of {vm}"):
                base = own_image.base_disk(self.state, self.plan, vm)
            for name in vm.disk.nodes:
                overlay(self.state.disks / f"{name}-{DATA}.qcow2", base)
        if shared_disk.users(self.plan):
            shared_disk.create(self.state.disks / shared_disk.FILE, self.plan)
        self._write_vagrant_values(capsule, node, accel)

    def up(self) -> None:
        """Make and boot all machines, until each answers over SSH.

        Raises:
            LabError: Vagrant failed. The message has its error, or else its last line of output.
        """
        lines: list[str] = []
        try:
            for line in self._vagrant().up(provider="libvirt", provision=False, stream_output=True):
                lines.append(line.strip())
                log.debug("vagrant: %s", line.rstrip())
        except subprocess.CalledProcessError:
            last = next((line for line in reversed(lines) if line), "no output")
            error = self._log.read_text(errors="replace") if self._log.exists() else ""
            why = shorten(NOISE.sub("", error), 500, placeholder=" …") or last
            raise LabError(f"vagrant up failed ({why}); see {self._log}") from None
        finally:
            _kill_vagrant()

    def empty(self, node: Node, image: Image) -> None:
        """Replace the disks of `node`, which is off, by a new `image` and an empty data disk."""
        disks = self.state.disks
        for name in (f"{node}.img", f"{node}-system2.qcow2")[: self.plan.system_disks]:
            overlay(disks / name, image.disk)
        data, size = disks / f"{node}-{DATA}.qcow2", f"{self.plan.data_disk_mib}M"
        run(["qemu-img", "create", "-q", "-f", "qcow2", data, size], hint=SEE_LOG)

    def _vagrant(self) -> vagrant.Vagrant:
        """Return a client of Vagrant for this lab."""
        return vagrant.Vagrant(VAGRANTFILE.parent, env=self._env, err_cm=self._open_error_log)

    @contextmanager
    def _open_error_log(self) -> Iterator[IO[str]]:
        """Yield the file that takes Vagrant's error output."""
        with self._log.open("w") as file:
            yield file

    def _remove_old_machines(self) -> None:
        """Delete Vagrant's state, the disks and the consoles of the lab's last cluster.

        Its machines have ended with their capsule. Each console would go into a test's evidence.
        """
        shutil.rmtree(self.state.folder / "vagrant", ignore_errors=True)
        for folder in (self.state.disks, self.state.consoles):
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()

    def _seed_box(self, node: Image) -> None:
        """Install the image `node` as Vagrant's box, and an overlay of it as the box's volume.

        As the volume exists, vagrant-libvirt uploads nothing.
        """
        box = self.state.folder / "vagrant" / "boxes" / BOX / BOX_VERSION / "libvirt"
        box.mkdir(parents=True)
        (self.state.folder / "vagrant" / "setup_version").write_text("1.5")
        metadata = {"provider": "libvirt", "format": "qcow2", "virtual_size": BOX_GIB}
        (box / "metadata.json").write_text(json.dumps(metadata))
        (box / "box.img").symlink_to(node.disk)
        volume = f"{BOX}_vagrant_box_image_{BOX_VERSION}_box.img"
        overlay(self.state.disks / volume, node.disk)

    def _seed_media(self, guest: Image) -> None:
        """Give each data node an overlay of the installation medium in the image `guest`."""
        for machine in self.plan.data_nodes:
            media = self.state.disks / f"{machine.name}-media.qcow2"
            overlay(media, guest.folder / "media.qcow2")

    def _seed_second_system_disks(self, node: Image) -> None:
        """Make the second leg of each RAID1. It starts as the same image, so the legs are equal."""
        if self.plan.system_disks == 2:
            for name in self.plan.nodes:
                overlay(self.state.disks / f"{name}-system2.qcow2", node.disk)

    def _write_vagrant_values(self, capsule: Capsule, node: Image, accel: Acceleration) -> None:
        """Write the JSON file from which the Vagrantfile takes the settings of all machines."""
        nodes = self.plan.nodes.values()
        values = {
            "box": BOX,
            "box_version": BOX_VERSION,
            "boot_timeout_s": BOOT_TIMEOUT_S,
            "accel": accel,
            "cx16": bool(self.plan.own_vm) and own_hardware.emulates_x86_64_v2(),
            "emulator": str(EMULATOR),
            "libvirt_uri": capsule.libvirt_uri,
            "private_key": str(self.state.keys / "ssh"),
            "kernel": str(node.kernel),
            "initrd": str(node.initrd),
            "cmd_line": {n.name: self._command_line(n, accel) for n in nodes},
            "memory_mib": {n.name: Sizes(self.plan).node_mib(n) for n in nodes},
            "consoles": {n.name: str(self.state.consoles / f"{n.name}.log") for n in nodes},
            "guest_consoles": {n.name: self._guest_consoles(n) for n in nodes},
            "shared_disk": shared_disk.FILE,
            "shared_disk_users": shared_disk.users(self.plan),
            "netmasks": {name: str(self.plan.segment(name).netmask) for name in NETWORKS},
            "macs": {n.name: {k: self.plan.mac(n, k) for k in NETWORKS} for n in nodes},
        }
        self._values.write_text(json.dumps(values, indent=1))

    def _guest_consoles(self, node: NodePlan) -> dict[str, str]:
        """Return by guest the file of its console output on that node."""
        return {
            name: str(self.state.console(node.name, name, private=bool(guest.image)))
            for name, guest in self.plan.guests.items()
        }

    def _command_line(self, node: NodePlan, accel: Acceleration) -> str:
        """Return the kernel command line with the node's name and the lab's public SSH key.

        tmpfiles writes the credential `ssh.authorized_keys.root` to root's authorized_keys at every
        boot (systemd.system-credentials(7)), so one image without a key serves every lab.
        """
        key = public_key(self.state.keys)
        unused = [] if node.role is Role.DATA else UNUSED_BY_ARBITRATOR
        if node.role is Role.QDEVICE:
            unused = [*unused, "corosync.service", "pacemaker.service"]
        words = [
            KERNEL,
            TSC[accel],
            f"quorate.boot_delay_s={self.plan.timings.kvm.boot_delay_s}",
            *(f"systemd.mask={unit}" for unit in unused),
            f"systemd.hostname={node.name}",
            f'"systemd.set_credential=ssh.authorized_keys.root:{key}"',
        ]
        return " ".join(words)
