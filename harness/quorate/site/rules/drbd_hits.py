"""Hits about an option of DRBD."""

from collections.abc import Callable
from dataclasses import replace

from quorate.site.edits.fix import Edits
from quorate.site.read.drbd import Options
from quorate.site.rules.hit import Hit, Subject
from quorate.site.site import Site

ADD_COMMON = "unless the `common` section has it: add /etc/drbd.d/global_common.conf"


def option_hit(link: Options, option: str, edits: Callable[[], Edits] | None = None) -> Hit:
    """Return the hit that states `option` of `link`, at its line."""
    return Hit(
        link[option].place,
        link.stated(option),
        Subject(link.name, part=option),
        state=link.shown(option),
        edits=edits,
    )


def missing_option_hit(
    site: Site, link: Options, option: str, edits: Callable[[], Edits] | None = None
) -> Hit:
    """Return the hit of `option`, as a guess if a file that was not given may set it for `link`."""
    hit = option_hit(link, option, edits)
    if doubt := doubt_about(site, link, option):
        return replace(hit, text=f"{link.name}: no {option}", unless=doubt)
    return hit


def doubt_about(site: Site, link: Options, option: str) -> str:
    """Return why `link` may have `option` although the files lack it, or ""."""
    if link[option] or link.common or any(site.files.on_node(node) for node in site.nodes):
        return ""
    for file in site.read.drbd_files:
        is_main = file["global"] or file.place.file.endswith("drbd.conf")
        if is_main and not file["include"]:
            return ""
    return ADD_COMMON
