"""The kinds of trouble that a node can have, by the words that its programs use for them.

The words rank a complaint and choose its advice. `novel.py` shows lines without any of them.
"""

import re
from enum import Enum
from functools import lru_cache

from quorate.incident.line import ERROR, INFO, STACK, WARNING, Line
from quorate.record.messages import VIRTUALIZATION


class Trouble(Enum):
    """The deepest in the system first. The value is the advice."""

    HARDWARE = "Check the hardware of {node}, and the event log of its BMC."
    KERNEL = "Read the kernel's whole report on {node}. In a VM, check the load of its host."
    MEMORY = "Find out what used up the memory of {node}."
    STORAGE = "Check the disks of {node}, and the paths to its storage."
    FILES = "Check that file system of {node}, and the device below it."
    BLOCKED = "Find out what that waited for on {node}: a disk, a file server or a lock."
    INTERFACE = "Check that interface of {node}, its cable and its switch port."
    TABLE = "Find out what fills that table on {node}, or raise nf_conntrack_max or gc_thresh3."
    MTU = "Give Corosync's links the same MTU on all nodes and switches, or lower `netmtu`."
    NETWORK = "Check the switches, firewalls and keys of Corosync's links, and their load."
    LOAD = "Find out what loaded {node} at that time (sar, atop), and limit it."
    WATCHDOG = "Check the disks of SBD on {node}, and its timeouts."
    DAEMON = "Find out what held up that daemon on {node}; look for a core dump."


WORDS = {
    Trouble.HARDWARE: r"hardware error|machine check|nmi received|uncorrect|critical temperature",
    Trouble.KERNEL: r"lockup|\bbug:|kernel bug|\boops|rcu.*stall|^general protection|double fault",
    Trouble.MEMORY: r"out of memory|oom.kill|allocation (?:fail|stall)|cannot allocate memory",
    Trouble.FILES: (  # before the storage: an I/O error on DRBD's own device is one above it
        r"fs error|shutting down filesystem|withdraw\b|i/o error.* dev(?:ice)? drbd"
        r"|^(?:ext\d-fs|xfs|gfs2|ocfs2|btrfs|jbd2).*(?:i/o error|corruption|read-?only|shut down)"
    ),
    Trouble.STORAGE: (
        r"i/o error|medium error|target error|rejecting i/o|offlin\w+ device|device offlined"
        r"|failing path|active paths: 0|conn error|ping timeout of|rport.*time|timing out command"
        r"|^(?:scsi|nvme|ata\d|sd |mega|mpt|hpsa|qla|lpfc).*(?:time|abort|reset|fault|down|fail)"
        r"|^(?!.*\b(?:memory|kernel)\b).*(?:corruption|(?<!opened )read-only)|no space left"
        r"|out.of.data.space|disk failure|reservation conflict|add\. sense|sense key"
    ),
    Trouble.BLOCKED: r"blocked for more than|not responding|wait for (?:fencing|quorum)$",
    Trouble.INTERFACE: (
        r"link (?:is |status (?:definitely )?)?down|lost carrier|without any active interface"
        r"|netdev watchdog|unit hang|tx (?:timeout|hang)|lease (?:lost|expired)|interface is down"
    ),
    Trouble.TABLE: r"table (?:full|overflow)",
    Trouble.MTU: r"mtu misconf|mtu.*(?:too|fail|exceed)|message too long",
    Trouble.NETWORK: (
        r"retransmit list|failed to receive$|unable to form a cluster|digest|unable to decrypt"
        r"|packet rejected|invalid packet|sendmsg.*failed"
    ),
    Trouble.LOAD: r"(?:high|extreme) .*load|not scheduled|pause detected|too many open files",
    Trouble.DAEMON: r"unresponsive|connection to .*(?:failed|lost)|lost connection to|assert",
}
ALARMING = (
    b" error: | error : |ERROR|crit: |emerg: |WARN: |FAILED|lockup|LOCKUP|BUG|Oops| stall|fs error"
    b"|Hardware Error|blocked for more|general protection|double fault|NMI received|achine "
    b"|ncorrect|ritical temperature|not responding|inquisitor_|unable to form|Local IO"
    b"|MTU misconf|local disk|Failed to start|ependency failed|wait for fencing|Held open"
).split(b"|")
"""By these a large log is searched for the lines of `is_error`."""
PATTERNS = {trouble: re.compile(words) for trouble, words in WORDS.items()}
BELOW = (
    *("kernel", "watchdog", "multipathd", "iscsid", "dlm_controld", "lvmlockd", "mcelog"),
    *("NetworkManager", "systemd-networkd", "systemd-oomd"),
)
"""The programs on which a node depends, beside the stack. sshd or smartd are none."""
NOISE = re.compile(
    r"^audit|apparmor=|\bin=\S* out=|dev(?:ice)? (?:fd|sr|loop)\d|^usb |^acpi|(?:wr|rd)msr|floppy"
    r"|\b(?:vnet|tap|veth|virbr|fwbr|fwln|docker)\w*\d|\bcorrected|hung_task_timeout|^\? |\+0x"
    r"|mounted filesystem|re-mounted|dnsmasq|^end of file while reading data|guest agent|taint"
    r"|^error in connection setup|get executable for pid|empty value in mapping|#feature-set"
    r"|^no \w+ match for /cib|^moved \S+ to position|could not connect to attrd|i_dc_timeout"
    r"|has no active links|support for .* deprecated|blind faith|^calculated transition"
    r"|ethtool ioctl|/sys/class/net|^domain not found|totem.*failed to receive the leave"
    r"|^\[wd |sched_rr|lock memory|flush failed with status -95"
    r"|^\[quorum\] sync|\] a new membership|token has not been|best link|service synchronization"
)
"""What healthy nodes log, too."""
OF_DATA = re.compile(r"(?i)^(?:block |d-con )?drbd|^(?:ext4-fs|xfs|gfs2|ocfs2|btrfs).*(?:err|shut)")
"""The kernel's lines about DRBD and file systems."""
NOT_STARTED = re.compile(
    r"(?i)(?:Failed to start|Dependency failed for) .*(?:corosync|pacemaker|drbd|sbd|based fencing)"
)
ORDER_OF_SBD = re.compile(r"received command (?:reset|off|crashdump) from")
DENIAL = re.compile(
    r'(?:apparmor="DENIED"|avc: +denied)(?!.*permissive=1)'
    rf'.* comm="(?:{"|".join((*STACK, *VIRTUALIZATION))}|kvm|rpc-|drbd)'
)
DISK = re.compile(r"\b(?:[sv]d[a-z]{1,2}|nvme\d+(?:n\d+)?|dm-\d+|md\d+|mpath[a-z]+)\b")
WITHOUT_LEVELS = ("corosync", "fence_", "drbd")
"""Syslog has lost the levels of their lines."""


def trouble_of(line: Line) -> Trouble | None:
    """Return what a line of the stack, or of what is below it, complains of."""
    if not line.program.startswith((*STACK, *BELOW)):
        return None
    return _trouble(line.program, line.level, line.text)


@lru_cache(maxsize=2**12)
def _trouble(program: str, level: int, text: str) -> Trouble | None:
    """Return the kind of trouble of which `program` complains in `text`, or None. Cached."""
    text = text.lower()
    is_output = program.startswith(STACK) and text.endswith("]")  # of an agent
    if is_output or NOISE.search(text) or (level >= INFO and program.startswith("pacemaker")):
        return None
    if program == "sbd" and (level <= WARNING or ORDER_OF_SBD.search(text)):
        return Trouble.WATCHDOG
    return next((trouble for trouble, words in PATTERNS.items() if words.search(text)), None)


def is_noise(line: Line) -> bool:
    """Return whether healthy nodes log such a line, too."""
    return _is_noise(line.text)


@lru_cache(maxsize=2**14)
def _is_noise(text: str) -> bool:
    """Return whether healthy nodes log `text` too. The result is cached."""
    return bool(NOISE.search(text.lower()))


def is_denial(line: Line) -> bool:
    """Return whether AppArmor or SELinux has refused something to the stack, libvirt or QEMU."""
    return line.program in ("kernel", "audit") and bool(DENIAL.search(line.text))


def is_error(line: Line) -> bool:
    """Return whether `line` is an error of the stack, an agent, libvirt or the kernel."""
    program, text = line.program, line.text
    if is_denial(line):
        return True
    if program == "kernel":
        is_grave = trouble_of(line) in (Trouble.HARDWARE, Trouble.KERNEL, Trouble.BLOCKED)
        return is_grave or bool(line.is_complaint and OF_DATA.search(text) and not is_noise(line))
    if line.is_of_vm or (program.startswith(WITHOUT_LEVELS) and not line.agent_of):
        is_grave = line.level <= ERROR or (line.level < INFO and line.is_complaint)
        is_grave = is_grave or trouble_of(line) in (Trouble.MTU, Trouble.NETWORK)
    elif program == "systemd":
        is_grave = bool(NOT_STARTED.match(text))
    elif program == "dlm_controld":
        is_grave = trouble_of(line) is Trouble.BLOCKED
    elif program.startswith(STACK) or line.agent_of:
        is_grave = line.level <= ERROR or "ERROR:" in text or "ocf-exit-reason" in text
        is_grave = is_grave or trouble_of(line) is Trouble.WATCHDOG
    else:
        return False
    return is_grave and not is_noise(line)
