"""A server's test on a node holds no disk and waits for no mount. Nodes are mount namespaces."""

import os
import subprocess
from pathlib import Path

import pytest
from quorate.site.collect.probes import STARTS

pytestmark = [
    pytest.mark.programs,
    pytest.mark.skipif(os.geteuid() != 0, reason="only root mounts file systems"),
]
NODE = """mount --make-rshared /
sealed() { sh -c "$starts"'"$@"' sh sealed "$@"; }
"""
"""The namespace is private first, so that it shares its mounts with none outside."""
DISK = "truncate -s 8M image; mkfs.ext2 -q image; mkdir disk; mount -o loop image disk"
SERVER = """for log; do tee -a "$log" </dev/null || exit; done"""
"""It names the first log that it cannot open, as nginx does."""


@pytest.fixture
def on_node(tmp_path):
    """Return the lines that a script prints on a node."""
    (tmp_path / "server").write_text(SERVER)
    (tmp_path / "logs").mkdir()

    def run(script, **variables):
        starts = "".join(file.read_text() for file in STARTS)
        done = subprocess.run(
            ["unshare", "--mount", "--propagation=private", "sh", "-ec", NODE + script],
            cwd=tmp_path,
            env=os.environ | {"starts": starts} | variables,
            stdout=subprocess.PIPE,
            text=True,
            check=True,
        )
        return done.stdout.replace(str(tmp_path), "").splitlines()

    return run


HELD = f"""{DISK}; : >disk/access.log; device=$(findmnt -no SOURCE disk); mkfifo tested ended
echo "$device $PWD/disk ext2 defaults" >fstab; [ -z "$in_fstab" ] || mount --bind fstab /etc/fstab
sealed '' eval "verdict server sh $PWD/server $PWD/disk/$log; echo >$PWD/tested; cat $PWD/ended" &
exec 5<"$device" # or it is detached, and another program may take it
trap ': >ended; wait' EXIT; read -r _ <tested; umount disk
python3 -c "import os; os.open('$device', os.O_EXCL)" 2>&1 | grep -o busy || echo free"""


@pytest.mark.skipif(not Path("/dev/loop-control").exists(), reason="needs a loop device")
@pytest.mark.parametrize("log", ["access.log", "new.log"])
@pytest.mark.parametrize("in_fstab", ["", "yes"])
def test_a_disk_that_the_cluster_unmounts_is_free_while_a_test_runs(
    on_node, tmp_path, log, in_fstab
):
    moved = f"{tmp_path}/disk" if in_fstab else ""
    lines = on_node(HELD, log=log, in_fstab=in_fstab, moved=moved)
    assert lines == [f"untested\tits test would write to /disk/{log}", "free"]


@pytest.mark.skipif(not Path("/dev/loop-control").exists(), reason="needs a loop device")
def test_a_disk_of_the_node_itself_gets_a_copy(on_node):
    """That keeps it busy, which shows why a disk of the cluster gets none."""
    assert on_node(HELD, log="access.log", in_fstab="yes") == ["test\t0\tserver", "busy"]


def test_all_logs_of_a_folder_get_their_copy_at_once(on_node, tmp_path):
    logs = [tmp_path / "logs" / f"{number}.log" for number in range(51)]
    for log in logs:
        log.write_bytes(bytes(2**16))
    counted = f'echo run >&3; echo written >>{logs[0]} && sh {tmp_path}/server "$@"'
    lines = on_node(f"sealed '' plain sh -c '{counted}' sh $PWD/logs/* 3>&1")
    assert lines == ["run", "run", "test\t0\tsh"]
    assert logs[0].read_bytes() == bytes(2**16)


SILENT = """mkdir backup; exec 4<>/dev/fuse
mount -ic -t fuse -o fd=4,rootmode=40000,user_id=0,group_id=0 silent "$PWD/backup"
"""


@pytest.mark.skipif(not Path("/dev/fuse").exists(), reason="needs FUSE")
def test_a_silent_mount_holds_up_no_test_and_is_not_writable(on_node):
    mounts = "grep -c '/backup rw' /proc/self/mountinfo"
    script = f"{SILENT}sealed '' plain sh $PWD/server $PWD/logs/a.log; sealed '' eval \"{mounts}\""
    assert on_node(script) == [
        "test\t0\tsh",
        "0",
    ]


def test_a_semicolon_in_the_command_of_a_unit_hides_no_option(on_node, tmp_path):
    command = "/usr/sbin/nginx -g daemon on; master_process on; -c /etc/own.conf"
    shown = f"ExecStart={{ path=/bin/sh ; argv[]={command} ; ignore_errors=no ; pid=0 }}"
    (tmp_path / "systemctl").write_text(f"#!/bin/sh\necho '{shown}'\n")
    (tmp_path / "systemctl").chmod(0o755)
    script = """PATH=$PWD:$PATH; sealed nginx.service given ' -c'; sh -c "$starts"'unit nginx' """
    lines = on_node(script)
    assert lines[0] == "/etc/own.conf"
    assert "needs\tmissing\t/etc/own.conf\t/etc/own.conf" in lines
