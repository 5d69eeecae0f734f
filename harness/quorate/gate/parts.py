"""The parts of a change, as rows. A part that the lab does not have is unknown."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import product
from pathlib import Path

from quorate.build.sides import Sides
from quorate.gate import definitions
from quorate.gate.concerns import acts, changed_settings, is_blind
from quorate.gate.definitions import LACKS
from quorate.gate.settings import (
    OF_A_VM,
    Changed,
    Edit,
    Setting,
    by_node,
    differing_files,
    names_of,
    on_nodes,
)
from quorate.gate.topics import Use, use_of
from quorate.plan.plan import Plan
from quorate.plan.sizes import Sizes
from quorate.plan.twin import WRAPPER
from quorate.runs.rows import Row, Standing, row_name
from quorate.site import node_settings, paused_vms
from quorate.site.check.check import secrets_of
from quorate.site.node_settings import units
from quorate.site.read.source import Source
from quorate.site.secrets import MASK, SECRET, masked, shown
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
UNITS = ("corosync", "pacemaker", "drbd", "libvirt-guests")
"""Those that `quorate collect` reads."""
BESIDE_A_SETTING = (
    r"\[Service\]|TimeoutStartSec|w \S+/(lru_gen|transparent_hugepage)/enabled"
    r"|ExecStartPre=-/usr/bin/udevadm wait --timeout=60 /dev/kvm$"
)
"""What belongs to the start delay and to min_ttl_ms, and the wait that each twin has."""
OF_THE_NODES = ("hosts", "lvm", "network", "sbd", "units", "setting")
"""The kinds of files that a twin has at most a few settings of."""


def of_plans(sides: Sides) -> Iterator[Row]:
    """Yield the parts of a change of the plan."""
    is_twin, lacks_sizes = bool(sides.changed.twin), Sizes(sides.changed).unknown
    new = {*sides.changed.guests} - {*sides.unchanged.guests}
    for setting, (was, now) in changed_settings(sides).items():
        if setting.name.endswith(".image_stamp"):  # the row of the image says that
            continue
        why = "a twin does not have the real CPUs" * (is_twin and setting.name.endswith(".cpus"))
        if (vm := sides.changed.own_vm) and is_twin and setting.name.endswith(".memory_mib"):
            why = f"beside your image, only the memory of {vm} is real" * (setting.owner != vm.name)
        elif lacks_sizes and setting.name.endswith(".memory_mib"):
            why = f"the twin lacks the memory of {named(lacks_sizes)}, and its README says why"
        if not (why or is_blind(setting) or setting.owner in new):
            why = use_of(setting, was, now).why_not
        yield _row(_name(setting), f"{setting}: {_values(was)} -> {_values(now)}", why)
    yield from (_row([act], act) for act in acts(sides))


def of_sites(old: Site, new: Site, twins: Sides | None) -> Iterator[Row]:
    """Yield the parts of a change of the files, given the twins of both versions."""
    kept, plan = (changed_settings(twins), twins.changed) if twins else ({}, None)
    secrets = secrets_of(old), secrets_of(new)
    edits = [
        *_settings(old, new, kept, plan),
        *definitions.edits(old, new, plan),
        *_protections(old, new, plan if kept else None),
        *_of_nodes(old, new, plan if kept else None),
        *_files(old, new),
        *_moves(old, new, plan),
    ]
    tested = {edit.like for edit in edits if edit.like and not edit.why_unknown}
    for edit in edits:
        is_like_another = edit.like in tested and edit.why_unknown in (LACKS, NOT_BOOTED)
        values = f": {_values(edit.was)} -> {_values(edit.now)}" if edit.was or edit.now else ""
        text = secrets[0].hide(secrets[1].hide(masked(edit.label + values)))
        yield _row(edit.name, text, "" if is_like_another else edit.why_unknown)


def _settings(old: Site, new: Site, kept: Changed, plan: Plan | None) -> Iterator[Edit]:
    removed, added = names_of(old) - names_of(new), names_of(new) - names_of(old)
    not_real = {one.id for one in (*new.guests, *new.replicas)} - _real(plan)
    for setting, (was, now) in differing_files(old, new).items():
        is_kept, use = _is_kept(setting, now, kept), use_of(setting, was, now)
        if setting.name == "resource" and setting.owner in removed | added:
            text = f"{setting.owner} is {'added' if now else 'removed'}"
            yield Edit([setting.owner], text, [], [], "" if is_kept or not now else REPLACED)
        elif not (setting.owner in removed or _is(setting, BOOKKEEPING)):
            why = use.why_not if is_kept else LACKS
            if use == Use() or _only_notifies(setting, was + now):
                why = ""
            elif setting.owner in not_real:
                why = NOT_BOOTED
            like = f"{setting.area} {setting.name} {now}" if setting.area in OF_A_VM else ""
            each = [*on_nodes(by_node(old, setting), by_node(new, setting))] or [("", was, now)]
            for where, *sides in each:
                then, after = ([_safe(setting, one) for one in own] for own in sides)
                yield Edit(_name(setting), f"{setting}{where}", then, after, why, like)


def _real(plan: Plan | None) -> set[str]:
    return {name for guest in (plan.guests.values() if plan else ()) for name in guest.resources}


def moved(old: Site, new: Site) -> dict[str, str]:
    """Return how the commands of a change move each resource by hand."""
    return {name: how for name, how in new.read.moves.items() if old.read.moves.get(name) != how}


def _moves(old: Site, new: Site, plan: Plan | None) -> Iterator[Edit]:
    for name, how in moved(old, new).items():
        is_real = any(one.id in _real(plan) for one in new.cib.members(name))
        why = "" if is_real else "the twin does not run that resource"
        yield Edit([name, "move"], f"{name} is moved {how}".strip(), [], [], why)


def _row(name: Sequence[object], event: str, why_untested: str = "") -> Row:
    row = Row(row_name(PART, *name), Standing.NOT_WORSE, event, event=event)
    if not why_untested:
        return row
    text = f"{event}; not tested, because {why_untested}"
    return replace(row, standing=Standing.UNKNOWN, text=text)


def _name(setting: Setting) -> list[str]:
    return [setting.name] if setting.area == "plan" else [setting.owner, setting.name]


def _values(values: Sequence[str]) -> str:
    return named([one or "set" for one in values], 4) if values else "not set"


def _safe(setting: Setting, value: str) -> str:
    """Return a value unless it may be a secret, as a parameter of an unknown agent may."""
    if setting.name == setting.area:  # an alert, a tag or the like, as a whole
        return ""
    is_known = setting.name.rpartition(" ")[2] in KEPT or re.fullmatch(PLAIN, setting.name)
    is_of_stack = setting.area not in ("resource", "stonith", "node", "alert")
    is_secret = re.search(SECRET, setting.name.rpartition(".")[2], re.IGNORECASE)
    is_command = value.startswith(("/", "echo", "sh ")) or bool(re.search("[;|&$`]", value))
    is_plain = setting.area == "constraint" or (
        (is_known or is_of_stack) and not (is_secret or is_command)
    )
    return value if is_plain else shown(setting.name.rpartition(".")[2], value)


def _is(setting: Setting, pattern: str) -> bool:
    return bool(re.fullmatch(pattern, f"{setting.area} {setting.name}"))


def _only_notifies(setting: Setting, values: Sequence[str]) -> bool:
    is_hook = _is(setting, "drbd ((initial-)?split-brain|out-of-sync|local-io-error)")
    return is_hook and all(re.fullmatch(NOTIFIES, value) for value in values)


def _is_kept(setting: Setting, now: Sequence[str], kept: Changed) -> bool:
    """Return whether the twins differ in a setting too, and the new one has the user's value."""
    alike = (key for key in kept if key.name == setting.name and setting.owner in ("", key.owner))
    found = [{value.lower() for value in kept[key][1]} for key in alike]
    wanted = {value.lower() for value in now}
    return bool(found) and (_is(setting, TRANSLATED) or wanted <= set().union(*found))


def _protections(old: Site, new: Site, plan: Plan | None) -> Iterator[Edit]:
    """Yield the settings of systemd that protect the cluster. A twin has one for all nodes."""
    weight = plan.systemd.pacemaker_cpu_weight if plan and "processor" in plan.stack else 0
    score = plan.memory.oom_score_adj if plan and "memory" in plan.stack else 0
    in_twin = {("pacemaker", "CPUWeight"): weight}
    in_twin |= {(unit, "OOMScoreAdjust"): score for unit in ("corosync", "pacemaker")}
    for unit, key in product(UNITS, ("CPUWeight", "OOMScoreAdjust")):
        was, now = ({own[key].number for _, own in units(one, unit)} for one in (old, new))
        if was != now and ((was and now) or (was | now) - {0}):
            then, after = ([*map(str, sorted(own - {0}))] for own in (was, now))
            is_kept = plan and now == {in_twin.get((unit, key))}
            yield Edit([unit, key], f"{key} of {unit}", then, after, "" if is_kept else LACKS)


def _of_nodes(old: Site, new: Site, plan: Plan | None) -> Iterator[Edit]:
    """Yield the other settings that a twin takes from the nodes, and DRBD's handler."""
    was, now = map(node_settings.settings_of, (old, new))
    told = {edit.name[1] for edit in _protections(old, new, plan)}
    for name in (name for name in now if was[name] != now[name] and name not in told):
        values = [str(was[name])], [str(now[name])]
        yield Edit(["nodes", name], f"{name} of the nodes", *values, "" if plan else LACKS)
    before, after = ({one.text.strip() for one in site.files.of("wrapper")} for site in (old, new))
    if before != after:
        is_kept = plan and plan.twin.wrapper_on and after == {plan.twin.text(WRAPPER).strip()}
        how = "changed" if before and after else "added" if after else "removed"
        yield Edit([WRAPPER], f"the wrapper {WRAPPER} is {how}", [], [], "" if is_kept else LACKS)


def _files(old: Site, new: Site) -> Iterator[Edit]:
    """Yield the files and the commands that differ, and that neither check nor twin follows."""
    was, now = _lines(old), _lines(new)
    for name in sorted(was | now):
        then, after = was.get(name, {}), now.get(name, {})
        has_lines = any((*then.values(), *after.values()))
        if has_lines and {*map(tuple, then.values())} != {*map(tuple, after.values())}:
            after = {node: [] for node in then if after.keys() <= then.keys()} | after
            for where, *sides in [*on_nodes(then, after)] or [("", [], [])]:
                gone, came = ([_safe_line(one) for one in own if one[0] != "#"] for own in sides)
                yield Edit([name], f"the file {name}{where}", gone, came, LACKS)
    known = {command for _, command in old.read.unfollowed}
    for place, command in new.read.unfollowed:
        if command not in known:
            name, program = Path(place.file).name, command.partition(" ")[0]
            text = f"line {place.line} of {name} ({program})"
            yield Edit([name, place.line], text, [], [], "a twin does not run it")


def _lines(site: Site) -> dict[str, dict[str, list[str]]]:
    """Return the lines of each file by its name and node. An unread one has "#" and a digest."""
    texts = {one.name: _other_settings(one) for one in site.files.of(*OF_THE_NODES)}
    found: dict[str, dict[str, list[str]]] = {}
    for path, text in (
        texts | {name: f"#{own}" for name, own in site.files.digests.items()}
    ).items():
        lines = filter(None, (" ".join(line.split()) for line in text.splitlines()))
        found.setdefault(Path(path).name, {}).setdefault(site.owner_of(path), []).extend(lines)
    return found


def _safe_line(line: str) -> str:
    """Return a line of a node's file, but only the first word of a command or of a secret."""
    is_plain = not re.search(rf"{SECRET}|^(\w+-)?(up|down) |Exec|Environ", line, re.IGNORECASE)
    return line if is_plain else f"{re.split('[ =:]', line)[0]} {MASK}"


def _other_settings(source: Source) -> str:
    """Return a file without its comments, and without the settings that have their own rows."""
    if source.text.split() == paused_vms.SCRIPT.split():  # each twin has it
        return ""
    if source.kind == "setting":
        known = "|".join([*(one.line for one in node_settings.SETTINGS.values()), BESIDE_A_SETTING])
        return re.sub(rf"(?m)^\s*(?:{known}|#).*", "", source.text)
    blocks = re.split(r"\n\s*\n", source.text)
    for place, block in enumerate(blocks):
        if source.kind == "units" and re.search(rf"(?m)^Id=({'|'.join(UNITS)})\.service", block):
            blocks[place] = re.sub(r"(?m)^(CPUWeight|OOMScoreAdjust)=.*", "", block)
    return re.sub(r"(?m)^\s*#.*", "", "\n".join(blocks))
