"""The rules about power and quorum hold with `two_node` and with a quorum device, too."""

import pytest
from quorate.judge.invariants.catalogue import violations
from quorate.judge.invariants.placement import only_with_quorum
from quorate.record import events as e
from quorate.record.events.effects import Effects
from quorate.record.power import losses_of_power
from quorate.record.timeline import Record

from suites.checks.selftest import records
from suites.checks.selftest.doctored import edited, logging, named, outcome
from suites.checks.selftest.node_events import members, node_samples, quorum

SPLITS = pytest.mark.parametrize("name", ["split-qdevice", "split-two-nodes"])
"""In both, alpha fences bravo."""
QUORUM = "[QUORUM] This node is within the {}primary component"


def of_bravo_alone(record):
    fields = {
        "victims": ("bravo",),
        "may_be_fenced": ("bravo",),
        "effects": Effects(leave=("bravo",)),
    }
    return edited(record, e.FaultInjecting, lambda _: fields)


def alpha_without_quorum(record):
    lost = logging(record, "alpha", 50, "corosync", QUORUM.format("non-"), priority=5)
    return logging(lost, "alpha", 75, "corosync", QUORUM.format(""), priority=5)


def losing_power(record, node, at_s):
    changes = (
        e.PowerChange(at_s=at_s + s, node=node, change=change)
        for s, change in enumerate(["stopped", "started"])
    )
    return Record([*record.events, *changes])


@SPLITS
@pytest.mark.parametrize("fault", [of_bravo_alone, lambda split: split], ids=["loss", "split"])
def test_the_survivor_keeps_its_quorum(name, fault):
    assert outcome(alpha_without_quorum(fault(named(name)))) == ("fail", {"I13.quorum"})


def test_load_explains_a_vote_that_came_too_late():
    text = "Server didn't send echo reply message on time"
    record = logging(named("split-qdevice"), "alpha", 49, "corosync-qdevice", text)
    assert outcome(alpha_without_quorum(record))[0] == "invalid"


def test_a_lost_quorum_device_explains_that_but_needs_a_cause_itself():
    record = named("split-qdevice")
    [device] = record.topology.qdevices
    record = losing_power(alpha_without_quorum(record), device, record.faults[0].at_s + 40)
    assert [(found.rule, found.subject) for found in violations(record)] == [("I6.power", device)]


@SPLITS
def test_a_split_allows_the_fencing_of_either_node_but_not_of_both(name):
    record = named(name)
    back_s = losses_of_power(record, "bravo")[0].until_s
    verdict, rules = outcome(losing_power(record, "alpha", back_s + 30))
    assert (verdict, "I6.power" in rules) == ("fail", True)


def test_a_node_with_a_dead_corosync_has_no_quorum_if_its_peer_has_the_vote_of_the_device():
    record = edited(named("split-qdevice"), e.JournalLine, None, 0, 60, node="bravo")
    record = edited(record, e.Opened, lambda _: {"quorum_stop_s": 0.5})
    assert [(found.rule, found.subject) for found in only_with_quorum(record)] == [
        ("I4.stayed", "shop")
    ]


@pytest.mark.parametrize("restart_s", [0, 60])
def test_an_own_vm_that_nobody_stops_has_no_more_time_without_quorum(restart_s):
    record = edited(named("split-qdevice"), e.JournalLine, None, 0, 60, node="bravo")
    topology, own = record.topology.model_copy(deep=True), {"image": "a", "restart_s": restart_s}
    topology.guests["shop"] = topology.guests["shop"].model_copy(update=own)
    record = edited(record, e.Opened, lambda _: {"quorum_stop_s": 0.5, "topology": topology})
    assert any(only_with_quorum(record))


@pytest.mark.parametrize(("seen_s", "since_s"), [(35, 35), (45, 45), (69, 69), (71, 40)])
def test_a_node_that_waits_for_the_vote_of_the_device_keeps_its_quorum_for_30_s(seen_s, since_s):
    topology = named("split-qdevice").topology
    ids = {node: number for number, node in topology.by_id.items()}
    split = members(40, "alpha", ids["alpha"]), members(seen_s, "bravo", ids["bravo"])
    bravo = quorum(seen_s, "bravo", lost=True), *node_samples(0, 120, "bravo", runs="shop")
    found = only_with_quorum(records.record(split, bravo, topology=topology))
    assert [one.from_s for one in found if one.is_of("I4.stayed")] == [since_s]
