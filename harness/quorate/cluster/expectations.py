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
from quorate.record.expected_lines import NOT_ABOUT_DATA, Alarm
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

        `alarms` names the only alarms that may be among them, separated by spaces. An alarm about
        data is expected only by its name, and a VM that is active twice never. `on` names the
        only machines: nodes, or a guest's console as `alpha-web`. With `during_faults`, they are
        expected only from the first fault until 120 s after the last revert.

        Example:
            cluster.expects("EXT4-fs error", "the test breaks a disk", alarms="io_error", on=[host])

        Raises:
            re.error: the expression is not valid.
            ValueError: there is no such alarm.
        """
        re.compile(pattern)
        names = NOT_ABOUT_DATA if alarms is None else alarms.split()
        if unknown := sorted({*names} - {*Alarm}):
            raise ValueError(f"expects: no alarm {unknown[0]}, write some of {' '.join(Alarm)}")
        expected = ExpectedError(
            pattern=pattern,
            why=why,
            alarms=tuple(map(Alarm, names)),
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
        evidence: str = "",
        lengthens: Lengthened | None = None,
    ) -> None:
        """State a promise that no setting of the stack can keep in this test.

        A test that breaks it does not pass. With `evidence`, and with `most` or `lengthens`, its
        verdict is LIMIT. Without them it is ACCEPTED, as a risk that your project accepts. A cause
        with a known fix, a VM that ran twice and a lost write fail all the same.

        `rule` names the findings, as `I8.failure`, or `I8` for all of I8; several are separated by
        spaces. `subject` is a regular expression for the whole name of the guest, store or action,
        and may begin with the name of the objective. `evidence` is one for the journal lines that
        show the cause. `most` is the largest value. `why` is the fact of the stack behind it,
        `remedy` what helps.

        `lengthens` names the only time that the cause explains; the rest must meet the limit. That
        time begins with the first evidence. It ends with the `fault`, with the last evidence before
        the `fencing` or the guest's `start`, 15 s after the guest's first answer after a `restart`,
        or with the test if the guest cannot `stop`.

        Example:
            cluster.known_gap(
                "limit.writes",
                "the backup locks the database",
                "run it at night",
                evidence="^backup: ",
                most=90,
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
