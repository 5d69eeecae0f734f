"""The plans on both sides of a change, and whether the change is applied or built."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatch
from pathlib import Path
from typing import Any, Protocol

from quorate.build.component import load_stack
from quorate.changes.change import Change
from quorate.errors import InputError
from quorate.plan import own_vm
from quorate.plan.load import Overlay
from quorate.plan.plan import Plan
from quorate.plan.sizes import Sizes
from quorate.plan.timers import Timers

OF_MACHINES = (
    *("nodes.*.memory_mib", "nodes.*.cpus", "system_disks", "release", "packages", "sources"),
    *("components", "twin.scale", "twin.versions"),
    *(f"guests.*.{key}" for key in (*own_vm.KEYS, "image_mib", "image_stamp")),
)
"""The keys that a new build of a twin takes. Its files say all else."""


class ReadPlan(Protocol):
    """Reads the plan, or another file in its place, with the overlays of changes by their names."""

    def __call__(self, changes: Mapping[str, Overlay], file: Path | None = None) -> Plan:
        """Return the plan."""


@dataclass(frozen=True)
class Sides:
    """A cluster without and with some changes."""

    changes: Sequence[Change]
    unchanged: Plan
    changed: Plan
    is_built: bool
    """Whether a running cluster cannot take the changes, so that another one is built."""
    limits_of: Plan | None = None
    """The plan whose timers give the limits, if that is not the unchanged one."""

    @property
    def built(self) -> Plan:
        """The plan from which the lab builds its cluster."""
        return self.changed if self.is_built else self.unchanged

    @property
    def timers(self) -> Timers:
        """The timers from which the limits follow.

        A new start delay counts at once: it makes a node's return later, but no outage longer.
        """
        plans = self.limits_of or self.unchanged, self.changed
        old, new = (plan.topology.timers for plan in plans)
        boot_s = max(old.boot_s, self.changed.twin.start_delay_s)
        return old.with_starts_of(new).model_copy(update={"boot_s": boot_s})


def sides_of(changes: Sequence[Change], read: ReadPlan) -> Sides:
    """Return the plans before and after `changes`, which are checked before anything is built.

    Raises:
        InputError: a change does not fit the plan, or would have no effect.
    """
    unchanged, names = read({}), [change.name for change in changes]
    stack = load_stack(unchanged.stack)
    if len({*names}) < len(names):
        raise InputError(f"--change: two of {', '.join(names)} have one name; rename a file")
    twin = next((change.twin for change in changes if change.twin), None)
    overlays = {f"--change {change.name}": change.overlay(unchanged) for change in changes}
    changed = read(overlays, twin) if changes else unchanged
    living = unchanged.twin.changeable([key for part in stack for key in part.reads])
    is_built = bool(twin) or _has_other_machines(unchanged, changed)
    for change, (name, overlay) in zip(changes, overlays.items(), strict=True):
        if not change.acts and read({name: overlay}, change.twin) == unchanged:
            raise InputError(f"{change.name}: changes nothing: {_why_no_effect(change)}")
        for key in (key for key in _keys(change.plan) if not _is_among(key, living)):
            if unchanged.twin and not _is_among(key, OF_MACHINES):
                way_out = "edit a copy of them, and type `quorate gate COPY --against FILES`"
                raise InputError(f"{name}: plan.{key}: your files decide that; {way_out}")
            is_built = True
    load_stack(changed.stack)
    return Sides(changes, unchanged, changed, is_built)


def _why_no_effect(change: Change) -> str:
    """Return why a change has no effect, with the way out."""
    match [key.split(".") for key in _keys(change.plan)]:
        case [["guests" | "nodes" as kind, name, "memory_mib"]]:
            mib = change.plan[kind][name]["memory_mib"]
            return f"{name} already has {mib} MiB; write another size"
    return "the cluster already has these values; write others, or leave it out"


def _has_other_machines(unchanged: Plan, changed: Plan) -> bool:
    """Return whether a node or a VM comes or goes, or a node of the lab has another size."""

    def parts(plan: Plan) -> tuple[object, ...]:
        """Return the memory of each node in `plan`, and the names of its guests."""
        sizes = Sizes(plan)
        return {name: sizes.node_mib(node) for name, node in plan.nodes.items()}, [*plan.guests]

    return parts(unchanged) != parts(changed)


def _is_among(key: str, patterns: Sequence[str]) -> bool:
    """Return whether the dotted `key`, or a key above it, matches one of `patterns`."""
    return any(fnmatch(f"{key}.", f"{pattern}.*") for pattern in patterns)


def _keys(overlay: Mapping[str, Any]) -> Iterator[str]:
    """Yield the key of each value in an overlay, as `guests.shop.memory_mib`."""
    for key, value in overlay.items():
        if isinstance(value, Mapping) and value:
            yield from (f"{key}.{inner}" for inner in _keys(value))
        else:
            yield key
