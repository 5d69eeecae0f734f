"""What differs between two verdicts, and the repeats of a test."""

import json

import pytest
from quorate.runs.repeats import repeated
from quorate.runs.store import differences

from suites.checks.selftest.verdicts import (
    HEALTHY,
    PHASE,
    service,
    verdict,
    verdict_of_reads,
)


@pytest.mark.parametrize(
    ("now", "lines"),
    [
        ({}, []),
        ({"verdict": "fail"}, ["verdict: was pass, is fail"]),
        (
            {"losses": {"web.redis": "lost 1 (3)"}, "acknowledged": {"web.redis": 61}},
            [
                "acknowledged.shop.file: was 60, is nothing",
                "losses.web.redis: was no write lost, is lost 1 (3)",
            ],
        ),
        (
            {"echoes": HEALTHY["echoes"] | {"shop": service(phases=[PHASE])}},
            [f"echoes.shop.phases: was [], is {json.dumps([PHASE], ensure_ascii=False)}"],
        ),
    ],
    ids=["the same", "a word", "a part", "deeper"],
)
def test_each_key_that_differs_has_a_line(now, lines):
    assert differences(verdict(), verdict(**now)) == lines


def test_repeats_of_a_test_are_taken_together_without_the_invalid():
    judged = {
        "test_cut[web-repeat1]": verdict_of_reads(10),
        "test_cut[web-repeat2]": verdict_of_reads(20, verdict="fail"),
        "test_cut[web-repeat3]": verdict_of_reads(30, verdict="invalid"),
        "test_cut[shop-repeat12]": verdict_of_reads(40),
        "test_fence[repeat1]": verdict_of_reads(50),
        "test_cut[repeat2-0]": verdict_of_reads(60),
    }
    assert repeated(judged) == {
        "test_cut[web]": [verdict_of_reads(10), verdict_of_reads(20, verdict="fail")],
        "test_cut[shop]": [verdict_of_reads(40)],
        "test_fence": [verdict_of_reads(50)],
        "test_cut[0]": [verdict_of_reads(60)],
    }
