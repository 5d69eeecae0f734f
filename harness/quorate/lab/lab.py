"""A lab: its machines, its checkpoint, and the way to restore them."""

import shlex
import shutil
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from datetime import timedelta
from pathlib import Path
from typing import IO

from quorate import lab_time
from quorate.errors import InputError, LabError
from quorate.lab import (
    accel,
    cpu_priority,
    dead_end,
    own_hardware,
    own_image,
    reject_rule,
    this_machine,
)
from quorate.lab.capsule import Capsule, require_root
from quorate.lab.checkpoint import Checkpoint, derived_checkpoints, discard_all, prune, unrestorable
from quorate.lab.fence_device import start_fence_device
from quorate.lab.hypervisor import Hypervisor
from quorate.lab.images import firmware, image
from quorate.lab.images.disk import rebase
from quorate.lab.keys import make_keys, redact
from quorate.lab.lab_clock import LabClock
from quorate.lab.lab_host import Cables, LabHost
from quorate.lab.machines import Machines, definition_digest
from quorate.lab.power_events import yield_processors
from quorate.lab.state import State
from quorate.lab.suspension import pause_guests, resume_guests
from quorate.plan.elements import Node
from quorate.plan.load import check_memory, resolve
from quorate.plan.plan import Acceleration, Plan
from quorate.plan.running import timings_of_lab
from quorate.plan.settings import Timings
from quorate.plan.topology import Topology
from quorate.progress import reporter
from quorate.target.shell import SshShell
from quorate.target.target import Baseline, Capability

MAX_FROZEN = 3
"""Number of frozen labs to keep. Each holds the memory and the changed blocks of three machines,
about 2 GiB."""


class Lab:
    """A `Target` with all capabilities. One run at a time holds its lock."""

    capabilities = frozenset(Capability)
    earlier_fencings = ()
    accel = Acceleration.TCG
    """`open` chooses it. Until then, the longer waits hold."""
    found: Topology | None = None
    """What the files of the running cluster say, once they have been read."""
    baseline: Baseline
    """The state from which each test starts. Whoever brings up the cluster sets it."""
    unchanged: Plan | None = None
    """The plan without a change that the lab's own plan has. A change may be bad, so it must not
    decide whether KVM works."""
    _kvm_failure = ""

    def __init__(self, plan: Plan, state: State, *, wanted_accel: str) -> None:
        lab_time.run_at(plan.clock_rate)
        self.plan = plan
        self.state = state
        self.capsule = Capsule(state)
        self.clock = LabClock(state.clock)
        self.checkpoint = Checkpoint(state.checkpoint, state.disks)
        self.shell = SshShell(state.keys / "ssh", reads_ssh_config=False)
        self._wanted_accel = wanted_accel
        self._lock: IO[str] | None = None
        self._hypervisor: Hypervisor | None = None

    def open(self, *, bare: bool = False, priority: bool = False) -> None:
        """Lock the lab, and make its keys and images, without starting anything.

        `bare` chooses the node image without the stack. With `priority`, this process and the lab
        that it starts get the CPUs before other programs.

        Raises:
            LabBusy: another run holds the lab.
            InputError: the plan needs more memory than this machine has, or its image is unfit.
            LabError: this process is not root, an image cannot be built, or KVM does not work.
        """
        require_root()
        check_memory(self.plan)
        own_image.check(self.state, self.plan)
        self._lock = self.state.lock()
        if priority and (why := cpu_priority.take()):
            reporter.say(f"the lab has no CPU priority over other programs: {why}")
        reject_rule.require()
        self.state.prepare()
        resolve(self.plan, self.state.plan)
        make_keys(self.state.keys)
        self.node_image, self.guest_image = image.both(self.state, self.plan, bare=bare)
        if self.plan.own_vm:
            firmware.files(self.state)
        slow_clocks = self._wanted_accel == "auto" and self.plan.clock_rate != 1
        wanted = Acceleration.TCG if slow_clocks else self._wanted_accel
        self.accel = accel.choose(wanted, self.state, self._image_for_proof(wanted))
        if self.accel is Acceleration.KVM and self.plan.clock_rate != 1:
            raise LabError("clock_rate: a lab with KVM runs in real time; write 1 or --accel tcg")
        vm = self.plan.own_vm
        if vm and self.accel is Acceleration.TCG and (why := own_hardware.refusal_in_emulation(vm)):
            raise InputError(why)

    def _image_for_proof(self, wanted: str) -> image.Image:
        """Return the node image with which KVM is tried, for the acceleration `wanted`."""
        if self.unchanged and wanted != Acceleration.TCG:
            return image.for_nodes(self.state, self.unchanged)
        return self.node_image

    def emulate_instead(self, why: str) -> bool:
        """Switch to emulation if `auto` chose KVM and KVM may be at fault. Return True if so."""
        if self._wanted_accel != "auto" or self.accel is not Acceleration.KVM or self.gone:
            return False
        if self.unchanged:
            reporter.say("the changed cluster failed under KVM; `--accel tcg` tries it emulated")
            return False
        reporter.say(f"the build under KVM failed ({why}); building once more in emulation")
        self.accel, self._kvm_failure = Acceleration.TCG, why
        return True

    def note_built(self) -> None:
        """Remember that KVM failed, if only emulation could build this cluster."""
        if self._kvm_failure:
            accel.give_up_kvm(self.state, self._kvm_failure)

    def use(self, plan: Plan) -> None:
        """Make `plan` the plan of the lab, also for Vagrant and for other processes."""
        self.plan, self.found = plan, None
        lab_time.run_at(plan.clock_rate)
        resolve(plan, self.state.plan)

    @property
    def topology(self) -> Topology:
        """The nodes, votes, rings and guests of the lab's cluster."""
        planned = self.plan.topology
        return planned.with_settings(self.found) if self.found else planned

    @property
    def timings(self) -> Timings:
        """The cluster's timings with the lab's acceleration."""
        planned = self.plan.timings_with(self.accel)
        if vm := self.plan.own_vm:
            waits = ("patience_s", "rejoin_patience_s")
            planned = planned.model_copy(
                update={k: getattr(planned, k) + vm.restart_s for k in waits}
            )
        return timings_of_lab(planned, self.found.settings) if self.found else planned

    @property
    def hypervisor(self) -> Hypervisor:
        """The connection to libvirt. Exists only while the lab is up."""
        assert self._hypervisor is not None, "the lab is down"
        return self._hypervisor

    @property
    def power(self) -> Hypervisor:
        """The nodes' power supply, which is the hypervisor."""
        return self.hypervisor

    @property
    def links(self) -> Cables:
        """The nodes' network cables."""
        return Cables(self.hypervisor, self.plan)

    @property
    def host(self) -> LabHost:
        """This machine, as the host that runs the nodes."""
        return LabHost(self.plan, self.state, self.capsule, self.hypervisor, self.shell)

    @property
    def folder(self) -> Path:
        """The folder with this lab's files."""
        return self.state.folder

    @property
    def gone(self) -> str | None:
        """Why the lab has ended, so that no test can run on it; None while it exists."""
        if self.capsule.running:
            return None
        why = "the lab was ended from outside"
        with suppress(OSError):
            why = self.state.last_words.read_text()
        return f"{why}; run this again"

    def digest(self, stack: str) -> str:
        """Return a digest of a checkpoint's inputs.

        They are the plan, the images, the machines' definition, this machine, the acceleration and
        the stack.
        """
        images = (self.node_image.folder.name, self.guest_image.folder.name)
        machines = (definition_digest(), this_machine.digest())
        return "-".join((self.plan.build_digest, *images, *machines, self.accel, stack))

    def boot(self, *, keep: bool) -> None:
        """Build and boot the machines in a new capsule, until every node answers over SSH."""
        discard_all(self.state)
        self._start_capsule(keep=keep)
        machines = Machines(self.state, self.plan)
        machines.prepare(self.capsule, self.node_image, self.guest_image, self.accel)
        self.hypervisor.define_pool(self.state.disks)
        self.hypervisor.define_networks(self.plan)
        dead_end.add(self.plan)
        with reporter.step("booting the machines"):
            machines.up()
        start_fence_device(self.capsule, self.plan)

    def resume(self, *, keep: bool) -> None:
        """Restore the checkpoint in a new capsule."""
        self._start_capsule(keep=keep)
        self.checkpoint.define(self.hypervisor)
        dead_end.add(self.plan)
        start_fence_device(self.capsule, self.plan)
        self.restore()

    def attach(self) -> None:
        """Connect to the lab, which is up already."""
        self.capsule.enter_network()
        # A killed machine closes no connection, so each command would wait for its deadline.
        self.capsule.when_ended(self.forget_connections)
        self.clock.follow(self.capsule)
        self._hypervisor = Hypervisor(self.capsule.libvirt_uri, self._yield_processors)

    def save(self, stack: str) -> None:
        """Save the cluster as the checkpoint for the digest `stack`, and restore it."""
        self.save_as(self.checkpoint, self.digest(stack), step="saving the checkpoint")
        # Another lab may take it over, and this lab's next build replaces Vagrant's box volume.
        for node in self.plan.nodes:
            rebase(self.state.checkpoint / f"{node}.img", self.node_image.disk)
        self.restore()

    def take_over(self, stack: str) -> bool:
        """Copy another lab's checkpoint and keys. Return False if none fits this lab's `stack`."""
        digest = self.digest(stack)
        for other in () if self.plan.own_vm else self.state.others:  # each has its own copy
            theirs = Checkpoint(other.checkpoint, other.disks)
            if theirs.valid_for(digest):
                # The other lab may be deleting it, or have another one by now.
                with self.state.taking_over(), suppress(OSError, LabError):
                    self.checkpoint.take_over(theirs)
                    shutil.copytree(other.keys, self.state.keys, dirs_exist_ok=True)
                    if self.checkpoint.valid_for(digest):
                        return True
        return False

    def save_as(self, checkpoint: Checkpoint, digest: str, *, step: str) -> None:
        """Save the present state of a settled cluster. The machines stay off until `restore`.

        Raises:
            Unrestorable: the machines are too busy, for instance.
        """
        with unrestorable():
            if self.accel is Acceleration.KVM:
                pause_guests(self.plan, self.shell)
            checkpoint.save(self.hypervisor, list(self.plan.nodes), digest, step=step)

    def restore(self) -> None:
        """Restore the checkpoint, after dropping all connections to the nodes.

        This also ends the faults that a killed test left in place.

        Raises:
            Unrestorable: the checkpoint is damaged, for instance.
        """
        self.forget_connections()
        self.capsule.kill_machines()
        with unrestorable():
            self.checkpoint.restore(self.hypervisor)
            if self.accel is Acceleration.KVM:
                resume_guests(self.plan, self.shell)
        shutil.rmtree(self.state.expiries, ignore_errors=True)

    def freeze(self, name: str) -> None:
        """Save the lab as it is, with the fault in place, and restore the checkpoint.

        Guests are not paused, because their nodes may not answer. So on an AMD processor with KVM,
        a frozen lab may not be usable after `thaw` (see suspension.py).

        Raises:
            LabError: the machines are too busy to be saved.
        """
        prune(self.state.frozen, keep=MAX_FROZEN - 1)
        frozen = Checkpoint(self.state.frozen / name, self.state.disks)
        base = self.checkpoint.identity or ""
        try:
            frozen.save(self.hypervisor, list(self.plan.nodes), base, step="freezing the lab")
        finally:
            self.restore()  # this also ends a machine that hangs

    def thaw(self, name: str) -> None:
        """Restore a frozen lab, in a new capsule that stays up.

        Raises:
            LabError: there is no such frozen lab, or the checkpoint that its disks need is gone.
        """
        frozen = Checkpoint(self.state.frozen / name, self.state.disks)
        bases = (self.checkpoint, *derived_checkpoints(self.state))
        if not any(frozen.valid_for(base.identity or "") for base in bases):
            available = ", ".join(self.state.frozen_moments) or "nothing"
            raise LabError(f"nothing frozen as {name!r}; there is: {available}")
        self.accel = Acceleration.TCG if frozen.is_emulated else Acceleration.KVM
        self.clock.keep_setting()
        self._start_capsule(keep=True)
        frozen.define(self.hypervisor)
        dead_end.add(self.plan)
        start_fence_device(self.capsule, self.plan)
        self.forget_connections()
        frozen.restore(self.hypervisor)

    def is_off(self, node: Node) -> bool:
        """Return whether `node` is known to have no power."""
        return not self.hypervisor.is_running(node.name)

    def redact(self, text: bytes) -> bytes:
        """Return `text` with each secret of the lab replaced by its name."""
        return redact(text, self.state.keys)

    def run_later(self, command: Sequence[str], *, after: timedelta) -> subprocess.Popen[bytes]:
        """Run `command` of quorate on this lab `after` that time, from a shell in the capsule."""
        options = ("--lab", self.state.name, "--lab-dir", self.state.root)
        words = map(str, (sys.executable, "-m", "quorate.cli", *command, *options))
        sleep = f"{shlex.join(self.clock.sleep)} {after.total_seconds():.0f}"
        script = f"{sleep} && exec {shlex.join(words)}"
        return self.capsule.spawn(["sh", "-c", script], log_to=self.state.folder / "expiry.log")

    def forget_connections(self) -> None:
        """Drop all connections to the nodes. The next command connects again."""
        for node in self.plan.nodes.values():
            self.shell.forget(node)

    def down(self) -> None:
        """End the lab. Its checkpoint stays."""
        self.forget_connections()
        if self._hypervisor is not None:
            self._hypervisor.close()
            self._hypervisor = None
        self.capsule.stop()
        self.clock.leave()

    def close(self) -> None:
        """Release the lab. It ends, because its lifeline closes, unless it was started to stay."""
        self.forget_connections()
        self.capsule.leave()
        self.clock.leave()
        if self._lock is not None:
            self._lock.close()

    def _yield_processors(self, name: str) -> None:
        """Lower the CPU priority of the machine `name`, which boots (see power_events.py)."""
        with suppress(LabError):  # the lab ends
            if process := self.capsule.machine(name):
                yield_processors(process)

    def _start_capsule(self, *, keep: bool) -> None:
        """End the running lab, start a new capsule with a new clock, and connect to it."""
        self.down()
        self.state.last_words.unlink(missing_ok=True)
        self.clock.renew(self.plan.clock_rate, is_emulated=self.accel is Acceleration.TCG)
        self.capsule.start(keep=keep)
        self.attach()
