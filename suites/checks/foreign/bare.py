"""A bare Debian: apt and the essential packages, and nothing that Quorate needs."""

import json
import os
import platform
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

from quorate.host.tree.archive import mirror
from quorate.host.tree.build import NO_SERVICES
from quorate.lab.images.debian import OWN_NAMESPACES
from quorate.paths import CHECKOUT

from suites.checks.foreign import root as foreign

ARCHIVES = CHECKOUT / "build/roots"
"""mmdebstrap builds each release once. `make clean` removes them."""
INSTALL = "apt-get install --yes --no-install-recommends </dev/null"
TRUSTING = "export SSL_CERT_FILE=/srv/authorities.crt PIP_CERT=/srv/authorities.crt"
"""A company's proxy is among this machine's authorities alone."""


def unpack(release: str, root: Path) -> None:
    """Make `root` a bare Debian `release`, with a user and a clone of this checkout."""
    archive = ARCHIVES / f"{release}.tar"
    if not archive.exists():
        ARCHIVES.mkdir(parents=True, exist_ok=True)
        part = archive.with_suffix(".part.tar")
        options = ("--quiet", "--variant=apt", *_options_for_mirror())
        words = ("mmdebstrap", *options, release, part, mirror())
        subprocess.run([*OWN_NAMESPACES, *words], check=True)
        part.rename(archive)
    root.mkdir()
    subprocess.run(["tar", "-xf", archive, "-C", root, "--exclude=./dev/*"], check=True)
    policy = root / "usr/sbin/policy-rc.d"
    policy.write_bytes(NO_SERVICES)  # they would run in this machine's network
    policy.chmod(0o755)
    shutil.copyfile(Path("/", foreign.AUTHORITIES), root / "srv/authorities.crt")
    foreign.add_network_and_user(root)
    foreign.copy_project(root / foreign.PROJECT)


def _options_for_mirror() -> list[str]:
    """Return mmdebstrap's option for a mirror that is a snapshot, if this machine's apt has it."""
    settings = subprocess.check_output(
        ["apt-config", "dump", "Acquire::Check-Valid-Until"], text=True
    )
    return [f"--aptopt={line}" for line in settings.splitlines()]


def run(root: Path, lines: str, status: int = 0, *, as_user: bool = False) -> str:
    """Type `lines` into bash in the home folder, and return the output. It must end with `status`.

    They come through standard input, so a program that reads it would swallow the later ones.
    """
    done = subprocess.run(
        foreign.command(root, f"cd; {TRUSTING}; exec bash", as_user=as_user),
        input=lines,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert done.returncode == status, done.stdout[-5000:]
    return done.stdout


def may_download_python() -> bool:
    """Return whether uv may reach its makers' server, which is no mirror of Debian or PyPI."""
    return os.environ.get("UV_PYTHON_DOWNLOADS") == "automatic"


def offer_this_python(root: Path) -> str:
    """Put this Python into `root` as a download for uv. Return the line that makes uv take it."""
    with tarfile.open(root / "srv/python.tar.gz", "w:gz", compresslevel=0) as archive:
        archive.add(Path(sys.base_prefix).resolve(), "python", filter=_only_of_python)
    major, minor, patch = sys.version_info[:3]
    download = {
        "name": "cpython",
        "arch": {"family": platform.machine(), "variant": None},
        "os": "linux",
        "libc": "gnu",
        "major": major,
        "minor": minor,
        "patch": patch,
        "url": "file:///srv/python.tar.gz",
    }
    (root / "srv/pythons.json").write_text(json.dumps({"this": download}))
    return "export UV_PYTHON_DOWNLOADS_JSON_URL=/srv/pythons.json"


def _only_of_python(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
    """Leave out `member` if it is an added library, or a link to another file of this machine."""
    return None if "/site-packages/" in member.name or member.linkname.startswith("/") else member
