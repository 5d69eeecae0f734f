"""Commands on the two hosts. `IMAGES` is another folder on each of them."""

import os
import re
import subprocess
from pathlib import Path

from quorate.fixtures.migration import manual
from quorate.fixtures.migration.steps import IMAGES

MIB = 2**20
DATA = (b"a" * 4086 + b"SWAPSPACE2").replace(b"a" * 1028, bytes(1024) + b"\1\0\0\0", 1)
DATA = DATA.ljust(MIB, b"a") + bytes(6 * MIB) + b"c" * MIB
"""It has a hole, and a signature for which wipefs takes a copy to be in use."""
WRITTEN = DATA[:MIB] + b"w" * MIB + DATA[2 * MIB :]
DIRT = b"x" * len(DATA)
DOMAIN = """<domain type='qemu'><name>web</name><memory unit='MiB'>8</memory>
<os><type arch='x86_64' machine='pc'>hvm</type>{os}</os><features><acpi/></features>
<devices>{devices}<controller type='usb' model='none'/></devices></domain>"""
CIB = """<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources>
<primitive id="web" class="ocf" provider="heartbeat" type="VirtualDomain"/>
</resources><constraints/></configuration><status/></cib>"""


def disk(file="web", form="raw", name="vda", extra=""):
    """Return the definition of a disk in a file."""
    return f"""<disk type='file' device='disk'><driver name='qemu' type='{form}'/>{extra}
        <source file='{IMAGES}/{file}'/><target dev='{name}' bus='virtio'/></disk>"""


class Hosts:
    def __init__(self, folder, pid):
        self.old, self.node, self.cib = folder / "old", folder / "node", folder / "cib.xml"
        kinds = {"net": "net", "mount": "mnt", "pid": "pid_for_children"}
        self._enter = ["nsenter", *(f"--{k}=/proc/{pid}/ns/{v}" for k, v in kinds.items())]
        self._enter.append(folder / "bin/ssh")
        self._devices, self.folder = [], folder
        self.variables = {
            "PATH": f"{folder}/bin:{manual.SCRIPT.parent}:{os.environ['PATH']}",
            "CIB_file": str(self.cib),
            "VM": "web",
            "OLD": "old",
            "PEER": "old",
            "SOURCE": f"{IMAGES}/web",
            "FORMAT": "raw",
            "TMPDIR": "/run",
        }

    def prepare(self):
        (self.old / "web").write_bytes(DATA)
        self.cib.write_text(CIB)
        self.variables["TARGET"] = self.device(DIRT + b"x" * MIB)

    def clear(self):
        for host in ("old", "node"):
            script = "virsh 'destroy web; undefine --nvram --managed-save web' || true"
            self.run(host, f"{script}; rm -rf /run/quorate-disk")
        subprocess.run(["losetup", "--detach", *self._devices], check=True)
        for file in (*self.old.iterdir(), *self.node.iterdir()):
            file.unlink()

    def device(self, content):
        file = self.node / f"device{len(self._devices)}"
        file.write_bytes(content)
        command = ["losetup", "--find", "--show", file]
        self._devices.append(subprocess.check_output(command, text=True).strip())
        return self._devices[-1]

    def content(self, device=None):
        return Path(device or self.variables["TARGET"]).read_bytes()[: len(DATA)]

    def attempt(self, script, host="node"):
        command = [*self._enter, host, f"set -e; {manual.steps().get(script, script)}"]
        return subprocess.run(
            command, env=self.variables, input="", capture_output=True, text=True, check=False
        )

    def run(self, host, script):
        done = self.attempt(script, host)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def follow(self, *headings):
        return "".join(self.run("node", heading) for heading in headings)

    def refusal(self, script):
        """Return the one line of a command that must leave all as it is."""
        before = self.state()
        done = self.attempt(script)
        assert (done.returncode, done.stderr.count("\n")) == (2, 1), done.stderr
        assert self.state() == before
        return done.stderr

    def state(self):
        files = [*self.old.iterdir(), *self.node.iterdir(), self.cib]
        vms = self.run("old", "virsh 'list --all; list --all --autostart'")
        return vms, {file: hash(file.read_bytes()) for file in files}

    def define(self, devices=None, firmware=""):
        (self.old / "xml").write_text(DOMAIN.format(devices=devices or disk(), os=firmware))
        self.run("old", f"virsh define {IMAGES}/xml; virsh autostart web")

    def start(self, devices=None):
        self.define(devices)
        self.run("old", "virsh start web")

    def write(self, host="old"):
        """Write as the VM does, so that its disk holds `WRITTEN`."""
        write = 'qemu-io -d virtio-disk0/virtio-backend "write -f -P 119 1M 1M"'
        self.run(host, f"virsh qemu-monitor-command web --hmp '{write}'")

    def power_off(self):
        """Firmware ignores the request to shut down."""
        self.run("old", "virsh destroy web")

    def encrypted_bytes(self):
        """Return how much the real ssh has sent and received so far."""
        log = (self.folder / "ssh.log").read_text()
        return sum(int(a) + int(b) for a, b in re.findall(r"sent (\d+), received (\d+)", log))

    def starts_at_boot(self):
        return "web" in self.run("old", "virsh list --all --autostart")
