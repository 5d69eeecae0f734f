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
    for member in members:
        if {member.get("in_ccm"), member.get("crmd")} & {"false", "offline", "0"}:
            return True
    pending = '.*status="pending"'
    return any(any(running.lines("fencings", pending)) for running in site.running.values())


def by_account(site: Site, askers: Collection[str]) -> dict[str, list[Question]]:
    """Return the status questions that the nodes `askers` put to fence devices, by account.

    Each node asks about a neighbour first.
    """
    questions: dict[str, list[Question]] = {}
    fencing_of = fencing.of_each(site)
    nodes = [*fencing_of]
    for distance in range(1, len(nodes)):
        for target, asker in zip(nodes, nodes[distance:] + nodes[:distance], strict=True):
            if asker not in askers:
                continue
            for device in fencing_of[target].devices:
                is_sbd = re.search("sbd|watchdog", device.type)  # its disks are read anyway
                if not (is_sbd or locations.ban(site, device.id, asker)):
                    question = Question(device.id, target, asker)
                    questions.setdefault(agent_call.account(device), []).append(question)
    return questions


def answers(site: Site, questions: list[Question], ask: Ask, calls: int) -> dict[Question, Result]:
    """Put `questions` to the fence devices of one account with `ask`, and return each result.

    `calls` machines do that, and each keeps its own count of failed logins.
    """
    if is_fencing(site):
        return dict.fromkeys(questions, BUSY)
    device = site.cib.resources[questions[0].device]
    if not any(re.search("user|login|pass|community", name) for name in device.params):
        return {question: ask(question) or LATE for question in questions}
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
    message: str


class Account:
    """An account at a fence device. A file keeps its failed and good logins between calls."""

    def __init__(self, site: Site, notes: TextIO, calls: int) -> None:
        self._site, self._notes, self._calls = site, notes, calls
        self._failures: list[Failure] = []
        self._worked: list[Question] = []
        notes.seek(0)
        with suppress(ValueError, TypeError):
            failed, worked = json.load(notes)
            stored = (Failure(Question(*question), *rest) for question, *rest in failed)
            self._failures = [
                failure
                for failure in stored
                if failure.started_s >= self._last_start_s(failure.question)
            ]
            self._worked = [Question(*question) for question in worked]

    def answers(self, questions: list[Question], ask: Ask) -> dict[Question, Result]:
        """Return the result of each of `questions`. The first failure stands for the rest."""
        results = self._log_in(questions, ask)
        self._save(self._failures, results)
        failures = {failure.question: failure for failure in self._failures}
        return results | {
            question: self._result_of_failure(question, failures.get(question))
            for question in questions
            if question in failures or not _is_implied(question, results)
        }

    def _log_in(self, questions: list[Question], ask: Ask) -> dict[Question, Result]:
        """Ask `questions` until a login fails, and return the results of those that worked.

        Those that worked last time come first.
        """
        good: dict[Question, Result] = {}
        hurry_s = time.monotonic() + HURRY_S
        is_paused = time.time() < self._next_try_s()
        failed_s = {failure.question: failure.at_s for failure in self._failures}

        def rank(question: Question) -> tuple[bool, float]:
            """Return a sort key: logins that worked last time first, the latest failure last."""
            return question not in self._worked, failed_s.get(question, 0)

        for question in sorted(questions, key=rank):
            is_spare = time.monotonic() > hurry_s and _is_implied(question, good)
            if is_spare and question not in failed_s:
                continue
            if is_paused and question not in self._worked:
                continue
            attempt = Failure(question, time.time(), self._last_start_s(question), *LATE)
            self._save([*self._failures, attempt], good)  # this process may be killed meanwhile
            result = ask(question)
            if not result:
                continue
            if not is_status(*result):
                self._failures.append(attempt._replace(code=result[0], message=result[1]))
                break
            good[question] = result
            self._failures = [failure for failure in self._failures if failure.question != question]
        return good

    def _result_of_failure(self, question: Question, failure: Failure | None) -> Result:
        """Return the exit code and the message for a `question` that got no good answer.

        They come from its own `failure`, or else from the account's last one.
        """
        if not self._failures:
            return LATE
        failure = failure or self._failures[-1]
        message = failure.message
        if failure.question != question:
            message = f"not tried after a failure on {failure.question.asker}: {message}"
        when = time.strftime("%H:%M", time.localtime(self._next_try_s()))
        pause = f"no login before {when}, unless you delete {shlex.quote(self._notes.name)}"
        return failure.code, f"{message}; {pause}"

    def _next_try_s(self) -> float:
        """Return the earliest time at which a login that has not worked before may be tried."""
        times_s = [0, 0, *(failure.at_s for failure in self._failures)]
        second_last_s, last_s = times_s[-2:]
        if self._calls > 1:
            return last_s + self._calls * HOUR_S / 2
        return max(last_s + SECOND_TRY_S, second_last_s + HOUR_S)

    def _last_start_s(self, question: Question) -> int:
        """Return when Pacemaker last started the device of `question`, which is a good login."""
        starts = self._site.cib.root.iterfind("status//*[@operation='start'][@rc-code='0']")
        key = f"{question.device}_start_0"
        of_device = (start for start in starts if start.get("operation_key") == key)
        return max((int(start.get("last-rc-change", 0)) for start in of_device), default=0)

    def _save(self, failures: list[Failure], good: Collection[Question]) -> None:
        """Store the latest `failures` and the `good` logins in the account's notes."""
        self._notes.truncate(0)
        print(json.dumps([failures[-32:], [*good]]), file=self._notes, flush=True)


def _is_implied(question: Question, good: Collection[Question]) -> bool:
    """Return whether the `good` logins already cover the asker and the target of `question`."""
    gets_in = any(login.asker == question.asker for login in good)
    targets = {(login.device, login.target) for login in good}
    return gets_in and (question.device, question.target) in targets
