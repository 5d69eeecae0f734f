"""`quorate collect`: the files of a node over the user's own ssh, without their secrets."""

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path, PurePosixPath

from quorate.errors import InputError, LabError
from quorate.site import collect_logs
from quorate.site.secrets import MASK, SHARED_SECRET, masked

UNREADABLE = "unreadable.txt"
"""Lists the paths that a node has, and the user may not read."""
DEADLINE_S = 180
SCRIPT = Path(__file__).with_name("collect.sh")


def fetch(
    host: str, ssh: Sequence[str], shared: list[str], *, sudo: bool, since: str | None = None
) -> tuple[str, dict[str, str]]:
    """Return a node's own name, and its files by their relative paths.

    `shared` has DRBD's secrets of the nodes before it, and gets those of this one.

    Raises:
        LabError: it cannot be reached, or has no file of a cluster.
        InputError: it does not understand `since`, the time from which logs are wanted.
    """
    command = [*ssh, host, "sudo -n sh" if sudo else "sh"]
    script = (collect_logs.script(since) if since else b"") + SCRIPT.read_bytes()
    try:
        done = subprocess.run(
            command, input=script, capture_output=True, timeout=DEADLINE_S, check=False
        )
    except subprocess.TimeoutExpired:
        raise LabError(f"{host}: no answer in {DEADLINE_S} s; try `ssh {host}`") from None
    if since and done.returncode == collect_logs.BAD_TIME:
        raise InputError(
            f"--since {since}: write a past time, as '2026-03-08 02:00' or '3 hours ago'"
        )
    if done.returncode:
        said = done.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        raise LabError(f"{host}: {said or 'ssh failed'}; try `ssh {host}`")
    return unpack(host, done.stdout.decode(errors="replace"), shared)


def unpack(host: str, output: str, shared: list[str]) -> tuple[str, dict[str, str]]:
    """Return what `fetch` does, from the output of `SCRIPT`."""
    parts = output.split("\0")[1:]
    pairs = [*zip(parts[::2], parts[1::2], strict=False)]
    raw = {name: text for name, text in pairs if _stays_inside(name)}
    files = {n: _masked(text, shared) for n, text in raw.items() if not collect_logs.is_history(n)}
    files |= collect_logs.cleaned(raw)
    if unreadable := sorted({path for name, path in pairs if name == UNREADABLE}):
        files[UNREADABLE] = "".join(unreadable)
    node = files.pop("node", "").strip()
    if not re.fullmatch(r"\w[\w.-]*", node) or "cib.xml" not in files:
        raise LabError(f"{host}: no CIB can be read there; log in as root, or add --sudo")
    return node, files


def _masked(text: str, shared: list[str]) -> str:
    """Number DRBD's secrets, so that a check still sees whether two nodes have the same one."""
    secrets = [found["secret"].strip('"') for found in SHARED_SECRET.finditer(text)]
    shared += [one for one in dict.fromkeys(secrets) if one not in shared]
    numbers = (shared.index(one) + 1 for one in secrets)
    return SHARED_SECRET.sub(
        lambda found: found[0].replace(MASK, f"{MASK}{next(numbers, '')}"), masked(text)
    )


def _stays_inside(name: str) -> bool:
    path = PurePosixPath(name)
    return bool(path.parts) and not path.is_absolute() and ".." not in path.parts
