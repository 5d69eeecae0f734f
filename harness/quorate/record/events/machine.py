"""Reports of this machine, its hypervisor and the serial consoles; gaps of observers."""

from typing import Annotated, Literal

from pydantic import BaseModel, Field

from quorate.record.events.base import Event


class ConsoleLine(Event):
    """A line from the serial console of a node or a guest. `at_s` is when it was read."""

    kind: Literal["console_line"] = "console_line"
    machine: str
    text: str


class PowerState(Event):
    """The hypervisor's answer to the question whether a machine has power."""

    kind: Literal["power_state"] = "power_state"
    node: str
    on: bool


class PowerChange(Event):
    """A change of a machine's power, reported by the hypervisor."""

    kind: Literal["power_change"] = "power_change"
    node: str
    change: str
    """For example started, suspended, resumed, stopped, shut down."""


class Pacing(BaseModel, frozen=True, extra="forbid"):
    """How a clock that follows the lab's work has run in a period."""

    rate: float = Field(gt=0)
    """Seconds of the lab for each second of this machine."""
    working_rate: float = Field(gt=0)
    """Its rate while a node worked. It follows this machine's speed, and other programs."""
    missed: float = Field(ge=0, le=1)
    """Share of the CPU time that the nodes missed, although the clock slowed down for it."""


class HostLoad(Event):
    """Processor time that the lab got and missed in the second that ends at `at_s`."""

    kind: Literal["host_load"] = "host_load"
    seconds: float = Field(gt=0)
    waited: dict[str, float]
    """By node: share of the time for which its processor was ready to run and did not run."""
    stalled_s: dict[str, float]
    """By node: longest period in which its processor was ready to run and did not run at all."""
    strangers: float
    """Share of this machine's CPUs that other programs used, as far as a node had to wait."""
    busiest: str = ""
    """Name of the process that took most of `strangers`, if that was looked for."""
    stolen: float
    """Share of this machine's processors that the hypervisor under it took (steal time)."""
    neighbours: float = 0.0
    """Share of this machine's processors used by other labs."""
    clock: Pacing | None = None
    """None at a fixed rate, and before format 9."""


class BootState(Event):
    """Several looks at a guest on an emulated node that has not answered since it was started."""

    kind: Literal["boot_state"] = "boot_state"
    node: str
    guest: str
    started_s: float
    running: bool
    """Whether it ran at each look, and was not paused."""
    has_read: bool
    """Whether it has read from any of its disks."""
    cpu_s: float
    """CPU time of its process."""
    addresses: tuple[Annotated[str, Field(pattern="^[0-9a-f]+$")], ...] = Field(min_length=1)
    """Its instruction pointer at each look."""
    interruptible: bool
    """Whether interrupts were on at any look."""
    halted: bool
    """Whether its CPU was halted at any look."""


class Blind(Event):
    """An observer could not observe one of its parts."""

    kind: Literal["blind"] = "blind"
    observer: str
    part: str
    reason: str


MachineEvent = ConsoleLine | PowerState | PowerChange | HostLoad | BootState | Blind
