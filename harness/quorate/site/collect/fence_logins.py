"""The nodes' logins at the fence devices. Too many failed ones would lock an account.

An agent has one message for a refused login and for a dead device, so each failure counts.
"""

import fcntl
import json
import os
import re
import shlex
import time
from collections.abc import Callable, Collection
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple, TextIO
from urllib.parse import quote

from quorate.site.fencing import agent_call, levels as fencing
from quorate.site.fencing.status import TOO_SLOW, is_status
from quorate.site.pacemaker import locations
from quorate.site.site import Site

HOUR_S, SECOND_TRY_S = 3660, 90
"""The second try ends the alert of a busy device before Prometheus fires it."""
HURRY_S = 10
"""From then on, one login from each node and one for each target are enough."""
Result = tuple[int, str]
"""An agent's exit code and message."""
LATE = TOO_SLOW[0], "no answer in time"
BUSY = TOO_SLOW[0], "no login while a node is unclean or a fencing is pending"


class Question(NamedTuple):
    """One login."""

    device: str
    target: str
    asker: str


Ask = Callable[[Question], Result | None]
"""Returns None if it has made no login."""


def is_fencing(site: Site) -> bool:
    """Return whether a node is unclean or a fencing is pending. A BMC may take only one login."""
    members = site.cib.root.iterfind("status/node_state[@expected='member']")
    is_lost = any(
        {one.get("in_ccm"), one.get("crmd")} & {"false", "offline", "0"} for one in members
    )
    histories = (own.lines("fencings", '.*status="pending"') for own in site.running.values())
    return is_lost or any(map(any, histories))


def by_account(site: Site, askers: Collection[str]) -> dict[str, list[Question]]:
    """Return the questions of some nodes. Each node asks for its neighbour first."""
    found: dict[str, list[Question]] = {}
    each = fencing.of_each(site)
    nodes = [*each]
    for step in range(1, len(nodes)):
        for target, node in zip(nodes, nodes[step:] + nodes[:step], strict=True):
            for one in each[target].devices if node in askers else ():
                # SBD's disks are read anyway.
                if not (re.search("sbd|watchdog", one.type) or locations.ban(site, one.id, node)):
                    question = Question(one.id, target, node)
                    found.setdefault(agent_call.account(one), []).append(question)
    return found


def answers(site: Site, questions: list[Question], ask: Ask, calls: int) -> dict[Question, Result]:
    """Ask the questions of one account. `calls` machines do that, each with its own count."""
    if is_fencing(site):
        return dict.fromkeys(questions, BUSY)
    device = site.cib.resources[questions[0].device]
    if not any(re.search("user|login|pass|community", name) for name in device.params):
        return {one: ask(one) or LATE for one in questions}
    home = os.environ.get("XDG_STATE_HOME") or os.path.expanduser("~/.local/state")  # noqa: PTH111
    file = Path(home, "quorate/fence-logins", quote(agent_call.account(device), safe="@:"))
    try:
        file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with file.open("a+") as notes:
            fcntl.flock(notes, fcntl.LOCK_EX)
            return Account(site, notes, calls).answers(questions, ask)
    except OSError as error:
        why = f"failed logins cannot be counted in {home} ({error.strerror}); set XDG_STATE_HOME"
        return dict.fromkeys(questions, (LATE[0], why))


class Failure(NamedTuple):
    """A login that gave no status."""

    question: Question
    at_s: float
    started_s: int
    """When Pacemaker had last started the device."""
    code: int
    said: str


class Account:
    """Its failed logins, and those that worked beside them, from one call to the next."""

    def __init__(self, site: Site, notes: TextIO, calls: int) -> None:
        self._site, self._notes, self._calls = site, notes, calls
        self._failed, self._worked = list[Failure](), list[Question]()
        notes.seek(0)
        with suppress(ValueError, TypeError):
            failed, worked = json.load(notes)
            every = (Failure(Question(*one), *rest) for one, *rest in failed)
            self._failed = [f for f in every if f.started_s >= self._started_s(f.question)]
            self._worked = [Question(*one) for one in worked]

    def answers(self, questions: list[Question], ask: Ask) -> dict[Question, Result]:
        """Log in until the first failure. That stands for the logins which are left out."""
        good, began_s = dict[Question, Result](), time.monotonic()
        is_paused, last = time.time() < self._next_s(), {f.question: f.at_s for f in self._failed}
        for one in sorted(questions, key=lambda q: (q not in self._worked, last.get(q, 0))):
            is_spare = time.monotonic() > began_s + HURRY_S and _follows(one, good)
            if (is_spare and one not in last) or (is_paused and one not in self._worked):
                continue
            failure = Failure(one, time.time(), self._started_s(one), *LATE)
            self._save([*self._failed, failure], good)  # this process may be killed meanwhile
            if (result := ask(one)) and is_status(*result):
                good[one], self._failed = result, [f for f in self._failed if f.question != one]
            elif result:
                self._failed.append(failure._replace(code=result[0], said=result[1]))
                break
        self._save(self._failed, good)
        failed = {f.question: f for f in self._failed}
        left = (q for q in questions if q in failed or not _follows(q, good))
        return good | {one: self._told(one, failed.get(one)) for one in left}

    def _told(self, question: Question, own: Failure | None) -> Result:
        if not self._failed:
            return LATE
        failure = own or self._failed[-1]
        whose = f"not tried after a failure on {failure.question.asker}: "
        when = time.strftime("%H:%M", time.localtime(self._next_s()))
        pause = f"no login before {when}, unless you delete {shlex.quote(self._notes.name)}"
        return failure.code, f"{whose * (failure.question != question)}{failure.said}; {pause}"

    def _next_s(self) -> float:
        *_, before, last = 0, 0, *(one.at_s for one in self._failed)
        if self._calls > 1:
            return last + self._calls * HOUR_S / 2
        return max(last + SECOND_TRY_S, before + HOUR_S)

    def _started_s(self, question: Question) -> int:
        """A start is a login that has worked, as after a corrected password."""
        starts = self._site.cib.root.iterfind("status//*[@operation='start'][@rc-code='0']")
        own = (one for one in starts if one.get("operation_key") == f"{question.device}_start_0")
        return max((int(one.get("last-rc-change", 0)) for one in own), default=0)

    def _save(self, failed: list[Failure], good: Collection[Question]) -> None:
        self._notes.truncate(0)
        print(json.dumps([failed[-32:], [*good]]), file=self._notes, flush=True)


def _follows(question: Question, good: Collection[Question]) -> bool:
    """Return whether its node could log in, and the device knows its target."""
    return question.asker in {q.asker for q in good} and question[:2] in {q[:2] for q in good}
