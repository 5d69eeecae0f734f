"""What the writer of a post has left out of a configuration, or has put in place of a value."""

import re
from collections.abc import Iterator

from quorate.site.read.kinds import DOTS
from quorate.site.read.source import FREE_TEXT, Gap
from quorate.site.secrets import SECRET

INLINE = re.compile(rf"(?<![^\s{{;>])(?:[\[(<]{DOTS}[\])>]|{DOTS}|[\[<]snip[\]>])(?![^\s}};<])")
MASKED_ADDRESS = r"(?=[\d.]{0,12}[x-z*#])(?:[\dx-z*#]{1,4}\.){3}[\dx-z*#]{1,4}|a\.b\.c\.[d-z\d]"
PLACEHOLDER = re.compile(
    rf"(?<![\w.])(?:(?P<address>{MASKED_ADDRESS})|x{{3,}}|your[_-][\w-]+|redacted)(?!\w)"
    rf"|<[a-z][\w .-]{{0,40}}>|\{{\{{[^{{}}]{{1,80}}\}}\}}|(?<=[=\"/]){DOTS}",
    re.IGNORECASE,
)
BEFORE_ADDRESS = re.compile(r"(?:\bip|addr|address(?: +ipv[46])?)(?:=|:? +|\" value=)[\"']?$")
BEFORE_UNUSED_VALUE = re.compile(
    rf"(?:{SECRET}|login|user(?:name|id)?)(?:=|:? +|\" value=)[\"']?$|(?i:description)[=:]",
    re.IGNORECASE,
)
"""What stands before a value that no rule reads."""
TAG = re.compile(r"""<(/?)([a-z][\w:-]*)(?:[^<>"']|"[^"]*"|'[^']*')*+(?<!/)>""")
MIDWAY = re.compile(r'\\\Z|=\S+ *\\\s+[a-z]+-[\w-]*(?:=|="[^"]*)?\Z')
HIDDEN = "hidden-value"
XML = ("cib", "guest")


def find_and_mend(kind: str, text: str) -> tuple[str, list[Gap]]:
    """Return `text` without dots and placeholders that its reader would refuse, and their gaps."""
    lines, gaps = text.split("\n"), []
    for index, line in enumerate(lines):
        is_other = kind == "pcs-script" and not re.search(r"\b(?:pcs|crm) |=|\\$", line)
        if is_other or "<lrm_rsc_op " in line:
            continue
        if INLINE.search(FREE_TEXT.sub('""', line)):
            lines[index] = INLINE.sub("", line)
            gaps.append(Gap(index + 1, "omission"))
        for gap, match in reversed([*_placeholders(index + 1, lines[index])]):
            start, end = match.span()
            if gap.kind == "address" or kind in XML:
                # Two hidden values are not equal, though they look so.
                lines[index] = (
                    f"{lines[index][:start]}{HIDDEN}-{index + 1}-{start}{lines[index][end:]}"
                )
            gaps.append(gap)
    return "\n".join(lines), gaps


def _placeholders(number: int, line: str) -> Iterator[tuple[Gap, re.Match[str]]]:
    """Yield the gap and the match of each placeholder in `line`, such as `x.x.x.x` or `<host>`."""
    code = re.sub(r"(?:^|\s)#(?!uname).*|\b(?:echo|printf) .*", "", line)
    is_xml = re.match(r"\s*(?:xml +)?<", code)
    for match in PLACEHOLDER.finditer(code):
        before = code[max(0, match.start() - 200) : match.start()]
        is_tag = is_xml and match[0][0] == "<" and not before.endswith(('="', "='"))
        if not (is_tag or BEFORE_UNUSED_VALUE.search(before)):
            is_address = match["address"] or BEFORE_ADDRESS.search(before)
            yield Gap(number, "address" if is_address else "placeholder"), match


def ends_midway(kind: str, text: str) -> bool:
    """Return whether the last statement stops after a backslash, or within a list of settings."""
    return kind in ("crm", "pcs-script") and bool(MIDWAY.search(text.rstrip()[-500:]))


def close_open_tags(text: str) -> str:
    """Return the XML `text` with the end tags that a cut has taken, and without stray ones."""
    opened: list[str] = []

    def mend(tag: re.Match[str]) -> str:
        """Return the text for one `tag`: an end tag also closes what is open inside of it."""
        if not tag[1]:
            opened.append(tag[2])
            return tag[0]
        ends = []
        while tag[2] in opened and f"</{tag[2]}>" not in ends:
            ends.append(f"</{opened.pop()}>")
        return "".join(ends) if ends[1:] or not ends else tag[0]

    mended = TAG.sub(mend, text)
    ends = "".join(f"</{name}>" for name in reversed(opened))
    return mended[: mended.rfind(">") + 1] + ends if ends else mended
