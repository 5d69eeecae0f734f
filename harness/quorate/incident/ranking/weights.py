"""What a line counts in a ranking, by who has logged it and in which words."""

import re
from collections.abc import Callable, Iterable

from quorate.incident.line import ERROR, INFO, STACK, WARNING, Line
from quorate.incident.messages import Fact, Kind, facts_of
from quorate.incident.node.complaints import BOOT_S
from quorate.incident.replicas import is_bad
from quorate.incident.troubles import BELOW, DISK, OF_DATA, is_error, is_noise, trouble_of
from quorate.incident.words import REASON, as_agent_output

PASSING = (Kind.PAUSED, Kind.LINK_DOWN, Kind.KILLED, Kind.VM_DIED, Kind.VM_PAUSED)
TELLING = (
    *(*PASSING, Kind.DIED, Kind.CRASHED, Kind.HALTED, Kind.STOPPED, Kind.LIBVIRT_STOPPED),
    *(Kind.FAILED, Kind.BARRED, Kind.DISABLED, Kind.NO_DEVICE, Kind.SPLIT_BRAIN, Kind.READ_ONLY),
)
"""Known messages that may be a cause. The others only tell how the cluster reacted."""
REACTION = re.compile(r"is unrunnable|is unclean$|^Transition \d+ aborted|last-failure|^DRBD_CONF=")
VISITS = ("sshd", "sudo", "login", "systemd-logind", "CRON", "cron", "anacron", "audit")
"""Logins and jobs. Their complaints are about their users."""
OF_STORAGE = ("lvm", "dmeventd", "mdadm", "zed")
OF_DEVICE = re.compile(
    rf"\S+ [\da-f]+:[\da-f:.]+[: ]|.*(?:{DISK.pattern}|\b(?:ata|bond|en[ops])\d)"
)
"""A driver with the address of its device, or the name of a disk or a network card."""
LOUD = re.compile(r"(?i)\b(?:error|fail(?:ed|ure)?|warning|crit(?:ical)?|fatal|fault|panic)\b")
GRAVE = re.compile(r"\b(?:ERROR|CRIT|FATAL|PANIC|EMERG)")


def is_weighty(line: Line) -> bool:
    """Return whether `line` has enough weight as a possible cause to be more than routine."""
    return weight(line) >= 0.3


def weight(line: Line) -> float:
    """Return how likely `line` shows a cause, from 0 to 2, by its program, level and words.

    The stack logs much in reaction to any trouble, so its lines weigh less.
    """
    if facts := [*facts_of(line)]:
        return 0.25 if any(map(_may_be_cause, facts)) else 0
    if REACTION.search(line.text):
        return 0
    is_of_stack = line.program.startswith(STACK) and not line.text.endswith("]")
    is_report = line.program == "kernel" and line.level <= ERROR and "+0x" in line.text
    is_usual = is_noise(line) and not (is_error(line) or is_report)
    if is_usual or (is_of_stack and line.level >= INFO) or line.program.startswith(VISITS):
        if complains(line):
            return 0.02
        return 0 if is_usual else 0.005
    is_below = line.program.startswith((*BELOW, *OF_STORAGE))
    depth = 2 if is_below and OF_DEVICE.match(line.text) and not OF_DATA.match(line.text) else 1
    if is_notable(line):
        return 1 if is_of_stack else 2
    if complains(line):
        return depth if is_below or _is_of_cluster(line) else _weight_of_strangers_complaint(line)
    if is_of_stack or (line.level >= INFO and line.agent_of) or OF_DATA.match(line.text):
        return 0.03
    if line.program == "kernel":
        return 0.15 * depth**2
    return 0.07 * depth**2 if is_below or _is_of_cluster(line) else 0.02


def _may_be_cause(fact: Fact) -> bool:
    """Return whether `fact` is of a kind that can be a cause, or a bad change of a replica."""
    return fact.kind in TELLING or (fact.kind is Kind.REPLICA and is_bad(fact))


def _weight_of_strangers_complaint(line: Line) -> float:
    """Return what the complaint of another program counts: more with a reason, or as an error."""
    signs = [REASON.search(line.text), line.level <= ERROR or GRAVE.search(line.text)]
    return 0.3 * 1.5 ** len([sign for sign in signs if sign])


def complains(line: Line) -> bool:
    """Return whether a line has the level or the words of a warning, or of worse."""
    is_loud = line.level <= WARNING or LOUD.search(line.text)
    return bool(is_loud or line.is_complaint or is_notable(line))


def _is_of_cluster(line: Line) -> bool:
    """Return whether `line` is of the stack, of an agent, or of libvirt or QEMU."""
    return bool(line.program.startswith(STACK) or line.agent_of or line.is_of_vm)


def is_notable(line: Line) -> bool:
    """Return whether a line is an error or a warning of the stack, or of what is below it."""
    is_warning = _is_of_cluster(line) and (
        line.level <= WARNING or as_agent_output(line) is not line
    )
    is_alarm = line.text.endswith("!") and OF_DATA.match(line.text)
    is_passing = any(fact.kind in PASSING for fact in facts_of(line))
    return bool(is_warning or is_alarm or is_passing or is_error(line) or trouble_of(line))


def boot_chatter_test(lines: Iterable[Line]) -> Callable[[Line], bool]:
    """Return a function that says whether a line is a harmless message of a boot in `lines`."""
    boots = (line for line in lines if any(fact.kind is Kind.BOOTED for fact in facts_of(line)))
    seconds = {
        (boot.node, int(boot.at_s) + after) for boot in boots for after in range(int(BOOT_S))
    }

    def is_boot_chatter(line: Line) -> bool:
        """Return whether `line` is a harmless message of a node that is booting."""
        if (line.node, int(line.at_s)) not in seconds:
            return False
        is_loud_below = line.program.startswith(BELOW) and LOUD.search(line.text)
        return not (_is_of_cluster(line) or line.level <= ERROR or is_loud_below)

    return is_boot_chatter
