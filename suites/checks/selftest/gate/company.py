"""The files of a cluster with two nodes and several VMs."""

from quorate.site.check.check import clusters
from quorate.site.twin import folder, make

from suites.checks.selftest.site.example import EXAMPLE

NODES = ("east", "west")
CRM = """
primitive disk-{vm} ocf:linbit:drbd params drbd_resource={vm} \\
    op monitor interval=29s role=Promoted op promote interval=0 timeout=120s
clone disks-{vm} disk-{vm} meta promotable=true notify=true
primitive vm-{vm} VirtualDomain params config=/etc/guests/{vm}.xml op monitor interval=30s
colocation {vm}-on-disk inf: vm-{vm} disks-{vm}:Promoted
order {vm}-after-disk Mandatory: disks-{vm}:promote vm-{vm}:start
location {vm}-prefers vm-{vm} 50: {node}
"""
DRBD = """
resource {vm} {{
    device /dev/drbd{number}; disk /dev/data/{vm}; meta-disk internal;
    net {{ protocol C; }}
    on east {{ address 198.51.100.11:{port}; }}
    on west {{ address 198.51.100.12:{port}; }}
}}
"""


def company(place, vms, *edits, node_gib=0):
    """Write them. `vms` has the GiB of each; an edit is a file, its old text and the new one."""
    room = f" utilization hv_memory={node_gib * 1024}" if node_gib else ""
    texts = {"corosync.conf": (EXAMPLE / "corosync.conf").read_text(), "drbd.res": ""}
    texts["crm.txt"] = "property stonith-enabled=true\nrsc_defaults resource-stickiness=200\n"
    for number, node in enumerate(NODES, start=1):
        device = f"stonith:fence_apc params ip=192.0.2.20{number} plug=1 pcmk_host_list={node}"
        device += " pcmk_delay_base=1" * (number == 1)
        texts["crm.txt"] += f"node {number}: {node}{room}\nprimitive fence-{node} {device}\n"
    for number, (vm, gib) in enumerate(vms.items()):
        texts["crm.txt"] += CRM.format(vm=vm, node=NODES[number % 2])
        texts["drbd.res"] += DRBD.format(vm=vm, number=number, port=7788 + number)
        xml = (EXAMPLE / "mail.xml").read_text().replace("mail", vm).replace(">4<", f">{gib}<")
        xml = xml.replace("00:00:01", f"00:{number:02}:01")
        texts[f"{vm}.xml"] = xml.replace("drbd0", f"drbd{number}")
    for name, old, new in edits:
        assert old in texts.setdefault(name, "")
        texts[name] = texts[name].replace(old, new, 1)
    for name, text in texts.items():
        (place / name).parent.mkdir(parents=True, exist_ok=True)
        (place / name).write_text(text)
    return place


def twin_of(files, *real):
    """Write their twin beside them, and return its folder."""
    place = files.with_name(f"{files.name}-twin")
    folder.write(make.make(*clusters([files]), real), place)
    return place
