"""A rule: a function that yields the places of a mistake. Its docstring is what the user reads.

The docstring has three paragraphs: the mistake, what happens and when, and what to write instead.
A word in capitals in the last one stands for a name, which the function yields with the place.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from difflib import get_close_matches
from typing import Literal, NamedTuple

from quorate.site.edits.fix import FixLabel
from quorate.site.read.source import Place, Remark
from quorate.site.remedy import Names
from quorate.site.rules import hit as form
from quorate.site.site import Site

Severity = Literal["error", "warning", "note", "upgrade"]
"""`error`: one fault leaves a service down, runs it twice or loses writes. `warning`: that is only
a guess, it takes a second fault, or a test of the twin fails. Each of both alerts in `monitor`."""
Stops = Literal["faults", "splits", "divergence", "nothing"]
"""What it keeps from an existing cluster. `faults`: each one, if it is an error. `splits`: a cut
after which both sides can fence. `divergence`: it has the fix for a cut that lets DRBD diverge."""
About = Literal["cluster", "forecast", "copies", "syntax", "refusal", "reading"]
"""`forecast`: an outage, whatever its cause. `copies`: the files of two nodes differ. `syntax`: a
program refuses its file. `refusal`: so it does, but Quorate has read the file.
`reading`: Quorate does not understand a line."""
Reason = Literal[
    "fencing", "quorum", "promotion", "unmanaged", "standby", "failures", "move", "handler",
    "file", "program", "interface", "network", "hardware", "start", "unreached", "not included",
    "unknown", "lost node",
]  # fmt: skip
"""A kind of reason for which a service is down in the forecast."""


class Hit(NamedTuple):
    """One place of a mistake."""

    place: Place
    text: str
    names: Names = frozendict()
    causes: tuple[str, ...] = ()
    """Kinds of reason. It is only a consequence of a broken rule that `explains` one of them."""
    unless: str = ""
    """What the files do not show, and may put it right. It is then at most a warning."""


Hits = Iterator[tuple[Place, str] | tuple[Place, str, Names] | Hit | form.Hit]
Find = Callable[[Site], Hits]
InUse = Callable[[Site], Severity]


@dataclass(frozen=True)
class Rule:
    """A known mistake."""

    name: str
    severity: Severity
    title: str
    consequence: str
    instead: str
    manual: str
    """The first words of a heading in docs/findings.md, if the lab has measured it."""
    find: Find
    in_use: InUse | None = None
    """Its severity with the versions that a site runs today, if that depends on them."""
    stops: Stops = "faults"
    explains: tuple[Reason, ...] = ()
    about: About = "cluster"
    fix: FixLabel | None = None
    """The title and the price of the fix, if a hit can have edits."""
    proved_by: str = ""
    """A pattern of `proofs.py`. Without one, a fix gets the test of its settings' topic."""
    is_race: bool = False
    """Whether the harm comes only in some runs of that test."""

    @property
    def is_unread(self) -> bool:
        """Whether it says that a part of the cluster was not checked."""
        return self.about in ("reading", "syntax")

    def on(self, site: Site) -> Rule:
        """Return the rule with the severity that it has for a site."""
        return replace(self, severity=self.in_use(site)) if self.in_use else self

    def hits(self, site: Site) -> list[form.Hit]:
        """Return each place of the mistake in `site` once."""
        alike: dict[tuple[Place, str], list[form.Hit]] = {}
        for hit in self.find(site):
            if not isinstance(hit, form.Hit):
                old = Hit(*hit)
                hit = form.Hit(  # noqa: PLW2901
                    old.place, old.text, names=old.names, causes=old.causes, unless=old.unless
                )
            alike.setdefault((hit.place, hit.text), []).append(hit)
        return [form.as_one(alike[key]) for key in sorted(alike)]

    def remarks(self, site: Site) -> tuple[Remark, ...]:
        """Return the places and the texts of `hits`."""
        return tuple(Remark(hit.place, hit.text) for hit in self.hits(site))


def rule(
    severity: Severity,
    manual: str = "",
    in_use: InUse | None = None,
    *,
    stops: Stops = "faults",
    explains: Iterable[Reason] = (),
    about: About = "cluster",
    fix: FixLabel | None = None,
    proved_by: str = "",
    is_race: bool = False,
) -> Callable[[Find], Rule]:
    """Make a rule of a function. By default an error stops each fault on an existing cluster."""

    def make(find: Find) -> Rule:
        title, what, instead = (" ".join(p.split()) for p in (find.__doc__ or "").split("\n\n"))
        name = find.__name__.replace("_", "-")
        return Rule(
            name,
            severity,
            title,
            what,
            instead,
            manual,
            find,
            in_use,
            stops,
            tuple(explains),
            about,
            fix,
            proved_by,
            is_race,
        )

    return make


def meant(word: str, known: Iterable[str]) -> str:
    """Return a question for the known word that is nearly the same, or ""."""
    close = get_close_matches(word[:80].lower(), [*known], n=1, cutoff=0.85)
    return "".join(f"; did you mean {one}?" for one in close)


def shared(uses: Iterable[tuple[str, str, Place]]) -> Iterator[tuple[Place, str]]:
    """Yield each value that two owners have. A use is a value, its owner and its place."""
    first: dict[str, str] = {}
    for value, owner, place in uses:
        if value and first.setdefault(value, owner) != owner:
            yield place, f"{first[value]} and {owner} both have {value}"
