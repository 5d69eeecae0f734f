"""The cluster of examples/cluster, with edits."""

import shutil

from quorate.paths import CHECKOUT
from quorate.site.check import check, clusters

EXAMPLE = CHECKOUT / "examples" / "cluster"
THIRD = (
    "crm.txt | | node 3: third\\nlocation no-disk disks -inf: third",
    "corosync.conf | two_node: 1 |",
    "corosync.conf | nodelist { | nodelist { node {\\nname: third\\n}",
)


def edited(folder, *edits):
    """Copy it, and apply each `FILE | OLD | NEW`. No OLD appends; `@FILE` as NEW is that file."""
    shutil.copytree(EXAMPLE, folder, dirs_exist_ok=True)
    for edit in edits:
        name, old, new = (part.strip().replace("\\n", "\n") for part in edit.split("|"))
        file = folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        text = file.read_text() if file.exists() else ""
        new = (folder / new[1:]).read_text() if new.startswith("@") else new
        assert old in text
        file.write_text(text.replace(old, new) if old else f"{text}{new}\n")
    return folder


def checked(path, *, forecast=True):
    [files] = clusters([path])
    return check(files, forecast=forecast)


def found(path):
    """Return each finding's rule and line, but for those of the next release."""
    findings = checked(path, forecast=False).of("error", "warning", "note")
    return {(one.rule.name, remark.place.line) for one in findings for remark in one.remarks}
