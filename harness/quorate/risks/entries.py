"""One entry of the file of accepted risks: from what YAML has read to a `Risk`, or its mistake."""

import math
from dataclasses import fields
from datetime import date
from typing import Any

from quorate.errors import InputError
from quorate.risks.risk import Risk, never_accepted

_KEYS = [field.name for field in fields(Risk)]
_NEEDED_KEYS = {"rule": "the rule or cause", "reason": "why it is accepted", "by": "who accepts it"}
_TEXT_KEYS = (*_NEEDED_KEYS, "subject", "finding")


def risk_from_entry(entry: Any, where: str) -> Risk:
    """Return the risk that `entry` states. Each error message begins with `where`.

    Raises:
        InputError: the entry has a mistake, or accepts what nobody can accept.
    """
    if not isinstance(entry, dict):
        raise InputError(f"{where}: write `- rule: NAME`, and `reason:` and `by:` below it")
    if unknown := [key for key in entry if key not in _KEYS]:
        raise InputError(f"{where}: unknown key {unknown[0]}; write {', '.join(_KEYS)}")
    texts = {key: _read_text(entry, key, where) for key in _TEXT_KEYS}
    if harm := never_accepted(texts["rule"]):
        raise InputError(f"{where}: {texts['rule']} is {harm}, which nobody can accept; remove it")
    return Risk(**texts, until=_read_last_day(entry, where), bound=_read_bound(entry, where))


def _read_text(entry: dict[str, Any], key: str, where: str) -> str:
    """Return the text of `key` in `entry` as one line; "" if an optional key is left out."""
    value = entry.get(key)
    if isinstance(value, dict | list):
        raise InputError(f"{where}: {key} is no text; write quotes around it")
    text = "" if value is None else " ".join(str(value).split())
    if not text and key in _NEEDED_KEYS:
        raise InputError(f"{where}: {key} is missing; write `{key}:` and {_NEEDED_KEYS[key]}")
    if key in entry and not text.strip(", "):  # or a slip would accept the rule for all subjects
        raise InputError(f"{where}: {key} is empty; write a name, or remove the key")
    return text


def _read_last_day(entry: dict[str, Any], where: str) -> date | None:
    """Return the day in the key `until` of `entry`, or None without that key."""
    if "until" not in entry:
        return None
    try:
        return date.fromisoformat(str(entry["until"]))
    except ValueError:
        raise InputError(f"{where}: until is no day; write it as 2030-12-31") from None


def _read_bound(entry: dict[str, Any], where: str) -> float | None:
    """Return the number in the key `bound` of `entry`, or None without that key."""
    if "bound" not in entry:
        return None
    bound: float = entry["bound"]
    if type(bound) not in (int, float) or not 0 <= bound < math.inf:
        raise InputError(f"{where}: bound is no number from 0 up; write it without a unit, as 120")
    return bound
