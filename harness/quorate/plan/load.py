"""Reading of a plan: a person's own over the reference plan, with profiles, changes and settings.

`load` returns one plan, validated once. `resolve` writes it to a file, which Vagrant and other
processes read.
"""

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any

import psutil

from quorate.errors import InputError
from quorate.files import write_text
from quorate.paths import FIXTURES
from quorate.plan import own_vm
from quorate.plan.consistency import inconsistencies
from quorate.plan.mistakes import first_of
from quorate.plan.parts import KINDS, inherited, without_removed, wrong_names
from quorate.plan.plain_yaml import DEEPEST, NotPlain, copied, parse
from quorate.plan.plan import Plan
from quorate.plan.sizes import Sizes
from quorate.plan.sources import anchored
from quorate.plan.strict_yaml import checked, content
from quorate.plan.twin import (
    foreign_names,
    nodes_sized_by_overlays,
    overridden_mixed_settings,
    plan_file,
    states_a_size,
    with_folder_and_digest,
    without_effect,
)
from quorate.progress import log

DEFAULT_PLAN = FIXTURES / "lab.yml"
PROFILES = FIXTURES / "profiles"
DEFAULT_RELEASE = "debian-13"
"""The profile that is used if neither the plan nor an overlay sets the release."""
MOST_MEMORY = 0.9
"""Largest share of this machine's memory for nodes."""
RELEASES = {"bookworm": "debian-12", "trixie": DEFAULT_RELEASE}
"""The profile with the packages of each release."""
Overlay = Mapping[str, Any]
"""Some keys of a plan with their values, nested as in the plan."""


def load(
    file: Path = DEFAULT_PLAN,
    *,
    profiles: Iterable[str] = (),
    settings: Iterable[str] = (),
    changes: Mapping[str, Overlay] | None = None,
) -> Plan:
    """Read a plan, overlay it with profiles, changes and settings in this order, and validate it.

    What the file leaves out is as in the reference plan, `fixtures/lab.yml`. `profiles` are names
    in `fixtures/profiles/`, or files. `changes` are overlays by their names. `settings` have the
    form `pacemaker.resource_stickiness=0`.

    Example:
        load(profiles=["debian-12"], settings=["corosync.token_ms=1000"])

    Raises:
        InputError: the plan has mistakes. One line names keys, and what to write instead.
    """
    profiles = [*profiles]
    if {"two-nodes", "qdevice"} <= {*profiles}:
        raise InputError("--profile qdevice: two-nodes has no third vote; write one of them")
    if "three-hosts" in profiles and {"two-nodes", "qdevice"} & {*profiles}:
        raise InputError("--profile three-hosts: two-nodes and qdevice have two hosts; write one")
    overlays: list[tuple[str, Overlay]] = []
    for path in map(profile_file, profiles):
        profile = with_paths(content(path, Plan), path)
        overlays.append((str(path), profile))
    overlays += (changes or {}).items()
    overlays += [(f"--set {setting}", parse_setting(setting)) for setting in settings]
    file = plan_file(file)
    if os.path.isdir(file):  # noqa: PTH112  # it never raises
        raise InputError(f"{file}: is no twin; name a plan's file, or type `quorate twin {file}`")
    stated = with_paths(content(file, Plan), file)
    return plan_from(with_folder_and_digest(stated, file), str(file), overlays)


def with_paths(plan: dict[str, Any], file: Path) -> dict[str, Any]:
    """Return the content `plan` of `file`, with each path in it made absolute."""
    return own_vm.with_files(anchored(plan, file), file)


def plan_from(stated: Overlay, file: str, overlays: Sequence[tuple[str, Overlay]] = ()) -> Plan:
    """Return the validated plan for the content `stated` of `file`, under named `overlays`.

    Raises:
        InputError: as `load`.
    """
    raw = _inherited_defaults(
        stated, _release_profile([stated, *(overlay for _, overlay in overlays)])
    )
    for name, overlay in [(file, stated), *overlays]:
        mistakes = list(wrong_names(raw, overlay)) or list(foreign_names(raw, overlay))
        if mistakes:
            raise InputError(f"{name}: {first_of(mistakes)}")
        raw = without_removed(merge(raw, overlay))
    names = ", ".join(name for name, _ in overlays)
    source = f"{file} with {names}" if names else file
    raw = own_vm.with_address(raw)
    plan = checked(raw, Plan, source=source)
    if vm := plan.own_vm:
        implied = own_vm.needs(plan, vm, raw["guests"][vm.name])
        plan = checked(merge(raw, implied), Plan, source=source)
    parts = [overlay for _, overlay in overlays]
    plan.twin.as_read.update(overridden_mixed_settings(plan.twin, parts))
    plan.twin.node_mib.update(nodes_sized_by_overlays(plan.twin, map(str, plan.data_nodes), parts))
    ineffective: list[str] = []
    if plan.twin:
        for part in parts:
            ineffective += without_effect(plan.twin, part)
    if findings := ineffective or inconsistencies(plan):
        raise InputError(f"{source}: {first_of(findings)}")
    if plan.twin.is_former and any(map(states_a_size, parts)):
        check_memory(plan)
        _warn_once(plan.twin.without_sizes)
    return plan


@cache
def _warn_once(text: str) -> None:
    """Log the warning `text`, only the first time in this process."""
    log.warning("%s", text)


def _release_profile(parts: Iterable[Overlay]) -> str:
    """Return the profile of the release that the last of the overlays `parts` states."""
    stated = (part.get("release") for part in parts)
    known = [RELEASES[release] for release in stated if release in [*RELEASES]]
    return known[-1] if known else DEFAULT_RELEASE


def _inherited_defaults(stated: Overlay, release: str) -> dict[str, Any]:
    """Return what the plan `stated` inherits from the reference plan and the profile `release`.

    A plan without a version is whole, as the `plan.json` of a lab or a night: it has all packages.
    """
    reference = merge(content(DEFAULT_PLAN, Plan), content(profile_file(release), Plan))
    reference |= {kind: inherited(stated, reference, kind) for kind in KINDS}
    if "version" not in stated and "packages" in stated:
        reference["packages"] = {}
    return reference


def origins(file: Path, plan: Plan) -> Iterator[str]:
    """Yield lines that say which nodes and guests `plan` has inherited beside those in `file`.

    Example:
        own.yml: nodes alpha, bravo, arbiter; taken from the reference plan: arbiter
    """
    stated, reference = content(plan_file(file), Plan), content(DEFAULT_PLAN, Plan)
    if plan.twin:
        yield f"the twin of {plan.twin.of}: guests {', '.join(plan.guests)}"
        return
    for kind in KINDS:
        built, named = getattr(plan, kind), stated.get(kind) or {}
        unnamed = [name for name in reference[kind] if name not in named]
        line = f"{file.name}: {kind} {', '.join(built)}"
        if taken := [name for name in unnamed if name in built]:
            hint = f" (`{taken[-1]}: null` removes one)" if kind == "guests" else ""
            yield f"{line}; taken from the reference plan: {', '.join(taken)}{hint}"
        elif unnamed and named:
            hint = f" (`{unnamed[0]}: {{}}` keeps one)" if kind == "guests" else ""
            yield f"{line}; not taken from the reference plan: {', '.join(unnamed)}{hint}"


def resolve(plan: Plan, file: Path) -> None:
    """Write the resolved plan to a file, for other processes."""
    write_text(file, plan.model_dump_json(indent=1) + "\n")


def profile_file(name: str) -> Path:
    """Return the file of a shipped profile by its name, or of any other by its path.

    Raises:
        InputError: the name is unknown. The message lists the known ones.
    """
    if "/" in name or name.endswith((".yml", ".yaml")):
        return Path(name)
    known = sorted(file.stem for file in PROFILES.glob("*.yml"))
    if name not in known:
        raise InputError(f"--profile {name}: unknown, write one of {', '.join(known)} or a path")
    return PROFILES / f"{name}.yml"


def parse_setting(text: str, option: str = "--set") -> Overlay:
    """Return the overlay of a setting: `{a: {b: 1}}` for `a.b=1`.

    `option` is where the user wrote it.

    Raises:
        InputError: the text does not have this form, or its value is no plain YAML.
    """
    key, equals, value = text.partition("=")
    names = key.split(".")
    if not equals or not all(names) or len(names) > DEEPEST:
        raise InputError(f"{option} {text}: write a key of the plan and its value, as a.b=1")
    try:
        return with_paths(nested({key: parse(value)}), Path.cwd() / "setting")
    except NotPlain as error:
        raise InputError(f"{option} {text}: the value: {error}") from None


def nested(settings: Mapping[str, object]) -> dict[str, Any]:
    """Return `settings` with their dotted keys nested: `{"a": {"b": 1}}` for `{"a.b": 1}`."""
    result: dict[str, Any] = {}
    for key, value in settings.items():
        *sections, name = key.split(".")
        mapping = result
        for section in sections:
            mapping = mapping.setdefault(section, {})
        mapping[name] = value
    return result


def merge(base: Overlay, overlay: Overlay) -> dict[str, Any]:
    """Return a copy of `base` with the values of `overlay`. Mappings are merged recursively."""
    merged = {}
    for key, value in {**base, **overlay}.items():
        is_in_both = key in overlay and isinstance(base.get(key), Mapping)
        is_nested = is_in_both and isinstance(value, Mapping)
        merged[key] = merge(base[key], value) if is_nested else copied(value)
    return merged


def check_labs(plan: Plan, labs: int) -> None:
    """Check that this machine has a CPU and the memory for each of `labs` labs of `plan`.

    Raises:
        InputError: it does not. The message has how many it bears.
    """
    processors, total_mib = psutil.cpu_count() or 1, psutil.virtual_memory().total // 2**20
    needed_mib = Sizes(plan).lab_mib
    most = max(1, min(processors, int(total_mib * MOST_MEMORY) // needed_mib))
    if labs > most:
        raise InputError(
            f"-n {labs}: each lab needs a CPU and {needed_mib} MiB, this machine has "
            f"{processors} and {total_mib} MiB; write -n {most}"
        )


def check_memory(plan: Plan, available_mib: int | None = None) -> None:
    """Check that the nodes need at most 90 % of this machine's memory.

    `available_mib` replaces this machine's memory.

    Raises:
        InputError: they need more. The message has both sizes, and what to write.
    """
    total = psutil.virtual_memory().total if available_mib is None else available_mib * 2**20
    needed_mib = Sizes(plan).lab_mib
    total_mib = total // 2**20
    if needed_mib > total_mib * MOST_MEMORY:
        share = int(total_mib * MOST_MEMORY) // len(plan.nodes)
        key, way_out = "nodes.*.memory_mib", f"write {share} or less for each"
        if vm := plan.own_vm:
            over_mib = (needed_mib - int(total_mib * MOST_MEMORY)) // len(vm.nodes) + 1
            key, left_mib = f"guests.{vm}.memory_mib", vm.memory_mib - over_mib
            if left_mib >= own_vm.LEAST_MIB:
                way_out = f"each data node must hold {vm}, so write {left_mib} or less"
            else:
                way_out = "use a larger machine"
        elif plan.twin.scale:
            key, way_out = "twin.scale", f"write more than {plan.twin.scale}"
        elif plan.twin:
            way_out += f"; {plan.twin.without_sizes}"
        raise InputError(
            f"{key}: the nodes need {needed_mib} MiB, this machine has {total_mib} MiB; {way_out}"
        )
