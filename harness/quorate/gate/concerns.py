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
    differing_files,
    differing_settings,
    names_in,
    settings_of_plan,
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
        """A copy of this concern with its topic widened, as from `ping.lan` to `ping`."""
        return replace(self, topic=self.topic.partition(".")[0])


@dataclass(frozen=True)
class Concerns:
    """All that a change concerns."""

    topics: list[Concern]
    blind: list[str]
    """The parts of which it is not known what they concern."""
    peers: dict[str, str] = field(default_factory=dict)
    """For each new VM, an old one; of the same node if there is one."""

    @property
    def only_moves(self) -> bool:
        """Whether the change only moves resources, so that no other fault can tell more."""
        return [concern.topic for concern in self.topics] == [MOVE] and not self.blind

    @property
    def guests(self) -> list[str]:
        """The names of the guests that any topic of the change concerns."""
        return [guest for concern in self.topics for guest in concern.guests]


def concerns_of(sides: Sides, moved: Sequence[str] = ()) -> Concerns:
    """Return what the change between `sides` concerns. It also moves the resources `moved`."""
    plan, old_vms, changed = sides.changed, sides.unchanged.guests, changed_settings(sides)
    new_vms = [name for name in plan.guests if name not in old_vms]
    guests_by_name = _guests_by_name(plan) | _guests_by_name(sides.unchanged)
    by_topic: dict[str, Concern] = {}
    if new_vms:
        what = [f"the new VM {name}" for name in new_vms]
        for topic in OF_A_NEW_GUEST:
            by_topic[topic] = Concern(topic, [*what], [*new_vms], [*what])
    if guests := [guest for name in moved for guest in guests_by_name.get(name, ())]:
        what = [f"the move of {named(moved)}"]
        by_topic[MOVE] = Concern(MOVE, what, guests, what)

    guests_of_like_edits: dict[tuple[str, ...], list[str]] = {}
    for setting, (was, now) in changed.items():
        names = names_in(setting, was + now)
        guests = [guest for name in names for guest in guests_by_name.get(name, ())]
        is_setting_of_vm = setting.area in OF_A_VM and setting.name != "resource"
        only_adds_a_vm = guests and {*guests} <= {*new_vms} and not is_setting_of_vm
        if is_blind(setting) or only_adds_a_vm:
            continue
        for place, topic in enumerate(_use_in_plan(plan, setting, was, now).topics.split()):
            concern = by_topic.setdefault(topic, Concern(topic))
            concern.what.append(str(setting))
            if place == 0:
                concern.needed_by.append(str(setting))
            edit = topic, setting.name.rpartition(".")[2], *now
            guests_of_like_edits.setdefault(edit, []).extend(guests)
    for (topic, *_), guests in guests_of_like_edits.items():
        if not {*guests} >= {*plan.guests}:
            concerned = dict.fromkeys([*by_topic[topic].guests, *guests])
            by_topic[topic].guests = [guest for guest in concerned if guest in plan.guests]

    first_at_home = {guest.prefers: guest.name for guest in reversed(old_vms.values())}
    peers = {vm: first_at_home.get(plan.guests[vm].prefers, next(iter(old_vms))) for vm in new_vms}
    return Concerns([*by_topic.values()], _blind_parts(sides, changed), peers)


def _blind_parts(sides: Sides, changed: Changed) -> list[str]:
    """Return the parts of a change that may concern anything, as `packages` or `a script`."""
    keys = [setting.name for setting in changed if is_blind(setting)]
    of_settings = ["packages" if re.match(PACKAGES, key) else key for key in keys]
    return [*dict.fromkeys([*upgrades_and_scripts(sides), *of_settings])]


def _use_in_plan(plan: Plan, setting: Setting, was: list[str], now: list[str]) -> Use:
    """Return how the tests meet `setting`, also if it is of a fence device or the user's VM."""
    if setting.name == f"guests.{plan.own_vm}.memory_mib":
        return Use(f"{INSIDE} memory")
    is_of_device = plan.topology.fencing.devices.keys() & {*names_in(setting, was + now)}
    if is_of_device and setting.area != "stonith":
        return Use("fencing")
    return use_of(setting, was, now)


def changed_settings(sides: Sides) -> Changed:
    """Return the settings that differ between `sides`, with the values of both."""
    old, new = sides.unchanged, sides.changed
    changed = differing_settings(
        settings_of_plan(old.model_dump(mode="json")), settings_of_plan(new.model_dump(mode="json"))
    )
    skipped = NO_SETTING
    if old.twin.digest != new.twin.digest:
        skipped += f"|{FROM_FILES}"
        changed |= differing_files(_site_of_twin(old), _site_of_twin(new))
        changed |= differing_settings(_wrapper_as_setting(old), _wrapper_as_setting(new))
    return {
        setting: values
        for setting, values in changed.items()
        if not (setting.area == "plan" and re.match(skipped, setting.name))
    }


def _site_of_twin(plan: Plan) -> Site:
    """Return the site that the files of the twin `plan` describe. Without a twin, it is empty."""
    names = (CIB, COROSYNC, DRBD) if plan.twin else ()
    return read_back({name: plan.twin.text(name) for name in names})


def _wrapper_as_setting(plan: Plan) -> Table:
    """Return the digest of the twin's fence-peer wrapper as a setting, if it has one."""
    text = plan.twin.text(WRAPPER) if plan.twin.wrapper_on else ""
    return {Setting("drbd", "", f"wrapper {WRAPPER}"): [digest(text)]} if text else {}


def upgrades_and_scripts(sides: Sides) -> Iterator[str]:
    """Yield what the changes of `sides` do beside their settings: upgrades and scripts."""
    for change in sides.changes:
        if change.upgrade or change.sources:
            yield f"packages ({named(change.upgrade or [*change.sources])})"
        if change.nodes or change.data_nodes or change.arbitrator:
            yield SCRIPT


def is_blind(setting: Setting) -> bool:
    """Return whether a setting may concern anything, as a package does."""
    return setting.area == "plan" and bool(re.match(BLIND, setting.name))


def _guests_by_name(plan: Plan) -> dict[str, list[str]]:
    """Map each name of a resource, volume, node or fence device in `plan` to its guests."""
    guests: dict[str, list[str]] = {}
    primitives = {xml.get("id"): xml for xml in plan.twin.configured("resources//primitive")}
    for guest in plan.guests.values():
        names = {guest.name, guest.volume, *guest.resources}
        for resource in primitives.keys() & guest.resources:
            parents = primitives[resource].iterancestors("clone", "group")
            names.update(str(parent.get("id")) for parent in parents)
        for name in names - {""}:
            guests.setdefault(name, []).append(guest.name)
    for node in plan.data_nodes:
        at_home = [guest.name for guest in plan.guests.values() if guest.prefers == node.name]
        guests[node.name] = at_home[:1]
    for name, device in plan.topology.fencing.devices.items():
        guests[name] = [guest for node in device.targets for guest in guests.get(node, ())]
    return guests
