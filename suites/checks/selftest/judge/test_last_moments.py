"""I7: what goes wrong between the last snapshot and the end of the record counts too."""

import pytest
from quorate.judge.invariants.last_moments import members_lost, replicas_harmed, resources_stopped
from quorate.record.boots import Life
from quorate.record.status import Pacemaker
from quorate.storage import drbd

from suites.checks.selftest.node_events import line, members, power, survey, view
from suites.checks.selftest.records import NODES, record
from suites.checks.selftest.sentences import sentences
from suites.checks.selftest.views import IN_ORDER, started

SURVEY = survey(100, "alpha")
LAST = view(
    100, Pacemaker(members=dict.fromkeys(NODES, IN_ORDER), resources=(started("web", "alpha"),))
)


def connection(at_s, state, node="alpha", boot="1"):
    return line(at_s, node, "kernel", f"drbd web: conn( Unconnected -> {state} )", boot=boot)


def disk(at_s, state, node="alpha"):
    return drbd.read_change(f"change device name:web disk:{state}", Life(node, "1"), at_s)


def done(at_s, action, node="alpha"):
    text = f" notice: Result of {action} operation for web on {node}: ok"
    return line(at_s, node, "pacemaker-controld", text)


@pytest.mark.parametrize(
    ("events", "witness"),
    [
        ([connection(105, "StandAlone")], "journals alpha"),
        ([connection(95, "StandAlone")], None),
        ([connection(105, "StandAlone", "bravo")], None),
        ([connection(105, "StandAlone", boot="2")], None),
        ([connection(105, "StandAlone"), connection(106, "Connected")], None),
        ([disk(105, "Diskless")], "drbd alpha"),
        ([disk(95, "Diskless")], None),
        ([disk(105, "Diskless", "bravo")], None),
        ([disk(105, "Diskless"), disk(106, "UpToDate")], None),
    ],
)
def test_a_replica_is_harmed_by_the_last_that_its_node_reports_after_the_survey(events, witness):
    found = [
        (one.subject, one.facts["node"], one.from_s, one.until_s, one.witnesses)
        for one in replicas_harmed(record(events), SURVEY)
    ]
    assert found == ([("web", "alpha", 100, 105, ((witness,),))] if witness else [])


@pytest.mark.parametrize(
    ("events", "lost"),
    [
        ([power(105, "alpha")], [("alpha", 105)]),
        ([power(50, "alpha"), power(55, "alpha", "started")], []),
        ([members(105, "bravo")], [("alpha", 105)]),
        ([members(95, "bravo")], []),
        ([members(105, "bravo"), members(106, "bravo", "1 2 3")], []),
        ([members(105, "alpha", "1")], []),
        ([power(101, "alpha"), members(105, "bravo")], [("alpha", 101)]),
    ],
)
def test_a_node_is_lost_without_power_or_if_a_majority_has_dropped_it(events, lost):
    assert [(one.subject, one.from_s) for one in members_lost(record(LAST, events))] == lost


@pytest.mark.parametrize(
    ("events", "is_stopped"),
    [
        ([done(105, "stop")], True),
        ([done(95, "stop")], False),
        ([done(105, "stop", "bravo")], False),
        ([done(105, "stop"), done(106, "start", "bravo")], False),
        ([done(50, "start"), done(105, "stop")], True),
        ([done(105, "start"), done(105, "stop")], True),
    ],
)
def test_a_resource_is_stopped_if_it_ran_there_and_starts_nowhere_again(events, is_stopped):
    found = resources_stopped(record(LAST, events))
    stops = [(one.subject, one.from_s, one.facts["nodes"]) for one in found]
    assert stops == [("web", 105, ["alpha"])] * is_stopped


def test_the_report_says_what_is_offline_or_stopped():
    ended = record(LAST, power(105, "bravo"), done(106, "stop"))
    assert sentences(members_lost(ended)) == ["bravo is offline"]
    assert sentences(resources_stopped(ended)) == ["web on alpha is stopped"]
