"""`make kvm-proof ARGS=--whole-lab`: the smoke suite with `--accel kvm`.

An emulated Debian machine is the hypervisor (see hypervisor.py). This checkout runs in it.
"""

import shutil
import tempfile
from pathlib import Path

from quorate.errors import LabError
from quorate.lab.images.image import both
from quorate.lab.state import State
from quorate.plan.load import load
from quorate.progress import reporter

from suites.checks.checkout import copy_checkout
from suites.checks.kvm_proof import hypervisor
from suites.checks.kvm_proof.hypervisor import END

CHECKOUT = (
    "harness",
    "fixtures",
    "suites",
    "docs",
    "conftest.py",
    "pytest.ini",
    "pyproject.toml",
    "README.md",
    "examples",
)
RUN = Path(__file__).with_name("run.sh")
ATTEMPTS = 3
"""With two processors QEMU 7.2 does not emulate KVM reliably. In three of four runs the kernel of
the hypervisor panicked in KVM ("corrupted stack end detected inside scheduler"), or the machine
ended by itself. Only such an end leads to another attempt; a result of the tests does not."""


def prove(state: State, target: Path) -> int:
    """Build and boot the machine, show and store its console. Return pytest's exit status.

    Raises:
        LabError: the machine cannot be built, or ended before its tests.
    """
    for attempt in range(1, ATTEMPTS + 1):
        status = _attempt(state, target, f"console-{attempt}.log")
        if status is not None:
            return status
        print(f"quorate: the hypervisor ended early, attempt {attempt} of {ATTEMPTS}")
    raise LabError(f"the hypervisor ended early {ATTEMPTS} times; see reports/kvm-proof")


def _attempt(state: State, target: Path, name: str) -> int | None:
    """Boot the machine once, with its console in the file `name`.

    Returns None if the machine ended before its tests.
    """
    status: int | None = None
    with tempfile.TemporaryDirectory(dir=state.root, prefix=".kvm-proof-") as scratch:
        image, disk = hypervisor.build(state), Path(scratch) / "work.raw"
        with reporter.step("filling the hypervisor's disk"):
            _fill(disk, state, Path(scratch) / "tree")
        with (target / name).open("w") as console:
            for line in hypervisor.boot(image, Path(scratch), disk):
                print(line, end="", flush=True)
                console.write(line)
                if line.startswith(END):
                    status = int(line.removeprefix(END))
        if status is not None:
            hypervisor.take(disk, "/reports", target)
    return status


def _fill(disk: Path, state: State, tree: Path) -> None:
    """Fill the disk with this checkout and the images of its lab."""
    plan = load()
    copy_checkout(CHECKOUT, tree)
    shutil.copy(RUN, tree)
    for image in both(state, plan):
        shutil.copytree(image.folder, tree / ".lab" / "images" / image.folder.name)
    hypervisor.fill(disk, tree)
