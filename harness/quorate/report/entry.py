"""What the page says of one result: its promise, its worst outage, its losses, its evidence."""

import re
from collections.abc import Iterator
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from quorate.judge.allowances import allowed_restart_s
from quorate.judge.judgement import Judgement, Service, Verdict
from quorate.judge.measures.write_loss import Losses, guest_of
from quorate.judge.results import Measured
from quorate.record.finding import Finding
from quorate.record.rules.promises import beside
from quorate.report.failure import statement_of
from quorate.report.limits import Row, limit_row
from quorate.report.manual import Section, about_test
from quorate.report.recorded import SUMMARY, Recorded, summary_of
from quorate.report.remedies import remedy_of
from quorate.report.sentences import losses
from quorate.report.verdicts import format_finding, services
from quorate.runs import test_file
from quorate.runs.confirmation import how_often
from quorate.runs.results import Result

NAME = re.compile(r"(?P<function>[^[]*)(?:\[(?P<variant>.*?)\]?)?", re.DOTALL)
"""The id of a test, or the name of its folder."""
ACRONYMS = re.compile(
    r"(?i)\b(cib|dc|dns|drbd|ftp|http|kvm|lan|lvm|nfs|oom|qemu|raid|smtp|vm)\b|\bcpu(?=s?\b)"
)
TITLES = {
    "guest is moved by a person": "guest is moved by the administrator",
    "when a person stops pacemaker": "when the administrator stops pacemaker",
    "when a person fences": "when the administrator fences",
    "when a daemon stands still": "when a daemon hangs",
    "the kernel ends it to free memory": "the oom killer kills it",
    "the processors of": "the cpus of",
    "returns after a$": "returns after a fault",
    "boots without its$": "boots without a mount or a network",
}
"""Plainer words for some shipped tests, by pattern. Their names stay, for stored runs."""


class Longest(NamedTuple):
    """The longest outage of a service. One that misses its limit or never ends sorts last."""

    missed: bool
    length_s: float
    subject: str
    """The guest, or its store, as `web.redis`."""
    access: str
    """`reads` or `writes`."""
    limit_s: float
    """0 if the test states none."""
    over: bool
    restart_s: float = 0.0
    """The part of the limit in which an own VM was seen to stop and to boot."""

    @property
    def service(self) -> str:
        """What was out, as `web.redis writes`."""
        return f"{self.subject} {self.access}"

    @property
    def guest(self) -> str:
        """The guest whose service was out."""
        return guest_of(self.subject)

    @property
    def length(self) -> str:
        """The outage's seconds as text, with enough decimals to show a missed limit."""
        return beside(self.length_s, self.limit_s)


class Entry:
    """One result of a test. `number` is its place on the page."""

    def __init__(self, number: int, result: Result) -> None:
        self.number = number
        self.result = result
        self.judged = result.judged
        self.about = test_file.read(result.folder.parent if result.ran_again else result.folder)
        self.function, self.variant = function_and_variant(result.test)
        self.promise = promise_of(self.about.model_copy(update={"id": result.test}))
        self.title = title_of(result.test)
        self.statement = statement_of(result.folder, result.judged)
        self.how_often = how_often(result.folder)
        self.damaged_stores = damaged_stores(result.judged)
        self.allowed_losses = allowed_losses(result.judged)
        self.unread_stores = unread_stores(result.judged)
        self.services = services(result.judged)
        self.outages = [*longest_outages(result.judged)]
        self.worst = max(self.outages, default=None)

    @cached_property
    def recorded(self) -> Recorded:
        """The summary of this test's record; an empty one if the test was not observed."""
        return summary_of(self.result.folder) if self.is_observed else Recorded()

    @property
    def is_observed(self) -> bool:
        """Whether clients used the guests. A test of the installation has none."""
        return bool(self.judged.reads)

    @property
    def limits(self) -> list[tuple[Measured, Row]]:
        """Each objective of the test, with its row in the table of limits."""
        return [(objective, limit_row(objective)) for objective in self.judged.limits]

    def sentence_of(self, finding: Finding) -> str:
        """Return the sentence of a `finding` of this result."""
        return format_finding(self.judged, finding)

    @property
    def remedy(self) -> str:
        """What to do if the result is invalid."""
        return remedy_of(self.judged)

    @property
    def worst_of_others(self) -> Longest | None:
        """The longest outage of any other guest than that with the worst one."""
        if not self.worst:
            return None
        others = [outage for outage in self.outages if outage.guest != self.worst.guest]
        return max(others, default=None)

    def met(self, limit: Measured) -> bool | None:
        """Return whether a limit was met; None if the test ended before that was known."""
        if limit.is_of("limit.lost_writes"):
            unknown = limit.subject in map(guest_of, self.unread_stores)
        else:
            unknown = _is_unended(self.judged, limit.subject, limit.rule.removeprefix("limit."))
        return None if unknown and limit.met else limit.met

    @property
    def manual(self) -> list[Section]:
        """The manual's findings that may explain a failure whose cause is not known."""
        has_cause = self.statement and self.statement.cause
        if self.judged.verdict is not Verdict.FAIL or has_cause:
            return []
        return about_test(self.result.test)

    @property
    def files(self) -> list[Path]:
        """The record, the verdict and the evidence."""
        files = self.result.folder.glob("*")
        return sorted(file for file in files if file.is_file() and file.name != SUMMARY)


def function_and_variant(test: str) -> tuple[str, str]:
    """Return the function and the parameters in the id `test`."""
    match = NAME.fullmatch(test)
    assert match, "it matches any text"
    return match["function"], match["variant"] or ""


def title_of(test: str) -> str:
    """Return the words of a test's name."""
    name = (
        re.split(r"[.:]", function_and_variant(test)[0])[-1].removeprefix("test_").replace("_", " ")
    )
    for words, plainer in TITLES.items():
        name = re.sub(words, plainer, name)
    return ACRONYMS.sub(lambda word: word[0].upper(), name.capitalize())


def title_with_variant(test: str) -> str:
    """Return the words of a test's name with its parameters, as `Guest moves [web]`."""
    _, variant = function_and_variant(test)
    return f"{title_of(test)} [{variant}]" if variant else title_of(test)


def promise_of(about: test_file.About) -> str:
    """Return the first paragraph of a test's docstring, or else the words of its name."""
    first = re.split(r"\n\s*\n", about.promise.strip())[0]
    return " ".join(first.split()) or title_of(about.id)


def damaged_stores(judged: Judgement) -> list[str]:
    """Return the stores that did not keep the writes as they acknowledged them."""
    whole = (Losses(), losses({}))  # an earlier release stored the sentence
    return [store for store, store_losses in judged.losses.items() if store_losses not in whole]


def allowed_losses(judged: Judgement) -> list[str]:
    """Return each limit that allows the loss of writes, if some were lost within it."""
    return [
        f"{limit.value:.0f} on {limit.subject}, limit {limit.limit:.0f}: {limit.facts['objective']}"
        for limit in judged.limits
        if limit.is_of("limit.lost_writes") and limit.met and limit.value
    ]


def unread_stores(judged: Judgement) -> list[str]:
    """Return the stores of which nobody knows whether they kept their writes."""
    return [store for store in judged.acknowledged if store not in judged.losses]


def longest_outages(judged: Judgement) -> Iterator[Longest]:
    """Yield the longest outage of the reads and of the writes of each service that had one."""
    for subject, service in judged.reads.items():
        yield from _longest_of_service(judged, subject, "reads", service)
    for subject, service in judged.writes.items():
        yield from _longest_of_service(judged, subject, "writes", service)


def _longest_of_service(
    judged: Judgement, subject: str, access: str, service: Service
) -> Iterator[Longest]:
    """Yield the longest outage of `service`, or that of each stage if each has its own limit."""
    rule = f"limit.{access}"
    limits = [limit for limit in judged.limits if (limit.rule, limit.subject) == (rule, subject)]
    is_unended = _is_unended(judged, subject, access)
    if len(limits) > 1 and not is_unended:
        for stage in limits:
            if stage.value and stage.limit:
                yield Longest(
                    missed=stage.value > stage.limit,
                    length_s=stage.value,
                    subject=subject,
                    access=access,
                    limit_s=stage.limit,
                    over=True,
                    restart_s=allowed_restart_s(stage),
                )
    elif outage := max(service.outages, key=lambda outage: outage.length_s, default=None):
        stated = [(limit.limit, allowed_restart_s(limit)) for limit in limits if limit.limit]
        limit_s, restart_s = min(stated, default=(0.0, 0.0))
        missed = is_unended or 0 < limit_s < outage.length_s
        yield Longest(missed, outage.length_s, subject, access, limit_s, outage.over, restart_s)


def _is_unended(judged: Judgement, subject: str, access: str) -> bool:
    """Return whether the reads or writes (`access`) of `subject` were still out at the end."""
    return any(
        (finding.rule, finding.subject) == (f"unended.{access}", subject)
        for finding in judged.broken
    )
