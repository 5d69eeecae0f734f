"""What a test tells the judge to expect: log lines, known gaps, fencing."""

import re
from collections.abc import Iterable

from quorate.plan.elements import Node
from quorate.record.events import (
    ExpectedError,
    FencingAllowed,
    KnownGap,
)
from quorate.record.events.trial import Lengthened, Occasion
from quorate.record.expected_lines import Alarm
from quorate.record.rules.catalogue import RULES
from quorate.record.timeline import Timeline

GROUPS = {name.partition(".")[0] for name, rule in RULES.items() if rule.explained_by}
RULE = re.compile(rf"(I\d+|{'|'.join(GROUPS)})(\.\w+)*")
"""The name of a rule for a broken promise."""


def names_rules(text: str) -> bool:
    """Return whether a text has one rule or more, and nothing else."""
    return bool(text) and all(map(RULE.fullmatch, text.split()))


class Expectations:
    """The methods of `Cluster` that only write to the record."""

    timeline: Timeline

    def expects(
        self,
        pattern: str,
        why: str,
        *,
        alarms: str | None = None,
        on: Iterable[Node | str] | None = None,
        during_faults: bool = False,
    ) -> None:
        """Expect log lines that match a regular expression, from now on in this test.

        The expression is searched in `who: text`, for example `kernel: drbd web: ...`. The verdict
        counts these lines as known, with the reason `why`.

        `alarms` names the only alarms that may be among them, separated by spaces. `on` names the
        only machines: nodes, or a guest's console as `alpha-web`. With `during_faults`, they are
        expected only from the first fault until 120 s after the last revert.

        Example:
            cluster.expects("EXT4-fs error", "the test breaks a disk", alarms="io_error", on=[host])

        Raises:
            re.error: the expression is not valid.
            ValueError: there is no such alarm.
        """
        re.compile(pattern)
        if unknown := sorted({*(alarms or "").split()} - {*Alarm}):
            raise ValueError(f"expects: no alarm {unknown[0]}, write some of {' '.join(Alarm)}")
        expected = ExpectedError(
            pattern=pattern,
            why=why,
            alarms=None if alarms is None else tuple(map(Alarm, alarms.split())),
            machines=None if on is None else tuple(map(str, on)),
            during_faults=during_faults,
        )
        self.timeline.note(expected)

    def known_gap(
        self,
        rule: str = "",
        why: str = "",
        remedy: str = "",
        *,
        subject: str = "",
        most: float | None = None,
        strict: bool = True,
        evidence: str = "",
        lengthens: Lengthened | None = None,
    ) -> None:
        """State a promise that the stack under test cannot keep in this test.

        `rule` names the findings that belong to it, as `record/rules/` lists them:
        `I8.failure`, or `I8` for all of I8; several are separated by spaces. `subject` is a regular
        expression for the whole name of the guest, store or action, and may begin with the name of
        the objective. `most` is the largest value. Such a finding is reported as a known gap, and
        does not fail the test. If the cluster returns without one, the test fails: the gap has
        closed. For a race that the stack loses only in some runs, give `strict=False`. A second
        copy of a guest, a second primary and a lost write are never known gaps.
        `evidence` is a regular expression for the journal lines that show the cause: without such
        a line there is no gap. `lengthens` names the phase that the cause lengthens: only that time
        is taken off, and all limits stand. docs/reference/judging.md explains the phases.

        `why` is the fact of the stack behind it, `remedy` what the administrator can do.

        Example:
            cluster.known_gap(
                "I4.stayed",
                "a guest whose writes DRBD holds does not shut down",
                "a shorter timeout of its stop operation shortens it",
            )

        Raises:
            ValueError: there is no rule, so every finding would belong to it.
            re.error: an expression is not valid.
        """
        if not names_rules(rule):
            raise ValueError("known_gap: name a rule, as I8.failure")
        re.compile(subject)
        re.compile(evidence)
        gap = KnownGap(
            rule=rule,
            subject=subject,
            most=most,
            strict=strict,
            evidence=evidence,
            lengthens=lengthens,
            why=why,
            remedy=remedy,
        )
        self.timeline.note(gap)

    def allow_fencing(self, node: Node, why: str, *, when: Occasion | None = None) -> None:
        """Allow that a node is fenced once in this test, though no fault hits it.

        `why` is the fact of the stack that makes it right. With `when` it is allowed only in the
        minute after the "quorum returns", or when "a stop fails" on that node.

        Example:
            cluster.allow_fencing(last, "its guest cannot be stopped while DRBD holds its writes")
        """
        self.timeline.note(FencingAllowed(node=node.name, why=why, when=when))
