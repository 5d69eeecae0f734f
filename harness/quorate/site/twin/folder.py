"""The folder of a twin. A file that the user has edited is never overwritten."""

import hashlib
import io
import textwrap
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any, Literal

from ruamel.yaml import YAML

from quorate.errors import InputError, one_line
from quorate.files import write_text
from quorate.plan.load import merge
from quorate.plan.twin import OBJECTIVES, PLAN, plan_file
from quorate.risks.file import copy_risks
from quorate.site.twin.make import Made
from quorate.site.twin.own_vm import Entries, split_off_own_vms

WRITTEN = ".quorate-twin"
"""Has the digest of each file that was written, and each limit as `KEY=VALUE`."""
ABOUT_HEADINGS = """\
A twin is your cluster as the lab builds it in VMs. Its tests prove what stands under "Your own".
"Replaced" says what the lab has instead of your parts. No test covers what is "Left out".\
"""
ABOUT_PLAN = """\
# The plan of a twin. The cluster is built from cib.xml, corosync.conf and drbd.res beside it.
# Tests take their waits from the settings here.
# A setting that differs from twin.as_read overrides those files.
"""
ABOUT_LIMITS = """\
# Limits in seconds: those of the reference plan, plus what your timers and fence delays add.
# Write what you promise instead. `quorate twin` keeps this file once you have edited it.
# `hit` is the VM on the failed node, `bystander` one on the other.
# To promise a time until both replicas are good again, add `redundant_again_s` to `hit`.
"""


def summary(twin: Made) -> str:
    """Return the README of `twin`: what is the user's own, what is replaced, what is left out."""
    lines = [one_line(f"The twin of {twin.plan['twin']['of']}"), ABOUT_HEADINGS]
    wrapper = textwrap.TextWrapper(100, "  ", "    ", break_on_hyphens=False)
    for heading, sentences in twin.sentences.items():
        lines += ["", heading, *(wrapper.fill(one_line(sentence)) for sentence in sentences)]
    return "\n".join(lines) + "\n"


def write(twin: Made, folder: Path, own_vms: Entries | None = None) -> list[str]:
    """Write `twin` into `folder`. Return the edited files that stay, each beside a `NAME.new`.

    `own_vms` has the entry of the user's own VM. By default, that of the folder stays.

    Raises:
        InputError: it has other files, or edits that may not fit the new files.
    """
    plan_without_own, entries = split_off_own_vms(folder / PLAN)
    own_vms = entries if own_vms is None else own_vms
    for name in own_vms.keys() - twin.plan["guests"].keys():
        why = f"{name} has your image, and is not in the new twin"
        raise InputError(f"{folder / PLAN}: {why}; add --guest {name}, or remove that file")
    bare_plan = ABOUT_PLAN + _as_yaml(twin.plan)
    files = twin.files | {
        OBJECTIVES: limits_text(twin.objectives),
        "README": summary(twin),
        PLAN: ABOUT_PLAN + _as_yaml(merge(twin.plan, {"guests": own_vms}))
        if own_vms
        else bare_plan,
    }
    known = _written_digests(folder)
    known |= {_digest(text.encode()) for text in (*files.values(), bare_plan)}
    known |= {*_flat_limits(twin.objectives["kvm"])}
    if entries and _digest((ABOUT_PLAN + _as_yaml(plan_without_own)).encode()) in known:
        known.add(_digest((folder / PLAN).read_bytes()))
    edited = [name for name in files if _is_edited(folder / name, known)]
    in_the_way = [name for name in edited if name != OBJECTIVES]
    if OBJECTIVES in edited and _is_edited(folder / f"{OBJECTIVES}.new", known):
        in_the_way.append(f"{OBJECTIVES}.new")
    if in_the_way:
        way_out = "move that away, or name another folder with --into"
        raise InputError(f"{folder}: you have edited {', '.join(in_the_way)}; {way_out}")
    folder.mkdir(parents=True, exist_ok=True)
    write_text(folder / WRITTEN, "\n".join(sorted(known)) + "\n")  # first, in case it is killed
    for name, text in files.items():
        write_text(folder / (f"{name}.new" if name in edited else name), text)
    copy_risks(twin.risks, folder)
    return edited


def check_place(folder: Path) -> None:
    """Refuse a `folder` that is neither new, empty nor a twin.

    Raises:
        InputError: it has other files.
    """
    _written_digests(folder)


def _is_edited(file: Path, known_digests: set[str]) -> bool:
    """Return whether `file` is a link, or has a content that Quorate never wrote."""
    if file.is_symlink():
        return True
    return file.exists() and _digest(file.read_bytes()) not in known_digests


def limits_text(objectives: Mapping[str, Any]) -> str:
    """Return the text of a twin's file of limits: an introduction, then `objectives` as YAML."""
    return ABOUT_LIMITS + _as_yaml(objectives)


def edited_limits(plan: Path) -> Path | None:
    """Return the limits of the twin that `--plan` names, if the user has edited them."""
    file = plan_file(plan).with_name(OBJECTIVES)
    return file if writer_of(file) == "both" else None


def writer_of(limits: Path) -> Literal["twin", "user", "both"]:
    """Return who has written the file `limits`: `quorate twin`, the user, or both."""
    if not (limits.name == OBJECTIVES and limits.is_file() and limits.with_name(WRITTEN).is_file()):
        return "user"
    return "twin" if _digest(limits.read_bytes()) in _written_digests(limits.parent) else "both"


def derived_in(limits: Path) -> Callable[[str, float], bool] | None:
    """Return a function that tells whether a key's value in `limits` came from `quorate twin`.

    A value for former timers counts too. The file of a user gives None.
    """
    if (writer := writer_of(limits)) == "user":
        return None
    known = _written_digests(limits.parent)
    return lambda key, value: writer == "twin" or {*_flat_limits({key: value})} <= known


def _flat_limits(classes: Mapping[str, Any]) -> Iterator[str]:
    """Yield each of the nested limits in `classes` as `power_cut.hit.reads.longest_s=30`."""
    for key, value in classes.items():
        if isinstance(value, Mapping):
            yield from (f"{key}.{rest}" for rest in _flat_limits(value))
        else:
            yield f"{key}={value:g}"


def _written_digests(folder: Path) -> set[str]:
    """Return the digests and the limits that Quorate has ever written into `folder`.

    Raises:
        InputError: the folder has files, and is no twin.
    """
    if (folder / WRITTEN).is_file():
        return {*(folder / WRITTEN).read_text(errors="replace").split()}
    if folder.exists() and any(folder.iterdir()):
        raise InputError(f"{folder}: is not empty, and no twin; name another folder with --into")
    return set()


def _digest(data: bytes) -> str:
    """Return the SHA-256 of `data`."""
    return hashlib.sha256(data).hexdigest()


def _as_yaml(values: Mapping[str, Any]) -> str:
    """Return `values` as YAML, without folded lines."""
    yaml, text = YAML(), io.StringIO()
    yaml.width = 10_000
    yaml.dump(values, text)
    return text.getvalue()
