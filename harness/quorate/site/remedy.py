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


def filled(remedy: str, names: Names) -> str:
    """Return a remedy with the names that are known, and without sentences that do not apply."""
    return " ".join(text for text, _ in _sentences(remedy, names))


def particular(remedy: str, names: Names) -> str:
    """Return only the sentences that have one of the names."""
    return " ".join(text for text, has_names in _sentences(remedy, names) if has_names)


def without(remedy: str, said: str) -> str:
    """Return the sentences of `remedy` that are not in `said`."""
    return " ".join(text for text, _ in _sentences(remedy, {}) if text not in said)


def _sentences(remedy: str, names: Names) -> Iterator[tuple[str, bool]]:
    words = re.compile(rf"\b(?:{'|'.join(names) or '(?!)'})\b")
    for sentence in (found[0].strip() for found in SENTENCE.finditer(remedy)):
        if all(names[word] is not None for word in words.findall(sentence)):
            text = words.sub(lambda word: _written(word, names[word[0]] or ""), sentence)
            yield text, text != sentence


def _written(word: re.Match[str], name: str) -> str:
    """A name that cannot be written safely in its place stays a word in capitals."""
    if isinstance(name, Code) or HARMLESS.fullmatch(name):
        return name if "`" not in name else word[0]
    before = word.string[: word.start()]
    code = before.rpartition("`")[2] if before.count("`") % 2 else ""
    is_own_word = code.endswith(" ") and not re.search("['\"]", code)
    is_quotable = name.isprintable() and "`" not in name and not name.startswith("-")
    return shlex.quote(name) if name and is_own_word and is_quotable else word[0]
