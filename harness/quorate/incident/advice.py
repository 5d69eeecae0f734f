"""One step of a fix: its words for people, and what it is about for programs."""

import re
from enum import Enum, auto
from typing import NamedTuple

from quorate.incident.line import Line
from quorate.incident.troubles import DISK, OF_DATA, ORDER_OF_SBD, Trouble


class Topic(Enum):
    """What a step asks for, where the diagnosis of a failed test has to know."""

    START_PACEMAKER = auto()
    CHECK_FENCE_DEVICE = auto()
    FIND_WHAT_ENDED_DAEMON = auto()
    FIND_WHAT_ENDED_VM = auto()


class Advice(NamedTuple):
    """A step of a fix."""

    text: str
    rule: str = ""
    """The rule of `check` whose fix this is."""
    topic: Topic | Trouble | None = None
    """A `Trouble` if the step is only the general advice to search for that trouble."""
    node: str = ""
    """The node of its topic."""
    program: str = ""
    """The daemon of its topic."""


def advice_of_rule(rule: str, remedy: str) -> Advice:
    """Return `remedy` as the fix of a rule of `check`, with the command that explains the rule."""
    return Advice(f"{remedy} See `quorate rules {rule}`.", rule)


def start_pacemaker(node: str) -> Advice:
    """Return the advice to start Pacemaker on `node`."""
    text = f"On {node}, type `systemctl start pacemaker`."
    return Advice(text, topic=Topic.START_PACEMAKER, node=node)


def check_fence_device(device: str) -> Advice:
    """Return the advice to check the parameters of the fence device `device`."""
    text = f"Check the address, user, password and plug of the fence device {device}."
    return Advice(text, topic=Topic.CHECK_FENCE_DEVICE)


def advice_for_complaint(trouble: Trouble, line: Line) -> Advice:
    """Return what to do about the `trouble` of which a log line complains."""
    if specific := _specific_advice(trouble, line):
        return Advice(specific)
    return Advice(trouble.value.format(node=line.node), topic=trouble, node=line.node)


def _specific_advice(trouble: Trouble, line: Line) -> str:
    """Return the advice for a line that says more than its kind of trouble, or ""."""
    if line.program == "dlm_controld":
        return f"DLM blocks the cluster file system. Check quorum and dlm_stonith on {line.node}."
    if trouble is Trouble.WATCHDOG and ORDER_OF_SBD.search(line.text.lower()):
        return "That node has fenced this one. Its log has the reason."
    if trouble is Trouble.WATCHDOG and re.search(r"(?i)cluster|pcmk|quorum", line.text):
        return f"SBD has lost Corosync, Pacemaker or the quorum on {line.node}. Find out why."
    if trouble is Trouble.NETWORK and OF_DATA.match(line.text):
        return f"Check the replication link of {line.node}: its cards, their offloading, its cable."
    if trouble is Trouble.STORAGE and "out-of-data-space" in line.text:
        return f"Extend that thin pool of {line.node}, or remove its snapshots."
    if trouble is Trouble.STORAGE and "no space left" in line.text.lower():
        fix = f"Free space or inodes in that file system of {line.node}."
        if "/pacemaker/cib/" in line.text:
            fix += " Then restart Pacemaker there, or it does not save the CIB any more."
        return fix
    if trouble in (Trouble.STORAGE, Trouble.FILES) and (disk := DISK.search(line.text)):
        return f"Check the disk {disk[0]} of {line.node}, and the path to it."
    return ""
