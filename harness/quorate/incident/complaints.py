"""The open search for a cause: what the kernel and the daemons of a node complained of."""

import re
from collections.abc import Collection, Iterator

from quorate.incident import words
from quorate.incident.chain import Chain, logged
from quorate.incident.evidence import SLACK_S, Evidence
from quorate.incident.line import ERROR, INFO, STACK, Line
from quorate.incident.messages import Kind, understood
from quorate.incident.troubles import OF_DATA, Trouble, advice, is_denial, is_noise, trouble_of

ANY = tuple(Trouble)
OF_NETWORK = {Trouble.INTERFACE: 15, Trouble.TABLE: 60, Trouble.MTU: 900, Trouble.NETWORK: 60}
"""Each with the seconds by which it may precede a broken connection."""
OF_MACHINE = (Trouble.HARDWARE, Trouble.KERNEL, Trouble.MEMORY, Trouble.STORAGE, Trouble.BLOCKED)
SLOWING = (*OF_MACHINE, Trouble.LOAD)
HIGH_LOAD = 40
"""Below this, a busy node may well do its work."""
BOOT_S = 20.0
"""For so long a booting kernel reports what it has tried in vain."""


def complaint(
    evidence: Evidence, node: str, from_s: float, until_s: float, of: Collection[Trouble] = ANY
) -> Chain:
    """Return the complaint from deepest in the system as a link; of several, the first one."""
    found = [each for each in complaints(evidence, node, from_s, until_s) if each[0] in of]
    if _is_bearable(evidence, [line for trouble, line in found if trouble is Trouble.LOAD]):
        found = [each for each in found if each[0] is not Trouble.LOAD]
    if not found:
        return Chain()
    trouble, line = min(found, key=lambda each: ANY.index(each[0]))
    if trouble is Trouble.LOAD:  # the last report has the load that it had come to
        line = [line for each, line in found if each is trouble][-1]
    return words.quoted(evidence, line, advice(trouble, line))


def load_of(line: Line) -> int:
    """Return the load that Pacemaker reports in a line, or 0."""
    return int(found[1]) if (found := re.search(r"load detected: (\d{1,9})", line.text)) else 0


def is_mild(lines: list[Line]) -> bool:
    """Return whether all are reports of a load that many busy nodes have, and that did not grow."""
    loads = [*map(load_of, lines)]
    return all(loads) and max(loads) < min(HIGH_LOAD, 2 * loads[0])


def _is_bearable(evidence: Evidence, reports: list[Line]) -> bool:
    """Return whether a load is mild, or the node has completed an operation under such a one."""
    if not reports or not all(map(load_of, reports)):
        return False
    if is_mild(reports):
        return True
    node, until_s, peak = reports[-1].node, reports[-1].at_s, max(map(load_of, reports))
    earlier = evidence.lines(node, until_s - 900, until_s)
    alike = (line for line in earlier if line.level < INFO and 1.5 * load_of(line) >= peak)
    return peak < HIGH_LOAD and any(
        evidence.first(Kind.SUCCEEDED, line.at_s - 30, min(line.at_s + 30, until_s), node=node)
        for line in alike
    )


def why_denied(evidence: Evidence, error: Line) -> Chain:
    """Return the refusal of AppArmor or SELinux that is behind an error. It names the same file."""
    for line in filter(is_denial, evidence.lines(error.node, error.at_s - 5, error.at_s + 1)):
        name = re.search(r' (?:name|path)="([^"]+)"', line.text)
        is_named = name and name[1] in error.text and "denied" in error.text.lower()
        if is_named or line.place == error.place:
            who = "AppArmor" if "apparmor=" in line.text else "SELinux"
            program = line.text.partition(' comm="')[2].partition('"')[0]
            what = words.safe(evidence, line, f"{program} {name[1] if name else 'an access'}")
            fix = f"Allow that access in the policy of {who} on {line.node}."
            return logged(f"{who} on {line.node} denied {what}", line, fix)
    return Chain()


def why_killed(evidence: Evidence, line: Line) -> Chain:
    """Return the kernel's line about the end of a process."""
    fix = f"Look for the core dump of that program on {line.node}."
    trouble = Trouble.MEMORY if "Kill" in line.text else None
    return words.quoted(evidence, line, advice(trouble, line) if trouble else fix)


def complaints(
    evidence: Evidence, node: str, from_s: float, until_s: float
) -> Iterator[tuple[Trouble, Line]]:
    """Yield them in the order of time."""
    usual: set[tuple[str, str]] | None = None
    for line in evidence.lines(node, from_s, until_s):
        trouble = trouble_of(line)
        if not (trouble or _is_unknown(line)) or is_of_boot(evidence, line):
            continue
        if trouble in (None, Trouble.DAEMON) and _has_worked_on(evidence, line, until_s):
            continue
        if not trouble and usual is None:
            earlier = evidence.lines(node, from_s - 900, from_s - 120)
            usual = {each.shape for each in earlier if each.is_complaint}
        if trouble or line.shape not in (usual or ()):
            yield trouble or Trouble.OTHER, line


def _is_unknown(line: Line) -> bool:
    """What the table knows is followed as a fact. DRBD and DLM mostly report what others did."""
    if line.program == "kernel":
        is_follower = OF_DATA.match(line.text) or line.text.startswith("dlm")
        is_loud = line.is_complaint and not is_follower
    elif line.program.startswith(("corosync", "watchdog")):
        is_loud = line.is_complaint
    else:
        is_loud = line.level <= ERROR and line.program.startswith(STACK)
    return is_loud and not is_noise(line) and not understood(line)


def _has_worked_on(evidence: Evidence, line: Line, until_s: float) -> bool:
    kinds = (Kind.SUCCEEDED, Kind.ACCEPTED)
    return any(evidence.first(kind, line.at_s + SLACK_S, until_s, node=line.node) for kind in kinds)


def is_of_boot(evidence: Evidence, line: Line) -> bool:
    """Return whether the system below the stack has logged a line while it started."""
    boots = evidence.all(Kind.BOOTED, line.at_s - BOOT_S, line.at_s, node=line.node)
    return bool(boots) and not line.program.startswith(STACK)
