"""The log lines that fail a test. Each row is an alarm, a program and a text."""

from quorate.record.expected_lines import Alarm
from quorate.storage.catalogue import STORAGES

DAEMON = r"(?:corosync\S*|pacemaker\S*|libvirtd|virt\w+d|sbd)"
"""The programs of the cluster. Another service that fails is only news."""
ON_CONSOLES = (
    (Alarm.IO_ERROR, "kernel", r"I/O error|EXT4-fs error|XFS \(\S+\): .*[Cc]orruption"),
    (Alarm.IO_ERROR, "kernel", r"Remounting filesystem read-only|: Disk failure on "),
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
    (Alarm.KERNEL_BUG, "kernel", r"^WARNING: CPU:"),
    (Alarm.ACTIVE_TWICE, r"pacemaker\S*", r"error: .* active on \d+ nodes"),
    (Alarm.FOREIGN_START, DAEMON, r"Failed to autostart VM|Unable to restore from managed state"),
    (Alarm.FOREIGN_START, r"libvirt-guests\S*", r"^Resuming guest \S+:"),
    (Alarm.CRASHED_DAEMON, "pacemakerd", r"terminated with signal"),
    (Alarm.CRASHED_DAEMON, "pacemakerd", r"error: .*(exited with status|is unresponsive)"),
    (Alarm.CRASHED_DAEMON, "corosync", r"Engine exiting with status [^0]|(?i:\bassert)"),
    (Alarm.CRASHED_DAEMON, "systemd", rf"^{DAEMON}\.service: .*(Failed with result|code=dumped)"),
    (Alarm.CRASHED_DAEMON, "systemd", rf"^Failed to start {DAEMON}\.service"),
    (Alarm.CRASHED_DAEMON, "systemd-coredump", rf"\(({DAEMON}|qemu\S*)\) .*dumped core"),
    (Alarm.FAILED_FENCING, r"pacemaker\S*", r"error: Operation '(reboot|off|on)' .*targeting "),
    (Alarm.FAILED_AGENT, r"pacemaker\S*", r"error: Result of \S+ operation for "),
    (Alarm.FAILED_AGENT, r"\w+\(.*\)", r"^(ERROR|CRIT)\b"),
    (Alarm.CRIT, r"pacemaker\S*", r"^ *(crit|alert|emerg):"),
)
