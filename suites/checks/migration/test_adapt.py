"""`adapt` on real file systems. Their update-initramfs is a stub; suites/migration boots a copy."""

import pytest

from suites.checks.migration.two_hosts import MIB

pytestmark = pytest.mark.slow

ROOT = """cd "$(mktemp -d)"; mkdir -p etc/initramfs-tools boot dev proc sys var/tmp
programs=$(ls /bin/{sh,sed,grep,cat,test})
cp --parents $programs $(ldd $programs | grep -o '/lib[^ ]*' | sort -u) .
echo 'echo made > /initrd.img' > bin/update-initramfs; chmod +x bin/*
touch etc/initramfs-tools/modules initrd.img; echo kernel > vmlinuz
printf %s "$FSTAB" > etc/fstab
mke2fs -qF -t ext4 -E offset=$OFFSET -d . $TARGET 12M"""
PARTITIONS = "printf '2048,2048\n4096,\n' | sfdisk -q --no-tell-kernel --no-reread $TARGET"
SLOW_UDEV = """cd "$(mktemp -d)"; PATH=$PWD:$PATH
cat > umount << 'END'; chmod +x umount
#!/bin/bash
exec 7< "$(findmnt -no SOURCE "$2")"; sleep 2 <&7 &> /dev/null &
exec /usr/bin/umount "$@"
END"""
"""Each loop device stays open for a while after its unmount."""


def machine(hosts, fstab, offset=2 * MIB):
    """Put a system on the target. By default its root is the second partition."""
    hosts.variables |= {"TARGET": hosts.device(bytes(16 * MIB))}
    hosts.variables |= {"FSTAB": fstab, "OFFSET": str(offset)}
    hosts.follow(PARTITIONS if offset else "true", ROOT)


def fstab_of(hosts):
    """Return the fstab on the target."""
    return hosts.follow("debugfs -R 'cat /etc/fstab' $TARGET?offset=$OFFSET")


def test_the_root_need_not_be_the_first_partition(hosts):
    """A dry run writes nothing, and a repetition does no harm."""
    machine(hosts, "/dev/sda2 / ext4\n")
    before = hosts.state()
    hosts.follow("quorate-migrate adapt-physical $TARGET --dry-run")
    assert hosts.state() == before
    hosts.follow("Adapt a physical machine", "Adapt a physical machine")
    assert fstab_of(hosts) == "/dev/vda2 / ext4\n"


def test_a_read_only_loop_device_that_lingers_is_not_used(hosts):
    """The search for the root uses such a device, and udev may keep it open."""
    machine(hosts, "/dev/sda2 / ext4\n")
    hosts.follow(f"{SLOW_UDEV}\nquorate-migrate adapt-physical $TARGET")
    assert fstab_of(hosts) == "/dev/vda2 / ext4\n"


def test_disks_are_renamed_and_volumes_are_not(hosts):
    """The volume groups are named like disks."""
    volumes = "/dev/hdd/data /a xfs\n/dev/sda-vg/b /b xfs\n/dev/sdcard/c /c xfs\n"
    machine(hosts, f"/dev/nvme0n1p2 / ext4\n{volumes}", offset=0)
    hosts.follow("unshare -m sh -ec 'mount $TARGET /mnt; quorate-disk adapt /mnt; umount /mnt'")
    assert fstab_of(hosts) == f"/dev/vda2 / ext4\n{volumes}"


def test_uefi_is_refused_before_the_copy_is_changed(hosts):
    """It would not boot."""
    machine(hosts, "/dev/sda2 / ext4\n/dev/sda1 /boot/efi vfat\n")
    assert "UEFI" in hosts.refusal("Adapt a physical machine")
    assert "adapt-physical" in hosts.refusal("Adapt a Xen guest")


def test_each_node_gets_the_kernel_of_a_xen_guest(hosts):
    """With the new initramfs."""
    machine(hosts, "/dev/xvda / ext4\n", offset=0)
    hosts.follow("Adapt a Xen guest")
    assert fstab_of(hosts) == "/dev/vda / ext4\n"
    for host in ("old", "node"):
        assert hosts.run(host, "cat /var/lib/libvirt/boot/web.*") == "made\nkernel\n"
