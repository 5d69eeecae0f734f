"""Choice of the nodes' acceleration. KVM is used only if a node under it can start a guest.

The existence of `/dev/kvm` is no proof: it may open, create a machine and a CPU, and still not boot
a stock kernel (a paravirtual backend behaves like that).
"""

import re
from pathlib import Path

from quorate.errors import LabError
from quorate.lab import choices, this_machine
from quorate.lab.images.image import Image
from quorate.lab.probe import KERNEL, run_probe
from quorate.lab.state import State
from quorate.plan.plan import Acceleration
from quorate.progress import reporter

DEVICE, MODULES = Path("/dev/kvm"), Path("/sys/module")
PROOF_LIMIT_S, DEMANDED_LIMIT_S = 30.0, 600.0
"""Limits of the proof, with `auto` and with `kvm`. A KVM that misses the first is slower than
emulation."""
WORKS = "a guest has started"
ENDS = f"echo; echo {WORKS}; busybox stty sane; busybox reboot -f"
MACHINE, FIRMWARE = "pc", "/usr/share/qemu/qboot.rom"
"""Those of the lab's guests."""
START_GUEST = f"""modprobe -q kvm_amd || modprobe -q kvm_intel
if [ ! -c /dev/kvm ]; then echo 'error: the node has no /dev/kvm'
elif [ ! -e /usr/bin/qemu-system-x86_64 ]; then echo {WORKS}
else
  cp /dev/vdc /dev/kernel && cp /dev/vdd /dev/initrd
  qemu-system-x86_64 -accel kvm -cpu host -machine {MACHINE},hpet=off -bios {FIRMWARE} -m 128 \\
    -nodefaults -display none -no-reboot -serial stdio -kernel /dev/kernel -initrd /dev/initrd \\
    -append '{KERNEL} edd=off nokaslr rdinit=/bin/busybox -- sh -c "{ENDS}"' < /dev/null
fi"""
"""The guest boots Linux, says so, and ends. A bare image has no QEMU."""
CAUSE = re.compile(r"(Kernel panic|error: |qemu-system\S+ (?!warning)).*")
CONSOLE = "kvm-probe.log"
"""In the folder of all labs."""
IN_A_VM = "this machine is a VM, so guests would be nested twice; `--accel kvm` tries that"
REBOOTS = "a nested guest can reboot this Zen 4 CPU (CVE-2024-53114); update the kernel for KVM"


def choose(wanted: str, state: State, node: Image) -> Acceleration:
    """Return the acceleration for `wanted`. `auto` chooses KVM if it works, else TCG.

    Raises:
        LabError: `wanted` is `kvm`, and KVM does not work.
    """
    if wanted == Acceleration.TCG:
        return Acceleration.TCG
    if wanted == Acceleration.KVM:
        if this_machine.reboots_with_nested_guests():
            reporter.say(f"warning: {REBOOTS}")
        if reason := _why_no_nested_kvm() or _prove(state, node, DEMANDED_LIMIT_S):
            raise LabError(f"KVM does not work here ({reason}); use --accel tcg or auto")
    elif reason := why_not_kvm(state, node):
        reporter.say(f"the nodes are emulated, since {reason}")
        return Acceleration.TCG
    return Acceleration.KVM


def why_not_kvm(state: State, node: Image) -> str | None:
    """Return in a few words why `auto` does not choose KVM, or None if it does.

    A failed proof is repeated, unless a cluster has been saved since.
    """
    if reason := plain_reason():
        return reason
    earlier = choices.recall(state, "kvm")
    if earlier not in (None, WORKS) and choices.in_use(state):
        return f"{earlier}; `--accel kvm` tries again"
    return _prove(state, node, PROOF_LIMIT_S)


def plain_reason() -> str | None:
    """Return why KVM is ruled out on this machine without starting a test VM, or None.

    The limits for KVM are those of hardware.
    """
    if reason := _why_no_nested_kvm():
        return reason
    if this_machine.is_virtual():
        return IN_A_VM
    return REBOOTS if this_machine.reboots_with_nested_guests() else None


def give_up_kvm(state: State, why: str) -> None:
    """Remember `why` a build under KVM failed, so that `auto` stays with emulation."""
    choices.remember(state, "kvm", f"the build under KVM failed ({why})")


def _why_no_nested_kvm() -> str | None:
    """Return what this machine lacks for nested KVM, by /dev, the CPU and the module; or None."""
    if not DEVICE.exists():
        return "there is no /dev/kvm"
    if not {"vmx", "svm"} & this_machine.cpu_flags():
        return "the CPU offers no virtualization (vmx or svm)"
    for file in MODULES.glob("kvm_*/parameters/nested"):
        if file.read_text().strip() in ("0", "N"):
            return f"nested virtualization is off; load {file.parts[-3]} with nested=1"
    return None


def _prove(state: State, node: Image, limit_s: float) -> str | None:
    """Start a guest in the image `node` under KVM, and return why that fails, or None."""
    if choices.recall(state, "kvm") == WORKS:
        return None
    state.root.mkdir(parents=True, exist_ok=True)
    file = state.root / CONSOLE
    try:
        with reporter.step("trying KVM"):
            console = run_probe(node, Acceleration.KVM, START_GUEST, limit_s=limit_s, console=file)
        cause = match[0].strip() if (match := CAUSE.search(console)) else "it printed no error"
        has_started = WORKS in console.splitlines()
        reason = None if has_started else f"a node under KVM cannot start a guest: {cause}"
    except LabError as error:
        reason = f"KVM failed: {error}"
    choices.remember(state, "kvm", reason or WORKS)
    return reason
