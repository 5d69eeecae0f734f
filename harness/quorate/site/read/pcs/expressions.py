"""The expressions of rules, such as `not_defined pingd or pingd lt 1`."""

import re
from collections.abc import Sequence

from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pcs.arguments import clauses, pairs
from quorate.site.read.xml import Element

COMPARISONS = ("lt", "gt", "lte", "gte", "eq", "ne")
TYPES = ("string", "integer", "number", "version")
MOST_WORDS = 400


def words_of(text: str) -> list[str]:
    """Split an expression that is given as one text."""
    return [one.strip("\"'") for one in re.findall(r""""[^"]*"|'[^']*'|[()]|[^\s()]+""", text)]


def fill_rule(draft: Draft, rule: Element, words: Sequence[str]) -> None:
    """Add a whole expression to a rule. pcs reads `and` and `or` from left to right."""
    depth, joints = 0, []
    for index, word in enumerate(words):
        depth += (word == "(") - (word == ")")
        if not depth and word.lower() in ("and", "or"):
            joints.append(index)
    if depth or not words or len(words) > MOST_WORDS:
        raise NotUnderstood("has no valid rule; in a shell, write `\\#uname` for `#uname`")
    if joints:
        _join(draft, rule, words, joints)
    elif words[0] == "(":
        fill_rule(draft, rule, words[1:-1])
    else:
        add_expression(draft, rule, words)


def _join(draft: Draft, rule: Element, words: Sequence[str], joints: list[int]) -> None:
    operator = words[joints[-1]].lower()
    rule.set("boolean-op", operator)
    other = max((n for n in joints if words[n].lower() != operator), default=-1)
    cuts = [n for n in joints if n > other]
    for begin, end in zip([-1, *cuts], [*cuts, len(words)], strict=True):
        part = words[begin + 1 : end]
        is_nested = {"and", "or"} & {word.lower() for word in part}
        fill_rule(draft, draft.add(rule, "rule", {"score": "0"}) if is_nested else rule, part)


def add_expression(draft: Draft, rule: Element, words: Sequence[str]) -> None:
    """Add one comparison to a rule."""
    match words:
        case ["defined" | "not_defined" as operation, name]:
            draft.add(rule, "expression", {"attribute": name, "operation": operation})
        case ["date", "gt" | "lt" | "in_range", _, *_] | ["date-spec", *_]:
            _add_date(draft, rule, words)
        case [name, how, *kind, value] if how in COMPARISONS and " ".join(kind) in ("", *TYPES):
            own = {"attribute": name, "operation": how, "type": "".join(kind), "value": value}
            draft.add(rule, "expression", own)
        case ["resource", agent]:
            parts = agent.split(":")
            own = {"class": parts[0], "provider": "".join(parts[1:-1]), "type": parts[-1]}
            draft.add(rule, "rsc_expression", own)
        case ["op", name, *rest]:
            draft.add(rule, "op_expression", {"name": name, **pairs(rest)})
        case _:
            raise NotUnderstood("has a rule that is not understood")


def _add_date(draft: Draft, rule: Element, words: Sequence[str]) -> None:
    if words[0] == "date-spec":
        date = draft.add(rule, "date_expression", {"operation": "date_spec"})
        draft.add(date, "date_spec", pairs(words[1:]))
        return
    parts = dict(clauses(words[2:], "to", "duration"))
    first, second = " ".join(parts[""]), " ".join(parts.get("to", ()))
    times = {"end": first} if words[1] == "lt" else {"start": first, "end": second}
    date = draft.add(rule, "date_expression", {"operation": words[1], **times})
    if parts.get("duration"):
        draft.add(date, "duration", pairs(parts["duration"]))
