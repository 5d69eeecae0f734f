"""The ways with a reboot between two real libvirtd, by the commands of the manual."""

import pytest

from suites.checks.migration.two_hosts import DATA, DIRT, IMAGES, WRITTEN, disk

pytestmark = pytest.mark.slow

REBOOT = "cd /proc/sys/kernel/random; cat uuid > /run/boot; mount --bind /run/boot boot_id"
PLUG_AGAIN = "losetup --detach $SOURCE; losetup $SOURCE {file}"


def test_copy_ahead_can_be_repeated(hosts):
    """Also after wipefs."""
    hosts.start()
    hosts.follow("Copy ahead")
    hosts.write()
    hosts.follow("wipefs -a $TARGET", "Copy ahead", "Copy ahead")
    assert "shut it down" in hosts.refusal("Catch up")
    hosts.power_off()

    hosts.follow("Shut down", "Catch up", "Catch up")

    assert hosts.content() == WRITTEN
    assert (hosts.old / "web").read_bytes() == DATA
    assert not hosts.starts_at_boot()


@pytest.mark.parametrize("way", ["copy", "copy-ahead"])
def test_one_command_stops_and_copies_two_disks(hosts, way):
    """The second target is checked before anything happens to the first."""
    (hosts.old / "my data").write_bytes(WRITTEN)
    small, second = hosts.device(DIRT[:4096]), hosts.device(DIRT)
    hosts.start(disk() + disk("my data", name="vdb"))
    command = f"quorate-migrate {way} --shut-down old web vda=$TARGET vdb="
    assert "too small" in hosts.refusal(command + small)

    hosts.follow(f"""set -o pipefail; {command}{second} | while read -r line; do
        [[ $line != Waiting* ]] || ssh old virsh destroy web; done""")

    assert (hosts.content(), hosts.content(second)) == (DATA, WRITTEN)


def test_a_qcow2_is_refused_before_the_snapshot(hosts):
    """A later copy of the image would lack the writes since."""
    hosts.run("old", "qemu-img convert -O qcow2 $SOURCE $SOURCE.q; mv $SOURCE.q $SOURCE")
    hosts.start(disk(form="qcow2"))
    assert "qcow2" in hosts.refusal("Copy ahead")


def test_a_copy_is_of_the_current_disk(hosts):
    """The VM has written to an overlay that the administrator forgot."""
    hosts.start()
    hosts.run("old", "virsh snapshot-create-as web --disk-only --no-metadata")
    hosts.write()
    hosts.power_off()

    assert "newer data" in hosts.refusal("Copy a disk")
    hosts.follow("Copy an image")

    assert hosts.content() == WRITTEN


def test_a_running_or_saved_vm_is_not_copied(hosts):
    """Some of its data is only in its memory."""
    hosts.start()
    assert "shut it down" in hosts.refusal("Copy an image")
    hosts.run("old", "virsh managedsave web")
    assert "is saved" in hosts.refusal("Copy an image")


def test_backing_files_come_from_the_old_host(hosts):
    """The node has another file of that name."""
    (hosts.node / "web").write_bytes(DIRT)
    hosts.run("old", f"qemu-img create -f qcow2 -F raw -b $SOURCE '{IMAGES}/my middle'")
    hosts.run("old", f"qemu-io -c 'write -P 119 1M 1M' '{IMAGES}/my middle'")
    hosts.run("old", f"qemu-img create -f qcow2 -F qcow2 -b 'my middle' {IMAGES}/top")
    hosts.variables |= {"SOURCE": f"{IMAGES}/top", "FORMAT": "qcow2"}
    hosts.define(disk("top", "qcow2"))

    hosts.follow("Copy an image")

    assert hosts.content() == WRITTEN
    assert not hosts.starts_at_boot()


def test_a_disk_that_another_system_wrote_to_is_copied_again(hosts):
    """The machine has worked since. Its rescue system counts no write, as the first time."""
    hosts.variables["SOURCE"] = hosts.device(DATA)
    hosts.follow("Copy a disk")
    assert "already" in hosts.follow("Copy a disk")
    (hosts.node / "device1").write_bytes(WRITTEN)

    done = hosts.attempt("Copy a disk")
    assert (done.returncode, "holds data" in done.stderr) == (2, True)
    hosts.follow("wipefs -a $TARGET", "Copy a disk")

    assert hosts.content() == WRITTEN


def test_a_changed_backing_file_is_copied_again(hosts):
    """The image above it is as it was."""
    hosts.run("old", f"qemu-img create -f qcow2 -F raw -b $SOURCE {IMAGES}/top")
    hosts.define(disk("top", "qcow2"))
    hosts.follow("Copy an image")
    assert "already" in hosts.follow("Copy an image")
    (hosts.old / "web").write_bytes(WRITTEN)

    assert "holds data" in hosts.attempt("Copy an image").stderr


@pytest.mark.parametrize("blind", [REBOOT, PLUG_AGAIN], ids=["reboot", "plugged-again"])
def test_catch_up_trusts_no_counter_that_began_anew(hosts, blind):
    """The volume below the overlay has changed, and shows as many writes as before."""
    hosts.variables["SOURCE"] = hosts.device(DATA)
    hosts.run("old", f"qemu-img create -f qcow2 -F raw -b $SOURCE {IMAGES}/top")
    catch_up = f"quorate-disk --dry-run catch-up old:{IMAGES}/top $TARGET"
    hosts.follow("Copy a disk")
    assert "Comparing" not in hosts.follow(catch_up)

    hosts.run("old", blind.format(file=hosts.node / "device1"))
    assert "Comparing" in hosts.follow(catch_up)
    (hosts.node / "device1").write_bytes(WRITTEN)

    assert "no untouched copy" in hosts.attempt(catch_up).stderr


@pytest.fixture
def stacked(hosts):
    """Give lsblk a line for a device below `$SOURCE` or `$TARGET`, and drbdsetup its counter."""
    real = "PATH=${PATH#*:} command"

    def stack(variable, line, written=240):
        device = hosts.variables[variable]
        state = f"exists device name:web volume:0 minor:7 disk:UpToDate written:{written} x:0"
        programs = {
            "lsblk": f'{real} lsblk "$@" && case "$*" in *TRAN*{device}) echo {line} ;; esac',
            "drbdsetup": f"echo {state}" if written else "exit 20",
        }
        for name, text in programs.items():
            (hosts.folder / "bin" / name).write_text(f"#!/bin/bash\n{text}\n")
            (hosts.folder / "bin" / name).chmod(0o755)

    yield stack
    for name in ("lsblk", "drbdsetup"):
        (hosts.folder / "bin" / name).unlink()


@pytest.mark.parametrize(
    ("variable", "line", "written", "is_counted"),
    [
        ("TARGET", "drbd7 disk", 240, True),
        ("SOURCE", "drbd7 disk", 240, True),
        ("TARGET", "drbd7 disk", 0, False),
        ("SOURCE", "sdb disk iscsi", 0, False),
        ("SOURCE", "mpatha mpath", 0, False),
        ("SOURCE", "rbd0 disk", 0, False),
    ],
)
def test_catch_up_notices_a_write_of_another_host(
    hosts, stacked, variable, line, written, is_counted
):
    """Such a write arrives below the device, whose own counters stay as they are."""
    hosts.variables["SOURCE"] = hosts.device(DATA)
    hosts.run("old", f"qemu-img create -f qcow2 -F raw -b $SOURCE {IMAGES}/top")
    catch_up = f"quorate-disk --dry-run catch-up old:{IMAGES}/top $TARGET"
    stacked(variable, line, written)
    hosts.follow("Copy a disk")
    unchanged = hosts.follow(catch_up)

    with (hosts.node / f"device{int(variable == 'SOURCE')}").open("r+b") as below:
        below.write(WRITTEN)
    stacked(variable, line, 2 * written)

    assert "no untouched copy" in hosts.attempt(catch_up).stderr
    assert ("Comparing" not in unchanged) == is_counted


def test_a_path_may_have_spaces(hosts):
    """The page quotes its variables."""
    (hosts.old / "web").rename(hosts.old / "my web")
    hosts.variables["SOURCE"] = f"{IMAGES}/my web"
    hosts.follow("Copy a disk")
    assert hosts.content() == DATA


def test_uefi_is_refused(hosts):
    """No step copies its variables."""
    loader = f"<loader readonly='yes' type='pflash'>{IMAGES}/code</loader>"
    hosts.define(firmware=f"{loader}<nvram>{IMAGES}/variables</nvram>")
    assert "NVRAM" in hosts.refusal("Copy an image")
