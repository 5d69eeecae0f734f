"""Never do both sides resume writes, and a survivor whose peer was fenced does.

The exception is a survivor that its peer had banned: it may lack writes.
"""

import random
from contextlib import closing
from itertools import product

import pytest
from quorate.site.drbd.fence_peer import wrapper

from suites.checks.selftest.advice.handlers import TIMEOUT_S
from suites.checks.selftest.advice.pair import VOTES, Pair
from suites.checks.selftest.site.test_wrappers import RELEASED

pytestmark = pytest.mark.programs
WRAPPER = wrapper(TIMEOUT_S)
FAULTY = (RELEASED / "0.3.0.txt").read_text().replace("SECONDS + 20", f"SECONDS + {TIMEOUT_S // 4}")
UNWRAPPED = "#!/bin/sh\nexec /usr/lib/drbd/crm-fence-peer.sh --timeout 86400"
POLICIES = ("stop", "freeze", "demote", "suicide", "ignore")
CLUSTERS = [*product(VOTES, POLICIES, (1, 2))]


def link_flaps_and_then_fails(pair):
    first = pair.lose_link(pair.a)
    pair.reconnect()
    pair.run(first, until="sleep 5")
    pair.run(pair.lose_link(pair.b))
    pair.run(first)
    pair.run(pair.lose_link(pair.a))


def ban_goes_during_the_wait_for_a_demotion(pair):
    first = pair.run(pair.lose_link(pair.a), until="sleep 1")
    pair.resynchronise()
    pair.run(pair.lose_link(pair.b))
    pair.run(first)


def quorum_goes_while_the_ban_is_placed(pair):
    first = pair.run(pair.lose_link(pair.a), until="ban")
    pair.isolate(pair.a)
    pair.run(first, until="sleep 1")
    pair.rejoin()
    pair.run(pair.lose_link(pair.b))
    pair.run(first)


def primary_is_isolated(pair):
    pair.isolate(pair.a)
    pair.run(pair.lose_link(pair.a), steps=3)
    pair.fence()
    pair.run(pair.handlers[-1])


IGNORED = {"votes": "two votes", "policy": "ignore"}
ORDERS = [
    (link_flaps_and_then_fails, {}, FAULTY),
    (ban_goes_during_the_wait_for_a_demotion, {}, FAULTY),
    (quorum_goes_while_the_ban_is_placed, {}, FAULTY),
    (primary_is_isolated, {"primaries": 1}, UNWRAPPED),
    (primary_is_isolated, {"policy": "ignore"}, UNWRAPPED),
    (primary_is_isolated, IGNORED, FAULTY),
    (primary_is_isolated, IGNORED | {"primaries": 1}, FAULTY),
]
NAMES = [order.__name__ for order, _, _ in ORDERS]


@pytest.mark.parametrize(("order", "cluster"), [case[:2] for case in ORDERS], ids=NAMES)
def test_one_side_writes(tmp_path, order, cluster):
    with closing(Pair(tmp_path, WRAPPER, **cluster)) as pair:
        order(pair)
    assert pair.writers == {"b"}


@pytest.mark.slow
@pytest.mark.parametrize(("order", "cluster", "script"), ORDERS, ids=NAMES)
def test_with_a_faulty_handler_both_write_or_none(tmp_path, order, cluster, script):
    with closing(Pair(tmp_path, script, **cluster)) as pair:
        order(pair)
    assert pair.writers == (set() if "votes" in cluster else {"a", "b"})


def test_an_isolated_node_does_not_make_its_cib_the_newer_one(tmp_path):
    with closing(Pair(tmp_path, WRAPPER)) as pair:
        handler = pair.run(pair.lose_link(pair.a), until="answer")
        pair.isolate(pair.a)
        assert pair.run(handler, steps=3).status is None
    assert ' epoch="1"' in (pair.a.folder / "cib.xml").read_text()


def test_its_own_ban_goes_when_the_replicas_connect_without_a_resync(tmp_path):
    with closing(Pair(tmp_path, WRAPPER, primaries=1)) as pair:
        handler = pair.run(pair.lose_link(pair.a), until="sleep 5")
        assert pair.is_banned(pair.b)
        pair.reconnect()
        pair.run(handler)
    assert not pair.is_banned(pair.b)


def finish(pair):
    for _, handler in product(range(2), pair.handlers):  # one may wait for the other's lock
        pair.run(handler, steps=5)


@pytest.mark.parametrize(
    "seed",
    [
        pytest.param(seed, marks=() if seed in (1, 12, 5, 16, 29) else pytest.mark.slow)
        for seed in range(3 * len(CLUSTERS))
    ],
)
def test_any_order(tmp_path, seed):
    dice, (votes, policy, primaries) = random.Random(seed), CLUSTERS[seed % len(CLUSTERS)]
    roles = {"primaries": primaries, "guests": dice.randint(1, primaries)}
    with closing(Pair(tmp_path, WRAPPER, votes=votes, policy=policy, **roles)) as pair:
        for _ in range(dice.randint(2, 40)):
            [event] = dice.choices(*zip(*pair.events(), strict=True))
            event()
            assert len(pair.writers) < 2
        if pair.can_split:
            pair.isolate(dice.choice([pair.a, pair.b]))
        survivor = pair.fence() if pair.can_fence else None
        finish(pair)
    assert len(pair.writers) < 2
    assert not survivor or survivor.name in pair.writers | pair.refused
