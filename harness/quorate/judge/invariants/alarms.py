"""The log lines that fail a test. Each row is an alarm, a program and a text."""

from quorate.record.expected_lines import Alarm
from quorate.storage.catalogue import STORAGES

DAEMON = r"(?:corosync\S*|pacemaker\S*|libvirtd|virt\w+d|sbd)"
"""The programs of the cluster. Another service that fails is only news."""
FAILED_REQUEST = r"I/O error(?!.*\bdev(?:ice)? (?:sr|fd)\d)"
"""An empty CD or floppy drive fails each read, and holds none of the cluster's data."""
AFTER_FAILED_REQUEST = (
    r"Aborting journal on device|JBD2: (Error|Detected IO errors)|potential data loss"
    r"|writeback error on inode|XFS \(\S+\): .*[Ss]hut(ting)? down|rejecting I/O to \w+ device"
    r"|(?i:gfs2): fsid=.*(withdraw|fatal|Error -?\d+ writing)|super_written gets error"
)
"""What the layers above a disk report when it fails."""
DAMAGE = (
    rf"{FAILED_REQUEST}|attempt to access beyond end of device",
    # The other results of a request that lose data (blk_errors in Linux's block/blk-core.c).
    r"(critical .+|timeout|protection|offline) error, dev (?!sr|fd|.*(DISCARD|WRITE_[ZS]))",
    r": Disk failure on |unrecoverable I/O read error|read error not correctable",
    r"device-mapper: .*switching pool to (out-of-data|read-only|fail)",
    r"EXT[234]-fs error|Remounting filesystem read-only|JBD2: .*(Invalid checksum|corrupt)",
    r"XFS \(\S+\): .*([Cc]orruption|CRC error|Internal error|xfs_repair)",
    r"BTRFS:? (error|critical)|BTRFS .*(csum failed|checksum (error|verify)|forced readonly)",
    r"OCFS2: (ERROR|abort|File system is now read-only)|On-disk corruption discovered",
    r"Pool .* uncorrectable I/O failure",
)
"""Of the block layer, RAID, LVM and the usual file systems."""
ON_CONSOLES = (
    *((Alarm.IO_ERROR, "kernel", text) for text in DAMAGE),
    (Alarm.KERNEL_PANIC, "kernel", r"^Kernel panic"),
    (Alarm.HUNG_TASK, "kernel", r"blocked for more than \d+ seconds"),
    (Alarm.OUT_OF_MEMORY, "kernel", r"ut of memory: Killed process"),
    (Alarm.CRASHED_DAEMON, "kernel", r"segfault at|^traps: "),
    (Alarm.KERNEL_BUG, "kernel", r"^(watchdog: )?BUG:|kernel BUG at|^Oops\b|general protection f"),
    (Alarm.KERNEL_BUG, "kernel", r"soft lockup|hard LOCKUP|detected stall"),
)
"""These need no other line to be understood, so they also count on a serial console."""
ALARMS = (
    *ON_CONSOLES,
    *(line for storage in STORAGES.values() for line in storage.alarms),
    (Alarm.IO_ERROR, "kernel", AFTER_FAILED_REQUEST),
    (Alarm.KERNEL_BUG, "kernel", r"^WARNING: CPU:"),
    (Alarm.ACTIVE_TWICE, r"pacemaker\S*", r"error: .* active on \d+ nodes"),
    (Alarm.FOREIGN_START, DAEMON, r"Failed to autostart VM|Unable to restore from managed state"),
    (Alarm.FOREIGN_START, r"libvirt-guests\S*", r"^Resuming guest \S+:"),
    (Alarm.UNSAVED_CIB, r"pacemaker\S*", r"Disabling (CIB )?disk writes (after|and continuing)"),
    (Alarm.CRASHED_DAEMON, "pacemakerd", r"terminated with signal"),
    (Alarm.CRASHED_DAEMON, "pacemakerd", r"error: .*(exited with status|is unresponsive)"),
    (Alarm.CRASHED_DAEMON, "corosync", r"Engine exiting with status [^0]|(?i:\bassert)"),
    (Alarm.CRASHED_DAEMON, "systemd", rf"^{DAEMON}\.service: .*(Failed with result|code=dumped)"),
    (Alarm.CRASHED_DAEMON, "systemd", rf"^Failed to start {DAEMON}\.service"),
    (Alarm.CRASHED_DAEMON, "systemd-coredump", rf"\(({DAEMON}|qemu\S*)\) .*dumped core"),
    (
        Alarm.FAILED_FENCING,
        r"pacemaker\S*",
        r"error: Operation '?(reboot|off|on)'? .*(targeting|of) ",
    ),
    (Alarm.FAILED_AGENT, r"pacemaker\S*", r"error: Result of \S+ operation for "),
    (Alarm.FAILED_AGENT, r"\w+\(.*\)", r"^(ERROR|CRIT)\b"),
    (Alarm.CRIT, r"pacemaker\S*", r"^ *(crit|alert|emerg):"),
    (Alarm.CRIT, "sbd", r"Rebooting system"),
)
