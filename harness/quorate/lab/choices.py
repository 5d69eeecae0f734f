"""What the labs of one folder have chosen for this machine: acceleration and first speed.

Another acceleration would need another cluster. So each choice holds as long as a checkpoint can:
until CPU, QEMU or kernel change, or the last checkpoint is discarded.
"""

import shutil
from pathlib import Path

from quorate.files import write_text
from quorate.lab import this_machine
from quorate.lab.state import State

FOLDER = ".choices"


def recall(state: State, name: str) -> str | None:
    """Return the stored choice `name`, such as "kvm", or None if this machine has none."""
    try:
        return _choice_file(state, name).read_text(errors="replace").strip() or None
    except OSError:
        return None


def remember(state: State, name: str, value: str) -> None:
    """Store `value` as this machine's choice `name`, for all labs of the folder."""
    file = _choice_file(state, name)
    file.parent.mkdir(parents=True, exist_ok=True)
    write_text(file, f"{value}\n")


def in_use(state: State) -> bool:
    """Return whether a lab of this folder has a checkpoint."""
    return any(state.root.glob(f"*/{state.checkpoint.name}/manifest.json"))


def forget_unused(state: State) -> None:
    """Delete the stored choices of acceleration and speed, unless a checkpoint needs them."""
    if not in_use(state):
        shutil.rmtree(state.root / FOLDER, ignore_errors=True)


def _choice_file(state: State, name: str) -> Path:
    """Return the file that stores the choice `name` for this CPU, QEMU and kernel."""
    return state.root / FOLDER / f"{name}-{this_machine.digest()}"
