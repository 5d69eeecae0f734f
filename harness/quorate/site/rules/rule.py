"""A rule: a function that yields the places of a mistake. Its docstring is what the user reads.

The docstring has three paragraphs: the mistake, what happens and when, and what to write instead.
A word in capitals in the last one stands for a name, which the function yields with the place.
What it yields is a `Hit`; see `hit.py`.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from typing import Literal

from quorate.site.edits.fix import FixLabel
from quorate.site.read.source import Place, Remark
from quorate.site.rules.hit import Hit, Hits, as_one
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
        """Whether the rule says that a part of the cluster was not checked."""
        return self.about in ("reading", "syntax")

    def on(self, site: Site) -> Rule:
        """Return the rule with the severity that it has for a site."""
        return replace(self, severity=self.in_use(site)) if self.in_use else self

    def hits(self, site: Site) -> list[Hit]:
        """Return each place of the mistake in `site` once."""
        alike: dict[tuple[Place, str], list[Hit]] = {}
        for hit in self.find(site):
            alike.setdefault((hit.place, hit.text), []).append(hit)
        return [as_one(alike[key]) for key in sorted(alike)]

    def remarks(self, site: Site) -> tuple[Remark, ...]:
        """Return the place and the text of each hit of this rule in `site`."""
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
    """Return a decorator that turns a function which yields hits into a `Rule`.

    By default an error stops each fault on an existing cluster.
    """

    def make(find: Find) -> Rule:
        """Return the `Rule` for `find`, with the three paragraphs of its docstring as the texts."""
        paragraphs = (find.__doc__ or "").split("\n\n")
        title, what, instead = (" ".join(paragraph.split()) for paragraph in paragraphs)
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
