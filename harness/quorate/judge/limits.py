"""The limits in objectives.yml, and the objectives that a test requires."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, fields, replace
from pathlib import Path
from typing import Any

from pydantic import Field, create_model

from quorate.errors import InputError
from quorate.judge.derived_limits import DEFAULT as DEFAULT, limit_at, limits_of, too_low
from quorate.judge.guest_limits import (
    ADAPTED,
    REDUNDANCY,
    BystanderLimits,
    FaultLimits,
    GuestObjective as GuestObjective,
)
from quorate.judge.waits import MOVED
from quorate.plan.load import merge
from quorate.plan.mistakes import first_of
from quorate.plan.strict_yaml import StrictModel, checked, content
from quorate.plan.timers import Timers


@dataclass(frozen=True)
class FaultObjectives:
    """Objectives for one class of fault."""

    hit: GuestObjective
    """For the guest under test, on the victim."""
    bystander: GuestObjective
    """For a guest that runs elsewhere and has its other replica on the victim."""


@dataclass(frozen=True)
class Objectives:
    """The objectives, by class of fault.

    The fixture `objectives` has those in force. A test states which guest must meet which ones.

    Example:
        probe.require(objectives.power_cut.hit)
        bystander.require(objectives.power_cut.bystander)
    """

    unaffected: GuestObjective
    """For a guest that has nothing on the victim, or that the fault must not touch."""
    power_cut: FaultObjectives
    """A node loses power, crashes or is fenced."""
    isolation: FaultObjectives
    """A node is cut off from the others."""
    full_disk: FaultObjectives
    """A file system of a node is full."""
    planned_move: FaultObjectives
    """The administrator moves a guest by stop and start."""
    guest_crash: FaultObjectives
    """A guest ends, and Pacemaker starts it again."""
    short_freeze: FaultObjectives
    """A node hangs for less time than Corosync waits."""
    replication_loss: FaultObjectives
    """The replication link is lost."""
    fence_retry: FaultObjectives
    """A node is lost, and its fencing is slow or fails at first."""
    lan_loss: FaultObjectives
    """A node loses the clients' network."""
    flapping_node: FaultObjectives
    """A node is lost again as it returns."""
    unsteady_link: FaultObjectives
    """A link goes down several times, for a second each."""
    lossy_link: FaultObjectives
    """A link loses packets."""
    starved_node: FaultObjectives
    """A real-time program takes a node's CPUs."""
    lost_daemon: FaultObjectives
    """A daemon of the cluster ends or hangs."""
    stalled_disk: FaultObjectives
    """The disk under the secondary replica hangs."""
    lost_disk: FaultObjectives
    """A node loses the shared disk."""
    live_migration: FaultObjectives
    """A guest moves by live migration."""
    precopied_migration: FaultObjectives
    """A machine's disk is copied into the cluster while it runs."""
    stopped_migration: FaultObjectives
    """A machine's disk is copied into the cluster while it is off."""
    converted_migration: FaultObjectives
    """A physical or Xen machine is converted to a guest."""
    converted_power_cut: FaultObjectives
    """The node of a converted machine loses power."""
    full_thin_pool: FaultObjectives
    """The thin pool below the replicas of a node is full."""
    own: Mapping[str, FaultObjectives] = field(default_factory=dict)
    """The classes that your file of objectives has under `own`."""


CLASSES = [key.name for key in fields(Objectives) if key.type is FaultObjectives]
_KEYS: dict[str, Any] = {
    "unaffected": (BystanderLimits, ...),
    **dict.fromkeys(CLASSES, (FaultLimits, ...)),
    "own": (dict[str, FaultLimits], Field({}, description="your own classes of fault by name")),
}
FileLimits = create_model("FileLimits", __base__=StrictModel, **_KEYS)
"""The content of objectives.yml."""


class _OwnClasses(dict[str, FaultObjectives]):
    def __missing__(self, name: str) -> FaultObjectives:
        raise KeyError(f"no objective {name}; write it under `own` in --objectives")


def check(file: Path) -> None:
    """Raise InputError if the limits in `file` have a mistake.

    Raises:
        InputError: names the file and all mistakes in it, in one line.
    """
    in_force(file)


def warnings_of(file: Path, timers: Timers) -> Iterator[str]:
    """Yield a warning for each setting in the limits `file` that is ignored or too tight."""
    if "tcg" in content(file, FileLimits):
        yield f"{file}: tcg has no effect, since one set of limits holds everywhere; delete it"
    if low := too_low(in_force(file, timers), timers):
        yield f"a healthy cluster can fail: {first_of(low)}; raise the limit with --objectives FILE"


def load(
    file: Path = DEFAULT,
    timers: Timers | None = None,
    *,
    is_derived: Callable[[str, float], bool] | None = None,
) -> Objectives:
    """Return the objectives in `file`, which states what differs from the shipped limits.

    With `timers`, the shipped limits grow with them. Another file's limits stand as written.
    A twin's file lists all limits: `is_derived(key, value)` tells those that Quorate wrote there.

    Raises:
        InputError: names the file and all mistakes in it, in one line.
    """
    limits: Any = FileLimits.model_validate(in_force(file, timers))
    written = {} if file == DEFAULT else _classes_in(file)
    values, derived = limits.model_dump(exclude_none=True), limits_of(timers)

    def is_stated(key: str) -> bool:
        """Return whether the user has set the limit `key`, so that it is not a derived one."""
        if key.endswith(REDUNDANCY) or (not is_derived and limit_at(written, key)):
            return bool(limit_at(written, key))
        value = limit_at(values, key)
        return value != limit_at(derived, key) and not (is_derived and is_derived(key, value))

    def objective_named(name: str, class_limits: BystanderLimits) -> GuestObjective:
        """Return `class_limits` as the objective `name`, noting which limits the user set."""
        stated = frozenset(key for key in ADAPTED if is_stated(f"{name}.{key}"))
        return GuestObjective(name, class_limits, stated=stated)

    unaffected = objective_named("unaffected", limits.unaffected)
    own_classes = {
        name: _objectives_of(name, class_limits, unaffected)
        for name, class_limits in limits.own.items()
    }
    shipped = {
        fault: _objectives_of(fault, getattr(limits, fault), unaffected, objective_named)
        for fault in CLASSES
    }
    return Objectives(unaffected=unaffected, own=_OwnClasses(own_classes), **shipped)


def with_seen_restarts(objectives: Objectives, timers: Timers, restart_s: int) -> Objectives:
    """Return `objectives` in which `restart_s` is allowed only for an observed VM restart.

    This is for real servers. A limit that the user has written stays whole.
    """
    bare, whole = limits_of(timers, 0), limits_of(timers, restart_s)
    changed: dict[str, Any] = {}
    for fault in MOVED:
        objectives_of_fault, allowances = getattr(objectives, fault), {}
        for access in ("reads", "writes"):
            key = f"{fault}.hit.{access}.longest_s"
            if getattr(objectives_of_fault.hit.limits, access).longest_s == limit_at(whole, key):
                allowances[access] = {"restart_s": limit_at(whole, key) - limit_at(bare, key)}
        changed[fault] = replace(
            objectives_of_fault, hit=replace(objectives_of_fault.hit, allowances=allowances)
        )
    return replace(objectives, **changed)


def in_force(
    file: Path, timers: Timers | None = None, restart_s: int | None = None
) -> dict[str, Any]:
    """Return all limits that apply: those in `file`, completed by those of `limits_of`.

    A file with all classes stands as it is written: a phase that it leaves out has no limit.
    """
    shipped = limits_of(timers, restart_s)
    if file == DEFAULT:
        return shipped
    raw = _classes_in(file)
    if not raw.keys() >= shipped.keys():
        raw = merge(shipped, raw)
        _complete_bystanders(raw)
    checked(raw, FileLimits, source=str(file))
    return raw


def _classes_in(file: Path) -> dict[str, Any]:
    """Return the limits by fault class that `file` states, at its top or below `kvm`.

    A twin has them below `kvm`.
    """
    stated = content(file, FileLimits)
    below = stated.pop("kvm", {})
    if not isinstance(below, dict):
        raise InputError(f"{file}: kvm: write a class of fault below it, as power_cut")
    if stated.pop("tcg", None) and not (stated or below):
        way_out = "write its classes at the top, since one set of limits holds everywhere"
        raise InputError(f"{file}: tcg: emulation has no limits of its own; {way_out}")
    if not (stated or below):
        raise InputError(f"{file}: empty, write a class of fault, as power_cut")
    return merge(stated, below)


def _complete_bystanders(classes: dict[str, Any]) -> None:
    """Take what the limits of a bystander leave out from those of an unaffected guest."""
    for class_limits in classes.values():
        if isinstance(class_limits, dict) and "bystander" in class_limits:
            class_limits.update(merge({"bystander": classes["unaffected"]}, class_limits))


def _objectives_of(
    fault: str,
    limits: FaultLimits,
    unaffected: GuestObjective,
    named: Callable[[str, BystanderLimits], GuestObjective] = GuestObjective,
) -> FaultObjectives:
    """Return the `limits` of the class `fault` as objectives for hit guests and bystanders."""
    bystander = named(f"{fault}.bystander", limits.bystander) if limits.bystander else unaffected
    return FaultObjectives(named(f"{fault}.hit", limits.hit), bystander)
