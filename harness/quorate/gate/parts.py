"""The parts of a change, as rows. A part that the lab does not have is unknown."""

import re
from collections.abc import Iterator, Sequence
from copy import deepcopy
from itertools import product
from pathlib import Path

from lxml import etree

from quorate.build.sides import Sides
from quorate.gate.concerns import acts, changed_settings
from quorate.gate.settings import Changed, Setting, differing, of_files
from quorate.plan.plan import Plan
from quorate.plan.sizes import Sizes
from quorate.runs.rows import Row, Standing, row_name
from quorate.site.check.check import secrets_of
from quorate.site.read.source import Source
from quorate.site.read.xml import Guest
from quorate.site.rules.nodes import units
from quorate.site.secrets import shown
from quorate.site.site import Site
from quorate.text import named

PART = "part"
LACKS = "a twin does not have it"
BOOKKEEPING = r"property (dc-version|last-lrm-refresh)|corosync totem\.config_version"
"""What a cluster writes itself."""
ONLY_TELLS = (
    r"alert .*|tag .*|corosync logging\..*|drbd (usage-count|dialog-refresh)"
    r"|\w+ (description|comment|verbose|debug_file)"
)
"""Areas and names of the settings that take no part in a failover."""
NOTIFIES = r"/usr/lib/drbd/notify(-split-brain|-out-of-sync|-io-error)?\.sh( [\w@.+-]+)?;?"
TRANSLATED = r"constraint .*|stonith (delay|pcmk_host_list|fencing level)|replica monitor .*"
"""A twin has them in other words."""
UNITS = ("corosync", "pacemaker", "drbd", "libvirt-guests")
"""Those that `quorate collect` reads."""
OF_THE_NODES = ("hosts", "lvm", "network", "sbd", "units", "wrapper")
"""The kinds of files that a twin has at most a few settings of."""


def of_plans(sides: Sides) -> Iterator[Row]:
    """Yield the parts of a change of the plan."""
    is_twin, lacks_sizes = bool(sides.changed.twin), Sizes(sides.changed).unknown
    for setting, (was, now) in changed_settings(sides).items():
        if setting.name.endswith(".image_stamp"):  # the row of the image says that
            continue
        why = "a twin does not have the real CPUs" * (is_twin and setting.name.endswith(".cpus"))
        if (vm := sides.changed.own_vm) and is_twin and setting.name.endswith(".memory_mib"):
            why = f"beside your image, only the memory of {vm} is real" * (setting.owner != vm.name)
        elif lacks_sizes and setting.name.endswith(".memory_mib"):
            why = f"the twin lacks the memory of {named(lacks_sizes)}, and its README says why"
        yield _row(_name(setting), f"{setting}: {_values(was)} -> {_values(now)}", why)
    yield from (_row([act], act) for act in acts(sides))


def of_sites(old: Site, new: Site, twins: Sides | None) -> Iterator[Row]:
    """Yield the parts of a change of the files, given the twins of both versions."""
    kept, plan = (changed_settings(twins), twins.changed) if twins else ({}, None)
    others, secrets = _names(old) ^ _names(new), (secrets_of(old), secrets_of(new))
    real = {name for guest in (plan.guests.values() if plan else ()) for name in guest.resources}
    for setting, (was, now) in differing(of_files(old), of_files(new)).items():
        if setting.owner in others:
            if setting.name == "resource":
                is_kept = not now or _is_kept(setting, now, kept)
                text = f"{setting.owner} is {'added' if now else 'removed'}"
                yield _row([setting.owner], text, "" if is_kept else "a twin replaces its agent")
        elif not _is(setting, BOOKKEEPING):
            why = "" if _is_kept(setting, now, kept) else LACKS
            sides = [[_safe(setting, one) if why else one for one in own] for own in (was, now)]
            if _is(setting, ONLY_TELLS) or _only_notifies(setting, was + now):
                why = ""
            elif setting.owner in {one.id for one in (*new.guests, *new.replicas)} - real:
                why = "its VM is not real in the twin"
            text = f"{setting}: {_values(sides[0])} -> {_values(sides[1])}"
            yield _row(_name(setting), secrets[0].hide(secrets[1].hide(text)), why)
    yield from _definitions(old, new, plan)
    yield from _protections(old, new, plan if kept else None)
    yield from _files(old, new)


def _row(name: Sequence[object], text: str, why: str = "") -> Row:
    if why:
        return Row(row_name(PART, *name), Standing.UNKNOWN, f"{text}; not tested, because {why}")
    return Row(row_name(PART, *name), Standing.NOT_WORSE, text)


def _name(setting: Setting) -> list[str]:
    return [setting.name] if setting.area == "plan" else [setting.owner, setting.name]


def _values(values: Sequence[str]) -> str:
    return named([one or "set" for one in values], 4) if values else "not set"


def _safe(setting: Setting, value: str) -> str:
    """A twin has no secrets. Any other value may be one."""
    if setting.name == setting.area:  # an alert, a tag or the like, as a whole
        return ""
    is_address = re.search("ip|addr|host", setting.name) and re.fullmatch(r"[\d.: ]+", value)
    is_word = setting.name in (
        "resource",
        "agent",
        "target-role",
        "protocol",
        "on-no-quorum",
        "on-congestion",
    )
    return value if is_address or is_word else shown(setting.name, value)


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


def _names(site: Site) -> set[str]:
    ids = (one.get("id", "") for one in site.cib.root.iter("primitive", "clone", "master", "group"))
    return {*ids, *(one.name for one in site.drbds)}


def _definitions(old: Site, new: Site, plan: Plan | None) -> Iterator[Row]:
    """Of several copies of a definition, a twin has the first. The check judges a balloon."""
    real = {vm.resource for vm in plan.vms} if plan else set()
    in_twin = [new.definition_of(guest) for guest in new.guests if guest.id in real]
    for name in dict.fromkeys(one.name for one in new.definitions):
        was, now = ([_parts(one) for one in s.definitions if one.name == name] for s in (old, new))
        sizes = {one.memory_mib for one in (*old.definitions, *new.definitions) if one.name == name}
        has_size = len(sizes) == 1 or bool(plan and Sizes(plan).are_enforced)
        is_real = any(one and one.name == name for one in in_twin)
        for part in sorted({part for one in was + now for part in one}) if was else ():
            then, after = ([*dict.fromkeys(one.get(part, "") for one in own)] for own in (was, now))
            if then != after:
                is_kept = has_size and part in ("memory", "currentMemory")
                is_kept |= is_real and part in ("cache", "error_policy")
                values = " -> ".join(_values([*filter(None, own)]) for own in (then, after))
                text = f"<{part}> of {name}" + ("" if "[" in values else f": {values}")
                yield _row([name, part], text, "" if is_kept and not after[1:] else LACKS)


def _parts(guest: Guest) -> dict[str, str]:
    """Return each element of a definition: its number, or else all of it in brackets."""
    root, found = deepcopy(guest.root), dict[str, str]()
    etree.strip_elements(root, "title", "description", "metadata")
    for driver in root.findall("devices/disk/driver")[:1]:
        found |= {name: str(driver.attrib.pop(name, "")) for name in ("cache", "error_policy")}
    for one in (one for one in (*root, *root.iterfind("devices/*")) if one.tag != "devices"):
        text = repr([(e.tag, sorted(e.items()), (e.text or "").strip()) for e in one.iter()])
        if (one.text or "").isdecimal() and {*one.attrib} <= {"unit", "placement"}:
            text = f"{one.text} {one.get('unit', '')}".strip()
        found[str(one.tag)] = found.get(str(one.tag), "") + text
    return found


def _protections(old: Site, new: Site, plan: Plan | None) -> Iterator[Row]:
    """Yield the settings of systemd that protect the cluster. A twin has one for all nodes."""
    weight = plan.systemd.pacemaker_cpu_weight if plan and "processor" in plan.stack else 0
    score = plan.memory.oom_score_adj if plan and "memory" in plan.stack else 0
    in_twin = {("pacemaker", "CPUWeight"): weight}
    in_twin |= {(unit, "OOMScoreAdjust"): score for unit in ("corosync", "pacemaker")}
    for unit, key in product(UNITS, ("CPUWeight", "OOMScoreAdjust")):
        was, now = ({own[key].number for _, own in units(one, unit)} for one in (old, new))
        if was != now:
            values = " -> ".join(_values([*map(str, sorted(own - {0}))]) for own in (was, now))
            is_kept = plan and now == {in_twin.get((unit, key))}
            yield _row([unit, key], f"{key} of {unit}: {values}", "" if is_kept else LACKS)


def _files(old: Site, new: Site) -> Iterator[Row]:
    """Yield the files and the commands that differ, and that neither check nor twin follows."""
    for name, _ in sorted(_texts(old) ^ _texts(new)):
        yield _row([name], f"the file {name}", LACKS)
    known = {command for _, command in old.read.unfollowed}
    for place, command in new.read.unfollowed:
        if command not in known:
            name, program = Path(place.file).name, secrets_of(new).hide(command.partition(" ")[0])
            text = f"line {place.line} of {name} ({program})"
            yield _row([name, place.line], text, "a twin does not run it")


def _texts(site: Site) -> set[tuple[str, str]]:
    sources = site.files.of(*OF_THE_NODES)
    texts = {one.name: " ".join(_other_settings(one).split()) for one in sources}
    return {(Path(name).name, text) for name, text in (texts | site.files.digests).items()}


def _other_settings(source: Source) -> str:
    """Return a file without its comments, and without what `_protections` compares."""
    blocks = re.split(r"\n\s*\n", source.text)
    for place, block in enumerate(blocks):
        if source.kind == "units" and re.search(rf"(?m)^Id=({'|'.join(UNITS)})\.service", block):
            blocks[place] = re.sub(r"(?m)^(CPUWeight|OOMScoreAdjust)=.*", "", block)
    return re.sub(r"(?m)^\s*#.*", "", "\n".join(blocks))
