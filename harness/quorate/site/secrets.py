"""Passwords and keys in the files of a cluster, and how they stay out of every output.

There are two guards. A message quotes an arbitrary setting only through `shown`. And `Secrets`
finds the secrets in the raw text of the files, and hides them wherever a damaged line puts them.
"""

import html
import re
from collections.abc import Collection, Iterable
from functools import lru_cache

from quorate.site import harmless

MASK = "****"
SECRET = (
    r"(?:pass(?!ive|through)|pwd|pw\b|secret|community|token|credential|psk|webhook|_kg\b"
    r"|(?<!transition-)(?<!operation_)key(?![_-]?(?:file|path|map)))[\w-]{0,40}"
)
"""The end of the name of a parameter whose value is a secret."""
QUOTED = r"""(?:"[^"]*"|'[^']*')"""
IN_LINE = r"""(?:"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|&quot;.*?&quot;|\\".*?\\")"""
VALUE = rf"""(?P<secret>{IN_LINE}|["']?(?:[^\s"'<\\]|\\[^"\n])+)"""
PAIR = re.compile(rf"<nvpair\b(?:[^<>\"']|{QUOTED})*+>")
SHARED_SECRET = re.compile(rf"shared[-_]secret\s+(?P<secret>{IN_LINE}|[^\s;]+)")
PATTERNS = [
    re.compile(pattern, re.IGNORECASE | re.MULTILINE)
    for pattern in (
        SHARED_SECRET.pattern,
        r"^[ \t#]*key *: *(?P<secret>.+)",  # Corosync's
        rf"(?!token\w*=\d{{1,6}}\b){SECRET}=(?![\"']\s*/?>){VALUE}",
        rf"(?:--[\w-]{{0,20}}{SECRET}|\s-p|\s-u|--user|\bbearer|authorization: basic) +{VALUE}",
        rf"{SECRET}[\"']? [^\n]{{0,200}}?(?<!\S)(?:-v|--parameter-value|--update)[ =]*{VALUE}",
        r"://[^\s/:@\"']*:(?P<secret>[^\s\"']{1,200})@",
        r"://(?P<secret>[^\s/:@\"']+)@",
        # The address of a webhook is its key.
        r"https://[^\s/\"']+/(?P<secret>[^\s\"'<;\\]+)",
        rf"<recipient\b[^<>]*\svalue=(?P<secret>{QUOTED})",
    )
]
"""Each has the secret as a group."""
DAMAGED = re.compile(
    rf"shared[-_ ]?secret\s*(\S[^\n}}]*?)(?:;\s|;?$|}})|\bkey *:(.+)|^[ \t]*key (.+)"
    rf"|(?:passw(?:or)?d|secret|community)(?: *: *| += *|= +| +){VALUE}"
    rf"|{SECRET}[\"']?\s*value=?[\"']?([^\n\"]+)",
    re.IGNORECASE | re.MULTILINE,
)
"""Secrets in lines that have lost a quote, a space or an equals sign."""
STATED = re.compile(
    r"""(?:(?:passw(?:or)?d|secret|community|api.?key)["']? *[:=] *| -p(?=\S)"""
    r"|(?:passw(?:or)?d|secret) +(?:is +)?(?!(?:for|is|was|of|or|and|not|in|to|has|file|script"
    rf"|check|authentication|failed|required|expired|changed|incorrect|wrong|mismatch)\b)){VALUE}",
    re.IGNORECASE,
)
"""How programs log a secret, beside the forms of `PATTERNS`."""
NAMES_PARAMETER = re.compile(r"(\bcrm_resource(?: [^\n]{0,300}?)?) -p ")
"""There, `-p` is no option for a password."""
ANYTHING = re.compile(
    r"(@value=|<nvpair .*?value=|<recipient |digest=|COMMAND=|\bCMD(?:END)? \((?:(?=\S+=)|\S+ )"
    r"|(?i:authorization)[\"']? *[:=] *).*|()(?<![\w+/])(?=[^ ]*[A-Z])[A-Za-z0-9+/]{60,}=*"
)
"""Pacemaker logs each change of the CIB, and sudo and cron each command. Any secret may follow."""
PRIVATE_KEY = re.compile(r"(-----BEGIN [A-Z ]*PRIVATE KEY-----)((?:\s+[A-Za-z0-9+/=]{4,}(?!\S))+)")
SUSPECT = re.compile(
    r"pass|pw|secret|commu|token|cred|psk|hook|key|_kg|://| -[pu-]|bearer|basic|<|@value=|digest="
    r"|command=|cmd|authoriz|(?<![\w+/])[a-z0-9+/]{60}"
)
HARMLESS = re.compile(
    r"[+-]?(\d{1,6}(\.\d+)?(m?s|min|[hkmg])?|inf(inity)?)|true|false|yes|no|on|off"
)
PIECE = re.compile(r"""[^\s"'\\;#{}:=,`<>]+""")
"""What no parser splits."""
KEY = re.compile(r".(?!/)[^\s:,=]{8,}.")
"""An unknown value, in its quotes, that is hidden in logs too. A shorter one may be any word."""
SHORTEST = 4
"""A shorter piece is hidden only after the name of its setting: alone, it is any word or number."""


def shown(name: str, value: str) -> str:
    """Return `value` of the setting `name` as far as it is harmless, and a mask for the rest."""
    if re.search(SECRET, name.removeprefix("token"), re.IGNORECASE):
        return MASK
    if not value or HARMLESS.fullmatch(value.lower()):
        return value
    program, _, arguments = value.partition(" ")
    if not re.fullmatch(r"(/[\w.+-]+)+", program):
        return MASK
    return f"{program} {MASK}" if arguments else program


def device(text: str) -> str:
    """Return the device `text` if it is a path, a label or a plain network share; else a mask."""
    plain = r"(-[UL] ?|[A-Z]*(UUID|LABEL)=)?[\w.-]*|/\w[\w/.:+-]*|([\w.-]+:/(?!/)|//)[\w/.$-]*"
    return text if re.fullmatch(plain, text) else MASK


def masked(text: str) -> str:
    """Return the file `text` with masks for its secrets. Its syntax and its line numbers stay."""
    text = PAIR.sub(lambda pair: _masked_pair(pair[0], _secret_of_pair(pair[0])), text)
    # A digest of the parameters can be cracked.
    text = re.sub(rf"(\sop-(?:restart-)?digest=){QUOTED}", rf'\1"{MASK}"', text)
    for pattern in PATTERNS:
        text = pattern.sub(_without_secret, text)
    return text


def without_unknown(cib: str) -> str:
    """Return `cib` with a mask for each value that is not known to be harmless."""
    compared = harmless.compared_names(cib)
    return PAIR.sub(lambda pair: _masked_pair(pair[0], _unknown_value(pair[0], compared)), cib)


def masked_log(text: str) -> str:
    """Return the lines of a log without what looks like a secret. Few lines can have one."""
    text = PRIVATE_KEY.sub(lambda key: key[1] + re.sub(r"\S+", MASK, key[2]), text)
    return "\n".join(
        _masked_line(line) if SUSPECT.search(line.lower()) else line for line in text.split("\n")
    )


def _masked_line(line: str) -> str:
    """Return one `line` of a log with a mask for all that looks like a secret."""
    return STATED.sub(_without_secret, masked(ANYTHING.sub(rf"\1{MASK}", line)))


class Secrets:
    """The secrets of some files.

    A password may be a word that is printed anyway, such as the name of a node. To hide that word
    everywhere would give the password away. So a `public` word is hidden only as a setting's value.
    So is one of `printed`, the texts that are the same for all files.
    """

    def __init__(self, texts: Iterable[str], public: str = "", printed: str = "") -> None:
        values = {value.lower() for text in {*texts} for value in _secret_values(text)}
        self._pieces = {piece for value in values for piece in PIECE.findall(value)}
        public_words = _words(public) | _words(printed)
        rare = [
            secret
            for secret in {*values, *self._pieces} - public_words
            if len(secret) >= SHORTEST and not secret.startswith(MASK)
        ]
        longest_first = sorted(rare, key=len, reverse=True)
        any_secret = "|".join(map(re.escape, longest_first)) or "(?!)"
        self._anywhere = re.compile(rf"(?<![^\W_])(?:{any_secret})(?![^\W_])", re.IGNORECASE)

    def hide(self, line: str) -> str:
        """Return a `line` of output with masks for these secrets."""
        line = self.hide_known(line)
        if not self._pieces:
            return line
        for pattern in PATTERNS:
            line = pattern.sub(self._mask_if_known, line)
        return line

    def hide_known(self, text: str) -> str:
        """Return `text` with each known secret masked, unless that secret is also a public word."""
        return self._anywhere.sub(MASK, text)

    def _mask_if_known(self, match: re.Match[str]) -> str:
        """Return the text of `match`, masked if its group `secret` has a piece of these secrets."""
        is_known = self._pieces.intersection(PIECE.findall(match["secret"].lower()))
        return _without_secret(match) if is_known else match[0]


@lru_cache(maxsize=4)
def _words(text: str) -> frozenset[str]:
    """Return the words of `text` in lower case, both with and without their punctuation."""
    return frozenset((*PIECE.findall(text.lower()), *re.findall(r"[^\W_]+", text.lower())))


@lru_cache(maxsize=256)  # versions of a cluster, and their twins, share most files
def _secret_values(text: str) -> tuple[str, ...]:
    """Return each value in the file `text` that is a secret, or may be one."""
    text = re.sub(r"<lrm_rsc_op [^<>]*>", "", text)  # most of a CIB, and no message quotes it
    text = NAMES_PARAMETER.sub(r"\1 --set ", text)
    compared = harmless.compared_names(text)
    pairs = filter(None, map(_secret_of_pair, PAIR.findall(text)))
    matches = (match for pattern in PATTERNS for match in pattern.finditer(text))
    values = [match["secret"] for match in (*pairs, *matches)]
    unknown = (_unknown_value(pair, compared) for pair in PAIR.findall(text))
    values += (match["secret"] for match in unknown if match and KEY.fullmatch(match["secret"]))
    without_comments = re.sub(r"(^|\s)#.*", "", text)
    values += map("".join, DAMAGED.findall(without_comments))
    return tuple(form.strip("\"' ") for value in values for form in (value, html.unescape(value)))


def _secret_of_pair(pair: str) -> re.Match[str] | None:
    """Return the match of the value in the nvpair `pair`, if its name is that of a secret."""
    # The name of a node's score or failure ends with the id of a resource.
    name = rf"\sname=.(?!(master|fail-count|last-failure)-)([\w-]*{SECRET}|#digests-all)[\"']"
    if not re.search(name, pair, re.IGNORECASE):
        return None
    return re.fullmatch(rf".*?\svalue=(?P<secret>{QUOTED}).*", pair, re.DOTALL)


def _unknown_value(pair: str, compared: Collection[str]) -> re.Match[str] | None:
    """Return the match of the value in the nvpair `pair`, unless it is known to be harmless."""
    named = re.search(r"\sname=[\"']([^\"']*)", pair)
    name = named[1] if named else ""
    match = re.fullmatch(rf".*?\svalue=(?P<secret>{QUOTED}).*", pair, re.DOTALL)
    is_kept = not match or name in compared or harmless.is_harmless(name, match["secret"][1:-1])
    return None if is_kept else match


def _masked_pair(pair: str, match: re.Match[str] | None) -> str:
    """Return the nvpair `pair`, with a mask for its value if there is a `match` of that."""
    return _without_secret(match) if match else pair


def _without_secret(match: re.Match[str]) -> str:
    """Return the text of `match` with a mask for its group `secret`. The quotes stay."""
    secret, (begin, end) = match["secret"], match.span("secret")
    first, last = (edge if edge in "\"'" else "" for edge in (secret[0], secret[-1]))
    text = match.string
    return f"{text[match.start() : begin]}{first}{MASK}{last}{text[end : match.end()]}"
