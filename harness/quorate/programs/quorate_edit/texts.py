"""The options in a node's files: their values, and the text with a new one.

An option is found by its meaning, not by its line. So an edit fits each node's own files, whose
passwords nobody has seen.
"""

from __future__ import annotations

import re

from . import braces
from .braces import Change, Entry
from .edit import Edit, Stop

Texts = dict[str, str]
"""The files of one node that may have the option, by their names."""


def values(texts: Texts, edit: Edit) -> set[str]:
    """Return the values that the option of `edit` has; for DRBD, those of all its resources."""
    if edit.kind == "drbd":
        return _DrbdSections(texts, edit).values()
    if edit.kind == "corosync":
        _, entries = _corosync_entries(texts, edit)
        return {entry.value for entry in entries} or {""}
    if edit.kind == "vm":
        return {tag["value"] or "" for _, tag in _tags(texts, edit)}
    lines = [line for text in texts.values() for line in _assignments(text, edit)]
    return {lines[-1]["value"].strip("\"'") if lines else ""}


def written(texts: Texts, edit: Edit) -> Texts:
    """Return the files that `edit` changes, with their new text.

    Raises:
        Stop: the files have no place for it.
    """
    by_kind = {
        "drbd": _drbd_changes,
        "corosync": _corosync_changes,
        "variable": _variable_changes,
        "vm": _vm_changes,
    }
    return braces.changed(texts, by_kind[edit.kind](texts, edit))


class _DrbdSections:
    """The sections of DRBD's files that an edit concerns."""

    def __init__(self, texts: Texts, edit: Edit) -> None:
        files = [braces.parse(name, text, braces.DRBD) for name, text in texts.items()]
        resources = [resource for file in files for resource in file.sections("resource")]
        if missing := {*edit.resources} - {resource.value for resource in resources}:
            raise Stop(f"DRBD's files have no resource {min(missing)}")
        if not resources:
            raise Stop("DRBD's files have no resource")
        names = edit.resources or [resource.value for resource in resources]
        self.option = edit.name
        self.edited = [resource for resource in resources if resource.value in names]
        self.others = [resource for resource in resources if resource.value not in names]
        self.commons = [common for file in files for common in file.sections("common")]
        self.in_common = [entry for common in self.commons for entry in self.stated_in(common)]

    def stated_in(self, section: Entry) -> list[Entry]:
        """Return where `section` states the option itself."""
        return [*section.options(self.option)]

    def values(self) -> set[str]:
        """Return the option's value for each edited resource, also from `common`; "" if unset."""
        values = set()
        for resource in self.edited:
            entries = self.stated_in(resource) or self.in_common
            values |= {entry.value for entry in entries} or {""}
        return values


def _drbd_changes(texts: Texts, edit: Edit) -> list[Change]:
    """Return the changes for `edit`: in `common` only if no other resource inherits from there."""
    drbd = _DrbdSections(texts, edit)
    entries = [entry for resource in drbd.edited for entry in drbd.stated_in(resource)]
    lacking = [resource for resource in drbd.edited if not drbd.stated_in(resource)]
    if lacking and all(map(drbd.stated_in, drbd.others)):
        entries += drbd.in_common
        lacking = [] if drbd.in_common else drbd.commons or lacking
    if not edit.new:
        if lacking and drbd.in_common:
            raise Stop(f"other resources have {edit.name} from `common` too")
        return [braces.removed(texts[entry.file], entry) for entry in entries]
    is_word = re.fullmatch(r"[\w.-]+", edit.new)
    line = f"{edit.name} {edit.new};" if is_word else f'{edit.name} "{edit.new}";'
    changes = [braces.replaced(entry, line) for entry in entries if entry.value != edit.new]
    return changes + [_added_to(texts, outer, edit.owner, line) for outer in lacking]


def _added_to(texts: Texts, outer: Entry, section: str, line: str) -> Change:
    """Return the change that adds `line` to the `section` in `outer`, which may be new."""
    if present := outer.sections(section):
        return braces.added(texts[outer.file], present[0], line)
    return braces.added(texts[outer.file], outer, f"{section} {{ {line} }}")


def _corosync_entries(texts: Texts, edit: Edit) -> tuple[Entry, list[Entry]]:
    """Return the section of corosync.conf that `edit` is for, and its entries of that name."""
    sections = [braces.parse(name, text, braces.COROSYNC) for name, text in texts.items()]
    for name in edit.owner.split():
        sections = [inner for outer in sections for inner in outer.sections(name)]
    if not sections:
        raise Stop(f"corosync.conf has no section {edit.owner}")
    section = sections[0]
    return section, [entry for entry in section.entries if entry.words[0] == f"{edit.name}:"]


def _corosync_changes(texts: Texts, edit: Edit) -> list[Change]:
    """Return the text changes that add, replace or remove the corosync.conf option of `edit`."""
    section, entries = _corosync_entries(texts, edit)
    text, line = texts[section.file], f"{edit.name}: {edit.new}"
    if not edit.new:
        return [braces.removed(text, entry) for entry in entries]
    if not entries:
        return [braces.added(text, section, line)]
    return [braces.replaced(entry, line) for entry in entries]


def _assignments(text: str, edit: Edit) -> list[re.Match[str]]:
    """Return the lines of `text` that set the variable of `edit`, with the group `value`."""
    value = r"""(?P<value>"[^"\n]*"|'[^'\n]*'|[^\s#}]*)"""
    pattern = rf"^[^#\n]*?\b{re.escape(edit.name)}[ \t]*=[ \t]*{value}.*\n?"
    return [*re.finditer(pattern, text, re.MULTILINE)]


def _variable_changes(texts: Texts, edit: Edit) -> list[Change]:
    """Return the text changes that add, replace or remove the shell variable of `edit`."""
    if not texts:
        raise Stop(f"there is no {edit.owner}")
    [(file, text)] = texts.items()
    lines = _assignments(text, edit)
    if not edit.new:
        return [(file, line.start(), line.end(), "") for line in lines]
    value = f'"{edit.new}"' if " " in edit.new else edit.new
    if lines:
        return [(file, *lines[-1].span("value"), value)]
    newline = "" if text.endswith("\n") else "\n"
    return [(file, len(text), len(text), f"{newline}{edit.name}={value}\n")]


def _tags(texts: Texts, edit: Edit) -> list[tuple[str, re.Match[str]]]:
    """Return each tag that `edit` is for, with the groups `pair` and `value` if it has them."""
    element, word, attribute = map(re.escape, re.split(r"\[|\]/", edit.name))
    pair = rf"""(?P<pair>\s+{attribute}=(?P<quote>['"])(?P<value>.*?)(?P=quote))"""
    comment_or_tag = rf"(?s)<!--.*?-->|<{element}(?=\s)(?=[^<>]*\b{word}\b)(?:[^<>]*?{pair}|)"
    tags = []
    for file, text in texts.items():
        matches = re.finditer(comment_or_tag, text)
        tags += [(file, match) for match in matches if not match[0].startswith("<!--")]
    if not tags:
        raise Stop(f"{edit.owner} has no such tag")
    return tags


def _vm_changes(texts: Texts, edit: Edit) -> list[Change]:
    """Return the text changes that set or remove the attribute of `edit` in a VM's XML."""
    attribute = edit.name.rpartition("/")[2]
    changes = []
    for file, tag in _tags(texts, edit):
        if tag["pair"]:
            changes.append((file, *tag.span("value" if edit.new else "pair"), edit.new))
        elif edit.new:
            changes.append((file, tag.end(), tag.end(), f" {attribute}='{edit.new}'"))
    return changes
