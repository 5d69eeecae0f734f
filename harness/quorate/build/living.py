"""The living cluster that tests start from: restored from its checkpoint, or built and saved."""

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from datetime import timedelta

from quorate.build.baseline import LabBaseline
from quorate.build.clock_rate import use_with_clock
from quorate.build.component import build, digest, load_stack
from quorate.build.settle import (
    AGAIN,
    LAB_ERRORS,
    await_first_boot,
    clean_history,
    come_to_rest,
    sync_files,
    verify,
    verify_serving,
)
from quorate.build.upgrade import upgrade, with_versions
from quorate.changes.change import Change
from quorate.changes.derive import derive
from quorate.cluster.configuration import read_settings
from quorate.errors import ClusterError, LabError, first_line
from quorate.lab.checkpoint import Checkpoint, Unrestorable
from quorate.lab.lab import Lab
from quorate.lab.node_health import check_clock, kernel_trouble
from quorate.observe.agent_control import AgentControl, agent_digest
from quorate.plan.plan import Acceleration, Plan
from quorate.progress import log, reporter
from quorate.runs.run_folder import milestones
from quorate.storage.catalogue import replicated
from quorate.waiting import wait_for

EQUAL = timedelta(seconds=30)
"""A write may be in flight to one copy while both are read."""
OTHER_STEPS = 3
"""Steps of a build beside its components: boot, verify, settle."""


def living_cluster(
    lab: Lab, *, changes: Sequence[Change], changed: Plan, keep: bool, restores: bool = True
) -> None:
    """Bring an open lab to its settled cluster, with the changes applied, and set its baseline.

    `changed` is the lab's plan with the changes laid over it, see `sides_of`. With `keep`, the lab
    outlives this process. Without `restores`, no checkpoint is used. If `auto` has chosen KVM and
    the build of an unchanged cluster fails before the first test, it is repeated in emulation.

    Raises:
        InputError: a change does not fit the plan.
        LabError, ClusterError, OSError: the cluster cannot be built.
    """
    unchanged = lab.plan

    def bring_up() -> None:
        """Set the lab's clock, and restore or build the unchanged cluster."""
        use_with_clock(lab, unchanged)
        if baseline.restores:
            _restore_or_build(lab, keep=keep)
        else:
            with reporter.counting(_count_steps(lab)):
                _build(lab, keep=keep)

    def make() -> None:
        """Bring the cluster up, in emulation if KVM fails, and apply the changes."""
        try:
            bring_up()
        except Unrestorable:
            raise
        except LAB_ERRORS as error:
            if baseline.has_begun or not lab.emulate_instead(first_line(error)):
                raise
            milestones.facts["profile"] = lab.accel
            bring_up()
        lab.note_built()
        if changed != unchanged or any(change.acts for change in changes):
            _apply_changes(lab, changes, changed, saves=baseline.restores)

    lab.baseline = baseline = LabBaseline(lab, make, restores=restores)
    try:
        make()
    except Unrestorable as error:
        baseline.go_without(first_line(error))


def _restore_or_build(lab: Lab, *, keep: bool) -> None:
    """Restore the lab's checkpoint, or another lab's. If none fits, build a cluster and save it."""
    lab.checkpoint = Checkpoint(lab.state.checkpoint, lab.state.disks)  # it may be a derived one
    if not _try_restore(lab, keep=keep):
        with lab.state.building(lab.digest(_checkpoint_digest())):
            if not _try_take_over(lab, keep=keep):
                with reporter.counting(_count_steps(lab) + 1):
                    _build(lab, keep=keep)
                    _save(lab)


def _try_restore(lab: Lab, *, keep: bool) -> bool:
    """Restore the cluster from a valid checkpoint. Return False if there is none or it fails.

    This waits only until the guests serve. A test that needs a settled cluster waits for that in
    its fixtures, because the first login to a node that was just restored takes about 2 s.
    """
    if not lab.checkpoint.valid_for(lab.digest(_checkpoint_digest())):
        return False
    with reporter.step("restoring the checkpoint"):
        try:
            if lab.capsule.running:
                lab.attach()
                lab.restore()
            else:
                lab.resume(keep=keep)
            verify_serving(lab, lab.timings.restored_patience)
        except (*LAB_ERRORS, LookupError) as error:
            if lab.gone:  # that is no fault of the checkpoint
                raise LabError(f"the lab is down: {first_line(error)}") from None
            log.warning("the checkpoint cannot be restored, building anew: %s", error)
            return False
    return True


def _try_take_over(lab: Lab, *, keep: bool) -> bool:
    """Restore a copy of another lab's checkpoint. Return False if there is none that fits."""
    if not lab.take_over(_checkpoint_digest()):
        return False
    lab.down()  # its fence device has a key of its own
    return _try_restore(lab, keep=keep)


def _count_steps(lab: Lab) -> int:
    """Return the number of steps of a build. Replicas and an image are one more each."""
    more = bool(replicated(lab.topology)) + bool(lab.plan.own_vm)
    return len(lab.plan.stack) + OTHER_STEPS + more


def _build(lab: Lab, *, keep: bool) -> None:
    """Boot the machines of `lab`, install the stack, and wait until the cluster has settled."""
    lab.boot(keep=keep)
    _check_rate(lab)
    build(lab, load_stack(lab.plan.stack))
    _settle(lab)


def _check_rate(lab: Lab) -> None:
    """Check that the nodes follow the lab's clock. If only the harness does, no test is valid."""
    if lab.plan.clock_rate < 1:
        try:
            check_clock(lab.shell, lab.plan.first_dc)
        except LabError as error:
            way_out = "QEMU must be linked dynamically; install that of Debian"
            raise LabError(f"{error}; {way_out}") from None


def _settle(lab: Lab) -> None:
    """Wait until a new cluster has settled, and both copies of each disk are equal."""
    with reporter.step("waiting for the cluster to settle and the guests to serve"):
        lab.found = read_settings(lab)
        if vm := lab.plan.own_vm:
            await_first_boot(lab, vm)
        verify(lab, within=lab.timings.rejoin_patience)
        if lab.plan.twin:
            come_to_rest(lab)
    milestones.reach("settled")
    sync_files(lab)
    clean_history(lab)
    if not replicated(lab.topology):
        return
    with reporter.step("comparing both copies of each disk"):
        wait_for(
            "both copies of each disk are equal",
            lab.host.compare_copies,
            _all_equal(lab),
            within=EQUAL,
            every=AGAIN,
        )


def _save(lab: Lab) -> None:
    """Save a checkpoint of the settled cluster, in which the node agents run already.

    Raises:
        Unrestorable: it cannot be saved, or the guests do not serve when it is restored.
    """
    lab.shell.each(lab.plan.data_nodes, AgentControl(lab).start)
    with _checking_nodes_survive(lab) if lab.accel is Acceleration.KVM else nullcontext():
        lab.save(_checkpoint_digest())
    try:
        verify_serving(lab, lab.timings.restored_patience)
    except ClusterError as error:
        raise Unrestorable(first_line(error)) from None


@contextmanager
def _checking_nodes_survive(lab: Lab) -> Iterator[None]:
    """Check that clocks and kernels survive a save and restore. Under KVM that depends on the CPU.

    Raises:
        Unrestorable: they do not. The checkpoint is discarded, so that no later run uses it.
    """
    nodes = lab.plan.data_nodes
    before = lab.shell.each(nodes, lambda node: kernel_trouble(lab.shell, node))
    yield
    try:
        lab.shell.each(nodes, lambda node: check_clock(lab.shell, node))
        for node in nodes:
            if new := [x for x in kernel_trouble(lab.shell, node) if x not in before[node.name]]:
                raise LabError(f"the kernel of {node} logs: {new[0]}")
    except LabError as error:
        lab.checkpoint.discard()
        raise Unrestorable(f"after a restore, {error}") from None


def _checkpoint_digest() -> str:
    """Return a digest of what the checkpoint holds: the stack and the running agents."""
    return f"{digest()}-{agent_digest()}"


def _all_equal(lab: Lab) -> Callable[[Mapping[str, int | None]], bool]:
    """Return a function that says whether the compared replicas of each volume are equal.

    The user's own VM may make its replicas differ; see `judge/invariants/copies.py`.
    """
    own_volume = lab.plan.own_vm and lab.plan.own_vm.volume
    return lambda differ: (
        {*differ} == {*lab.plan.volumes}
        and all(offset is None for name, offset in differ.items() if name != own_volume)
    )


def _apply_changes(lab: Lab, changes: Sequence[Change], plan: Plan, *, saves: bool) -> None:
    """Apply the changes to the cluster. With `saves`, restore them from their derived checkpoint.

    Raises:
        InputError: a change upgrades nothing.
        Unrestorable: the derived checkpoint cannot be saved or restored.
        LabError, ClusterError: a change cannot be applied, or the cluster does not settle.
    """
    stack, changes = load_stack(lab.plan.stack), [with_versions(lab, change) for change in changes]

    def apply(lab: Lab, before: Plan) -> None:
        """Install the components whose settings differ from `before`, then upgrade packages."""
        build(lab, [component for component in stack if component.is_changed(before, lab.plan)])
        if versions := [version for change in changes for version in change.upgrade]:
            upgrade(lab, versions)

    def settle(lab: Lab) -> None:
        """Wait until the changed cluster has settled, sync its files, and clear its history."""
        lab.found = read_settings(lab)
        verify(lab, within=lab.timings.rejoin_patience)
        if lab.plan.twin:
            come_to_rest(lab)
        sync_files(lab)
        clean_history(lab)

    begin_s = time.monotonic()
    plan = plan.model_copy(update={"clock_rate": lab.plan.clock_rate})
    derive(lab, changes, plan, apply=apply, settle=settle, saves=saves)
    milestones.measure("derived_checkpoint_s", time.monotonic() - begin_s)
    verify(lab)
