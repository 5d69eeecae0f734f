"""Each disk, device and file of a VM gets one answer, which the check and the forecast use."""

import pytest
from quorate.report import forecast_words
from quorate.site.read.files import find
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site
from quorate.site.takeover import vm_parts

from suites.checks.selftest.site.example import checked, edited

OWN_RULES = [rule for rule in RULES.values() if rule.find.__module__.endswith("vm_parts")]
MOUNT = "crm.txt | | primitive images Filesystem directory=/srv/images "
VOLUME = "drbd.res | meta-disk internal; | meta-disk internal; volume 0 { } volume 1 { }"
DISK, DEVICE = "disk-stays-behind", "device-stays-behind"
STATE, UNKNOWN = "firmware-state-stays-behind", "vm-part-unknown"


def disk(source, more="", device="disk"):
    return f"<disk device='{device}'><source {source}/>{more}</disk>"


def tpm(keeps="", folder=""):
    source = f"<source type='dir' path='{folder}'/>" if folder else ""
    return f"<tpm><backend type='emulator' {keeps}>{source}</backend></tpm>"


KEEPS = "persistent_state='yes'"
NFS = (f"{MOUNT} device=nas:/images fstype=nfs",)
IMAGE = disk("file='/srv/images/b.qcow2'")
PARTS = [
    (disk("dev='/dev/guests/spool'"), (), "stays", DISK),
    (IMAGE, (), "stays", DISK),
    (IMAGE, NFS, "moves", ""),
    (IMAGE, (f"{MOUNT} device=/dev/guests/images fstype=xfs",), "stays", DISK),
    (IMAGE, (f"{MOUNT} device=/dev/sdb fstype=xfs\\nclone all images",), "stays", DISK),
    (IMAGE, ("crm.txt | | location never mail -inf: west",), "stays", ""),
    (
        IMAGE,
        ("crm.txt | west utilization | west attributes standby=on utilization",),
        "stays",
        DISK,
    ),
    (disk("file='/srv/b.img' startupPolicy='optional'"), (), "stays", DISK),
    (disk("dev='/dev/drbd/by-res/mail/1'"), (VOLUME,), "moves", ""),
    (disk("dev='/dev/drbd/by-res/mail/1'"), (), "unknown", UNKNOWN),
    (disk("dev='/dev/drbd9'"), (), "unknown", UNKNOWN),
    (disk("dev='/dev/mapper/mpatha'"), (), "unknown", ""),
    (disk("dev='/dev/disk/by-id/wwn-0x5000'"), (), "unknown", UNKNOWN),
    (disk("dev='/dev/disk/by-id/ata-DISK_1'"), (), "stays", DISK),
    (disk("dev='/dev/mapper/other-data'"), (), "stays", DISK),
    (disk("dev='/dev/md0'"), (), "stays", DISK),
    (disk("pool='default' volume='b'"), (), "unknown", UNKNOWN),
    ("<disk><source protocol='rbd'><host name='ceph'/></source></disk>", (), "unknown", ""),
    ("<disk><source protocol='nbd'><host name='east'/></source></disk>", (), "stays", DISK),
    (disk("file='/srv/setup.iso'", device="cdrom"), (), "unknown", UNKNOWN),
    ("<filesystem><source dir='/srv/share'/></filesystem>", (), "stays", DISK),
    ("<hostdev type='usb'><source><vendor id='0x1'/></source></hostdev>", (), "stays", DEVICE),
    ("<hostdev type='pci'><source><address bus='3'/></source></hostdev>", (), "stays", DEVICE),
    ("<serial type='dev'><source path='/dev/ttyS0'/></serial>", (), "stays", DEVICE),
    ("<graphics type='vnc' listen='192.0.2.11'/>", (), "stays", DEVICE),
    ("<tpm><backend type='passthrough'/></tpm>", (), "stays", DEVICE),
    (tpm(KEEPS), (), "stays", STATE),
    (tpm(KEEPS, "/srv/images/tpm"), NFS, "moves", ""),
    (tpm(folder="/srv/images/tpm"), NFS, "moves", "tpm-state-deleted"),
    (tpm("persistent_state='no'", "/srv/images/tpm"), NFS, "moves", "tpm-state-deleted"),
    (tpm(), ("crm.txt | | location never mail -inf: west",), "stays", "tpm-state-deleted"),
    (disk("file='/srv/a.iso' startupPolicy='requisite'", device="cdrom"), (), "unknown", UNKNOWN),
    ("<interface type='vhostuser'/>", (), "unknown", UNKNOWN),
    ("<teleporter/>", (), "unknown", UNKNOWN),
]
NEED_NOTHING = """<disk device='cdrom'><readonly/></disk>
<disk device='cdrom'><source file='/srv/setup.iso' startupPolicy='optional'/></disk>
<channel type='unix'><source mode='bind' path='/var/lib/libvirt/qemu/channel/agent'/></channel>
<serial type='pty'><source path='/dev/pts/3'/></serial><console type='pty' tty='/dev/pts/3'/>
<rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>
<graphics type='vnc' listen='0.0.0.0'><listen type='address' address='::'/></graphics>
<video><model type='qxl'/></video><audio type='spice'/><redirdev type='spicevmc'/>
<watchdog model='i6300esb'/><memballoon model='virtio'/><input type='tablet'/>"""


def with_devices(folder, devices, *edits):
    return edited(folder, f"mail.xml | </devices> | {devices}</devices>", *edits)


def broken(site):
    return [rule.name for rule in OWN_RULES if rule.hits(site)]


@pytest.mark.parametrize(("device", "edits", "answer", "rule"), PARTS)
def test_part(tmp_path, device, edits, answer, rule):
    site = Site(find(with_devices(tmp_path, device, *edits)))
    assert [part.answer for part in vm_parts.every(site)] == ["moves", "unknown", answer]
    assert broken(site) == ([rule] if rule else [])


def test_a_device_that_needs_nothing_of_its_node_is_no_part(tmp_path):
    site = Site(find(with_devices(tmp_path, NEED_NOTHING)))
    assert [part.label for part in vm_parts.every(site)] == [
        "the disk /dev/drbd0",
        "the bridge br0",
    ]


def test_the_forecast_names_the_disk_that_stays_behind(tmp_path):
    cut = checked(with_devices(tmp_path, IMAGE)).forecasts[0]
    [alarm] = filter(forecast_words.is_alarm, forecast_words.outcome(cut))
    assert alarm.endswith("old data: no resource moves the disk /srv/images/b.qcow2")


def console(keys, kind="vnc"):
    return f"<graphics type='{kind}' {keys}/>"


def serial(host):
    return f"<serial type='tcp'><source mode='bind' host='{host}' service='4555'/></serial>"


FIXED = console("port='5901' autoport='no' listen='127.0.0.1'")
VSOCK = "<vsock><cid auto='{}' address='3'/></vsock>"
TAP = "<interface type='user'><target dev='{}'/></interface>"
PINNED = "crm.txt | | location a mail -inf: west\\nlocation b shop -inf: east"


@pytest.mark.parametrize(
    ("mail", "shop", "edits", "refused"),
    [
        (FIXED, FIXED, (), ["mail", "shop"]),
        (FIXED, console("tlsPort='5901' port='5910'", "spice"), (), ["mail", "shop"]),
        (console("port='5900'"), console("autoport='yes'"), (), ["mail"]),
        (serial("127.0.0.1"), serial("0.0.0.0"), (), ["mail", "shop"]),
        (VSOCK.format("no"), VSOCK.format("no"), (), ["mail", "shop"]),
        (TAP.format("tap0"), TAP.format("tap0"), (), ["mail", "shop"]),
        (FIXED, console("port='5902'"), (), []),
        (FIXED, console("port='5901' autoport='yes'"), (), []),
        (FIXED, FIXED, ("crm.txt | | colocation apart -inf: mail shop",), []),
        (FIXED, FIXED, (PINNED,), []),
        (serial("127.0.0.1"), serial("127.0.0.2"), (), []),
        (VSOCK.format("yes"), VSOCK.format("yes"), (), []),
        (TAP.format("vnet0"), TAP.format("vnet0"), (), []),
    ],
)
def test_vms_that_can_meet_need_their_own_ports(tmp_path, mail, shop, edits, refused):
    second = (
        "crm.txt | | primitive shop VirtualDomain config=/etc/guests/shop.xml",
        f"shop.xml | | <domain type='kvm'><name>shop</name><devices>{shop}</devices></domain>",
    )
    site = Site(find(with_devices(tmp_path, mail, *second, *edits)))
    assert [hit.text.partition(":")[0] for hit in RULES["port-taken"].hits(site)] == refused


def test_the_forecast_names_the_keys_that_a_stop_deletes(tmp_path):
    cut = checked(with_devices(tmp_path, tpm(folder="/srv/images/tpm"), *NFS)).forecasts[0]
    assert "mail loses the TPM state in /srv/images/tpm" in " ".join(forecast_words.outcome(cut))


def test_the_comment_that_libvirt_writes_is_no_unread_line(tmp_path):
    header = "<!--\\nWARNING: A FILE OF LIBVIRT. Change it with:\\n  virsh edit mail\\n-->\\n"
    site = Site(find(with_devices(tmp_path, IMAGE, f"mail.xml | <domain | {header}<domain")))
    assert (site.unchecked, vm_parts.every(site)[0].place.line) == ([], 12)


CONCLUSIONS = {
    "By the forecast, each node's VMs fail over.": ("WRAPPER",),
    "depends on its version of Pacemaker.": (),
    "VMs fail over, unless its BMC loses power too.": (
        "WRAPPER",
        "crm.txt | fence_apc | fence_ipmilan",
    ),
    "power, mail will be down: nobody can fence east (it has no fence device).": (
        "crm.txt | list=east | list=other",
    ),
    "before you have fixed the errors.": ("mail.xml | none | unsafe",),
    "no resource moves the disk /dev/guests/b.": ("mail.xml | drbd0 | guests/b",),
    "only if all nodes share the disk /dev/mapper/mpatha.": (
        "WRAPPER",
        "mail.xml | drbd0 | mapper/mpatha",
    ),
    "is not known: a part was not read.": ("shop.xml | | <domain type='kvm'><name>",),
}


@pytest.mark.parametrize(("end", "edits"), CONCLUSIONS.items())
def test_the_first_lines_say_whether_the_vms_fail_over(quorate, tmp_path, end, edits):
    first_lines = quorate("check", edited(tmp_path, *edits)).out.partition("\n\n")[0]
    assert end in " ".join(first_lines.split())


SECOND = (
    "crm.txt | | primitive disk2 ocf:linbit:drbd drbd_resource=shop",
    "crm.txt | | clone disks2 disk2 meta promotable=true",
    "crm.txt | | primitive shop VirtualDomain config=/etc/guests/shop.xml",
    *(
        f"{node}/{file} | | @{file}"
        for node in ("east", "west")
        for file in ("drbd.res", "mail.xml")
    ),
    "east/drbd.res | | resource shop { device /dev/drbd1; on east { } on west { } }",
    "east/shop.xml | | <domain type='kvm'><name>shop</name></domain>",
)
COPIED = ("west/drbd.res | | resource shop { }", "west/shop.xml | | @east/shop.xml")


@pytest.mark.parametrize("copied", [(), COPIED], ids=["on one node", "on both"])
def test_the_node_whose_folder_lacks_a_part_is_named(tmp_path, copied):
    site = Site(find(edited(tmp_path, *SECOND, *copied)))
    lacking = {"disk2: west lacks DRBD's resource shop", "shop: west lacks /etc/guests/shop.xml"}
    found = {hit.text for hit in RULES["file-missing-on-node"].hits(site)}
    assert found == (set() if copied else lacking)
