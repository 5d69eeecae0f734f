"""The programs that an administrator copies to the nodes. They use only the standard library.

In come their sources, which lie in this folder. Out come the files for /usr/local/sbin on a node;
see `node_files`. Each program reads a command line there, and asks the running cluster.

To read a program, begin with the `cli.py` in its package: `safe/` says whether a step is safe,
`quorate_migrate/` brings a VM into the cluster, and `quorate_edit/` edits a node's configuration.
`quorate-disk` is one shell script, which copies and verifies a disk.
"""

import os
import shutil
import zipapp
from functools import cache
from io import BytesIO
from pathlib import Path
from tempfile import TemporaryDirectory

FOLDER = Path(__file__).parent
COMMANDS = ("quorate-safe", "quorate-migrate", "quorate-disk")
MADE_S = 1_000_000_000
"""The date of each file in an archive, so that the same sources give the same bytes."""


@cache
def quorate_safe() -> bytes:
    """Return the program quorate-safe: a zip archive of its packages, which Python runs."""
    with TemporaryDirectory() as folder, BytesIO() as archive:
        top, compiled = Path(folder), shutil.ignore_patterns("__pycache__")
        for package in ("survival", "programs/safe"):
            shutil.copytree(FOLDER.parent / package, top / "quorate" / package, ignore=compiled)
        for package in ("quorate", "quorate/programs"):
            (top / package / "__init__.py").touch()
        shutil.copy(FOLDER / "safe/__main__.py", top)
        for path in top.rglob("*"):
            os.utime(path, (MADE_S, MADE_S))
        zipapp.create_archive(top, archive, interpreter="/usr/bin/python3")
        return archive.getvalue()


def node_files() -> dict[str, bytes]:
    """Return each file that a node needs, by its path below /usr/local/sbin.

    quorate-migrate has a quorate-safe of its own, so that the two are always of one release.
    """
    sources = [*FOLDER.glob("quorate_migrate/*.py"), *(FOLDER / name for name in COMMANDS[1:])]
    archives = dict.fromkeys(("quorate-safe", "quorate_migrate/quorate-safe"), quorate_safe())
    return archives | {str(file.relative_to(FOLDER)): file.read_bytes() for file in sources}
