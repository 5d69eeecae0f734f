"""The expressions of rules, such as `not_defined pingd or pingd lt 1`."""

import re
from collections.abc import Sequence

from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pcs.arguments import parse_settings, split_clauses
from quorate.site.read.xml import Element

COMPARISONS = ("lt", "gt", "lte", "gte", "eq", "ne")
TYPES = ("string", "integer", "number", "version")
MOST_WORDS = 400


def split_expression(text: str) -> list[str]:
    """Split the `text` of a rule's expression into words and brackets, without quotes."""
    return [word.strip("\"'") for word in re.findall(r""""[^"]*"|'[^']*'|[()]|[^\s()]+""", text)]


def fill_rule(draft: Draft, rule: Element, words: Sequence[str]) -> None:
    """Add the expression `words` to `rule`. pcs reads `and` and `or` from left to right."""
    depth, operators = 0, []
    for index, word in enumerate(words):
        if word == "(":
            depth += 1
        elif word == ")":
            depth -= 1
        if not depth and word.lower() in ("and", "or"):
            operators.append(index)
    if depth or not words or len(words) > MOST_WORDS:
        raise NotUnderstood("has no valid rule; in a shell, write `\\#uname` for `#uname`")
    if operators:
        _add_operands(draft, rule, words, operators)
    elif words[0] == "(":
        fill_rule(draft, rule, words[1:-1])
    else:
        add_expression(draft, rule, words)


def _add_operands(draft: Draft, rule: Element, words: Sequence[str], operators: list[int]) -> None:
    """Add each operand in `words` to `rule`. `operators` are the indexes of `and` and `or`."""
    operator = words[operators[-1]].lower()
    rule.set("boolean-op", operator)
    last_other = max((index for index in operators if words[index].lower() != operator), default=-1)
    cuts = [index for index in operators if index > last_other]
    for begin, end in zip([-1, *cuts], [*cuts, len(words)], strict=True):
        part = words[begin + 1 : end]
        is_nested = {"and", "or"} & {word.lower() for word in part}
        parent = draft.add(rule, "rule", {"score": "0"}) if is_nested else rule
        fill_rule(draft, parent, part)


def add_expression(draft: Draft, rule: Element, words: Sequence[str]) -> None:
    """Add the one comparison in `words`, such as `pingd lt 1`, to `rule`."""
    match words:
        case ["defined" | "not_defined" as operation, name]:
            draft.add(rule, "expression", {"attribute": name, "operation": operation})
        case ["date", "gt" | "lt" | "in_range", _, *_] | ["date-spec", *_]:
            _add_date(draft, rule, words)
        case [name, comparison, *kind, value] if comparison in COMPARISONS and " ".join(kind) in (
            "",
            *TYPES,
        ):
            attributes = {
                "attribute": name,
                "operation": comparison,
                "type": "".join(kind),
                "value": value,
            }
            draft.add(rule, "expression", attributes)
        case ["resource", agent]:
            parts = agent.split(":")
            attributes = {"class": parts[0], "provider": "".join(parts[1:-1]), "type": parts[-1]}
            draft.add(rule, "rsc_expression", attributes)
        case ["op", name, *rest]:
            draft.add(rule, "op_expression", {"name": name, **parse_settings(rest)})
        case _:
            raise NotUnderstood("has a rule that is not understood")


def _add_date(draft: Draft, rule: Element, words: Sequence[str]) -> None:
    """Add the date expression in `words`, such as `date gt 2026-01-01`, to `rule`."""
    if words[0] == "date-spec":
        date = draft.add(rule, "date_expression", {"operation": "date_spec"})
        draft.add(date, "date_spec", parse_settings(words[1:]))
        return
    parts = dict(split_clauses(words[2:], "to", "duration"))
    first, second = " ".join(parts[""]), " ".join(parts.get("to", ()))
    times = {"end": first} if words[1] == "lt" else {"start": first, "end": second}
    date = draft.add(rule, "date_expression", {"operation": words[1], **times})
    if parts.get("duration"):
        draft.add(date, "duration", parse_settings(parts["duration"]))
