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
    """A line without its prompt. It is `typed` if it had one; it `begins` or has a `kind`."""

    number: int
    text: str
    typed: bool = False
    begins: str = ""
    kind: str = ""


def split(name: str, text: str) -> Split:
    """Split the `text` of the file `name` into a source for each kind of configuration."""
    if xml_kind := only_xml(text):
        return (
            Split([], [], True)
            if xml_kind == "status"
            else Split([Source(name, xml_kind, text)], [])
        )
    lines = _lines_without_prompts(name, text)
    kinds = {line.begins for line in lines} - {""}
    is_log = any(line.typed for line in lines) and not text.startswith("#!")
    has_fences = not is_run(name, text) and any(prose.FENCE.fullmatch(line.text) for line in lines)
    if is_run(name, text) and (HANDLER.search(name) or CALLED.search(text)):
        return Split([], [])
    writes_files = is_run(name, text) and "<<" in text and kinds - {"status"}
    if not is_log and not has_fences and (writes_files or _is_script(text, kinds)):
        return Split([Source(name, "pcs-script", text)], [])
    if not kinds and (name.endswith(".crm") or ONLY_GROUPS.fullmatch(text)) and text.strip():
        return Split([Source(name, "crm", text)], [])
    if kinds & {*BRACES} and not is_log and _is_installed(name, kinds):
        return Split([Source(name, "corosync" if "corosync" in kinds else "drbd", text)], [])
    _assign_kinds(name, lines)
    others = [line.number for line in lines if _belongs_to_no_source(line)]
    return Split(_make_sources(name, lines, kinds), others, "status" in kinds, is_log or has_fences)


def _belongs_to_no_source(line: _Line) -> bool:
    """Return whether `line` has content that no reader gets.

    A status has no end, so a statement after it may be taken for a part of it.
    """
    is_lost = line.kind == "status" and line.text.partition(" ")[0] in prose.CRM.split()
    return _has_content(line) and (is_lost or not line.kind)


def only_xml(text: str) -> str:
    """Return the kind of `text` if it is one XML document, or else "".

    A CIB is too long to go line by line.
    """
    beginning = BEGIN.match(text.lstrip())
    is_xml = beginning and text.lstrip().startswith("<") and text.rstrip().endswith(">")
    is_one_document = len(re.findall(r"<(?:cib|domain)[\s>]", text)) < 2
    if beginning and is_xml and is_one_document:
        return beginning.lastgroup or ""
    return ""


def _is_script(text: str, kinds: set[str]) -> bool:
    """Return whether `text`, in which `kinds` begin, is a shell script that calls pcs or crm."""
    if kinds & {*BRACES} and "<<" not in text and not text.startswith("#!"):
        return False
    remote = re.search(r"^(ssh|sudo|if|\w+=\S*pcs)\b", text, re.MULTILINE) and not kinds
    return bool((SHELL.search(text) or remote) and CALL.search(text)) and "pcs" not in kinds


def _is_installed(name: str, kinds: set[str]) -> bool:
    """Return whether the file `name` is a .res or .conf file as its program gets it."""
    return name.endswith((".res", ".conf")) and (kinds <= {"drbd", "loose"} or len(kinds) == 1)


def _lines_without_prompts(name: str, text: str) -> list[_Line]:
    """Return the lines of `text`. `# ` is a prompt only where no command is without one."""
    lines = [_Line(number, content) for number, content in enumerate(text.split("\n"), start=1)]
    _find_beginnings(lines)
    kinds = {line.begins for line in lines} - {""}
    has_comments = is_run(name, text) or _is_installed(name, kinds)
    hash_is_prompt = not has_comments and not kinds & {"script", "crm"}
    before = _Line(0, "")
    for line in lines:
        if prompt := PROMPT.match(line.text):
            level = prompt["level"] if prompt["level"] in ("resource", "node") else "configure"
            line.text = (f"crm {level} " if prompt["crm"] else "") + line.text[prompt.end() :]
        elif hash_is_prompt and (prompt := ROOT_PROMPT.match(line.text)):
            line.text = line.text[prompt.end() :]
        elif before.typed and re.match(r" *>( |$)", line.text):
            line.text, line.typed = line.text.partition(">")[2], True
        line.typed |= bool(prompt) or (before.typed and _is_continued(before))
        before = line
    if any(line.typed for line in lines):
        _find_beginnings(lines)
    return lines


def _find_beginnings(lines: list[_Line]) -> None:
    """Set `begins` on each of `lines` to the kind of text that starts there, or ""."""
    text, offset = "\n".join(line.text for line in lines), 0
    for line in lines:
        beginning = BEGIN.match(text, offset) if line.text.strip() else None
        line.begins = (beginning.lastgroup or "") if beginning else ""
        if line.typed and not beginning and re.search(rf"\b(?:{PCS}|{CHANGING_TOOL})", line.text):
            line.begins = "script"
        offset += len(line.text) + 1


def _is_continued(line: _Line) -> bool:
    """Return whether `line` ends with a backslash."""
    return line.text.rstrip().endswith("\\")


def _has_content(line: _Line) -> bool:
    """Return whether `line` is neither empty nor a comment."""
    return bool(line.text.strip()) and not line.text.lstrip().startswith("#")


def _assign_kinds(name: str, lines: list[_Line]) -> None:
    """Set `kind` on each of `lines`. Sentences around a configuration get none."""
    for block, is_outside_code in _fenced_blocks(lines):
        _assign_kinds_in_block(block)
        for line in block:
            if is_outside_code and line.kind == "script" and not prose.may_be_shell(line.text):
                line.kind = line.begins
            elif not (is_outside_code or line.kind) and SHELL.match(line.text):
                line.kind = "script"  # variables for a later block
    for kind, run in groupby(lines, lambda line: "drbd" if line.kind == "loose" else line.kind):
        content = [*filter(_has_content, run)]
        _trim_sentences(kind, content)
        texts = {line.number: line.text for line in content if not name.endswith(".crm")}
        for number in prose.lines_outside_syntax(kind, texts):
            lines[number - 1].kind = ""


def _fenced_blocks(lines: list[_Line]) -> Iterator[tuple[list[_Line], bool]]:
    """Yield the lines from one code fence to the next, and whether they are outside of code."""
    fences = [index for index, line in enumerate(lines) if prose.FENCE.fullmatch(line.text)]
    for index in fences:
        lines[index].text = ""
    for number, (start, end) in enumerate(pairwise([0, *fences, len(lines)])):
        yield lines[start:end], bool(fences) and number % 2 == 0


def _assign_kinds_in_block(lines: list[_Line]) -> None:
    """Give each of `lines` the kind that began last. A prompt ends a kind."""
    before, waiting = _Line(0, ""), list[_Line]()
    for line in lines:
        if RULER.fullmatch(line.text.strip()):
            line.text = ""
        line.kind = _kind_after(before, line)
        if line.typed:
            waiting = []
        elif line.begins:
            for earlier in waiting:
                earlier.kind = "" if line.kind == "pcs" and _has_content(earlier) else line.kind
            waiting = []
        elif not line.kind:
            waiting.append(line)
        before = line


def _kind_after(before: _Line, line: _Line) -> str:
    """Return the kind of `line`, given the line `before`. A pcs query becomes its heading."""
    if _is_continued(before) and before.kind:
        return before.kind
    if heading := _heading_for_command(line):
        line.text = heading
        return "pcs"
    if line.typed and not line.begins:
        is_inner = line.text.startswith(" ") and before.kind in BRACES
        if is_inner:
            return before.kind
        return "crm" if line.text.startswith("crm ") else "script"
    is_xml_piece = line.begins == "cib" and not line.text.startswith("<cib")
    if is_xml_piece and before.kind in ("crm", "guest"):
        return before.kind  # the statement `xml`
    if before.typed and before.kind == "script" and before.begins != "script":
        return line.begins or ("script" if re.match(r"\s*(op |meta |\w+=)", line.text) else "")
    is_script = before.kind in BRACES and re.fullmatch(r"EO[FLT]|END", line.text.strip())
    return "script" if is_script else line.begins or before.kind


def _heading_for_command(line: _Line) -> str:
    """Return the heading that the output of the pcs command in `line` lacks, or ""."""
    if not line.typed:
        return ""
    for heading, command in SHOWN_BY.items():
        if re.fullmatch(rf"pcs {command}( config| show| list| --full)* *", line.text):
            return heading
    return ""


def _trim_sentences(kind: str, run: list[_Line]) -> None:
    """Clear the kind of the sentences at both ends of `run`, and between its parts."""
    if kind == "script":
        return
    if kind in ("pcs", *BRACES):
        for after, line in pairwise(run[::-1]):
            is_before_boundary = after.begins or not after.kind
            if is_before_boundary and not line.begins and SENTENCE.fullmatch(line.text):
                line.kind = ""
    for side in (run, run[::-1]):
        for line in side:
            text = line.text.rstrip()
            is_label = kind == "pcs" and re.match(r"[A-Z]\w+( [A-Z]\w+)?:|Level ", text)
            is_shell = kind in BRACES and "<<" in text
            if line.begins or is_label or not (PROSE.fullmatch(text) or is_shell):
                break
            line.kind = ""


def _make_sources(name: str, lines: list[_Line], kinds: set[str]) -> list[Source]:
    """Return a source for each kind in `lines`, with the lines of other kinds left empty.

    A second XML document, or a second `totem`, begins a source of its own.
    """
    texts: dict[tuple[str, int], dict[int, str]] = {}
    copies: dict[str, int] = {}
    for line in lines:
        if line.kind in kinds - {"status"} or line.kind == "pcs":
            kind = NAMES.get(line.kind, line.kind)
            is_first = line.begins and re.match(r"\s*(totem|<cib|<domain)\b", line.text)
            if is_first:
                copies[kind] = copies.get(kind, 0) + 1
            texts.setdefault((kind, copies.get(kind, 1)), {})[line.number] = line.text
    sources = []
    for (kind, _), by_number in texts.items():
        padded = [by_number.get(number, "") for number in range(1, max(by_number) + 1)]
        sources.append(Source(name, kind, "\n".join(padded)))
    return sources
