"""The resources of a CIB, and what ties them together."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cached_property
from itertools import combinations, product
from typing import NamedTuple
from xml.etree.ElementTree import Element

from quorate.programs.safe.outputs import PROMOTED, PROMOTED_ROLES, pairs
from quorate.survival.durations import seconds_in


class Tie(NamedTuple):
    """A service needs another: to run `with` it, `apart` from it, or `after` it."""

    follower: str
    how: str
    leader: str
    source: str


class Layout:
    """Which primitives an id of the CIB stands for, and which of them need each other."""

    def __init__(self, cib: Element) -> None:
        self._cib = cib
        kinds = ("primitive", "group", "clone", "master", "bundle")
        self.resources = {
            element.get("id", ""): element
            for element in cib.iterfind("configuration/resources//*")
            if element.tag in kinds
        }
        self._parents = {child: parent for parent in self.resources.values() for child in parent}

    def services(self, name: str, role: str | None = "") -> list[str]:
        """Return the primitives of the resource or tag `name`, marked if `role` is promoted."""
        ending = PROMOTED if role in (*PROMOTED_ROLES, "promote") else ""
        if (resource := self.resources.get(name)) is None:
            tags = (tag for tag in self._cib.iter("tag") if tag.get("id") == name)
            ids = (member.get("id", "") for tag in tags for member in tag)
            return [service for member in ids for service in self.services(member, role)]
        parts = [resource] if resource.tag == "bundle" else resource.iter("primitive")
        return [f"{part.get('id')}{ending}" for part in parts]

    def around(self, service: str) -> list[str]:
        """Return the ids of the clone, group and primitive of `service`, the outermost first."""
        name = service.removesuffix(PROMOTED)
        return [
            resource_id
            for resource_id in self.resources
            if resource_id == name or name in self.services(resource_id)
        ]

    def agent(self, name: str) -> tuple[str, str, str]:
        """Return the class, the provider and the type of a primitive."""
        source = self._with_template(name)[-1]
        return source.get("class", ""), source.get("provider", ""), source.get("type", "")

    def settings(self, name: str, tag: str) -> dict[str, str]:
        """Return the values in the sets `tag` of the primitive `name`, with those that it inherits.

        `tag` is instance_attributes or meta_attributes. Sets with a rule are left out.
        """
        parents, inner = [], self.resources[name]
        while inner in self._parents:
            inner = self._parents[inner]
            parents.append(inner)
        defaults = self._cib.iterfind("configuration/rsc_defaults")
        values: dict[str, str] = {}
        for owner in (*self._with_template(name), *parents, *defaults):
            for attribute_set in map(self._follow_id_ref, owner.iterfind(tag)):
                if attribute_set.find("rule") is not None:
                    continue
                for pair in attribute_set.iterfind("nvpair"):
                    source = self._follow_id_ref(pair)
                    key = pair.get("name") or source.get("name") or ""
                    values.setdefault(key, source.get("value", ""))
        return values

    def promoters(self, drbd: str) -> list[str]:
        """Return the primitives that run a DRBD resource."""
        ids = (name for name, element in self.resources.items() if element.tag == "primitive")
        return [
            name
            for name in ids
            if self.settings(name, "instance_attributes").get("drbd_resource") == drbd
        ]

    def timeout_s(self, name: str, operation: str) -> float:
        """Return the timeout of a primitive's operation."""
        path = f"operations/op[@name='{operation}']"
        operations = (op for element in self._with_template(name) for op in element.iterfind(path))
        usual = pairs(self._cib, "configuration/op_defaults/*/nvpair").get("timeout", "")
        return seconds_in(next((op.get("timeout", usual) for op in operations), usual), 20)

    def _with_template(self, name: str) -> list[Element]:
        """Return the primitive `name`, and after it its template if it has one."""
        primitive = self.resources[name]
        templates = self._cib.iterfind("configuration/resources/template")
        return [
            primitive,
            *(
                template
                for template in templates
                if template.get("id") == primitive.get("template")
            ),
        ]

    def _follow_id_ref(self, element: Element) -> Element:
        """Return the element that the `id-ref` of `element` names, or else `element` itself."""
        if not (name := element.get("id-ref")):
            return element
        return next(
            (other for other in self._cib.iter(element.tag) if other.get("id") == name), element
        )

    def held_back(
        self, runs: dict[str, list[str]], services: Collection[str]
    ) -> dict[str, list[str]]:
        """Return the placement `runs` without `services`, and without all that need one of them."""
        down, new = set[str](), {*services}
        while new:
            down |= new | {service + PROMOTED for service in new}
            new = {
                tie.follower for tie in self.ties if tie.how != "apart" and tie.leader in down
            } - down
        return {service: places for service, places in runs.items() if service not in down}

    def leaders(self, service: str) -> set[str]:
        """Return the primitives that a service runs with or after, also through others."""
        reached, new = {service}, {service}
        while new:
            next_leaders = set()
            for tie in self.ties:
                if tie.how != "apart" and tie.follower.partition(":")[0] in new:
                    next_leaders.add(tie.leader.partition(":")[0])
            new = next_leaders - reached
            reached |= new
        return reached - {service}

    @cached_property
    def ties(self) -> list[Tie]:
        """The ties between services that groups and mandatory constraints make."""
        ties = []
        for group in self._cib.iterfind("configuration/resources//group"):
            members = combinations(self.services(group.get("id", "")), 2)
            ties += [
                Tie(follower, "with", leader, f"the group {group.get('id')}")
                for leader, follower in members
            ]
        for rule in self._cib.iterfind("configuration/constraints/*"):
            score = rule.get("score", "INFINITY").lstrip("+").replace("1000000", "INFINITY")
            how = {"INFINITY": "with", "-INFINITY": "apart"}.get(score, "")
            if rule.tag == "rsc_order":
                how = "after" if how and rule.get("kind", "Mandatory") == "Mandatory" else ""
            if how and rule.tag in ("rsc_order", "rsc_colocation"):
                for leaders, followers in self._leaders_and_followers(rule):
                    source = f"the constraint {rule.get('id')}"
                    ties += [
                        Tie(follower, how, leader, source)
                        for leader, follower in product(leaders, followers)
                    ]
        return ties

    def _leaders_and_followers(self, rule: Element) -> Iterator[tuple[list[str], list[str]]]:
        """Yield each pair of leading and following services that the constraint `rule` ties.

        The sets of a colocation are listed from the follower.
        """
        sets = []
        for resource_set in rule.iterfind("resource_set"):
            role = resource_set.get("role") or resource_set.get("action")
            members = [self.services(member.get("id", ""), role) for member in resource_set]
            sets.append([service for member in members for service in member])
            if resource_set.get("sequential") != "false":
                yield from combinations(members, 2)
        yield from combinations(sets if rule.tag == "rsc_order" else sets[::-1], 2)

        def services_at(end: str, role_key: str) -> list[str]:
            """Return the services that the attribute `end` of the constraint names."""
            return self.services(rule.get(end, ""), rule.get(f"{end}-{role_key}"))

        yield services_at("with-rsc", "role"), services_at("rsc", "role")
        yield services_at("first", "action"), services_at("then", "action")
