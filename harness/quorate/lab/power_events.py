"""Changes of the machines' power, from libvirt's lifecycle events."""

import threading
from collections.abc import Callable
from contextlib import suppress
from functools import cache

with suppress(ImportError):  # tests can be listed where libvirt is not installed
    import libvirt

import os

import psutil

from quorate.lab.cpu_priority import pass_to_session, set_nice
from quorate.record.power import RESET, WATCHDOG

CHANGES = (
    *("defined", "undefined", "started", "suspended", "resumed", "stopped", "shut down"),
    *("sleeping", "crashed"),
)
"""Names of virDomainEventType (libvirt-domain.h), in the order of its values."""


def subscribe(
    connection: libvirt.virConnect,
    notify: Callable[[str, str], None],
    booted: Callable[[str], None],
) -> list[int]:
    """Call `notify(machine, change)` with one of `CHANGES`, `RESET` or `WATCHDOG`.

    `booted(machine)` is called for each machine that boots. A restored machine does not boot.
    libvirt allows a connection only one subscription. Returns the numbers of its callbacks.
    """
    boot = libvirt.VIR_DOMAIN_EVENT_STARTED, libvirt.VIR_DOMAIN_EVENT_STARTED_BOOTED

    def on_lifecycle(
        _: object, domain: libvirt.virDomain, event: int, detail: int, *__: object
    ) -> None:
        """Report the lifecycle `event` of `domain` to `notify`, and a boot also to `booted`."""
        if (event, detail) == boot:
            booted(domain.name())
        notify(domain.name(), CHANGES[event] if event < len(CHANGES) else str(event))

    def on_reset(_: object, domain: libvirt.virDomain, *__: object) -> None:
        """Report a reset of `domain` to `notify` and to `booted`."""
        notify(domain.name(), RESET)
        booted(domain.name())

    def on_watchdog(_: object, domain: libvirt.virDomain, *__: object) -> None:
        """Report to `notify` that the watchdog of `domain` has fired."""
        notify(domain.name(), WATCHDOG)

    callbacks = {
        libvirt.VIR_DOMAIN_EVENT_ID_LIFECYCLE: on_lifecycle,
        libvirt.VIR_DOMAIN_EVENT_ID_REBOOT: on_reset,
        libvirt.VIR_DOMAIN_EVENT_ID_WATCHDOG: on_watchdog,
    }
    return [
        connection.domainEventRegisterAny(None, *callback, None) for callback in callbacks.items()
    ]


@cache
def run_event_loop() -> None:
    """Run libvirt's event loop in a thread, once. It must run before the first connection."""
    libvirt.virEventRegisterDefaultImpl()

    def run() -> None:
        """Handle libvirt's events for ever."""
        while True:
            libvirt.virEventRunDefaultImpl()

    threading.Thread(target=run, name="libvirt events", daemon=True).start()


NICE = 5
"""Of sched(7): two busy nodes on one processor then share it three to one."""


def yield_processors(process: psutil.Process) -> None:
    """Lower the CPU priority of the QEMU `process` by `NICE` from its parent's, for good."""
    with suppress(OSError, psutil.NoSuchProcess):
        set_nice(process.pid, os.getpriority(os.PRIO_PROCESS, process.ppid()) + NICE)
        pass_to_session(process.pid)
