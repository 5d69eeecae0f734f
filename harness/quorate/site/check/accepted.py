"""The accepted risks of a site: its file, its `.quorate-ignore`, and comments in its files."""

import re
from collections.abc import Collection, Iterator, Sequence

from quorate.errors import InputError
from quorate.risks.risk import Risk, accepting, never_accepted, why_not_accepted
from quorate.site.check import subjects
from quorate.site.rules.catalogue import rule_named
from quorate.site.secrets import masked
from quorate.site.site import Site

COMMENT = re.compile(r"(?:#|<!--)\s*quorate:\s*ignore\b(.*)", re.IGNORECASE)


def risks_of(site: Site) -> list[Risk]:
    """Return all that the owner of `site` has accepted, in whichever form.

    Raises:
        InputError: a line has no reason, or names no rule.
    """
    risks, known = [*site.files.risks], subjects.names_in(site)
    for source in site.files.sources:
        if source.kind == "ignore":
            risks += from_lines(source.text, source.name)
        else:
            comments = (line.partition("-->")[0] for line in COMMENT.findall(source.text))
            risks += (_risk(line, source.name, known) for line in comments)
    return risks


def from_lines(text: str, name: str) -> Iterator[Risk]:
    """Yield a risk for each line `RULE SUBJECT: REASON` of `text`, which is from the file `name`.

    Raises:
        InputError: a line has no reason, or names no rule.
    """
    return (_risk(line, name) for line in re.findall(r"^ *(\w.*)", text, re.MULTILINE))


def _risk(line: str, file: str, known: Collection[str] = ()) -> Risk:
    """With the `known` names of a cluster, the line may have no other subject: it may be prose."""
    words, _, reason = masked(line).partition(":")
    rule, *subject = words.split() or [""]
    risk = Risk(rule=rule, subject="".join(subject), reason=reason.strip())
    if subject[1:] or not risk.reason or (known and not risk.names <= {*known, subjects.WHOLE}):
        form = "write `RULE: your reason`, or `RULE SUBJECT: your reason`"
        raise InputError(f"{file}: ignore {rule}: {form}")
    rule_named(rule, f"{file}: ")
    return risk


def covering(risks: Sequence[Risk], rule: str, subject: str) -> tuple[Risk | None, str]:
    """Return the risk that covers a finding, or else why one that names it does not.

    A finding in files has no value. The bound of its risk is for the tests to keep.
    """
    if (harm := never_accepted(rule)) and any(risk.rule == rule for risk in risks):
        return None, f"nobody can accept {harm}"
    risk = accepting(risks, rule, subject, 0)
    return risk, "" if risk else why_not_accepted(risks, rule, subject, 0)
