"""The cluster of examples/cluster, with edits."""

from pathlib import Path

from quorate.paths import CHECKOUT
from quorate.site.check.check import check, clusters
from quorate.site.read.crm_text import statements

EXAMPLE = CHECKOUT / "examples" / "cluster"
WRAPPER = '/usr/local/sbin/fence-peer";  # from `quorate fence-peer`'
OF_THE_OLD_LAB = {
    "paused-vm-unnoticed",
    "resync-target-promoted",
    "fence-device-stays-stopped",
}
"""The notes that each captured collection of the lab has."""
THIRD = (
    "crm.txt | | node 3: third\\nlocation no-disk disks -inf: third",
    "corosync.conf | two_node: 1 |",
    "corosync.conf | nodelist { | nodelist { node {\\nname: third\\n}",
)
BASES = {
    "THIRD": (
        "crm.txt | | node 3: third\\nlocation no-disk disks -inf: third",
        "crm.txt | | primitive fence-third stonith:fence_xvm pcmk_host_list=third",
        "corosync.conf | two_node: 1 |",
        (
            "corosync.conf | }\\nquorum | node {\\nname: third\\nnodeid: 3"
            "\\nring0_addr: 198.51.100.13\\nring1_addr: 192.0.2.13\\n}\\n}\\nquorum"
        ),
    ),
    "NO_DEVICES": ("crm.txt | stonith:fence_apc | Dummy meta target-role=Stopped",),
    "QDEVICE": (
        "corosync.conf | two_node: 1 | device {\\nmodel: net\\nvotes: 1\\nNET\\n}",
        "corosync.conf | NET | net {\\nhost: judge\\n}",
    ),
    "WATCHDOG": (
        "crm.txt | | property stonith-watchdog-timeout=70",
        "sbd | | SBD_WATCHDOG_TIMEOUT=35",
    ),
    "WRAPPER": ("drbd.res | /usr/lib/drbd/crm-fence-peer.sh | /usr/local/sbin/fence-peer",),
    "DRBD_9": (
        "drbd.res | fencing resource-and-stonith; |",
        "drbd.res | protocol C; | protocol C; fencing resource-and-stonith;",
        "drbd.res | peer.sh | peer.9.sh",
        "drbd.res | after-resync-target | unfence-peer",
        "drbd.res | east { | east { node-id 0;",
        "drbd.res | west { | west { node-id 1;",
    ),
    "TIEBREAKER": (
        "drbd.res | fencing resource-and-stonith; |",
        "drbd.res | internal; | internal; options { quorum majority; }",
        (
            "drbd.res | 12:7788; } | 12:7788; }\\non third { node-id 2; disk none; "
            "address 198.51.100.13:7788; }\\nconnection-mesh { hosts east west third; }"
        ),
    ),
    "DISTANT": (
        (
            "drbd.res | 12:7788; } | 12:7788; }\\non remote { node-id 2; "
            "address 203.0.113.9:7788; }"
            "\\nconnection { host east; host west; }"
            "\\nconnection { host east; host remote; net { protocol A; fencing dont-care; } }"
            "\\nconnection { host west; host remote; net { protocol A; fencing dont-care; } }"
        ),
    ),
    "NO_UTILIZATION": (
        "crm.txt | utilization hv_memory=8192 host_memory=8192 cpu=16 |",
        "crm.txt | strategy=utilization | strategy=default",
    ),
    "LONE_PING": (
        "crm.txt | clone routers router | location pings /^router/ 9: west",
        "crm.txt | pingd: defined pingd | 0: defined site",
    ),
    "TWO_PRIMARIES": (
        "crm.txt | promoted-max=1 | promoted-max=2",
        "crm.txt | =4096 | =4096 meta allow-migrate=true",
        "drbd.res | protocol C; | protocol C; allow-two-primaries yes;",
    ),
    "PACEMAKER_3": ("crm.txt | enabled=true | enabled=true dc-version=3.0.0",),
    "RUNNING": (f"cib.xml | | {Path(__file__).with_name('running.xml').read_text()}",),
    "COLLECTED": (
        "east/missing-handlers.txt | |",
        "west/missing-handlers.txt | |",
        "east/etc/guests/mail.xml | | @mail.xml",
    ),
}
"""Names for several edits."""


def edited(folder, *edits):
    """Copy it, and apply each `FILE | OLD | NEW`. No OLD appends; `@FILE` as NEW is that file."""
    for name, text in _texts(edits).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


def _texts(edits):
    texts = {file.name: file.read_text() for file in EXAMPLE.glob("*.*")}
    # Most clusters call DRBD's own script, so the edits begin with that.
    texts["drbd.res"] = texts["drbd.res"].replace(WRAPPER, '/usr/lib/drbd/crm-fence-peer.sh";')
    for edit in (one for name in edits for one in BASES.get(name.strip(), [name])):
        name, old, new = (part.strip().replace("\\n", "\n") for part in edit.split("|"))
        text, new = texts.get(name, ""), texts[new[1:]] if new.startswith("@") else new
        assert old in text, edit
        texts[name] = text.replace(old, new) if old else f"{text}{new}\n"
    return texts


def crm_statements(cases):
    """Return the statements of many edited copies, so that one start of crmsh parses them all."""
    texts = {_texts(edits)["crm.txt"] for edits in cases}
    return sorted({one.text for text in texts for one in statements(text)})


def checked(path, *, forecast=True):
    [files] = clusters([path])
    return check(files, forecast=forecast)


def found(path):
    """Return each finding's rule and line, but for those of the next release."""
    findings = checked(path, forecast=False).of("error", "warning", "note")
    return {(one.rule.name, remark.place.line) for one in findings for remark in one.remarks}
