"""Commands on this node and on the old host."""

import shlex
import subprocess
from pathlib import Path
from typing import NamedTuple

DISK_SCRIPT = str(Path(__file__).parents[1] / "quorate-disk")
SSH_FAILED = 255


class Failure(Exception):
    """A step has failed. The text is one line."""

    status = 1


class Refusal(Failure):
    """Nothing was changed. The text is one line, with the way out."""

    status = 2


class Host(NamedTuple):
    """A host as ssh names it. Without a name, it is this node."""

    name: str = ""

    def __str__(self) -> str:
        return self.name or "this node"

    @property
    def uri(self) -> str:
        """The URI of libvirt on this host."""
        return f"qemu+ssh://{self.name}/system" if self.name else "qemu:///system"

    def place(self, path: str) -> str:
        """Return `path` on this host as quorate-disk and scp take it: HOST:PATH, or just PATH."""
        return f"{self.name}:{path}" if self.name else path

    def run(self, *words: str) -> str:
        """Return the output of a command that must succeed."""
        result = self._call(*words)
        if result.returncode:
            raise Failure(f"{words[0]} failed on {self}: {' '.join(result.stderr.split())}")
        return result.stdout

    def succeeds(self, *words: str) -> bool:
        """Return whether a command has status 0."""
        return self._call(*words).returncode == 0

    def virsh(self, *words: str) -> str:
        """Return the output of a command of virsh."""
        return self.run("virsh", "--quiet", "--connect=qemu:///system", *words)

    def runs(self, vm: str) -> bool:
        """Return whether `vm` runs on this host, or is paused there."""
        return vm in self.virsh("list", "--name").splitlines()

    def _call(self, *words: str) -> "subprocess.CompletedProcess[str]":
        """Run the command `words` on this host, in English. Raises Failure only if ssh fails."""
        command = ["env", "LC_ALL=C.UTF-8", "LANGUAGE=", *words]
        if self.name:
            command = ["ssh", "--", self.name, shlex.join(command)]
        result = subprocess.run(command, input="", capture_output=True, text=True, check=False)
        if self.name and result.returncode == SSH_FAILED:
            raise Failure(f"`ssh {self}` must work: {' '.join(result.stderr.split())}")
        return result


HERE = Host()


def quorate_disk(*words: str) -> None:
    """Run quorate-disk. It prints its own progress and errors, and its failure ends the program."""
    if status := subprocess.call(["bash", DISK_SCRIPT, *words]):
        raise SystemExit(status)


def is_copy(source: str, target: str) -> bool:
    """Return whether quorate-disk has copied `source` to `target`, and both are unchanged since."""
    return HERE.succeeds("bash", DISK_SCRIPT, "is-copy", source, target)


def fields(text: str) -> dict[str, str]:
    """Return the values by name in virsh's `text`, whose lines have the form `Name: value`."""
    lines = (line.partition(":") for line in text.splitlines())
    return {name: value.strip() for name, _, value in lines}
