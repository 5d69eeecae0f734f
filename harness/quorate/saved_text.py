"""A text as a person's editor has saved it: its encoding, its byte-order mark and its line ends."""

import codecs
import difflib
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Self

_ENCODING_BY_MARK = frozendict(
    {
        codecs.BOM_UTF8: "utf-8",
        codecs.BOM_UTF16_LE: "utf-16-le",
        codecs.BOM_UTF16_BE: "utf-16-be",
    }
)


@dataclass(frozen=True)
class SavedText:
    """The content of a text file, from which its bytes can be made again exactly."""

    mark: bytes
    encoding: str
    text: str
    """With the line ends of the file."""

    @classmethod
    def of(cls, content: bytes) -> Self:
        """Decode `content`. Without a byte-order mark, it is in UTF-8, or else in Windows-1252.

        Raises:
            UnicodeDecodeError: it is damaged UTF-16.
        """
        for mark, encoding in _ENCODING_BY_MARK.items():
            if content.startswith(mark):
                text = content.removeprefix(mark).decode(encoding, "surrogateescape")
                return cls(mark, encoding, text)
        try:
            return cls(b"", "utf-8", content.decode())
        except UnicodeDecodeError:
            return cls(b"", "windows-1252", content.decode("windows-1252", "surrogateescape"))

    def encode(self, edited: str) -> bytes:
        """Return the bytes of the `edited` text, with this file's encoding and line ends.

        Raises:
            UnicodeEncodeError: the encoding lacks one of its characters.
        """
        text = with_line_ends_of(self.text, edited)
        return self.mark + text.encode(self.encoding, "surrogateescape")


def split_lines(text: str) -> list[str]:
    """Return the lines of `text` with their ends. As for `patch`, only a line feed ends one."""
    return re.findall(r"[^\n]*\n|[^\n]+", text)


def with_line_feeds(text: str) -> str:
    """Return `text` with the line ends of Unix in place of those of Windows."""
    return text.replace("\r\n", "\n")


def with_line_ends_of(original: str, edited: str) -> str:
    """Return `edited` with the line ends that its lines have in `original`.

    A new line ends as most lines of `original` do.
    """
    windows_ends = original.count("\r\n")
    if not windows_ends:
        return edited
    usual_end = "\r\n" if 2 * windows_ends >= original.count("\n") else "\n"
    old_lines = split_lines(original)
    new_lines = split_lines(with_line_feeds(edited))
    result = [line.replace("\n", usual_end) for line in new_lines]
    matcher = difflib.SequenceMatcher(None, [*map(with_line_feeds, old_lines)], new_lines)
    for old_start, new_start, count in matcher.get_matching_blocks():
        result[new_start : new_start + count] = old_lines[old_start : old_start + count]
    return "".join(result)


def common_length(first: Sequence[str], second: Sequence[str]) -> int:
    """Return how many characters or items `first` and `second` share at their beginning."""
    for position, (left, right) in enumerate(zip(first, second, strict=False)):
        if left != right:
            return position
    return min(len(first), len(second))
