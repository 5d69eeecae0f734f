"""The cluster of each night, kept in `reports/clusters/` so that it can be built again."""

import hashlib
import json
import shutil
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

from quorate.build.sides import Sides
from quorate.errors import InputError
from quorate.files import write_bytes, write_text
from quorate.gate.concerns import Concerns, changed_settings, concerns_of
from quorate.plan.load import load
from quorate.plan.plan import Plan
from quorate.plan.twin import OBJECTIVES
from quorate.runs.night import Changes, Night, all_runs
from quorate.runs.run_folder import PLAN, read_values
from quorate.runs.versions import STACK, Package, Versions, read_versions, write_versions

FOLDER = "clusters"


@dataclass(frozen=True)
class Kept:
    """A plan with its profiles and settings, the files of its twin, and the name of its image."""

    folder: Path

    @property
    def file(self) -> Path:
        """The file with the whole plan."""
        return self.folder / PLAN

    @property
    def image(self) -> str:
        """The folder of the nodes' image in the lab; "" if no test needed one."""
        return str(read_values(self.file).get("node_image", ""))

    @property
    def is_whole(self) -> bool:
        """Whether the file of the plan is there, and can be read."""
        try:
            return bool(read_values(self.file))
        except InputError:
            return False

    @cached_property
    def plan(self) -> Plan:
        """The plan, as read from `file`."""
        return load(self.file)

    @property
    def versions(self) -> Mapping[str, str]:
        """The packages of the nodes; none if the image was never built."""
        return stored.tested if (stored := read_versions(self.folder)) else {}


def by_name(reports: Path, name: str) -> Kept | None:
    """Return a cluster by its name, if it is still there and whole."""
    cluster = Kept(reports / FOLDER / name)
    return cluster if name and cluster.is_whole else None


def before(reports: Path, night: Night) -> Kept | None:
    """Return the kept cluster of the last night before `night`, or None."""
    earlier = (other for other in all_runs(reports).values() if other.began < night.began)
    names = [other.cluster for other in earlier if other.cluster and not other.proves]
    return by_name(reports, names[-1]) if names else None


def keep(reports: Path, plan: Plan, image: str, versions: Mapping[str, str]) -> Kept:
    """Store the cluster of `plan` below `reports`, in a folder that is named for its content.

    Its sources are left out: they move on, and its image has their packages. An image that is built
    again has the same name, and may have other versions.
    """
    content = f"{plan.build_digest} {image} {sorted(versions.items())}"
    name = hashlib.sha256(content.encode()).hexdigest()[:12]
    folder = reports / FOLDER / name
    folder.mkdir(parents=True, exist_ok=True)
    for file in (*plan.twin.files, OBJECTIVES) if plan.twin else ():
        if Path(plan.twin.folder, file).is_file():
            write_bytes(folder / file, Path(plan.twin.folder, file).read_bytes())
    if versions:
        write_versions(folder, Versions(tested=dict(versions), unchanged={}))
    unstated = {"clock_rate"} - plan.model_fields_set
    left_out = dict.fromkeys(("sources", *unstated), True) | {"twin": {"folder", "digest"}}
    values = plan.model_dump(mode="json", exclude=left_out if plan.twin else {*left_out})
    write_text(folder / PLAN, json.dumps(values | {"node_image": image}, indent=1) + "\n")
    return Kept(folder)


def all_kept(reports: Path) -> list[Kept]:
    """Return each cluster that the nights have stored below `reports`."""
    return [Kept(file.parent) for file in sorted((reports / FOLDER).glob(f"*/{PLAN}"))]


def remove_others(reports: Path, names: Collection[str]) -> None:
    """Remove each cluster that no night names any more."""
    for cluster in all_kept(reports):
        if cluster.folder.name not in names:
            shutil.rmtree(cluster.folder)


def changes(old: Kept, new: Kept) -> Changes:
    """Return the settings and the packages that differ, those of the stack first."""
    packages = sorted(
        _changed_packages(old, new.versions), key=lambda package: not STACK.fullmatch(package.name)
    )
    if old.image != new.image and not (old.versions and new.versions):  # one was never built
        packages.append(Package("unknown ones, from the image", old.image, new.image))
    return Changes(sorted({*map(str, changed_settings(sides(old, new.plan)))}), packages)


def concerns(old: Kept | None, plan: Plan, versions: Mapping[str, str]) -> Concerns:
    """Return the topics that differ between the cluster `old` and `plan` with `versions`."""
    if old is None:
        return Concerns([], [])
    of_plans = concerns_of(sides(old, plan))
    has_packages = any(_changed_packages(old, versions))
    return replace(of_plans, blind=[*of_plans.blind, "packages"]) if has_packages else of_plans


def sides(old: Kept, plan: Plan) -> Sides:
    """Return a kept cluster and that of a plan as the sides of a change."""
    return Sides((), old.plan, plan.model_copy(update={"sources": {}}), is_built=True)


def _changed_packages(old: Kept, versions: Mapping[str, str]) -> Iterator[Package]:
    """Yield each package whose version differs from `old`; none if a side has no versions."""
    was, now = dict(old.versions), dict(versions)
    if not (was and now):
        return
    for name in sorted(was | now):
        if was.get(name) != now.get(name):
            yield Package(name, was.get(name, ""), now.get(name, ""))
