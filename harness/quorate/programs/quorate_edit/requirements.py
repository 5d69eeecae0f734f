"""What a block finds out on its node before it changes anything. Each function raises `Stop`."""

from __future__ import annotations

import os
import re

from . import cib, corosync, drbd, node
from .edit import Edit, Stop
from .folder import Folder
from .machine import local_path, output_of

FACTS = ("drbd", "pacemaker", "program", "node-name", "loaded")


def require(fact: str, value: str, folder: Folder) -> None:
    """Raise `Stop` unless this node has `value` for `fact`, which is one of `FACTS`."""
    if fact == "drbd":
        _require_drbd(value)
    elif fact == "pacemaker":
        _require_pacemaker(value)
    elif fact == "program":
        _require_program(value)
    elif fact == "node-name":
        _require_node_name()
    elif value == "all-drbd":
        drbd.resources_to_adjust([], every=True)
    elif value == "drbd":
        drbd.resources_to_adjust([edit for edit in folder.edits if drbd.is_for_kernel(edit)])
    else:
        corosync.require_loaded([edit for edit in folder.edits if edit.kind == "corosync"])


def _require_drbd(major: str) -> None:
    """Raise `Stop` unless this node has DRBD of the version `major`."""
    actual = str(drbd.major_version())
    if actual != major:
        raise Stop(
            f"this handler is for DRBD {major}, and the node has DRBD {actual}; "
            "type `quorate collect` and `quorate check --fixes` again"
        )


def _require_pacemaker(oldest: str) -> None:
    """Raise `Stop` unless the cluster's DC runs the Pacemaker version `oldest` or a later one."""
    stated = cib.value_in(node.running_cib(), Edit("property", "", "dc-version", "", ""))
    if not stated:
        raise Stop("the CIB names no version; wait until the cluster has elected its controller")
    if _numbers(stated) < _numbers(oldest):
        raise Stop(
            f"a setting needs Pacemaker {oldest}, and the cluster has {stated}; "
            "type `quorate collect` and `quorate check --fixes` again"
        )


def _numbers(version: str) -> list[int]:
    """Return the first three numbers in `version`, for a comparison."""
    return [int(number) for number in re.findall(r"\d+", version)[:3]]


def _require_program(path: str) -> None:
    """Raise `Stop` unless `path` is an executable file."""
    program = local_path(path)
    if not (program.is_file() and os.access(program, os.X_OK)):
        raise Stop(f"DRBD could not run {path}; install it first, with mode 755")


def _require_node_name() -> None:
    """Raise `Stop` unless Pacemaker's name for this node equals `uname -n`.

    The names are compared letter by letter, as crm-fence-peer.sh does.
    """
    in_pacemaker = output_of("crm_node", "--name").strip()
    in_drbd = output_of("uname", "-n").strip()
    if in_pacemaker != in_drbd:
        raise Stop(
            f"Pacemaker calls this node {in_pacemaker}, and DRBD calls it {in_drbd}, so the "
            "fence-peer handler would hold a survivor; give both the same name first"
        )
