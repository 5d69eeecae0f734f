"""What the nodes of a failed test ran with, held against their files as `quorate monitor` does."""

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from io import BytesIO
from pathlib import Path

from quorate.errors import InputError
from quorate.site import tools
from quorate.site.check.check import check
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.site.rules.operations import node_in_standby
from quorate.site.rules.rule import Rule
from quorate.site.rules.running import corosync_not_reloaded, drbd_not_adjusted, votes_not_of_nodes
from quorate.site.site import Site

AS_COLLECTED = {
    "corosync-conf": "etc/corosync/corosync.conf",
    "drbd-conf": "etc/drbd.conf",
    "corosync-cmapctl": "running/corosync-cmapctl.out",
    "drbdsetup-show": "running/drbdsetup-show.out",
}
"""A node's files in the folder of a test, and their names after `quorate collect`."""
VOTES = re.compile(r"(?s)Quorum information.*?(?=Local node ID|Cluster Summary|\Z)")
"""The rest of a status shows what the test has done to the cluster."""
STATE = re.compile(
    r'<status>.*</status>|<rsc_location [^>]*id="(drbd-fence|cli)-[^>]*?(/>|>.*?</rsc_location>)',
    re.DOTALL,
)
DIFFERENCES = (votes_not_of_nodes, corosync_not_reloaded, drbd_not_adjusted)


def votes(test: Path) -> Iterator[Source]:
    """Yield each node's report of Corosync's votes, from the status files in the folder `test`."""
    for file in sorted(test.glob("*-status.txt")):
        if section := VOTES.search(file.read_text(errors="replace")):
            yield Source(
                f"{file.name.removesuffix('-status.txt')}/status.txt", "status", section[0]
            )


def running_site(test: Path, present: Site | None) -> Site:
    """Return the site that the nodes were running, from the files in the folder `test`.

    Each node has its own files, and what it had loaded.
    """
    files = Files(test.name, present.files.of("cib") if present else [], states=[*votes(test)])
    for kind, name in AS_COLLECTED.items():
        for file in sorted(test.glob(f"*-{kind}.txt")):
            node = file.name.removesuffix(f"-{kind}.txt")
            if content := file.read_bytes():
                files.read(f"{node}/{name}", BytesIO(content))
    return Site(files)


def differences(site: Site) -> Iterator[tuple[str, str]]:
    """Yield the name and the first hit of each rule of `DIFFERENCES` that `site` breaks."""
    for rule in DIFFERENCES:
        with suppress(tools.Failed):
            yield from ((rule.name, hit.text) for hit in rule.hits(site)[:1])


def broken_rules(present: Site | None) -> list[str]:
    """Return the names of the error and warning rules that the configuration `present` breaks.

    What a failure has left behind does not count.
    """
    files = present.files.sources if present else []
    sources = [replace(source, text=STATE.sub("", source.text)) for source in files]
    try:
        findings = check(Files("", sources), forecast=False).of("error", "warning")
    except InputError:  # a comment that switches a rule off is wrong; `check` says so
        return []
    return [
        finding.rule.name
        for finding in findings
        if not (finding.rule.is_unread or _is_effect(finding.rule))
    ]


def _is_effect(rule: Rule) -> bool:
    """Return whether a failed test itself can make `rule` broken."""
    return rule.about == "forecast" or rule.name == node_in_standby.name
