"""The folders of labs: one for all labs, and in it one for each lab by its name."""

import fcntl
import hashlib
import os
import re
import stat
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO

import psutil

from quorate.errors import InputError, LabError
from quorate.paths import LAB_PATH
from quorate.progress import reporter

NAME = re.compile(r"[a-z0-9](?:-?[a-z0-9]){0,39}")
WRONG_NAME = "write small letters, digits and single dashes, 40 characters at most, not `images`"


class LabBusy(LabError):
    """Another run holds the lock of this lab."""


@dataclass(frozen=True)
class State:
    """The folders of one lab. All labs share the images. Everything else is the lab's own."""

    root: Path
    name: str = "default"

    def __post_init__(self) -> None:
        """Raise InputError for a name or root that cannot be used."""
        if not _is_lab_name(self.name):
            raise InputError(f"--lab {self.name!r}: {WRONG_NAME}")
        _check_root(self.root)

    @property
    def folder(self) -> Path:
        """All files of this lab. They can be built again if they are deleted."""
        return self.root / self.name

    @property
    def images(self) -> Path:
        """Images, named after the hash of their inputs."""
        return self.root / "images"

    @property
    def plan(self) -> Path:
        """The resolved plan of this lab, for Vagrant and for other processes."""
        return self.folder / "plan.json"

    @property
    def clock(self) -> Path:
        """The shared file with an emulated lab's clock. A lab under KVM has none."""
        return self.folder / "clock"

    @property
    def last_words(self) -> Path:
        """The file that says why the lab has ended by itself, if it has."""
        return self.folder / "ended.txt"

    @property
    def expiries(self) -> Path:
        """The folder with a file for each fault, from before its injection until it is lifted."""
        return self.folder / "expiries"

    @property
    def disks(self) -> Path:
        """The storage pool with the disks of the running machines."""
        return self.folder / "disks"

    @property
    def packages(self) -> Path:
        """Packages that an upgrade of the nodes has downloaded, and apt's lists of them."""
        return self.folder / "packages"

    @property
    def checkpoint(self) -> Path:
        """The checkpoint of this lab."""
        return self.folder / "checkpoint"

    @property
    def derived(self) -> Path:
        """Derived checkpoints: the checkpoint with changes applied."""
        return self.folder / "derived"

    @property
    def frozen(self) -> Path:
        """Frozen labs of failed tests, by run and test. They contain memory and keys."""
        return self.folder / "frozen"

    @property
    def frozen_moments(self) -> list[str]:
        """Names of the frozen labs that can be thawed, the newest last."""
        files = self.frozen.glob("*/*/manifest.json")
        manifests = sorted(files, key=lambda file: file.stat().st_mtime)
        return [str(file.parent.relative_to(self.frozen)) for file in manifests]

    @property
    def consoles(self) -> Path:
        """Output of each machine's serial console."""
        return self.folder / "consoles"

    def console(self, node: str, guest: str, *, private: bool) -> Path:
        """Return the file with a guest's output on a node. Reports take only `*.log`."""
        return self.consoles / f"{node}-{guest}.{'private' if private else 'log'}"

    @property
    def own_vm(self) -> Path:
        """The copy of the user's disk image, and what that VM has shown."""
        return self.folder / "own-vm"

    @property
    def keys(self) -> Path:
        """Secrets of this lab, readable by its owner only."""
        return self.folder / "keys"

    def prepare(self) -> None:
        """Make the folders. Only the owner can read a lab, because it contains keys and memory."""
        for folder in (self.images, self.disks, self.consoles, self.keys):
            folder.mkdir(parents=True, exist_ok=True)
        self.folder.chmod(0o700)
        self.keys.chmod(0o700)

    def building(self, digest: str) -> AbstractContextManager[None]:
        """Let one lab at a time build the checkpoint of `digest`: the others can take it over.

        Labs of different clusters build at once.
        """
        name = hashlib.sha256(digest.encode()).hexdigest()[:12]
        return self._in_turn(f"build-{name}", "builds the same cluster")

    def taking_over(self) -> AbstractContextManager[None]:
        """Return the lock that a lab holds while it copies another lab's checkpoint.

        So no keys change meanwhile.
        """
        return self._in_turn("take-over", "takes over a checkpoint")

    def measuring(self) -> AbstractContextManager[None]:
        """Let one lab at a time measure this machine: two would slow each other."""
        return self._in_turn("measure", "measures this machine")

    @contextmanager
    def _in_turn(self, lock_name: str, activity: str) -> Iterator[None]:
        """Hold a lock that all labs of this folder share. `activity` is what its holder does."""
        locks = self.root / ".locks"
        locks.mkdir(parents=True, exist_ok=True)
        with (locks / lock_name).open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                with reporter.step(f"waiting for another lab, which {activity}"):
                    fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    @property
    def others(self) -> list[State]:
        """The other labs of this folder."""
        return [State(self.root, name) for name in labs(self.root) if name != self.name]

    @property
    def user(self) -> psutil.Process | None:
        """The process that locked this lab last, if it still runs."""
        file = self.folder / "lock"
        with suppress(OSError, ValueError, psutil.Error):
            process = psutil.Process(int(file.read_text()))
            if process.create_time() <= file.stat().st_mtime:  # else it has the id of another one
                return process
        return None

    def lock(self) -> IO[str]:
        """Lock this lab until the returned file is closed or the process ends.

        Raises:
            LabBusy: another process holds the lock. The message has its process id.
        """
        self.folder.mkdir(parents=True, exist_ok=True)
        file = (self.folder / "lock").open("a+")
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            file.seek(0)
            holder = file.read().strip() or "unknown"
            file.close()
            raise LabBusy(
                f"lab {self.name!r} is in use by process {holder}; "
                "wait for it to end or name another lab with --lab NAME"
            ) from None
        file.truncate(0)
        file.write(f"{os.getpid()}\n")
        file.flush()
        return file


def labs(root: Path) -> list[str]:
    """Return the names of all labs that were ever locked.

    Raises:
        InputError: `root` cannot be used as a folder of labs.
    """
    _check_root(root)
    return sorted(filter(_is_lab_name, (file.parent.name for file in root.glob("*/lock"))))


def _is_lab_name(name: str) -> bool:
    """Return whether a lab may be called `name`."""
    return NAME.fullmatch(name) is not None and name != "images"


def _check_root(root: Path) -> None:
    """Raise InputError unless `root` can be the folder of the labs."""
    if not LAB_PATH.fullmatch(str(root)):
        why = "write a path of letters, digits, spaces and ./:+@=~()-"
        raise InputError(f"--lab-dir {root}: {why}")
    try:
        usable = stat.S_ISDIR(root.stat().st_mode)
    except FileNotFoundError:
        return
    except OSError as error:  # a parent is a file, the name is too long, links form a loop
        why = f"cannot be used ({error.strerror})"
        raise InputError(f"--lab-dir {root}: {why}; name a folder") from None
    if not usable:
        raise InputError(f"--lab-dir {root}: is no folder; name one, or a new one")
