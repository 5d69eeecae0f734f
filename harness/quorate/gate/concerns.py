"""What a change concerns: its topics, each with its VMs and nodes, and what nobody can tell."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from quorate.build.sides import Sides
from quorate.gate.settings import Changed, Setting, differing, of_files, of_plan
from quorate.gate.topics import INSIDE, topics_of
from quorate.plan.plan import Plan
from quorate.plan.twin import CIB, COROSYNC, DRBD, IN_FILES
from quorate.site.site import Site
from quorate.site.twin.make import read_back
from quorate.text import named

NO_SETTING = (
    r"twin\.(?!disks|versions|sbd_|others_mib)"
    r"|timings\.\w+\.(\w*patience_s|calculation_ms|\w+_period_ms)|guests\.\S+\.image_mib"
)
"""Keys of a plan that describe a cluster or a run."""
FROM_FILES = (
    rf"({'|'.join(IN_FILES)}|timings|fencing|volumes)\.|data_disk_mib|guests\..*(address|\.mac$)"
)
"""Keys of a twin's plan that follow from its files."""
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


@dataclass(frozen=True)
class Concerns:
    """All of a change."""

    topics: list[Concern]
    blind: list[str]
    """The parts of which it is not known what they concern."""
    peers: dict[str, str] = field(default_factory=dict)
    """For each new VM, an old one; of the same node if there is one."""

    @property
    def guests(self) -> list[str]:
        """The guests of all topics."""
        return [guest for concern in self.topics for guest in concern.guests]


def concerns_of(sides: Sides) -> Concerns:
    """Compare both sides of a change."""
    plan, old, blind = sides.changed, sides.unchanged.guests, [*acts(sides)]
    new = [name for name in plan.guests if name not in old]
    found = {topic: Concern(topic) for topic in OF_A_NEW_GUEST if new}
    for concern in found.values():
        concern.what, concern.guests = [f"the new VM {name}" for name in new], [*new]
    known = _guests_by_name(plan) | _guests_by_name(sides.unchanged)
    alike: dict[tuple[str, ...], list[str]] = {}
    for setting, (was, now) in changed_settings(sides).items():
        names = _names(setting, was + now)
        guests = [guest for name in names for guest in known.get(name, ())]
        if guests and {*guests} <= {*new}:
            continue
        is_of_device = not plan.topology.fencing.devices.keys().isdisjoint(names)
        if not (topics := ["fencing"] if is_of_device else topics_of(setting)):
            blind.append(_unknown(setting))
        if setting.name == f"guests.{plan.own_vm}.memory_mib":
            topics.append(INSIDE)
        for topic in topics:
            found.setdefault(topic, Concern(topic)).what.append(str(setting))
            alike.setdefault((topic, setting.name.rpartition(".")[2], *now), []).extend(guests)
    for (topic, *_), guests in alike.items():
        if not {*guests} >= {*plan.guests}:
            own = (guest for guest in (*found[topic].guests, *guests) if guest in plan.guests)
            found[topic].guests = [*dict.fromkeys(own)]
    homes = {guest.prefers: guest.name for guest in reversed(old.values())}
    peers = {name: homes.get(plan.guests[name].prefers, next(iter(old))) for name in new}
    return Concerns([*found.values()], [*dict.fromkeys(blind)], peers)


def changed_settings(sides: Sides) -> Changed:
    """Return the settings that differ, with the values of both sides."""
    plans = sides.unchanged, sides.changed
    found, skipped = differing(*(of_plan(one.model_dump(mode="json")) for one in plans)), NO_SETTING
    if sides.unchanged.twin.digest != sides.changed.twin.digest:
        skipped += f"|{FROM_FILES}"
        found |= differing(*(of_files(_files(plan)) for plan in plans))
    is_real = (key for key in found if not (key.area == "plan" and re.match(skipped, key.name)))
    return {key: found[key] for key in is_real}


def _files(plan: Plan) -> Site:
    names = (CIB, COROSYNC, DRBD) if plan.twin else ()
    return read_back({name: plan.twin.text(name) for name in names})


def acts(sides: Sides) -> Iterator[str]:
    """Yield what the changes do beside their settings."""
    for change in sides.changes:
        if change.upgrade or change.sources:
            yield f"packages ({named(change.upgrade or [*change.sources])})"
        if change.nodes or change.data_nodes or change.arbitrator:
            yield SCRIPT


def _unknown(setting: Setting) -> str:
    is_package = re.match(r"packages|sources|release|twin\.versions", setting.name)
    return "packages" if is_package else str(setting)


def _names(setting: Setting, values: list[str]) -> list[str]:
    """Return the names that a setting is about. A constraint's node is only its destination."""
    if setting.area != "constraint":
        return [setting.owner]
    return re.findall(r"(?:^| )(?:rsc|with-rsc|first|then|resource) (\S+)", " ".join(values))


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
