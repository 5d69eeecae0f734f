"""Lines that a mail program or a terminal has wrapped, joined again. No statement moves."""

import re
from collections.abc import Iterator

from quorate.site.read import prose
from quorate.site.read.kinds import BEGIN, DRBD_OPTION, OMISSION, PROMPT

NARROWEST = 64
"""No mail program wraps a line that would have been shorter."""
CRM = re.compile(
    r"(?:crm +(?:-\w+ +)*conf\w* +)?(?:(?:primitive|group|clone|ms|master|location|coll?ocation"
    r"|order|rsc_template|rsc_ticket|node) +[\w$\"]|property|rsc_defaults|op_defaults"
    r"|fencing_topology)"
)
PCS = re.compile(r"(?:# )?pcs .*\b(?:create|update|set|add|meta|setup|order|location|master) ")
CERTAIN = re.compile(r"(?:params|meta|op|utilization|attributes|rule)\s|[\w-]+=")
"""The readers join such lines themselves: no statement begins so."""
UNFINISHED = re.compile(
    r"(?:\s(?:params|meta|op|op \w+|rule|\$?role=\S+|eq|ne|lte?|gte?|and|or|(?:not_)?defined|with"
    r"|#uname|then|(?:then|order) (?:start|stop|promote|demote)|constraint \w+( add)?"
    r"|prefers|avoids|--group|create(?: \S+)?|[+-]?(?i:inf\w*|\d+):"
    r"|Mandatory:|Optional:)|^(?:primitive|ms|clone|group|order|coll?ocation) \S+"
    r"|^location \S+(?: \S+)?|^property|_defaults)$"
)
GOES_ON = re.compile(
    r"#(?:uname|kind|id)\b|[+-]?(?:inf|INFINITY|\d+)(?::|$)|\$[\w-]+=|[()\[\]]( |$)"
    r"|(?:ocf|lsb|systemd|stonith):\S|[\w.-]+:(?:start|promote|Master|Promoted|Started)\b"
    r"|(?:params|meta|op|rule)$|(?:with|then|eq|ne) \S+( \S+){0,3}$|(?:[a-z_-]+ ){1,2}[\w-]+=\S"
)
CUT = re.compile(r"\w-$|\w=$")
COMMENT = re.compile(r"#(?!(?:uname|kind|id)(?: eq| ne|$))")
OPEN_TAG = re.compile(r"^\s*<[a-z][\w-]*(?: [^<>]*)?$")
LONGEST = 4000
BRACES = re.compile(r"[ \t]*(?:[\w-]+(?: +\S+)? *\{|\})")
IN_BRACES = re.compile(rf"{BRACES.pattern}|\s|#|[a-z_\d]+: \S+$|{DRBD_OPTION}|[\w-]+( \S+)?;$")
ARROW = re.compile(r"(?<=\S)[ \t]++<++(?:-{2,}+(?:[ \t].*)?$|(?:-|=++) +\S.*)", re.MULTILINE)
"""A remark with which the writer points at a line."""


def join_wrapped_lines(text: str) -> tuple[str, list[int]]:
    """Return `text` with its statements in one piece, and the numbers of the lines so joined."""
    lines = ARROW.sub("", text).split("\n")
    numbers = sorted({*_join_tags(lines), *_join_commands(lines), *_join_sections(lines)})
    return "\n".join(lines), numbers


def _join_commands(lines: list[str]) -> Iterator[int]:
    """End each wrapped line of crmsh or pcs with a backslash, and yield the next line's number."""
    names = {word for line in lines if CRM.match(line) for word in line.split()[1:3]}
    names.update(re.findall(r"\bcreate +(\S+)", "\n".join(lines)))
    statement = ""
    for index, line in enumerate(lines):
        prompt, before = PROMPT.match(line), lines[index - 1].rstrip()
        content = line[prompt.end() if prompt else 0 :].strip()
        is_open = statement.count('"') % 2 and '"' in "".join(lines[index : index + 3])
        is_broken = is_open or CUT.search(before)
        if PCS.match(content) or (CRM.match(content) and not prose.is_sentence(content)):
            statement = content
        elif prompt or not (statement and content) or _is_foreign(content):
            statement = ""
        elif before.endswith("\\") or (CERTAIN.match(content) and not is_broken):
            statement = f"{statement} {content}"[-LONGEST:]
        elif is_broken or _continues_statement(before, content, names):
            lines[index - 1], lines[index] = _with_backslash(
                before, content, "" if is_open else " "
            )
            statement = f"{statement} {content}"[-LONGEST:]
            yield index + 1
        else:
            statement = ""


def _is_foreign(line: str) -> bool:
    """Return whether `line` begins something else: a configuration, a log, a comment or a gap."""
    return any(
        pattern.match(line) for pattern in (BEGIN, OMISSION, prose.FENCE, prose.LOG, COMMENT)
    )


def _continues_statement(before: str, line: str, names: set[str]) -> bool:
    """Return whether `line` is the rest of the statement `before`. `names` are the cluster's ids.

    A bare word goes on only if it is a name of the cluster: it may be the writer's own.
    """
    if prose.is_sentence(line):
        return False
    words, is_prose = line.rstrip("\\").split(), re.search(r"[.?!,]$", line)
    if GOES_ON.match(line) or line.endswith("\\") or (UNFINISHED.search(before) and not is_prose):
        return True
    return len(f"{before} {words[0]}") > NARROWEST and {*words} <= names


def _with_backslash(before: str, line: str, space: str) -> tuple[str, str]:
    """Return the lines `before` and `line`, joined by `space` and a backslash.

    A word that was cut in two goes to the second line as a whole.
    """
    if CUT.search(before):
        start, _, piece = before.rpartition(" ")
        return f"{start} \\", f" {piece}{line}"
    return f"{before}{space}\\", f" {line}"


def _join_sections(lines: list[str]) -> Iterator[int]:
    """Rejoin wrapped comments and strings in braces; yield the numbers of the emptied `lines`."""
    depth, first, length = 0, 0, 0
    for index, line in enumerate(lines):
        code, comment = _split_code_and_comment(lines[first])
        first_word = line.split()[0] if line.strip() else ""
        is_long = length + 1 + len(first_word) > NARROWEST
        is_open = code.count('"') % 2 and '"' in "".join(lines[index : index + 6])
        is_rest = is_open or CUT.search(lines[first]) or (comment and not IN_BRACES.match(line))
        length = len(line)
        if depth and is_long and is_rest and line.strip() and not OMISSION.match(line):
            space = "" if CUT.search(lines[first]) else " "
            lines[first], lines[index] = lines[first].rstrip() + space + line.strip(), ""
            yield index + 1
        else:
            first, code = index, _split_code_and_comment(line)[0]
            if depth or BRACES.match(line):
                depth = max(0, depth + code.count("{") - code.count("}"))


def _join_tags(lines: list[str]) -> Iterator[int]:
    """Move the rest of each XML tag back to its line.

    Yield the numbers of breaks within a value.
    """
    first = 0
    for index, line in enumerate(lines):
        begun = lines[first].rstrip()
        is_open = index > first and len(begun) < LONGEST and OPEN_TAG.search(begun)
        if is_open and line.strip() and line.lstrip()[0] != "<" and not OMISSION.match(line):
            lines[first], lines[index] = (
                begun + ("" if CUT.search(begun) else " ") + line.strip(),
                "",
            )
            if begun.count('"') % 2 and CUT.search(begun):
                yield index + 1
        else:
            first = index


def _split_code_and_comment(line: str) -> tuple[str, str]:
    """Return the code of a line without its whole strings, and its comment."""
    code, mark, comment = re.sub(r'"[^"]*"', "", line).partition("#")
    return code, mark + comment
