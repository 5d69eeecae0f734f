"""Commands for faults by hand: list, inject, lift."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated
lazy from pathlib import Path

import typer

from quorate.cli.fault_words import KINDS, fault_of, meaning, usage, values
from quorate.cli.help import App, Group
from quorate.cli.lab_commands import load_plan
from quorate.cli.options import LAB_DIR, LabDir, LabName, app
from quorate.cli.output import write
from quorate.errors import ClusterError, InputError, LabError, first_line
from quorate.faults.fault import Fault
from quorate.lab.capsule import Capsule, require_root
from quorate.lab.state import State
lazy from quorate.faults.expiry import Expiry, in_place
lazy from quorate.faults.fault import ShellFault
lazy from quorate.faults.inject import BITE
lazy from quorate.faults.own import OwnFault
lazy from quorate.lab.lab import Lab
lazy from quorate.target.target import require
lazy from quorate.waiting import Timeout, wait_until

faults = App(
    cls=Group,
    no_args_is_help=True,
)
app.add_typer(faults, name="fault")
Words = Annotated[
    list[str], typer.Argument(help="A fault and its values, as in `fault list`. - is the default.")
]
All = Annotated[bool, typer.Option("--all", help="Revert every fault in place.")]
Name = Annotated[str | None, typer.Argument(help="A fault in place, as `quorate status` names it.")]


@faults.callback()
def fault_group() -> None:
    """Inject faults by hand into a lab that is up, and revert them."""


@faults.command(name="list")
def list_faults() -> None:
    """List all faults, with their values."""

    for kind in KINDS:
        write(usage(kind), *meaning(kind).replace("\n\n", "\n").splitlines(), *values(kind))


@faults.command()
def inject(words: Words, lab: LabName = "default", lab_dir: LabDir = LAB_DIR) -> None:
    """Inject a fault, and prove that it takes effect.

    It stays until `quorate fault lift`, for at most 30 minutes.
    """
    require_root()
    state = State(lab_dir, lab)
    fault = fault_of(words, load_plan(state))
    with _attached_lab(state) as target:
        require(target, fault.needs, fault.name)
        if isinstance(fault, ShellFault):
            fault.check_fit(target.plan)
        Expiry(target, fault)
        fault.inject(target)
        wait_until(f"{fault.name} takes effect", lambda: fault.bites(target), within=BITE)
    print(f"in place: {fault.name}; `quorate fault lift --all` reverts it")


@faults.command()
def lift(
    name: Name = None,
    every: All = False,
    lab: LabName = "default",
    lab_dir: LabDir = LAB_DIR,
) -> None:
    """Revert one fault in place, or all, the last one first.

    A killed test leaves its faults in place; this reverts them too.
    """
    require_root()
    state = State(lab_dir, lab)
    by_order = in_place(state.folder, load_plan(state))
    chosen = {
        order: fault for order, fault in reversed(by_order.items()) if every or fault.name == name
    }
    is_clear = name is None if every else bool(chosen)
    if not is_clear:
        names = ", ".join(fault.name for fault in by_order.values()) or "none"
        raise InputError(f"name a fault in place, or write --all; in place: {names}")
    with _attached_lab(state) as target:
        errors = [_lift(target, order, fault) for order, fault in chosen.items()]
    if any(errors):
        raise LabError("; ".join(filter(None, errors)))


def _lift(target: Lab, order: Path, fault: Fault | OwnFault) -> str | None:
    """Lift `fault` and delete its file `order`, or return why the fault is still in place.

    It raises nothing for that, since one fault must not keep others in place.
    """
    try:
        fault.lift(target)
    except (LabError, ClusterError) as error:
        return f"still in place: {fault.name}: {first_line(error)}"
    order.unlink(missing_ok=True)
    print(f"reverted: {fault.name}")
    return None


@contextmanager
def _attached_lab(state: State) -> Iterator[Lab]:
    """Lock the running lab of `state`, connect to it, and yield it for one command.

    Raises:
        LabError: the lab is down, a test run holds it, or a fault does not bite or end in time.
    """
    require_root()
    if not Capsule(state).running:
        raise LabError(f"lab {state.name!r} is down; type `quorate up`")
    attached = Lab(load_plan(state), state, wanted_accel="auto")
    with state.lock():
        try:
            attached.attach()
            yield attached
        except Timeout as error:
            way_out = "`quorate fault lift --all` reverts what is in place"
            raise LabError(f"{error}; {way_out}") from None
        finally:
            attached.close()
