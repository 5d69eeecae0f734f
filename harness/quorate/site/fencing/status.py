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
    """Return each answer of a fence device, by the device, its target and the node that asked."""
    by_question = {}
    for asker, running in site.running.items():
        for place, line in running.lines("fence-status", r"([^\t]+)\t([^\t]+)\t(\d+)\t?(.*)"):
            device, target, code, output = line.groups()
            text = message(output.replace("\t", "\n"))
            answer = Answer(device, target, asker, int(code), text, place)
            by_question[device, target, asker] = answer
    return by_question


def message(output: str) -> str:
    """Return the last two lines of an agent's `output`, without their times and secrets."""
    lines = (re.sub(r"^[\d ,:-]*(ERROR: )?", "", line) for line in output.splitlines())
    distinct_lines = [*dict.fromkeys(filter(None, lines))]
    return masked(" ".join(distinct_lines[-2:])) or "no message"


def complaint(site: Site, answer: Answer) -> str:
    """Return why `answer` shows that the node which asked could not fence, or ""."""
    device, target, asker, code, text, _ = answer
    if code in TOO_SLOW:
        return ""
    if not is_status(code, text):
        return f"{device} gives {asker} no status of {target} ({text})"
    if code == OFF and _is_up(site, target):
        return f"{device} tells {asker} that {target} is off, but it runs"
    return ""


def is_status(code: int, text: str) -> bool:
    """Return whether a fence agent's exit `code` and output `text` report power on or off.

    The code 2 for "off" is also Python's status for a bad call.
    """
    return code == ON or (code == OFF and text.lower().endswith("off"))


def _is_up(site: Site, node: str) -> bool:
    """Return whether `node` was read, or is a member by the CIB's status."""
    states = (state for state in site.cib.root.iterfind("status/*") if state.get("uname") == node)
    return node in site.running or any(state.get("join") == "member" for state in states)


def refusals(site: Site, device: str, target: str, able: Collection[str]) -> list[Answer]:
    """Return the answers of `device` to the nodes in `able`, if it has refused all of them.

    Pacemaker tries each node, so one that can use the device is enough.
    """
    heard = [answers(site).get((device, target, node)) for node in able]
    refused = [answer for answer in heard if answer and complaint(site, answer)]
    return refused if len(refused) == len(heard) else []


def is_in_doubt(site: Site, device: str, target: str, able: Collection[str]) -> bool:
    """Return whether `device` failed on all nodes in `able`, or `target`'s last fencing did."""

    def doubts(node: str) -> bool:
        """Return whether `device` has failed on `node`, or did not report `target` as on there."""
        answer = answers(site).get((device, target, node))
        return (device, node) in site.cib.failed or bool(answer and answer.code != ON)

    last_attempt = last_attempts(site).get(target)
    return bool(able and all(map(doubts, able))) or bool(
        last_attempt and not last_attempt.has_worked
    )


@once
def last_attempts(site: Site) -> dict[str, Attempt]:
    """Return the last fencing of each node. Pacemaker forgets them when all nodes have stopped."""
    # Each node has the whole history, in its own time zone.
    histories = ([*_finished_attempts(running)] for running in site.running.values())
    longest = max(histories, key=len, default=[])
    in_order = sorted(longest, key=lambda attempt: (attempt.when, attempt.has_worked))
    return {attempt.target: attempt for attempt in in_order}


def _finished_attempts(running: Running) -> Iterator[Attempt]:
    """Yield the fencings in a node's history that have ended. An unfencing is none."""
    for place, line in running.lines("fencings", r"\s*<fence_event (.*)"):
        event = dict(re.findall(r'([\w-]+)="([^"]*)"', line[1]))
        if event.get("action") != "on" and event.get("status") in ("success", "failed"):
            when = event.get("completed", "")[:19]
            yield Attempt(event.get("target", ""), when, event["status"] == "success", place)
