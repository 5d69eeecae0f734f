"""A rule's remedy with the names of one cluster, so that its commands can be pasted."""

import re
import shlex
from collections.abc import Iterator, Mapping

Names = Mapping[str, str | None]
"""The value for each word in capitals. With None, the sentences that have the word do not apply."""
SENTENCE = re.compile(r"(?:`[^`]*`|[^`])+?(?:\.(?= [A-Z`]|$)|$)")
HARMLESS = re.compile(r"[\w@%+=:,./][\w@%+=:,./-]*", re.ASCII)
"""A shell, XML and the parsers of pcs and crmsh all take such a word as it is."""


class Code(str):
    """Several words of a command that are quoted already."""


def fill_in_names(remedy: str, names: Names) -> str:
    """Return `remedy` with `names` filled in, and without the sentences that do not apply.

    With `{"NODE": "east"}`, "Fence NODE." becomes "Fence east."
    """
    return " ".join(text for text, _ in _filled_sentences(remedy, names))


def sentences_with_names(remedy: str, names: Names) -> str:
    """Return only those sentences of `remedy` into which one of `names` is filled."""
    return " ".join(text for text, has_names in _filled_sentences(remedy, names) if has_names)


def for_tool(remedy: str, tool: str) -> str:
    """Return `remedy` without the sentences for another `tool`; whole if that is not pcs or crmsh.

    A sentence for one tool begins with "With pcs," or "With crmsh,".
    """
    other = {"pcs": "With crmsh,", "crmsh": "With pcs,"}.get(tool)
    sentences = (text for text, _ in _filled_sentences(remedy, {}))
    return " ".join(text for text in sentences if not (other and text.startswith(other)))


def drop_repeated_sentences(remedy: str, said: str) -> str:
    """Return the sentences of `remedy` that the text `said` does not have already."""
    return " ".join(text for text, _ in _filled_sentences(remedy, {}) if text not in said)


def _filled_sentences(remedy: str, names: Names) -> Iterator[tuple[str, bool]]:
    """Yield each sentence of `remedy` that applies, filled in, and whether it got a name."""
    words = re.compile(rf"\b(?:{'|'.join(names) or '(?!)'})\b")
    for match in SENTENCE.finditer(remedy):
        sentence = match[0].strip()
        if all(names[word] is not None for word in words.findall(sentence)):
            text = words.sub(lambda word: _safe_replacement(word, names[word[0]] or ""), sentence)
            yield text, text != sentence


def _safe_replacement(word: re.Match[str], name: str) -> str:
    """Return `name`, quoted if need be, to replace `word`; or `word` if `name` is unsafe there."""
    if isinstance(name, Code) or HARMLESS.fullmatch(name):
        return name if "`" not in name else word[0]
    before = word.string[: word.start()]
    code = before.rpartition("`")[2] if before.count("`") % 2 else ""
    is_own_word = code.endswith(" ") and not re.search("['\"]", code)
    is_quotable = name.isprintable() and "`" not in name and not name.startswith("-")
    return shlex.quote(name) if name and is_own_word and is_quotable else word[0]
