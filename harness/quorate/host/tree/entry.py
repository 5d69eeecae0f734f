"""Programs in the tree: a user's command with the machine's files, or apt without them."""

import os
import pwd
import re
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import pairwise
from pathlib import Path
from typing import IO, NoReturn

from . import mounts
from .common import HERE, HOST, MARK, PATH, PYTHON, TreeError, inside, pythons_of
from .settings import AUTHORITIES, environment, folders, lend_settings

FOR_A_NODE = (["ssh"], ["console"], ["fault"])
"""Commands of `quorate` whose paths are those of a node."""
NAME_TESTS = ("-k", "-m")
"""Options whose value is no path."""
NAMES_A_FILE = re.compile(r"QUORATE_.*|PIP_.*|.*(CERT_FILE|CA_BUNDLE|CAINFO)")
ALL_PROCESSES_END = ("unshare", "--pid", "--fork", "--kill-child", "--mount-proc")


def run_in(tree: Path, venv: Path, command: Sequence[str]) -> NoReturn:
    """Replace this process with `command`, run inside the Debian `tree`.

    There, the Python of `venv` is this one.

    Raises:
        TreeError: there is no tree, or it cannot be entered.
    """
    if not inside(tree, MARK).exists():
        raise TreeError(f"the Debian tree {tree} is gone; type `make ready` to build it again")
    here, account = Path.cwd(), _account()
    if not os.geteuid():
        lend_settings(tree)
    ours = (tree.parent, venv.parent, HERE.parents[2], Path(sys.base_prefix))
    mounts.enter(tree, [*folders(), *ours, *_projects(here)])
    for python in pythons_of(venv):
        if not python.is_symlink():
            mounts.bind(PYTHON, python)
    if account:
        Path("/run/passwd").write_text(account + Path("/etc/passwd").read_text())
        mounts.bind(Path("/run/passwd"), Path("/etc/passwd"))
    os.chdir(as_seen(here))
    variables = {
        name: with_tree_paths(text) if NAMES_A_FILE.fullmatch(name) else text
        for name, text in environment().items()
    }
    variables.setdefault("SSL_CERT_FILE", AUTHORITIES)  # this Python may have a list of its own
    variables |= {"PATH": f"{venv}/bin:{PATH}", "QUORATE_HOST_PATH": os.environ.get("PATH", PATH)}
    words = [command[0], *arguments(command)]
    os.execvpe(words[0], words, {**variables, "PWD": str(Path.cwd())})


def arguments(command: Sequence[str]) -> Iterator[str]:
    """Yield the arguments of the Python `command`, with paths rewritten as the tree sees them.

    Only those that name a file of the machine are translated.
    """
    is_for_node = [*(command[3:4] if "-m" in command[1:2] else command[2:3])] in FOR_A_NODE
    for before, word in pairwise(command):
        is_of_labs = before == "--lab-dir" or word.startswith("--lab-dir=")
        is_path = is_of_labs if is_for_node else before not in NAME_TESTS
        yield with_tree_paths(word) if is_path else word


def with_tree_paths(word: str) -> str:
    """Return the argument `word`, with a path of the machine rewritten as the tree sees it.

    So a path such as /etc/corosync leads to the machine's file.
    """
    match = re.fullmatch(r"(--[\w-]+=)?(/(?!(?:usr/)?s?bin/).+)", word)
    if match and (seen := as_seen(Path(match[2]))) != Path(match[2]):
        return f"{match[1] or ''}{seen}"
    return word


def as_seen(path: Path) -> Path:
    """Return the path in the tree of a file of the machine, or of one that is to be written."""
    is_translated = path.parts[:2] == Path("/host").parts and not inside(HOST, "/host").exists()
    if is_translated or not mounts.is_own(path):
        return path
    for known in (path, *path.parents):
        with suppress(OSError):
            if inside(HOST, known).exists():
                is_shared = known.exists() and known.samefile(inside(HOST, known))
                return path if is_shared else inside(HOST, path)
    return inside(HOST, path)


def _projects(folder: Path) -> Iterator[Path]:
    """Yield `folder` and those of its parents that have a pytest.ini."""
    return (
        above for above in (folder, *folder.parents) if os.access(above / "pytest.ini", os.R_OK)
    )


def _account() -> str:
    """Return the user's line of /etc/passwd, without which ssh does not start. "" for root."""
    with suppress(KeyError):
        if os.geteuid():
            return ":".join(map(str, pwd.getpwuid(os.geteuid()))) + "\n"
    return ""


@contextmanager
def sealed(
    tree: Path, command: Sequence[str], folder: Path, output: IO[str] | None = None
) -> Iterator[subprocess.Popen[bytes]]:
    """Start `command` in `tree`, with only `folder` of this machine as /mnt; yield its process.

    It is for commands that install packages. The process ends with the context.

    Raises:
        TreeError: the tree cannot be entered.
    """

    def prepare() -> None:
        """Move the child process into the sealed tree, and report an error to its parent."""
        try:
            mounts.enter_sealed(tree, folder)
        except (TreeError, OSError) as error:
            os.write(writing, str(error).encode())
            raise
        mounts.end_with_parent()

    lend_settings(tree)
    variables = {**environment(), "HOME": "/root", "TMPDIR": "/tmp"}
    reading, writing = os.pipe()
    with os.fdopen(reading, "rb", 0) as reason, os.fdopen(writing, "wb"):
        try:
            process = subprocess.Popen(
                [*ALL_PROCESSES_END, *command],
                stdin=subprocess.DEVNULL,
                stdout=output or 2,
                stderr=output,
                env=variables,
                preexec_fn=prepare,  # noqa: PLW1509  this program has no threads
                start_new_session=True,
            )
        except subprocess.SubprocessError:
            raise TreeError(reason.read(4096).decode()) from None
    with process:
        try:
            yield process
        finally:
            process.kill()
