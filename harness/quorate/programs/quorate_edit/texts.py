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
        drbd = _Drbd(texts, edit)
        each = (drbd.own(one) or drbd.shared for one in drbd.meant)
        return {value for found in each for value in [one.value for one in found] or [""]}
    if edit.kind == "corosync":
        return {one.value for one in _keys(texts, edit)[1]} or {""}
    if edit.kind == "vm":
        return {found["value"] or "" for _, found in _attributes(texts, edit)}
    lines = [found for text in texts.values() for found in _variables(text, edit)]
    return {lines[-1]["value"].strip("\"'") if lines else ""}


def written(texts: Texts, edit: Edit) -> Texts:
    """Return the files that `edit` changes, with their new text.

    Raises:
        Stop: the files have no place for it.
    """
    kinds = {"drbd": _of_drbd, "corosync": _of_corosync, "variable": _of_variable, "vm": _of_vm}
    return braces.changed(texts, kinds[edit.kind](texts, edit))


class _Drbd:
    """The sections of DRBD's files that an edit concerns."""

    def __init__(self, texts: Texts, edit: Edit) -> None:
        files = [braces.parse(name, text, braces.DRBD) for name, text in texts.items()]
        self.name = edit.name
        self.commons = [one for file in files for one in file.sections("common")]
        self.shared = [one for common in self.commons for one in common.options(edit.name)]
        self.all = [one for file in files for one in file.sections("resource")]
        self.meant = [one for one in self.all if one.value in (edit.resources or [one.value])]
        if missing := {*edit.resources} - {one.value for one in self.all}:
            raise Stop(f"DRBD's files have no resource {min(missing)}")
        if not self.meant:
            raise Stop("DRBD's files have no resource")

    def own(self, resource: Entry) -> list[Entry]:
        """Return where a resource states the option itself."""
        return [*resource.options(self.name)]


def _of_drbd(texts: Texts, edit: Edit) -> list[Change]:
    """An option goes into `common` only if no other resource would inherit it from there."""
    drbd = _Drbd(texts, edit)
    is_word = re.fullmatch(r"[\w.-]+", edit.new)
    line = f"{edit.name} {edit.new};" if is_word else f'{edit.name} "{edit.new}";'
    entries = [entry for one in drbd.meant for entry in drbd.own(one)]
    heirs = [one for one in drbd.meant if not drbd.own(one)]
    if heirs and all(drbd.own(one) for one in drbd.all if one not in drbd.meant):
        entries += drbd.shared
        heirs = [] if drbd.shared else drbd.commons or heirs
    if edit.new:
        changes = [braces.replaced(one, line) for one in entries if one.value != edit.new]
        return changes + [_into(texts, one, edit.owner, line) for one in heirs]
    if heirs and drbd.shared:
        raise Stop(f"other resources have {edit.name} from `common` too")
    return [braces.removed(texts[one.file], one) for one in entries]


def _into(texts: Texts, outer: Entry, section: str, line: str) -> Change:
    text = texts[outer.file]
    for inner in outer.sections(section):
        return braces.added(text, inner, line)
    return braces.added(text, outer, f"{section} {{ {line} }}")


def _keys(texts: Texts, edit: Edit) -> tuple[Entry, list[Entry]]:
    """Return a section of corosync.conf, and its entries with the name of `edit`."""
    found = [braces.parse(name, text, braces.COROSYNC) for name, text in texts.items()]
    for name in edit.owner.split():
        found = [inner for one in found for inner in one.sections(name)]
    if not found:
        raise Stop(f"corosync.conf has no section {edit.owner}")
    return found[0], [one for one in found[0].entries if one.words[0] == f"{edit.name}:"]


def _of_corosync(texts: Texts, edit: Edit) -> list[Change]:
    section, entries = _keys(texts, edit)
    text, line = texts[section.file], f"{edit.name}: {edit.new}"
    if not edit.new:
        return [braces.removed(text, one) for one in entries]
    return [braces.replaced(one, line) for one in entries] or [braces.added(text, section, line)]


def _variables(text: str, edit: Edit) -> list[re.Match[str]]:
    value = r"""(?P<value>"[^"\n]*"|'[^'\n]*'|[^\s#}]*)"""
    pattern = rf"^[^#\n]*?\b{re.escape(edit.name)}[ \t]*=[ \t]*{value}.*\n?"
    return [*re.finditer(pattern, text, re.MULTILINE)]


def _of_variable(texts: Texts, edit: Edit) -> list[Change]:
    if not texts:
        raise Stop(f"there is no {edit.owner}")
    [(file, text)] = texts.items()
    value, lines = f'"{edit.new}"' if " " in edit.new else edit.new, _variables(text, edit)
    if not edit.new:
        return [(file, line.start(), line.end(), "") for line in lines]
    if lines:
        return [(file, *lines[-1].span("value"), value)]
    newline = "" if text.endswith("\n") else "\n"
    return [(file, len(text), len(text), f"{newline}{edit.name}={value}\n")]


def _attributes(texts: Texts, edit: Edit) -> list[tuple[str, re.Match[str]]]:
    """Return each tag that `edit` is for, with the groups `pair` and `value` if it has them."""
    tag, word, name = map(re.escape, re.split(r"\[|\]/", edit.name))
    pair = rf"""(?P<pair>\s+{name}=(?P<quote>['"])(?P<value>.*?)(?P=quote))"""
    pattern = rf"(?s)<!--.*?-->|<{tag}(?=\s)(?=[^<>]*\b{word}\b)(?:[^<>]*?{pair}|)"
    tags = ((file, one) for file, text in texts.items() for one in re.finditer(pattern, text))
    found = [(file, one) for file, one in tags if not one[0].startswith("<!--")]
    if not found:
        raise Stop(f"{edit.owner} has no such tag")
    return found


def _of_vm(texts: Texts, edit: Edit) -> list[Change]:
    changes = []
    for file, tag in _attributes(texts, edit):
        if not tag["pair"]:
            new = f" {edit.name.rpartition('/')[2]}='{edit.new}'"
            changes += [(file, tag.end(), tag.end(), new)] if edit.new else []
        else:
            changes.append((file, *tag.span("value" if edit.new else "pair"), edit.new))
    return changes
