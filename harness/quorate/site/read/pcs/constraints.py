"""The commands of pcs for constraints. Each constraint gets the id that pcs would give it."""

import re
from collections.abc import Sequence
from itertools import takewhile

from quorate.site.read.draft import Draft, NotUnderstood, Pairs
from quorate.site.read.pcs.arguments import (
    Arguments,
    parse_settings,
    split_clauses,
    split_words_and_settings,
    valid_id,
)
from quorate.site.read.pcs.expressions import fill_rule, split_expression
from quorate.site.read.xml import Element

SCORE = re.compile(r"[+-]?(\d+|INFINITY)", re.IGNORECASE)
ROLES = ("started", "stopped", "master", "slave", "promoted", "unpromoted")
ACTIONS = ("start", "stop", "promote", "demote")
OPTION = re.compile(
    r"(with-)?rsc(-role|-pattern|-instance)?|(first|then)(-action|-instance)?|node(-attribute)?"
    r"|id|score|role|kind|symmetrical|require-all|resource-discovery|influence|ticket|loss-policy"
)


def add_constraint(draft: Draft, tag: str, usual_id: str, settings: Pairs) -> Element:
    """Add a constraint `tag`, in place of one with the same id. `usual_id` is the default id."""
    if not all(map(OPTION.fullmatch, settings)):
        raise NotUnderstood("has an option that no constraint takes")
    attributes = _with_pacemaker_capitals(settings)
    attributes["id"] = attributes.get("id") or draft.free_id(re.sub(r"[^\w.-]", "", usual_id))
    if (old := draft.by_id.get(attributes["id"])) is not None and old.tag == tag:
        draft.remove(old)
    return draft.add(draft.section("constraints"), tag, attributes)


def _with_pacemaker_capitals(settings: Pairs) -> dict[str, str]:
    """Return `settings` with the capitals that Pacemaker wants in roles, kinds and scores."""
    attributes = dict(settings)
    for name, value in settings.items():
        if name.endswith(("role", "kind")):
            attributes[name] = value.capitalize()
    if "score" in attributes:
        if not SCORE.fullmatch(attributes["score"]):
            raise NotUnderstood("has a score that is neither a number nor INFINITY")
        attributes["score"] = attributes["score"].upper()
    return attributes


def add_location(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs constraint location`, with `add`, `prefers`, `avoids` or `rule`."""
    match arguments.words:
        case ["add", name, resource, node, *rest]:
            scores, settings = split_words_and_settings(rest)
            attributes = {"id": name, "node": valid_id(node), "score": "".join(scores), **settings}
            _drop_earlier_locations(
                draft,
                add_constraint(draft, "rsc_location", "", _location_target(resource) | attributes),
            )
        case [resource, "prefers" | "avoids" as verb, *nodes] if nodes:
            for node, _, written in (word.partition("=") for word in nodes):
                score = written or "INFINITY"
                score = negate_score(score) if verb == "avoids" else score
                attributes = {"node": node, "score": score}
                _drop_earlier_locations(
                    draft, add_node_score(draft, _location_target(resource) | attributes)
                )
        case [resource, "rule", *words]:
            settings, expression = _split_rule(words)
            attributes = {"id": settings.pop("constraint-id", ""), **_location_target(resource)}
            attributes["resource-discovery"] = settings.pop("resource-discovery", "")
            parent = add_constraint(draft, "rsc_location", f"location-{resource}", attributes)
            _add_rule(draft, parent, settings, expression)
        case _:
            raise NotUnderstood


def negate_score(score: str) -> str:
    """Return `score` with the opposite sign."""
    return f"-{score.lstrip('+')}".removeprefix("--")


def add_node_score(draft: Draft, settings: Pairs) -> Element:
    """Add a location constraint that gives a resource a score on one node."""
    name = settings.get("rsc") or settings.get("rsc-pattern")
    usual_id = f"location-{name}-{valid_id(settings['node'])}-{settings.get('score')}"
    return add_constraint(draft, "rsc_location", usual_id, settings)


def _drop_earlier_locations(draft: Draft, new: Element) -> None:
    """Remove the earlier locations with the resource and node of `new`, as pcs does."""
    key = "rsc" if new.get("rsc") else "rsc-pattern"
    name, node = new.get(key), new.get("node")
    for earlier in [*new.itersiblings("rsc_location", preceding=True)]:
        if earlier.get(key) == name and earlier.get("node") == node:
            draft.remove(earlier)


def _location_target(word: str) -> dict[str, str]:
    """Return the attribute `rsc` or `rsc-pattern` for a `word` such as `web` or `regexp%web.*`."""
    if word.startswith("regexp%"):
        return {"rsc-pattern": word.removeprefix("regexp%")}
    return {"rsc": valid_id(word.removeprefix("resource%"))}


def _split_rule(words: Sequence[str]) -> tuple[dict[str, str], list[str]]:
    """Split the `words` of a rule into its options, such as the score, and its expression."""
    options = [*takewhile(re.compile(r"[\w-]+=").match, words)]
    settings, rest = parse_settings(options), words[len(options) :]
    if "score-attribute" not in settings:
        score = settings.pop("score", "INFINITY")
        settings["score" if SCORE.fullmatch(score) else "score-attribute"] = score
    quoted = (f'"{word}"' if " " in word and rest[1:] else word for word in rest)
    return _with_pacemaker_capitals(settings), split_expression(" ".join(quoted))


def _add_rule(draft: Draft, parent: Element, settings: Pairs, words: Sequence[str]) -> None:
    """Add a rule with the expression `words` to `parent`. Leave none if it is not understood."""
    rule = draft.add(parent, "rule", {"id": draft.free_id(f"{parent.get('id')}-rule"), **settings})
    try:
        fill_rule(draft, rule, words)
    except NotUnderstood:
        draft.remove(rule if len(parent) > 1 else parent)  # half a rule would hold on other nodes
        raise


def add_rule_to_location(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs constraint rule add`."""
    name, *words = arguments.words
    parent = draft.find(name, ["rsc_location"])
    for key in ("node", "score"):
        parent.attrib.pop(key, "")
    _add_rule(draft, parent, *_split_rule(words))


def add_order(draft: Draft, arguments: Arguments) -> Element:
    """Apply `pcs constraint order`, and return the new constraint."""
    words, settings = split_words_and_settings(arguments.words)
    if words[-1:] in (["symmetrical"], ["nonsymmetrical"]):
        settings["symmetrical"] = "true" if words.pop() == "symmetrical" else "false"
    (_, before), (_, after) = split_clauses(words, "then")
    if after[1:] and (SCORE.fullmatch(after[-1]) or after[-1] in ("Mandatory", "Optional")):
        raise NotUnderstood(
            f"ends with {after[-1]}: pcs refuses that, so the cluster has no such order; "
            "write kind=Mandatory or kind=Optional instead"
        )
    (first_action, first), (then_action, then) = (
        _split_prefix_and_resource(before, ACTIONS),
        _split_prefix_and_resource(after, ACTIONS),
    )
    attributes = {"first": first, "first-action": first_action or "start"}
    attributes |= {"then": then, "then-action": then_action or "start"}
    kind = settings.get("kind", "").capitalize() or settings.get("score", "mandatory")
    return add_constraint(draft, "rsc_order", f"order-{first}-{then}-{kind}", attributes | settings)


def add_colocation(draft: Draft, arguments: Arguments) -> Element:
    """Apply `pcs constraint colocation add`, and return the constraint. pcs 0.9 needs no `with`."""
    words, settings = split_words_and_settings(arguments.words)
    score = words.pop() if words and SCORE.fullmatch(words[-1]) else "INFINITY"
    if len(words) == 2:
        words.insert(1, "with")
    (_, before), (_, after) = split_clauses(words, "with")
    (role, name), (other_role, other) = (
        _split_prefix_and_resource(before, ROLES),
        _split_prefix_and_resource(after, ROLES),
    )
    attributes = {"rsc": name, "rsc-role": role, "with-rsc": other, "with-rsc-role": other_role}
    attributes |= {"score": score, **settings}
    return add_constraint(
        draft, "rsc_colocation", f"colocation-{name}-{other}-{attributes['score']}", attributes
    )


def add_ticket(draft: Draft, arguments: Arguments) -> Element:
    """Apply `pcs constraint ticket add`, and return the new constraint."""
    (name, *words), settings = split_words_and_settings(arguments.words)
    role, resource = _split_prefix_and_resource(words, ROLES)
    attributes = {"ticket": name, "rsc": resource, "rsc-role": role, **settings}
    return add_constraint(draft, "rsc_ticket", f"ticket-{name}-{resource}", attributes)


def _split_prefix_and_resource(words: Sequence[str], prefixes: Sequence[str]) -> tuple[str, str]:
    """Split `words` such as `promote disk` into the role or action, or "", and the resource."""
    *before, name = words
    if (word := " ".join(before).lower()) not in ("", *prefixes):
        raise NotUnderstood
    return word, valid_id(name)


def add_set_constraint(kind: str, draft: Draft, arguments: Arguments) -> Element:
    """Apply `pcs constraint KIND set` for orders, colocations or tickets; return the constraint."""
    parts = split_clauses(arguments.words, "set", "setoptions")
    settings = parse_settings(word for key, words in parts if key == "setoptions" for word in words)
    sets = [split_words_and_settings(words) for key, words in parts if key != "setoptions"]
    names = [valid_id(name) for members, _ in sets for name in members or [""]]
    usual_id = f"{kind}_set_{''.join(name[0] + name[-1] for name in names[:3])}"
    score = {"score": "INFINITY"} if kind == "colocation" else {}
    constraint = add_constraint(draft, f"rsc_{kind}", usual_id, score | settings)
    for members, options in sets:
        resource_set = draft.add(constraint, "resource_set", _with_pacemaker_capitals(options))
        for name in members:
            draft.add(resource_set, "resource_ref", {"id": name})
    return constraint


def remove_orders(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs constraint order remove`, which names resources."""
    for order in draft.section("constraints").findall("rsc_order"):
        if {order.get("first"), order.get("then")} & {*arguments.words}:
            draft.remove(order)
        for member in order.findall("resource_set/resource_ref"):
            if member.get("id") in arguments.words:
                draft.remove(member)


def remove_pair(other_key: str, draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs constraint colocation remove` or `ticket remove`, which name both ends."""
    for constraint in [*draft.section("constraints")]:
        if {constraint.get("rsc"), constraint.get(other_key)} == {*arguments.words}:
            draft.remove(constraint)
