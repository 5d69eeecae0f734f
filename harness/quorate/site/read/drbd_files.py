"""DRBD's files as drbdadm sees them: whether it takes them, and lines outside any section."""

import re
from collections.abc import Iterator, Sequence

from quorate.site import tools
from quorate.site.read.sections import Directive, has_wrong_address
from quorate.site.read.source import Remark

LOOSE = "(loose lines)"
"""The name of a resource of which only some lines are known."""
TOP = ("resource", "common", "global", "include", "skip", "require-drbd-module-version")
HOSTS = ("on", "floating", "stacked-on-top-of")
OPENS_FILE = re.compile(r"(^|\s)(include|template-file)(\s|$)")
NEWER = re.compile(
    r"tls(-\w+)?|load-balance-paths|rdma-ctrl-\w+-size|on-suspended-primary-outdated|block-size"
    r"|resync-without-replication|drbd8-compat-mode|discard-granularity"
)
"""Options of DRBD 9.2 and later, which the installed drbdadm may not know."""
CHOICES = {
    "protocol": "A|B|C",
    "fencing": "dont-care|resource-only|resource-and-stonith",
    "on-io-error": "detach|pass_on|call-local-io-error",
    "on-no-data-accessible": "io-error|suspend-io",
    "on-congestion": "block|pull-ahead|disconnect",
    "after-sb-0pri": "disconnect|discard-zero-changes|discard-least-changes|discard-younger-primary"
    "|discard-older-primary|discard-local|discard-remote",
    "after-sb-1pri": "disconnect|consensus|discard-secondary|call-pri-lost-after-sb|violently-as0p",
    "after-sb-2pri": "disconnect|call-pri-lost-after-sb|violently-as0p",
    "rr-conflict": "disconnect|call-pri-lost|violently|retry-connect|auto-discard",
}
"""The drbdadm of DRBD 8.4 leaves most of these to drbdsetup, so its `dump` takes any word."""
NUMBERS = re.compile(
    r"(c-m\w\w-|resync-)?rate|([\w-]*wfc-|ping-)?timeout|(ping|connect)-int|ko-count"
)
"""drbdadm names no line if such a value is no number."""
SYNTAX = {
    r"out of range|Value is too": "the value is out of range",
    r"Missing \";\"|Parse error: ';' expected": "a `;` is missing here or in the line before",
    r"Parse error|>>>": "wrong syntax",
}
MEANING = {
    r"'(meta-disk|disk|device|address|node-id)' keyword missing": r"`\1` is missing",
    r"use of (device|disk|node-id|resource|host)": r"this \1 is used twice",
    r"use of IP|both endpoints|also used": "this address and port are used twice",
    r"conflicting use|multiple times": "this is used twice",
    r"node.id": "each host needs a `node-id` of its own",
    r"volume": "the hosts differ in their volumes",
    r"minor|device name": "the device has a wrong name or minor",
    r"resync.after": "`resync-after` names no resource",
    r"hostname|host section|endpoints": "the connections do not fit the `on` sections",
    r"": "drbdadm refuses this",
}
"""drbdadm's words and ours. Its own quote the file, and so may quote a secret."""


def with_loose_lines(files: list[Directive]) -> list[Directive]:
    """Put the lines of a file without sections into `common`, or else into a resource."""
    loose = [
        file for file in files if file.entries and not file.all(*TOP) and not _hosts_below(file)
    ]
    if not loose:
        return files
    entries = [entry for file in loose for entry in file.entries]
    files = [file for file in files if all(file is not one for one in loose)]
    place = entries[0].place
    if not any(file.all("resource") for file in files):
        own = Directive("resource", place, LOOSE, entries, is_section=True)
        return [*files, Directive("drbd", place, entries=[own])]
    if not any(file.all("common") for file in files):
        files[0].entries.append(Directive("common", place, is_section=True, written="common"))
    for common in (one for file in files for one in file.all("common")):
        common.entries.append(Directive(LOOSE, place, entries=entries, is_section=True))
    return files


def _hosts_below(file: Directive) -> bool:
    """Return whether it has a resource whose keyword is misspelt."""
    return any(entry.all(*HOSTS) for entry in file.entries)


def strays(file: Directive) -> Iterator[Remark]:
    """Yield what no version takes, whatever the other files say."""
    for entry in file.entries:
        if not (entry.name in TOP or entry.name.startswith(TOP[-1])):
            yield Remark(entry.place, "this is outside of any `resource` or `common` section")
    for entry in (one for section in file.all("global") for one in section.entries):
        if not entry.is_ended or " " in entry.value:
            yield Remark(entry.place, "a `;` is missing")
    sections = file.all("resource", "common")
    for _, entry in (one for section in sections for one in section.walk()):
        if not entry.is_section and (wanted := _wanted(entry)):
            yield Remark(entry.place, f"{entry.name} must be {wanted}")


def _wanted(entry: Directive) -> str:
    word, choices = entry.value.partition(" ")[0], CHOICES.get(entry.name, "")
    if choices and not re.fullmatch(f"{choices}|discard-node-.+", word, re.IGNORECASE):
        return choices.replace("|", " or ")
    if NUMBERS.fullmatch(entry.name) and not re.fullmatch(r"-?(\d+|0x\w+)[kKmMgGs]?", word):
        return "a number, at most with K, M or G after it"
    is_address = entry.name == "address" and has_wrong_address(entry)
    return "an IP address and a port" if is_address else ""


def refusal(common: Directive, resources: Sequence[Directive], host: str) -> Remark | None:
    """Return why no version of drbdadm takes the sections on a host.

    Of an excerpt, only the syntax is judged.
    """
    lines = [line for one in (common, *resources) if one for line in _lines(one)]
    names = {one.value for one in resources}
    excerpts = [one for one in resources if not _is_complete(one, names)]
    excused = {entry.place for one in excerpts for entry, _ in _lines(one)}
    reasons = []
    for said in tools.drbd_complaints("\n".join(text for _, text in lines), host):
        found = [_reason(lines[min(number, len(lines)) - 1][0], text) for number, text in said]
        found = [(rank, one) for rank, one in found if not (rank and one.place in excused)]
        if not found:
            return None
        rank, remark = min(found, key=lambda one: one[0])
        reasons.append((rank, 0 if rank else said[0][0], remark))
    return max(reasons, key=lambda one: one[:2])[2]  # of the version that got furthest


def _reason(entry: Directive, said: str) -> tuple[bool, Remark]:
    """Return whether the syntax was accepted, and the complaint."""
    matches = ((re.search(theirs, said), ours) for theirs, ours in (SYNTAX | MEANING).items())
    text = next(found.expand(ours) for found, ours in matches if found)
    return text not in SYNTAX.values(), Remark(entry.place, text)


def _is_complete(resource: Directive, names: set[str]) -> bool:
    entries = [entry for _, entry in resource.walk()]
    needs = (one for one in entries if one.name in ("stacked-on-top-of", "resync-after", "after"))
    has_others = all(one.value.partition("/")[0] in names for one in needs)
    opens_file = any(OPENS_FILE.search(one.written) for one in entries)
    return bool(resource.all(*HOSTS)) and has_others and not opens_file


def _lines(entry: Directive) -> Iterator[tuple[Directive, str]]:
    """Yield a section as drbdadm reads it, but nothing that makes it open another file."""
    bare = re.sub(r'"[^"]*"', '""', entry.written)
    if not entry.written or OPENS_FILE.search(bare) or NEWER.fullmatch(entry.name):
        return
    if not entry.is_section:
        yield entry, entry.written + (";" if entry.is_ended else " }")
        return
    yield entry, f"{entry.written} {{"
    for inner in entry.entries:
        yield from _lines(inner)
    if all(inner.is_ended for inner in entry.entries):
        yield entry, "}"
