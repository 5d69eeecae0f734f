"""What a change concerns: its topics, each with its VMs and nodes, and what nobody can tell."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace

from quorate.build.sides import Sides
from quorate.gate.settings import (
    OF_A_VM,
    Changed,
    Setting,
    Table,
    differing,
    differing_files,
    names_in,
    of_plan,
)
from quorate.gate.topics import INSIDE, MOVE, Use, use_of
from quorate.plan.plan import Plan
from quorate.plan.twin import CIB, COROSYNC, DRBD, IN_FILES, WRAPPER
from quorate.programs.quorate_edit.edit import digest
from quorate.site.site import Site
from quorate.site.twin.reading import read_back
from quorate.text import named

NO_SETTING = (
    r"twin\.(?!disks|versions|sbd_|others_mib|start_delay|time_slice|tcp_mtu)"
    r"|timings\.\w+\.(\w*patience_s|calculation_ms|\w+_period_ms)|guests\.\S+\.image_mib"
)
"""Keys of a plan that describe a cluster or a run."""
FROM_FILES = (
    rf"({'|'.join(IN_FILES)}|timings|fencing|volumes)\.|data_disk_mib|guests\..*(address|\.mac$)"
)
"""Keys of a twin's plan that follow from its files."""
PACKAGES = r"packages|sources|release|twin\.versions"
BLIND = rf"{PACKAGES}|stack|components|clock_rate|timings\.\w+\.(boot|quorum)"
"""Keys of a plan that may concern anything."""
SCRIPT = "a script"
OF_A_NEW_GUEST = ("memory", "placement")


@dataclass
class Concern:
    """The part of a change that belongs to one topic."""

    topic: str
    what: list[str] = field(default_factory=list)
    """The settings, without their values."""
    guests: list[str] = field(default_factory=list)
    """The guests to test. For a node it is one that runs there. Empty if it is about all."""
    needed_by: list[str] = field(default_factory=list)
    """The settings that no other topic can test."""

    @property
    def broad(self) -> Concern:
        """The same for all faults of its topic."""
        return replace(self, topic=self.topic.partition(".")[0])


@dataclass(frozen=True)
class Concerns:
    """All of a change."""

    topics: list[Concern]
    blind: list[str]
    """The parts of which it is not known what they concern."""
    peers: dict[str, str] = field(default_factory=dict)
    """For each new VM, an old one; of the same node if there is one."""

    @property
    def only_moves(self) -> bool:
        """Whether the change leaves the cluster as it was, so that no other fault can tell more."""
        return [one.topic for one in self.topics] == [MOVE] and not self.blind

    @property
    def guests(self) -> list[str]:
        """The guests of all topics."""
        return [guest for concern in self.topics for guest in concern.guests]


def concerns_of(sides: Sides, moved: Sequence[str] = ()) -> Concerns:
    """Compare both sides of a change. It may also move some resources by hand."""
    plan, old, changed = sides.changed, sides.unchanged.guests, changed_settings(sides)
    new = [name for name in plan.guests if name not in old]
    known = _guests_by_name(plan) | _guests_by_name(sides.unchanged)
    found: dict[str, Concern] = {}
    for topic in OF_A_NEW_GUEST if new else ():
        what = [f"the new VM {name}" for name in new]
        found[topic] = Concern(topic, what, [*new], [*what])
    if guests := [guest for name in moved for guest in known.get(name, ())]:
        found[MOVE] = Concern(MOVE, what := [f"the move of {named(moved)}"], guests, what)
    alike: dict[tuple[str, ...], list[str]] = {}
    for setting, (was, now) in changed.items():
        names = names_in(setting, was + now)
        guests = [guest for name in names for guest in known.get(name, ())]
        is_own = setting.area in OF_A_VM and setting.name != "resource"
        if is_blind(setting) or (guests and {*guests} <= {*new} and not is_own):
            continue
        for place, topic in enumerate(_use(plan, setting, was, now).topics.split()):
            found.setdefault(topic, Concern(topic)).what.append(str(setting))
            found[topic].needed_by += [] if place else [str(setting)]
            alike.setdefault((topic, setting.name.rpartition(".")[2], *now), []).extend(guests)
    for (topic, *_), guests in alike.items():
        if not {*guests} >= {*plan.guests}:
            own = (guest for guest in (*found[topic].guests, *guests) if guest in plan.guests)
            found[topic].guests = [*dict.fromkeys(own)]
    homes = {guest.prefers: guest.name for guest in reversed(old.values())}
    peers = {name: homes.get(plan.guests[name].prefers, next(iter(old))) for name in new}
    keys = (one.name for one in changed if is_blind(one))
    blind = [*acts(sides), *("packages" if re.match(PACKAGES, key) else key for key in keys)]
    return Concerns([*found.values()], [*dict.fromkeys(blind)], peers)


def _use(plan: Plan, setting: Setting, was: list[str], now: list[str]) -> Use:
    if setting.name == f"guests.{plan.own_vm}.memory_mib":
        return Use(f"{INSIDE} memory")
    is_of_device = plan.topology.fencing.devices.keys() & {*names_in(setting, was + now)}
    return (
        Use("fencing") if is_of_device and setting.area != "stonith" else use_of(setting, was, now)
    )


def changed_settings(sides: Sides) -> Changed:
    """Return the settings that differ, with the values of both sides."""
    plans = sides.unchanged, sides.changed
    found, skipped = differing(*(of_plan(one.model_dump(mode="json")) for one in plans)), NO_SETTING
    if sides.unchanged.twin.digest != sides.changed.twin.digest:
        skipped += f"|{FROM_FILES}"
        found |= differing_files(*map(_files, plans))
        found |= differing(*map(_wrapper, plans))
    is_real = (key for key in found if not (key.area == "plan" and re.match(skipped, key.name)))
    return {key: found[key] for key in is_real}


def _files(plan: Plan) -> Site:
    names = (CIB, COROSYNC, DRBD) if plan.twin else ()
    return read_back({name: plan.twin.text(name) for name in names})


def _wrapper(plan: Plan) -> Table:
    text = plan.twin.text(WRAPPER) if plan.twin.wrapper_on else ""
    return {Setting("drbd", "", f"wrapper {WRAPPER}"): [digest(text)]} if text else {}


def acts(sides: Sides) -> Iterator[str]:
    """Yield what the changes do beside their settings."""
    for change in sides.changes:
        if change.upgrade or change.sources:
            yield f"packages ({named(change.upgrade or [*change.sources])})"
        if change.nodes or change.data_nodes or change.arbitrator:
            yield SCRIPT


def is_blind(setting: Setting) -> bool:
    """Return whether a setting may concern anything, as a package does."""
    return setting.area == "plan" and bool(re.match(BLIND, setting.name))


def _guests_by_name(plan: Plan) -> dict[str, list[str]]:
    """Return the guests for which a resource, a volume, a node or a fence device stands."""
    found: dict[str, list[str]] = {}
    primitives = {one.get("id"): one for one in plan.twin.configured("resources//primitive")}
    for guest in plan.guests.values():
        own = (primitives[name] for name in guest.resources if name in primitives)
        above = (str(one.get("id")) for part in own for one in part.iterancestors("clone", "group"))
        for name in {guest.name, guest.volume, *guest.resources, *above} - {""}:
            found.setdefault(name, []).append(guest.name)
    for node in plan.data_nodes:
        at_home = [one.name for one in plan.guests.values() if one.prefers == node.name]
        found[node.name] = at_home[:1]
    for name, device in plan.topology.fencing.devices.items():
        found[name] = [guest for node in device.targets for guest in found.get(node, ())]
    return found
