"""Derived checkpoints: restore, apply changes, settle, save. They are reused by their digest."""

import hashlib
import re
from collections.abc import Callable, Sequence
from datetime import timedelta
from functools import partial

from quorate.changes.change import Change
from quorate.lab.checkpoint import Checkpoint, prune
from quorate.lab.lab import Lab
from quorate.plan.plan import Plan
from quorate.plan.sources import digest_of_sources
from quorate.progress import log, reporter

MAX_DERIVED = 3
"""Number of derived checkpoints to keep. Each holds the memory and the changed blocks of three
machines, about 1.5 GiB."""
SCRIPT = timedelta(minutes=10)
Apply = Callable[[Lab, Plan], None]
"""Brings a living cluster from the given plan to the lab's plan."""


def derive(
    lab: Lab,
    changes: Sequence[Change],
    plan: Plan,
    *,
    apply: Apply,
    settle: Callable[[Lab], None],
    saves: bool = True,
) -> None:
    """Apply changes to the lab's cluster, and make the result the lab's checkpoint.

    `plan` is the lab's plan with the changes laid over it. If the derived checkpoint is stored
    already, it is restored. Without `saves`, there is none.

    Raises:
        Unrestorable: the derived checkpoint cannot be saved or restored.
        LabError, ClusterError: a change cannot be applied, or the cluster does not settle.
    """
    before, base = lab.plan, lab.checkpoint.identity or ""
    lab.use(plan)

    def apply_and_settle() -> None:
        """Apply the changes, run their scripts, and wait until the cluster has settled."""
        with reporter.step(f"applying: {', '.join(change.title for change in changes)}"):
            apply(lab, before)
            for change in changes:
                _run_scripts(lab, change)
            settle(lab)

    if not saves:
        apply_and_settle()
        return
    derived = Checkpoint(lab.state.derived / _folder_name(changes, base), lab.state.disks)
    if not derived.valid_for(base):
        prune(lab.state.derived, keep=MAX_DERIVED - 1)
        apply_and_settle()
        lab.save_as(derived, base, step="saving the derived checkpoint")
    log.info("checkpoint: derived by %s", ", ".join(change.name for change in changes))
    lab.checkpoint = derived
    lab.restore()


def _run_scripts(lab: Lab, change: Change) -> None:
    """Run each script of `change` on the nodes that it is meant for."""
    plan = lab.plan
    for script, nodes in (
        (change.nodes, plan.members),
        (change.data_nodes, plan.data_nodes),
        (change.arbitrator, [plan.first_dc]),
    ):
        if script:
            run = partial(lab.shell.check, command=script, deadline=SCRIPT)
            lab.shell.each(nodes, run)


def _folder_name(changes: Sequence[Change], base: str) -> str:
    """Return the name of a derived checkpoint: the changes, and a digest of their content.

    QEMU and the kernel refuse some names that a user's file may have.
    """
    parts = (change.model_dump_json() + digest_of_sources(change.sources) for change in changes)
    content = "".join(parts) + base
    digest = hashlib.sha256(content.encode()).hexdigest()[:12]
    names = "-".join(change.name for change in changes)
    return f"{re.sub(r'[^A-Za-z0-9-]', '_', names)[:100]}-{digest}"
