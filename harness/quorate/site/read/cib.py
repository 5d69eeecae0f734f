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
    """A setting with its name, its text and its line. A missing setting is false."""

    name: str
    text: str
    place: Place

    def __bool__(self) -> bool:
        return bool(self.text)

    def __str__(self) -> str:
        return f"{self.name}={quotable(self.text)}" if self else f"no {self.name}"

    def is_(self, *words: str) -> bool:
        """Return whether the text, in lower case, is one of `words`."""
        return self.text.lower() in words

    @property
    def on(self) -> bool:
        """Whether the text is one of Pacemaker's words for true."""
        return self.is_("true", "yes", "on", "y", "1")

    @property
    def off(self) -> bool:
        """Whether the text is one of Pacemaker's words for false. A missing setting is not off."""
        return self.is_("false", "no", "off", "n", "0")

    @property
    def number(self) -> int:
        """The text as a number or a score; 0 if it is neither."""
        return score(self.text)

    def seconds(self, default: float = 0) -> float:
        """Return the text in seconds, from `90`, `2min`, `1min 30s` or `PT2M`; else `default`."""
        return seconds_in(self.text, default)


def score(text: str | None) -> int:
    """Return the score in `text`, such as `-INFINITY`, as a number; 0 if it is no score."""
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
        with_id = (element for element in self.find("/*[@id]") if element.tag not in REFERENCES)
        self.by_id = {element.get("id", ""): element for element in with_id}
        sets = self.find("crm_config/cluster_property_set")
        self.options = Values(self.at(sets[0] if sets else root), self.pairs(sets))
        self.defaults = {
            kind: self.pairs(self.find(f"{kind}/meta_attributes"))
            for kind in ("rsc_defaults", "op_defaults")
        }
        for old, (kind, name) in OLD_DEFAULTS.items():
            if self.options[old]:
                self.defaults[kind].append(self.options[old]._replace(name=name))
        self.nodes = {node.get("uname", ""): Node(self, node) for node in self.find("nodes/node")}
        self.resources = {
            primitive.get("id", ""): Resource(self, primitive)
            for primitive in self.find("resources//primitive")
        }

    @cached_property
    def failed(self) -> dict[tuple[str, str], Value]:
        """The fail counts that have reached migration-threshold, by resource id and node name."""
        counts = {}
        for name, node in self.nodes.items():
            for key, count in node.attributes.items():
                match = re.match(r"fail-count-([^#:]+)", key)
                resource = self.resources.get(match[1]) if match else None
                if resource and count.number >= (
                    resource.meta["migration-threshold"].number or INFINITY
                ):
                    counts[resource.id, name] = count
        return counts

    def find(self, path: str) -> list[Element]:
        """Return the elements at `path` below <configuration>, as `constraints/rsc_order`."""
        return self.root.findall(f"configuration/{path}")

    def at(self, element: Element) -> Place:
        """Return the file and line of `element`."""
        return place_of(self.file, element)

    def pairs(self, sets: Iterable[Element]) -> list[Value]:
        """Return the nvpairs of `sets`, highest score first. Sets with a rule are left out."""
        resolved_sets = map(self.resolved, sets)
        plain_sets = [value_set for value_set in resolved_sets if value_set.find("rule") is None]
        plain_sets.sort(key=lambda value_set: -score(value_set.get("score")))
        values = []
        for value_set in plain_sets:
            for nvpair in value_set.iter("nvpair"):
                definition = self.resolved(nvpair)
                name = nvpair.get("name") or definition.get("name") or ""
                values.append(Value(name, definition.get("value", ""), self.at(nvpair)))
        return values

    def resolved(self, element: Element) -> Element:
        """Return the element that the `id-ref` of `element` names, or else `element` itself."""
        return self.by_id.get(element.get("id-ref", "?"), element)

    def members(self, name: str) -> list[Resource]:
        """Return the primitives that the id `name` stands for, also as a group, tag or template."""
        if (element := self.by_id.get(name)) is None:
            return []
        if element.tag == "template":
            return [
                resource
                for resource in self.resources.values()
                if resource.element.get("template") == name
            ]
        tagged = (self.by_id.get(ref.get("id", ""), ref) for ref in element.iterfind("obj_ref"))
        primitives = (
            primitive for top in (element, *tagged) for primitive in top.iter("primitive")
        )
        ids = (primitive.get("id", "") for primitive in primitives)
        return [self.resources[member_id] for member_id in ids if member_id in self.resources]

    def of_type(self, *types: str) -> list[Resource]:
        """Return the primitives whose agent is one of `types`, such as `Filesystem`."""
        return [resource for resource in self.resources.values() if resource.type in types]


class Node:
    """A node, with its lasting attributes and those until its next boot."""

    def __init__(self, cib: Cib, element: Element) -> None:
        self.id, self.place = element.get("id", ""), cib.at(element)
        self.is_remote = element.get("type") == "remote"
        states = (
            state for state in cib.root.iterfind("status/node_state") if state.get("id") == self.id
        )
        transient = [
            value_set for state in states for value_set in state.iterfind("transient_attributes/*")
        ]
        lasting = element.findall("instance_attributes")
        self.attributes = Values(self.place, cib.pairs(transient + lasting))
        self.utilization = Values(self.place, cib.pairs(element.findall("utilization")))


class Resource:
    """A primitive, with what it inherits from its template, its parents and the defaults."""

    def __init__(self, cib: Cib, element: Element) -> None:
        self.element, self.id, self.place = element, element.get("id", ""), cib.at(element)
        template = cib.by_id.get(element.get("template", "?"), element)
        with_template = [*dict.fromkeys((element, template))]
        self.parents = [parent for parent in element.iterancestors() if parent.tag in CONTAINERS]
        self.standard, self.type = template.get("class", ""), template.get("type", "")
        self.agent = ":".join(filter(None, map(template.get, ("class", "provider", "type"))))

        def inherited(tag: str) -> list[list[Value]]:
            """Return the sets `tag` of the primitive, of its template and of each parent."""
            return [cib.pairs(owner.findall(tag)) for owner in with_template + self.parents]

        self.params = Values(self.place, *inherited("instance_attributes"))
        self.meta = Values(self.place, *inherited("meta_attributes"), cib.defaults["rsc_defaults"])
        self.utilization = Values(self.place, *inherited("utilization"))
        self._usual = Values(self.place, cib.defaults["op_defaults"])
        operation_lists = (
            cib.resolved(ops) for owner in with_template for ops in owner.iterfind("operations")
        )
        self.operations = [
            self._operation_settings(cib, op) for ops in operation_lists for op in ops
        ]
        tags = {parent.tag for parent in self.parents}
        self.is_clone = bool(tags - {"group"})
        self.is_promotable = "master" in tags or (self.is_clone and self.meta["promotable"].on)
        self.is_fence_device = self.standard == "stonith"
        self.is_guest = self.type in ("VirtualDomain", "Xen")
        self.is_stopped = self.meta["target-role"].is_("stopped")

    @property
    def top(self) -> str:
        """The id by which a constraint names this resource: that of its clone, or else its own."""
        return self.parents[-1].get("id", "") if self.is_clone else self.id

    def follower_of(self, other: Resource) -> str:
        """Return the id by which a constraint ties this resource, or its group, to `other`."""
        is_apart = self.parents and self.parents[-1] not in other.parents
        return self.parents[-1].get("id", "") if is_apart else self.top

    def _operation_settings(self, cib: Cib, op: Element) -> Values:
        """Return the settings of the element `op`: its attributes, its nvpairs, the defaults."""
        attributes = (Value(str(name), str(text), cib.at(op)) for name, text in op.attrib.items())
        return Values(cib.at(op), attributes, cib.pairs(op), self._usual.values())

    def param(self, name: str) -> str:
        """Return the text of the parameter `name`, or ""."""
        return self.params[name].text

    def operation(self, name: str) -> Values:
        """Return the settings of the first operation called `name`, or else op_defaults."""
        return next((op for op in self.operations if op["name"].is_(name)), self._usual)

    def timeout_s(self, name: str) -> float:
        """Return the timeout of the operation `name`. Pacemaker ignores what the agent advises."""
        return self.operation(name)["timeout"].seconds(20)

    @property
    def monitors(self) -> list[Values]:
        """The settings of each enabled monitor that has an interval."""
        named = (op for op in self.operations if op["name"].is_("monitor"))
        return [op for op in named if op["interval"].seconds() and not op["enabled"].off]
