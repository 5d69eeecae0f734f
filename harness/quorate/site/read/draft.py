"""A CIB in the making. The readers of crmsh and pcs write into it, with their line numbers."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import NamedTuple

from lxml import etree

from quorate.site.names import nearest, quotable
from quorate.site.read.cib import CONTAINERS, REFERENCES
from quorate.site.read.membership import Membership
from quorate.site.read.source import Place, Remark, RemarkOnNames, remark_on
from quorate.site.read.xml import FROM_FILE, Element

EMPTY = "<cib><configuration><crm_config/><nodes/><resources/><constraints/></configuration></cib>"
LAST_LINE = 65534
"""lxml can set no higher line number."""
RESOURCES = ("primitive", "template", *CONTAINERS)
OPTIONS = {
    "crm_config": "cluster_property_set",
    "rsc_defaults": "meta_attributes",
    "op_defaults": "meta_attributes",
}
"""The sections with options, and the tag of their sets."""
Pairs = Mapping[str, str]


class NotUnderstood(Exception):
    """A line makes no sense. The message, if there is one, quotes no value."""

    def __init__(self, message: str = "", *names: str) -> None:
        """`names` are the ids and nodes that the `message` is about."""
        super().__init__(message)
        self.names = names


class NeedsRun(NotUnderstood):
    """A line of a script may be right, but only a run tells what it does."""


class Repeated(NotUnderstood):
    """A command creates what exists already. Its program refuses it, and changes nothing."""

    def __init__(self, name: str, message: str) -> None:
        super().__init__(message, name)
        self.name = name


class NotCreated(NotUnderstood):
    """A command needs an id that no file creates. `meant` is a known id that is nearly it."""

    def __init__(self, message: str, name: str, meant: str) -> None:
        super().__init__(message, name, meant)
        self.meant = meant


class MissingId(RemarkOnNames):
    """The remark on a command that has raised `NotCreated`."""

    meant: str = ""


class OnlyKnownByRun(Remark):
    """The remark on a command that has raised `NeedsRun`."""


class Refusal(NamedTuple):
    """A command that is known to change nothing."""

    place: Place
    text: str
    name: str
    """The id of what it would create a second time."""


class Step(NamedTuple):
    """What a statement does to a draft."""

    place: Place
    label: str
    """Its keywords. The rest may be secret."""
    apply: Callable[[Draft], object]


class Draft:
    """Pacemaker's configuration, as far as it has been read."""

    def __init__(self, file: str, root: Element | None = None) -> None:
        self.file, self.place = file, Place(file)
        self.root = etree.fromstring(EMPTY) if root is None else root
        with_id = self.root.iterfind("configuration//*[@id]")
        self.by_id = {
            element.get("id", ""): element for element in with_id if element.tag not in REFERENCES
        }
        self.membership = Membership()
        self.problems: list[Remark] = []
        self.refusals: list[Refusal] = []
        self.shown: set[str] = set()
        """Which of resources, devices, constraints and properties are known in full."""
        self.properties: dict[str, list[str]] = {}
        """The values that commands and statements have given to each property, in their order."""
        self.is_cut = False
        """Whether a file's writer has left something out."""
        self.moves: dict[str, str] = {}
        """Where commands have moved each resource, as "to east"."""
        self.deleted: set[str] = set()
        self.needed: set[str] = set()
        """What commands have named, and was not there."""
        self._numbers: dict[str, int] = {}

    @contextmanager
    def reading(self, place: Place, label: str) -> Iterator[None]:
        """Run the block as the reading of the line `place`, and record its errors under `label`.

        The block's new elements get that line.
        """
        self.place = place
        try:
            yield
        except Repeated as error:
            self.refusals.append(Refusal(place, f"{label} {error}", error.name))
        except NotCreated as error:
            remark = MissingId(place, f"{label} {error}")
            remark.names, remark.meant = error.names, error.meant
            self.problems.append(remark)
        except NeedsRun as error:
            self.problems.append(OnlyKnownByRun(place, f"{label} {error}"))
        except NotUnderstood as error:
            text = f"{label} {str(error) or 'is not understood'}"
            self.problems.append(remark_on(error.names, place, text))
        except ValueError:  # too few words or too many, or a character that XML cannot hold
            self.problems.append(Remark(place, f"{label} is not understood"))

    def section(self, tag: str) -> Element:
        """Return the section `tag` of the configuration, such as `resources`; add it if missing."""
        return self.child(self.child(self.root, "configuration"), tag)

    def child(self, parent: Element, tag: str) -> Element:
        """Return the first child of `parent` with `tag`, which is added if there is none."""
        existing = parent.find(tag)
        return self.add(parent, tag) if existing is None else existing

    def add(self, parent: Element, tag: str, attributes: Pairs | None = None) -> Element:
        """Append an element `tag` to `parent` and return it. Empty `attributes` are left out."""
        non_empty = {name: text for name, text in (attributes or {}).items() if text}
        element = etree.Element(tag, non_empty)
        parent.append(element)
        self.mark(element, self.place.line)
        return element

    def mark(self, element: Element, line: int) -> None:
        """Note the id of `element`, and its `line` in the file that is being read."""
        element.sourceline = min(line, LAST_LINE)  # type: ignore[assignment]
        if self.place.file != self.file:
            element.set(FROM_FILE, self.place.file)
        if (name := element.get("id")) and element.tag not in (*REFERENCES, "crmsh-ref"):
            self.by_id.setdefault(name, element)

    def free_id(self, wanted: str) -> str:
        """Return `wanted`, or if that id is in use, `wanted` with a number as pcs adds one."""
        name = wanted
        while name in self.by_id:
            self._numbers[wanted] = self._numbers.get(wanted, 0) + 1
            name = f"{wanted}-{self._numbers[wanted]}"
        return name

    def find(self, name: str, tags: Sequence[str] = RESOURCES) -> Element:
        """Return the element with the id `name`.

        Raise NotUnderstood unless it has one of `tags`.
        """
        if name not in self.by_id:
            self.needed.add(name)
            what = name if name.replace("-", "_").replace(".", "_").isidentifier() else "an id"
            near = nearest(
                name, (known for known, element in self.by_id.items() if element.tag in tags)
            )
            hint = f"did you mean {quotable(near)}? If not, " if near else ""
            way_out = f"{hint}add the output of `cibadmin -Q`"
            raise NotCreated(f"needs {what}, which no file creates; {way_out}", name, near)
        if self.by_id[name].tag not in tags:
            raise NotUnderstood(f"does not apply to the {self.by_id[name].tag} {name}", name)
        return self.by_id[name]

    def node(self, name: str) -> Element:
        """Return the element of the node `name`, which is added if it is new."""
        nodes = self.section("nodes")
        known = [node for node in nodes if node.get("uname") == name]
        return known[0] if known else self.add(nodes, "node", {"id": name, "uname": name})

    def update(self, owner: Element, tag: str, pairs: Pairs) -> None:
        """Set `pairs` in the sets `tag` of `owner`, in place of earlier values. "" only removes."""
        sets = [child for child in owner.iterchildren(tag) if is_plain(child)]
        for value_set in sets:
            for old in value_set.findall("nvpair"):
                if old.get("name") in pairs:
                    self.remove(old)
        if any(pairs.values()):
            self.fill(sets[0] if sets else self.add(owner, tag), pairs)

    def fill(self, values: Element, pairs: Pairs) -> None:
        """Add an nvpair to the set `values` for each of `pairs` that is not empty."""
        for name, value in pairs.items():
            if value:
                self.add(values, "nvpair", {"name": name, "value": value})

    def set_options(self, section: str, pairs: Pairs) -> None:
        """Set `pairs` in `section`: crm_config, rsc_defaults or op_defaults."""
        self.update(self.section(section), OPTIONS[section], pairs)

    def note_properties(self, pairs: Pairs) -> None:
        """Note that a text sets the cluster properties `pairs`. `extent.py` asks for that."""
        for name, value in pairs.items():
            self.properties.setdefault(name, []).append(value.lower())

    def remove(self, element: Element) -> None:
        """Remove `element`, and forget the ids in it."""
        for descendant in element.iter("*"):
            if self.by_id.get(descendant.get("id", "")) is descendant:
                del self.by_id[descendant.get("id", "")]
        if (parent := element.getparent()) is not None:
            parent.remove(element)


def is_plain(values: Element) -> bool:
    """Return whether the set `values` has no rule, no score and no id-ref."""
    return values.find("rule") is None and not values.get("score") and not values.get("id-ref")
