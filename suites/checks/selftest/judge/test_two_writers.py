"""I2 with live migration: of two primaries that have lost each other, only one may write."""

import pytest
from quorate.judge.invariants.single_copy import never_two_writers
from quorate.plan.load import load
from quorate.record.events import ReplicaChange

from suites.checks.selftest.node_events import node_samples, power
from suites.checks.selftest.records import record
from suites.checks.selftest.sentences import sentences

LIVE = load(profiles=["live-migration"]).topology
PEER = {"alpha": "bravo", "bravo": "alpha"}
BOTH = [one for node in PEER for one in node_samples(0, 30, node, primary="web")]
APART = "web was writable on alpha and bravo without replication at {:.1f} s, for {:.1f} s"


def drbd(at_s, node, states, **other):
    what = "connection" if "connection" in states else "resource"
    fields = {"node": node, "boot": "1", "guest": "web", "change": "change"} | other
    return ReplicaChange(at_s=at_s, what=what, states=states, **fields)


def link(at_s, state, peers=PEER, **other):
    return [drbd(at_s, n, {"connection": state}, peer=p, **other) for n, p in peers.items()]


def writers(*events):
    return sentences(never_two_writers(record(*events, topology=LIVE)))


def test_two_connected_primaries_may_both_write():
    assert writers(BOTH, link(5, "Connected")) == []


@pytest.mark.parametrize(
    "peers",
    [PEER, dict.fromkeys(PEER, ""), {node: f"{peer}.example.org" for node, peer in PEER.items()}],
    ids=["DRBD 9", "DRBD 8.4", "full host names"],
)
def test_two_writers_are_reported_from_the_loss_of_the_link_to_its_return(peers):
    lost = [*link(10, "NetworkFailure", peers), *link(11, "Connecting", peers)]
    assert writers(BOTH, lost, link(14, "Connected", peers)) == [APART.format(10, 4)]


def test_a_link_that_never_returns_counts_while_both_are_primary():
    assert writers(BOTH, link(10, "StandAlone")) == [APART.format(10, 20)]


def test_the_time_between_two_losses_of_the_link_does_not_count():
    losses = [*link(10, "Connecting"), *link(20, "Connecting")]
    returns = [*link(12, "Connected"), *link(23, "Connected")]
    assert writers(BOTH, losses, returns) == [APART.format(10, 5)]


def test_a_primary_that_holds_its_writes_is_no_writer_until_it_resumes():
    held = [drbd(9.9, "bravo", {"suspended": "fencing"}), *link(10, "Connecting")]
    assert writers(BOTH, held) == []
    assert writers(BOTH, held, drbd(25, "bravo", {"suspended": "no"})) == [APART.format(25, 5)]


def test_the_loss_of_the_tiebreaker_leaves_the_replication_whole():
    assert writers(BOTH, link(10, "Connecting", dict.fromkeys(PEER, "arbiter"))) == []


def test_the_link_of_another_vm_or_of_another_boot_says_nothing_about_this_one():
    assert writers(BOTH, link(10, "Connecting", guest="shop")) == []
    assert writers(BOTH, link(10, "Connecting", boot="0")) == []


def test_a_primary_that_has_stepped_down_before_the_loss_is_no_writer():
    left = [*node_samples(0, 8, "alpha", primary="web"), *node_samples(9, 30, "alpha")]
    assert writers(left, node_samples(0, 30, "bravo", primary="web"), link(10, "Connecting")) == []


def test_a_frozen_node_writes_nothing():
    frozen = [*node_samples(0, 8, "alpha", primary="web"), power(8.5, "alpha", "suspended")]
    thawed = [power(20, "alpha", "resumed"), *node_samples(20, 30, "alpha", primary="web")]
    other = node_samples(0, 30, "bravo", primary="web")
    assert writers(frozen, thawed, other, link(10, "Connecting"), link(25, "Connected")) == [
        APART.format(20, 5)
    ]
