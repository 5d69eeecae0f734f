"""The record of a real power cut, as clusters of other kinds and other targets would give it."""

import re
from dataclasses import replace

import pytest
from quorate.judge.verdict import judge
from quorate.plan.load import load
from quorate.record import events as e
from quorate.record.rules.catalogue import sentence
from quorate.record.timeline import Record, line_of

from suites.checks.selftest.doctored import honest, on_hardware_timers, running, with_events

EVENTS = {
    "host_load": (e.HostLoad,),
    "consoles": (e.ConsoleLine,),
    "power_log": (e.PowerChange, e.PowerState),
    "journals": (e.JournalLine, e.JournalRead),
    "copies": (e.CopiesCompared,),
    "icmp_probe": (e.IcmpSample,),
    "write_workload": (e.Write, e.StoreRead),
    "node_agent": (e.NodeSample, e.NodeLoad, e.GuestLoad, e.ReplicaChange, e.DomainChange),
}
OVER_SSH = ("host_load", "consoles", "power_log", "copies")
NO_STORAGE = ("storage=none", "components.own=instead of drbd")


def of_plan(*settings, record=None, change=lambda event: event, **opened):
    """Return a record with the topology of a plan, and with each event changed or dropped."""
    record = record or honest()
    topology = load(settings=settings).topology
    nodes = {name: node.role.value for name, node in topology.nodes.items()}
    first = record.opened.model_copy(update={"topology": topology, "nodes": nodes, **opened})
    rest = (change(event) for event in record.events if event is not record.opened)
    return Record([e.EVENT.validate_json(line_of(first)), *filter(None, rest)])


def lacking(*observers, record=None, offered=False):
    record = record or honest()
    kinds = tuple(kind for name in observers for kind in EVENTS[name])
    return of_plan(
        record=record,
        change=lambda event: None if isinstance(event, kinds) else event,
        observers={
            name: one for name, one in record.opened.observers.items() if name not in observers
        },
        unoffered=() if offered else observers,
        stores=() if "write_workload" in observers else record.opened.stores,
    )


def renumbered(event, ids):
    found = isinstance(event, e.JournalLine) and re.search(r"Members\[\d\]:(.*)", event.text)
    if not found:
        return event
    new = [ids[old] for old in found[1].split() if old in ids]
    return event.model_copy(update={"text": f"[QUORUM] Members[{len(new)}]: {' '.join(new)}"})


def without_drbd(event):
    if isinstance(event, e.NodeSample):
        return event.model_copy(update={"primary": (), "open": ()})
    if isinstance(event, e.NodeSurvey):
        return event.model_copy(update={"status": replace(event.status, replicas={})})
    return None if isinstance(event, e.ReplicaChange | e.CopiesCompared) else event


def passed(record):
    judged = judge(record)
    assert judged.verdict == "pass", [*map(sentence, judged.reasons)]
    return judged


@pytest.mark.parametrize(("stored", "version"), [(honest, 3), (on_hardware_timers, 4)])
def test_a_stored_record_is_judged_as_with_the_topology_of_its_plan(stored, version):
    assert (stored().opened.format, stored().opened.topology) == (version, None)
    assert passed(stored()) == judge(of_plan(record=stored()))


def test_node_ids_are_no_positions():
    def change(event):
        return renumbered(event, {"1": "3", "2": "1", "3": "2"})

    judged = passed(of_plan("nodes.alpha.id=3", "nodes.bravo.id=1", change=change))
    assert [*judged.detections_s] == ["alpha"]
    assert judge(of_plan(change=change)).invariants["I13"] == "broken"


@pytest.mark.parametrize(
    "third",
    [
        ("nodes.arbiter=null", "corosync.two_node=true"),
        ("nodes.arbiter.role=qdevice", "components.qdevice=after membership"),
    ],
)
def test_two_members_pass(third):
    def change(event):
        if isinstance(event, e.ClusterView):
            return event.model_copy(update={"node": "bravo"})
        gone = getattr(event, "node", "") == "arbiter"
        return None if gone else renumbered(event, {"1": "1", "2": "2"})

    passed(of_plan(*third, change=change))


def test_a_failover_without_storage_passes_and_has_no_promotion():
    judged = passed(of_plan(*NO_STORAGE, change=without_drbd))
    assert judged.invariants["I2"] == "does not apply"
    assert "fenced → started" in [one.phase for one in judged.reads["web"].phases]
    assert judge(of_plan(change=without_drbd)).invariants["I10"] == "broken"


@pytest.mark.parametrize("observers", [OVER_SSH[:2], OVER_SSH, tuple(EVENTS)], ids=" ".join)
@pytest.mark.parametrize("stored", [honest, on_hardware_timers])
def test_what_a_target_cannot_offer_is_not_tested(stored, observers):
    judged = passed(lacking(*observers, record=stored()))
    assert "alarms on the consoles (I9)" in map(sentence, judged.untested)
    states = {2: ["held"] * 2, 4: ["held in part", "held"], 8: ["not tested"] * 2}
    assert [judged.invariants["I3"], judged.invariants["I5"]] == states[len(observers)]


@pytest.mark.parametrize("observer", ["host_load", "consoles", "copies"])
def test_what_it_offers_and_misses_is_invalid(observer):
    assert judge(lacking(observer, offered=True)).verdict == "invalid"


def test_a_second_copy_fails_without_storage_and_without_a_hypervisor():
    twice = with_events(*running("bravo", ["shop", "web"], -3, -1))
    for record in (
        lacking(*OVER_SSH, record=twice),
        of_plan(*NO_STORAGE, record=twice, change=without_drbd),
    ):
        judged = judge(record)
        assert (judged.verdict, judged.invariants["I1"]) == ("fail", "broken")
