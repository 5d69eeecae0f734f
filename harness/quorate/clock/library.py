"""The library that gives QEMU the lab's clock. It is compiled on the machine that runs it."""

import hashlib
import os
from pathlib import Path

from quorate.command import run

SOURCE = Path(__file__).with_name("preload.c")
COMPILE = ("gcc", "-shared", "-fPIC", "-O2", "-Wall", "-Wextra")


def build_library(folder: Path) -> Path:
    """Compile the library that gives QEMU the lab's clock into `folder`, and return its path.

    One that is there already is kept.

    Raises:
        LabError: the compiler is missing or fails.
    """
    library = folder / f"preload-{hashlib.sha256(SOURCE.read_bytes()).hexdigest()[:12]}.so"
    if not library.exists():
        folder.mkdir(parents=True, exist_ok=True)
        unfinished = folder / f"preload.{os.getpid()}"
        hint = "the lab's clock needs gcc and libc6-dev; type `quorate doctor`"
        run([*COMPILE, "-o", unfinished, SOURCE, "-ldl", "-pthread"], hint=hint)
        unfinished.replace(library)
    return library
