"""Constraints, as pcs prints them: with options in brackets up to 0.11.5, later as sentences."""

import re
from functools import partial

from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pcs import constraints
from quorate.site.read.pcs.arguments import Arguments, apart, valid_id
from quorate.site.read.pcs.lines import Line, Section, set_attributes
from quorate.site.read.xml import Element

LOCATION = re.compile(
    r"(?:(?P<role>\w+) )?resource (?P<pattern>pattern )?'(?P<name>\S+)'"
    r"(?: (?P<verb>prefers|avoids) node '(?P<node>\S+)' with score (?P<score>\S+))?"
)
TICKET = re.compile(r" depends on ticket '(\S+)'")
BETWEEN = ("Resource Sets:", "Rules:", "Enabled on:", "Disabled on:")


class ConstraintsSection(Section):
    """The constraints of one kind: location, order, colocation or ticket."""

    def __init__(self, kind: str, draft: Draft) -> None:
        super().__init__(draft)
        self._kind = kind
        self._target: dict[str, str] = {}
        """The resource of the locations that follow."""
        self._verb = ""

    def read(self, line: Line) -> None:
        if line.text in BETWEEN:
            return
        if line.label in ("Set Constraint", "Resource Set", "Resources"):
            self._read_set(line)
        elif line.label in ("Resource", "Resource pattern") and self._kind == "location":
            self._target = {"rsc" if line.label == "Resource" else "rsc-pattern": line.rest}
        elif line.label in ("Enabled on", "Disabled on", "Node", "Constraint") and self._target:
            self._open(self._location(line))
        elif line.label in ("Prefers", "Avoids"):
            self._verb = line.label.lower()
        elif line.text.startswith("node '") and self._target:
            [(key, name)] = self._target.items()
            text = f"resource{'' if key == 'rsc' else ' pattern'} '{name}' {self._verb} {line.text}"
            self._open(self._sentence(line._replace(text=text)))
        elif line.label or re.match(r"[\w-]+=", line.text):
            super().read(line)
        else:
            self._open(self._sentence(line))

    def _open(self, constraint: Element) -> None:
        self.take, self.rules = partial(set_attributes, constraint), [(-1, constraint)]

    def _location(self, line: Line) -> Element:
        names, own = apart(_words(line.rest))
        own |= self._target
        if line.label == "Constraint":
            return constraints.add(
                self.draft, "rsc_location", "location", own | {"id": "".join(names)}
            )
        [node] = names
        return constraints.place(self.draft, {"id": line.id, "node": node, "score": "", **own})

    def _sentence(self, line: Line) -> Element:
        if self._kind == "location" and (found := LOCATION.fullmatch(line.text)):
            return self._placed(found, line.id)
        text = re.sub(r"resource '(\S+)'", r"\1", TICKET.sub(r" ticket=\1", line.text))
        words = [*_words(text), f"id={line.id}"]
        if words[0] == "set":
            given = Arguments([*words[1:-1], "setoptions", words[-1]], {})
            return constraints.with_sets(self._kind, self.draft, given)
        if self._kind == "ticket" and (name := apart(words)[1].get("ticket")):
            return constraints.ticket(self.draft, Arguments([name, *words], {}))
        if self._kind == "colocation" and "with" in words:
            return constraints.colocation(self.draft, Arguments(words, {}))
        if self._kind != "order":
            raise NotUnderstood
        if words[0] in constraints.ACTIONS and words[2:3] == ["then"] and not apart(words)[0][4:]:
            words.insert(3, words[0])  # Pacemaker's default is the first action, not `start`
        return constraints.order(self.draft, Arguments(words, {}))

    def _placed(self, found: re.Match[str], name: str) -> Element:
        key = "rsc-pattern" if found["pattern"] else "rsc"
        own = {"id": name, key: found["name"], "role": found["role"] or ""}
        if not found["node"]:
            return constraints.add(self.draft, "rsc_location", f"location-{found['name']}", own)
        score = constraints.negated(found["score"]) if found["verb"] == "avoids" else found["score"]
        return constraints.place(self.draft, own | {"node": found["node"], "score": score})

    def _read_set(self, line: Line) -> None:
        if line.label == "Set Constraint":
            kind = self._kind
            self._open(constraints.add(self.draft, f"rsc_{kind}", f"{kind}_set", {"id": line.rest}))
        elif line.label == "Resources":
            (_, constraint), *_ = self.rules
            members = self.draft.add(constraint, "resource_set")
            self.take = partial(set_attributes, members)
            for name in line.rest.split(","):
                self.draft.add(members, "resource_ref", {"id": valid_id(name.strip("' "))})


def _words(text: str) -> list[str]:
    """Return the words of a line, with each option in brackets as `name=value`."""
    text = text.replace("(non-symmetrical)", "symmetrical=false").replace("(Options: ", "(")
    text = re.sub(r"\((Mandatory|Optional|Serialize)\)", r"kind=\1", text)
    text = re.sub(r"\(([\w-]+): ?", r"(\1=", text)
    return re.sub(r"\(([^()]*)\)", r" \1 ", text).split()
