"""`make kvm-proof ARGS=--whole-lab`: a lab under KVM, from the wheel, with the limits of `kvm`."""

import os
import shlex
import shutil
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from quorate.command import run
from quorate.errors import LabError
from quorate.lab.images.image import both
from quorate.lab.machines import KERNEL
from quorate.lab.state import State
from quorate.paths import CHECKOUT
from quorate.plan.load import load
from quorate.plan.twin import plan_file
from quorate.runs.run_folder import FACTS, read_values

from suites.checks.kvm_proof import emulator, hypervisor

RUN = Path(__file__).with_name("run.sh")
TESTS = ("smoke", "failover", "-m", "quick", "-k", "smoke or its_node_loses_power[{}]")
OPTIONS = "panic=-1 kvm.halt_poll_ns=0 systemd.hostname=hypervisor systemd.mask=libvirtd.service"


def prove(state: State, target: Path, tests: Sequence[str], plan: Path | None) -> int:
    """Run tests in the host, copy their reports to `target`, and return their exit status.

    Raises:
        LabError: the host cannot be built, it ended early, or its lab did not use KVM.
    """
    with tempfile.TemporaryDirectory(dir=state.root, prefix=".kvm-proof-") as scratch:
        disk = Path(scratch, "work.raw")
        hypervisor.fill(disk, _project(state, Path(scratch, "tree"), tests, plan))
        image = hypervisor.build(state)
        options = [
            *("-nodefaults", "-machine", "q35,hpet=off", "-m", "8192", "-no-reboot"),
            *("-display", "none", "-serial", "stdio", "-device", "virtio-rng-pci"),
            *("-kernel", str(image.kernel), "-initrd", str(image.initrd)),
            *("-append", f"{KERNEL} {OPTIONS}"),
            *("-drive", f"if=virtio,format=qcow2,snapshot=on,file={image.disk}"),
            *("-drive", f"if=virtio,format=raw,cache=unsafe,file={disk}"),
        ]
        status = emulator.run_host(state, options, target / "console.log", slow=True)
        hypervisor.take(disk, "/reports", target)
    if not status and read_values(target / "reports/latest" / FACTS).get("profile") != "kvm":
        raise LabError(f"no lab has run under KVM; {target}/console.log says why")
    return status


def _project(state: State, tree: Path, tests: Sequence[str], file: Path | None) -> Path:
    """Make the folder with the wheel, the plan, its images, and the script of the host."""
    plan = load(file) if file else load()
    build = [sys.executable, "-m", "hatchling", "build", "--target=wheel", f"--directory={tree}"]
    run(build, cwd=CHECKOUT, hint="type `make tools`")
    words = [*tests] or [word.format(next(iter(plan.guests))) for word in TESTS]
    if file:
        shutil.copytree(plan.twin.folder, tree / "plan") if plan.twin else (tree / "plan").mkdir()
        shutil.copy(plan_file(file), tree / "plan/plan.yml")
        words.append("--plan=plan/plan.yml")
    (tree / RUN.name).write_text(f"set -- {shlex.join(words)}\n{RUN.read_text()}")
    for folder in (image.folder for image in both(state, plan)):
        shutil.copytree(folder, tree / ".lab/images" / folder.name, copy_function=os.link)
    return tree
