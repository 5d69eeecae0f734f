"""What the form of a post excuses. It is no mistake of the cluster, and it allows no all-clear."""

import re
from collections.abc import Iterator
from typing import Literal

from quorate.site.once import once
from quorate.site.read.draft import MissingId, OnlyKnownByRun
from quorate.site.read.files import STATUS
from quorate.site.read.gaps import HIDDEN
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
    """Yield a message, with the way out, for the lines of pasted text that could not be checked."""
    excused = {remark.place: remark.text for remark in site.unread if is_excused(site, remark)}
    line_numbers: dict[tuple[str, str], list[str]] = {}
    for place, text in sorted((_describe_gaps(site) | excused).items()):
        line_numbers.setdefault((place.file, text), []).append(str(place.line))
    for (file, text), numbers in line_numbers.items():
        with_way_out = text if ";" in text else f"{text}; {WAY_OUT}"
        yield f"{file}:{named(numbers, 8)}: {with_way_out}"
    has_configuration = site.cibs or site.corosyncs or site.read.drbd_files or site.definitions
    if site.files.states and not (has_configuration or site.unread or site.failed):
        yield f"{site.files.states[0].name}: {STATUS}"


def left_out(site: Site) -> Iterator[str]:
    """Yield a message for each omission or placeholder without which the cluster is not known."""
    for source in site.files.sources:
        for gap in source.gaps:
            if gap.kind not in ("address", "wrap"):
                yield f"{source.name}:{gap.line}: {GAPS[gap.kind]}; {WAY_OUT}"


def is_excused(site: Site, unread: Remark) -> bool:
    """Return whether the line of `unread` may be right although it was not understood.

    That is so in pasted text, in a part of a configuration, and if only a run tells a value.
    """
    is_in_part = site.read.is_part and isinstance(unread, MissingId)
    needs_run = isinstance(unread, OnlyKnownByRun)
    return unread.place.file in _posts_by_file(site) or is_in_part or needs_run


def lacks_sections(site: Site) -> bool:
    """Return whether the given text of corosync.conf or of DRBD's files is incomplete.

    The votes or the replicas may then be other than it shows.
    """
    return any(_is_cut(site, source) for source in site.files.of("corosync", "drbd"))


def weight(site: Site, about: str, place: Place, text: str) -> Weight:
    """Return how far to trust the finding `text` at `place`, given the gaps in pasted text.

    The answer is "sure", "unsure" or "none". `about` is that of the finding's rule.
    """
    posts = _posts_by_file(site).get(place.file, [])
    source = next((post for post in posts if _line(post, place.line).strip()), None)
    if (about == "forecast" and lacks_sections(site)) or (posts and HIDDEN in text):
        return "none"
    if posts and about == "syntax":
        hides_address = source and any(gap.kind == "address" for gap in source.gaps)
        return "none" if hides_address or (source and _is_cut(site, source)) else "unsure"
    if source is None:  # what a file lacks is told at its first line
        return "none" if posts and place.line == 1 and lacks_sections(site) else "sure"
    if FOR_A_WHILE.match(_line(source, place.line)):
        return "unsure"
    compares_incomplete_copies = about == "copies" and any(post.gaps for post in posts)
    if compares_incomplete_copies or place.line in _blurred_lines(source):
        return "none"
    return _weight_near_cuts(site, source, place.line)


def _weight_near_cuts(site: Site, source: Source, number: int) -> Weight:
    """Return how much a finding at the line `number` counts, given the cuts in `source`.

    A cut may have taken an option of a section, or the line that begins another resource.
    """
    if source.kind in ("corosync", "drbd") and _is_cut(site, source):
        begins_section = "{" in _line(source, number).partition("#")[0]
        return "none" if begins_section else "unsure"
    follows_cut = any(gap.kind == "omission" and gap.line < number for gap in source.gaps)
    if follows_cut and source.kind in ("cib", "pcs"):
        return "unsure" if _first_line_of_resource(source.text.split("\n"), number) else "sure"
    return "sure"


@once
def _posts_by_file(site: Site) -> dict[str, list[Source]]:
    """Return the sources that come from pasted text, such as a mail, by their file's name.

    One file may have several configurations.
    """
    posts: dict[str, list[Source]] = {}
    for source in site.files.sources:
        if source.is_post:
            posts.setdefault(source.name, []).append(source)
    return posts


def _describe_gaps(site: Site) -> dict[Place, str]:
    """Return a description of each gap in the files, such as an omission, by its place."""
    return {
        Place(source.name, gap.line): GAPS[gap.kind]
        for source in site.files.sources
        for gap in source.gaps
    }


def _line(source: Source, number: int) -> str:
    """Return the line `number` of `source`, or "" if it has none."""
    lines = source.text.split("\n", number)
    return lines[number - 1] if 0 < number <= len(lines) else ""


def _is_cut(site: Site, source: Source) -> bool:
    """Return whether `source` has an omission, or is pasted text with lines not understood."""
    if source.is_cut:
        return True
    unread = (place.line for place, _ in site.unread if place.file == source.name)
    return source.is_post and any(_line(source, number).strip() for number in unread)


def _blurred_lines(source: Source) -> set[int]:
    """Return the lines with a placeholder, and those that begin a resource with a gap."""
    lines = source.text.split("\n")
    with_placeholder = {gap.line for gap in source.gaps if gap.kind == "placeholder"}
    gaps = (gap for gap in source.gaps if gap.kind in ("omission", "placeholder"))
    return with_placeholder | {_first_line_of_resource(lines, gap.line) for gap in gaps}


def _first_line_of_resource(lines: list[str], line: int) -> int:
    """Return where the resource begins to which the line number `line` belongs, or 0."""
    for number in range(min(line, len(lines)), 0, -1):
        if RESOURCE.match(lines[number - 1]):
            return number
        if OTHER.match(lines[number - 1]):
            break
    return 0
