"""The root file system of a Linux that is not Debian: no apt, dpkg, compiler or keys; Python 3.9.

It is made of Debian 11's packages, and then loses all that shows it.
"""

import hashlib
import os
import shutil
import subprocess
from pathlib import Path

from quorate.host.tree.archive import mirror
from quorate.lab.images.debian import OWN_NAMESPACES
from quorate.paths import CHECKOUT

ENTER = Path(__file__).with_name("enter.sh")
PROJECT = "var/lib/builds/quorate"
"""The checkout. In /var, as with Jenkins, it lies where the tree has folders of its own."""
USER = "--userspec=1000:1000"
PACKAGES = "python3,make,gpgv,ca-certificates,mawk,netbase"
OF_DEBIAN = (
    *("usr/bin/apt*", "usr/bin/dpkg*", "usr/sbin/dpkg*", "usr/lib/apt", "usr/lib/dpkg"),
    *("etc/apt", "etc/dpkg", "etc/debian_version", "var/lib/apt", "var/lib/dpkg", "var/cache/*"),
    *("usr/share/keyrings", "usr/bin/perl*", "etc/os-release"),
)
AUTHORITIES = "etc/ssl/certs/ca-certificates.crt"


def build(root: Path) -> None:
    """Build the root file system, with a user and this machine's way to the network."""
    options = ("--quiet", "--variant=essential", f"--include={PACKAGES}")
    subprocess.run(
        [*OWN_NAMESPACES, "mmdebstrap", *options, "bullseye", root, mirror()], check=True
    )
    strip(root)


def strip(root: Path) -> None:
    """Make another Linux of a Debian."""
    for path in [path for pattern in OF_DEBIAN for path in root.glob(pattern)]:
        shutil.rmtree(path) if path.is_dir() and not path.is_symlink() else path.unlink()
    (root / "etc/os-release").write_text('ID=other\nVERSION_ID="9"\nPRETTY_NAME="Other Linux 9"\n')
    shutil.copyfile(Path("/", AUTHORITIES), root / AUTHORITIES)
    add_network_and_user(root)


def add_network_and_user(root: Path) -> None:
    """Give `root` the name servers of this machine, and the account of `USER`."""
    for name in ("etc/resolv.conf", "etc/hosts"):
        shutil.copyfile(Path("/", name), root / name)
    with (root / "etc/passwd").open("a") as accounts:
        accounts.write("ada:x:1000:1000::/home/ada:/bin/sh\n")
    (root / "home/ada").mkdir()
    os.chown(root / "home/ada", 1000, 1000)


def copy_project(folder: Path) -> None:
    """Make a folder a clone of this checkout, with the changes that are not committed yet."""
    git = ("git", "-c", "safe.directory=*", "-C", str(folder))
    folder.mkdir(parents=True, exist_ok=True)
    for words in (
        ("-c", "init.defaultBranch=main", "init", "--quiet"),
        ("fetch", "--quiet", str(CHECKOUT), "HEAD"),
        ("reset", "--quiet", "--hard", "FETCH_HEAD"),
    ):
        subprocess.run([*git, *words], check=True)
    changed = subprocess.check_output(["git", "diff", "--binary", "HEAD"], cwd=CHECKOUT)
    subprocess.run([*git, "apply", "--index", "--allow-empty"], input=changed, check=True)


def command(root: Path, line: str, *, as_user: bool = False) -> list[str]:
    """Return the command that runs a line of shell in the root file system."""
    return ["sh", str(ENTER), str(root), *[USER] * as_user, "sh", "-ec", line]


def contents(root: Path) -> dict[str, str]:
    """Return the mode, the owner and the content of each file outside the project."""
    found = {}
    for folder, folders, files in os.walk(root):
        folders[:] = [name for name in folders if Path(folder, name) != root / PROJECT]
        for path in (Path(folder, name) for name in (*folders, *files)):
            facts = path.lstat()
            described = f"{facts.st_mode:o} {facts.st_uid}:{facts.st_gid} {_content(path)}"
            found[str(path.relative_to(root))] = described
    return found


def _content(path: Path) -> str:
    if path.is_symlink():
        return str(path.readlink())
    return hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else ""


def changes(before: dict[str, str], after: dict[str, str]) -> list[str]:
    """Return the files that are new, gone or different."""
    return sorted({path for path, _ in before.items() ^ after.items()})
