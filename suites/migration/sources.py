"""What a migration starts from: a guest that serves on the old host, from some kind of disk.

It is a guest of the plan, taken out of the cluster with its data. So the same clients follow it all
the way, and each write that it ever acknowledged must be there at the end.
"""

from lxml import etree
from quorate.build.repository import serving
from quorate.fixtures.stack.guests import FOLDER
from quorate.fixtures.stack.lvm import VOLUME_GROUP
from quorate.lab.images import old_machine
from quorate.lab.images.guest import FIRST_EXTENT
from quorate.suites.migration.steps import IMAGES, Migration

REPLICA = f"/dev/{VOLUME_GROUP}/$VM"
"""The old host is a data node, so it has the guest's data already."""
BOOT = "/var/lib/libvirt/boot"


class Image:
    """A KVM guest in a qcow2 file."""

    path, format, bus = f"{IMAGES}/old.qcow2", "qcow2", "virtio"
    MAKE = "qemu-img create -q -f qcow2 $SOURCE $size"
    FILL = f"""qemu-img convert -n -T none -O $FORMAT --image-opts \
        driver=raw,size=$size,file.driver=host_device,file.filename={REPLICA} $SOURCE; sync"""

    def __init__(self, migration: Migration) -> None:
        self.migration = migration
        self._target = migration.cluster.target
        self._file = f"{FOLDER}/{migration.guest}.xml"
        self._planned = migration.run(migration.node, f"cat {self._file}")
        size = str(self._target.plan.guest_disk_mib * 2**20)
        migration.variables |= {"SOURCE": self.path, "FORMAT": self.format, "size": size}

    def prepare(self) -> None:
        """Do what can be done before the clients start."""
        old_host = self.migration.old_host
        self._target.shell.put(old_host, "/root/old.xml", etree.tostring(self._old_definition()))
        self.migration.run(old_host, self.MAKE)

    def start(self) -> None:
        """Take the guest out of the cluster, and start it on the old host."""
        self.migration.follow("Remove from Pacemaker")
        self.migration.run(self.migration.old_host, self.FILL)
        self.migration.erase_target()
        self.migration.run(self.migration.old_host, "virsh define old.xml; virsh start $VM")

    def _old_definition(self) -> etree._Element:
        domain = etree.fromstring(self._planned)
        kind, key = ("block", "dev") if self.path.startswith("/dev/") else ("file", "file")
        disk = f"""<disk type='{kind}' device='disk'><source {key}='{self.path}'/>
            <driver name='qemu' type='{self.format}' cache='none'/>
            <target dev='{"vda" if self.bus == "virtio" else "sda"}' bus='{self.bus}'/></disk>"""
        domain.find("devices").replace(domain.find("devices/disk"), etree.fromstring(disk))
        return domain


class Volume(Image):
    """A KVM guest on a logical volume."""

    path, format = f"/dev/{VOLUME_GROUP}/old_disk", "raw"
    MAKE = f"lvcreate -q -y -L ${{size}}b -n old_disk {VOLUME_GROUP}"


class PhysicalMachine(Image):
    """Debian on a SATA disk with partitions and GRUB. Its initramfs has no driver for virtio."""

    path, format, bus = f"{IMAGES}/old.img", "raw", "sata"
    image, offset = "physical", old_machine.ROOT_OFFSET
    MAKE = "curl -sSf -o $SOURCE $url; sync"
    FILL = f"""mkdir -p /mnt/guest /mnt/machine
        blockdev --flushbufs {REPLICA}
        mount -t ext4 -o loop,ro,offset={FIRST_EXTENT} {REPLICA} /mnt/guest
        mount -o loop,offset=$offset $SOURCE /mnt/machine
        cd /mnt/machine
        cp -a /mnt/guest srv/
        (cd /mnt/guest; lsattr -R var) | sed -n 's,^..S[^ ]* ,srv/guest/,p' | xargs -r chattr +S
        [ ! -e boot/grub/grub.cfg ] || sed -i "s|@OPTIONS@|$options|" boot/grub/grub.cfg
        cp vmlinuz {BOOT}/old.vmlinuz; cp initrd.img {BOOT}/old.initrd
        cd; umount /mnt/guest /mnt/machine; sync"""
    """Moves the guest's servers and data in. cp drops the flag for synchronous writes."""

    def prepare(self) -> None:
        """Also fetch the machine's image, and write the definition that the cluster will use."""
        lab = self._target
        for node in lab.plan.data_nodes:
            lab.shell.check(node, f"mkdir -p {BOOT}")
            lab.shell.put(node, self._file, etree.tostring(self._new_definition()))
        with lab.capsule.outside():  # their first build downloads packages
            images = old_machine.images(lab.state, lab.plan)
        with serving(lab, images) as url:
            self.migration.variables |= {"url": f"{url}{self.image}.img"}
            self.migration.variables |= {"offset": str(self.offset), "options": self._options}
            super().prepare()

    @property
    def _options(self) -> str:
        """The guest's kernel options, but for its serial console."""
        return etree.fromstring(self._planned).findtext("os/cmdline").replace("console=ttyS0 ", "")

    def _old_definition(self) -> etree._Element:
        domain = super()._old_definition()
        etree.strip_elements(domain, "{*}override")  # it names the virtio disk
        return self._booting(domain, "old", "root=/dev/sda quorate.xvda=sda")

    def _new_definition(self) -> etree._Element:
        domain = etree.fromstring(self._planned)
        return self._booting(domain, self.migration.guest.name, "root=/dev/vda")

    def _booting(self, domain: etree._Element, _kernel: str, _root: str) -> etree._Element:
        """Let the BIOS start the boot loader on the disk."""
        etree.strip_elements(domain, "loader", "kernel", "initrd", "cmdline")
        return domain


class XenGuest(PhysicalMachine):
    """The same Debian as a bare file system on `xvda`, without a boot loader."""

    image, offset = "xen", 0

    def _booting(self, domain: etree._Element, kernel: str, root: str) -> etree._Element:
        """Boot a kernel that lies on the host."""
        domain.find("os/kernel").text = f"{BOOT}/{kernel}.vmlinuz"
        domain.find("os/initrd").text = f"{BOOT}/{kernel}.initrd"
        domain.find("os/cmdline").text = f"{root} ro console=ttyS0 {self._options}"
        return domain
