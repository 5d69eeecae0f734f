"""Lines about damaged data are alarms. What a server logs in each boot is none."""

import pytest
from quorate.judge.invariants.log_errors import new_lines, nothing_unexpected
from quorate.record.boots import lives_of
from quorate.record.events import ExpectedError, FirstBoot

from suites.checks.selftest.doctored import at, edited, honest, logging, named, with_events

DAMAGE = """\
block drbd1: Concurrent writes detected: local=2048s +4096, remote=2048s +4096
drbd web/0 drbd1: Out of sync: start=4096, size=8 (sectors)
drbd web: BAD! BarrierAck #7 received, expected #6!
block drbd1: I shall become SyncTarget, but I am primary!
block drbd1: meta data update failed!
critical medium error, dev sdb, sector 4096 op 0x0:(READ) flags 0x0
md/raid1:md0: sdb: unrecoverable I/O read error for block 4096
device-mapper: thin: 253:4: switching pool to out-of-data-space (error IO) mode
Aborting journal on device drbd1-8.
XFS (drbd1): Metadata CRC error detected at xfs_agi_read_verify+0x5e/0x110 [xfs]
XFS (drbd1): Filesystem has been shut down due to log error (0x2).
BTRFS warning (device drbd1): csum failed root 5 ino 257 off 0
gfs2: fsid=lab:images.0: about to withdraw this file system
OCFS2: ERROR (device drbd1): ocfs2_validate_inode_block: Invalid dinode #9"""
HARMLESS = """\
critical target error, dev sda, sector 2048 op 0x3:(DISCARD) flags 0x800
Buffer I/O error on dev sr0, logical block 0, async page read
gfs2: fsid=lab:images.0: jid=1: Replaying journal...
XFS (drbd1): Starting recovery (logdev: internal)"""


def alarms(record):
    return [finding.rule for finding in nothing_unexpected(record)]


@pytest.mark.parametrize("text", DAMAGE.splitlines())
def test_damaged_data_is_an_alarm_that_no_load_explains(text):
    [rule] = alarms(logging(honest(), "bravo", 30, "kernel", text, priority=4))
    assert rule == ("I9.line.data.split_brain" if "I am primary" in text else "I9.line.data")


def test_a_recovery_an_empty_drive_and_a_refused_discard_are_none():
    assert alarms(logging(honest(), "bravo", 30, "kernel", *HARMLESS.splitlines())) == []


def test_what_follows_an_io_error_is_no_second_alarm():
    texts = "I/O error, dev sdb, sector 8", "Aborting journal on device sdb-8."
    [alarm] = nothing_unexpected(logging(honest(), "bravo", 30, "kernel", *texts))
    assert alarm.facts["text"] == texts[0]


@pytest.mark.parametrize(
    ("device", "request_", "is_known"),
    [
        ("sr0", "READ", True),
        ("sdc", "READ", True),
        ("sdc", "WRITE", False),
        ("drbd1", "READ", False),
    ],
)
def test_a_drive_that_cannot_be_read_in_any_boot_is_known(device, request_, is_known):
    text = f"I/O error, dev {device}, sector 0 op 0x0:({request_}) flags 0x80700"
    before = with_events(FirstBoot(at_s=at(-1), node="alpha", errors=(text,)))
    record = logging(before, "alpha", lives_of(before, "alpha")[1][0] - at(0) + 10, "kernel", text)
    assert (not alarms(record), [*new_lines(record)]) == (is_known, [])


@pytest.mark.parametrize(("node", "found"), [("alpha", []), ("bravo", ["I9.line"])])
def test_sbd_may_announce_only_a_reset_that_follows(node, found):
    record = edited(named("shared-disk-lost"), ExpectedError, None, alarms=("crit",))
    text = "emerg: do_exit: Rebooting system: reboot"
    assert alarms(logging(record, node, 7, "sbd", text, priority=0)) == found
