"""A new rule or finding needs its steps in remedies*.txt. Unlike them, this starts no program."""

from suites.checks.selftest.advice.remedies import ADVICE, read


def test_each_advice_is_run_or_has_a_reason():
    assert {remedy.name for remedy in read("remedies*.txt")} == {*ADVICE}
