"""The packages of a node image: those that a plan names, and those that the real nodes have."""

import re
import shlex
import shutil
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from quorate.errors import LabError
from quorate.lab.images import apt
from quorate.plan.plan import Plan
from quorate.plan.sources import Sources, digest_of_sources

KERNEL = "linux-image-"
CLOUD_KERNEL = "linux-image-cloud-amd64"
"""Of the nodes, unless a plan or the real nodes have another one."""
BOOTS = re.compile(rf"{KERNEL}\d+\.\d+\.")
"""A package with a kernel. The others of that name only depend on one."""
FLAVOUR = re.compile(r"-((?:cloud-|rt-)?amd64)$")
INSTALL = 'chroot "$1" apt-get install --yes'


@dataclass(frozen=True)
class Wanted:
    """What a plan asks of the image."""

    packages: Mapping[str, str]
    """The plan's, with their versions or patterns."""
    collected: Mapping[str, str]
    """The versions on the real nodes of a twin. The archive may not have them any more."""
    sources: Sources

    @classmethod
    def by(cls, plan: Plan) -> Self:
        """Return what `plan` wants. All nodes have one image, so an exact version holds for all.

        A module in a folder brings the kernel that it was built for, unless the plan names one.
        Otherwise, the kernel of the real nodes comes from a folder that has it.
        """
        packages: dict[str, str] = {}
        for of_role in plan.packages.values():
            packages |= of_role | apt.exact(packages)
        in_folders = apt.in_folders(plan.sources)
        if not any(name.startswith(KERNEL) for name in packages):
            needed = [*filter(BOOTS.match, apt.dependencies(packages, plan.sources))]
            real = filter(BOOTS.match, plan.twin.versions.keys() & in_folders.keys())
            packages |= dict.fromkeys(needed or real, "*")
        has_kernel = any(name.startswith(KERNEL) for name in packages)
        stated = {*apt.exact(packages), *in_folders}
        collected = {
            name: version
            for name, version in plan.twin.versions.items()
            if not (name in stated or (has_kernel and name.startswith(KERNEL)))
        }
        return cls(packages, collected, plan.sources)

    @property
    def stack(self) -> list[str]:
        """The plan's packages."""
        return sorted(self.packages)

    @property
    def kernels(self) -> list[str]:
        """The kernel to install with the other packages; none if `hooks` install it."""
        named = [name for name in self.stack if name.startswith(KERNEL)]
        return named or ([] if self._collected_kernel else [CLOUD_KERNEL])

    @property
    def _collected_kernel(self) -> str:
        return next((name for name in self.collected if name.startswith(KERNEL)), "")

    @property
    def hooks(self) -> list[str]:
        """Commands that install the kernel of the real nodes, or else the newest of its flavour."""
        if not (name := self._collected_kernel):
            return []
        flavour = FLAVOUR.search(name)
        newest = KERNEL + (flavour[1] if flavour else "amd64")
        return [f"{INSTALL} {shlex.quote(name)} || {INSTALL} {newest}"]

    @property
    def digest(self) -> str:
        """What decides the content of the image."""
        versions = sorted(apt.exact(self.packages).items()), sorted(self.collected.items())
        return f"{self.stack} {versions} {digest_of_sources(self.sources)}"

    @property
    def pinned(self) -> list[str]:
        """The versions that win over any other."""
        return [*apt.exact(self.packages).values(), *apt.exact(self.collected).values()]

    @contextmanager
    def configured(self, etc: Path) -> Iterator[Path | None]:
        """Yield a folder with apt's further sources and versions; None if there are none."""
        if not (self.pinned or self.sources):
            yield None
            return
        apt.configure(etc, self.sources, self.pinned)
        yield etc
        shutil.rmtree(etc)

    def check(self, versions: Mapping[str, str]) -> None:
        """Check that each installed package has the version that the plan names.

        Raises:
            LabError: no source has it, or the plan names two kernels.
        """
        kernels = [*filter(BOOTS.match, versions)]
        if len(kernels) > 1:
            raise LabError(f"packages: the nodes would have {' and '.join(kernels)}; name one")
        for name, version in apt.exact(self.packages).items():
            if versions.get(name, version) != version:
                way_out = f"write {versions[name]}, or add a source or a folder that has it"
                raise LabError(f"packages: no source has {name} {version}; {way_out}")


def differences(plan: Plan, versions: Mapping[str, str]) -> Iterator[str]:
    """Yield each package of a twin's real nodes of which the lab has another version."""
    kernel = next(filter(BOOTS.match, versions), "")
    for name, version in plan.twin.versions.items():
        ours = kernel if name.startswith(KERNEL) else name
        if (ours, versions.get(ours)) != (name, versions.get(ours) if version == "*" else version):
            has = f"{ours} {versions[ours]}" if ours in versions else "none"
            yield f"your nodes have {name} {version}".removesuffix(" *") + f", the lab has {has}"
