"""What the nodes that would have to fence have heard from the devices, and have done with them."""

import re
from collections.abc import Collection, Iterator
from typing import NamedTuple

from quorate.site.once import once
from quorate.site.read.running import Running
from quorate.site.read.source import Place
from quorate.site.secrets import masked
from quorate.site.site import Site

ON, OFF = 0, 2
"""Exit codes of an agent's action `status`."""
TOO_SLOW = (124, 137)
"""Those of timeout(1)."""


class Answer(NamedTuple):
    """The status of a node, as a device has told it to another node."""

    device: str
    target: str
    asker: str
    code: int
    said: str
    place: Place


class Attempt(NamedTuple):
    """A fencing in Pacemaker's history."""

    target: str
    when: str
    has_worked: bool
    place: Place


@once
def answers(site: Site) -> dict[tuple[str, str, str], Answer]:
    """Return each by its device, its target and the node that asked."""
    found = {}
    for node, own in site.running.items():
        for place, line in own.lines("fence-status", r"([^\t]+)\t([^\t]+)\t(\d+)\t?(.*)"):
            said = message(line[4].replace("\t", "\n"))
            found[line[1], line[2], node] = Answer(
                line[1], line[2], node, int(line[3]), said, place
            )
    return found


def message(output: str) -> str:
    """Return an agent's last lines, without their times."""
    lines = (re.sub(r"^[\d ,:-]*(ERROR: )?", "", line) for line in output.splitlines())
    return masked(" ".join([*dict.fromkeys(filter(None, lines))][-2:])) or "no message"


def complaint(site: Site, answer: Answer) -> str:
    """Return why an answer shows that the node could not fence, or ""."""
    device, target, asker, code, said, _ = answer
    if not is_status(code, said):
        return f"{device} gives {asker} no status of {target} ({said})" * (code not in TOO_SLOW)
    is_wrong = code == OFF and _is_up(site, target)
    return f"{device} tells {asker} that {target} is off, but it runs" * is_wrong


def is_status(code: int, said: str) -> bool:
    """Return whether an agent has told the power. 2 is also Python's status for a bad call."""
    return code == ON or (code == OFF and said.lower().endswith("off"))


def _is_up(site: Site, node: str) -> bool:
    states = (one for one in site.cib.root.iterfind("status/*") if one.get("uname") == node)
    return node in site.running or any(one.get("join") == "member" for one in states)


def refusals(site: Site, device: str, target: str, able: Collection[str]) -> list[Answer]:
    """Return the answers of some nodes, if none of them can use a device. Pacemaker tries each."""
    heard = [answers(site).get((device, target, node)) for node in able]
    bad = [one for one in heard if one and complaint(site, one)]
    return bad if len(bad) == len(heard) else []


def is_in_doubt(site: Site, device: str, target: str, able: Collection[str]) -> bool:
    """Return whether a device has failed on all of some nodes, or has left them without answer."""

    def doubts(node: str) -> bool:
        answer = answers(site).get((device, target, node))
        return (device, node) in site.cib.failed or bool(answer and answer.code != ON)

    last = last_attempts(site).get(target)
    return bool(able and all(map(doubts, able))) or bool(last and not last.has_worked)


@once
def last_attempts(site: Site) -> dict[str, Attempt]:
    """Return the last fencing of each node. Pacemaker forgets them when all nodes have stopped."""
    # Each node has the whole history, in its own time zone.
    longest = max(([*_attempts(own)] for own in site.running.values()), key=len, default=[])
    return {one.target: one for one in sorted(longest, key=lambda a: (a.when, a.has_worked))}


def _attempts(own: Running) -> Iterator[Attempt]:
    for place, line in own.lines("fencings", r"\s*<fence_event (.*)"):
        has = dict(re.findall(r'([\w-]+)="([^"]*)"', line[1]))
        if has.get("action") != "on" and has.get("status") in ("success", "failed"):
            when = has.get("completed", "")[:19]
            yield Attempt(has.get("target", ""), when, has["status"] == "success", place)
