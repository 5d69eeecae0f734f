"""Faults of a guest, injected on the node that runs it."""

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import KW_ONLY
from datetime import timedelta
from functools import partial
from pathlib import Path
from typing import Any, Literal

from pydantic.dataclasses import dataclass

from quorate.errors import Invalid, Unsupported
from quorate.faults.fault import NodeFault
from quorate.faults.impact import Impact
from quorate.faults.process import KILLED, MARK
from quorate.plan.plan import Plan
from quorate.plan.references import Guest, Node
from quorate.plan.topology import Topology
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.target.shell import Unreachable
from quorate.target.target import Target
from quorate.target.vm_login import run_in
from quorate.waiting import Timeout, wait_for, wait_until

VIRSH = "virsh --quiet --connect qemu:///system"
PAUSED = f"{VIRSH} domstate $domain | grep -qx paused"
WAS_PAUSED = "/run/quorate.paused-$guest"
RESETS = "/run/quorate.reboot-$guest"
"""Holds what libvirt reports: a reset by the guest is a reboot (virsh(1))."""
ASK = """timeout 5 bash -c '
exec 3<> /dev/tcp/{address}/7008 && echo {word} >&3 && head -n 1 <&3' 2> /dev/null"""
"""The port of /sbin/use-up, which each guest of the lab has (fixtures/images/guest)."""
FREE, PLACED = "free", ("used up", "booted anew")
STATES = (FREE, *PLACED, "ended", "in use")
USE_UP = Path(__file__).with_name("use_up.sh")
BOOT = timedelta(minutes=2)
"""A guest whose disk is full may boot anew, because its services end."""
REPORTS = {
    "memory": (r"^kernel: Out of memory: Killed process \d+ \(tail\)", "it took the memory"),
    "disk": (r"^kernel: Kernel panic .* kill init", "redis ends, and with it the guest's init"),
}
"""What the guest's kernel reports when a resource is used up, and why."""


@dataclass(frozen=True)
class GuestFault(NodeFault):
    """A fault that disturbs one guest, and nothing else on its node."""

    guest: Guest
    """It runs on the node."""

    features = ("vm",)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with libvirt's name of the guest as `$domain`."""
        return {**super().words(plan), "domain": self.guest.domain}

    def effects(self, plan: Plan) -> Effects:
        """Return that only this guest is disturbed."""
        return Effects(guest=self.guest.name)


@dataclass(frozen=True)
class KilledGuest(GuestFault):
    """The QEMU process of a guest is killed (SIGKILL). The failure is cleaned up at the end.

    Example:
        with inject(KilledGuest(host, guest)):
            probe.wait_until_answered()
    """

    _: KW_ONLY
    kind: Literal["killed_guest"] = "killed_guest"

    NAME = "kill of $guest on $node"
    INJECT = f"pgrep --oldest --full guest=$domain, > {MARK} && kill -KILL $(cat {MARK})"
    BITES = KILLED

    ends_with_boot = False

    def gone(self, target: Target) -> bool:
        """Return whether Pacemaker counts no failure of the guest on the node."""
        counted = f"crm_failcount --query --resource {self.guest.resource} --node {self.node}"
        return "value=0" in target.shell.check(self.elsewhere(target), counted)

    def lift(self, target: Target) -> None:
        """Clean up the failure, as a person does who has seen its cause."""
        target.shell.check(self.node, f"rm -f {MARK}")
        cleanup = f"crm_resource --cleanup --resource {self.guest.resource} --node {self.node}"
        target.shell.check(self.elsewhere(target), cleanup)

    def impact(self, topology: Topology) -> Impact | None:
        """Return that the guest restarts in place. A user's `migration-threshold` may move it."""
        return Impact("guest_crash", guests="stay" if topology.from_templates else "may leave")


@dataclass(frozen=True)
class PausedGuest(GuestFault):
    """The administrator pauses a guest with libvirt, behind Pacemaker's back.

    Example:
        with inject(PausedGuest(host, guest)):
            probe.wait_while_asking(timedelta(minutes=2))
    """

    _: KW_ONLY
    kind: Literal["paused_guest"] = "paused_guest"

    NAME = "pause of $guest on $node"
    INJECT = f"{VIRSH} suspend $domain && {PAUSED} && touch {WAS_PAUSED}"
    BITES = f"test -e {WAS_PAUSED}"
    """A cluster that notices the pause ends it."""
    GONE = f"! test -e {WAS_PAUSED} && ! {{ {PAUSED}; }}"
    LIFT = f"rm -f {WAS_PAUSED}; ! {{ {PAUSED}; }} || {VIRSH} resume $domain"


@dataclass(frozen=True)
class PanickedGuest(GuestFault):
    """The kernel of a guest panics, because its CPU gets an interrupt without a reason.

    The guest's kernel must have the parameter `unknown_nmi_panic`
    (Documentation/admin-guide/kernel-parameters.txt in Linux). The guest reboots by itself.

    Example:
        with inject(PanickedGuest(host, guest)):
            probe.wait_until_answered()
    """

    _: KW_ONLY
    kind: Literal["panicked_guest"] = "panicked_guest"

    IMPACT = Impact("guest_crash")
    NAME = "kernel panic of $guest on $node"
    INJECT = f"""
setsid {VIRSH} event $domain reboot --timeout 60 > {RESETS} 2>&1 < /dev/null &
sleep 1; {VIRSH} inject-nmi $domain"""
    BITES = f"grep -q reboot {RESETS}"
    GONE = f"! test -e {RESETS}"
    LIFT = f"rm -f {RESETS}"

    def check_fit(self, plan: Plan) -> None:
        """Raise Unsupported for the user's own VM, whose kernel may not panic so."""
        super().check_fit(plan)
        if self.guest.image:
            raise Unsupported(f"{self.name} needs the kernel of the lab's small guest")

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the panic that the guest's console shows."""
        pattern = r"^kernel: Kernel panic - not syncing: NMI"
        yield reported_by(self.guest, self.node, pattern, "the fault causes this panic")


@dataclass(frozen=True)
class GuestStress(GuestFault):
    """A program inside a guest uses up the guest's memory, its CPU or its disk.

    Example:
        with inject(GuestStress(host, guest, "memory")):
            cluster.holds(nobody_fenced_but() & runs_on(guest, host))
    """

    resource: Literal["memory", "processor", "disk"]
    _: KW_ONLY
    kind: Literal["guest_stress"] = "guest_stress"

    NAME = "$resource in $guest used up"

    ends_with_boot = False
    revert_time = timedelta(seconds=10)
    """The guest ends the program before it answers."""

    def check_fit(self, plan: Plan) -> None:
        """Raise Unsupported for the user's own VM if the plan has no login for it."""
        super().check_fit(plan)
        if self.guest.image and not plan.guests[self.guest.name].login:
            raise Unsupported(f"{self.name} needs SSH; write `login` and `key` for {self.guest}")

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that the guest's kernel logs when the resource is used up."""
        if self.resource in REPORTS:
            yield reported_by(self.guest, self.node, *REPORTS[self.resource])

    def inject(self, target: Target) -> None:
        """Start the program. It ends by itself, and with the next boot of the guest.

        Raises:
            Invalid: the guest does not start it.
        """
        try:
            self._wait_for_answer(target, self.resource)
        except Timeout:
            reason = f"no honest test: {self.guest} has no program that uses up resources"
            if self.guest.image:
                reason = f"no root in {self.guest} over SSH; check `login`, `key` and its sudo"
            raise Invalid(reason) from None
        if self.guest.image:  # it has far more to use up than the small guest
            with suppress(Timeout):
                wait_until(self.name, partial(self.bites, target), within=BOOT)

    def bites(self, target: Target) -> bool:
        """Return whether the resource is used up, or the guest has booted anew under the load."""
        return self._wait_for_answer(target, "state") in PLACED

    def gone(self, target: Target) -> bool:
        """Return whether the guest answers, and no such program runs there."""
        return self._wait_for_answer(target, "state") == FREE

    def lift(self, target: Target) -> None:
        """End the program as soon as the guest answers."""
        self._wait_for_answer(target, "stop")

    def last_answer(self, target: Target) -> str:
        """Return what the guest says about the program, for a message."""
        answer = self._ask_once(target, "state")
        return f"{self.guest} answers: {answer}" if answer else f"{self.guest} does not answer"

    def _wait_for_answer(self, target: Target, word: str) -> str:
        """Send `word` to the guest's program until it answers, and return the answer."""
        answer = partial(self._ask_once, target, word)
        way = "over SSH" if self.guest.image else "on port 7008"
        return wait_for(f"{self.guest} answers {way}", answer, bool, within=BOOT)

    def _ask_once(self, target: Target, word: str) -> str:
        """Send `word` to the guest's program that uses up resources; return its answer, or ""."""
        if self.guest.image:
            with suppress(Unreachable):
                vm = target.plan.guests[self.guest.name]
                output = run_in(vm, USE_UP.read_text(), word, anew=word == self.resource).stdout
                return next((state for state in STATES if state in output.splitlines()), "")
            return ""
        command = ASK.format(address=self.guest.address, word=word)
        return target.shell.run(self.elsewhere(target), command).stdout.strip()


def reported_by(guest: Guest, host: Node, pattern: str, why: str) -> ExpectedError:
    """Return the expectation that the console of `guest` on `host` shows `pattern`."""
    return ExpectedError(pattern=pattern, why=why, machines=(f"{host}-{guest}",))
