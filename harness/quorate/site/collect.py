"""`quorate collect`: the files of a node over the user's own ssh, without their secrets."""

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path, PurePosixPath

from quorate.errors import LabError

SECRET = r"[\w-]*(?:pass|pwd|secret|community|token|credential|key(?![_-]?(?:file|path)))[\w-]*"
"""The name of a parameter whose value is a secret."""
QUOTED = r"""(?:"[^"]*"|'[^']*')"""
MASK = '"****"'
PAIR = re.compile(rf"<nvpair\b(?:[^<>\"']|{QUOTED})*>")
SECRETS = (
    (rf"(shared-secret\s+)(?:{QUOTED}|[^\s;]+)", rf"\1{MASK}"),
    (r"(^[ \t#]*key *:).*", r"\1 ****"),
    (rf"(\s(?:passwd|op-(?:restart-)?digest)=){QUOTED}", rf"\1{MASK}"),  # a digest can be cracked
    (r"((?:pass\w*|secret|token)=)(?:&quot;.*?&quot;|[^\s,\"'<]+)", r"\1****"),
    (r"(://[^\s/:@\"']+:)[^\s/\"']+@", r"\1****@"),
    (rf"(<recipient\b[^>]*\svalue=){QUOTED}", rf"\1{MASK}"),  # a web hook's address is its key
)
DEADLINE_S = 180


def fetch(host: str, ssh: Sequence[str], *, sudo: bool) -> tuple[str, dict[str, str]]:
    """Return a node's own name, and its files by their relative paths.

    Raises:
        LabError: it cannot be reached, or has no file of a cluster.
    """
    command = [*ssh, host, "sudo -n sh" if sudo else "sh"]
    script = Path(__file__).with_name("collect.sh").read_bytes()
    try:
        done = subprocess.run(
            command, input=script, capture_output=True, timeout=DEADLINE_S, check=False
        )
    except subprocess.TimeoutExpired:
        raise LabError(f"{host}: no answer in {DEADLINE_S} s; try `ssh {host}`") from None
    if done.returncode:
        said = done.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        raise LabError(f"{host}: {said or 'ssh failed'}; try `ssh {host}`")
    parts = done.stdout.decode(errors="replace").split("\0")[1:]
    pairs = zip(parts[::2], parts[1::2], strict=False)
    files = {name: masked(text) for name, text in pairs if _stays_inside(name)}
    node = files.pop("node", "").strip()
    if not re.fullmatch(r"\w[\w.-]*", node) or "cib.xml" not in files:
        raise LabError(f"{host}: no CIB can be read there; log in as root, or add --sudo")
    return node, files


def masked(text: str) -> str:
    """Return a file without its secrets."""
    text = PAIR.sub(lambda found: _masked_pair(found[0]), text)
    for pattern, replacement in SECRETS:
        text = re.sub(pattern, replacement, text, flags=re.MULTILINE | re.IGNORECASE)
    return text


def _masked_pair(pair: str) -> str:
    secret = re.search(rf"\sname=[\"'](?:{SECRET}|#digests-all)[\"']", pair, re.IGNORECASE)
    of_state = re.search(r"\sname=.(master|fail-count|last-failure)-", pair)  # and a resource's id
    return re.sub(rf"(\svalue=){QUOTED}", rf"\1{MASK}", pair) if secret and not of_state else pair


def _stays_inside(name: str) -> bool:
    path = PurePosixPath(name)
    return bool(path.parts) and not path.is_absolute() and ".." not in path.parts
