"""Why a daemon or a kernel has ended, or Corosync has hung."""

import re

from quorate.incident import words
from quorate.incident.advice import Advice, Topic
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import (
    OF_MACHINE,
    SLOWING,
    complaints,
    deepest_complaint,
    why_killed,
)
from quorate.incident.spans import LAST_S, NOTICE_S, REPLY_S, SLACK_S, TOKEN_S
from quorate.incident.troubles import Trouble

DUMP = "Read the crash dump of {} in /var/crash."
STOP_TIMEOUT = re.compile(r"pacemaker\.service:? (State 'stop-sigterm'|stop-sigterm) timed out")


def death_of(evidence: Evidence, node: str, from_s: float, until_s: float) -> Fact | None:
    """Return the first end of a daemon of the stack, or of the kernel."""
    for kind in (Kind.DIED, Kind.CRASHED):
        if fact := evidence.first(kind, from_s, until_s, node=node):
            return fact
    killed = evidence.all(Kind.KILLED, from_s, until_s, node=node)
    return next(
        (kill for kill in killed if kill.resource.startswith(("corosync", "pacemaker"))), None
    )


def why_died(evidence: Evidence, death: Fact) -> Chain:
    """Return the chain of a daemon or a kernel that has ended. Pacemaker ends with Corosync."""
    node, at_s = death.node, death.at_s
    death = evidence.before(Kind.DIED, at_s, REPLY_S, node=node, resource="corosync") or death
    if death.kind is Kind.CRASHED:
        return _why_reset(evidence, death)
    if cause := stop_timed_out(evidence, node, at_s - REPLY_S, at_s + SLACK_S):
        return cause
    name = death.resource
    search = f"Find out what ended {name} on {node}; look for a core dump."
    fix = Advice(search, topic=Topic.FIND_WHAT_ENDED_DAEMON, node=node, program=name)
    effect = logged(f"{name} on {node} died", death.line, fix)
    if killed := evidence.before(Kind.KILLED, at_s, NOTICE_S, node=node, resource=name[:15]):
        memory = f"Give {node} more memory, and protect {name} with OOMScoreAdjust=-1000."
        cause = why_killed(evidence, killed.line)
        return effect.because(cause if killed.detail else cause.with_fix(memory))
    complaints_of_daemon = [
        line
        for line in evidence.lines(node, death.at_s - REPLY_S, death.at_s)
        if line.program == name and line.is_complaint and line != death.line
    ]
    stated = logged(
        f'{name} on {node} died ("{words.safe_text(evidence, death.line)}")', death.line, fix
    )
    if "KILL" not in death.line.text and (last := words.most_telling(complaints_of_daemon)):
        return stated.because(
            words.quote_as_cause(evidence, last, f"Correct that error on {node}.")
        )
    return stated.because(deepest_complaint(evidence, node, at_s - LAST_S, death.line, OF_MACHINE))


def stop_timed_out(evidence: Evidence, node: str, from_s: float, until_s: float) -> Chain:
    """Return a chain if systemd killed Pacemaker on `node` while it was stopping its resources."""
    for line in evidence.lines(node, from_s, until_s):
        if line.program == "systemd" and STOP_TIMEOUT.match(line.text):
            text = f"systemd killed Pacemaker on {node} before it had stopped its resources"
            fix = "Raise TimeoutStopSec of pacemaker.service above the time that all stops take."
            return logged(f"{text} (the unit's stop timed out)", line, fix)
    return Chain()


def _why_reset(evidence: Evidence, reset: Fact) -> Chain:
    """Return the chain of a node whose kernel has crashed, or that SBD has reset."""
    node, at_s, line = reset.node, reset.at_s, reset.line
    if line.program == "sbd" and (cause := self_fencing(evidence, node, at_s)):
        return logged(f"{node} was reset", line).because(cause)
    effect = logged(f"{node} {'crashed' if 'panic' in line.text else 'was reset'}", line)
    deeper = deepest_complaint(evidence, node, at_s - LAST_S, line, OF_MACHINE)
    cause = words.quote_as_cause(evidence, line, DUMP.format(node))
    return effect.because(cause.because(deeper) if deeper and deeper.place != line.place else cause)


def self_fencing(evidence: Evidence, node: str, at_s: float) -> Chain:
    """Return SBD's warning on `node` before `at_s` as a chain, with what slowed the node."""
    warning = deepest_complaint(evidence, node, at_s - NOTICE_S, at_s, [Trouble.WATCHDOG])
    return warning and warning.because(
        deepest_complaint(evidence, node, at_s - LAST_S, at_s, SLOWING)
    )


def why_paused(evidence: Evidence, pause: Fact) -> Chain:
    """Return the chain of a time in which Corosync got no CPU. It is logged when it is over."""
    node, length_s = pause.node, pause_s(pause)
    fix = f"Find out what froze {node} (snapshot, swap, load), or raise the `token`."
    effect = logged(f"Corosync on {node} got no CPU for {length_s:.1f} s", pause.line, fix)
    period = pause.at_s - length_s - NOTICE_S, pause.at_s + SLACK_S
    return effect.because(deepest_complaint(evidence, node, *period, OF_MACHINE))


def pause_s(pause: Fact) -> float:
    """Return the length of a pause."""
    return int(pause.detail.partition(".")[0][:12]) / 1000


def last_words(evidence: Evidence, node: str, at_s: float) -> Chain:
    """Return why `node` fell silent by `at_s`, from its last log lines.

    A log that just ends does not tell.
    """
    boot = evidence.first(Kind.BOOTED, at_s - TOKEN_S, at_s, node=node)
    until_s = boot.at_s - 0.001 if boot else at_s
    if not evidence.lines(node, until_s=until_s):
        return not_found(f"the journal of {node} from before that")
    from_s = at_s - LAST_S - TOKEN_S
    troubles = {trouble for trouble, _ in complaints(evidence, node, from_s, until_s)}
    kills = evidence.all(Kind.KILLED, from_s, until_s, node=node)
    cause = self_fencing(evidence, node, until_s) or deepest_complaint(
        evidence, node, from_s, until_s
    )
    is_one_kill = len({kill.resource for kill in kills}) == 1 and troubles <= {Trouble.MEMORY}
    if cause and not is_one_kill:
        return cause
    seen = "its own log gives no known reason, as after a power cut, a reset or a hang"
    return Chain(fetch=f"the event log of the BMC or hypervisor of {node}: {seen}", silent_s=at_s)
