"""The line about accepted risks that cover nothing in the tests of a run."""

from collections.abc import Iterator, Mapping, Sequence

from quorate.errors import one_line
from quorate.judge.judgement import Judgement
from quorate.record.test_names import names_of_test
from quorate.risks.risk import Risk
from quorate.site.check.unused_risks import Reader, readers_of, tests_named_by
from quorate.text import named


def unused_in_tests(risks: Sequence[Risk], verdicts: Mapping[str, Judgement]) -> Iterator[str]:
    """Yield a line for those of `risks` that name no broken promise in `verdicts`, by test.

    An entry for a test that has not run is left out.
    """
    breaches = [breach for judged in verdicts.values() for breach in judged.breaches]
    tests_run = {name for test in verdicts for name in names_of_test(test)}
    unused = []
    for risk in dict.fromkeys(risks):
        if readers_of(risk) != {Reader.TESTS} or not tests_named_by(risk) <= tests_run:
            continue
        if not any(breach.is_named_by(risk) for breach in breaches):
            unused.append(risk.label)
    if unused and verdicts:
        yield one_line(f"Accepted risks that cover nothing in these tests: {named(unused)}")
