"""The statement of a failure, as a test's folder keeps it. `report/failure.py` makes it."""

import re
from pathlib import Path

from pydantic import BaseModel, ValidationError

from quorate.files import write_text
from quorate.judge.known_causes import TABLE

FILE = "failure.json"
OLD_RULE = re.compile(r"`quorate rules ([a-z0-9-]+)`")
OLD_KNOWN_CAUSE = re.compile(r"\(([a-z]+(?:-[a-z]+)+)\)\.(?: Fix: |$)")
"""Up to version 0.9.0, a statement had the names of its causes only in its sentences."""
KNOWN_CAUSES = frozenset(cause.name for cause in TABLE)


class Statement(BaseModel):
    """A failure in a few sentences. What is not known is empty."""

    what: str
    """What clients suffered, and where the recovery stopped."""
    step: str = ""
    """The step of the recovery that failed or took too long."""
    fault: str = ""
    """What the test had injected when the promise was broken."""
    cause: str = ""
    """The chain that the evidence shows, back to its first link."""
    fetch: str = ""
    """What may show the cause, if none was found."""
    fix: str = ""
    known_cause: str = ""
    """The name of `cause` in the table of known causes, if it has one."""
    failed_for: list[str] = []
    """The rules of `quorate check` and the known causes behind the failure; the leading first."""
    known: list[str] = []
    """The known causes of its other broken promises, each with its fix."""
    new_before: list[str] = []
    """Rare lines of the nodes' logs before the cause, or before the failure. No rule took them."""
    differences: list[str] = []
    """Where Corosync or DRBD ran otherwise than their files say, if that is not the cause."""
    also: list[str] = []
    """Rules of `quorate check` that the cluster breaks. They had no part, so only JSON has them."""

    @property
    def parts(self) -> dict[str, str]:
        """The sentences that follow `what`, by their labels, as `Cause` and `Fix`."""
        differences = "" if self.cause else "; ".join(self.differences)
        parts = {
            "Cause": self._cause_with_fault if self.fault else self.cause,
            "Cause not found": f"fetch {self.fetch}." if self.fetch and not self.fault else "",
            "Fix": self.fix,
            "Also": " ".join(self.known).removeprefix("Cause: "),
            "Not as in the files": differences and f"{differences}.",
        }
        return {label: text for label, text in parts.items() if text}

    @property
    def _cause_with_fault(self) -> str:
        """The text of the cause that begins with the injected fault; "" if no more is known."""
        first = f"the test injected a fault ({self.fault})."
        if self.cause:
            return f"{first} The cluster did not cope, because {self.cause}"
        return (
            f"{first} Why the cluster did not cope is not known: fetch {self.fetch}."
            if self.fetch
            else ""
        )

    @property
    def lines(self) -> list[str]:
        """The whole statement as lines for a terminal."""
        parts = (f"{label}: {text}" for label, text in self.parts.items())
        lines = [self.what, *parts]
        if self.new_before:
            lines.append("New just before:")
            lines += [f"  | {line}" for line in self.new_before]
        return lines

    def write(self, test: Path) -> None:
        """Store the statement as failure.json in the folder `test`."""
        write_text(test / FILE, self.model_dump_json(indent=1) + "\n")


def read_statement(test: Path) -> Statement | None:
    """Return the stored statement of a test, if it has one that can be read."""
    try:
        statement = Statement.model_validate_json((test / FILE).read_bytes())
    except OSError, ValidationError:
        return None
    if "failed_for" in statement.model_fields_set:
        return statement
    return _with_names_of_old_sentences(statement)


def _with_names_of_old_sentences(statement: Statement) -> Statement:
    """Return a statement of version 0.9.0 or earlier with its `known_cause` and `failed_for`."""
    leading = OLD_KNOWN_CAUSE.search(statement.cause)
    known_cause = leading[1] if leading and leading[1] in KNOWN_CAUSES else ""
    names = [known_cause, *OLD_RULE.findall(statement.fix)]
    for explanation in statement.known:
        names += [name for name in OLD_KNOWN_CAUSE.findall(explanation) if name in KNOWN_CAUSES]
    failed_for = [name for name in dict.fromkeys(names) if name]
    return statement.model_copy(update={"known_cause": known_cause, "failed_for": failed_for})
