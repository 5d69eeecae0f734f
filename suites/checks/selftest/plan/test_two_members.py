"""The profiles two-nodes and qdevice: their plans, their limits, and what real labs left."""

import pytest
from quorate.changes.change import load_change
from quorate.cluster.snapshot import parse_membership
from quorate.errors import InputError
from quorate.judge import limits
from quorate.judge.derived_limits import limits_of, too_low
from quorate.judge.verdict import judge
from quorate.plan.load import load
from quorate.plan.plan import Acceleration
from quorate.record.journal_lines import confirmations
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import CAPTURED, captured
from suites.checks.selftest.plan.collected import assert_only_kernels_unknown
from suites.checks.selftest.site.example import checked

KVM = Acceleration.KVM
each_profile = pytest.mark.parametrize("profile", ["two-nodes", "qdevice"])


def timers(*profiles):
    plan = load(profiles=profiles)
    return plan.topology.timers


@each_profile
def test_it_combines_with_other_profiles_in_any_order(profile):
    others = ["debian-12", "raid1", "services"]
    plan = load(profiles=[profile, *others])
    assert plan == load(profiles=[*others, profile])
    assert [*plan.topology.nodes] == ["alpha", "bravo"]
    assert plan.topology.may_be_quorate(["bravo"])


@pytest.mark.parametrize(
    ("profiles", "settings", "words"),
    [
        (["two-nodes", "qdevice"], [], "two-nodes has no third vote"),
        (["qdevice", "two-nodes"], [], "two-nodes has no third vote"),
        (["qdevice"], ["nodes.arbiter=null"], "qdevice has no machine"),
        (["qdevice"], ["corosync.two_node=true"], "refuses it beside a quorum device"),
        (["qdevice"], ["nodes.alpha.votes=2"], "one vote for each machine"),
        ([], ["nodes.arbiter.role=qdevice"], "write --profile qdevice"),
    ],
)
def test_what_makes_no_cluster_is_refused(profiles, settings, words):
    with pytest.raises(InputError, match=words):
        load(profiles=profiles, settings=settings)


@pytest.mark.parametrize(
    ("profile", "seconds"), [("two-nodes", (10, 15, 34)), ("qdevice", (15.4, 5, 29.4))]
)
def test_a_wait_is_added_to_its_phase_and_to_the_outage(profile, seconds):
    own = timers(profile)
    objectives = limits.load(timers=own)
    hit = objectives.power_cut.hit.limits
    assert (hit.phases.membership_s, hit.phases.fenced_s, hit.reads.longest_s) == seconds
    assert objectives.planned_move == limits.load().planned_move
    assert too_low(limits_of(own), own) == []


def test_nothing_is_added_for_the_reference_plan():
    assert limits.load(timers=timers()) == limits.load()


def test_a_limit_of_your_own_stands_as_it_is_written(tmp_path):
    file = tmp_path / "own.yml"
    file.write_text("kvm: {power_cut: {hit: {reads: {longest_s: 30}}}}")
    assert limits.load(file, timers("two-nodes")).power_cut.hit.limits.reads.longest_s == 30


@each_profile
def test_check_finds_no_mistake_in_its_collected_files(profile):
    result = checked(CAPTURED.with_name(f"collected-{profile}.tar.xz"), forecast=False)
    assert_only_kernels_unknown(result)
    assert result.site.votes == len(load(profiles=[profile]).nodes)


def split(cluster):
    return captured(CAPTURED.with_name(f"split-{cluster}.jsonl.xz"))


@each_profile
def test_a_real_split_passes_with_the_failover_of_the_loser(profile):
    judged = judge(split(profile))
    assert judged.verdict == "pass"
    assert not judged.reads["web"].outages
    assert "fenced → promoted" in [one.phase for one in judged.reads["shop"].phases]


@each_profile
def test_quorum_does_not_excuse_a_takeover_without_fencing(profile):
    confirmed = {id(line) for line, _ in confirmations(split(profile))}
    record = Record(event for event in split(profile).events if id(event) not in confirmed)
    assert judge(record).invariants["I3"] == "broken"


def test_the_broken_cluster_fails_for_its_reason():
    judged = judge(split("two-nodes-unfenced"))
    [invariant] = load_change("two-nodes-unfenced").breaks
    assert (judged.verdict, judged.invariants[invariant]) == ("fail", "broken")


def test_the_vote_of_the_device_is_counted():
    assert parse_membership(CAPTURED.with_name("quorumtool-qdevice.txt").read_text()).votes == 3
    assert parse_membership("").votes == 0
