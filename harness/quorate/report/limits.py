"""Objectives in a customer's words: what was measured, its value, its limit."""

from typing import NamedTuple, cast

from quorate.judge.allowances import allowed_restart_s
from quorate.record.finding import Finding
from quorate.record.rules.promises import beside, with_restart
from quorate.report.sentences import sentence

WHAT = {
    "limit.reads": "longest outage",
    "limit.echoes": "longest time without a ping reply",
    "limit.writes": "longest outage of writes",
    "limit.lost_writes": "lost writes",
    "limit.redundant": "time until both replicas are up to date",
    "membership": "time to detect the failure",
    "fenced": "time to fence the node",
    "promoted": "time to promote the replica",
    "started": "time to start the VM",
    "answer": "time until it answers",
}
"""By rule, or by the moment that ends a phase."""


class Row(NamedTuple):
    """A line in the table of limits."""

    what: str
    measured: str = ""
    limit: str = ""


def row(one: Finding) -> Row:
    """Return an objective in columns. One that has only a sentence fills the first."""
    what = WHAT.get(str(one.facts.get("phase", one.rule)))
    if what is None or one.value is None or one.limit is None:
        return Row(sentence(one))
    if one.is_of("limit.lost_writes"):
        return Row(f"{one.subject}: {what}", f"{one.value:.0f}", f"{one.limit:.0f}")
    measured, limit, facts = f"{beside(one.value, one.limit)} s", f"{one.limit:.4g} s", one.facts
    limit += with_restart(allowed_restart_s(one))
    if facts.get("spared_s"):
        measured += ", in part calculated"
    if facts.get("further"):
        further = beside(*(cast(float, facts[key]) for key in ("further_s", "most_further_s")))
        measured += f", and {facts['further']} more of {further} s in all"
        limit += f", and {facts['most_further']} more of {facts['most_further_s']:.4g} s in all"
    return Row(f"{one.subject}: {what}", measured, limit)


def missed(one: Finding) -> str:
    """Return the sentence of a missed limit, or "" for any other finding."""
    found = row(one) if one.is_of("limit") and "text" not in one.facts else Row("")
    return found.limit and f"{found.what} {found.measured} (limit {found.limit})."
