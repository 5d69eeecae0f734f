"""I9: no journal and no console holds an unexpected error."""

import re
from collections.abc import Iterator, Sequence

from quorate.judge.invariants.error_lines import ErrorLine, error_lines
from quorate.judge.invariants.periods import PERIODS, is_over
from quorate.record.events import ExpectedError, JournalLine
from quorate.record.expected_lines import Expected, Period
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.storage import storage

MOST_SHOWN = 5
LONGEST = 200
"""Longest text shown, in characters. libvirt quotes whole command lines."""
BESIDE_S = 5.0
"""Longest time between two lines about one event. A handler ended 0.3 s after its last line."""
_EARLY = (
    "the controller of Pacemaker 2.1 publishes its feature set when it has joined, and does not "
    "wait for the attribute manager, which was 0.04 s late; pacemakerd reports one that crashes"
)
EXPECTED = (
    *storage.EXPECTED,
    Expected(
        r"^corosync: +\[TOTEM \] A processor failed, forming new configuration: token timed out",
        "Corosync 3.1 logs this when it forms a membership without a node that lost the token",
        (Period.IN_PLACE, Period.AFTER_CHANGE),
    ),
    Expected(
        r"^corosync: +\[TOTEM \] Failed to receive the leave message\. failed:[ \d]+$",
        "Corosync 3.1 lists the members that are gone and sent no leave message",
        (Period.IN_PLACE, Period.AFTER_CHANGE),
    ),
    Expected(
        r"^kernel: (?:kvm: )?kvm \[\d+\]: vcpu\d+, guest rIP: \w+ "
        r"Unhandled WRMSR\(0xc001000[4-7]\) = 0xffff$",
        "a guest's kernel probes AMD's performance counters when it starts, and the processor that "
        "QEMU emulates for the node has none",
        (Period.AT_GUEST_START,),
    ),
    Expected(
        r"^VirtualDomain\(\S+\): ERROR: Virtual domain \S+ has unknown status "
        r"\"error: domain not found: ",
        "virsh looks for a domain, then asks for its state; if the domain ends in between, "
        "VirtualDomain does not know the answer, and destroys what has already stopped",
        (Period.AT_GUEST_STOP,),
    ),
    Expected(
        r"^libvirtd: Unable to find 'dnsmasq' binary in \$PATH: No such file or directory$",
        "libvirt 9 looks for dnsmasq at each start; the guests use a bridge of the node, and no "
        "libvirt network needs it",
        (Period.IN_FAULT, Period.AT_BOOT),
    ),
    Expected(
        r"^pacemaker-controld: +error: Could not connect to attrd: Connection refused$",
        _EARLY,
        (Period.AT_BOOT,),
    ),
    Expected(
        r"^pacemaker-controld: +error: Could not update attribute #feature-set=\S+ "
        r"for cluster node \S+: Connection refused$",
        _EARLY,
        (Period.AT_BOOT,),
    ),
    Expected(
        r"^pacemaker-\w+: +error: Error in connection setup \(/dev/shm/qb-\S+\): Broken pipe ",
        "pacemakerd 3.0 checks its daemons, and gives up the connection to one that is busy; it "
        "reports a daemon that stays unresponsive",
    ),
    Expected(
        r"^pacemaker-fenced: +error: (No (create|modify|move) match for /cib/status/"
        r"|Moved (node_state|lrm\w*)\.\S+ to position )",
        "the fencer of a node that joins may get a change of a status that it does not have yet; "
        "it drops its copy of the CIB, and asks for a new one",
        (Period.AFTER_CHANGE,),
        beside=r"^pacemaker-fenced: .*Patch aborted: Application of update diff failed",
    ),
    Expected(
        r"^pacemakerd: +error: Could not get executable for PID \d+: No such file or directory$",
        "pacemakerd 3.0 goes on checking its daemons while it stops them",
        (Period.IN_FAULT,),
        beside=r"^pacemakerd: +notice: Stopping subdaemon ",
    ),
    Expected(
        r"^sshd(-session)?: (error: kex_exchange_identification|fatal: Timeout before auth)",
        "sshd logs this when the harness gave up a connection to a node that did not answer",
    ),
)
"""Expected in every test. A test declares its own expected errors by `cluster.expects`."""


def nothing_unexpected(record: Record) -> Iterator[Finding]:
    """I9: no journal and no console holds an unexpected error. Yields each text once."""
    alike: dict[tuple[str, str], list[ErrorLine]] = {}
    for line in error_lines(record):
        if not _expected(record, line):
            key = line.who, re.sub(r"0x[0-9a-f]+|\d+", "#", line.text.strip())
            alike.setdefault(key, []).append(line)
    found = [_finding(same) for same in alike.values()]
    yield from found[:MOST_SHOWN]
    if found[MOST_SHOWN:]:
        yield Finding(rule="I9.more", value=len(found) - MOST_SHOWN)


def _expected(record: Record, line: ErrorLine) -> bool:
    """Return whether every test expects the line, or this test or a fault does at its time."""
    latest_s = line.at_s + line.uncertainty_s
    declared = (e for e in record.of(ExpectedError) if e.at_s <= latest_s)
    here = (e for e in declared if e.machines is None or line.machine in e.machines)
    patterns = (e.pattern for e in here if not is_over(record, line, e.fault))
    if any(re.search(pattern, line.full_text) for pattern in patterns):
        return True
    return any(covers(expected, record, line) for expected in EXPECTED)


def covers(expected: Expected, record: Record, line: ErrorLine) -> bool:
    """Return whether the line matches, at a time when it is expected."""
    if re.search(expected.pattern, line.full_text) is None:
        return False
    if expected.beside and not _logged_beside(record, line, expected.beside):
        return False
    return not expected.within or any(PERIODS[one](record, line) for one in expected.within)


def _logged_beside(record: Record, line: ErrorLine, pattern: str) -> bool:
    own = (other for other in record.of(JournalLine) if other.node == line.machine)
    near = (other for other in own if abs(other.at_s - line.at_s) <= BESIDE_S)
    return any(re.search(pattern, f"{other.who}: {other.text}") for other in near)


def _finding(same: Sequence[ErrorLine]) -> Finding:
    text, longest = same[0].text.strip(), LONGEST - len(f"{same[0].who}: ")
    return Finding(
        rule="I9.line",
        subject=same[0].who,
        from_s=same[0].at_s,
        until_s=same[-1].at_s,
        value=len(same),
        facts={
            "machines": [*sorted({line.machine for line in same})],
            "text": text if len(text) <= longest else f"{text[:longest]}…",
        },
    )
