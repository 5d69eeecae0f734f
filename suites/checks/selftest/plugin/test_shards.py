"""Shards hold each selected test once, and take about equally long."""

import pytest
from hypothesis import given, settings, strategies
from quorate.pytest_plugin.shards import cut

from suites.checks.selftest.plugin.inner_run import run

pytest_plugins = ["pytester"]
SUITE = "\n".join(f"def test_{name}(): pass" for name in "abcdz")


def shard(suite, *options):
    result = run(suite, SUITE, "--collect-only", "--verbosity=-1", "-k", "not test_z", *options)
    return [line for line in result.outlines if "::" in line]


def test_stored_durations_decide(suite):
    first, second = shard(suite, "--shard=1/2"), shard(suite, "--shard=2/2")
    assert [test[-1] for test in first + second] == [*"acbd"]
    module = first[0].partition(".py")[0].replace("/", ".")
    cases = (f'<testcase classname="{module}" name="test_{name}" time="99"/>' for name in "ad")
    (suite.mkdir("run") / "junit.xml").write_text(f"<testsuite>{''.join(cases)}</testsuite>")
    assert shard(suite, "--shard=1/2", "--shard-by=run") == second[1:]


@pytest.mark.parametrize("text", ["0/2", "3/2", "1", "", "1/2 --shard-by=gone", "1/2 --shard-by=."])
def test_a_mistake_is_refused(suite, text):
    with pytest.raises(pytest.UsageError, match=r"as 1/4|name the folder of a run"):
        suite.parseconfigure(*f"--shard={text}".split())


@settings(derandomize=True, max_examples=30, deadline=None, database=None)
@given(strategies.lists(strategies.integers(1, 600), min_size=1), strategies.integers(1, 9))
def test_shards_differ_by_one_test_at_most_in_any_order(lengths, count):
    tests = {str(number): length for number, length in enumerate(lengths)}
    shards = cut(tests, count)
    sums = [sum(map(tests.get, shard)) for shard in shards]
    assert sorted(test for shard in shards for test in shard) == sorted(tests)
    assert max(sums) - min(sums) <= max(lengths)
    assert cut(dict(reversed(tests.items())), count) == shards
