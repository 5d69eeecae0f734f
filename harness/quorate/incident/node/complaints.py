"""The open search for a cause: what the kernel and the daemons of a node complained of."""

import re
from collections.abc import Collection, Iterator

from quorate.incident import words
from quorate.incident.advice import advice_for_complaint
from quorate.incident.chain import Chain, logged
from quorate.incident.evidence import Evidence
from quorate.incident.line import STACK, Line
from quorate.incident.messages import Kind
from quorate.incident.spans import LAST_S, RECHECK_S, SLACK_S, STEP_S, TOKEN_S
from quorate.incident.troubles import Trouble, is_denial, trouble_of

ANY = tuple(Trouble)
OF_NETWORK = {
    Trouble.INTERFACE: TOKEN_S,
    Trouble.TABLE: LAST_S,
    Trouble.MTU: RECHECK_S,
    Trouble.NETWORK: LAST_S,
}
"""Each with the seconds by which it may precede a broken connection."""
OF_DISKS = (Trouble.STORAGE, Trouble.FILES)
OF_MACHINE = (Trouble.HARDWARE, Trouble.KERNEL, Trouble.MEMORY, *OF_DISKS, Trouble.BLOCKED)
SLOWING = (*OF_MACHINE, Trouble.LOAD)
BELOW_DRBD = tuple(trouble for trouble in SLOWING if trouble is not Trouble.FILES)
HIGH_LOAD = 40
"""Below this, a busy node may well do its work."""
BOOT_S = 20.0
"""For so long a booting kernel reports what it has tried in vain."""
NO_SPACE_TIMEOUT_S = 60.0
"""By default a full thin pool holds a write for so long, and then fails it (lvmthin(7))."""


def deepest_complaint(
    evidence: Evidence, node: str, from_s: float, until: float | Line, of: Collection[Trouble] = ANY
) -> Chain:
    """Return the complaint of `node` from deepest in the system, among the troubles `of`."""
    until_s = until.at_s if isinstance(until, Line) else until
    lines_by_trouble: dict[Trouble, list[Line]] = {}
    for trouble, line in complaints(evidence, node, from_s, until_s):
        is_too_late = isinstance(until, Line) and line.is_after(until)
        if trouble in of and not is_too_late:
            lines_by_trouble.setdefault(trouble, []).append(line)
    if not lines_by_trouble:
        return Chain()
    trouble = min(lines_by_trouble, key=ANY.index)
    lines = lines_by_trouble[trouble]
    line = lines[-1] if trouble is Trouble.LOAD else lines[0]  # the last load is the one it came to
    return words.quote_as_cause(evidence, line, advice_for_complaint(trouble, line))


def network_complaint(evidence: Evidence, at_s: float, *nodes: str) -> Chain:
    """Return a network complaint that one of `nodes` logged shortly before `at_s`, as a chain."""
    for trouble, within_s in OF_NETWORK.items():
        for node in nodes:
            if chain := deepest_complaint(evidence, node, at_s - within_s, at_s + 1, [trouble]):
                return chain
    return Chain()


def thin_pool_blocks_writes(evidence: Evidence, node: str, from_s: float, until_s: float) -> Chain:
    """Return a chain if a full thin pool on `node` held writes for longer than by default."""
    lines = evidence.lines(node, from_s, until_s)
    modes = [line for line in lines if line.program == "kernel" and "switching pool" in line.text]
    for line, end_s in zip(modes, [*(later.at_s for later in modes[1:]), until_s], strict=False):
        if "(queue IO)" in line.text and end_s - line.at_s > NO_SPACE_TIMEOUT_S + SLACK_S:
            text = f"the full thin pool of {node} held all writes, so DRBD did not drop its disk"
            fix = f"Give the module dm_thin_pool on {node} its default no_space_timeout of 60 s."
            return logged(text, line, fix)
    return Chain()


def why_denied(evidence: Evidence, error: Line) -> Chain:
    """Return the denial by AppArmor or SELinux that names the same file as `error`, as a chain.

    It names the same file.
    """
    for line in filter(is_denial, evidence.lines(error.node, error.at_s - STEP_S, error.at_s + 1)):
        name = re.search(r' (?:name|path)="([^"]+)"', line.text)
        is_named = name and name[1] in error.text and "denied" in error.text.lower()
        if is_named or line.place == error.place:
            who = "AppArmor" if "apparmor=" in line.text else "SELinux"
            program = line.text.partition(' comm="')[2].partition('"')[0]
            what = words.safe_text(evidence, line, f"{program} {name[1] if name else 'an access'}")
            fix = f"Allow that access in the policy of {who} on {line.node}."
            return logged(f"{who} on {line.node} denied {what}", line, fix)
    return Chain()


def why_killed(evidence: Evidence, line: Line) -> Chain:
    """Return the chain for the kernel's `line` on a killed process, or on many that crashed."""
    near = evidence.all(Kind.KILLED, line.at_s - LAST_S, line.at_s + LAST_S, node=line.node)
    crashes = {kill.resource: kill.line for kill in near if kill.detail}
    if not (is_kill := "Kill" in line.text) and len(crashes) > 2:
        files = {"".join(re.findall(r" in ([^\s\[]+)\[", crash.text)) for crash in crashes.values()}
        file = words.safe_text(evidence, line, min(files)) if len(files) == 1 else ""
        text = f"{len(crashes)} programs on {line.node} crashed together"
        fix = f"Check {file or 'the libraries'}, the memory and the kernel of {line.node}."
        return logged(f"{text}, all in {file}" if file else text, line, fix)
    if is_kill:
        return words.quote_as_cause(evidence, line, advice_for_complaint(Trouble.MEMORY, line))
    return words.quote_as_cause(
        evidence, line, f"Look for the core dump of that program on {line.node}."
    )


def complaints(
    evidence: Evidence, node: str, from_s: float, until_s: float
) -> Iterator[tuple[Trouble, Line]]:
    """Yield each complaint of `node` in a period with its trouble, in the order of time."""
    for line in evidence.lines(node, from_s, until_s):
        trouble, load = trouble_of(line), re.search(r"load detected: (\d{1,9})", line.text)
        is_mild = load and int(load[1]) < HIGH_LOAD
        is_over = trouble is Trouble.DAEMON and _has_worked_on(evidence, line, until_s)
        if trouble and not (is_over or is_mild or is_of_boot(evidence, line)):
            yield trouble, line


def _has_worked_on(evidence: Evidence, line: Line, until_s: float) -> bool:
    """Return whether the node of `line` has finished an operation since then."""
    kinds = (Kind.SUCCEEDED, Kind.ACCEPTED)
    return any(evidence.first(kind, line.at_s + SLACK_S, until_s, node=line.node) for kind in kinds)


def is_of_boot(evidence: Evidence, line: Line) -> bool:
    """Return whether the system below the stack has logged a line while it started."""
    boots = evidence.all(Kind.BOOTED, line.at_s - BOOT_S, line.at_s, node=line.node)
    return bool(boots) and not line.program.startswith(STACK)
