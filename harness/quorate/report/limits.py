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
    "off": "time to switch the node off",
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


def limit_row(objective: Finding) -> Row:
    """Return `objective` in columns. If it has only a sentence, that fills the first."""
    what = WHAT.get(str(objective.facts.get("phase", objective.rule)))
    if what is None or objective.value is None or objective.limit is None:
        return Row(sentence(objective))
    if objective.is_of("limit.lost_writes"):
        return Row(
            f"{objective.subject}: {what}", f"{objective.value:.0f}", f"{objective.limit:.0f}"
        )
    measured, limit, facts = (
        f"{beside(objective.value, objective.limit)} s",
        f"{objective.limit:.4g} s",
        objective.facts,
    )
    limit += with_restart(allowed_restart_s(objective))
    if facts.get("spared_s"):
        measured += ", in part calculated"
    if facts.get("further"):
        further = beside(*(cast(float, facts[key]) for key in ("further_s", "most_further_s")))
        measured += f", and {facts['further']} more of {further} s in all"
        limit += f", and {facts['most_further']} more of {facts['most_further_s']:.4g} s in all"
    return Row(f"{objective.subject}: {what}", measured, limit)


def missed_limit_sentence(finding: Finding) -> str:
    """Return the sentence of a missed limit, or "" for any other `finding`."""
    if not finding.is_of("limit") or "text" in finding.facts:
        return ""
    columns = limit_row(finding)
    if not columns.limit:
        return ""
    return f"{columns.what} {columns.measured} (limit {columns.limit})."
