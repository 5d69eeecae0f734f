"""What a CIB means: options, nodes and resources, in any syntax since Pacemaker 1.0."""

import re
from collections.abc import Iterable
from functools import cached_property
from typing import NamedTuple

from quorate.site.names import quotable
from quorate.site.read.source import Place
from quorate.site.read.xml import Element, place_of
from quorate.survival.durations import seconds_in

INFINITY = 1_000_000
CONTAINERS = ("group", "clone", "master", "bundle")
REFERENCES = ("resource_ref", "obj_ref", "role", "node", "acl_target")
"""Elements whose id another one may have, too."""
PROMOTED = ("master", "promoted")
RENAMED = {
    "master-max": "promoted-max",
    "master-node-max": "promoted-node-max",
    **{f"fencing-{end}": f"stonith-{end}" for end in ("enabled", "action", "timeout")},
    **{f"fencing-{end}": f"stonith-{end}" for end in ("max-attempts", "watchdog-timeout")},
}
"""Other versions' names for those of Pacemaker 2.1."""
OLD_DEFAULTS = {
    "default-resource-stickiness": ("rsc_defaults", "resource-stickiness"),
    "is-managed-default": ("rsc_defaults", "is-managed"),
    "default-action-timeout": ("op_defaults", "timeout"),
}


class Value(NamedTuple):
    """A setting. One that is not there is false."""

    name: str
    text: str
    place: Place

    def __bool__(self) -> bool:
        return bool(self.text)

    def __str__(self) -> str:
        return f"{self.name}={quotable(self.text)}" if self else f"no {self.name}"

    def is_(self, *words: str) -> bool:
        """Return whether it is one of these words, in any case."""
        return self.text.lower() in words

    @property
    def on(self) -> bool:
        """Whether it is set and true."""
        return self.is_("true", "yes", "on", "y", "1")

    @property
    def off(self) -> bool:
        """Whether it is set and false."""
        return self.is_("false", "no", "off", "n", "0")

    @property
    def number(self) -> int:
        """As a number or a score; 0 if it is none."""
        return score(self.text)

    def seconds(self, default: float = 0) -> float:
        """Return it as a duration, from `90`, `2min`, `1min 30s` or `PT2M`."""
        return seconds_in(self.text, default)


def score(text: str | None) -> int:
    """Return a score as a number; 0 if it is none."""
    digits = re.sub("inf(inity)?", str(INFINITY), (text or "").strip().lower())
    return int(digits) if re.fullmatch(r"[+-]?[0-9]{1,18}", digits) else 0


class Values(dict[str, Value]):
    """Settings by name. Of two with one name, the first counts."""

    def __init__(self, place: Place, *layers: Iterable[Value]) -> None:
        self.place = place
        for layer in layers:
            for value in layer:
                self.setdefault(RENAMED.get(value.name, value.name), value)

    def __missing__(self, name: str) -> Value:
        return Value(name, "", self.place)


class Cib:
    """Pacemaker's configuration. Without `whole`, what it lacks may be in another file."""

    def __init__(self, root: Element, file: str, *, whole: bool) -> None:
        self.root, self.file, self.whole = root, file, whole
        named = (one for one in self.find("/*[@id]") if one.tag not in REFERENCES)
        self.by_id = {one.get("id", ""): one for one in named}
        sets = self.find("crm_config/cluster_property_set")
        self.options = Values(self.at(sets[0] if sets else root), self.pairs(sets))
        self.defaults = {
            kind: self.pairs(self.find(f"{kind}/meta_attributes"))
            for kind in ("rsc_defaults", "op_defaults")
        }
        for old, (kind, name) in OLD_DEFAULTS.items():
            if self.options[old]:
                self.defaults[kind].append(self.options[old]._replace(name=name))
        self.nodes = {one.get("uname", ""): Node(self, one) for one in self.find("nodes/node")}
        self.resources = {
            one.get("id", ""): Resource(self, one) for one in self.find("resources//primitive")
        }

    @cached_property
    def failed(self) -> dict[tuple[str, str], Value]:
        """The fail counts that keep a resource from a node, by both."""
        found = {}
        for name, node in self.nodes.items():
            for key, count in node.attributes.items():
                named = re.match(r"fail-count-([^#:]+)", key)
                one = self.resources.get(named[1]) if named else None
                if one and count.number >= (one.meta["migration-threshold"].number or INFINITY):
                    found[one.id, name] = count
        return found

    def find(self, path: str) -> list[Element]:
        """Return elements of the configuration."""
        return self.root.findall(f"configuration/{path}")

    def at(self, element: Element) -> Place:
        """Return the line of an element."""
        return place_of(self.file, element)

    def pairs(self, sets: Iterable[Element]) -> list[Value]:
        """Return the settings in some sets, but not those that hold only under a rule."""
        plain = (one for one in map(self.resolved, sets) if one.find("rule") is None)
        return [
            Value(pair.get("name") or own.get("name") or "", own.get("value", ""), self.at(pair))
            for one in sorted(plain, key=lambda one: -score(one.get("score")))
            for pair in one.iter("nvpair")
            for own in [self.resolved(pair)]
        ]

    def resolved(self, element: Element) -> Element:
        """Return the element that one refers to, or else itself."""
        return self.by_id.get(element.get("id-ref", "?"), element)

    def members(self, name: str) -> list[Resource]:
        """Return the resources that an id stands for: one, or those of a group, tag or template."""
        if (element := self.by_id.get(name)) is None:
            return []
        if element.tag == "template":
            return [one for one in self.resources.values() if one.element.get("template") == name]
        tagged = (self.by_id.get(ref.get("id", ""), ref) for ref in element.iterfind("obj_ref"))
        ids = (one.get("id", "") for top in (element, *tagged) for one in top.iter("primitive"))
        return [self.resources[one] for one in ids if one in self.resources]

    def of_type(self, *types: str) -> list[Resource]:
        """Return the resources with one of these agents."""
        return [one for one in self.resources.values() if one.type in types]


class Node:
    """A node, with its lasting attributes and those until its next boot."""

    def __init__(self, cib: Cib, element: Element) -> None:
        self.id, self.place = element.get("id", ""), cib.at(element)
        self.is_remote = element.get("type") == "remote"
        states = (one for one in cib.root.iterfind("status/node_state") if one.get("id") == self.id)
        passing = [one for state in states for one in state.iterfind("transient_attributes/*")]
        lasting = element.findall("instance_attributes")
        self.attributes = Values(self.place, cib.pairs(passing + lasting))
        self.utilization = Values(self.place, cib.pairs(element.findall("utilization")))


class Resource:
    """A primitive, with what it inherits from its template, its parents and the defaults."""

    def __init__(self, cib: Cib, element: Element) -> None:
        self.element, self.id, self.place = element, element.get("id", ""), cib.at(element)
        template = cib.by_id.get(element.get("template", "?"), element)
        own = [*dict.fromkeys((element, template))]
        self.parents = [one for one in element.iterancestors() if one.tag in CONTAINERS]
        self.standard, self.type = template.get("class", ""), template.get("type", "")
        self.agent = ":".join(filter(None, map(template.get, ("class", "provider", "type"))))

        def inherited(tag: str) -> list[list[Value]]:
            return [cib.pairs(one.findall(tag)) for one in own + self.parents]

        self.params = Values(self.place, *inherited("instance_attributes"))
        self.meta = Values(self.place, *inherited("meta_attributes"), cib.defaults["rsc_defaults"])
        self.utilization = Values(self.place, *inherited("utilization"))
        self._usual = Values(self.place, cib.defaults["op_defaults"])
        lists = (cib.resolved(ops) for one in own for ops in one.iterfind("operations"))
        self.operations = [self._operation(cib, op) for ops in lists for op in ops]
        tags = {parent.tag for parent in self.parents}
        self.is_clone = bool(tags - {"group"})
        self.is_promotable = "master" in tags or (self.is_clone and self.meta["promotable"].on)
        self.is_fence_device = self.standard == "stonith"
        self.is_guest = self.type in ("VirtualDomain", "Xen")
        self.is_stopped = self.meta["target-role"].is_("stopped")

    @property
    def top(self) -> str:
        """The id for a constraint: that of its clone, or else its own."""
        return self.parents[-1].get("id", "") if self.is_clone else self.id

    def follower_of(self, other: Resource) -> str:
        """Return the id for a constraint that ties it to `other`. A group is tied as a whole."""
        is_apart = self.parents and self.parents[-1] not in other.parents
        return self.parents[-1].get("id", "") if is_apart else self.top

    def _operation(self, cib: Cib, op: Element) -> Values:
        own = (Value(str(name), str(text), cib.at(op)) for name, text in op.attrib.items())
        return Values(cib.at(op), own, cib.pairs(op), self._usual.values())

    def param(self, name: str) -> str:
        """Return a parameter, or ""."""
        return self.params[name].text

    def operation(self, name: str) -> Values:
        """Return the settings of an operation, or the defaults."""
        return next((op for op in self.operations if op["name"].is_(name)), self._usual)

    def timeout_s(self, name: str) -> float:
        """Return the time-out of an operation. Pacemaker ignores what the agent advises."""
        return self.operation(name)["timeout"].seconds(20)

    @property
    def monitors(self) -> list[Values]:
        """The monitors that repeat."""
        named = (op for op in self.operations if op["name"].is_("monitor"))
        return [op for op in named if op["interval"].seconds() and not op["enabled"].off]
