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
from quorate.site.twin.own_vm import Entries, split

WRITTEN = ".quorate-twin"
"""Has the digest of each file that was written, and each limit as `KEY=VALUE`."""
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


def summary(made: Made) -> str:
    """Return what is the user's own, what is replaced and what is left out."""
    lines = [one_line(f"The twin of {made.plan['twin']['of']}")]
    wrapper = textwrap.TextWrapper(100, "  ", "    ", break_on_hyphens=False)
    for title, sentences in made.told.items():
        lines += ["", title, *(wrapper.fill(one_line(one)) for one in sentences)]
    return "\n".join(lines) + "\n"


def write(made: Made, folder: Path, own: Entries | None = None) -> list[str]:
    """Write or renew a folder. Return the files that were kept, each now beside a `NAME.new`.

    `own` has the entry of the user's own VM. By default, that of the folder stays.

    Raises:
        InputError: it has other files, or edits that may not fit the new files.
    """
    before, entries = split(folder / PLAN)
    own = entries if own is None else own
    for name in own.keys() - made.plan["guests"].keys():
        why = f"{name} has your image, and is not in the new twin"
        raise InputError(f"{folder / PLAN}: {why}; add --guest {name}, or remove that file")
    bare = ABOUT_PLAN + _yaml(made.plan)
    files = made.files | {
        OBJECTIVES: limits_text(made.objectives),
        "README": summary(made),
        PLAN: ABOUT_PLAN + _yaml(merge(made.plan, {"guests": own})) if own else bare,
    }
    known = _known(folder)
    known |= {_digest(text.encode()) for text in (*files.values(), bare)}
    known |= {*_limits(made.objectives["kvm"])}
    if entries and _digest((ABOUT_PLAN + _yaml(before)).encode()) in known:
        known.add(_digest((folder / PLAN).read_bytes()))
    edited = [name for name in files if _is_edited(folder / name, known)]
    others = [name for name in edited if name != OBJECTIVES]
    if OBJECTIVES in edited and _is_edited(folder / f"{OBJECTIVES}.new", known):
        others.append(f"{OBJECTIVES}.new")
    if others:
        way_out = "move that away, or name another folder with --into"
        raise InputError(f"{folder}: you have edited {', '.join(others)}; {way_out}")
    folder.mkdir(parents=True, exist_ok=True)
    write_text(folder / WRITTEN, "\n".join(sorted(known)) + "\n")  # first, in case it is killed
    for name, text in files.items():
        write_text(folder / (f"{name}.new" if name in edited else name), text)
    copy_risks(made.risks, folder)
    return edited


def check_place(folder: Path) -> None:
    """Refuse a `folder` that is neither new, empty nor a twin.

    Raises:
        InputError: it has other files.
    """
    _known(folder)


def _is_edited(file: Path, known_digests: set[str]) -> bool:
    if file.is_symlink():
        return True
    return file.exists() and _digest(file.read_bytes()) not in known_digests


def limits_text(objectives: Mapping[str, Any]) -> str:
    """Return the file of a twin's limits."""
    return ABOUT_LIMITS + _yaml(objectives)


def edited_limits(plan: Path) -> Path | None:
    """Return the limits of the twin that `--plan` names, if the user has edited them."""
    file = plan_file(plan).with_name(OBJECTIVES)
    return file if writer_of(file) == "both" else None


def writer_of(limits: Path) -> Literal["twin", "user", "both"]:
    """Return who has written a file of limits."""
    if not (limits.name == OBJECTIVES and limits.is_file() and limits.with_name(WRITTEN).is_file()):
        return "user"
    return "twin" if _digest(limits.read_bytes()) in _known(limits.parent) else "both"


def derived_in(limits: Path) -> Callable[[str, float], bool] | None:
    """Return for a twin's file whether `quorate twin` wrote a limit, now or with former timers."""
    if (writer := writer_of(limits)) == "user":
        return None
    known = _known(limits.parent)
    return lambda key, value: writer == "twin" or {*_limits({key: value})} <= known


def _limits(classes: Mapping[str, Any]) -> Iterator[str]:
    for key, value in classes.items():
        if isinstance(value, Mapping):
            yield from (f"{key}.{rest}" for rest in _limits(value))
        else:
            yield f"{key}={value:g}"


def _known(folder: Path) -> set[str]:
    if (folder / WRITTEN).is_file():
        return {*(folder / WRITTEN).read_text(errors="replace").split()}
    if folder.exists() and any(folder.iterdir()):
        raise InputError(f"{folder}: is not empty, and no twin; name another folder with --into")
    return set()


def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def _yaml(values: Mapping[str, Any]) -> str:
    yaml, text = YAML(), io.StringIO()
    yaml.width = 10_000
    yaml.dump(values, text)
    return text.getvalue()
