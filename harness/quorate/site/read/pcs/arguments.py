"""The words of a pcs command: flags, `name=value`, and clauses that begin with a keyword."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from quorate.site.read.draft import NotUnderstood

TOTEM_FLAGS = ("transport", "token", "token_coefficient", "join", "consensus", "netmtu")
QUORUM_FLAGS = ("wait_for_all", "auto_tie_breaker", "last_man_standing", "last_man_standing_window")
WITH_VALUE = re.compile(
    r"[fup]|group|before|after|name|node|from|to|device|watchdog|rrpmode|encryption|\w+_const"
    r"|(addr|mcast|mcastport|ttl)[01]|\w+[-_]conf|request-timeout|output-format|"
    + "|".join((*TOTEM_FLAGS, *QUORUM_FLAGS))
)
SWITCH = re.compile(
    r"force|wait|yes|debug|full|all|start|enable|disabled|local|clone|master|promoted|monitor|safe"
    r"|future|brief|strict|expired|autodelete|autocorrect|overwrite|ipv6|broadcast[01]|quiet"
    r"|no-[\w-]+|skip-offline|agent-validation"
)
AS_KEYWORD = ("--clone", "--master")
"""In `resource create` of pcs 0.9, the options of the clone may follow these."""


@dataclass(frozen=True)
class Arguments:
    """What follows the name of a command."""

    words: list[str]
    flags: dict[str, str]

    @classmethod
    def of(cls, command: Sequence[str]) -> Arguments:
        """Split the words of `command` into plain words and flags, wherever the flags stand."""
        words, flags, remaining = list[str](), {}, iter(command)
        for word in remaining:
            flag = re.fullmatch(r"--([\w-]+)(?:=(.*))?|-([fuph])(.*)", word)
            if word == "--":
                words += remaining
            elif flag:
                name, value = flag[1] or flag[3], flag[2] or flag[4] or ""
                name = "disabled" if name == "disable" else name  # pcs takes it for short
                flags[name] = value or (next(remaining, "") if WITH_VALUE.fullmatch(name) else "")
                if word in AS_KEYWORD and "create" in words:
                    words.append(name)
            else:
                words.append(word)
        return cls(words, flags)

    @property
    def has_unknown_flag(self) -> bool:
        """Whether the command has a flag that no version of pcs takes for a change."""
        return not all(WITH_VALUE.fullmatch(flag) or SWITCH.fullmatch(flag) for flag in self.flags)


def parse_settings(words: Iterable[str]) -> dict[str, str]:
    """Return the `name=value` words as a dictionary. Raise NotUnderstood for any other word."""
    plain_words, settings = split_words_and_settings(words)
    if plain_words:
        raise NotUnderstood("has a word where `name=value` must be")
    return settings


def split_words_and_settings(words: Iterable[str]) -> tuple[list[str], dict[str, str]]:
    """Return the `words` without `=`, and the `name=value` words as a dictionary."""
    parts = [word.partition("=") for word in words]
    plain = [name for name, sign, _ in parts if not sign]
    return plain, {name: value for name, sign, value in parts if sign}


def split_clauses(words: Iterable[str], *keywords: str) -> list[tuple[str, list[str]]]:
    """Split `words` at `keywords`, and return each keyword with the words after it.

    The first clause has no keyword: `a=1 meta b=2` gives `[("", ["a=1"]), ("meta", ["b=2"])]`.
    """
    parts: list[tuple[str, list[str]]] = [("", [])]
    for word in words:
        if word in keywords:
            parts.append((word, []))
        else:
            parts[-1][1].append(word)
    return parts


def group_settings_by_name(words: Iterable[str]) -> list[tuple[str, dict[str, str]]]:
    """Return each plain word with the settings after it, as in `start timeout=9 stop timeout=9`."""
    groups: list[tuple[str, dict[str, str]]] = []
    for word in words:
        if "=" not in word:
            groups.append((word, {}))
        elif groups:
            groups[-1][1].update(parse_settings([word]))
        else:
            raise NotUnderstood("has a setting where a name must be")
    return groups


def valid_id(word: str) -> str:
    """Return `word` if it may be an id, or raise NotUnderstood.

    Findings quote ids, so no setting may pass for one.
    """
    if not re.fullmatch(r"\w[\w.:-]*", word):
        raise NotUnderstood("has no valid id or name")
    return word
