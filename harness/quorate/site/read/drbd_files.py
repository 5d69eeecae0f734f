"""DRBD's files as drbdadm sees them: whether it takes them, and lines outside any section."""

import re
from collections.abc import Iterator, Sequence
from operator import itemgetter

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
    """Return `files`, with the lines of files without sections put into `common` or a resource."""
    loose = [file for file in files if _has_only_loose_lines(file)]
    if not loose:
        return files
    entries = [entry for file in loose for entry in file.entries]
    files = [file for file in files if all(file is not loose_file for loose_file in loose)]
    place = entries[0].place
    if not any(file.all("resource") for file in files):
        resource = Directive("resource", place, LOOSE, entries, is_section=True)
        return [*files, Directive("drbd", place, entries=[resource])]
    if not any(file.all("common") for file in files):
        files[0].entries.append(Directive("common", place, is_section=True, written="common"))
    for file in files:
        for common in file.all("common"):
            common.entries.append(Directive(LOOSE, place, entries=entries, is_section=True))
    return files


def _has_only_loose_lines(file: Directive) -> bool:
    """Return whether `file` has options, but none of the sections at the top of DRBD's files."""
    has_misspelt_resource = any(entry.all(*HOSTS) for entry in file.entries)
    return bool(file.entries) and not file.all(*TOP) and not has_misspelt_resource


def invalid_entries(file: Directive) -> Iterator[Remark]:
    """Yield a remark on each entry of the DRBD `file` that every version of DRBD refuses.

    Only what is wrong whatever other files say is found here.
    """
    for entry in file.entries:
        if not (entry.name in TOP or entry.name.startswith(TOP[-1])):
            yield Remark(entry.place, "this is outside of any `resource` or `common` section")
    for section in file.all("global"):
        for entry in section.entries:
            if not entry.is_ended or " " in entry.value:
                yield Remark(entry.place, "a `;` is missing")
    for section in file.all("resource", "common"):
        for _, entry in section.walk():
            if not entry.is_section and (wanted := _required_form(entry)):
                yield Remark(entry.place, f"{entry.name} must be {wanted}")


def _required_form(entry: Directive) -> str:
    """Return what the value of `entry` must be, such as "A or B or C"; "" if it is valid."""
    word, choices = entry.value.partition(" ")[0], CHOICES.get(entry.name, "")
    if choices and not re.fullmatch(f"{choices}|discard-node-.+", word, re.IGNORECASE):
        return choices.replace("|", " or ")
    if NUMBERS.fullmatch(entry.name) and not re.fullmatch(r"-?(\d+|0x\w+)[kKmMgGs]?", word):
        return "a number, at most with K, M or G after it"
    is_address = entry.name == "address" and has_wrong_address(entry)
    return "an IP address and a port" if is_address else ""


def refusal(common: Directive, resources: Sequence[Directive], host: str) -> Remark | None:
    """Return why no version of drbdadm takes `common` and `resources` on `host`, or None.

    Of an excerpt, only the syntax is judged.
    """
    lines = [
        line for section in (common, *resources) if section for line in _lines_for_drbdadm(section)
    ]
    names = {resource.value for resource in resources}
    excerpts = [resource for resource in resources if not _is_complete(resource, names)]
    excused = {entry.place for excerpt in excerpts for entry, _ in _lines_for_drbdadm(excerpt)}
    refusals = []
    for complaints in tools.drbd_complaints("\n".join(text for _, text in lines), host):
        reasons = []
        for number, complaint in complaints:
            entry, _ = lines[min(number, len(lines)) - 1]
            has_good_syntax, remark = _translate_complaint(entry, complaint)
            if not (has_good_syntax and remark.place in excused):
                reasons.append((has_good_syntax, remark))
        if not reasons:
            return None
        has_good_syntax, remark = min(reasons, key=itemgetter(0))
        progress = (has_good_syntax, 0 if has_good_syntax else complaints[0][0])
        refusals.append((progress, remark))
    return max(refusals, key=itemgetter(0))[1]  # of the version that got furthest


def _translate_complaint(entry: Directive, complaint: str) -> tuple[bool, Remark]:
    """Return whether the syntax was accepted, and drbdadm's `complaint` on `entry` in our words."""
    matches = ((re.search(theirs, complaint), ours) for theirs, ours in (SYNTAX | MEANING).items())
    text = next(match.expand(ours) for match, ours in matches if match)
    has_good_syntax = not any(re.search(theirs, complaint) for theirs in SYNTAX)
    return has_good_syntax, Remark(entry.place, text)


def _is_complete(resource: Directive, names: set[str]) -> bool:
    """Return whether `resource` has hosts, and needs no file and no resource outside `names`."""
    entries = [entry for _, entry in resource.walk()]
    dependencies = (
        entry for entry in entries if entry.name in ("stacked-on-top-of", "resync-after", "after")
    )
    has_others = all(entry.value.partition("/")[0] in names for entry in dependencies)
    opens_file = any(OPENS_FILE.search(entry.written) for entry in entries)
    return bool(resource.all(*HOSTS)) and has_others and not opens_file


def _lines_for_drbdadm(entry: Directive) -> Iterator[tuple[Directive, str]]:
    """Yield the lines of `entry` for drbdadm, each with its entry; none that opens another file."""
    bare = re.sub(r'"[^"]*"', '""', entry.written)
    if not entry.written or OPENS_FILE.search(bare) or NEWER.fullmatch(entry.name):
        return
    if not entry.is_section:
        yield entry, entry.written + (";" if entry.is_ended else " }")
        return
    yield entry, f"{entry.written} {{"
    for inner in entry.entries:
        yield from _lines_for_drbdadm(inner)
    if all(inner.is_ended for inner in entry.entries):
        yield entry, "}"
