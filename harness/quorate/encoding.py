"""Files as text: UTF-8, or UTF-16 with a byte-order mark, as PowerShell saves it."""

from collections.abc import Iterable, Iterator

import webencodings


def decode_chunks(chunks: Iterable[bytes]) -> tuple[Iterator[str], str]:
    """Return the text of `chunks` and the name of its encoding. Any other byte becomes U+FFFD."""
    texts, encoding = webencodings.iter_decode(chunks, "utf-8")
    return texts, encoding.name


def text_of(data: bytes) -> str:
    """Return the text of a whole file."""
    return "".join(decode_chunks([data])[0])
