"""The updates of a node image: what its sources offer today, and a new image that has it."""

import json
import re
import shutil
from collections.abc import Collection, Iterable
from contextlib import suppress

from quorate.command import run
from quorate.files import write_text
from quorate.lab.images import image
from quorate.lab.images.apt import LOG
from quorate.lab.images.image import Image
from quorate.lab.images.upgrade import refreshed
from quorate.lab.images.wanted import Wanted
from quorate.lab.state import State
from quorate.plan.plan import Plan
from quorate.progress import reporter

REFUSED = "refused.json"
"""In an image: the offers that its build did not take, as for a dependency. They are no news."""
NO_SECURITY = (
    "the lab gets no security updates, because its image is from QUORATE_MIRROR; "
    "add your mirror of debian-security to the plan's `sources`"
)


def lacks_security(plan: Plan, built: Image) -> bool:
    """Return whether no source has Debian's security updates. With a mirror, a build adds none."""
    lines = [built.sources.read_text(), *(source.line for source in plan.sources.values())]
    return not any("-security" in line for line in lines)


def renewed(state: State, plan: Plan) -> Image:
    """Return an image with today's packages. It is built only if a source has other ones.

    Raises:
        LabError: a source does not answer, or the image cannot be built.
    """
    current = image.for_nodes(state, plan)
    if lacks_security(plan, current):
        reporter.say(f"warning: {NO_SECURITY}")
    with reporter.step("asking the package sources"):
        offered = _offered_versions(state, plan, current)
    refused = current.folder / REFUSED
    known = json.loads(refused.read_text()) if refused.exists() else {}
    if _versions_unlike(offered, current).items() <= known.items():
        return current
    newer = image.for_nodes(state, plan, anew=True)
    write_text(newer.folder / REFUSED, json.dumps(_versions_unlike(offered, newer), indent=1))
    return newer


def _versions_unlike(offered: dict[str, str], built: Image) -> dict[str, str]:
    has = built.versions
    return {name: version for name, version in offered.items() if has.get(name, version) != version}


def _offered_versions(state: State, plan: Plan, built: Image) -> dict[str, str]:
    """Return the version that a build would choose for each package of an image."""
    folder, pinned = state.images / f"lists-{plan.release}", Wanted.by(plan).pinned
    options = refreshed(folder, built.sources.read_text(), "", pinned, plan.sources)
    shown = run(["apt-cache", *options, "show", "--no-all-versions", *built.versions], hint=LOG)
    stanzas = (dict(re.findall(r"(?m)^(Package|Version): (.*)", s)) for s in shown.split("\n\n"))
    return {fields["Package"]: fields["Version"] for fields in stanzas if len(fields) == 2}


def remove(state: State, names: Iterable[str], *, but: Collection[str]) -> None:
    """Remove some images and their other versions, unless a lab has machines made from one."""
    used = [*but]
    for box in state.root.glob("*/vagrant/boxes/*/*/libvirt/box.img"):
        with suppress(OSError):
            used.append(box.readlink().parent.name)
    for manifest in state.root.glob(f"*/{state.checkpoint.name}/manifest.json"):
        used += re.findall(r"node-image-\w{12}(?:\.\d+)?", manifest.read_text())
    for name in {name.partition(".")[0] for name in names if name}:
        for folder in image.versions_of(state, name):
            if folder.name not in used:
                shutil.rmtree(folder)
