"""The commands of pcs for constraints. Each constraint gets the id that pcs would give it."""

import re
from collections.abc import Sequence
from itertools import takewhile

from quorate.site.read.draft import Draft, NotUnderstood, Pairs
from quorate.site.read.pcs.arguments import Arguments, apart, clauses, pairs, valid_id
from quorate.site.read.pcs.expressions import fill_rule, words_of
from quorate.site.read.xml import Element

SCORE = re.compile(r"[+-]?(\d+|INFINITY)", re.IGNORECASE)
ROLES = ("started", "stopped", "master", "slave", "promoted", "unpromoted")
ACTIONS = ("start", "stop", "promote", "demote")
OPTION = re.compile(
    r"(with-)?rsc(-role|-pattern|-instance)?|(first|then)(-action|-instance)?|node(-attribute)?"
    r"|id|score|role|kind|symmetrical|require-all|resource-discovery|influence|ticket|loss-policy"
)


def add(draft: Draft, tag: str, usual_id: str, settings: Pairs) -> Element:
    """Add a constraint."""
    if not all(map(OPTION.fullmatch, settings)):
        raise NotUnderstood("has an option that no constraint takes")
    own = _spelt(settings)
    own["id"] = own.get("id") or draft.free_id(re.sub(r"[^\w.-]", "", usual_id))
    if (old := draft.by_id.get(own["id"])) is not None and old.tag == tag:
        draft.remove(old)
    return draft.add(draft.section("constraints"), tag, own)


def _spelt(settings: Pairs) -> dict[str, str]:
    """Return settings with the capitals that Pacemaker wants."""
    own = {k: v.capitalize() if k.endswith(("role", "kind")) else v for k, v in settings.items()}
    if "score" in own:
        if not SCORE.fullmatch(own["score"]):
            raise NotUnderstood("has a score that is neither a number nor INFINITY")
        own["score"] = own["score"].upper()
    return own


def location(draft: Draft, given: Arguments) -> None:
    """`constraint location`."""
    match given.words:
        case ["add", name, resource, node, *rest]:
            scores, settings = apart(rest)
            own = {"id": name, "node": valid_id(node), "score": "".join(scores), **settings}
            _drop_earlier(draft, add(draft, "rsc_location", "", _target(resource) | own))
        case [resource, "prefers" | "avoids" as verb, *nodes] if nodes:
            for node, _, written in (one.partition("=") for one in nodes):
                score = written or "INFINITY"
                score = negated(score) if verb == "avoids" else score
                own = {"node": node, "score": score}
                _drop_earlier(draft, place(draft, _target(resource) | own))
        case [resource, "rule", *words]:
            settings, expression = _rule(words)
            own = {"id": settings.pop("constraint-id", ""), **_target(resource)}
            own["resource-discovery"] = settings.pop("resource-discovery", "")
            parent = add(draft, "rsc_location", f"location-{resource}", own)
            _add_rule(draft, parent, settings, expression)
        case _:
            raise NotUnderstood


def negated(score: str) -> str:
    """Return the score that avoids a node as much as another one prefers it."""
    return f"-{score.lstrip('+')}".removeprefix("--")


def place(draft: Draft, settings: Pairs) -> Element:
    """Add the score of a resource on a node."""
    name = settings.get("rsc") or settings.get("rsc-pattern")
    usual = f"location-{name}-{valid_id(settings['node'])}-{settings.get('score')}"
    return add(draft, "rsc_location", usual, settings)


def _drop_earlier(draft: Draft, new: Element) -> None:
    """pcs removes an earlier location of the same resource and node."""
    key = "rsc" if new.get("rsc") else "rsc-pattern"
    name, node = new.get(key), new.get("node")
    for one in [*new.itersiblings("rsc_location", preceding=True)]:
        if one.get(key) == name and one.get("node") == node:
            draft.remove(one)


def _target(word: str) -> dict[str, str]:
    if word.startswith("regexp%"):
        return {"rsc-pattern": word.removeprefix("regexp%")}
    return {"rsc": valid_id(word.removeprefix("resource%"))}


def _rule(words: Sequence[str]) -> tuple[dict[str, str], list[str]]:
    options = [*takewhile(re.compile(r"[\w-]+=").match, words)]
    settings, rest = pairs(options), words[len(options) :]
    if "score-attribute" not in settings:
        score = settings.pop("score", "INFINITY")
        settings["score" if SCORE.fullmatch(score) else "score-attribute"] = score
    quoted = (f'"{word}"' if " " in word and rest[1:] else word for word in rest)
    return _spelt(settings), words_of(" ".join(quoted))


def _add_rule(draft: Draft, parent: Element, settings: Pairs, words: Sequence[str]) -> None:
    rule = draft.add(parent, "rule", {"id": draft.free_id(f"{parent.get('id')}-rule"), **settings})
    try:
        fill_rule(draft, rule, words)
    except NotUnderstood:
        draft.remove(rule if len(parent) > 1 else parent)  # half a rule would hold on other nodes
        raise


def rule_add(draft: Draft, given: Arguments) -> None:
    """`constraint rule add`."""
    name, *words = given.words
    parent = draft.find(name, ["rsc_location"])
    for key in ("node", "score"):
        parent.attrib.pop(key, "")
    _add_rule(draft, parent, *_rule(words))


def order(draft: Draft, given: Arguments) -> Element:
    """`constraint order`."""
    words, settings = apart(given.words)
    if words[-1:] in (["symmetrical"], ["nonsymmetrical"]):
        settings["symmetrical"] = "true" if words.pop() == "symmetrical" else "false"
    (_, before), (_, after) = clauses(words, "then")
    if after[1:] and (SCORE.fullmatch(after[-1]) or after[-1] in ("Mandatory", "Optional")):
        raise NotUnderstood(
            f"ends with {after[-1]}: pcs refuses that, so the cluster has no such order; "
            "write kind=Mandatory or kind=Optional instead"
        )
    (first_action, first), (then_action, then) = _end(before, ACTIONS), _end(after, ACTIONS)
    own = {"first": first, "first-action": first_action or "start"}
    own |= {"then": then, "then-action": then_action or "start"}
    kind = settings.get("kind", "").capitalize() or settings.get("score", "mandatory")
    return add(draft, "rsc_order", f"order-{first}-{then}-{kind}", own | settings)


def colocation(draft: Draft, given: Arguments) -> Element:
    """`constraint colocation add`. pcs 0.9 needs no `with`."""
    words, settings = apart(given.words)
    score = words.pop() if words and SCORE.fullmatch(words[-1]) else "INFINITY"
    if len(words) == 2:
        words.insert(1, "with")
    (_, before), (_, after) = clauses(words, "with")
    (role, name), (other_role, other) = _end(before, ROLES), _end(after, ROLES)
    own = {"rsc": name, "rsc-role": role, "with-rsc": other, "with-rsc-role": other_role}
    own |= {"score": score, **settings}
    return add(draft, "rsc_colocation", f"colocation-{name}-{other}-{own['score']}", own)


def ticket(draft: Draft, given: Arguments) -> Element:
    """`constraint ticket add`."""
    (name, *words), settings = apart(given.words)
    role, resource = _end(words, ROLES)
    own = {"ticket": name, "rsc": resource, "rsc-role": role, **settings}
    return add(draft, "rsc_ticket", f"ticket-{name}-{resource}", own)


def _end(words: Sequence[str], known: Sequence[str]) -> tuple[str, str]:
    """Return the role or action before a resource, if there is one, and the resource."""
    *before, name = words
    if (word := " ".join(before).lower()) not in ("", *known):
        raise NotUnderstood
    return word, valid_id(name)


def with_sets(kind: str, draft: Draft, given: Arguments) -> Element:
    """`constraint order set`, and the same for colocations and tickets."""
    parts = clauses(given.words, "set", "setoptions")
    settings = pairs(word for key, words in parts if key == "setoptions" for word in words)
    sets = [apart(words) for key, words in parts if key != "setoptions"]
    names = [valid_id(name) for members, _ in sets for name in members or [""]]
    usual = f"{kind}_set_{''.join(name[0] + name[-1] for name in names[:3])}"
    score = {"score": "INFINITY"} if kind == "colocation" else {}
    constraint = add(draft, f"rsc_{kind}", usual, score | settings)
    for members, options in sets:
        one = draft.add(constraint, "resource_set", _spelt(options))
        for name in members:
            draft.add(one, "resource_ref", {"id": name})
    return constraint


def remove_orders(draft: Draft, given: Arguments) -> None:
    """`constraint order remove`, which names resources."""
    for one in draft.section("constraints").findall("rsc_order"):
        if {one.get("first"), one.get("then")} & {*given.words}:
            draft.remove(one)
        for member in one.findall("resource_set/resource_ref"):
            if member.get("id") in given.words:
                draft.remove(member)


def remove_pair(other: str, draft: Draft, given: Arguments) -> None:
    """`constraint colocation remove` and `ticket remove`, which name both ends."""
    for one in [*draft.section("constraints")]:
        if {one.get("rsc"), one.get(other)} == {*given.words}:
            draft.remove(one)
