"""What a change does to the nodes' own settings and files, and whether a twin has that."""

import re
from collections.abc import Iterator
from itertools import product
from pathlib import Path

from quorate.gate.definitions import LACKS
from quorate.gate.settings import (
    Edit,
    differences_by_node,
)
from quorate.plan.plan import Plan
from quorate.plan.twin import WRAPPER
from quorate.site import node_settings, paused_vms
from quorate.site.node_settings import units
from quorate.site.read.source import Source
from quorate.site.secrets import MASK, SECRET
from quorate.site.site import Site

UNITS = ("corosync", "pacemaker", "drbd", "libvirt-guests")
"""Those that `quorate collect` reads."""
BESIDE_A_SETTING = (
    r"\[Service\]|TimeoutStartSec|w \S+/(lru_gen|transparent_hugepage)/enabled"
    r"|ExecStartPre=-/usr/bin/udevadm wait --timeout=60 /dev/kvm$"
)
"""What belongs to the start delay and to min_ttl_ms, and the wait that each twin has."""
OF_THE_NODES = ("hosts", "lvm", "network", "sbd", "units", "setting")
"""The kinds of files that a twin has at most a few settings of."""
LinesByNode = dict[str, list[str]]


def edits_of_protections(old: Site, new: Site, plan: Plan | None) -> Iterator[Edit]:
    """Yield the settings of systemd that protect the cluster. A twin has one for all nodes."""
    weight = plan.systemd.pacemaker_cpu_weight if plan and "processor" in plan.stack else 0
    score = plan.memory.oom_score_adj if plan and "memory" in plan.stack else 0
    in_twin = {("pacemaker", "CPUWeight"): weight}
    in_twin |= {(unit, "OOMScoreAdjust"): score for unit in ("corosync", "pacemaker")}
    for unit, key in product(UNITS, ("CPUWeight", "OOMScoreAdjust")):
        was = {properties[key].number for _, properties in units(old, unit)}
        now = {properties[key].number for _, properties in units(new, unit)}
        is_stated = (was and now) or (was | now) - {0}
        if was != now and is_stated:
            before, after = ([*map(str, sorted(values - {0}))] for values in (was, now))
            is_in_twin = plan and now == {in_twin.get((unit, key))}
            yield Edit([unit, key], f"{key} of {unit}", before, after, "" if is_in_twin else LACKS)


def edits_of_settings(old: Site, new: Site, plan: Plan | None) -> Iterator[Edit]:
    """Yield the other settings that a twin takes from the nodes, and DRBD's handler."""
    was, now = map(node_settings.settings_of, (old, new))
    protections = {edit.name[1] for edit in edits_of_protections(old, new, plan)}
    for name in (name for name in now if was[name] != now[name] and name not in protections):
        values = [str(was[name])], [str(now[name])]
        yield Edit(["nodes", name], f"{name} of the nodes", *values, "" if plan else LACKS)
    before, after = (
        {file.text.strip() for file in site.files.of("wrapper")} for site in (old, new)
    )
    if before != after:
        is_in_twin = plan and plan.twin.wrapper_on and after == {plan.twin.text(WRAPPER).strip()}
        how = "added" if after else "removed"
        if before and after:
            how = "changed"
        yield Edit(
            [WRAPPER], f"the wrapper {WRAPPER} is {how}", [], [], "" if is_in_twin else LACKS
        )


def edits_of_other_files(old: Site, new: Site) -> Iterator[Edit]:
    """Yield the files and the commands that differ, and that neither check nor twin follows."""
    was, now = _lines_by_file(old), _lines_by_file(new)
    for name in sorted(was | now):
        yield from _edits_of_file(name, was.get(name, {}), now.get(name, {}))
    known = {command for _, command in old.read.unfollowed}
    for place, command in new.read.unfollowed:
        if command not in known:
            name, program = Path(place.file).name, command.partition(" ")[0]
            text = f"line {place.line} of {name} ({program})"
            yield Edit([name, place.line], text, [], [], "a twin does not run it")


def _edits_of_file(name: str, before: LinesByNode, after: LinesByNode) -> Iterator[Edit]:
    """Yield the lines that go and come in the file `name`, for each group of like nodes."""
    has_lines = any((*before.values(), *after.values()))
    if not has_lines or {*map(tuple, before.values())} == {*map(tuple, after.values())}:
        return
    if after.keys() <= before.keys():  # the other nodes have lost the file
        after = {node: after.get(node, []) for node in before}
    for where, gone, came in [*differences_by_node(before, after)] or [("", [], [])]:
        shown_gone = [_line_without_secret(line) for line in gone if not line.startswith("#")]
        shown_came = [_line_without_secret(line) for line in came if not line.startswith("#")]
        yield Edit([name], f"the file {name}{where}", shown_gone, shown_came, LACKS)


def _lines_by_file(site: Site) -> dict[str, LinesByNode]:
    """Return the lines of each file by its name and node. An unread one has "#" and a digest."""
    texts = {
        source.name: _without_known_settings(source) for source in site.files.of(*OF_THE_NODES)
    }
    texts |= {path: f"#{digest}" for path, digest in site.files.digests.items()}
    by_name: dict[str, LinesByNode] = {}
    for path, text in texts.items():
        lines = filter(None, (" ".join(line.split()) for line in text.splitlines()))
        by_name.setdefault(Path(path).name, {}).setdefault(site.owner_of(path), []).extend(lines)
    return by_name


def _line_without_secret(line: str) -> str:
    """Return a line of a node's file, but only the first word of a command or of a secret."""
    is_plain = not re.search(rf"{SECRET}|^(\w+-)?(up|down) |Exec|Environ", line, re.IGNORECASE)
    return line if is_plain else f"{re.split('[ =:]', line)[0]} {MASK}"


def _without_known_settings(source: Source) -> str:
    """Return a file without its comments, and without the settings that have their own rows."""
    if source.text.split() == paused_vms.SCRIPT.split():  # each twin has it
        return ""
    if source.kind == "setting":
        known = "|".join(
            [*(setting.line for setting in node_settings.SETTINGS.values()), BESIDE_A_SETTING]
        )
        return re.sub(rf"(?m)^\s*(?:{known}|#).*", "", source.text)
    blocks = re.split(r"\n\s*\n", source.text)
    for place, block in enumerate(blocks):
        if source.kind == "units" and re.search(rf"(?m)^Id=({'|'.join(UNITS)})\.service", block):
            blocks[place] = re.sub(r"(?m)^(CPUWeight|OOMScoreAdjust)=.*", "", block)
    return re.sub(r"(?m)^\s*#.*", "", "\n".join(blocks))
