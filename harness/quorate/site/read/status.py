"""The output of `pcs status`, `crm status`, crm_mon and Corosync's tools: what it says is wrong."""

import html
import re
from collections.abc import Iterator, Mapping
from itertools import takewhile
from typing import NamedTuple

from quorate.site.read.source import Place, Remark, Source, remark_on
from quorate.site.secrets import masked_log

NAME = r"([\w.-]{1,80})"
RESOURCE = rf"{NAME}(?::\d+)?\s+\(\S+\):?\s"


class Trouble(NamedTuple):
    """What a line of a status shows."""

    state: str
    """An accepted risk names this word with the line's names, so it must not change."""
    template: str


TROUBLE = {
    rf"Node {NAME}(?: \(\S+\))?: (UNCLEAN|OFFLINE|pending|standby|maintenance)": Trouble(
        "node", "{} is {}"
    ),
    r"OFFLINE: \[ ([\w. -]+) \]": Trouble("offline", "offline: {}"),
    rf"{RESOURCE}.*\b(FAILED)": Trouble("resource", "{} has {}"),
    rf"(?!\S+:\d){RESOURCE}\s*Stopped$": Trouble("stopped", "{} is stopped"),
    rf"{RESOURCE}.*[( ](unmanaged|blocked)[,)]": Trouble("resource", "{} is {}"),
    rf"{NAME}: migration-threshold=\d+ fail-count=(1000000|INFINITY)": Trouble(
        "fail-count", "{} has the fail count {}"
    ),
    rf"{NAME}\s+prevents {NAME} from running .*on {NAME}": Trouble("ban", "{} keeps {} from {}"),
    rf"(?:reboot|turning off|off) of {NAME} failed(?!.*later attempt)": Trouble(
        "not-fenced", "{} could not be fenced"
    ),
    rf"unfencing of {NAME} failed(?!.*later attempt)": Trouble(
        "not-unfenced", "{} could not be unfenced"
    ),
    r"Current DC.*WITHOUT quorum|Quorate:\s+No|<current_dc .*with_quorum=.false": Trouble(
        "no-quorum", "no quorum"
    ),
    r"Current DC: NONE": Trouble("no-dc", "no node is the DC"),
    r"Resource management is DISABLED": Trouble("maintenance", "the cluster is in maintenance"),
    r"(corosync|pacemaker): (inactive|failed)/": Trouble("daemon", "{} is {}"),
    rf'<node name="{NAME}".* (online="false"|unclean="true")': Trouble("node", "{} has {}"),
}
"""Only names are quoted from these lines."""
LINK_TROUBLE = {
    r"status\s+= Marking ringid (\d).*FAULTY": Trouble("faulty-ring", "ring {} is faulty"),
    r"nodeid:? +(\d+):\s+(?:disconnected|link enabled:1\s+link connected:0)": Trouble(
        "link-down", "a link to node {} is down"
    ),
}
"""What no CIB shows."""
WARNINGS = {
    r"(?i:(?:WARNING: )?corosync and pacemaker node names do not match)": Trouble(
        "other-names", "Corosync and Pacemaker have different names for the nodes"
    ),
    r"Following resources have been moved": Trouble(
        "moved", "a move has left its constraint behind"
    ),
}
"""pcs prints these above the summary."""
NO_DEVICE = {
    r"(?i:(?:WARNING: )?no stonith devices and stonith-enabled)"
    r"|.{0,99}Resource start-up disabled since no STONITH": Trouble(
        "no-device", "the status says that there is no fence device, and that fencing is on"
    )
}
FAILED = re.compile(
    rf"{NAME}(?::\d+)?_([a-z]+|migrate_to|migrate_from)_\d+ (?:on |\(node=){NAME}"
    rf"|{NAME} (?:\S+-interval )?(\w+) on {NAME} (?=returned|could not be)"
    rf'|<failure op_key="{NAME}(?::\d+)?_([a-z]+|migrate_to|migrate_from)_\d+" node="{NAME}"'
)
REASONS = (
    r"""^ (?:returned )?'([^']+)'|^,[^)]*\): ([a-z][a-z ]+[a-z])| exitstatus="([^"]+)\"""",
    r"""status=['"]?(Timed Out|Not installed)""",
    (
        r"""exitreason='(.*?)'(?:,|$)|exitreason="([^"]*)"|because '(.*?)'(?: at |$)"""
        r"|(?:returned '[^']*'|executed) \((.*?)\)(?: at | because |$)"
    ),
)
"""The result of a failed action, whether it ended, and its agent's words, since Pacemaker 1.0."""
LONGEST = 300
PROMOTABLE = re.compile(rf"Master/Slave Set: {NAME}|Clone Set: {NAME} .*\(promotable\)")
MEMBER = re.compile(r"(?:Masters|Slaves|Promoted|Unpromoted|Stopped)\b[^:]*: \[|\S+\s+\(\S+\):")
ROLES = ("Slave|Unpromoted", "Master|Promoted")
BULLET = re.compile(r"[*\s]*")


def troubles(source: Source) -> Iterator[Remark]:
    """Yield a remark on each problem, such as a failed action, in the last status in `source`.

    These are the problems that a live CIB would show too.
    """
    before, last = _last_two_summaries(source)
    remarks = (
        *_matching_remarks(source, TROUBLE),
        *_failed_actions(source),
        *_clones_without_promotion(source),
    )
    yield from (remark for remark in remarks if remark.place.line >= last)
    yield from (
        remark for remark in _matching_remarks(source, WARNINGS) if remark.place.line > before
    )


def lost_links(source: Source) -> Iterator[Remark]:
    """Yield a remark on each link of Corosync that `source` shows as down."""
    return _matching_remarks(source, LINK_TROUBLE)


def no_fence_device(source: Source) -> list[Remark]:
    """Return the warning that there is no fence device, if the last status in `source` has it."""
    before, _ = _last_two_summaries(source)
    return [
        remark for remark in _matching_remarks(source, NO_DEVICE) if remark.place.line > before
    ][:1]


def _lines_without_bullets(source: Source) -> list[str]:
    """Return the lines of `source` without their indents and leading stars."""
    return [BULLET.sub("", line, count=1).rstrip() for line in source.text.split("\n")]


def _last_two_summaries(source: Source) -> list[int]:
    """Return the numbers of the last two `Current DC:` lines; 0 for one that is not there."""
    lines = enumerate(_lines_without_bullets(source), start=1)
    return [0, 0, *(number for number, line in lines if line.startswith("Current DC:"))][-2:]


def _matching_remarks(source: Source, patterns: Mapping[str, Trouble]) -> Iterator[Remark]:
    """Yield a remark for each line that matches a key of `patterns`."""
    lines = _lines_without_bullets(source)
    for pattern, trouble in patterns.items():
        for number, match in enumerate(map(re.compile(pattern).match, lines), start=1):
            if match:
                names = " ".join(match.groups()).split()
                text = trouble.template.format(*match.groups())
                state = " ".join([trouble.state, *names])
                yield remark_on(names, Place(source.name, number), text, state)


def _failed_actions(source: Source) -> Iterator[Remark]:
    """Yield a remark on each failed action in `source`, with its reason."""
    lines = _lines_without_bullets(source)
    for index, line in enumerate(lines):
        if failure := FAILED.match(line):
            resource, action, node = filter(None, failure.groups())
            reason = _failure_reason(
                _join_wrapped_rest(line[failure.end() :], lines[index + 1 : index + 5])
            )
            text = f"{resource}: its {action} has failed on {node}{reason}"
            state = f"failed {resource} {action} {node}{reason}"
            yield remark_on([resource, node], Place(source.name, index + 1), text, state)


def _join_wrapped_rest(text: str, following: list[str]) -> str:
    """Return `text`, the rest of a failed action's line, with the `following` lines of it.

    crm_mon itself breaks these lines, and so does a mail.
    """
    for line in following:
        if not line or FAILED.match(line) or re.search(r"\dms$|/>$", text):
            break
        text += f" {line}"
    space = " " if text.startswith(("returned", "could")) else ""
    return space + text[: 4 * LONGEST]


def _failure_reason(text: str) -> str:
    """Return ": " and the result and exit reason in `text`, with secrets masked; or ""."""
    matches = filter(None, (re.search(pattern, text) for pattern in REASONS))
    parts = ("".join(match.groups("")).strip(". ") for match in matches)
    reason = "; ".join(part for part in parts if part not in ("", "none"))
    return f": {masked_log(html.unescape(reason))[:LONGEST]}" if reason else ""


def _clones_without_promotion(source: Source) -> Iterator[Remark]:
    """Yield a remark on each promotable clone that runs, but is promoted on no node."""
    lines = _lines_without_bullets(source)
    for index, line in enumerate(lines):
        if clone := PROMOTABLE.match(line):
            members = " ".join(takewhile(MEMBER.match, lines[index + 1 : index + 33]))
            runs, leads = (re.search(rf"\b({role})s?\b", members) for role in ROLES)
            if runs and not leads:
                name, place = clone[1] or clone[2], Place(source.name, index + 1)
                text = f"{name} is promoted on no node"
                yield remark_on([name], place, text, f"not-promoted {name}")
