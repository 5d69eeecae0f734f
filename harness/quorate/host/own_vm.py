"""What `quorate doctor` says of the user's own VM, also before its disk is copied."""

import shutil
from collections.abc import Iterator

from quorate.errors import InputError, LabError, one_line
from quorate.host.checks import Requirement, Verdict
from quorate.lab import accel, own_hardware
from quorate.lab.state import State
from quorate.lab.this_machine import QEMU
from quorate.plan.plan import GuestPlan, Plan
lazy from quorate.lab import own_image


def findings(state: State, plan: Plan) -> Iterator[Requirement]:
    """Yield the doctor's findings on the image of the user's VM, and on hardware that it lacks.

    They name what the lab cannot give to that VM; without an image, to each VM.
    """
    if vm := plan.own_vm:
        yield _check_image(state, plan, vm)
    for name, sentences in plan.twin.unmatched.items():
        if not vm or name == vm.name:
            for sentence in sentences:
                yield Requirement(f"image of {name}", Verdict.NOTE, one_line(sentence))
    if shutil.which(QEMU) and not own_hardware.emulates_x86_64_v2():
        yield Requirement("own VM's CPU", Verdict.NOTE, own_hardware.NO_X86_64_V2)


def _check_image(state: State, plan: Plan, vm: GuestPlan) -> Requirement:
    """Return whether the image of the user's own `vm` can boot in this lab, as a finding."""
    try:
        own_image.check_files(state, plan)
    except InputError as error:
        return Requirement("own VM", Verdict.LACKING, str(error))
    except LabError as error:
        return Requirement("own VM", Verdict.NOTE, f"not tried: {error}")
    if accel.plain_reason() and (why := own_hardware.refusal_in_emulation(vm)):
        return Requirement("own VM", Verdict.LACKING, why)
    detail = f"{vm}: a copy of {vm.image}, {vm.image_mib} MiB, boots with {vm.firmware.upper()}"
    return Requirement("own VM", Verdict.OK, one_line(detail))
