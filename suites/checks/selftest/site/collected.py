"""What `quorate collect` fetched from the lab's healthy cluster, with edits: see decays.txt."""

import re
import tarfile
from fnmatch import fnmatch
from functools import cache
from pathlib import Path

from quorate.site.collect.collect import Visit

CAPTURED = Path(__file__).with_name("captured")
TABLE = re.compile(r"^(\w.*)\n((?: .*\n)+)", re.MULTILINE)
ENTRIES = TABLE.findall(Path(__file__).with_name("decays.txt").read_text())
BASES = {title: lines for title, lines in ENTRIES if title.isupper() and " " not in title}
DECAYS = [(title, lines) for title, lines in ENTRIES if title not in BASES]


@cache
def _captured(name):
    """The copies of the CIB are equal, and would take a third of the time."""
    with tarfile.open(CAPTURED / name) as archive:
        files = (member for member in archive if member.isfile())
        texts = {member.name: archive.extractfile(member).read().decode() for member in files}
    copies = "bravo/cib.xml", "arbiter/cib.xml", "pcmk-2/cib.xml"
    return {n: text for n, text in texts.items() if n not in copies}


def visits(*edits):
    """Return the three nodes after each `FILES | OLD | NEW`, as if they had just been read."""
    texts = dict(_captured("lab.tar.xz"))
    for edit in edits:
        _apply(texts, edit.strip())
    found = {}
    for name, text in texts.items():
        node, _, path = name.partition("/")
        found.setdefault(node, Visit(node, node, status=0)).files[path] = text
    return [*found.values()]


def _apply(texts, edit):
    if edit == "TESTBED":
        texts.clear()
        texts.update(_captured("testbed.tar.xz"))
        return
    if edit in BASES:
        for line in BASES[edit].splitlines():
            _apply(texts, line.strip())
        return
    parts = (part.strip().replace("\\n", "\n").replace("\\t", "\t") for part in edit.split("|"))
    pattern, old, new = parts
    if new.startswith("@"):
        new = texts.get(new[1:]) or (CAPTURED / new[1:]).read_text()
    names = [name for name in texts if fnmatch(name, pattern)]
    if not names and pattern.startswith("*/"):
        names = [pattern.replace("*", node) for node in ("alpha", "arbiter", "bravo")]
    for name in names or [pattern]:
        if old == "GONE":
            del texts[name]
        elif old == "ALL":
            texts[name] = f"{new}\n"
        else:
            assert old in texts.get(name, ""), f"{name}: {edit}"
            texts[name] = texts[name].replace(old, new) if old else f"{texts.get(name, '')}{new}\n"
