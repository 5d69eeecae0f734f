"""The one way out for a node's text: to `collect`, a test's evidence, `explain` or a bug report."""

import json
import re
from collections.abc import Iterable
from contextlib import suppress

from quorate.site import harmless
from quorate.site.secrets import MASK, SHARED_SECRET, Secrets, masked, masked_log, without_unknown

SECTION = re.compile(r"^\W*(?:totem|resource \S+|common|global)\s*\{", re.MULTILINE)
ACCEPTS = r"(?!\s*(?i:quorate):)"
COMMENT = re.compile(
    rf"""("(?:[^"\\\n]|\\.)*")|#{ACCEPTS}(?![\w /,]*\bdefault$)[^\r\n]*\w[^\r\n]*""", re.MULTILINE
)
HANDLER = re.compile(
    r'(?P<hook>(?<![\w-])[a-z-]+\s+")(?P<program>[^"\s]+)(?P<words>\s(?:[^"\\\n]|\\.)*)"'
)
FREE_TEXT = re.compile(
    rf"<!--{ACCEPTS}(?P<a>.*?)-->|\sdescription=(?:\"(?P<b>[^\"]*)\"|'(?P<c>[^']*)')"
    r"|<(?:description|title|cmdline|entry|cookie|initarg|initenv)\b[^<>]*(?<!/)>(?P<d>[^<]*)"
    r"|<\w+:env\b[^<>]*\svalue=(?:\"(?P<e>[^\"]*)\"|'(?P<f>[^']*)')",
    re.DOTALL,
)
"""What people write into a CIB or a VM's definition, and Quorate does not read."""
METADATA = re.compile(r"<metadata>.*?</metadata>", re.DOTALL)
VALUES = re.compile(r""">(?P<a>[^<]+)|\s(?!xmlns|id=)[\w:-]+=(?:"(?P<b>[^"]*)"|'(?P<c>[^']*)')""")
QEMU_SECRET = re.compile(r"\b(?:data|string|value)=(?P<a>[^,'\"\s<>]+)")
JSON_TEXT = re.compile(r'"(?:[^"\\\n]|\\.)*"')
JOURNAL = "MESSAGE PRIORITY SYSLOG_IDENTIFIER _TRANSPORT pacemaker corosync"


def configuration(text: str) -> str:
    """Return the configuration `text` with a mask for all that Quorate does not read.

    No line moves.
    """
    if text.lstrip("\ufeff \r\n").startswith("<") or "<nvpair" in text:
        text = METADATA.sub(lambda match: VALUES.sub(_mask_group, match[0]), text)
        return masked(
            without_unknown(QEMU_SECRET.sub(_mask_group, FREE_TEXT.sub(_mask_group, text)))
        )
    text = COMMENT.sub(lambda match: match[1] or f"# {MASK}", text)
    return masked(HANDLER.sub(_mask_handler_arguments, text))


def with_numbered_secrets(text: str, masked_text: str, numbered: list[str]) -> str:
    """Return `masked_text` with a number after the mask of each shared secret of DRBD in `text`.

    So a check still sees whether two nodes have the same one. `numbered` has the secrets of the
    cluster's earlier files, and gets the new ones.
    """
    masks = []
    for match in SHARED_SECRET.finditer(COMMENT.sub(r"\1", text)):
        secret = match["secret"].strip('"')
        if not secret or re.fullmatch(rf"{re.escape(MASK)}\d*", secret):
            masks.append(secret)  # `drbdsetup show` has an empty one
            continue
        if secret not in numbered:
            numbered.append(secret)
        masks.append(f"{MASK}{numbered.index(secret) + 1}")
    remaining = iter(masks)
    return SHARED_SECRET.sub(lambda line: line[0].replace(MASK, next(remaining, MASK)), masked_text)


def _mask_group(match: re.Match[str]) -> str:
    """Return the text of `match` with a mask for its one matched group, whose line ends stay."""
    begin, end = match.span(match.lastgroup or 0)
    if not (content := match.string[begin:end]).strip():
        return match[0]
    lines = "\n" * content.count("\n")
    return f"{match.string[match.start() : begin]}{MASK}{lines}{match.string[end : match.end()]}"


def _mask_handler_arguments(handler: re.Match[str]) -> str:
    """Return the line of a DRBD `handler` with a mask for each argument that may be a secret."""

    def mask_unread(word: re.Match[str]) -> str:
        """Return `word` if Quorate reads it or it is harmless, or else a mask."""
        is_read = harmless.HANDLER_WORDS.fullmatch(word[0]) or harmless.SHAPES.fullmatch(word[0])
        return word[0] if is_read else MASK

    if re.search(r"/crm-(un)?fence-peer[.\d]*\.sh$", handler["program"]):
        return handler[0]
    words = re.sub(r"(?<=\s)--[a-z-]+=|[;&|<>]+|[^\s;&|<>]+", mask_unread, handler["words"])
    return f'{handler["hook"]}{handler["program"]}{words}"'


def secrets_in(files: Iterable[str]) -> Secrets:
    """Return the secrets in the unmasked texts `files`. A log may quote each of them."""
    texts = [*files]
    names = (name for text in texts for name in re.findall(r' (?:id|uname|type)="([^"]*)', text))
    return Secrets(texts, " ".join((JOURNAL, *names)))


def log(text: str, *known: Secrets) -> str:
    """Return the lines of a log without the `known` secrets, and without what looks like one."""
    for secrets in known:
        text = secrets.hide_known(text)
    return masked_log(text)


def output(text: str, *known: Secrets) -> str:
    """Return `text`, which a command has printed on a node, without secrets. JSON stays JSON."""

    def in_json(string: re.Match[str]) -> str:
        """Return a JSON `string` with its secrets masked."""
        with suppress(ValueError):
            return json.dumps(log(json.loads(string[0]), *known))
        return log(string[0], *known)

    if '"__CURSOR"' in text:
        return JSON_TEXT.sub(in_json, text)
    is_file = re.match(r"\s*<(\?xml|cib|domain)", text) or SECTION.search(text)
    return configuration(text) if is_file else log(text, *known)
