"""The rules of doubts about the lab: it failed, lacked CPU time, or did not prove a fault."""
# ruff: noqa: ARG001

from quorate.record.finding import Finding
from quorate.record.rules.rule import doubt, says

STEPS = {
    "bites": "takes effect",
    "still bites": "is still in effect at its end",
    "ended": "has ended by itself",
    "lifted": "is reverted",
    "gone": "is gone",
}
"""The words for each step of a fault, by its name in a record."""


@doubt("lab")
def lab(f: Finding, *, reason: str) -> str:
    """Word the doubt that the lab itself failed, which is its `reason`."""
    return reason


damaged = doubt("damaged")(lab.write)


@doubt("load.strangers")
def strangers(f: Finding, *, busiest: str, window_s: float) -> str:
    """Word the doubt that other processes, above all `busiest`, took too much of the CPUs."""
    above = f", above all {busiest}," if busiest else ""
    return (
        f"other processes{above} took {f.value:.0%} of this machine's CPUs for "
        f"{max(window_s, f.length_s):.0f} s, the limit is {f.limit:.0%}: run nothing else on "
        "this machine"
    )


@doubt("load.stolen")
def stolen(f: Finding, *, window_s: float = 0.0) -> str:
    """Word the doubt that the hypervisor under this machine took too much of its CPUs."""
    took = f"took {f.value:.0%} of its CPUs for {f.length_s:.0f} s"
    return f"the hypervisor under this machine {took}: run the test again"


@doubt("load.stalled")
def stalled(f: Finding) -> str:
    """Word the doubt that a node's CPU did not run for too long."""
    limit = f"the limit is {f.limit:g} s (half of the token)"
    return f"{f.subject}'s CPU was stalled for {f.value:.1f} s, {limit}"


@doubt("load.client")
def client(f: Finding) -> str:
    """Word the doubt that Quorate itself was stalled, and sent no request."""
    return f"Quorate itself was stalled for {f.value:.1f} s, and sent no request"


@doubt("load.slow")
def slow(f: Finding) -> str:
    """Word the doubt that this machine is slower than the one on which the limits were measured."""
    slower = f"{f.value:.1f} times slower than the one on which the limits were measured"
    return f"this machine was {slower}: run the test with a lower clock_rate"


@doubt("emulator")
def hung(f: Finding, *, node: str) -> str:
    """Word the doubt that a guest hung at its boot because of the emulation of `node`."""
    spins = f"its kernel used {f.value:.0f} s of CPU with interrupts off, and never read its disk"
    return f"{f.subject} hung in the emulation of {node} as it booted ({spins}): run the test again"


@doubt("emulator.crash")
def crashed(f: Finding, *, node: str) -> str:
    """Word the doubt that a guest crashed because of the emulation of `node`."""
    how = "a double fault at the entry of a system call"
    return f"{f.subject} crashed in the emulation of {node} ({how}): run the test again"


@doubt("unsteady")
def unsteady(f: Finding) -> str:
    """Word the doubt that a guest had an outage before any fault."""
    before = f"{f.subject} did not answer for {f.value:.1f} s before any fault"
    return f"{before}: check the load of the nodes and of this machine, and the network between"


corosync = doubt("load.corosync")(says("{subject}: Corosync was not scheduled for {value:.1f} s"))
suspended = doubt("suspended")(says("{subject} was suspended for {length_s:.1f} s by no fault"))
no_fault = doubt("fault.none")(says("no fault was injected"))


@doubt("fault.unproved")
def unproved(f: Finding, *, missing: str) -> str:
    """Word the doubt that the step `missing` of a fault, such as "bites", was not proved."""
    return f"{f.subject}: it was not proved that it {STEPS[missing]}"


@doubt("fault.late")
def late(f: Finding, *, trigger: str) -> str:
    """Word the doubt that a fault came too long after its `trigger`."""
    came = f"{f.subject} came {f.value:.1f} s after its trigger"
    return f"{came} ({trigger}), the limit is {f.limit:g} s"
