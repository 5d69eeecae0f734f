"""Suspension of machines, to save them or to read their disks."""

import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Executor
from contextlib import ExitStack, contextmanager, suppress

from quorate.errors import LabError

with suppress(ImportError):  # tests can be listed where libvirt is not installed
    import libvirt
    import libvirt_qemu

from quorate.plan.plan import Plan
from quorate.target.shell import ShellError
from quorate.target.target import Shell, Target

Domains = Sequence["libvirt.virDomain"]
SUSPEND_LIMIT_S, SUSPEND_PAUSE_S = 120.0, 0.02
"""Limit of all attempts, and the pause between two. A cluster that has just settled is busy with
the first monitors of its resources, which were seen to take longer than 12 s."""
TRIES, TRY_PAUSE_S = 10, 0.01
"""Tries to find one machine asleep while the others wait for it, and the pause between two. The
others may wait for a fraction of a second, because Corosync's token takes longer."""
ANSWER_LIMIT_S = 30.0


def suspend(domains: Domains, threads: Executor) -> None:
    """Suspend all machines immediately one after the other, emulated ones while they sleep.

    Raises:
        LabError: the machines are too busy, or one hangs while it is suspended.
    """
    deadline = time.monotonic() + SUSPEND_LIMIT_S
    while time.monotonic() < deadline:
        if call_with_time_limit(lambda: _suspend_asleep(domains), threads):
            return
        time.sleep(SUSPEND_PAUSE_S)
    raise LabError("no moment at which all machines sleep: end other work on this host")


@contextmanager
def paused(domains: Domains) -> Iterator[None]:
    """Suspend the machines for the duration of the context, and always resume them.

    Raises:
        LabError: a machine has lost its power.
    """
    with ExitStack() as suspended:
        for domain in domains:
            try:
                domain.suspend()
            except libvirt.libvirtError as error:
                raise LabError(f"a machine cannot be suspended ({error})") from None
            suspended.callback(_resume, domain)
        yield


def call_with_time_limit[T](act: Callable[[], T], threads: Executor) -> T:
    """Call `act` in a thread and return its result, waiting at most `ANSWER_LIMIT_S`.

    During a failover QEMU 7.2 was seen to hang forever in such a stop. `power_off` then ends the
    machine, and the thread with it.

    Raises:
        LabError: there was no answer in time, or libvirt reported an error.
    """
    try:
        return threads.submit(act).result(timeout=ANSWER_LIMIT_S)
    except TimeoutError:
        raise LabError(
            f"a machine hangs: no answer of its QEMU in {ANSWER_LIMIT_S:.0f} s"
        ) from None
    except libvirt.libvirtError as error:  # for instance, fencing has ended the machine
        raise LabError(f"a machine cannot be stopped: {error}") from None


def _suspend_asleep(domains: Domains) -> bool:
    """Suspend each machine while it sleeps. If one is too busy, resume all and return False.

    First look without stopping any. When a busy machine was stopped again and again, QEMU 7.2 was
    seen to hang in a stop, until the cluster fenced the machine.
    """
    if not all(map(_asleep, domains)):
        return False
    for index, domain in enumerate(domains):
        if not _suspend_one(domain):
            for suspended in domains[:index]:
                suspended.resume()
            return False
    return True


def _suspend_one(domain: libvirt.virDomain) -> bool:
    """Suspend a machine. Resume it and return False if it was awake in each of `TRIES`."""
    for _ in range(TRIES):
        domain.suspend()
        if _asleep(domain):
            return True
        domain.resume()
        time.sleep(TRY_PAUSE_S)
    return False


def _resume(domain: libvirt.virDomain) -> None:
    """Resume a machine. Does nothing if it has lost its power."""
    with suppress(libvirt.libvirtError):
        domain.resume()


def is_emulated(definition: str) -> bool:
    """Return whether a machine with this XML runs without KVM."""
    return definition.startswith("<domain type='qemu'")


def _asleep(domain: libvirt.virDomain) -> bool:
    """Return whether an emulated machine's processors wait for an interrupt.

    A machine under KVM need not be asleep, so for it the result is True.
    """
    hmp = libvirt_qemu.VIR_DOMAIN_QEMU_MONITOR_COMMAND_HMP
    return not is_emulated(domain.XMLDesc()) or "HLT=0" not in libvirt_qemu.qemuMonitorCommand(
        domain, "info registers -a", hmp
    )


EACH = "guests=$(virsh list --name --state-{state}) && for guest in $guests; do {act} || exit; done"
PAUSE = EACH.format(state="running", act="virsh suspend $guest")
RESUME = EACH.format(state="paused", act="virsh resume $guest")
KNOWN = "virsh -c qemu:///system domcapabilities --virttype kvm && sync"
"""Fills libvirt's cache of QEMU's capabilities and syncs it. A power cut can truncate a cache that
was not synced; the next start of a guest then probes QEMU for 20 s under emulation."""


def pause_guests(plan: Plan, shell: Shell) -> None:
    """Pause all guests. Pacemaker regards a paused guest as running.

    Raises:
        ShellError: a node does not answer, or libvirt refuses.
    """
    shell.each(plan.data_nodes, lambda node: shell.check(node, PAUSE))


def resume_guests(plan: Plan, shell: Shell) -> None:
    """Resume all paused guests.

    Raises:
        ShellError: a node does not answer, or libvirt refuses.
    """
    shell.each(plan.data_nodes, lambda node: shell.check(node, RESUME))


def check_kvm(target: Target) -> None:
    """Check that both data nodes can start guests under real KVM.

    Raises:
        ShellError: a node offers no KVM.
    """
    nodes, shell = target.plan.data_nodes, target.shell
    for node, known in shell.each(nodes, lambda node: shell.check(node, KNOWN)).items():
        if "<domain>kvm</domain>" not in known:
            raise ShellError(f"{node}: libvirt offers no KVM; is kvm_amd or kvm_intel loaded?")
