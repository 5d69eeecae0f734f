"""A root folder as a node. The real scripts run in it, in a namespace: see boots.txt."""

import re
import subprocess
from pathlib import Path

from quorate.site.collect import collect, probes
from quorate.site.site import Site

from suites.checks.selftest.site.collected import TABLE

ENTRIES = TABLE.findall(Path(__file__).with_name("boots.txt").read_text("utf-8"))
BASES = {title: lines for title, lines in ENTRIES if title.isupper() and " " not in title}
BOOTS = [(title, lines) for title, lines in ENTRIES if title not in BASES]
FILES = {
    "cib.xml": """<cib><configuration><nodes><node id="1" uname="east"/></nodes><resources>
<primitive id="vm" class="ocf" provider="heartbeat" type="VirtualDomain">
<instance_attributes id="i">
<nvpair id="c" name="config" value="/vm.xml"/></instance_attributes></primitive>
</resources></configuration></cib>""",
    "vm.xml": """<domain type='xen'><name>vm</name><devices>
<interface type='bridge'><source bridge='br0'/></interface></devices></domain>""",
    "running/links.out": "",
    "running/routes.out": "127.0.0.0/8 dev lo",
    "running/paths.out": "there\t/vm.xml\t\nthere\t/usr/lib/ocf/resource.d/heartbeat/VirtualDomain",
}
FAKE = '#!/bin/sh\nexec cat "/says/${0##*/} $*"\n'
ENTER = """mount -n --rbind /usr usr; mount -n --bind /dev/null dev/null
PATH=/fakes:/usr/bin:/usr/sbin SYSTEMD_OFFLINE=1 exec /usr/sbin/chroot . sh"""


class Node:
    """It has this machine's programs, and none of its files."""

    def __init__(self, root, lines):
        self.root, self.files, self._links = root, dict(FILES), 10
        for name in ("usr", "etc", "sys/class/net"):
            (root / name).mkdir(parents=True)
        for name in ("bin", "lib", "lib64", "sbin"):
            (root / name).symlink_to(f"usr/{name}")
        self._append("dev/null", "")
        for name in ("ifquery", "netplan", "ovs-vsctl", "systemd-detect-virt"):
            self.program(name, FAKE)
        self._append("etc/passwd", "root:x:0:0::/:/bin/sh")
        self._append("etc/group", "root:x:0:")
        (root / "fakes/awk").symlink_to(Path("/usr/bin/awk").resolve())
        self._apply(lines)

    def program(self, name, text):
        self._path(f"fakes/{name}").write_text(text)
        self._path(f"fakes/{name}").chmod(0o755)

    def type(self, script):
        command = "unshare", "--map-root-user", "--mount", "sh", "-ec", ENTER
        return subprocess.run(
            command, input=script, cwd=self.root, capture_output=True, text=True, check=False
        )

    def answers(self):
        """Return all that leaves the node, before `collect` masks anything."""
        calls = "\n".join(probes.ask_about_boot(self._site(self.files), "east"))
        done = self.type(collect.FUNCTIONS.read_text() + calls)
        parts = done.stdout.split("\0")[1:]
        assert parts, done.stderr
        return dict(zip(parts[::2], parts[1::2], strict=True))

    def site(self, answers):
        return self._site(self.files | answers)

    def _site(self, files):
        return Site(collect.as_files([collect.Visit("east", "east", files)], "cluster"))

    def _path(self, name):
        path = self.root / name.lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        return path

    def _append(self, name, text):
        if not self._path(name).exists():
            self._path(name).touch()
            self._path(name).chmod(0o644)
        with self._path(name).open("a", encoding="utf-8") as file:
            file.write(text.replace("\\n", "\n").replace("\\t", "\t").replace("\\r", "\r") + "\n")

    def _apply(self, lines):
        for line in map(str.strip, lines.splitlines()):
            word, _, rest = line.partition(" ")
            left, _, text = line.partition(" |")
            if line in BASES:
                self._apply(BASES[line])
            elif found := re.fullmatch(r"(/\S+) -> (\S+)", line):
                self._path(found[1]).symlink_to(found[2])
            elif word == "says" or word.startswith("/"):
                self._append(left.replace("says ", "says/"), text[1:])
            elif word == "edit":
                name, old, new = rest.split(" | ")
                assert old in self.files[name]
                self.files[name] = self.files[name].replace(old, new.replace("\\n", "\n"))
            elif word == "run":
                subprocess.run(["sh", "-ec", rest], cwd=self.root, check=True)
            elif word in ("link", "unit"):
                getattr(self, f"_{word}")(*rest.split())

    def _link(self, name, kind, master=""):
        folder = f"sys/class/net/{name.partition('@')[0]}"
        self._append(f"{folder}/uevent", f"DEVTYPE={kind}" * (kind in ("bridge", "vlan", "bond")))
        if kind == "card":
            self._append(f"{folder}/device", "")
        self.files["running/links.out"] += (
            f"{self._links}: {name}: <UP,LOWER_UP> mtu 1500 {master and f'master {master} '}"
            f"state UP\\    link/ether 02:00:00:00:00:{self._links:02x} brd ff:ff:ff:ff:ff:ff\n"
        )
        self._links += 1

    def _unit(self, name, state):
        unit = f"/etc/systemd/system/{name}.service"
        self._path(unit).write_text("[Service]\nExecStart=true\n[Install]\nWantedBy=a.target\n")
        wanted = self._path(f"etc/systemd/system/a.target.wants/{name}.service")
        wanted.unlink(missing_ok=True)
        if state == "enabled":
            wanted.symlink_to(unit)
