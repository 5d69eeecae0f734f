"""A folder of a cluster's files as one node, on which the written steps run.

The CIB is a file for the real crm_attribute, cibadmin, pcs and crm, and the real drbdadm reads
DRBD's files. What needs systemd or the kernel's DRBD only writes its call into a log.
"""

import os
import shutil
import subprocess

from lxml import etree
from quorate.programs.quorate_edit.progress import ATTRIBUTE
from quorate.site import tools
from quorate.site.drift.corosync import _flat
from quorate.site.fixes import folder as written
from quorate.site.fixes.steps import steps_of
from quorate.site.pacemaker.scheduler_input import set_option
from quorate.site.read.files import find
from quorate.site.read.xml import FROM_FILE
from quorate.site.rules.protection import MEMORY
from quorate.site.site import Site

HEAD = {"validate-with": "pacemaker-3.7", "crm_feature_set": "3.10.0"}
HEAD |= dict.fromkeys(("admin_epoch", "epoch", "num_updates"), "1")
PLACES = {
    "drbd.res": "etc/drbd.d/all.res",
    "corosync.conf": "etc/corosync/corosync.conf",
    "mail.xml": "etc/guests/mail.xml",
    "sbd": "etc/default/sbd",
    "lvm.conf": "etc/lvm/lvm.conf",
}
KERNEL = dict(zip(MEMORY, ("0x0007", "0", "[always] madvise never"), strict=True))
KERNEL["/proc/sys/kernel/sched_rr_timeslice_ms"] = "100"
KERNEL["/proc/sys/net/ipv4/tcp_mtu_probing"] = "0"
PROC_DRBD = "version: {} (api:1/proto:86-101)\n"
SCRIPTS = [f"crm-{what}-peer{nine}.sh" for what in ("fence", "unfence") for nine in ("", ".9")]
LOGS = 'echo "${0##*/} $*" >> "$HOME/calls"'
PROGRAMS = {
    # The kernel has loaded the file `kernel`: what drbdadm makes of the files, but for handlers.
    "drbdadm": f"""real() {{ {tools.find("drbdadm")} -c "$QUORATE_EDIT_ROOT/etc/drbd.conf" "$@"; }}
options() {{ real "$@" | tr ' ' '\\n' | sort; }}
case $* in
  adjust*) {LOGS}; options -d up $2 > "$HOME/kernel-$2" ;;
  *--dry-run*) options -c $2 -d up $5 | diff - "$HOME/kernel-$5" | cat ;;
  start-all) for r in $(real sh-resources); do options -d up $r > "$HOME/kernel-$r"; done ;;
  *) real "$@" ;;
esac""",
    "drbdsetup": '[ ! -e "$HOME/kernel-$2" ] || cat "$HOME/kernel-$2"',
    "corosync-cmapctl": 'cat "$HOME/cmap"',
    "crm_node": "echo $__DRBD_NODE__",
    "uname": "echo $__DRBD_NODE__",
    "crm_resource": f"""[ $1 != --wait ] || {{ {LOGS}; exit; }}
exec {tools.find("crm_resource")} "$@" """,
    "pcs": f'exec {shutil.which("pcs", path="/usr/sbin:/usr/bin")} -f "$CIB_file" "$@"',
    # For the defaults too, Pacemaker 2.1 looks up the node that it runs on.
    "crm_attribute": f"""case $* in *rsc_defaults*) set -- --node $__DRBD_NODE__ "$@" ;; esac
exec {tools.find("crm_attribute")} "$@" """,
    "systemctl": f"""case $* in
  *UnitFileState*) cat "$HOME/state" ;;
  enable*|disable*) echo "$1d" > "$HOME/state" ;;
  *) {LOGS} ;;
esac""",
    **dict.fromkeys(("corosync", "corosync-cfgtool", "choom"), LOGS),
}
GLOBAL = 'global { usage-count no; disable-ip-verification; }\ninclude "drbd.d/*.res";\n'


class Node:
    def __init__(self, site, files, home, name="east"):
        """Turn the folder `files` of `site` into those of a running node."""
        self.files, self.home, self.name, self.root = files, home, name, home / "root"
        self.cib, self.nodes = files / "cib.xml", site.nodes
        root = etree.fromstring(etree.tostring(site.cib.root))
        etree.strip_attributes(root, FROM_FILE)
        root.attrib.update(HEAD)
        if root.find("status") is None:
            etree.SubElement(root, "status")
        if "dc-version" not in site.options:
            set_option(root, "dc-version", "2.1.5")
        (files / "crm.txt").unlink(missing_ok=True)
        self.cib.write_bytes(etree.tostring(root))
        for path, text in (KERNEL | {"etc/drbd.conf": GLOBAL}).items():
            self.put(path, text)
        for own, path in PLACES.items():
            for file in [one for one in (files / name / own, files / own) if one.exists()][:1]:
                self.put(path, "").unlink()
                (self.root / path).symlink_to(file)
        for program, text in PROGRAMS.items():
            self.put(f"../bin/{program}", f"#!/bin/sh\n{text}\n").chmod(0o755)
        self.put("../state", "enabled\n")
        for script in (*SCRIPTS, "notify-split-brain.sh"):
            self.put(f"usr/lib/drbd/{script}", "#!/bin/sh\n").chmod(0o755)
        self.drbd_version = "9.0.0" if "node-id" in self.drbd else "8.4.11"
        self.put("proc/drbd", PROC_DRBD.format(self.drbd_version))
        self.put("../cmap", "".join(_cmap(site)))
        (home / "fixes").mkdir(exist_ok=True)
        self.shell("drbdadm start-all")

    def put(self, path, text):
        file = (self.root / path.lstrip("/")).resolve()
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def get(self, fixes, tool="pacemaker"):
        """Copy the folder of `fixes` to the node."""
        self.steps = steps_of(fixes, [self.name], tool)
        shutil.rmtree(self.home / "fixes")
        written.write_steps(written.Written(fixes, []), self.steps, self.home / "fixes")

    def run(self):
        return "".join(self._paste(block) for step in self.steps for block in step.run)

    def undo(self):
        return "".join(self._paste(block) for step in self.steps[::-1] for block in step.undo)

    def _paste(self, block):
        if self.name not in block.nodes:
            return ""
        done = self.shell(block.script)
        assert done.returncode == 0, f"{block.script}\n{done.stdout}{done.stderr}"
        return done.stdout

    def shell(self, script):
        env = {"CIB_file": self.cib, "QUORATE_EDIT_ROOT": self.root, "__DRBD_NODE__": self.name}
        env |= dict.fromkeys(("HOME", "CIB_shadow_dir"), self.home)
        env["PATH"] = f"{self.home}/bin:{os.defpath}:/usr/sbin"
        env["DRBD_DRIVER_VERSION_OVERRIDE"] = self.drbd_version
        return subprocess.run(
            ["bash", "-c", script],
            cwd=self.home / "fixes",
            env=env,
            input="",
            capture_output=True,
            text=True,
            check=False,
        )

    @property
    def drbd(self):
        return "".join(file.read_text() for file in self.root.glob("etc/drbd.d/*"))

    @property
    def calls(self):
        return "".join(file.read_text() for file in self.home.glob("calls")).splitlines()

    @property
    def site(self):
        return Site(find(self.files))

    def state(self):
        """Return all that the steps may change, without layout, order, made-up ids and marks."""
        files = (one for top in ("etc", "usr") for one in (self.root / top).rglob("*"))
        words = {file: sorted(file.read_text().split()) for file in files if file.is_file()}
        settings = meaning(etree.parse(self.cib).getroot())
        without_marks = {setting for setting in settings if ("name", ATTRIBUTE) not in setting}
        return words, (self.home / "state").read_text(), without_marks


def _cmap(site):
    """Yield the lines of corosync-cmapctl for a Corosync that has loaded the site's file."""
    sections = {"totem": site.corosync.totem, "quorum": site.corosync.quorum}
    sections |= {f"nodelist.node.{number}": node for number, node in enumerate(site.corosync.nodes)}
    for prefix, section in sections.items():
        for value in _flat(prefix, section):
            yield f"{value.name} (str) = {value.text}\n"


def meaning(root):
    """Return each setting of a CIB, with what it belongs to."""
    found = set()
    for one in root.find("configuration").iter("*"):
        own = {key: text for key, text in one.items() if key not in ("id", FROM_FILE)}
        if own.get("interval") == "0s":
            own["interval"] = "0"
        if own.get("rsc-role") == "Started":  # pcs writes the default
            del own["rsc-role"]
        if own and one.tag != "node" and own.get("name") != "dc-version":
            owners = one.xpath("ancestor::node/@uname|ancestor::*[@class or primitive]/@id")
            found.add((*owners, one.getparent().tag, one.tag, *sorted(own.items())))
    return found
