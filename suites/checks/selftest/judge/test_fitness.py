"""A lab whose processors were taken from it can bear no verdict."""

import pytest
from quorate.judge.doubts.load import (
    corosync_not_scheduled,
    lab_load,
    too_busy,
)
from quorate.record.events import Settled
from quorate.record.timeline import Record

from suites.checks.selftest.node_events import host_load, line, members, node_load, power
from suites.checks.selftest.records import opened, record
from suites.checks.selftest.sentences import sentences

TOKEN_S = 3.0


def taken(*strangers, stolen=(), seconds=1.0):
    """What others took of this machine's CPUs, in one stretch after the other."""
    shares = strangers or [0.0] * len(stolen)
    return [
        host_load(at_s, strangers=share).model_copy(
            update={"seconds": seconds, "stolen": stolen[at_s] if stolen else 0.0}
        )
        for at_s, share in enumerate(shares)
    ]


STRANGERS = "other processes took {0} of this machine's CPUs for 5 s, the limit is 40%"
LEAVE = ": run nothing else on this machine"


@pytest.mark.parametrize(
    "loads",
    [[], taken(*[0.4] * 10), taken(*[1.0] * 4), taken(0, 0, 0, 0, 0.75, 0.5, 0, 0, 0, 0)],
    ids=["nothing", "the most", "too short to tell", "for a moment"],
)
def test_a_lab_that_had_its_processors_is_fit(loads):
    assert sentences(too_busy(loads, TOKEN_S)) == []


def test_of_a_lab_without_loads_nothing_is_known_whatever_its_token():
    assert sentences(too_busy([], 0.5)) == []


def test_strangers_that_took_too_much_for_five_seconds_are_named():
    for loads in (taken(*[0.41] * 5), taken(0, 0, *[0.41] * 5, 0, 0)):
        assert sentences(too_busy(loads, TOKEN_S)) == [STRANGERS.format("41%") + LEAVE]


def test_the_process_that_took_the_most_is_named():
    names = ["", "apt", "make", "make", ""]
    loads = [
        load.model_copy(update={"busiest": name})
        for load, name in zip(taken(1, 0.5, 0.3, 0.3, 0), names, strict=True)
    ]
    named = STRANGERS.replace("processes", "processes, above all make,")
    assert sentences(too_busy(loads, TOKEN_S)) == [named.format("42%") + LEAVE]


def test_of_two_periods_each_names_its_own_process():
    loads = [
        load.model_copy(update={"busiest": "apt" if load.at_s < 7 else "make"})
        for load in taken(*[0.9] * 5, *[0.0] * 9, *[0.5] * 5)
    ]
    assert [found.facts["busiest"] for found in too_busy(loads, TOKEN_S)] == ["apt", "make"]


def test_a_node_that_was_not_measured_did_not_stand_still():
    loads = [host_load(1), host_load(2).model_copy(update={"stalled_s": {}})]
    assert [*too_busy(loads, 0.5)] == []


@pytest.mark.parametrize(
    ("calculation_ms", "stolen", "seconds", "enough"),
    [
        (2, 0.24, 9, True),
        (2, 0.26, 9, False),
        (2, 0.9, 4, True),
        (1, 0.6, 9, True),
        (1, 0.65, 9, False),
        (3, 0.26, 9, False),
    ],
    ids=["enough", "too little", "a moment", "quick machine", "too little for it", "slow machine"],
)
def test_a_lab_misses_what_a_hypervisor_takes_of_the_time_that_it_needs(
    calculation_ms, stolen, seconds, *, enough
):
    """With half of the time per calculation, half of the processor time is enough."""
    speed = node_load(1, calculation_ms=calculation_ms)
    _, *rest = record(speed, *taken(stolen=[stolen] * seconds)).events
    found = lab_load(Record([opened().model_copy(update={"calculation_ms": 2.0}), *rest]))
    taken_too_much = f"the hypervisor under this machine took {stolen:.0%} of its CPUs"
    assert [text.partition(" for ")[0] for text in sentences(found)] == (
        [] if enough else [taken_too_much]
    )


def test_a_period_lasts_as_long_as_too_much_is_taken_and_its_worst_share_is_named():
    loads = taken(*[0.0] * 10, *[0.42] * 5, *[0.5] * 5, *[0.42] * 5, *[0.0] * 20, *[0.9] * 5)
    first, second = too_busy(loads, TOKEN_S)
    assert (first.from_s, first.until_s, round(first.value or 0, 3)) == (9, 24, 0.5)
    assert (second.from_s, second.until_s) == (42, 49)


def test_longer_stretches_weigh_more():
    """Half of 4.5 s of 5.5 s; and just five seconds are enough."""
    uneven = [*taken(0.0), *taken(0.5, seconds=4.5)]
    assert sentences(too_busy(uneven, TOKEN_S)) == [STRANGERS.format("41%") + LEAVE]
    assert sentences(too_busy(taken(0.5, seconds=5), TOKEN_S)) == [STRANGERS.format("50%") + LEAVE]
    assert sentences(too_busy(taken(0.5, seconds=4.9), TOKEN_S)) == []
    first = [*taken(0.5, seconds=5), *taken(0.0, seconds=5)]
    assert sentences(too_busy(first, TOKEN_S)) == [STRANGERS.format("50%") + LEAVE]


def stalls(*seconds):
    return [host_load(at_s, stalled_s=length_s) for at_s, length_s in enumerate(seconds)]


def test_a_processor_may_stand_still_for_half_of_the_token():
    assert sentences(too_busy(stalls(0.1, 1.5, 1.0), TOKEN_S)) == []


def test_each_node_whose_processor_stood_still_is_named_once():
    longer = host_load(4).model_copy(update={"stalled_s": {"alpha": 1.0, "bravo": 2.5}})
    limit = "the limit is 1.5 s (half of the token)"
    assert sentences(too_busy([*stalls(0.1, 2.0, 1.6), longer], TOKEN_S)) == [
        f"alpha's CPU was stalled for 2.0 s, {limit}",
        f"bravo's CPU was stalled for 2.5 s, {limit}",
    ]
    assert sentences(too_busy([longer], 5.5)) == []


def test_every_reason_is_named():
    loads = [*taken(*[0.5] * 5), *stalls(2.0)]
    assert sentences(too_busy(loads, TOKEN_S)) == [
        STRANGERS.format("50%") + LEAVE,
        "alpha's CPU was stalled for 2.0 s, the limit is 1.5 s (half of the token)",
    ]


# Corosync's own word.


def not_scheduled(at_s, seconds, node="alpha"):
    text = (
        f"  [MAIN  ] Corosync main process was not scheduled (@1795386596) for "
        f"{seconds * 1000:.4f} ms (threshold is 2400.0000 ms). Consider token timeout increase."
    )
    return line(at_s, node, "corosync", text)


def test_a_corosync_that_was_not_scheduled_is_named_each_time():
    lines = [not_scheduled(5, 4.25), not_scheduled(9, 2.5, "arbiter")]
    assert sentences(corosync_not_scheduled(record(lines))) == [
        "alpha: Corosync was not scheduled for 4.2 s",
        "arbiter: Corosync was not scheduled for 2.5 s",
    ]


@pytest.mark.parametrize(("at_s", "counts"), [(9.5, 0), (10, 1)])
def test_what_was_before_settled_does_not_count(at_s, counts):
    events = [opened(), Settled(at_s=10), not_scheduled(at_s, 4)]
    assert len(sentences(corosync_not_scheduled(Record(events)))) == counts


def starting(at_s, node="alpha"):
    return line(at_s, node, "corosync", "  [MAIN  ] Corosync Cluster Engine 3.1.9 starting up")


@pytest.mark.parametrize(
    ("before", "counts"),
    [
        ([starting(15), members(19, "alpha")], True),
        ([starting(15)], False),
        ([starting(15), members(20, "alpha")], False),
        ([members(14, "alpha"), starting(15)], False),
        ([members(15, "alpha"), starting(15)], False),
        ([starting(15), members(19, "bravo")], False),
        ([starting(15, "bravo")], True),
        ([starting(20)], True),
        ([starting(15), members(16, "alpha"), starting(17)], False),
        ([], True),
    ],
    ids=[
        *("a member", "no member yet", "at that moment", "before its start", "no earlier"),
        *("another node", "another starts", "starts then", "starts again", "never started"),
    ],
)
def test_a_corosync_that_starts_has_a_token_to_lose_once_it_has_joined(before, counts):
    found = sentences(corosync_not_scheduled(record(before, not_scheduled(20, 1.5))))
    assert found == ["alpha: Corosync was not scheduled for 1.5 s"] * counts


HALT = [power(10, "alpha", "suspended"), power(20, "alpha", "resumed")]


@pytest.mark.parametrize(
    ("at_s", "counts"), [(9.75, 1), (10, 0), (15, 0), (24.5, 0), (24.75, 1)], ids=str
)
def test_a_node_that_was_suspended_was_not_scheduled_on_purpose(at_s, counts):
    """Reported within half a second of the stretch for which it was not scheduled."""
    found = sentences(corosync_not_scheduled(record(HALT, not_scheduled(at_s, 4), power(99, "x"))))
    assert found == ["alpha: Corosync was not scheduled for 4.0 s"] * counts


def test_any_suspension_explains_it_but_another_nodes():
    again = [power(40, "alpha", "suspended"), power(50, "alpha", "resumed")]
    lines = [not_scheduled(21, 4), not_scheduled(51, 4)]
    assert sentences(corosync_not_scheduled(record(HALT, again, lines))) == []
    assert sentences(corosync_not_scheduled(record(HALT, not_scheduled(21, 4, "bravo")))) == [
        "bravo: Corosync was not scheduled for 4.0 s"
    ]


def test_what_is_not_explained_is_named_behind_what_is():
    lines = [not_scheduled(21, 4), not_scheduled(60, 4)]
    assert sentences(corosync_not_scheduled(record(HALT, lines))) == [
        "alpha: Corosync was not scheduled for 4.0 s"
    ]
