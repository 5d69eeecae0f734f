"""The parts of a change, as rows. A part that the lab does not have is unknown."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.build.sides import Sides
from quorate.gate import definitions, node_edits
from quorate.gate.concerns import changed_settings, is_blind, upgrades_and_scripts
from quorate.gate.definitions import LACKS
from quorate.gate.settings import (
    OF_A_VM,
    Changed,
    Edit,
    Setting,
    by_node,
    differences_by_node,
    differing_files,
    names_of,
)
from quorate.gate.topics import Use, use_of
from quorate.plan.plan import Plan
from quorate.plan.sizes import Sizes
from quorate.runs.rows import Row, Standing, row_detail, row_name
from quorate.site.check.check import secrets_of
from quorate.site.secrets import SECRET, masked, shown
from quorate.site.site import Site
from quorate.site.twin.cleaning import KEPT
from quorate.text import named

PART = "part"
REPLACED = "a twin replaces its agent"
NOT_BOOTED = "the twin does not boot its VM"
PLAIN = (
    r"resource|agent|fencing level|pcmk_\w+|\w*(ip|addr|host|timeout|delay|wait)\w*|method|action"
    r"|plug|port|nic|cidr_netmask|fstype|\w*(vg|lv|volgrp)name|vg_access_mode|privlvl|cipher"
    r"|run_fsck|force_unmount"
)
"""The parameters of other agents that hold no secret."""
BOOKKEEPING = r"property (dc-version|last-lrm-refresh)|corosync totem\.config_version"
"""What a cluster writes itself."""
NOTIFIES = r"/usr/lib/drbd/notify(-split-brain|-out-of-sync|-io-error)?\.sh( [\w@.+-]+)?;?"
TRANSLATED = r"constraint .*|stonith (delay|pcmk_host_list|fencing level)|replica monitor .*"
"""A twin has them in other words."""


def rows_of_plans(sides: Sides) -> Iterator[Row]:
    """Yield a row for each part of a change of the plan."""
    new_vms = {*sides.changed.guests} - {*sides.unchanged.guests}
    for setting, (was, now) in changed_settings(sides).items():
        if setting.name.endswith(".image_stamp"):  # the row of the image says that
            continue
        why = _why_size_is_unreal(setting, sides.changed)
        if not (why or is_blind(setting) or setting.owner in new_vms):
            why = use_of(setting, was, now).why_not
        yield _row_of_part(
            _row_name_words(setting),
            f"{setting}: {_values_in_words(was)} -> {_values_in_words(now)}",
            why,
        )
    yield from (_row_of_part([act], act) for act in upgrades_and_scripts(sides))


def _why_size_is_unreal(setting: Setting, plan: Plan) -> str:
    """Return why the lab cannot test a `setting` of CPUs or memory, or "" if it can."""
    if plan.twin and setting.name.endswith(".cpus"):
        return "a twin does not have the real CPUs"
    if not setting.name.endswith(".memory_mib"):
        return ""
    if plan.twin and (vm := plan.own_vm):
        is_real = setting.owner == vm.name
        return "" if is_real else f"beside your image, only the memory of {vm} is real"
    if unknown := Sizes(plan).unknown:
        return f"the twin lacks the memory of {named(unknown)}, and its README says why"
    return ""


def rows_of_sites(old: Site, new: Site, twins: Sides | None) -> Iterator[Row]:
    """Yield a row for each part of a change of the files, given the `twins` of both versions."""
    in_twins = changed_settings(twins) if twins else {}
    plan = twins.changed if twins else None
    secrets = secrets_of(old), secrets_of(new)
    edits = [
        *_edits_of_settings(old, new, in_twins, plan),
        *definitions.edits(old, new, plan),
        *node_edits.edits_of_protections(old, new, plan if in_twins else None),
        *node_edits.edits_of_settings(old, new, plan if in_twins else None),
        *node_edits.edits_of_other_files(old, new),
        *_edits_of_moves(old, new, plan),
    ]
    tested = {edit.like for edit in edits if edit.like and not edit.why_unknown}
    for edit in edits:
        is_like_another = edit.like in tested and edit.why_unknown in (LACKS, NOT_BOOTED)
        values = (
            f": {_values_in_words(edit.was)} -> {_values_in_words(edit.now)}"
            if edit.was or edit.now
            else ""
        )
        text = secrets[0].hide(secrets[1].hide(masked(edit.label + values)))
        yield _row_of_part(edit.name, text, "" if is_like_another else edit.why_unknown)


def _edits_of_settings(
    old: Site, new: Site, in_twins: Changed, plan: Plan | None
) -> Iterator[Edit]:
    """Yield each setting of Pacemaker, Corosync or DRBD that differs. `in_twins` differ there."""
    removed, added = names_of(old) - names_of(new), names_of(new) - names_of(old)
    not_booted = {resource.id for resource in (*new.guests, *new.replicas)} - _booted_resources(
        plan
    )
    for setting, (was, now) in differing_files(old, new).items():
        is_in_twin, use = _differs_in_twins(setting, now, in_twins), use_of(setting, was, now)
        if setting.name == "resource" and setting.owner in removed | added:
            text = f"{setting.owner} is {'added' if now else 'removed'}"
            yield Edit([setting.owner], text, [], [], "" if is_in_twin or not now else REPLACED)
        elif not (setting.owner in removed or _matches(setting, BOOKKEEPING)):
            why = use.why_not if is_in_twin else LACKS
            if use == Use() or _only_notifies(setting, was + now):
                why = ""
            elif setting.owner in not_booted:
                why = NOT_BOOTED
            like = f"{setting.area} {setting.name} {now}" if setting.area in OF_A_VM else ""
            by_place = [*differences_by_node(by_node(old, setting), by_node(new, setting))]
            for where, gone, came in by_place or [("", was, now)]:
                before = [_without_secret(setting, value) for value in gone]
                after = [_without_secret(setting, value) for value in came]
                yield Edit(_row_name_words(setting), f"{setting}{where}", before, after, why, like)


def _booted_resources(plan: Plan | None) -> set[str]:
    """Return the resources of all VMs and services that the twin `plan` boots."""
    return {name for guest in (plan.guests.values() if plan else ()) for name in guest.resources}


def manual_moves(old: Site, new: Site) -> dict[str, str]:
    """Return how the commands of a change move each resource by hand."""
    return {name: how for name, how in new.read.moves.items() if old.read.moves.get(name) != how}


def _edits_of_moves(old: Site, new: Site, plan: Plan | None) -> Iterator[Edit]:
    """Yield each resource that the commands of the change move by hand."""
    for name, how in manual_moves(old, new).items():
        is_real = any(member.id in _booted_resources(plan) for member in new.cib.members(name))
        why = "" if is_real else "the twin does not run that resource"
        yield Edit([name, "move"], f"{name} is moved {how}".strip(), [], [], why)


def _row_of_part(name: Sequence[object], event: str, why_untested: str = "") -> Row:
    """Return the row of one part of the change. With `why_untested`, it is unknown."""
    row = Row(row_name(PART, *name), Standing.NOT_WORSE, event, event=event)
    if not why_untested:
        return row
    text = f"{event}; not tested, because {why_untested}"
    return replace(row, standing=Standing.UNKNOWN, text=text, detail=row_detail("", [event]))


def _row_name_words(setting: Setting) -> list[str]:
    """Return the words by which the row of `setting` is named."""
    return [setting.name] if setting.area == "plan" else [setting.owner, setting.name]


def _values_in_words(values: Sequence[str]) -> str:
    """Return the first `values` as a list in words, or `not set`."""
    return named([value or "set" for value in values], 4) if values else "not set"


def _without_secret(setting: Setting, value: str) -> str:
    """Return `value`, or a mask if it may be a secret, as a parameter of an unknown agent may."""
    if setting.name == setting.area:  # an alert, a tag or the like, as a whole
        return ""
    is_known = setting.name.rpartition(" ")[2] in KEPT or re.fullmatch(PLAIN, setting.name)
    is_of_stack = setting.area not in ("resource", "stonith", "node", "alert")
    is_secret = re.search(SECRET, setting.name.rpartition(".")[2], re.IGNORECASE)
    is_command = value.startswith(("/", "echo", "sh ")) or bool(re.search("[;|&$`]", value))
    is_harmless = (is_known or is_of_stack) and not (is_secret or is_command)
    is_plain = setting.area == "constraint" or is_harmless
    return value if is_plain else shown(setting.name.rpartition(".")[2], value)


def _matches(setting: Setting, pattern: str) -> bool:
    """Return whether the area and the name of `setting`, as `drbd ko-count`, match `pattern`."""
    return bool(re.fullmatch(pattern, f"{setting.area} {setting.name}"))


def _only_notifies(setting: Setting, values: Sequence[str]) -> bool:
    """Return whether `setting` is a handler of DRBD whose `values` only send a mail."""
    is_hook = _matches(setting, "drbd ((initial-)?split-brain|out-of-sync|local-io-error)")
    return is_hook and all(re.fullmatch(NOTIFIES, value) for value in values)


def _differs_in_twins(setting: Setting, now: Sequence[str], in_twins: Changed) -> bool:
    """Return whether the twins differ in a setting too, and the new one has the user's value."""
    alike = (
        key for key in in_twins if key.name == setting.name and setting.owner in ("", key.owner)
    )
    twins_values = [{value.lower() for value in in_twins[key][1]} for key in alike]
    users_values = {value.lower() for value in now}
    return bool(twins_values) and (
        _matches(setting, TRANSLATED) or users_values <= set().union(*twins_values)
    )
