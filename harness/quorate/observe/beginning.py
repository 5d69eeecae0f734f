"""The nodes' state at the beginning of a test, stored beside the checkpoint.

Every test starts from the same checkpoint, so the nodes are queried once and not in each test.
A fixture may change the nodes before the trial begins. Such a test has a beginning of its own.
"""

import hashlib
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from pydantic import BaseModel, ConfigDict, ValidationError

from quorate.cluster import node_state
from quorate.cluster.node_state import NodeState
from quorate.target.target import Capability, Target

FILE = "beginning.json"


class Beginning(BaseModel):
    """The stored states, with the checkpoint and the code that they were read by."""

    model_config = ConfigDict(frozen=True, extra="forbid")
    checkpoint: str
    reader: str
    """Digest of the module that queries and parses, so that changed code ignores older answers."""
    states: dict[str, NodeState]


def is_of_checkpoint(target: Target) -> bool:
    """Return whether the nodes are still as their checkpoint has them."""
    return Capability.BASELINE in target.capabilities and target.baseline.is_unchanged


def load(target: Target) -> dict[str, NodeState] | None:
    """Read the state that each node of `target` had at its checkpoint; None if none is stored."""
    try:
        stored = Beginning.model_validate_json((target.folder / FILE).read_bytes())
    except OSError, ValidationError:
        return None
    fits = (stored.checkpoint, stored.reader) == (_checkpoint_identity(target), _digest_of_reader())
    return stored.states if fits and stored.states.keys() == target.topology.nodes.keys() else None


def store(target: Target, states: Mapping[str, NodeState]) -> None:
    """Store the state of every node for later tests. Does nothing without a checkpoint."""
    identity = _checkpoint_identity(target)
    if identity is None:
        return
    stored = Beginning(checkpoint=identity, reader=_digest_of_reader(), states=dict(states))
    part = (target.folder / FILE).with_suffix(".part")
    with suppress(OSError):  # the file only saves time
        part.write_text(stored.model_dump_json(indent=1))
        part.replace(target.folder / FILE)


def _digest_of_reader() -> str:
    """Return a digest of the code that reads a node's state."""
    return hashlib.sha256(Path(node_state.__file__).read_bytes()).hexdigest()


def _checkpoint_identity(target: Target) -> str | None:
    """Return the id of the checkpoint of `target`, or None if it has none."""
    return target.baseline.identity if Capability.BASELINE in target.capabilities else None
