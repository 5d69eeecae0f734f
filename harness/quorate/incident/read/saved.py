"""Undoes what an editor, a terminal, a mailer or a web page did to a log."""

import email
import html
import re
from collections.abc import Iterable, Iterator
from itertools import chain

from quorate.encoding import decode_chunks
from quorate.site.read.source import ESCAPE

ESCAPED = re.compile(
    rb"\\\[\d+\\\]|[a-z]\\_[a-z]|-&gt;|&#(?:39|x27|91);|&nbsp;|<br ?/?>|\]:.*&quot;"
)
"""The marks of Markdown and HTML."""
ENCODED_MAIL = re.compile(rb"(?im)^Content-Transfer-Encoding: *(?:base64|quoted-printable)")
RUN_TOGETHER = re.compile(
    rb"(?: |\\n)(?<=[^\n]{40})(?<![>|:] )"
    rb"(?=(?:[A-Z][a-z]{2} +\d\d? |[\d-]{10}T)\d\d:\S+ \S+ [^\s:]+: )"
)
"""Where a forum has dropped the end of a line, or JSON has escaped it."""
LONE_RETURN = re.compile(rb"\r(?![\r\n])")


def decode_log(data: bytes) -> str:
    """Return a log's text without colours, and without the zeros that a crash leaves."""
    text = data.replace(b"\0", b"").replace(b"\r", b"").decode(errors="replace")
    if not text.isascii():
        text = re.sub("[\xa0\u2002\u2003\u202f]", " ", text).replace("\ufeff", "")
        text = re.sub("[\u2018\u2019]", "'", text).replace("\u2192", "->")
    return ESCAPE.sub("", text) if "\x1b" in text else text


def restore_saved_log(head: bytes, rest: Iterable[bytes]) -> Iterator[bytes] | None:
    """Return the log in `head` and `rest` as plain UTF-8 lines; None if it is that already.

    Its lines keep their numbers, unless they were run together.
    """
    chunks = chain([head], rest)
    if decode_chunks([head])[1] != "utf-8":
        texts = map(str.encode, decode_chunks(chunks)[0])
        first = next(texts, b"")
        return restore_saved_log(first, texts) or chain([first], texts)
    if len(LONE_RETURN.findall(head)) > head.count(b"\n"):
        return (chunk.replace(b"\r\n", b"\n").replace(b"\r", b"\n") for chunk in chunks)
    if 2 * len(RUN_TOGETHER.findall(head)) > head.count(b"\n") + 2:
        return (RUN_TOGETHER.sub(b"\n", chunk) for chunk in chunks)
    return map(_unescape, chunks) if ESCAPED.search(head) else None


def parts_of_mail(data: bytes) -> list[tuple[str, bytes]]:
    """Return the texts and attachments of a mail that has encoded them, with names."""
    if not (re.match(rb"From |[\w-]+: ", data) and ENCODED_MAIL.search(data)):
        return []
    parts = (part for part in email.message_from_bytes(data).walk() if not part.is_multipart())
    return [
        (part.get_filename(f"part-{number}"), content)
        for number, part in enumerate(parts, 1)
        if isinstance(content := part.get_payload(decode=True), bytes) and content != data
    ]


def _unescape(chunk: bytes) -> bytes:
    """Return `chunk` without the escapes of Markdown, and the tags and entities of HTML."""
    text = re.sub(r"\\([][_*()<>#|.-])", r"\1", chunk.decode(errors="surrogateescape"))
    text = re.sub(r"</?(?:br|p|pre|code|div|span|tt)\b[^<>\n]{0,200}>", "", text)
    text = re.sub(r"&#?\w{1,8};", lambda entity: html.unescape(entity[0]).replace("\n", " "), text)
    return text.encode(errors="surrogateescape")
