"""Error lines of the stack, as data: alarms, and lines that are known to be harmless.

Each part of the stack states its own. `judge/invariants/periods.py` finds the periods in a record.
"""

from dataclasses import dataclass
from enum import Enum, StrEnum, auto

ERROR_WORDS = (
    r"(?i:\b(errors?|crit|critical|alert|emerg|emergency|fatal|failed|cannot|could not|unable"
    r"|timed out|assert\w*|corrupt\w*|mismatch)\b)"
)
"""Some programs log errors as a notice. These words identify them."""


class Alarm(StrEnum):
    """A kind of log line that fails a test, unless a fault or the test expects it by this name.

    A line that fits several kinds is of the first one.
    """

    SPLIT_BRAIN = auto()
    OUT_OF_SYNC = auto()
    IO_ERROR = auto()
    ACTIVE_TWICE = auto()
    FOREIGN_START = auto()
    """Something other than Pacemaker starts a guest."""
    UNSAVED_CIB = auto()
    """Pacemaker keeps its configuration only in memory from now on."""
    KERNEL_PANIC = auto()
    HUNG_TASK = auto()
    OUT_OF_MEMORY = auto()
    CRASHED_DAEMON = auto()
    KERNEL_BUG = auto()
    FAILED_FENCING = auto()
    FAILED_HANDLER = auto()
    FAILED_AGENT = auto()
    CRIT = auto()


ABOUT_DATA = (
    *(Alarm.SPLIT_BRAIN, Alarm.OUT_OF_SYNC, Alarm.IO_ERROR),
    *(Alarm.ACTIVE_TWICE, Alarm.FOREIGN_START, Alarm.UNSAVED_CIB),
)
"""Alarms about damaged or unsaved data, or about a second writer. No load explains them."""
NOT_ABOUT_DATA = tuple(sorted({*Alarm} - {*ABOUT_DATA}))
"""The alarms that a pattern covers if it names none."""


class Period(Enum):
    """When a line is expected."""

    IN_PLACE = auto()
    """From the first fault to the last lift."""
    IN_FAULT = auto()
    """From the first fault until some time after the last lift."""
    AT_BOOT = auto()
    AT_PACEMAKER_START = auto()
    """After Pacemaker has started on the node, also without a boot."""
    AT_GUEST_START = auto()
    AT_GUEST_STOP = auto()
    AFTER_CHANGE = auto()
    """After a change of power or membership."""
    BEFORE_RESET = auto()
    """Just before the node that logs it is reset or loses its power."""


@dataclass(frozen=True)
class Expected:
    """A pattern of error lines that are expected, and why."""

    pattern: str
    """Regular expression, searched in `who: text`. The trace of a kernel warning follows it in the
    same line."""
    why: str
    """The fact of the stack behind the lines."""
    within: tuple[Period, ...] = ()
    """The periods in which the lines are expected; none for at any time."""
    beside: str = ""
    """If given, a line that the same node must log at about that time, as a regular expression."""
