"""Live migration between two real libvirtd, by the commands of the manual."""

import pytest

from suites.checks.migration.two_hosts import DATA, DIRT, IMAGES, WRITTEN, disk

pytestmark = pytest.mark.slow

CD = "<disk type='file' device='cdrom'>{}<target dev='hdc' bus='ide'/></disk>"
END_SSH = "kill -KILL $(pgrep -g $! virt-ssh-helper)"
INTERRUPTS = {
    "ctrl-c": "kill -INT -$!",
    "ssh-ends-first": f"{END_SSH}; kill -INT -$!",
    "connection-lost": END_SSH,
}


def test_only_the_target_is_written(hosts):
    """The node has a disk at the VM's path, and the administrator knows another name for that."""
    hosts.variables["SOURCE"], other = hosts.device(DATA), hosts.device(DIRT)
    (hosts.old / "volume").symlink_to(hosts.variables["SOURCE"])
    (hosts.node / "volume").symlink_to(other)
    volume = disk("volume").replace("'file'", "'block'").replace("file=", "dev=")
    hosts.start(volume + CD.format(""))

    hosts.follow("Migrate live")

    assert hosts.content(other) == DIRT
    assert hosts.content() == DATA
    assert not hosts.starts_at_boot()
    assert "already" in hosts.follow("Migrate live")


@pytest.mark.parametrize("option", ["--address node", "--address node --unencrypted"])
def test_disk_and_memory_go_through_ssh_both_ways(hosts, option):
    """Only `--unencrypted` sends them directly."""
    (hosts.old / "web").write_bytes(DIRT)
    hosts.start()
    back = f"quorate-migrate back old web {IMAGES}/new {option.replace('node', 'old')}"
    for command in (f"quorate-migrate live old web $TARGET {option}", back):
        before = hosts.encrypted_bytes()
        hosts.follow(command)
        sent = hosts.encrypted_bytes() - before
        assert sent == 0 if "unencrypted" in option else sent > len(DIRT) + 2**17  # the firmware
    assert (hosts.old / "new").read_bytes() == DIRT


def test_a_login_without_forwarding_is_refused(hosts):
    """Nothing falls back to plain TCP."""
    hosts.start()
    keys = hosts.folder / "key.pub"
    allowed = keys.read_text()
    keys.write_text(f"no-port-forwarding {allowed}")
    try:
        assert "--unencrypted" in hosts.refusal("Migrate live")
        assert "--unencrypted" in hosts.refusal("quorate-migrate live old web $TARGET --dry-run")
    finally:
        keys.write_text(allowed)


def test_each_disk_needs_a_target(hosts):
    """The node has a disk at the path of the VM's second one."""
    (hosts.old / "data").write_bytes(WRITTEN)
    (hosts.node / "data").write_bytes(DIRT)
    hosts.variables["TARGET"], second = hosts.device(DIRT), hosts.device(DIRT)
    hosts.start(disk() + disk("data", name="vdb"))
    command = "quorate-migrate live old web vda=$TARGET vdb="

    assert "vda=TARGET vdb=TARGET" in hosts.refusal("Migrate live")
    assert "same target" in hosts.refusal(f"{command}/dev/..$TARGET")
    assert f"vdb: old:{IMAGES}/data (raw) -> {second}" in hosts.follow(command + second)

    assert (hosts.content(), hosts.content(second)) == (DATA, WRITTEN)
    assert (hosts.node / "data").read_bytes() == DIRT
    assert "vda=TARGET vdb=TARGET" in hosts.refusal("The way back")


def test_an_image_goes_to_a_larger_target_and_back(hosts):
    """It has a backing file, and the paths have spaces."""
    hosts.run("old", f"qemu-img create -f qcow2 -F raw -b web '{IMAGES}/my top'")
    hosts.variables |= {"SOURCE": f"{IMAGES}/my top", "FORMAT": "qcow2"}
    hosts.start(disk("my top", "qcow2"))

    hosts.follow("Migrate live")
    hosts.write("node")
    assert hosts.content() == WRITTEN
    assert "qcow2" in hosts.refusal("The way back")
    hosts.variables["SOURCE"] = f"{IMAGES}/R&D's, new"
    hosts.follow("The way back", "The way back", "Remove from Pacemaker")

    assert (hosts.old / "R&D's, new").read_bytes() == WRITTEN
    assert "R&D's, new" in hosts.run("old", "virsh domblklist web --inactive")
    assert "web" not in hosts.cib.read_text()


def test_a_failed_way_back_ends_the_maintenance(hosts):
    """The old host has another VM of that name by now."""
    hosts.start()
    hosts.follow("Migrate live")
    hosts.run("old", "virsh undefine web")
    hosts.define()
    hosts.variables["SOURCE"] += "2"

    assert "still runs on this node" in hosts.attempt("The way back").stderr
    assert "maintenance" not in hosts.cib.read_text()


@pytest.mark.parametrize("interrupt", INTERRUPTS.values(), ids=INTERRUPTS)
def test_an_interrupted_migration_is_repeated(hosts, interrupt):
    """That comes when the target has the disk's signature."""
    (hosts.old / "web").write_bytes(DATA + DIRT * 7)
    hosts.variables["TARGET"] = hosts.device(DIRT * 8)
    hosts.start()
    hosts.run("old", "virsh migrate-setspeed web 1")

    done = hosts.attempt(f"""set -m; quorate-migrate live old web $TARGET &
        until wipefs {IMAGES}/device1 | grep -q swap; do kill -0 $!; sleep 0.1; done
        {interrupt}; wait $!""")
    assert "still runs on old" in done.stderr
    hosts.run("old", "virsh migrate-setspeed web 1000")
    hosts.follow("Migrate live")

    assert hosts.content() == DATA


@pytest.mark.parametrize(
    ("devices", "reason"),
    [
        (disk() + CD.format(f"<source file='{IMAGES}/xml'/>"), "eject"),
        (disk(extra="<shareable/>"), "shares"),
    ],
    ids=["cd", "shared"],
)
def test_what_is_not_handled_is_refused(hosts, devices, reason):
    """libvirt would use the node's file of that name."""
    hosts.start(devices)
    assert reason in hosts.refusal("Migrate live")


def test_a_dry_run_or_a_typing_error_changes_nothing(hosts):
    """Each way names the disk and its target."""
    hosts.start()
    before = hosts.state()
    for way in ("live", "copy --shut-down", "copy-ahead --shut-down"):
        output = hosts.follow(f"quorate-migrate {way} old web $TARGET --dry-run")
        assert f"vda: old:{IMAGES}/web (raw) -> /dev/loop" in output
    assert hosts.state() == before
    assert "virsh list" in hosts.refusal("quorate-migrate live old wbe $TARGET")
    assert "`ssh odl` must work" in hosts.refusal("quorate-migrate live odl web $TARGET")
    assert "check the path" in hosts.refusal("quorate-migrate live old web ${TARGET}x")
