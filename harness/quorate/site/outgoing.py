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
    """Return a file with what Quorate reads, and masks for the rest. No line moves."""
    if text.lstrip("\ufeff \r\n").startswith("<") or "<nvpair" in text:
        text = METADATA.sub(lambda found: VALUES.sub(_blanked, found[0]), text)
        return masked(without_unknown(QEMU_SECRET.sub(_blanked, FREE_TEXT.sub(_blanked, text))))
    text = COMMENT.sub(lambda found: found[1] or f"# {MASK}", text)
    return masked(HANDLER.sub(_without_arguments, text))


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


def _blanked(found: re.Match[str]) -> str:
    """Mask the one group that has matched, and keep its line ends."""
    begin, end = found.span(found.lastgroup or 0)
    if not (own := found.string[begin:end]).strip():
        return found[0]
    lines = "\n" * own.count("\n")
    return f"{found.string[found.start() : begin]}{MASK}{lines}{found.string[end : found.end()]}"


def _without_arguments(found: re.Match[str]) -> str:
    def mask_unread(word: re.Match[str]) -> str:
        is_read = harmless.OF_HANDLERS.fullmatch(word[0]) or harmless.SHAPES.fullmatch(word[0])
        return word[0] if is_read else MASK

    if re.search(r"/crm-(un)?fence-peer[.\d]*\.sh$", found["program"]):
        return found[0]
    words = re.sub(r"(?<=\s)--[a-z-]+=|[;&|<>]+|[^\s;&|<>]+", mask_unread, found["words"])
    return f'{found["hook"]}{found["program"]}{words}"'


def secrets_in(files: Iterable[str]) -> Secrets:
    """Return the secrets of a node's files, as they are there. A log may quote each of them."""
    texts = [*files]
    names = (name for text in texts for name in re.findall(r' (?:id|uname|type)="([^"]*)', text))
    return Secrets(texts, " ".join((JOURNAL, *names)))


def log(text: str, *known: Secrets) -> str:
    """Return the lines of a log without the `known` secrets, and without what looks like one."""
    for secrets in known:
        text = secrets.hide_known(text)
    return masked_log(text)


def output(text: str, *known: Secrets) -> str:
    """Return what any command has printed on a node. A journal in JSON stays JSON."""

    def in_json(found: re.Match[str]) -> str:
        with suppress(ValueError):
            return json.dumps(log(json.loads(found[0]), *known))
        return log(found[0], *known)

    if '"__CURSOR"' in text:
        return JSON_TEXT.sub(in_json, text)
    is_file = re.match(r"\s*<(\?xml|cib|domain)", text) or SECTION.search(text)
    return configuration(text) if is_file else log(text, *known)
