"""What the cluster broke fails; what an unfit lab can bring about as well tells nothing."""

from collections.abc import Callable

import pytest
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import CopiesCompared
from quorate.record.timeline import Record

from suites.checks.selftest.failover import END_S, allowed, good, held
from suites.checks.selftest.judge.failovers import (
    OOPS,
    STORE,
    UNREAD,
    failure,
    of_store,
    unread,
    without_answers,
)
from suites.checks.selftest.node_events import (
    copies,
    host_load,
    node_sample,
    power,
    quorum,
    role,
    traces,
)
from suites.checks.selftest.sentences import texts

LEFT = traces(END_S + 2, "bravo", "end", "tc: netem")
UNSURE: dict[str, tuple[Callable[[], Record], str]] = {
    "body": (lambda: good(failure("web is nowhere", "cluster")), "web is nowhere"),
    "objective": (
        lambda: good(allowed(10)),
        "power_cut.hit web reads: longest outage 12.1 s (limit 10 s)",
    ),
    "no end": (lambda: without_answers(57), "web reads: an outage of 3.05 s"),
    "unread": (lambda: good(unread(), drop=of_store), UNREAD),
    "no quorum": (lambda: good(quorum(26, "bravo", lost=True)), "I4: web began to run on bravo"),
    "power": (lambda: good(power(40, "arbiter"), power(41, "arbiter", "started")), "I6: arbiter"),
    "left": (lambda: good(LEFT), "I8: left behind on bravo: tc: netem"),
    "trouble": (lambda: good(OOPS), "I9: bravo: kernel: Oops: 0002"),
}
"""What an unfit lab can bring about as well."""
TWICE = [
    node_sample(at_s, "bravo", boot="x", runs="web", born_s=5, primary="") for at_s in (5, 6, 7)
]
PRIMARIES = [role(5, "bravo", "Primary"), role(7, "bravo", "Secondary")]
SURE: dict[str, tuple[Callable[[], Record], str]] = {
    "two copies": (lambda: good(*TWICE), "I1: web ran on alpha and bravo at 5.0 s"),
    "two primaries": (lambda: good(*PRIMARIES), "I2: web was primary on alpha and bravo"),
    "lost write": (lambda: good(held(STORE, without=3), drop=of_store), "I5: web.redis: lost 1 (3"),
    "unequal disks": (
        lambda: good(
            copies(END_S + 2, web=4096), drop=lambda event: isinstance(event, CopiesCompared)
        ),
        "I7: web: its disk's copies differ at byte 4096",
    ),
}
"""What no lab can bring about, however slow."""
BROKEN = UNSURE | SURE


@pytest.mark.parametrize("case", BROKEN)
def test_what_the_cluster_broke_fails(case):
    doctored, reason = BROKEN[case]
    judgement = judge(doctored())
    assert judgement.verdict is Verdict.FAIL
    assert any(text.startswith(reason) for text in texts(judgement.broken)), texts(judgement.broken)
    assert texts(judgement.reasons)[: len(texts(judgement.broken))] == texts(judgement.broken)


@pytest.mark.parametrize("case", UNSURE)
def test_what_an_unfit_lab_can_bring_about_tells_nothing_of_the_cluster(case):
    doctored, reason = UNSURE[case]
    judgement = judge(Record([*doctored().events, failure("it does not bite", "lab")]))
    assert judgement.verdict is Verdict.INVALID
    assert texts(judgement.reasons)[0] == "it does not bite"
    assert any(text.startswith(reason) for text in texts(judgement.reasons)[1:]), texts(
        judgement.reasons
    )


@pytest.mark.parametrize("case", SURE)
def test_what_no_lab_can_bring_about_fails_in_any_lab_and_both_grounds_are_told(case):
    doctored, reason = SURE[case]
    starved = [host_load(at_s, strangers=0.9) for at_s in range(40, 50)]
    judgement = judge(Record([*doctored().events, failure("starved", "lab"), *starved]))
    assert judgement.verdict is Verdict.FAIL
    assert any(text.startswith(reason) for text in texts(judgement.broken)), texts(judgement.broken)
    assert texts(judgement.doubts)[0] == "starved"
    assert texts(judgement.doubts)[1].startswith("other processes took")
    assert texts(judgement.reasons) == (*texts(judgement.broken), *texts(judgement.doubts))


def test_grounds_are_told_in_one_order_the_tests_own_first():
    found = judge(good(OOPS, allowed(10), unread(), failure("no", "cluster"), drop=of_store))
    starts = ["no", "power_cut.hit web reads", UNREAD, "I9: bravo"]
    assert [
        text[: len(start)] for text, start in zip(texts(found.broken), starts, strict=True)
    ] == starts
