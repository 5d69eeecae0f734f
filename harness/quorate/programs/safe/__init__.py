"""The source of quorate-safe, and its question for the harness.

In come a step, such as `stop alpha`, and what the running nodes answer. Out comes an `Aftermath`:
who has quorum, what runs where, and each harm. Nothing on the nodes changes.

Read `question.py` first, then `leaving.py`. `cli.py` adds the checks of the cluster's health.

It needs only the standard library of Python 3.9. People copy the program alone to their nodes, so
`quorate programs` packs these modules and those of `survival` into one file.
"""

from quorate.programs.safe.aftermath import Aftermath, Harm
from quorate.programs.safe.question import forecast, why_not
from quorate.programs.safe.shell import Ask, Unanswered, ask

__all__ = ["Aftermath", "Ask", "Harm", "Unanswered", "ask", "forecast", "why_not"]
