"""The errors that nodes logged on their way from Debian 12 to 13 are explained, and no others."""

import re

import pytest
from quorate.fixtures.operations.administrator import LINES_OF_AN_UPGRADE

MISMATCH = (
    ".gnu.linkonce.this_module section size must match the kernel's built struct module size "
    "at run time"
)
NO_COMMAND = "Service has no ExecStart=, ExecStop=, or SuccessAction=. Refusing."
NO_MOUNT = "Cannot create mount unit for API file system /run/lock. Refusing."
NO_BUILTIN = "/usr/lib/udev/rules.d/50-udev-default.rules:31 Unknown builtin command: net_driver"


@pytest.mark.parametrize(
    ("line", "is_explained"),
    [
        (f"systemd: systemd-soft-reboot.service: {NO_COMMAND}", True),
        (f"systemd: run-lock.mount: {NO_MOUNT}", True),
        (f"systemd-udevd: {NO_BUILTIN}", True),
        (f"kernel: module virtio: {MISMATCH}", True),
        (f"kernel: module virtio_pci_modern_dev: {MISMATCH}", True),
        (f"systemd: pacemaker.service: {NO_COMMAND}", False),
        (f"kernel: module drbd: {MISMATCH}", False),
        (f"kernel: module virtio_blk: {MISMATCH}", False),
    ],
)
def test_only_the_lines_of_a_sound_upgrade_are_explained(line, is_explained):
    assert any(re.search(pattern, line) for pattern in LINES_OF_AN_UPGRADE) is is_explained
