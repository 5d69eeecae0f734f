"""Carries an edit over from serialised XML to the text that a person or a tool has written.

A serialiser has its own quotes, spaces and escapes. A diff should have only the edited tags.
"""

import difflib
import re

from quorate.saved_text import common_length

QUOTED = r"""(?:"[^"]*"|'[^']*')"""
PIECE = re.compile(
    r"[^<]+|<!--.*?-->|<!\[CDATA\[.*?]]>|<\?.*?\?>|</[^>]*>"
    rf"""|<(?:[^>"']|{QUOTED})*+(?:(?<!/)></[^>]*)?>""",
    re.DOTALL,
)
"""A text, a comment or a tag. `<a></a>` is one piece, because it is serialised as `<a/>`."""
ATTRIBUTE = re.compile(rf"([^\s=<]+)(\s*=\s*)({QUOTED})")


def with_spelling_of(original: str, unedited: str, edited: str) -> str:
    """Return `edited`, with each tag that the edit has not changed as `original` spells it.

    `unedited` is `original` as the serialiser of `edited` writes it.
    """
    if original == unedited:
        return edited
    spelled, old, new = (PIECE.findall(text) for text in (original, unedited, edited))
    if len(spelled) != len(old):
        return edited
    head = common_length(old, new)
    tail = common_length(old[head:][::-1], new[head:][::-1])
    pieces = spelled[:head]
    ending = spelled[len(spelled) - tail :]
    spelled, old, new = (part[head : len(part) - tail] for part in (spelled, old, new))
    changes = difflib.SequenceMatcher(None, old, new).get_opcodes()
    for _, old_start, old_end, new_start, new_end in changes:
        before, after = slice(old_start, old_end), slice(new_start, new_end)
        if old_end - old_start == new_end - new_start:
            pieces += map(_respelled, spelled[before], old[before], new[after], strict=True)
        else:
            pieces += new[after]
    return "".join(pieces + ending)


def _respelled(spelled: str, old: str, new: str) -> str:
    """Return the XML piece `new` with the user's layout of `spelled`, if only values changed.

    `old` is the piece before the edit.
    """
    if ATTRIBUTE.sub(r"\1", old) != ATTRIBUTE.sub(r"\1", new):
        return new
    changed = {*ATTRIBUTE.findall(new)} - {*ATTRIBUTE.findall(old)}
    values: dict[str, str] = {name: value for name, _, value in changed}

    def with_new_value(attribute: re.Match[str]) -> str:
        """Return the matched XML `attribute` as it was spelled, but with its new value."""
        name, equals, value = attribute.groups("")
        return name + equals + values.get(name, value)

    return ATTRIBUTE.sub(with_new_value, spelled)
