"""Files as text: UTF-8, or UTF-16 with a byte-order mark, as PowerShell saves it."""

import re
from collections.abc import Iterable, Iterator

import webencodings

ZEROS_BETWEEN = re.compile(r"(?:[\t\n\r -~]\0{1,3}){16}")
"""What is left of a text of which `UNMARKED` is true. Such a file is named, and not read."""
UNMARKED = "it is in UTF-32, or in UTF-16 without a byte-order mark; save it as UTF-8"


def decode_chunks(chunks: Iterable[bytes]) -> tuple[Iterator[str], str]:
    """Return the text of `chunks` and the name of its encoding. Any other byte becomes U+FFFD."""
    texts, encoding = webencodings.iter_decode(chunks, "utf-8")
    return texts, encoding.name


def text_of(data: bytes) -> str:
    """Return the text of a whole file."""
    return "".join(decode_chunks([data])[0])
