"""The kinds of text in a file. A terminal's log or a mail may hold several, between sentences.

Each kind gets the whole file with the lines of the others left empty, so that no line moves.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby, pairwise
from typing import NamedTuple

from quorate.site.read import prose
from quorate.site.read.kinds import BEGIN, CHANGING_TOOL, PCS, PROMPT
from quorate.site.read.source import Source, is_run

ROOT_PROMPT = re.compile(
    rf"[ \t]*+[#%>] ?(?:sudo )?(?={PCS}|{CHANGING_TOOL}|crm conf|cat /|[A-Z_\d]+=)"
)
SHELL = re.compile(
    r"\A#!.*\b(?:ba|da|k|z)?sh\b|^(?:export +)?[A-Z_\d]+=|^for \w+ in |^set -", re.MULTILINE
)
CALL = re.compile(
    rf"^[^#\n]{{0,200}}?(?:\b{PCS}|\b{CHANGING_TOOL}|\bcrm +(?:-|<|conf|res|node)"
    r"|=\S{0,40}\b(?:pcs|crm_attribute|crm_resource|cibadmin)\b)",
    re.MULTILINE,
)
HANDLER = re.compile(r"(^|/)(handlers|resource\.d)/")
CALLED = re.compile(r"\$\{?(DRBD_PEERS?\b|OCF_RESKEY_|CRM_alert_)")
"""Shows a program that DRBD or Pacemaker calls. Its commands are no change by an administrator."""
PROSE = re.compile(r"[A-Z][^\s=:{};]*(?: [^\s=:{};]+)*:?|[A-Z][\w-]+: [^={};]*")
SENTENCE = re.compile(r"[A-Z][\w']*,? [a-z][^=:{};]*[:.?!] *")
RULER = re.compile(r"[-=*_]{2,}|(?:==>|[-=]{3}) .*[-=]")
SHOWN_BY = {
    "Resources Defaults:": r"resource defaults",
    "Operations Defaults:": r"resource op defaults",
    "Stonith Devices:": r"stonith(?= config| (show )?--full)",
    "Fencing Levels:": r"stonith level",
    "Tags:": r"tag",
}
"""Commands of pcs whose output does not say what it is."""
ONLY_GROUPS = re.compile(
    r"(?:\s|#.*)*+"
    r"(?:(?:(?:group|clone|ms)(?: +[\w.-]+){2,}+|node [\w.-]+|commit)(?:\s|#.*)*+)++"
)
"""Statements of crmsh of which one line, among others, could be anything."""
BRACES = ("corosync", "drbd", "loose")
NAMES = {"script": "pcs-script", "loose": "drbd"}


class Split(NamedTuple):
    """What a file holds."""

    sources: list[Source]
    others: list[int]
    """The numbers of the lines that belong to none of them."""
    has_status: bool = False
    is_framed: bool = False
    """Whether it has prompts or code fences."""


@dataclass
class _Line:
    number: int
    text: str
    typed: bool = False
    begins: str = ""
    kind: str = ""


def split(name: str, text: str) -> Split:
    """Return a source for each kind of text."""
    if xml := only_xml(text):
        return Split([], [], True) if xml == "status" else Split([Source(name, xml, text)], [])
    lines = _lines(name, text)
    kinds = {line.begins for line in lines} - {""}
    is_log = any(line.typed for line in lines) and not text.startswith("#!")
    has_fences = not is_run(name, text) and any(prose.FENCE.fullmatch(one.text) for one in lines)
    if is_run(name, text) and (HANDLER.search(name) or CALLED.search(text)):
        return Split([], [])
    writes_files = is_run(name, text) and "<<" in text and kinds - {"status"}
    if not is_log and not has_fences and (writes_files or _is_script(text, kinds)):
        return Split([Source(name, "pcs-script", text)], [])
    if not kinds and (name.endswith(".crm") or ONLY_GROUPS.fullmatch(text)) and text.strip():
        return Split([Source(name, "crm", text)], [])
    if kinds & {*BRACES} and not is_log and _is_installed(name, kinds):
        return Split([Source(name, "corosync" if "corosync" in kinds else "drbd", text)], [])
    _assign_all(name, lines)
    others = [one.number for one in lines if _is_other(one)]
    return Split(_sources(name, lines, kinds), others, "status" in kinds, is_log or has_fences)


def _is_other(line: _Line) -> bool:
    """A status has no end, so a statement after it may be taken for a part of it."""
    is_lost = line.kind == "status" and line.text.partition(" ")[0] in prose.CRM.split()
    return _has_content(line) and (is_lost or not line.kind)


def only_xml(text: str) -> str:
    """Return the kind of a file that is one XML document. A CIB is too long to go line by line."""
    found = BEGIN.match(text.lstrip())
    is_xml = found and text.lstrip().startswith("<") and text.rstrip().endswith(">")
    is_one = len(re.findall(r"<(?:cib|domain)[\s>]", text)) < 2
    return found.lastgroup or "" if found and is_xml and is_one else ""


def _is_script(text: str, kinds: set[str]) -> bool:
    if kinds & {*BRACES} and "<<" not in text and not text.startswith("#!"):
        return False
    remote = re.search(r"^(ssh|sudo|if|\w+=\S*pcs)\b", text, re.MULTILINE) and not kinds
    return bool((SHELL.search(text) or remote) and CALL.search(text)) and "pcs" not in kinds


def _is_installed(name: str, kinds: set[str]) -> bool:
    """Return whether it is a file as its program gets it, which takes no sentence around it."""
    return name.endswith((".res", ".conf")) and (kinds <= {"drbd", "loose"} or len(kinds) == 1)


def _lines(name: str, text: str) -> list[_Line]:
    """Return the lines without prompts. `# ` is a prompt only where no command is without one."""
    lines = [_Line(number, one) for number, one in enumerate(text.split("\n"), start=1)]
    _find_beginnings(lines)
    kinds = {line.begins for line in lines} - {""}
    has_comments = is_run(name, text) or _is_installed(name, kinds)
    is_root = not has_comments and not kinds & {"script", "crm"}
    before = _Line(0, "")
    for line in lines:
        if found := PROMPT.match(line.text):
            level = found["level"] if found["level"] in ("resource", "node") else "configure"
            line.text = (f"crm {level} " if found["crm"] else "") + line.text[found.end() :]
        elif found := ROOT_PROMPT.match(line.text) if is_root else None:
            line.text = line.text[found.end() :]
        elif before.typed and re.match(r" *>( |$)", line.text):
            line.text, line.typed = line.text.partition(">")[2], True
        line.typed |= bool(found) or (before.typed and _is_continued(before))
        before = line
    if any(line.typed for line in lines):
        _find_beginnings(lines)
    return lines


def _find_beginnings(lines: list[_Line]) -> None:
    text, at = "\n".join(line.text for line in lines), 0
    for line in lines:
        found = BEGIN.match(text, at) if line.text.strip() else None
        line.begins = found.lastgroup or "" if found else ""
        if line.typed and not found and re.search(rf"\b(?:{PCS}|{CHANGING_TOOL})", line.text):
            line.begins = "script"
        at += len(line.text) + 1


def _is_continued(line: _Line) -> bool:
    return line.text.rstrip().endswith("\\")


def _has_content(line: _Line) -> bool:
    return bool(line.text.strip()) and not line.text.lstrip().startswith("#")


def _assign_all(name: str, lines: list[_Line]) -> None:
    for block, is_between in _blocks(lines):
        _assign(block)
        for line in block:
            if is_between and line.kind == "script" and not prose.may_be_shell(line.text):
                line.kind = line.begins
            elif not (is_between or line.kind) and SHELL.match(line.text):
                line.kind = "script"  # variables for a later block
    for kind, run in groupby(lines, lambda line: "drbd" if line.kind == "loose" else line.kind):
        content = [*filter(_has_content, run)]
        _trim(kind, content)
        texts = {line.number: line.text for line in content if not name.endswith(".crm")}
        for number in prose.strays(kind, texts):
            lines[number - 1].kind = ""


def _blocks(lines: list[_Line]) -> Iterator[tuple[list[_Line], bool]]:
    """Yield the lines from one code fence to the next, and whether they are outside of code."""
    fences = [at for at, line in enumerate(lines) if prose.FENCE.fullmatch(line.text)]
    for at in fences:
        lines[at].text = ""
    for number, (start, end) in enumerate(pairwise([0, *fences, len(lines)])):
        yield lines[start:end], bool(fences) and number % 2 == 0


def _assign(lines: list[_Line]) -> None:
    """Give each line the kind that began last. A prompt ends a kind."""
    before, waiting = _Line(0, ""), list[_Line]()
    for line in lines:
        if RULER.fullmatch(line.text.strip()):
            line.text = ""
        line.kind = _kind_after(before, line)
        if line.typed:
            waiting = []
        elif line.begins:
            for one in waiting:
                one.kind = "" if line.kind == "pcs" and _has_content(one) else line.kind
            waiting = []
        elif not line.kind:
            waiting.append(line)
        before = line


def _kind_after(before: _Line, line: _Line) -> str:
    if _is_continued(before) and before.kind:
        return before.kind
    if heading := _heading(line):
        line.text = heading
        return "pcs"
    if line.typed and not line.begins:
        is_inner = line.text.startswith(" ") and before.kind in BRACES
        return before.kind if is_inner else "crm" if line.text.startswith("crm ") else "script"
    if (
        line.begins == "cib"
        and before.kind in ("crm", "guest")
        and not line.text.startswith("<cib")
    ):
        return before.kind  # the statement `xml`
    if before.typed and before.kind == "script" and before.begins != "script":
        return line.begins or ("script" if re.match(r"\s*(op |meta |\w+=)", line.text) else "")
    is_script = before.kind in BRACES and re.fullmatch(r"EO[FLT]|END", line.text.strip())
    return "script" if is_script else line.begins or before.kind


def _heading(line: _Line) -> str:
    for heading, command in SHOWN_BY.items() if line.typed else ():
        if re.fullmatch(rf"pcs {command}( config| show| list| --full)* *", line.text):
            return heading
    return ""


def _trim(kind: str, run: list[_Line]) -> None:
    """Take the sentences before and after a text, and between its parts, away from it."""
    for after, line in pairwise(run[::-1]) if kind in ("pcs", *BRACES) else ():
        if (after.begins or not after.kind) and not line.begins and SENTENCE.fullmatch(line.text):
            line.kind = ""
    for side in (run, run[::-1]) if kind != "script" else ():
        for line in side:
            text = line.text.rstrip()
            is_label = kind == "pcs" and re.match(r"[A-Z]\w+( [A-Z]\w+)?:|Level ", text)
            is_shell = kind in BRACES and "<<" in text
            if line.begins or is_label or not (PROSE.fullmatch(text) or is_shell):
                break
            line.kind = ""


def _sources(name: str, lines: list[_Line], kinds: set[str]) -> list[Source]:
    """A second XML document, or a second `totem`, begins a source of its own."""
    texts: dict[tuple[str, int], dict[int, str]] = {}
    copies: dict[str, int] = {}
    for line in lines:
        if line.kind in kinds - {"status"} or line.kind == "pcs":
            kind = NAMES.get(line.kind, line.kind)
            is_first = line.begins and re.match(r"\s*(totem|<cib|<domain)\b", line.text)
            copies[kind] = copies.get(kind, 0) + bool(is_first)
            texts.setdefault((kind, max(1, copies[kind])), {})[line.number] = line.text
    return [
        Source(name, kind, "\n".join(own.get(n, "") for n in range(1, max(own) + 1)))
        for (kind, _), own in texts.items()
    ]
