"""Makes an edit in the text of `crm configure show`. All other lines stay as they are."""

import re
from typing import NamedTuple

from lxml import etree

from quorate.programs.quorate_edit import cib
from quorate.programs.quorate_edit.edit import Stop
from quorate.site.edits.fix import Edit
from quorate.site.fixes.commands import statement
from quorate.site.read.crm_text import Statement, statements

WORD = re.compile(r"""(?:"[^"]*"|'[^']*'|[^\s"'\\])+""")
KEYWORDS = {"param": "params", "attribute": "attributes", "meta": "meta", "op": "op"}
KEYWORDS |= {"utilization": "utilization"}
NODE_KINDS = ("attribute", "utilization")


class _Part(NamedTuple):
    """A keyword of a statement, such as `meta` or `op`, with the words up to the next one."""

    keyword: str
    words: list[re.Match[str]]


def in_crmsh(text: str, edit: Edit) -> str:
    """Return the text of crmsh with `edit`.

    Raises:
        Stop: it has no place for the edit.
    """
    if edit.kind == "constraint" and edit.new:
        return _appended(text, statement(etree.fromstring(edit.new), "crmsh") or f"xml {edit.new}")
    section = {"property": "property", "default": "rsc_defaults"}.get(edit.kind, "")
    owner = re.escape(edit.owner or edit.name)
    head = section or rf"(node (\S+:|\$id=\S+) +|(?!delete|set|resource|modgroup)\w+ +){owner}:?"
    own = [one for one in statements(text) if re.match(rf"{head}(\s|$)", one.text)]
    own = [one for one in own if one.text.startswith("node") == (edit.kind in NODE_KINDS)]
    own = [one for one in own if re.search(rf"\s{re.escape(edit.name)}=", one.text)] or own
    if not own and section and edit.new:
        return _appended(text, f"{section} {_pair(edit.name, edit.new)}")
    if not own:
        raise Stop(f"it has no {edit.owner or edit.name}")
    start, end = _span(text, own[-1 if section else 0])
    return text[:start] + _changed(text[start:end], edit) + text[end:]


def _appended(text: str, line: str) -> str:
    """A script keeps its `commit` last, and a script for a shell its prefix."""
    last = statements(text)[-1]
    at = _span(text, last)[0] if last.text.startswith("commit") else len(text)
    prefix = "".join(re.findall(r"^crm configure ", text, re.MULTILINE)[:1])
    return f"{text[:at].rstrip()}\n{prefix}{line}\n{text[at:]}"


def _span(text: str, own: Statement) -> tuple[int, int]:
    lines = text.split("\n")
    start, end = (
        sum(len(one) + 1 for one in lines[:n]) for n in (min(own.lines) - 1, max(own.lines))
    )
    return start, min(end, len(text))


def _pair(name: str, value: str) -> str:
    return f"{name}={value}" if re.fullmatch(r"[\w.:/+-]+", value) else f'{name}="{value}"'


def _changed(text: str, edit: Edit) -> str:
    """Return one statement with `edit`."""
    if edit.kind == "constraint":
        return ""
    if edit.kind != "op":
        return _with(text, edit, edit.name, edit.new)
    if not edit.old:
        return f"{text.rstrip()} \\\n    op {edit.name.partition('/')[0]} {edit.new}\n"
    for pair in sorted({*edit.new.split()} - {*edit.old.split()}):
        text = _with(text, edit, *pair.split("="))
    return text


def _parts(text: str, edit: Edit) -> list[_Part]:
    """Return the parts of a statement that may have the setting of `edit`."""
    parts = [_Part("params" if edit.kind == "param" else "", [])]
    for word in WORD.finditer(re.sub(r"(?m)(^|\s)#.*", lambda one: " " * len(one[0]), text)):
        if word[0] in KEYWORDS.values():
            parts.append(_Part(word[0], []))
        parts[-1].words.append(word)
    own = [one for one in parts if one.keyword == KEYWORDS.get(edit.kind, "")]
    return [one for one in own if edit.kind != "op" or _name_of(one) == edit.name]


def _name_of(op: _Part) -> str:
    pairs = dict(word[0].replace('"', "").partition("=")[::2] for word in op.words)
    return cib.name_of(pairs | {"name": op.words[1][0]})


def _with(text: str, edit: Edit, name: str, value: str) -> str:
    parts, pair = _parts(text, edit), _pair(name, value) if value else ""
    for part in parts:
        for word in (one for one in part.words if one[0].startswith(f"{name}=")):
            if value:
                return text[: word.start()] + pair + text[word.end() :]
            is_last = sum("=" in one[0] for one in part.words) == 1
            if is_last and not part.keyword:
                return ""
            first = part.words[0] if is_last and part.words[0][0] == part.keyword else word
            return text[: first.start()].rstrip(" \t\r\n\\") + text[word.end() :]
    if parts:
        at = parts[-1].words[-1].end()
        is_in_lines = not parts[-1].keyword and "\\\n" in text
        indent = "".join(re.findall(r"\n([ \t]+)", text)[-1:]) or "    "
        return text[:at] + (f" \\\n{indent}" if is_in_lines else " ") + pair + text[at:]
    first_op = re.search(r"[\s\\]+op\s", text)
    at = first_op.start() if first_op else len(text.rstrip())
    return f"{text[:at]} \\\n    {KEYWORDS[edit.kind]} {pair}{text[at:]}"
