"""The words of an agent, a daemon or the kernel for a failure, on its node and at its time."""

import errno
import os
import re
from collections.abc import Iterable, Iterator, Sequence
from textwrap import shorten

from quorate.incident.chain import Chain, Fix, logged
from quorate.incident.evidence import Evidence
from quorate.incident.line import ERROR, INFO, LEVELS, STACK, TROUBLE, WARNING, Line
from quorate.incident.messages import Fact
from quorate.incident.troubles import is_noise

OUTPUT = re.compile(
    r"(?P<of>\S+?)(?::\d+(?::std\w+)?|\[\d+\] (?:error output|std\w+:?)|@\S+ output|\[\d+\]) "
    r"\[ ?(?P<text>.*?) ?\]?$"
)
"""How Pacemaker passes on what an agent has printed."""
OLD_OUTPUT = re.compile(r"^RA output: \((\S+?)(?::\d+)?:(\w+):std\w+\) (.*)")
LOGGED = re.compile(
    r"(?:\S+\[\d+\]:)?\s*(?:(?:[\d/]+_|\w+ +\d+ )[\d:]+ +)?(DEBUG|INFO|WARNING|ERROR|CRIT): *"
)
"""How an agent begins a line of its log, which it may print as well."""
NOISE = re.compile(r"^(?:[\d-]{10} [\d:,]+ )?(?:ocf-exit-reason:|(?i:error): ?(?:root:)?)*\s*")
REASON = re.compile(
    "|".join(
        re.escape(os.strerror(number)) for number in errno.errorcode.keys() - {errno.ECANCELED}
    )
    + r"|denied|refus|busy|in use|held|syntax|not (?:found|exist)|missing|unknown|invalid|n.t find"
    r"|unauthori|signal|killed|segfault|out of memory|no space|broken|need access|unable to"
    r"|not allowed",
    re.IGNORECASE,
)
"""Words that say why, and not only that something has failed or was canceled."""
MISSING = re.compile(r"(?i)no such (?:file|device)|not (?:found|exist)|n.t find")
NAMED = re.compile(r"""(?:(?<=\W['"\[])|(?<= )(?=/)|(?<=command: ))[\w/.@+-]*\w(?=['"\]]|:? |$)""")
"""A name in quotes or brackets, a path, or a command."""
BELOW = {
    "virtualdomain": "libvirtd virtqemud qemu",
    "filesystem": "mount ext xfs gfs ocfs btrfs",
    "apache": "httpd",
    "pgsql": "postgres",
    "pgsqlms": "postgres",
    "mysql": "mysqld mariadbd",
    "lvm": "device mapper",
    "nfsserver": "nfs nfsd rpc",
    "exportfs": "nfsd mountd",
}
"""What works for an agent, if that has another name."""
VAGUE = {"res", "rsc", "resource", "service", "server", "cluster", "systemd", "system", "the"}
VAGUE |= {"not", "for", "and", "with", "file"}
VISITORS = ("sshd", "sudo", "audit", "quorate", "pcs", "CRON", "smartd")
"""Programs that log what others have typed, or what has no effect yet."""
AGENT = "the agent"
LONGEST = 300


def quote_as_cause(evidence: Evidence, line: Line, fix: Fix = "") -> Chain:
    """Return a chain of one link, which quotes `line` and names its program and node."""
    who = "the kernel" if line.program == "kernel" else line.program or "a program"
    return logged(f'{who} on {line.node} reported "{safe_text(evidence, line)}"', line, fix)


def safe_text(evidence: Evidence, line: Line, text: str | None = None) -> str:
    """Return `line`, or its part `text`, short and without secrets. All quotes come here."""
    text = evidence.inputs.hide(line.text if text is None else text, evidence.site_at(line.at_s))
    text = " ".join(re.sub("#01[12]", " ", text).split())
    reasons = [match.end() for match in REASON.finditer(text)]
    if len(text) > LONGEST and reasons and reasons[-1] > LONGEST - 50:  # keep the last reason
        end = text[reasons[-1] - LONGEST // 3 :].partition(" ")[2]
        return f"{_cut(text, LONGEST // 2)} {_cut(end, LONGEST // 2)}".rstrip(".")
    return _cut(text, LONGEST).rstrip(".")


def _cut(text: str, length: int) -> str:
    """Return `text` shortened to `length` at the end of a word, with " ..." if it was cut."""
    return shorten(text, length, placeholder=" ...")


def what_is_missing(evidence: Evidence, line: Line, resource: str) -> str:
    """Return the fix for a complaint that names a thing which does not exist."""
    text = safe_text(evidence, line)
    names = [name for name in NAMED.findall(text) if name != resource]
    if not (names and MISSING.search(text)):
        return ""
    if "sock" in names[-1]:
        return f"Start the daemon that listens on {names[-1]} on {line.node}."
    is_bridge = re.search(r"(?i)bridge|interface MTU", text)
    thing = f"the bridge {names[-1]}" if is_bridge else names[-1]
    whose = f" of {resource}" if resource else ""
    return f"Provide {thing}, or correct that name in the settings{whose} on {line.node}."


def complaints_about(
    evidence: Evidence, failure: Fact, from_s: float, until_s: float
) -> list[Line]:
    """Return the complaints about the resource of `failure` on its node, in a period."""
    lines, name = evidence.lines(failure.line.node, from_s, until_s), failure.resource
    if failure.action in ("reboot", "off"):
        return [*_fence_agent_complaints(evidence, failure, lines)]
    lines = evidence.lines(failure.node, from_s, until_s)
    if evidence.is_fence_device(failure):
        return [*_fence_agent_complaints(evidence, failure, lines)]
    escaped = re.escape(name)
    operation = rf"(.+-)?{escaped}(:\d+)?_{failure.action}_\d+|{escaped}_monitor_0"
    of_agent = list(_agent_output(lines, operation))
    of_others = []
    for line in lines:
        if line.program.startswith((*STACK, *VISITORS)) or not line.is_complaint:
            continue
        if line.agent_of == name and line.agent_of and line.level < INFO:
            of_agent.append(line)
        elif not line.agent_of and not is_noise(line):
            of_others.append(line)
    return of_agent + lines_naming_resource(evidence, failure, of_others)


def is_agent_known(evidence: Evidence, failure: Fact) -> bool:
    """Return whether the CIB or a log line names the agent of the resource of `failure`."""
    site = evidence.site_at(failure.at_s)
    if site and failure.resource in site.cib.resources:
        return True
    return any(f"({failure.resource})" in name for name in evidence.programs(failure.node))


def as_agent_output(line: Line) -> Line:
    """Return a line in which Pacemaker passes on an agent's output as the agent's own."""
    return next(_agent_output([line], ""), line)


def lines_naming_resource(evidence: Evidence, fact: Fact, lines: Iterable[Line]) -> list[Line]:
    """Return those `lines` that name the resource of `fact` or its software, but no sibling."""
    names, strangers = _resource_and_sibling_words(evidence, fact)
    worded = ((line, _words_of(f"{line.program} {line.text}")) for line in lines)
    return [line for line, words in worded if words & names and not words & strangers]


def most_telling(lines: Sequence[Line]) -> Line | None:
    """Return the one of `lines` that best explains a failure, or None if there are none.

    That is the first line that gives a reason, from as deep in the stack as possible.
    """
    stated = {line.text for line in lines if line.program == AGENT and line.level == ERROR}
    errors = [
        line.text
        for line in lines
        if line.level <= ERROR and line.agent_of and line.text not in stated
        if TROUBLE.search(line.text.lower())
    ]
    topics = {word for word in _words_of(" ".join(errors)) - VAGUE if not TROUBLE.search(word)}

    def rank(line: Line) -> tuple[bool, bool, bool, float]:
        """Rank a line, the best lowest.

        An agent that logs its error may print others, about something else.
        """
        is_aside = (
            bool(errors) and line.program == AGENT and topics.isdisjoint(_words_of(line.text))
        )
        is_stray = line.level == WARNING or is_aside
        return is_stray, not REASON.search(line.text), line.program != "kernel", line.at_s

    return min(lines, key=rank, default=None)


def _agent_output(lines: Iterable[Line], source: str) -> Iterator[Line]:
    """Yield the complaints that an agent printed, if its operation matches `source`."""
    for line in lines:
        text = OLD_OUTPUT.sub(r"\1_\2_0:0 [ \3 ]", line.text)
        output = line.program.startswith(STACK) and OUTPUT.match(text)
        if output and re.match(source, output["of"]):
            for row in output["text"].split("\\n"):
                yield from _complaint_in_output(line._replace(program=AGENT, text=row))


def _complaint_in_output(output: Line) -> Iterator[Line]:
    """Yield a line of an agent's output with its own level, if it complains."""
    text = output.text
    level = ERROR if "exit-reason" in text else WARNING if "warn" in text.lower() else INFO
    if prefix := LOGGED.match(text):
        level, text = max(LEVELS[prefix[1].lower()], ERROR), text[prefix.end() :]
        if level >= INFO:
            return
    output = output._replace(level=level)
    if output.is_complaint and (text := NOISE.sub("", text).strip()):
        yield output._replace(text=text)


def _fence_agent_complaints(
    evidence: Evidence, failure: Fact, lines: Sequence[Line]
) -> Iterator[Line]:
    """Yield the complaints of the fence agent behind `failure`."""
    site = evidence.site_at(failure.at_s)
    device = site and site.cib.resources.get(failure.resource)
    agent = re.escape(device.type) if device else "fence_|external/"
    yield from _agent_output(lines, rf"{agent}|{re.escape(failure.resource)}(_|$)")
    yield from (line for line in lines if re.search(agent, line.program) and line.is_complaint)


def _resource_and_sibling_words(evidence: Evidence, failure: Fact) -> tuple[set[str], set[str]]:
    """Return the words that make a line one about the resource, and those of its siblings."""
    site, name = evidence.site_at(failure.at_s), failure.resource
    if site and (resource := site.cib.resources.get(name)):
        agents, siblings = (
            {resource.type},
            [sibling.id for sibling in site.cib.of_type(resource.type)],
        )
    else:
        programs = evidence.programs(failure.node)
        agents, siblings = (
            {program.partition("(")[0] for program in programs if f"({name})" in program},
            [],
        )
        if not agents and ("mote" in failure.action or f"{name}:" in failure.line.text):
            agents = {name, "drbd"}  # the only promotable resource for which the kernel speaks
    below = (BELOW.get(agent.lower(), "") for agent in agents)
    names = _words_of(" ".join((*(agents or [name]), *below))) - VAGUE - _words_of(failure.node)
    return names, _words_of(" ".join(siblings)) - names - _words_of(name) - VAGUE


def _words_of(text: str) -> set[str]:
    """Return the words of `text` that have three letters or more, in lower case."""
    return {*re.findall(r"[a-z]{3,}", text.lower())}
