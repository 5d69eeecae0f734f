"""What Pacemaker 2.0 to 3.0, Corosync and the system record, as facts that are the same for all.

A row is a kind of record, never a kind of broken cluster. Its groups are fields of `Fact`.
"""

import re
from enum import Enum, auto
from functools import lru_cache
from typing import NamedTuple

from quorate.incident.line import STACK, Line


class Kind(Enum):
    """What a fact says about its node."""

    BEGUN = auto()
    SUCCEEDED = auto()
    FAILED = auto()
    FAILED_EARLIER = auto()
    """The scheduler repeats a failure until it is cleaned up."""
    BARRED = auto()
    PLANNED = auto()
    TRANSITION = auto()
    COMPLETE = auto()
    IDLE = auto()
    ATTRIBUTE = auto()
    ACTIVE_TWICE = auto()
    UNCLEAN = auto()
    FENCE_ASKED = auto()
    FENCE_DELAYED = auto()
    FENCED = auto()
    NOT_FENCED = auto()
    DEVICE_FAILED = auto()
    AGENT_ERROR = auto()
    NO_DEVICE = auto()
    SURVIVED = auto()
    DROPPED = auto()
    """Corosync has lost a node, of which it knows only the id."""
    MERGED = auto()
    LOST = auto()
    JOINED = auto()
    SHUTDOWN = auto()
    NO_QUORUM = auto()
    QUORUM = auto()
    LINK_DOWN = auto()
    TOKEN_LOST = auto()
    PAUSED = auto()
    DIED = auto()
    BOOTED = auto()
    CRASHED = auto()
    KILLED = auto()
    STALLED = auto()
    INTERFACE_DOWN = auto()
    SPLIT_BRAIN = auto()
    FAULT = auto()
    """A test has injected a fault for which the node may be fenced."""
    OFF = auto()
    """A test has seen it lose power."""


class Fact(NamedTuple):
    """A line that is understood."""

    kind: Kind
    line: Line
    node: str
    """The node that it is about. Another one may have logged it."""
    resource: str = ""
    """A resource, a fence device, an attribute or a program."""
    action: str = ""
    detail: str = ""
    target: str = ""
    """The node to which a resource moves."""

    @property
    def at_s(self) -> float:
        """When it was logged."""
        return self.line.at_s


FIELDS = {
    "{node}": r"(?P<node>[\w.-]+)",
    "{resource}": r"(?P<resource>[\w.@-]+?)(?::\d+)?",
    "{action}": r"(?P<action>start|stop|monitor|probe|promote|demote|migrate_to|migrate_from)",
    "{fence}": r"'?(?P<action>reboot|off)'?",
    "{detail}": r"(?P<detail>.+)",
    "{role}": r"(?:(?:Promoted|Unpromoted|Master|Slave|Started|Stopped) (?:-> )?)*",
}
RESULT = r"Result of {action} operation for {resource} on {node}: "
OF_STACK = {
    Kind.BEGUN: (
        r"Initiating {action} operation {resource}_(?P=action)_\d+ (?:locally )?on {node}",
        r"Requesting local execution of {action} operation for {resource} on {node}",
        r"executing - rsc:{resource} action:{action}",
    ),
    Kind.SUCCEEDED: (RESULT + r"(?:\d+ \()?(?i:ok|promoted|master)(?! \(failed)\b",),
    Kind.FAILED: (
        r"(?!Result of probe.*(?i:not running|not installed|invalid param)|.*: Cancelled)"
        + RESULT
        + "{detail}",
        (
            r"Transition \d+ action \d+ \((?!\S+_monitor_0 ){resource}_{action}_\d+ on {node}\): "
            r"expected '.*' but got '{detail}'"
        ),
        r"Action \d+ \((?!\S+_monitor_0\)){resource}_{action}_\d+\) on {node} failed",
        r"{resource}_{action}_\d+(?::\d+ -|\[\d+\]) (?P<detail>timed out after \w+)",
        r"{resource} (?P<action>start|stop|promote|demote) \(call .*\) exited with status [1-9]",
    ),
    Kind.FAILED_EARLIER: (
        r"Unexpected result \({detail}\) was recorded for {action} of {resource} on {node}",
        r"Processing failed (?:op )?{action} (?:of|for) {resource} on {node}: {detail}",
        r"Setting fail-count-{resource}#{action}_\d+\[{node}\].* -> [1-9I]",
    ),
    Kind.BARRED: (
        r"{resource} cannot run on {node} due to reaching migration threshold",
        r"Forcing {resource} away from {node} after",
        r"Preventing {resource} from re-?starting (?:on {node}|(?P<detail>anywhere))",
    ),
    Kind.PLANNED: (
        (
            r"(?:Actions: |\* )(?P<action>Start|Stop|Move|Migrate|Recover|Restart|Promote|Demote) +"
            r"{resource}\s+\( *{role}{node}(?: -> {role}(?P<target>[\w.-]+))?(?: \w+)? *\)"
            r" *{detail}?"
        ),
    ),
    Kind.TRANSITION: (r"Calculated transition \d+(?:.*/(?P<detail>pe-\w+-\d+))?",),
    Kind.COMPLETE: (r"Transition \d+ \(Complete=",),
    Kind.IDLE: (r"State transition \w+ -> S_IDLE",),
    Kind.SHUTDOWN: (
        r"(?:Scheduling shutdown of node|Creating shutdown request for) {node}",
        r"Setting shutdown\[{node}\].* -> [1-9]",
        r"Shutting down cluster resource manager",
    ),
    Kind.ATTRIBUTE: (r"Setting (?!last-failure){resource}\[{node}\][^:]*: .* -> (?P<detail>\S+)",),
    Kind.ACTIVE_TWICE: (r"(?:\S+ r|R)esource {resource} (?:is|might be) active on \d+ nodes",),
    Kind.UNCLEAN: (
        r"(?:\w+ n|N)ode {node} (?:will be fenced|is unclean)(?: \(.*\))?(?::| because) {detail}",
        r"(?:Actions: |\* )Fence \(\w+\) {node} '{detail}'",
    ),
    Kind.FENCE_ASKED: (
        r"Client (?P<detail>[\w-]+)\S* wants to fence \({fence}\) '?{node}",
        r"Requesting fencing \({fence}\) (?:of|targeting) node {node}",
    ),
    Kind.FENCE_DELAYED: (
        r"Delaying {fence} action targeting {node} (?:using|on) {resource} for (?P<detail>\w+)",
        r"Waiting (?P<detail>\w+) for {node} to self-fence",
    ),
    Kind.FENCED: (
        r"Operation {fence} (?:of|targeting) {node} (?:by|on) .* for (?P<detail>[\w-]+).*: OK",
        r"Peer {node} was terminated \({fence}\) by .* (?:behalf of|for) (?P<detail>[\w-]+)",
    ),
    Kind.NOT_FENCED: (
        r"Operation {fence} (?:of|targeting) {node} (?:by|on) .*?@.*?: (?!Result arrived){detail}",
        r"Peer {node} was not terminated \({fence}\) .*?: {detail}",
    ),
    Kind.DEVICE_FAILED: (
        (
            r"Operation {fence} .*(?:targeting|for host) '?{node}'? (?:using|with device) "
            r"'?{resource}'? (?!returned[^:]*: 0|returned 0)(?P<detail>(?:returned|could not).*)"
        ),
    ),
    Kind.AGENT_ERROR: (r"(?P<resource>fence_\w+)\[\d+\] [a-z :]+\[ .*?ERROR: *{detail} \]",),
    Kind.SURVIVED: (r"We were allegedly just fenced",),
    Kind.DROPPED: (r"\[TOTEM *\] Failed to receive the leave message. failed: (?P<detail>\d+)",),
    Kind.MERGED: (r"\[TOTEM *\] A new membership .* joined: ",),
    Kind.NO_DEVICE: (r"Resource start-up disabled since no",),
    Kind.LOST: (r"Node {node} state is now lost", r"Stonith/shutdown of node {node} was not exp"),
    Kind.JOINED: (r"Node {node} state is now member",),
    Kind.NO_QUORUM: (
        r"Quorum lost|\[QUORUM\] This node is within the non-primary",
        r"(?P<detail>Fencing and resource management disabled due to lack of quorum)",
    ),
    Kind.QUORUM: (r"Quorum acquired|\[QUORUM\] This node is within the primary",),
    Kind.LINK_DOWN: (r"\[KNET *\] link: host: \d+ link: (?P<detail>\d+) is down",),
    Kind.TOKEN_LOST: (r"\[TOTEM *\] A processor failed",),
    Kind.PAUSED: (r"\[MAIN *\] Corosync main process was not scheduled .*?for (?P<detail>\d+)",),
    Kind.DIED: (
        (
            r"(?:Subdaemon )?(?P<resource>pacemaker-\w+)\[\d+\] "
            r"(?:terminated with signal|exited with status [1-9]|is unresponsive.*killed)"
        ),
    ),
    Kind.CRASHED: (r".{0,40}Rebooting system",),
}
OF_SYSTEM = {
    Kind.BOOTED: (r"Linux version \d|Reached target .*System Initialization",),
    Kind.DIED: (r"(?P<resource>corosync|pacemaker|sbd)\.service: [Mm]ain process exited",),
    Kind.CRASHED: (
        r"Kernel panic|(?i:sysrq ?: (?:trigger a crash|resetting))|softdog: Initiating",
    ),
    Kind.KILLED: (
        r"(?:.*ut of memory.*: )?Killed process \d+ \({resource}\)",
        r"{resource}\[\d+\]: segfault",
    ),
    Kind.STALLED: (
        r".*(?:blocked for more than|soft lockup|I/O error|server \S+ not responding)",
        r".* wait for (?:fencing|quorum)$",
    ),
    Kind.INTERFACE_DOWN: (r".*(?:Link is Down|link status definitely down|: Lost carrier)",),
    Kind.SPLIT_BRAIN: (r"(?:block )?(?P<detail>drbd[^:]*): Split-Brain detected",),
}
SIGNS = (
    *(b"is now lost", b"be fenced", b"is unclean", b"terminated (", b"ration 'reboot'"),
    *(b"ration 'off'", b"Result of ", b"but got '", b"Unexpected result", b"Processing failed"),
    *(b"Setting fail-count", b"Actions: ", b" * Stop ", b" * Move ", b" * Recover ", b"uorum lost"),
    *(b"lack of quorum", b"Split-Brain", b"processor failed", b"Rebooting system", b"Respawning"),
    *(b"warning: fence_", b"ration reboot", b"ration off", b"allegedly", b"leave message"),
    *(b"start-up disabled", b"timed out after", b"corosync.service: M", b"pacemaker.service: M"),
)
"""Each incident has a line with one of these. To find them is far quicker than to parse a log."""
BOOTS = (b"Linux version", b"System Initialization")


def _compiled(table: dict[Kind, tuple[str, ...]]) -> list[tuple[Kind, re.Pattern[str]]]:
    return [
        (kind, re.compile(re.sub(r"\{[a-z]+\}", lambda field: FIELDS[field[0]], pattern)))
        for kind, patterns in table.items()
        for pattern in patterns
    ]


_TABLES = {STACK: _compiled(OF_STACK), ("kernel", "systemd", "dlm_controld"): _compiled(OF_SYSTEM)}


def understood(line: Line) -> Fact | None:
    """Return what a line states, if it is a known record."""
    if not (found := _matched(line.program, line.text)):
        return None
    return Fact(found[0], line, **{"node": line.node} | found[1])


@lru_cache(maxsize=2**12)
def _matched(program: str, text: str) -> tuple[Kind, dict[str, str]] | None:
    for programs, table in _TABLES.items():
        for kind, pattern in table if program.startswith(programs) else ():
            if found := pattern.match(text):
                return kind, {name: value for name, value in found.groupdict().items() if value}
    return None
