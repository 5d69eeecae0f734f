"""Constraints, as pcs prints them: with options in brackets up to 0.11.5, later as sentences."""

import re
from functools import partial

from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pcs import constraints
from quorate.site.read.pcs.arguments import Arguments, split_words_and_settings, valid_id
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
        """Add the constraint that `line` begins, or add `line` to the open constraint."""
        if line.text in BETWEEN:
            return
        if line.label in ("Set Constraint", "Resource Set", "Resources"):
            self._read_set(line)
        elif line.label in ("Resource", "Resource pattern") and self._kind == "location":
            self._target = {"rsc" if line.label == "Resource" else "rsc-pattern": line.rest}
        elif line.label in ("Enabled on", "Disabled on", "Node", "Constraint") and self._target:
            self._open_constraint(self._add_old_location(line))
        elif line.label in ("Prefers", "Avoids"):
            self._verb = line.label.lower()
        elif line.text.startswith("node '") and self._target:
            [(key, name)] = self._target.items()
            text = f"resource{'' if key == 'rsc' else ' pattern'} '{name}' {self._verb} {line.text}"
            self._open_constraint(self._add_from_sentence(line._replace(text=text)))
        elif line.label or re.match(r"[\w-]+=", line.text):
            super().read(line)
        else:
            self._open_constraint(self._add_from_sentence(line))

    def _open_constraint(self, constraint: Element) -> None:
        """Let the next lines of settings and rules go to `constraint`."""
        self.take, self.rules = partial(set_attributes, constraint), [(-1, constraint)]

    def _add_old_location(self, line: Line) -> Element:
        """Add the location of a `line` such as `Node: east (score:50)`, for the last resource."""
        names, attributes = split_words_and_settings(_words_with_options(line.rest))
        attributes |= self._target
        if line.label == "Constraint":
            return constraints.add_constraint(
                self.draft, "rsc_location", "location", attributes | {"id": "".join(names)}
            )
        [node] = names
        return constraints.add_node_score(
            self.draft, {"id": line.id, "node": node, "score": "", **attributes}
        )

    def _add_from_sentence(self, line: Line) -> Element:
        """Add the constraint that `line` states in words, as `start disk then start web`."""
        if self._kind == "location" and (location := LOCATION.fullmatch(line.text)):
            return self._add_location(location, line.id)
        text = re.sub(r"resource '(\S+)'", r"\1", TICKET.sub(r" ticket=\1", line.text))
        words = [*_words_with_options(text), f"id={line.id}"]
        if words[0] == "set":
            arguments = Arguments([*words[1:-1], "setoptions", words[-1]], {})
            return constraints.add_set_constraint(self._kind, self.draft, arguments)
        if self._kind == "ticket" and (name := split_words_and_settings(words)[1].get("ticket")):
            return constraints.add_ticket(self.draft, Arguments([name, *words], {}))
        if self._kind == "colocation" and "with" in words:
            return constraints.add_colocation(self.draft, Arguments(words, {}))
        if self._kind != "order":
            raise NotUnderstood
        has_first_action = words[0] in constraints.ACTIONS and words[2:3] == ["then"]
        if has_first_action and len(split_words_and_settings(words)[0]) <= 4:
            words.insert(3, words[0])  # Pacemaker's default is the first action, not `start`
        return constraints.add_order(self.draft, Arguments(words, {}))

    def _add_location(self, location: re.Match[str], constraint_id: str) -> Element:
        """Add the location constraint for a match of `LOCATION`."""
        key = "rsc-pattern" if location["pattern"] else "rsc"
        attributes = {"id": constraint_id, key: location["name"], "role": location["role"] or ""}
        if not location["node"]:
            return constraints.add_constraint(
                self.draft, "rsc_location", f"location-{location['name']}", attributes
            )
        score = (
            constraints.negate_score(location["score"])
            if location["verb"] == "avoids"
            else location["score"]
        )
        return constraints.add_node_score(
            self.draft, attributes | {"node": location["node"], "score": score}
        )

    def _read_set(self, line: Line) -> None:
        """Begin a constraint with sets, or add the resource set in `line` to the open one."""
        if line.label == "Set Constraint":
            kind = self._kind
            self._open_constraint(
                constraints.add_constraint(
                    self.draft, f"rsc_{kind}", f"{kind}_set", {"id": line.rest}
                )
            )
        elif line.label == "Resources":
            (_, constraint), *_ = self.rules
            members = self.draft.add(constraint, "resource_set")
            self.take = partial(set_attributes, members)
            for name in line.rest.split(","):
                self.draft.add(members, "resource_ref", {"id": valid_id(name.strip("' "))})


def _words_with_options(text: str) -> list[str]:
    """Return the words of a line, with each option in brackets as `name=value`."""
    text = text.replace("(non-symmetrical)", "symmetrical=false").replace("(Options: ", "(")
    text = re.sub(r"\((Mandatory|Optional|Serialize)\)", r"kind=\1", text)
    text = re.sub(r"\(([\w-]+): ?", r"(\1=", text)
    return re.sub(r"\(([^()]*)\)", r" \1 ", text).split()
