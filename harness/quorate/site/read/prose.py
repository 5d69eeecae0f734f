"""What people write around a configuration: sentences, log lines and Markdown. No line moves."""

import re
from collections.abc import Iterator
from difflib import get_close_matches
from itertools import groupby

from quorate.site.read.kinds import BEGIN, FAILURE, PCS

FENCE = re.compile(r"[ \t]*+(?:(?:```+|~~~+) ?[\w+-]*|\[/?code\]|(?:</?(?:pre|code)>)+)[ \t]*")
LOG = re.compile(
    r"\s*+(?:[A-Z][a-z]{2} +\d\d? \d\d:\d\d:|\[?\d{4}[-/]\d\d[-/]\d\d[T _]\d\d:\d\d|\[ *\d+\.\d+\] "
    r"|(?:\S{1,80} )?(?:\S{1,80}\[\d+\]|kernel): |(?:crit|error|warning|notice|info): )"
)
QUOTED_COMMAND = re.compile(
    rf"(?:[^`=]{{0,200}}:[* ]*|[ \t]*+(?:[-*] +|\d+[.)] +)?)"
    rf"`+(?:[$#] )?((?:sudo )?(?:{PCS}|crm )[^`<]*)`+[. ]*"
)
HEADERS = re.compile(r"^(?:[A-Z][\w-]*:.*\n(?:[ \t]+\S.*\n)*+)++(?=[ \t]*$)", re.MULTILINE)
MAIL_HEADER = re.compile(r"^(?:From|Subject|Content-[Tt]ype): ", re.MULTILINE)
WORDS = re.compile(
    r"(?i)(?<!\S)(?:the|is|are|was|were|i|we|you|our|my|your|it|this|that|has|have|does|but|when"
    r"|why|how|should|would|will|can|please|thanks|here|\w+n't)(?![^\s,.?!:])"
)
CODE = re.compile(r"[{};$|<>#\\]|^\s*+(?:Error:|Description:|echo |printf )|^[^\"]*\"[^\"]*$")
REMARK = re.compile(r"[^=\\]*[^\W\d][.?!,:)] *|[A-Z][a-z]+(?: [^\W\d]+)* *")
CRM = """node primitive group clone ms master location colocation collocation order property tag xml
    rsc_defaults op_defaults rsc_template rsc_ticket fencing_topology role acl_target user alert
    bundle monitor params meta op operations utilization attributes rule commit verify delete
    modgroup rename set crm configure resource cib sudo edit load erase up end cd exit quit"""
"""The words with which a line for crmsh may begin."""


def unwrap_commands(text: str) -> str:
    """Return `text` without the backticks around commands, and with YAML's `>` blocks joined."""
    lines, margin = text.split("\n"), 0
    for number, line in enumerate(lines):
        indent, before = len(line) - len(line.lstrip()), lines[number - 1].rstrip()
        if command := QUOTED_COMMAND.fullmatch(line):
            lines[number] = command[1]
        elif before.endswith((": >", ": >-", ": >+")):
            margin = indent
        elif indent >= margin > 0 and line.strip():
            lines[number - 1] = before if before.endswith(("\\", ";")) else f"{before} \\"
        else:
            margin = 0
    return "\n".join(lines)


def blank_prose(text: str) -> tuple[str, list[int]]:
    """Return `text` with its sentences, log lines and mail headers emptied, and their numbers."""
    lines, numbers = text.split("\n"), list[int]()
    header_blocks = HEADERS.finditer(text) if MAIL_HEADER.search(text) else ()
    for block in header_blocks:
        first, count = text.count("\n", 0, block.start()), block[0].count("\n")
        if MAIL_HEADER.search(block[0]):
            lines[first : first + count] = [""] * count
            numbers += range(first + 1, first + count + 1)
    for number, line in enumerate(lines):
        is_continued = number and lines[number - 1].rstrip().endswith("\\")
        if not is_continued and (LOG.match(line) or is_sentence(line)) and not FAILURE.match(line):
            lines[number] = ""
            numbers.append(number + 1)
    return "\n".join(lines), numbers


def is_sentence(line: str) -> bool:
    """Return whether `line` is an English sentence, and no configuration."""
    if not WORDS.search(line):
        return False
    plain = re.sub(r"\"[^\"]*\"|`[^`]*`|(?<!\w)'[^']*'", " ", line)
    words = len(WORDS.findall(plain))
    looks_like_code = BEGIN.match(line) or "=" in plain or line.split()[0] in CRM.split()
    if looks_like_code and not plain.rstrip().endswith((".", "?", ":", ",")):
        words -= 1  # one such word may be the name of a resource
    return words > 0 and not CODE.search(plain)


def may_be_shell(line: str) -> bool:
    """Return whether a line outside of code fences may belong to a command there."""
    return bool(re.match(r"\s|op |meta |[\w-]+=", line)) and "`" not in line


def lines_outside_syntax(kind: str, lines: dict[int, str]) -> Iterator[int]:
    """Yield the numbers of the `lines` that are outside the syntax of `kind`, in any language."""
    if kind in ("corosync", "drbd"):
        yield from _outside_braces(lines)
    elif kind == "crm":
        for numbers in _paragraphs(lines):
            yield from _remarks_beside_crm({number: lines[number] for number in numbers})
    elif kind == "pcs":
        yield from _after_pcs(lines)
    elif kind in ("cib", "guest"):
        tags = [
            number
            for number, line in lines.items()
            if line.lstrip().startswith("<") or '="' in line
        ]
        yield from (number for number in lines if tags and not tags[0] <= number <= tags[-1])


def _remarks_beside_crm(paragraph: dict[int, str]) -> Iterator[int]:
    """Yield the numbers of the lines in `paragraph` that are not meant for crmsh.

    A strange line beside a statement is a mistake, unless it is plainly a remark.
    """
    has_statement = any(map(_may_be_crm, paragraph.values()))
    for number, line in paragraph.items():
        is_continued = paragraph.get(number - 1, "").rstrip().endswith("\\")
        is_remark = REMARK.fullmatch(line) and not (is_continued or _may_be_crm(line))
        if is_remark or not has_statement:
            yield number


def _outside_braces(lines: dict[int, str]) -> Iterator[int]:
    """Yield the numbers of the `lines` that are outside of all sections with braces.

    A loose option counts, and so does all after a brace too many.
    """
    depth = 0
    for number, line in lines.items():
        code = re.sub(r'"[^"]*"|#.*', "", line).strip()
        opens = lines.get(number + 1, "").lstrip().startswith("{")
        is_syntax = re.search(r"[{}]|;$|^[a-z_\d]+: \S+$", code) or BEGIN.match(line)
        if not (depth or opens or is_syntax):
            yield number
        depth += code.count("{") - code.count("}")


def _after_pcs(lines: dict[int, str]) -> Iterator[int]:
    """Yield the numbers of the `lines` that follow the end of the output of pcs.

    Its output ends at a paragraph that is neither indented nor begins with a label.
    """
    has_ended = False
    for numbers in _paragraphs(lines):
        has_ended |= not re.match(r"\s|No |[\w.-]+(?:=|: \S)", lines[numbers[0]])
        for number in numbers:
            if BEGIN.match(lines[number]) or re.match(r"[A-Z]\w+( [A-Z]\w+)*:", lines[number]):
                has_ended = False
            elif has_ended:
                yield number


def _paragraphs(lines: dict[int, str]) -> Iterator[list[int]]:
    """Yield each run of consecutive line numbers in `lines`."""
    for _, pairs in groupby(enumerate(lines), lambda pair: pair[1] - pair[0]):
        yield [number for _, number in pairs]


def _may_be_crm(line: str) -> bool:
    """Return whether a line may be meant for crmsh, also with a typing error."""
    first, *rest = line.split()
    if re.search(r"(?<!\S)[\w$-]+=|\\$|^\s*+<\S+\s|^\s*+</", line):
        return True
    is_word = first.lower() in CRM.split() or (
        rest and get_close_matches(first, CRM.split(), 1, 0.8)
    )
    return bool(is_word) and not line.rstrip().endswith((".", "?", "!", ","))
