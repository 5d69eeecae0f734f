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
from io import BytesIO
from pathlib import Path, PurePosixPath

from quorate import machine
from quorate.errors import InputError, LabError
from quorate.files import write_text
from quorate.site import outgoing
from quorate.site.collect import fence_logins, logs as collect_logs, probes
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
        """Run a script on each host. `until_s` is a time of the monotonic clock."""
        if self.within_s is None:
            for visit in visits:
                self._run(visit, script(visit), DEADLINE_S)
            return
        left_s = max(1, until_s - time.monotonic())
        with ThreadPoolExecutor(max(1, len(visits))) as threads:
            [*threads.map(lambda visit: self._run(visit, script(visit), left_s), visits)]

    def _run(self, visit: Visit, script: bytes, left_s: float) -> None:
        shell = "sudo -n sh" if self.sudo else "sh"
        command = [*self.ssh, visit.host, shell] if visit.host else machine.outside(shell.split())
        if not visit.host and machine.is_in_tree() and os.geteuid():
            visit.error = (
                "this node: only root can read it from the Debian tree; type the same with sudo"
            )
            return
        name, hint = visit.host or "this node", f"; try `ssh {visit.host}`" * bool(visit.host)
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
            said = done.stderr.decode(errors="replace").strip().rpartition("\n")[2]
            visit.error = f"{name}: {said or 'ssh failed'}{hint}"


def fetch(hosts: Iterable[str], login: Login, since: str | None = None) -> list[Visit]:
    """Read some hosts.

    Raises:
        InputError: a host does not understand `since`, the time from which logs are wanted.
    """
    visits, began_s = [Visit(host) for host in dict.fromkeys(hosts)], time.monotonic()
    logs, within_s = collect_logs.script(since) if since else b"", login.within_s or 0
    first = logs + SCRIPT.read_bytes() + b"\n" + FUNCTIONS.read_bytes() + b"what_runs\n"
    # A host that does not answer must leave time for the second visit to the others.
    login.visit(visits, lambda _: first, began_s + within_s * 2 / 3)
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
    _ask([visit for visit in visits if visit.files], login, began_s + within_s)
    return visits


def _ask(visits: list[Visit], login: Login, until_s: float) -> None:
    site, contents = Site(as_files(visits, "")), list[str]()
    members = {own.host: node for node, own in site.running.items()}
    asked = [visit for visit in visits if visit.node in members]
    left_s = until_s - time.monotonic() if login.within_s else DEADLINE_S
    calls = {one.host: probes.script(site, members[one.node], left_s).encode() for one in asked}
    login.visit(asked, lambda visit: FUNCTIONS.read_bytes() + calls[visit.host], until_s)
    for visit in asked:
        answers = {name: text for name, text in _parts(visit.output) if name.startswith("running/")}
        if DIGESTS in answers:
            answers[DIGESTS] = _numbered(answers[DIGESTS], contents)
        visit.files |= {name: masked(text) for name, text in answers.items()}
        if not visit.answered:
            visit.files["running/paths.out"] = NO_ANSWER
    if login.asks_devices:
        site = Site(as_files(visits, ""))  # now with the history of fencings
        _log_in(site, {members[one.node]: one for one in asked if one.answered}, login, until_s)


def _log_in(site: Site, nodes: dict[str, Visit], login: Login, until_s: float) -> None:
    def ask(one: fence_logins.Question) -> fence_logins.Result | None:
        left_s = until_s - time.monotonic() - 2 if login.within_s else DEADLINE_S
        if left_s < 1:
            return None
        visit, script = Visit(nodes[one.asker].host), probes.of_device(site, *one[:2], left_s)
        login.visit([visit], lambda _: FUNCTIONS.read_bytes() + script.encode(), until_s)
        if (text := dict(_parts(visit.output)).get(STATUS, "")) == NO_ANSWER:
            nodes[one.asker].files[STATUS] = text
            return None
        code, _, said = text.partition("\n")
        if code == "busy":
            return None
        return (int(code), fence_status.message(said)) if code.isdigit() else fence_logins.LATE

    accounts = fence_logins.by_account(site, nodes).values()
    calls = len(site.nodes) if any(one.host == HERE for one in nodes.values()) else 1
    with ThreadPoolExecutor(len(accounts) + 1) as threads:
        each = threads.map if login.within_s else map
        found = [*each(lambda own: fence_logins.answers(site, own, ask, calls), accounts)]
    for (device, target, node), (code, said) in sorted(one for own in found for one in own.items()):
        if (before := nodes[node].files.get(STATUS, "")) != NO_ANSWER:
            nodes[node].files[STATUS] = f"{before}{device}\t{target}\t{code}\t{said}\n"


def as_files(visits: Iterable[Visit], name: str) -> Files:
    """Return what some hosts gave, as `check` would find it in the folder of `collect`."""
    files = Files(name)
    for node, own in sorted({visit.node: visit.files for visit in visits}.items()):
        for path in (path for path in sorted(own) if not ASIDE.search(path)):
            if not collect_logs.is_history(path):
                files.read(f"{node}/{path}", BytesIO(own[path].encode()))
    files.finish()
    return files


def unpack(host: str, output: str, shared: list[str]) -> tuple[str, dict[str, str]]:
    """Return a node's own name, and its files by their relative paths, from the output of `SCRIPT`.

    `shared` has DRBD's secrets of the nodes before it, and gets those of this one.

    Raises:
        LabError: it has no file of a cluster.
    """
    pairs = _parts(output)
    raw = dict(pairs)
    files = {
        n: _masked(n, text, shared) for n, text in raw.items() if not collect_logs.is_history(n)
    }
    files |= collect_logs.cleaned(raw)
    if unreadable := sorted({path for name, path in pairs if name == UNREADABLE}):
        files[UNREADABLE] = "".join(unreadable)
    node = files.pop("node", "").strip()
    if not re.fullmatch(r"\w[\w.-]*", node) or "cib.xml" not in files:
        raise LabError(f"{host}: no CIB can be read there; log in as root, or add --sudo")
    return node, files


def secrets_of(output: str) -> Secrets:
    """Return the secrets that `unpack` takes out of `output`."""
    return outgoing.secrets_in(text for _, text in _parts(output))


def _parts(output: str) -> list[tuple[str, str]]:
    parts = output.split("\0")[1:]
    return [pair for pair in zip(parts[::2], parts[1::2], strict=False) if _stays_inside(pair[0])]


def _masked(name: str, text: str, shared: list[str]) -> str:
    is_file = not name.startswith(("handlers/", "running/")) or name.startswith("running/guest-")
    masked_text = outgoing.configuration(text) if is_file else masked(text)
    return outgoing.with_numbered_secrets(text, masked_text, shared)


def _numbered(digests: str, contents: list[str]) -> str:
    """A password can be guessed from the digest of its file, so equal contents get one number."""
    lines = re.findall(r"^([\da-f]{64}) ([\da-f]{64}) (.+)", digests, re.MULTILINE)
    contents += (digest for line in lines for digest in line[:2])
    numbered = (f"content {contents.index(a)},{contents.index(b)} {path}\n" for a, b, path in lines)
    return digests if digests == NO_ANSWER else "".join(numbered)


def _stays_inside(name: str) -> bool:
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
    into.mkdir(parents=True, exist_ok=True)
    into.chmod(0o700)  # also one that was there, and empty
    for name, text in visit.files.items():
        file = into / visit.node / name
        file.parent.mkdir(parents=True, exist_ok=True)
        write_text(file, text)


def login_command(ssh: str, hosts: list[str]) -> list[str]:
    """Return the words of `--ssh`.

    Raises:
        InputError: it or a host cannot be used.
    """
    if any(host.startswith("-") or not host for host in hosts):
        raise InputError("a host is empty, or begins with a dash; options of ssh belong in --ssh")
    try:
        return shlex.split(ssh) or ["ssh"]
    except ValueError as error:
        raise InputError(f"--ssh: {error}; write it as for a shell") from None
