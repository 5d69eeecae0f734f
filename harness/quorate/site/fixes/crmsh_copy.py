"""Makes an edit in the text of `crm configure show`. All other lines stay as they are."""

import re
from typing import NamedTuple

from lxml import etree

from quorate.programs.quorate_edit import cib
from quorate.programs.quorate_edit.edit import Edit, Stop
from quorate.site.fixes.commands import statement
from quorate.site.read.crm_text import Statement, statements

WORD = re.compile(r"""(?:"[^"]*"|'[^']*'|[^\s"'\\])+""")
KEYWORDS = {
    "param": "params",
    "attribute": "attributes",
    "meta": "meta",
    "op": "op",
    "utilization": "utilization",
}
SECTIONS = {"property": "property", "default": "rsc_defaults"}
NODE_KINDS = ("attribute", "utilization")


class _Part(NamedTuple):
    """A keyword of a statement, such as `meta` or `op`, with the words up to the next one."""

    keyword: str
    words: list[re.Match[str]]


def in_crmsh(text: str, edit: Edit) -> str:
    """Return the crmsh configuration `text` with `edit` made.

    Raises:
        Stop: it has no place for the edit.
    """
    if edit.kind == "constraint" and edit.new:
        return _append_line(
            text, statement(etree.fromstring(edit.new), "crmsh") or f"xml {edit.new}"
        )
    candidates = _statements_for(text, edit)
    if not candidates and edit.kind in SECTIONS and edit.new:
        return _append_line(text, f"{SECTIONS[edit.kind]} {_pair(edit.name, edit.new)}")
    if not candidates:
        raise Stop(f"it has no {edit.owner or edit.name}")
    start, end = _span(text, candidates[-1] if edit.kind in SECTIONS else candidates[0])
    return text[:start] + _edited_statement(text[start:end], edit) + text[end:]


def _statements_for(text: str, edit: Edit) -> list[Statement]:
    """Return the statements about the owner of `edit`; only those with its setting, if any has."""
    owner = re.escape(edit.owner or edit.name)
    definition = rf"(node (\S+:|\$id=\S+) +|(?!delete|set|resource|modgroup)\w+ +){owner}:?"
    head = re.compile(rf"{SECTIONS.get(edit.kind, definition)}(\s|$)")
    is_for_node = edit.kind in NODE_KINDS
    of_owner = [
        stated
        for stated in statements(text)
        if head.match(stated.text) and stated.text.startswith("node") == is_for_node
    ]
    setting = re.compile(rf"\s{re.escape(edit.name)}=")
    return [stated for stated in of_owner if setting.search(stated.text)] or of_owner


def _append_line(text: str, line: str) -> str:
    """Return `text` with `line` before its `commit`, and with `crm configure` in a shell script."""
    last = statements(text)[-1]
    end = _span(text, last)[0] if last.text.startswith("commit") else len(text)
    prefix = "crm configure " if re.search(r"(?m)^crm configure ", text) else ""
    return f"{text[:end].rstrip()}\n{prefix}{line}\n{text[end:]}"


def _span(text: str, stated: Statement) -> tuple[int, int]:
    """Return where the lines of a statement begin and end in `text`."""
    lengths = [len(line) + 1 for line in text.split("\n")]
    start = sum(lengths[: min(stated.lines) - 1])
    end = sum(lengths[: max(stated.lines)])
    return start, min(end, len(text))


def _pair(name: str, value: str) -> str:
    """Return `name=value` for crmsh, with quotes around the value if it needs them."""
    return f"{name}={value}" if re.fullmatch(r"[\w.:/+-]+", value) else f'{name}="{value}"'


def _edited_statement(text: str, edit: Edit) -> str:
    """Return the crmsh statement `text` with `edit` made; "" if `edit` deletes the constraint."""
    if edit.kind == "constraint":
        return ""
    if edit.kind != "op":
        return _with_value(text, edit, edit.name, edit.new)
    if not edit.old:
        return f"{text.rstrip()} \\\n    op {edit.name.partition('/')[0]} {edit.new}\n"
    for pair in sorted({*edit.new.split()} - {*edit.old.split()}):
        text = _with_value(text, edit, *pair.split("="))
    return text


def _parts_for(text: str, edit: Edit) -> list[_Part]:
    """Return the parts of the statement `text` that may have the setting of `edit`."""
    without_comments = re.sub(r"(?m)(^|\s)#.*", lambda comment: " " * len(comment[0]), text)
    parts = [_Part("params" if edit.kind == "param" else "", [])]
    for word in WORD.finditer(without_comments):
        if word[0] in KEYWORDS.values():
            parts.append(_Part(word[0], []))
        parts[-1].words.append(word)
    parts = [part for part in parts if part.keyword == KEYWORDS.get(edit.kind, "")]
    return [part for part in parts if edit.kind != "op" or _operation_name(part) == edit.name]


def _operation_name(operation: _Part) -> str:
    """Return the name by which an `Edit` refers to the `op` part `operation` of a statement."""
    pairs = (word[0].replace('"', "").partition("=") for word in operation.words)
    values = {name: value for name, _, value in pairs}
    return cib.name_of(values | {"name": operation.words[1][0]})


def _with_value(text: str, edit: Edit, name: str, value: str) -> str:
    """Return the statement `text` with `name` set to `value`, in the part that `edit` is for."""
    parts = _parts_for(text, edit)
    for part in parts:
        for word in part.words:
            if not word[0].startswith(f"{name}="):
                continue
            if not value:
                return _without_word(text, part, word)
            return text[: word.start()] + _pair(name, value) + text[word.end() :]
    pair = _pair(name, value) if value else ""
    if parts:
        end = parts[-1].words[-1].end()
        return text[:end] + _separator(text, parts[-1]) + pair + text[end:]
    first_operation = re.search(r"[\s\\]+op\s", text)
    end = first_operation.start() if first_operation else len(text.rstrip())
    return f"{text[:end]} \\\n    {KEYWORDS[edit.kind]} {pair}{text[end:]}"


def _without_word(text: str, part: _Part, word: re.Match[str]) -> str:
    """Return the statement `text` without `word`. A part that would be empty goes too."""
    is_only_value = sum("=" in other[0] for other in part.words) == 1
    if is_only_value and not part.keyword:
        return ""
    first = part.words[0] if is_only_value and part.words[0][0] == part.keyword else word
    return text[: first.start()].rstrip(" \t\r\n\\") + text[word.end() :]


def _separator(text: str, part: _Part) -> str:
    """Return what stands before a new value of `part`. Properties may have a line each."""
    if part.keyword or "\\\n" not in text:
        return " "
    indents = re.findall(r"\n([ \t]+)", text)
    return " \\\n" + (indents[-1] if indents else "    ")
