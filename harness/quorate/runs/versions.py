"""The file `versions.json` of a run: the packages of its data nodes."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from pydantic import BaseModel, ConfigDict, ValidationError

from quorate.files import write_text

FILE = "versions.json"
STACK = re.compile(
    r"linux-image-\d.*|pacemaker|corosync|drbd-utils|resource-agents|libvirt-daemon|qemu-system-x86"
)
"""The packages that a comparison lists even if they are the same."""


class Versions(BaseModel):
    """Versions by package."""

    model_config = ConfigDict(frozen=True)

    tested: dict[str, str]
    unchanged: dict[str, str]
    """Without the run's changes."""
    not_as_collected: tuple[str, ...] = ()
    """A sentence for each package of a twin of which the real nodes have another version."""


@dataclass(frozen=True)
class Package:
    """A package on both sides of a change. A version is empty where it is not installed."""

    name: str
    before: str
    after: str


def write_versions(run: Path, versions: Versions) -> None:
    """Write `versions` as versions.json into the folder `run`.

    Raises:
        LabError: it cannot be written.
    """
    write_text(run / FILE, versions.model_dump_json(indent=1) + "\n")


def read_versions(run: Path) -> Versions | None:
    """Read the versions.json of `run`; None for an earlier release or an existing cluster."""
    try:
        return Versions.model_validate_json((run / FILE).read_bytes())
    except OSError, ValidationError:
        return None


def packages_of(before: Path | None, after: Path) -> Iterator[Package]:
    """Yield the packages that differ between two runs, and then the rest of the stack."""
    old = read_versions(before) if before else None
    new = read_versions(after)
    if new is None or (before and old is None):
        return
    was = old.tested if old else new.unchanged
    now = new.tested
    names = sorted(was | now)
    packages = [Package(name, was.get(name, ""), now.get(name, "")) for name in names]
    yield from (package for package in packages if package.before != package.after)
    for package in packages:
        if package.before == package.after and STACK.fullmatch(package.name):
            yield package
