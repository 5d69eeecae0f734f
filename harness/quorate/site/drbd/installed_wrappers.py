"""The copies of `quorate fence-peer` among a site's files, and the connections that call one."""

import re
from pathlib import PurePosixPath

from quorate.site.read.drbd import Options
from quorate.site.read.source import Source
from quorate.site.site import Site

PATH, TIMEOUT_S = "/usr/local/sbin/fence-peer", 80
"""Where the manual installs it, and how long a promotion waits for it by default."""
FIRST_SOUND = 5
"""The first revision without a known fault."""


def copies(site: Site, link: Options, hook: str = "fence-peer") -> list[Source]:
    """Return the wrapper's copies in `site` that are named as the program for `hook` of `link`."""
    name = PurePosixPath(link.word(hook)).name
    return [copy for copy in site.files.of("wrapper") if PurePosixPath(copy.name).name == name]


def is_called(site: Site, link: Options, hook: str = "fence-peer") -> bool:
    """Return whether `hook` of `link` calls the wrapper. Without its file, the path decides."""
    return link.fences and (link.word(hook) == PATH or bool(copies(site, link, hook)))


def faulty_release(copy: Source) -> str:
    """Return the releases that a faulty `copy` of the wrapper can be from; "" if it is sound."""
    if revision := _revision(copy):
        return "" if revision >= FIRST_SOUND else "0.4.0 to 0.8.0"
    if "lift_stale_ban" in copy.text:
        return "0.3.0"
    return "0.2.0" if "exec timeout" in copy.text else "0.1.0"


def _revision(copy: Source) -> int:
    """Return the revision that `copy` states, or 0: up to 0.3.0, none stated one."""
    match = re.search(r"^# .*, revision (\d{1,9})\.$", copy.text, re.MULTILINE)
    return int(match[1]) if match else 0


def needs_quorum_on(site: Site, link: Options, host: str) -> bool:
    """Return whether `host` calls a copy that waits for quorum whatever no-quorum-policy says.

    A copy outside a node's folder counts for all hosts.
    """
    called = copies(site, link)
    on_host = [copy for copy in site.files.on_node(host) or () if copy in called]
    return not all(map(_revision, on_host or called))


def promotion_wait_s(site: Site, link: Options) -> float:
    """Return how long a promotion waits for the wrapper or for DRBD's script; 0 without them."""
    if not is_called(site, link):
        return link.handler_wait_s
    pattern = r"exec timeout (\d+(\.\d+)?) "
    calls_s = [float(line[1]) for copy in copies(site, link) for _, line in copy.matches(pattern)]
    return 4 * max(calls_s) if calls_s else TIMEOUT_S  # DRBD asks four times
