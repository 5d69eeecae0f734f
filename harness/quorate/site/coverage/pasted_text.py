"""What the form of a post excuses. It is no mistake of the cluster, and it allows no all-clear."""

import re
from collections.abc import Iterator
from typing import Literal

from quorate.site.once import once
from quorate.site.read.draft import NOT_CREATED
from quorate.site.read.files import STATUS
from quorate.site.read.gaps import HIDDEN
from quorate.site.read.script import GUESSED, NOT_GIVEN
from quorate.site.read.source import Place, Remark, Source
from quorate.site.site import Site
from quorate.text import named

Weight = Literal["sure", "unsure", "none"]
WAY_OUT = "give the cluster's own files"
UNSURE = "if the cluster's own file has it so"
GAPS = {
    "omission": "something is left out here",
    "excerpt": "it says that only a part follows",
    "placeholder": "a placeholder stands for a value",
    "address": "a placeholder stands for an address",
    "wrap": "it seems to be wrapped, and is taken for the rest of the line before it",
}
RESOURCE = re.compile(
    r"\s*(?:(?:crm .*)?(?:primitive|ms|master|clone|group) |<(?:primitive|master|clone|group) "
    r"|(?:Resource|Master|Clone|Group): |pcs .*\b(?:create|master|clone|promotable) )"
)
OTHER = re.compile(r"\s*(?:crm |pcs |</(?:primitive|master|clone|group)>)|(?![\w-]+=|op |meta )\w")
"""A line that begins something else than a resource."""
FOR_A_WHILE = re.compile(
    r"\s*(?:sudo )?(?:pcs|crm\w*) (?!.*(?:create|primitive) ).*"
    r"\b(?:standby|maintenance|stop-all-resources|unmanage|ban|move|migrate)\b"
)
"""A command that a guide shows as an example, or that somebody has undone since."""


def not_read(site: Site) -> Iterator[str]:
    """Yield the lines that are not as the cluster has them, each with the way out."""
    excused = {one.place: one.text for one in site.unread if is_excused(site, one)}
    alike: dict[tuple[str, str], list[str]] = {}
    for place, text in sorted((_gaps(site) | excused).items()):
        alike.setdefault((place.file, text), []).append(str(place.line))
    for (file, text), numbers in alike.items():
        yield f"{file}:{named(numbers, 8)}: {text if ';' in text else f'{text}; {WAY_OUT}'}"
    has_any = site.cibs or site.corosyncs or site.read.drbd_files or site.definitions
    if not (has_any or site.unread or site.failed):
        yield from (f"{one.name}: {STATUS}" for one in site.files.states[:1])


def left_out(site: Site) -> Iterator[str]:
    """Yield the gaps without which nobody can build the cluster."""
    for source in site.files.sources:
        for gap in (gap for gap in source.gaps if gap.kind not in ("address", "wrap")):
            yield f"{source.name}:{gap.line}: {GAPS[gap.kind]}; {WAY_OUT}"


def is_excused(site: Site, unread: Remark) -> bool:
    """Return whether a line is unread because of a post, a part, or what only a run tells."""
    is_in_part = site.read.is_part and NOT_CREATED in unread.text
    needs_run = GUESSED in unread.text or NOT_GIVEN in unread.text
    return unread.place.file in _posts(site) or is_in_part or needs_run


def lacks_sections(site: Site) -> bool:
    """Return whether votes or replicas may be other than a post shows."""
    return any(_is_cut(site, one) for one in site.files.of("corosync", "drbd"))


def weight(site: Site, about: str, place: Place, text: str) -> Weight:
    """Return how much a finding counts. `about` is that of its rule."""
    sources = _posts(site).get(place.file, [])
    source = next((one for one in sources if _line(one, place.line).strip()), None)
    if (about == "forecast" and lacks_sections(site)) or (sources and HIDDEN in text):
        return "none"
    if sources and about == "syntax":
        is_hidden = source and any(gap.kind == "address" for gap in source.gaps)
        return "none" if is_hidden or (source and _is_cut(site, source)) else "unsure"
    if source is None:  # what a file lacks is told at its first line
        return "none" if sources and place.line == 1 and lacks_sections(site) else "sure"
    if FOR_A_WHILE.match(_line(source, place.line)):
        return "unsure"
    if about == "copies" and any(one.gaps for one in sources):
        return "none"
    return "none" if place.line in _blurred(source) else _beside_cut(site, source, place.line)


def _beside_cut(site: Site, source: Source, number: int) -> Weight:
    """A cut may have taken an option of a section, or the line that begins another resource."""
    if source.kind in ("corosync", "drbd") and _is_cut(site, source):
        return "none" if "{" in _line(source, number).partition("#")[0] else "unsure"
    is_after = any(gap.kind == "omission" and gap.line < number for gap in source.gaps)
    is_nested = is_after and source.kind in ("cib", "pcs")
    return "unsure" if is_nested and _resource_of(source.text.split("\n"), number) else "sure"


@once
def _posts(site: Site) -> dict[str, list[Source]]:
    found: dict[str, list[Source]] = {}
    for source in (one for one in site.files.sources if one.is_post):
        found.setdefault(source.name, []).append(source)
    return found


def _gaps(site: Site) -> dict[Place, str]:
    sources = site.files.sources
    return {Place(one.name, gap.line): GAPS[gap.kind] for one in sources for gap in one.gaps}


def _line(source: Source, number: int) -> str:
    return "".join(source.text.split("\n", number)[number - 1 : number])


def _is_cut(site: Site, source: Source) -> bool:
    """A post that ends within a section is cut too."""
    lines = (at.line for at, _ in site.unread if source.is_post and at.file == source.name)
    return source.is_cut or any(_line(source, number).strip() for number in lines)


def _blurred(source: Source) -> set[int]:
    """Return the lines with a placeholder, and those that begin a resource with a gap."""
    lines = source.text.split("\n")
    hidden = {gap.line for gap in source.gaps if gap.kind == "placeholder"}
    cut = (gap for gap in source.gaps if gap.kind in ("omission", "placeholder"))
    return hidden | {_resource_of(lines, gap.line) for gap in cut}


def _resource_of(lines: list[str], line: int) -> int:
    for number in range(min(line, len(lines)), 0, -1):
        if RESOURCE.match(lines[number - 1]):
            return number
        if OTHER.match(lines[number - 1]):
            break
    return 0
