"""`quorate console` shows a guest from outside."""

import subprocess
import sys

import pytest
from quorate import wait_until

pytestmark = [pytest.mark.one_guest, pytest.mark.operations, pytest.mark.needs("small guests")]


def test_console_shows_a_guest_that_cannot_mount_its_root(migration, cluster, guest, tmp_path):
    """Given `quorate console` attached to a guest,
    when the guest boots with a damaged root file system,
    then the console names the node, shows why the boot fails, and gives a shell in the initramfs.
    """
    screen, options = tmp_path / "screen", migration.lab_options
    command = [sys.executable, "-m", "quorate.cli", "console", *options, guest.name]

    def shows(text):
        promise, within = f"the console shows {text!r}", cluster.timings.patience
        wait_until(promise, lambda: text.encode() in screen.read_bytes(), within=within)

    with (
        screen.open("wb") as out,
        subprocess.Popen(command, bufsize=0, stdin=subprocess.PIPE, stdout=out, stderr=out) as user,
    ):
        shows(f"{guest} runs on {migration.node}")
        migration.break_root()
        shows("cannot mount the root file system")
        user.stdin.write(b"\necho volumes: /dev/mapper/guest*\n")
        shows("volumes: /dev/mapper/guest-root")
        user.stdin.write(b"\x1d")
    assert user.returncode == 0
