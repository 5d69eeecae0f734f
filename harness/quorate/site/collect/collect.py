"""`quorate collect`: the files of nodes and what runs there, over ssh, without their secrets.

Each node gets two visits. The first fetches its files and its state. The second asks it for what
these name, also for what only another node's files name. Each login at a fence device is a visit
of its own, so that none follows a failed one.
"""

import os
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from io import BytesIO
from pathlib import Path, PurePosixPath

from quorate import machine
from quorate.errors import InputError, LabError
from quorate.files import write_text
from quorate.site import outgoing
from quorate.site.collect import fence_logins, logs as collect_logs, probes
from quorate.site.collect.fence_logins import Question, Result
from quorate.site.fencing import status as fence_status
from quorate.site.read.files import Files
from quorate.site.read.reports import ASIDE
from quorate.site.read.running import NO_ANSWER
from quorate.site.secrets import Secrets, masked
from quorate.site.site import Site
from quorate.text import named

UNREADABLE = "unreadable.txt"
"""Lists the paths that a node has, and the user may not read."""
DIGESTS = "running/digests.out"
STATUS = "running/fence-status.out"
DEADLINE_S = 180
SCRIPT = Path(__file__).with_name("collect.sh")
FUNCTIONS = Path(__file__).with_name("collect_running.sh")
HERE = ""
"""The host that stands for this machine, without ssh."""


@dataclass
class Visit:
    """What one host gave."""

    host: str
    node: str = ""
    """Its own name."""
    files: dict[str, str] = field(default_factory=dict)
    """By their relative paths."""
    error: str = ""
    """Why it gave nothing, with the way out."""
    status: int | None = None
    output: str = ""
    """These two are of the last script."""

    @property
    def answered(self) -> bool:
        """Whether the last script ran to its end."""
        return self.status == 0


@dataclass(frozen=True)
class Login:
    """How a script gets to the hosts."""

    ssh: Sequence[str]
    sudo: bool = False
    within_s: float | None = None
    """For all visits together. Without it, one host is read after the other: ssh may ask."""
    asks_devices: bool = True
    """Whether each node asks the fence devices for the status of the others."""

    def visit(self, visits: list[Visit], script: Callable[[Visit], bytes], until_s: float) -> None:
        """Run `script(visit)` on each host, until the monotonic time `until_s` at the latest."""
        if self.within_s is None:
            for visit in visits:
                self._run_script(visit, script(visit), DEADLINE_S)
            return
        left_s = max(1, until_s - time.monotonic())
        with ThreadPoolExecutor(max(1, len(visits))) as threads:
            [*threads.map(lambda visit: self._run_script(visit, script(visit), left_s), visits)]

    def _run_script(self, visit: Visit, script: bytes, left_s: float) -> None:
        """Run `script` on the host of `visit` within `left_s`, and store the result in `visit`."""
        shell = "sudo -n sh" if self.sudo else "sh"
        command = [*self.ssh, visit.host, shell] if visit.host else machine.outside(shell.split())
        if not visit.host and machine.is_in_tree() and os.geteuid():
            visit.error = (
                "this node: only root can read it from the Debian tree; type the same with sudo"
            )
            return
        name = visit.host or "this node"
        hint = f"; try `ssh {visit.host}`" if visit.host else ""
        try:
            done = subprocess.run(
                command, input=script, capture_output=True, timeout=left_s, check=False
            )
        except subprocess.TimeoutExpired:
            visit.status, visit.output = None, ""
            visit.error = f"{name}: no answer in {left_s:.0f} s{hint}"
            return
        visit.status, visit.output = done.returncode, done.stdout.decode(errors="replace")
        if done.returncode:
            last_line = done.stderr.decode(errors="replace").strip().rpartition("\n")[2]
            visit.error = f"{name}: {last_line or 'ssh failed'}{hint}"


def fetch(hosts: Iterable[str], login: Login, since: str | None = None) -> list[Visit]:
    """Return the files and the state of `hosts`, and their logs from the time `since`.

    Raises:
        InputError: a host does not understand `since`, the time from which logs are wanted.
    """
    began_s, within_s = time.monotonic(), login.within_s or 0
    visits = [Visit(host) for host in dict.fromkeys(hosts)]
    script = collect_logs.script(since) if since else b""
    script += SCRIPT.read_bytes() + b"\n" + FUNCTIONS.read_bytes() + b"what_runs\n"
    # A host that does not answer must leave time for the second visit to the others.
    login.visit(visits, lambda _: script, began_s + within_s * 2 / 3)
    if since and any(visit.status == collect_logs.BAD_TIME for visit in visits):
        raise InputError(
            f"--since {since}: write a past time, as '2026-03-08 02:00' or '3 hours ago'"
        )
    shared = list[str]()
    for visit in (visit for visit in visits if visit.answered):
        try:
            visit.node, visit.files = unpack(visit.host or "this node", visit.output, shared)
        except LabError as error:
            visit.error = str(error)
    _run_probes([visit for visit in visits if visit.files], login, began_s + within_s)
    return visits


def _run_probes(visits: list[Visit], login: Login, until_s: float) -> None:
    """Log in a second time to ask the running nodes, and add the answers to `visits`."""
    site = Site(as_files(visits, ""))
    members = {running.host: node for node, running in site.running.items()}
    asked = [visit for visit in visits if visit.node in members]
    left_s = until_s - time.monotonic() if login.within_s else DEADLINE_S
    calls = {visit.host: probes.script(site, members[visit.node], left_s) for visit in asked}
    login.visit(asked, lambda visit: FUNCTIONS.read_bytes() + calls[visit.host].encode(), until_s)
    known_digests: list[str] = []
    for visit in asked:
        outputs = _split_files(visit.output)
        answers = {name: text for name, text in outputs if name.startswith("running/")}
        if DIGESTS in answers:
            answers[DIGESTS] = _number_digests(answers[DIGESTS], known_digests)
        visit.files |= {name: masked(text) for name, text in answers.items()}
        if not visit.answered:
            visit.files["running/paths.out"] = NO_ANSWER
    if login.asks_devices:
        site = Site(as_files(visits, ""))  # now with the history of fencings
        askers = {members[visit.node]: visit for visit in asked if visit.answered}
        _ask_fence_devices(site, askers, login, until_s)


def _ask_fence_devices(site: Site, nodes: dict[str, Visit], login: Login, until_s: float) -> None:
    """Let each of `nodes` ask for the power of the others, and add the answers to its files."""
    ask = partial(_ask_fence_device, site, nodes, login, until_s)
    accounts = fence_logins.by_account(site, nodes).values()
    runs_on_each_node = any(visit.host == HERE for visit in nodes.values())
    callers = len(site.nodes) if runs_on_each_node else 1

    def ask_account(questions: list[Question]) -> dict[Question, Result]:
        """Return the fence devices' results for `questions`, which all use one account."""
        return fence_logins.answers(site, questions, ask, callers)

    results: dict[Question, Result] = {}
    with ThreadPoolExecutor(len(accounts) + 1) as threads:
        map_accounts = threads.map if login.within_s else map
        for answers in map_accounts(ask_account, accounts):
            results |= answers
    for (device, target, node), (code, message) in sorted(results.items()):
        earlier_lines = nodes[node].files.get(STATUS, "")
        if earlier_lines != NO_ANSWER:
            nodes[node].files[STATUS] = f"{earlier_lines}{device}\t{target}\t{code}\t{message}\n"


def _ask_fence_device(
    site: Site, nodes: dict[str, Visit], login: Login, until_s: float, question: Question
) -> Result | None:
    """Have a node ask a fence device `question`; return the result, or None if not asked."""
    left_s = until_s - time.monotonic() - 2 if login.within_s else DEADLINE_S
    if left_s < 1:
        return None
    visit = Visit(nodes[question.asker].host)
    script = probes.fence_status_script(site, question.device, question.target, left_s)
    login.visit([visit], lambda _: FUNCTIONS.read_bytes() + script.encode(), until_s)
    answer = dict(_split_files(visit.output)).get(STATUS, "")
    if answer == NO_ANSWER:
        nodes[question.asker].files[STATUS] = answer
        return None
    code, _, output = answer.partition("\n")
    if code == "busy":
        return None
    return (int(code), fence_status.message(output)) if code.isdigit() else fence_logins.LATE


def as_files(visits: Iterable[Visit], name: str) -> Files:
    """Return the files of `visits`, as `check` would find them in the folder of `collect`."""
    files = Files(name)
    for node, texts in sorted({visit.node: visit.files for visit in visits}.items()):
        for path in sorted(texts):
            if not (ASIDE.search(path) or collect_logs.is_history(path)):
                files.read(f"{node}/{path}", BytesIO(texts[path].encode()))
    files.finish()
    return files


def unpack(host: str, output: str, shared: list[str]) -> tuple[str, dict[str, str]]:
    """Return a node's own name, and its files by their relative paths, from the output of `SCRIPT`.

    `shared` has DRBD's secrets of the nodes before it, and gets those of this one.

    Raises:
        LabError: it has no file of a cluster.
    """
    pairs = _split_files(output)
    raw = dict(pairs)
    files = {
        name: _mask_file(name, text, shared)
        for name, text in raw.items()
        if not collect_logs.is_history(name)
    }
    files |= collect_logs.cleaned_history(raw)
    if unreadable := sorted({path for name, path in pairs if name == UNREADABLE}):
        files[UNREADABLE] = "".join(unreadable)
    node = files.pop("node", "").strip()
    if not re.fullmatch(r"\w[\w.-]*", node) or "cib.xml" not in files:
        raise LabError(f"{host}: no CIB can be read there; log in as root, or add --sudo")
    return node, files


def secrets_of(output: str) -> Secrets:
    """Return the secrets that `unpack` takes out of `output`."""
    return outgoing.secrets_in(text for _, text in _split_files(output))


def _split_files(output: str) -> list[tuple[str, str]]:
    """Return the name and the text of each file in a script's `output`. A NUL precedes both."""
    fields = output.split("\0")[1:]
    files = zip(fields[::2], fields[1::2], strict=False)
    return [(name, text) for name, text in files if _stays_inside(name)]


def _mask_file(name: str, text: str, shared: list[str]) -> str:
    """Return `text`, the content of a node's file `name`, with numbered masks for its secrets."""
    is_file = not name.startswith(("handlers/", "running/")) or name.startswith("running/guest-")
    masked_text = outgoing.configuration(text) if is_file else masked(text)
    return outgoing.with_numbered_secrets(text, masked_text, shared)


def _number_digests(output: str, known: list[str]) -> str:
    """Return `output` with each digest replaced by its index in `known`; add new ones there.

    A password could be guessed from the digest of its file. A number only shows equal contents.
    """
    if output == NO_ANSWER:
        return output
    lines = []
    for first, second, path in re.findall(r"(?m)^([\da-f]{64}) ([\da-f]{64}) (.+)", output):
        known += (first, second)
        lines.append(f"content {known.index(first)},{known.index(second)} {path}\n")
    return "".join(lines)


def _stays_inside(name: str) -> bool:
    """Return whether the path `name` is relative, and cannot lead out of its folder."""
    path = PurePosixPath(name)
    return bool(path.parts) and not path.is_absolute() and ".." not in path.parts


def save_visits(visits: list[Visit], into: Path) -> list[str]:
    """Store the files of each node in the empty folder `into`. Return what could not be read.

    Raises:
        LabError: a file cannot be written. None stays then: a part would pass for a cluster.
    """
    errors = [visit.error for visit in visits if visit.error]
    answered = [visit for visit in visits if visit.files]
    try:
        for visit in answered:
            _save_files(visit, into)
    except LabError, OSError:
        for visit in answered:
            shutil.rmtree(into / visit.node, ignore_errors=True)
        raise
    for visit in answered:
        if paths := visit.files.get(UNREADABLE, "").splitlines():
            errors.append(
                f"{visit.host}: cannot read {named(paths)}; log in as root, or add --sudo"
            )
        elif outputs := [name for name, text in visit.files.items() if text == NO_ANSWER]:
            errors.append(
                f"{visit.host}: no answer for {named(outputs)}; `quorate check` tells more"
            )
    return errors


def _save_files(visit: Visit, into: Path) -> None:
    """Write the files of `visit` below `into`, which only its owner may read."""
    into.mkdir(parents=True, exist_ok=True)
    into.chmod(0o700)  # also one that was there, and empty
    for name, text in visit.files.items():
        file = into / visit.node / name
        file.parent.mkdir(parents=True, exist_ok=True)
        write_text(file, text)


def login_command(ssh: str, hosts: list[str]) -> list[str]:
    """Return the value `ssh` of the option `--ssh` split into words, after checking `hosts`.

    Raises:
        InputError: it or a host cannot be used.
    """
    if any(host.startswith("-") or not host for host in hosts):
        raise InputError("a host is empty, or begins with a dash; options of ssh belong in --ssh")
    try:
        return shlex.split(ssh) or ["ssh"]
    except ValueError as error:
        raise InputError(f"--ssh: {error}; write it as for a shell") from None
