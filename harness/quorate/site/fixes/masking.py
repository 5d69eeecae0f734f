"""Masks a cluster's files as `quorate collect` does, for the copy and the diff of `--fixes`."""

import re
from functools import cached_property

from quorate.saved_text import with_line_ends_of, with_line_feeds
from quorate.site import harmless, outgoing
from quorate.site.read.source import PACEMAKER
from quorate.site.secrets import (
    MASK,
    NAMES_PARAMETER,
    QUOTED,
    VALUE,
    Secrets,
    masked,
    without_unknown,
)
from quorate.site.site import Site

COMMANDS = {*PACEMAKER} - {"cib"}
"""The kinds of files with commands or statements of pcs and crmsh."""
NO_CONFIGURATION = re.compile(r"(^|/)(handlers/[^/]+|running/(?!guest-)[^/]+|\.quorate-ignore)$")
NODE_ATTRIBUTE = r"(?:uname|id|kind|is_dc|cluster-name|site-name|role|ra-version)\b"
COMMENT_OF_COMMAND = re.compile(
    rf"""("[^"\n]*"|'[^'\n]*')|(?<!\S)#(?!!|{NODE_ATTRIBUTE}){outgoing.ACCEPTS}[^\n]*\w[^\n]*"""
)
DESCRIPTION = re.compile(rf"(?<=\bdescription=)(?:{QUOTED}|[^\s'\"]+)")


class Masker:
    """Masks the files of one site. No line moves, and `check` can still read them."""

    def __init__(self, site: Site) -> None:
        self._site = site
        self._kinds: dict[str, set[str]] = {}
        self._shared_secrets: list[str] = []
        self._posts = {source.name for source in site.files.sources if source.is_post}
        for source in (*site.files.sources, *site.files.states):
            self._kinds.setdefault(source.name, set()).add(source.kind)
            # Their numbers must not depend on the order of later calls.
            outgoing.with_numbered_secrets(source.text, "", self._shared_secrets)

    def mask(self, name: str, text: str) -> str:
        """Return `text`, a version of the file `name`, with its secrets masked.

        A file that a fix adds has no secret.
        """
        if name not in self._kinds:
            return text
        plain = with_line_feeds(text)
        masked_text = self._mask_by_kind(name, plain)
        masked_text = outgoing.with_numbered_secrets(plain, masked_text, self._shared_secrets)
        return text if masked_text == plain else with_line_ends_of(text, masked_text)

    def _mask_by_kind(self, name: str, text: str) -> str:
        """Return `text` with its secrets masked, as fits the kind of the file `name`."""
        kinds = self._kinds[name]
        if name in self._posts:  # there, # may be root's prompt
            return self._secrets.hide_known(self._mask_commands(text))
        if kinds & COMMANDS:
            text = COMMENT_OF_COMMAND.sub(lambda match: match[1] or f"# {MASK}", text)
            return self._mask_commands(text)
        if "wrapper" in kinds or NO_CONFIGURATION.search(name):
            return masked(text)
        return outgoing.configuration(text)

    def _mask_commands(self, text: str) -> str:
        """Return the commands in `text` with masks for descriptions, secrets and unknown values."""
        text = DESCRIPTION.sub(lambda match: _mask_value(match[0]), text)
        for pattern in self._unknown_settings:
            text = pattern.sub(_mask_setting, text)
        # The option -p of crm_resource has no password. A NUL keeps it from the patterns.
        text = NAMES_PARAMETER.sub("\\1 -\0p ", text)
        return masked(without_unknown(text)).replace(" -\0p ", " -p ")

    @cached_property
    def _secrets(self) -> Secrets:
        """The secrets in all files of the site."""
        texts = (source.text for source in self._site.files.sources)
        names = (*self._site.nodes, *self._site.cib.resources)
        return Secrets(texts, " ".join((outgoing.JOURNAL, *names)))

    @cached_property
    def _unknown_settings(self) -> list[re.Pattern[str]]:
        """The patterns that find, in commands, each CIB value that is not known to be harmless."""
        by_value, by_name = set(), set()
        for cib in self._site.cibs:
            compared = {rule.get("attribute") for rule in cib.root.iterfind(".//*[@attribute]")}
            compared |= {pair.get("name") for pair in cib.root.iterfind(".//utilization/nvpair")}
            for pair in cib.root.iterfind("configuration//nvpair"):
                name, value = pair.get("name", ""), pair.get("value", "")
                if name in compared or harmless.is_harmless(name, value):
                    continue
                setting, literal = re.escape(name), re.escape(value)
                # It may be assigned to a variable of the shell, or be the argument of a tool.
                before = rf"^[ \t]*(?:export +)?\w+=| (?:-v|--[a-z-]+|{setting})[ =]+|\b{setting}="
                by_value.add(rf"""(?m)(?:{before})["']?(?P<secret>{literal})(?![^\s"';])""")
                by_name.add(rf"(?<![\w-]){setting} ?= ?(?![\"']?\$){VALUE}")
        # Whole values come first, because the pattern of a name may end at a space in one.
        patterns = [*sorted(by_value, key=len, reverse=True), *sorted(by_name)]
        return [*map(re.compile, patterns)]


def _mask_setting(match: re.Match[str]) -> str:
    """Return the text of `match` with a mask in place of its group `secret`."""
    start, end = match.span("secret")
    before, after = match.string[match.start() : start], match.string[end : match.end()]
    return before + _mask_value(match["secret"]) + after


def _mask_value(value: str) -> str:
    """Return the mask with the quotes and the line feeds of `value`."""
    quote = value[0] if value[0] in "\"'" and value.endswith(value[0]) else ""
    return quote + MASK + "\n" * value.count("\n") + quote
