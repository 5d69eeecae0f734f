"""The signature of Debian's list of packages, verified by this machine's gpgv or sqv."""

import base64
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from .common import HERE, TreeError

KEYS = HERE / "debian-keys.asc"
"""From the package debian-archive-keyring: the archive keys of Debian 12 and 13, and the release
key of Debian 13. https://ftp-master.debian.org/keys.html has their fingerprints."""
ARMOUR = re.compile(r"BEGIN PGP PUBLIC KEY BLOCK-----\n(?:.+\n)*\n((?:[\w+/][\w+/=]*\n)+)")


def signed_text(message: bytes) -> str | None:
    """Return the text that one of Debian's keys has signed, or None. Text around it is left out.

    Raises:
        TreeError: this machine has no program that verifies a signature.
    """
    with tempfile.TemporaryDirectory(prefix="quorate-") as name:
        folder = Path(name)
        (folder / "keys").write_bytes(
            b"".join(map(base64.b64decode, ARMOUR.findall(KEYS.read_text())))
        )
        (folder / "message").write_bytes(message)
        return (folder / "text").read_text("utf-8") if _has_good_signature(folder) else None


def _has_good_signature(folder: Path) -> bool:
    """Return whether the file `message` in `folder` is signed by one of the `keys` there."""
    files = ("--keyring", "./keys", "--output", "text", "message")
    if gpgv := shutil.which("gpgv") or shutil.which("gpgv2"):
        # gpgv fails if it lacks any one key, and the key of the next release will sign too.
        done = _run_in([gpgv, "--homedir", ".", "--status-fd", "1", *files], folder)
        results = set(re.findall(rb"(?m)^\[GNUPG:\] (\w+)", done.stdout))
        is_sound = not results & {b"BADSIG", b"ERROR", b"NODATA", b"UNEXPECTED"}
        return b"GOODSIG" in results and is_sound and done.stdout.count(b"] PLAINTEXT ") == 1
    if sqv := shutil.which("sqv"):
        return _run_in([sqv, "--cleartext", *files], folder).returncode == 0
    raise TreeError("Debian's signature cannot be verified; install gpgv (package gnupg2) or sqv")


def _run_in(command: list[str], folder: Path) -> subprocess.CompletedProcess[bytes]:
    """Run `command` in `folder`, and capture its output. It may fail."""
    return subprocess.run(command, cwd=folder, capture_output=True, check=False)
