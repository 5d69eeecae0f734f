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
    def of(cls, written: Sequence[str]) -> Arguments:
        """Take the flags out of a command, wherever they are."""
        words, flags, waiting = list[str](), {}, iter(written)
        for word in waiting:
            found = re.fullmatch(r"--([\w-]+)(?:=(.*))?|-([fuph])(.*)", word)
            if word == "--":
                words += waiting
            elif found:
                name, value = found[1] or found[3], found[2] or found[4] or ""
                name = "disabled" if name == "disable" else name  # pcs takes it for short
                flags[name] = value or (next(waiting, "") if WITH_VALUE.fullmatch(name) else "")
                if word in AS_KEYWORD and "create" in words:
                    words.append(name)
            else:
                words.append(word)
        return cls(words, flags)

    @property
    def has_unknown_flag(self) -> bool:
        """Whether it has a flag that no version of pcs takes for a change."""
        return not all(WITH_VALUE.fullmatch(one) or SWITCH.fullmatch(one) for one in self.flags)


def pairs(words: Iterable[str]) -> dict[str, str]:
    """Return settings by name."""
    names, found = apart(words)
    if names:
        raise NotUnderstood("has a word where `name=value` must be")
    return found


def apart(words: Iterable[str]) -> tuple[list[str], dict[str, str]]:
    """Return the plain words, and the settings."""
    parts = [word.partition("=") for word in words]
    plain = [name for name, sign, _ in parts if not sign]
    return plain, {name: value for name, sign, value in parts if sign}


def clauses(words: Iterable[str], *keywords: str) -> list[tuple[str, list[str]]]:
    """Return each keyword with the words after it. The first clause has no keyword."""
    found: list[tuple[str, list[str]]] = [("", [])]
    for word in words:
        if word in keywords:
            found.append((word, []))
        else:
            found[-1][1].append(word)
    return found


def headed(words: Iterable[str]) -> list[tuple[str, dict[str, str]]]:
    """Return each plain word with the settings after it, as in `start timeout=9 stop timeout=9`."""
    found: list[tuple[str, dict[str, str]]] = []
    for word in words:
        if "=" not in word:
            found.append((word, {}))
        elif found:
            found[-1][1].update(pairs([word]))
        else:
            raise NotUnderstood("has a setting where a name must be")
    return found


def valid_id(word: str) -> str:
    """Return a word that may be an id. Findings quote ids, so no setting may pass for one."""
    if not re.fullmatch(r"\w[\w.:-]*", word):
        raise NotUnderstood("has no valid id or name")
    return word
