"""Each witness counts by itself, a blind one blames nobody, and no line claims what nobody saw."""

from dataclasses import replace

import pytest
from quorate.judge.invariants.error_lines import error_lines
from quorate.judge.invariants.membership import only_with_cause
from quorate.judge.invariants.single_copy import guest_never_twice
from quorate.judge.verdict import judge
from quorate.record import events as e
from quorate.record.boots import Life
from quorate.record.timeline import Record
from quorate.report.ending import brief
from quorate.storage import drbd

from suites.checks.selftest.doctored import at, edited, honest, logging, named, outcome, with_events
from suites.checks.selftest.judge.doctors import NO_QUORUM, NO_TOKEN
from suites.checks.selftest.judge.test_topologies import EVENTS, lacking
from suites.checks.selftest.node_events import line, node_samples
from suites.checks.selftest.records import record as record_of

PASS = "pass", set()
CONTRADICTED = "invalid", {"unseen.unconfirmed"}


def without(record, *observers):
    rest = edited(record, tuple(kind for name in observers for kind in EVENTS[name]), None)
    limits = {name: it for name, it in record.opened.observers.items() if name not in observers}
    return edited(
        rest,
        e.Opened,
        lambda _: {"observers": limits, "unoffered": (*record.opened.unoffered, *observers)},
    )


def surveys(node, since_s, *, guests, primary):
    """Return a node's answers for 25 s."""
    last = [survey for survey in honest().of(e.NodeSurvey) if survey.node == node][-1]
    roles = {name: "Primary" if name in primary else "Secondary" for name in ("web", "shop")}
    replicas = {name: replace(last.status.replicas[name], role=roles[name]) for name in roles}
    status = replace(last.status, guests=guests, replicas=replicas)
    return [last.model_copy(update={"at_s": since_s + s, "status": status}) for s in range(25)]


@pytest.mark.parametrize("missing", ["node_agent", "journals", "node_agent journals"])
@pytest.mark.parametrize("name", ["live-standby", "split-qdevice", "shared-disk-lost"])
def test_a_healthy_cluster_passes_with_fewer_observers(name, missing):
    assert outcome(without(named(name), *missing.split())) == PASS


@pytest.mark.parametrize(
    ("guests", "primary", "rules"),
    [
        (("web",), (), {"I1.two_nodes", "I10.secondary", "I12"}),
        ((), ("web",), {"I2.two_nodes"}),
    ],
)
def test_snapshots_show_a_breach_without_an_agent(guests, primary, rules):
    since_s, both = honest().end_s, ("shop", "web")
    record = with_events(
        *surveys("alpha", since_s, guests=guests, primary=primary),
        *surveys("bravo", since_s, guests=both, primary=both),
    )
    verdict, found = outcome(without(record, "node_agent"))
    assert (verdict, found & rules) == ("fail", rules)


def test_snapshots_show_that_a_bystander_stopped():
    def empty(survey):
        return {"status": replace(survey.status, guests=())}

    record = edited(honest(), e.NodeSurvey, empty, 1, 20, node="bravo")
    assert outcome(without(record, "node_agent")) == ("fail", {"I11.stopped"})


@pytest.mark.parametrize(("times", "rule"), [(0, "I3.unconfirmed"), (2, "I6.fenced")])
def test_the_history_counts_the_fencings_without_a_journal(times, rule):
    def history(event):
        ends = [f"2026-01-01 00:0{minute}:00Z" for minute in range(times)]
        fencings = tuple(replace(f, completed=end) for f in event.view.fencings for end in ends)
        return {"view": replace(event.view, fencings=fencings)}

    record = edited(honest(), e.ClusterView, history)
    assert outcome(without(record, "journals")) == ("fail", {rule})


def test_pacemaker_shows_a_lost_member_without_a_journal():
    def offline(event):
        bravo = replace(event.view.members["bravo"], online=False)
        return {"view": replace(event.view, members=event.view.members | {"bravo": bravo})}

    record = edited(honest(), e.ClusterView, offline, 1, 8)
    assert outcome(without(record, "journals")) == ("fail", {"I13.left"})


def test_a_guest_cannot_keep_its_boot_id_through_a_power_cut():
    record = edited(honest(), e.Read, lambda read: {"boot": read.boot and "same"}, guest="web")
    assert outcome(record) == CONTRADICTED


def test_the_paused_source_of_a_migration_uses_no_cpu():
    record = named("live-standby")
    last = [load for load in record.of(e.GuestLoad) if (load.node, load.guest) == ("alpha", "web")][
        -1
    ]
    busy = last.model_copy(update={"at_s": last.at_s + 0.3, "ran_s": last.ran_s + 0.2})
    assert outcome(Record([*record.events, busy])) == CONTRADICTED


def shut_down(*, off_s):
    """Return the record as if alpha had been shut down in order, and its agent had died first."""
    unfenced = edited(honest(), e.JournalLine, None, who="pacemaker-fenced")
    unfenced = edited(unfenced, e.ClusterView, lambda it: {"view": replace(it.view, fencings=())})
    late = edited(unfenced, e.PowerChange, lambda _: {"at_s": at(off_s)}, 0, 3, node="alpha")
    return edited(late, e.FaultInjecting, lambda _: {"form": {"kind": "shutdown"}})


def test_an_agent_that_died_before_a_shutdown_blames_nobody():
    assert outcome(shut_down(off_s=10)) == ("invalid", {"unseen.hole"})


def test_the_journal_shows_a_stop_that_the_agent_just_missed():
    record, stop = shut_down(off_s=2), "notice: Result of stop operation for web on alpha: ok"
    assert outcome(record) == ("fail", {"I3.unconfirmed"})
    assert not judge(logging(record, "alpha", 1, "pacemaker-controld", stop, priority=5)).broken


@pytest.mark.parametrize(
    "wording", ["Operation 'reboot' targeting alpha on ", "Operation reboot of alpha by "]
)
def test_pacemaker_2_0_confirms_a_fencing_in_other_words(wording):
    def reworded(line):
        return {"text": line.text.replace("Operation 'reboot' targeting alpha by ", wording)}

    record = edited(honest(), e.JournalLine, reworded, who="pacemaker-fenced")
    assert any(wording in line.text for line in record.of(e.JournalLine))
    assert outcome(record) == PASS


def test_the_line_of_a_pass_says_what_was_not_tested(tmp_path):
    judged = judge(lacking("write_workload", "node_agent", "journals"))
    first, second = brief("test_cut", judged, tmp_path)
    assert first.endswith(", writes not tested")
    assert second == "  not tested: 10 of 13 invariants"


def test_a_start_beside_a_running_copy_names_both_nodes():
    started = " notice: Result of start operation for web on bravo: ok"
    events = (
        node_samples(0, 40, "alpha", runs="web"),
        line(20, "bravo", "pacemaker-controld", started),
    )
    [found] = guest_never_twice(record_of(*events))
    assert (found.rule, found.facts["nodes"]) == ("I1.reported", ["alpha", "bravo"])


def test_a_lost_token_and_the_quorum_that_goes_with_it_are_one_incident():
    events = line(90, "bravo", "corosync", NO_TOKEN), line(94, "bravo", "corosync", NO_QUORUM)
    assert [one.rule for one in only_with_cause(record_of(*events))] == ["I13.quorum"]


def test_drbd_shows_a_split_brain_without_a_journal():
    event = drbd.read_change("call helper name:web helper:split-brain", Life("bravo", "1"), 20)
    [found] = error_lines(record_of(event, unoffered=("journals",)))
    assert (found.machine, found.text) == ("bravo", "web: split brain")
