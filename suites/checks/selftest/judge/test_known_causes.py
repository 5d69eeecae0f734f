"""A known cause explains its own findings under its own fault, and no others.

The record is a real power cut of alpha, web's host. Each case gives its fault another form.
"""

import re
from collections.abc import Callable
from dataclasses import replace
from datetime import date
from typing import NamedTuple

import pytest
import quorate as q
from quorate.faults.block_device import StalledReplica
from quorate.faults.fault import as_json
from quorate.faults.guest import PausedGuest
from quorate.faults.operations import FaultyFenceAgent
from quorate.faults.packets import DroppedTraffic
from quorate.judge.breaches import breach_of, may_tolerate_outage
from quorate.judge.cause_checks import CHECKS
from quorate.judge.judgement import Judgement
from quorate.judge.known_causes import TABLE
from quorate.judge.objectives import missed
from quorate.judge.shown_causes import why_nobody_was_fenced
from quorate.judge.verdict import judge
from quorate.paths import FIXTURES
from quorate.plan.load import load
from quorate.plan.topology import Topology
from quorate.record.events import (
    ClusterView,
    Failure,
    FaultInjecting,
    JournalLine,
    Opened,
    OutageObjective,
    StoreRead,
)
from quorate.record.finding import Finding
from quorate.record.rules import ending, promises
from quorate.record.timeline import Record
from quorate.report.failure import state
from quorate.risks.file import NAME, parse_risks, read_risks
from quorate.risks.risk import Risk
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.doctored import (
    at,
    changed,
    edited,
    honest,
    logging,
    running,
    unanswered,
)
from suites.checks.selftest.manual import sample
from suites.checks.selftest.node_events import fenced

PLAN = load()
ALPHA, BRAVO, ARBITER = PLAN.nodes["alpha"], PLAN.nodes["bravo"], PLAN.nodes["arbiter"]
WEB = PLAN.guests["web"]
REAL_EVIDENCE = (
    "is unresponsive|Actions: |Requesting (peer )?fencing|S_PENDING|probe operation|Removing all"
)
TEST = "suites.failover.test_a.py.test_cut[web]"


def under(*faults, line="", on="alpha", limits=(), base=None, **opened):
    """Return the record with these faults, which end after 29 s, and with lines after 8 s."""
    real = base or honest()
    update = {"topology": PLAN.topology, "test": TEST, **opened}
    record = edited(real, Opened, lambda _: update)
    record = edited(record, JournalLine, lambda e: {"text": re.sub(REAL_EVIDENCE, "", e.text)})
    for text in line.splitlines():
        record = logging(record, on, 8, *text.split(": ", 1), priority=6)
    first, more = real.faults[0], []
    for number, fault in enumerate(faults):
        own = {"form": as_json(fault), "victims": tuple(node.name for node in fault.victims)}
        if number:
            more.append(first.model_copy(update={**own, "fault": fault.name}))
        else:
            record = edited(record, FaultInjecting, lambda _, own=own: own)
    for name, service, limit_s in limits:
        most = {"longest_s": limit_s, "further": 1, "further_s": 5}
        more.append(OutageObjective(at_s=at(-1), name=name, guest="web", service=service, **most))
    return Record([*record.events, *more])


def waited(reason):
    return promises.expected(when=(at(10), at(70)), reason=reason)


class Case(NamedTuple):
    faults: tuple[object, ...]
    line: str = ""
    finding: Finding | None = None
    """By default the first limit, which is missed."""
    limits: tuple[tuple[str, str, float], ...] = ()
    on: str = "alpha"
    """The node that logs `line`."""
    base: Callable[[], Record] = honest

    def breach(self, **changed):
        case = self._replace(**changed)
        record = under(
            *case.faults, line=case.line, on=case.on, limits=case.limits, base=case.base()
        )
        return breach_of(record, case.finding or missed(record)[0])


MONITOR = ending.failure("web_monitor_10000 on alpha: Not running")
NO_START = ending.failure("fence-alpha_start_0 on arbiter: Timed Out", (at(5), at(7)))
NO_FENCER = "fence-bravo_monitor_0 on alpha: Lost connection to fencer"
TIMED_OUT = "drbd-web_monitor_10000 on alpha: Resource agent did not complete within 20s"
PING_FAILED = "ping_monitor_15000 on alpha: Error occurred"
ALLEGEDLY = "pacemaker-controld: crit: We were allegedly just fenced by bravo for arbiter!"
STAYS_OUT = "not in 300 s: alpha is online; last seen: DC arbiter"
DEMOTED = (
    "pacemaker-schedulerd:  notice: Actions: Demote  drbd-{}:0   ( Promoted -> Unpromoted {} )"
)
HANGS = "pacemaker-controld:  error: Result of monitor operation for web on alpha: Timed Out"
PROBED = "pacemaker-controld:  notice: Result of probe operation for web on alpha"
REMOVED = "pacemaker-attrd:  notice: Removing all alpha attributes for node loss\n"
ABORTED = "pacemaker-controld:  notice: Transition 6 aborted: External Fencing Operation"
ASKED = "pacemaker-controld:  notice: Requesting fencing (reboot) targeting node {}"
FORMED = "corosync:   [TOTEM ] A new membership (2.{}) was formed. Members"
NO_BLOCK = "kernel: drbd {}: Remote failed to finish a request within 6000ms"
BARRED = "pacemaker-attrd:  notice: Setting fail-count-fence-alpha#start_0[{}]: (unset) -> INFINITY"
STOPPED = ending.roles("fence-alpha", was={"Started": 1}, is_={})
CUT_OFF = DroppedTraffic(ARBITER, ("mgmt",), "out", ports=(1229,))
BOTH_LIMITS = (("unaffected", "reads", 10), ("lost_daemon.hit", "reads", 60))
MOVE = (("planned_move.hit", "reads", 24),)


def nothing_failed(*failures):
    return waited(
        f"not in 120 s: nothing has failed; last seen: DC, failed: {'/ '.join(failures)};"
    )


def with_dc(node):
    return edited(honest(), ClusterView, lambda e: {"view": replace(e.view, dc=node)})


def web_back_on_alpha():
    """Return the record with another start of web, on alpha, before that on bravo."""
    return Record([*honest().events, *running("alpha", ["web"], 15, 16, boot="again")])


def shop_started_again():
    again = running("bravo", ["shop"], 20, 21, primary=["shop", "web"])
    return Record([*changed(unanswered("shop", 9, 25)).events, *again])


CASES = {
    "killed-for-memory": Case(
        (q.Stress(ALPHA, "protected_memory"),),
        "kernel: Out of memory: Killed process 9 (qemu-system-x86)",
        MONITOR,
    ),
    "monitor-of-a-paused-vm": Case((PausedGuest(ALPHA, WEB),), "", MONITOR),
    "monitor-without-libvirt": Case(
        (q.StoppedProcess(ALPHA, "libvirtd"),),
        HANGS,
        ending.fail_count("fail-count-web#monitor_10000 on alpha: 1", node="alpha"),
    ),
    "device-without-fencer": Case(
        (q.KilledProcess(ALPHA, "pacemaker-based"),),
        "pacemaker-execd:  warning: Connection to fencer lost (any pending operations",
        ending.failure(NO_FENCER),
    ),
    "device-cut-off": Case((CUT_OFF,), "", NO_START),
    "fencing-confirmed-late": Case(
        (FaultyFenceAgent((BRAVO,), "slow to confirm"),), ALLEGEDLY, waited(STAYS_OUT)
    ),
    "fenced-node-returns-early": Case((), ALLEGEDLY, waited(STAYS_OUT)),
    "paused-vm-unnoticed": Case((PausedGuest(ALPHA, WEB),), limits=(("a.hit", "reads", 10),)),
    "stalled-disk-unnoticed": Case((StalledReplica(ALPHA, WEB),), limits=(("a", "writes", 10),)),
    "monitor-waits-for-attrd": Case(
        (q.StoppedProcess(ALPHA, "pacemaker-attrd"),),
        "pacemakerd:  warning: pacemaker-attrd[7] is unresponsive to IPC after 5 attempts",
        nothing_failed(TIMED_OUT, TIMED_OUT.replace("web", "shop")),
    ),
    "ping-failure-stays": Case(
        (q.StoppedProcess(ALPHA, "pacemaker-attrd"),),
        "ping(ping): WARNING: Could not update pingd = 1000: rc=102",
        nothing_failed(PING_FAILED),
    ),
    "fence-device-stays-stopped": Case((CUT_OFF,), BARRED.format("arbiter"), STOPPED),
    "dc-ends-with-its-scheduler": Case(
        (q.KilledProcess(ALPHA, "pacemaker-schedulerd"),),
        "pacemaker-fenced:  notice: Requesting peer fencing (reboot) targeting alpha",
        limits=BOTH_LIMITS,
        base=lambda: with_dc("alpha"),
    ),
    "attributes-lost-with-attrd": Case(
        (q.KilledProcess(ALPHA, "pacemaker-attrd"),),
        REMOVED + DEMOTED.format("web", "alpha"),
        limits=BOTH_LIMITS,
    ),
    "monitor-waits-for-libvirt": Case(
        (q.StoppedProcess(ALPHA, "libvirtd"),), HANGS, limits=BOTH_LIMITS
    ),
    "start-on-the-old-node": Case(
        (q.RestartedService(ALPHA, "corosync"),),
        PROBED,
        waited("did not hold: web has moved to bravo"),
        base=web_back_on_alpha,
    ),
    "fenced-twice": Case(
        (q.Fencing(ALPHA),),
        f"{ABORTED}\n{ASKED.format('alpha')}",
        Finding(rule="I6.power", subject="alpha", value=2),
    ),
    "attributes-lost-after-a-freeze": Case(
        (q.FrozenNode(ALPHA), FaultyFenceAgent((BRAVO,), "slow")),
        REMOVED.replace("alpha", "bravo") + DEMOTED.format("shop", "bravo"),
        Finding(rule="I11.stopped", subject="shop", from_s=at(9), facts={"node": "bravo"}),
        base=shop_started_again,
    ),
    "memberships-do-not-last": Case(
        (DroppedTraffic(ALPHA, way="in", peer=BRAVO),),
        f"{FORMED.format(15)}\n{FORMED.format(19)}",
        limits=(("isolation.hit", "reads", 25),),
        on="bravo",
    ),
    "large-packets-lost": Case(
        (DroppedTraffic(ALPHA, ("backplane",), larger_than=1200),),
        NO_BLOCK.format("web/0 drbd1"),
        limits=(("replication_loss.hit", "writes", 5),),
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_a_cause_explains_its_finding_only_with_its_faults_and_its_evidence(name):
    case, [cause] = CASES[name], [one for one in TABLE if one.name == name]
    found = case.breach()
    assert (found.cause, found.verdict, found.fix) == (name, cause.verdict, cause.fix)
    assert not case.line or case.breach(line="").cause != name
    assert not case.faults or case.breach(faults=case.faults[:-1]).cause != name


@pytest.mark.parametrize(
    ("name", "changed"),
    [
        ("killed-for-memory", {"finding": ending.failure("shop_monitor_10000 on bravo: Error")}),
        ("killed-for-memory", {"finding": ending.failure("web_start_0 on alpha: Error")}),
        ("monitor-of-a-paused-vm", {"faults": (PausedGuest(ALPHA, PLAN.guests["shop"]),)}),
        ("device-without-fencer", {"finding": ending.failure(NO_FENCER.replace("alpha", "bravo"))}),
        ("device-without-fencer", {"finding": ending.failure("fence-bravo_start_0 on alpha: x")}),
        ("device-cut-off", {"finding": ending.failure("fence-alpha_start_0 on bravo: Error")}),
        ("device-cut-off", {"finding": ending.failure(NO_START.subject, (at(60), at(62)))}),
        ("device-cut-off", {"finding": ending.failure(NO_START.subject, (at(-9), at(-1)))}),
        ("device-cut-off", {"faults": (DroppedTraffic(ARBITER),)}),
        ("fence-device-stays-stopped", {"line": BARRED.format("bravo")}),
        ("fence-device-stays-stopped", {"finding": ending.roles("fence-bravo", was={}, is_={})}),
        ("fenced-node-returns-early", {"finding": waited("not in 9 s: web runs; seen: is online")}),
        ("stalled-disk-unnoticed", {"faults": (StalledReplica(BRAVO, WEB),)}),
        ("monitor-waits-for-attrd", {"finding": nothing_failed(TIMED_OUT, "web_start_0 on a: b")}),
        ("monitor-waits-for-attrd", {"finding": nothing_failed("web_start_0 on a: b", TIMED_OUT)}),
        ("ping-failure-stays", {"finding": nothing_failed(PING_FAILED, "web_start_0 on a: b")}),
        ("attributes-lost-with-attrd", {"limits": BOTH_LIMITS[:1]}),
        ("attributes-lost-with-attrd", {"line": DEMOTED.format("web", "alpha")}),
        ("attributes-lost-with-attrd", {"line": REMOVED + DEMOTED.format("shop", "alpha")}),
        ("attributes-lost-with-attrd", {"line": REMOVED + DEMOTED.format("web", "bravo")}),
        ("attributes-lost-after-a-freeze", {"line": DEMOTED.format("web", "alpha")}),
        ("attributes-lost-after-a-freeze", {"line": DEMOTED.format("web", "bravo")}),
        ("attributes-lost-after-a-freeze", {"line": REMOVED + DEMOTED.format("shop", "bravo")}),
        ("killed-for-memory", {"on": "bravo"}),
        ("dc-ends-with-its-scheduler", {"base": lambda: with_dc("arbiter")}),
        ("monitor-waits-for-libvirt", {"line": HANGS.replace("web", "shop")}),
        ("monitor-waits-for-libvirt", {"line": HANGS.replace("alpha", "bravo")}),
        ("start-on-the-old-node", {"base": honest}),
        ("start-on-the-old-node", {"on": "bravo"}),
        ("fenced-twice", {"line": ABORTED}),
        ("fenced-twice", {"line": f"{ABORTED}\n{ASKED.format('bravo')}"}),
        ("large-packets-lost", {"line": NO_BLOCK.format("shop/0 drbd2")}),
        ("large-packets-lost", {"on": "arbiter"}),
        ("memberships-do-not-last", {"line": "corosync:   [TOTEM ] Retransmit List: 4"}),
        ("memberships-do-not-last", {"limits": (("isolation.hit", "reads", 20),)}),
        ("memberships-do-not-last", {"faults": (DroppedTraffic(ALPHA, way="in"),)}),
        ("fenced-twice", {"finding": Finding(rule="I6.power", subject="alpha", value=3)}),
    ],
)
def test_what_only_looks_like_it_fails_without_a_cause(name, changed):
    found = CASES[name].breach(**changed)
    assert (found.verdict, found.cause) == ("fail", "")


def test_the_fencer_is_also_lost_with_corosync():
    killed = (q.KilledProcess(ALPHA, "corosync"),)
    assert CASES["device-without-fencer"].breach(faults=killed).verdict == "pass"


@pytest.mark.parametrize("ending", ["the wait was given up", "it has become impossible"])
def test_a_node_that_stays_out_explains_each_wait_that_it_has_ended(ending):
    why = "Pacemaker on alpha has stopped after a fatal error"
    finding = waited(f"not in 11 s: the cluster is settled; {ending}: {why}")
    case = CASES["fenced-node-returns-early"]
    assert case.breach(finding=finding).cause == "fenced-node-returns-early"
    assert case.breach(finding=finding, line="").cause == ""


@pytest.mark.parametrize(
    ("value", "on", "verdict"),
    [(54, "alpha", "limit"), (54.5, "alpha", "fail"), (54, "bravo", "fail")],
)
def test_the_probes_of_a_node_may_cost_half_a_minute(value, on, verdict, monkeypatch):
    monkeypatch.setattr("quorate.judge.breaches.met_without", lambda *_: True)
    late = promises.reads("web", (at(0), at(value)), value, 24, objective="planned_move.hit")
    case = CASES["start-on-the-old-node"]
    assert case.breach(finding=late, on=on).verdict == verdict


@pytest.mark.parametrize(
    ("dc", "rule", "subject", "verdict"),
    [
        (ALPHA, promises.writes, "shop.file", "limit"),
        (ALPHA, promises.reads, "shop", "fail"),
        (ARBITER, promises.writes, "shop.file", "fail"),
        (ARBITER, promises.reads, "web", "fail"),
    ],
)
def test_the_fencing_of_a_dc_explains_only_what_waits_for_that_node(dc, rule, subject, verdict):
    asked = f"pacemaker-fenced:  notice: Requesting peer fencing (reboot) targeting {dc}"
    fault = q.KilledProcess(dc, "pacemaker-schedulerd")
    record = under(fault, line=asked, limits=BOTH_LIMITS, base=with_dc(dc.name))
    guest = subject.partition(".")[0]
    record = edited(record, OutageObjective, lambda _: {"guest": guest}, name="lost_daemon.hit")
    record = Record([*record.events, fenced(at(9), dc.name)])
    late = rule(subject, (at(0), at(11)), 11, 2, objective="unaffected")
    assert breach_of(record, late).verdict == verdict


def test_each_limit_has_evidence_and_a_bound_and_each_failure_a_fix():
    for cause in TABLE:
        has_bound = cause.lengthens or cause.most or cause.within or cause.subject.endswith(": 1")
        assert cause.verdict != "limit" or (cause.evidence and has_bound), cause.name
        assert cause.verdict != "fail" or cause.fix, cause.name


def test_each_cause_with_a_setting_names_a_rule_of_check_that_has_a_fix_and_a_proof():
    has_only_a_harmful_setting = "stalled-disk-unnoticed"
    for cause in TABLE:
        has_setting = cause.verdict == "fail" and cause.name != has_only_a_harmful_setting
        assert bool(cause.check_rule) == has_setting, cause.name
        if cause.check_rule:
            rule = RULES[cause.check_rule]
            assert rule.fix, cause.name
            assert rule.proved_by, cause.name


def test_each_check_of_a_cause_is_used_and_exists():
    assert {cause.confirmed_by for cause in TABLE} - {""} == CHECKS.keys()


def test_the_command_for_rules_explains_a_cause(quorate):
    first, helps = quorate("rules", "start-waits-for-probes").out.splitlines()
    assert first.endswith("has probed a node that has returned [start-waits-for-probes]")
    assert helps.startswith("  What helps: Put the node into standby")
    assert quorate("rules", "paused").code == 2


def test_the_reference_accepts_only_causes_with_a_fix_and_each_in_one_test():
    fixable = {cause.name for cause in TABLE if cause.verdict == "fail"}
    for accepted in read_risks(FIXTURES / NAME):
        assert accepted.rule in fixable
        assert accepted.subject.startswith("test_")
        assert accepted.bound or accepted.rule == "fencing-confirmed-late"


@pytest.mark.parametrize("is_twin", [True, False])
def test_a_fenced_node_that_stays_out_fails_with_the_fix(tmp_path, is_twin):
    failure = Failure(at_s=at(72), reason=STAYS_OUT, blame="cluster")
    record = Record([*under(line=ALLEGEDLY, twin=is_twin).events, failure])
    judged = judge(record)
    assert (judged.verdict, judge(under(twin=is_twin)).verdict) == ("fail", "pass")
    lines = state(judged, record, tmp_path).lines
    assert any(line.startswith("Fix: Delay the start of Corosync at boot") for line in lines)


MEMBERSHIPS = f"{FORMED.format(15)}\n{FORMED.format(19)}"
RELAYED = "pacemaker-fenced:  notice: Requesting peer fencing (reboot) targeting alpha"


@pytest.mark.parametrize(
    ("lines", "is_fenced", "cause"),
    [
        (MEMBERSHIPS, False, "memberships-do-not-last"),
        (MEMBERSHIPS, True, ""),
        (f"{MEMBERSHIPS}\n{RELAYED}", False, ""),
        ("", False, ""),
    ],
)
def test_a_fencing_that_never_begins_fails_with_its_cause(tmp_path, lines, is_fenced, cause):
    record = under(DroppedTraffic(ALPHA, way="in", peer=BRAVO), line=lines, on="bravo")
    if not is_fenced:
        record = edited(record, JournalLine, lambda e: {"text": e.text.replace(": OK", "")})
    late = waited("not in 240 s: bravo runs all guests")
    breach = breach_of(record, late)
    judged = Judgement(verdict=breach.verdict, broken=(late,), breaches=(breach,))
    assert judged.verdict == "fail"
    assert state(judged, record, tmp_path).known_cause == cause


@pytest.mark.parametrize("is_enabled", [True, False])
def test_memberships_do_not_explain_a_cluster_with_stonith_off(is_enabled):
    fencing = PLAN.topology.fencing.model_copy(update={"enabled": is_enabled})
    topology = PLAN.topology.model_copy(update={"fencing": fencing})
    deaf = DroppedTraffic(ALPHA, way="in", peer=BRAVO)
    record = under(deaf, line=MEMBERSHIPS, on="bravo", topology=topology)
    record = edited(record, JournalLine, lambda e: {"text": e.text.replace(": OK", "")})
    assert bool(why_nobody_was_fenced(record, waited("bravo runs all guests"))) == is_enabled


def paused(limit_s=10, **opened):
    return under(PausedGuest(ALPHA, WEB), limits=[("guest_crash.hit", "reads", limit_s)], **opened)


def risk(rule="paused-vm-unnoticed", **more):
    return Risk(rule=rule, reason="nobody pauses it", by="Ann", **more)


def test_a_paused_vm_fails_if_it_is_late_and_passes_if_it_is_back_in_time():
    assert [judge(paused(limit_s)).verdict for limit_s in (10, 50)] == ["fail", "pass"]
    assert judge(paused(50, risks=(risk(),))).breaches == ()


@pytest.mark.parametrize(
    ("accepted", "verdict", "words"),
    [
        (risk(), "accepted", "nobody pauses it (Ann)"),
        (risk("limit.reads", subject="web,test_cut"), "accepted", "nobody pauses it (Ann)"),
        (risk(bound=30), "accepted", "nobody pauses it (Ann, up to 30)"),
        (risk(until=date(2001, 1, 2)), "accepted", "nobody pauses it (Ann, until 2001-01-02)"),
        (risk(until=date(2001, 1, 1)), "fail", "the risk was accepted only until 2001-01-01"),
        (risk(bound=20), "fail", "the risk is accepted only up to 20"),
        (risk(subject="shop"), "fail", ""),
        (risk("resync-slow"), "fail", ""),
    ],
)
def test_a_risk_counts_for_its_subject_within_its_bound_on_the_day_of_the_test(
    accepted, verdict, words
):
    record = paused(risks=(accepted,), day=date(2001, 1, 2))
    found = breach_of(record, missed(record)[0])
    assert (found.verdict, found.risk) == (verdict, words)
    assert found.subject == "web,test_cut,test_cut[web]"


def test_a_risk_turns_no_limit_of_the_stack_into_an_accepted_one():
    case = CASES["monitor-waits-for-libvirt"]
    risks = (risk("monitor-waits-for-libvirt"), risk("limit.reads"))
    record = under(*case.faults, line=case.line, limits=case.limits, risks=risks)
    found = breach_of(record, case.finding or missed(record)[0])
    assert (found.verdict, found.risk) == ("limit", "")


def test_a_risk_can_name_a_vm_by_its_drbd_resource():
    topology = PLAN.topology.model_copy(deep=True)
    topology.volumes["r0"] = topology.volumes.pop("web").model_copy().named("r0")
    topology.guests["web"] = topology.guests["web"].model_copy(update={"volume": "r0"})
    record = paused(topology=Topology(**topology.model_dump()), risks=(risk(subject="r0"),))
    assert breach_of(record, missed(record)[0]).verdict == "accepted"


def test_the_risk_of_the_manual():
    risks = parse_risks(sample("accepted-risks"), NAME)
    assert judge(paused(day=date(2030, 12, 31)), risks).verdict == "accepted"


def test_no_risk_accepts_a_lost_write_or_a_vm_that_ran_twice():
    lost = edited(honest(), StoreRead, lambda e: {"found": e.found[:3] + e.found[4:]})
    twice = Record([*honest().events, *running("bravo", ["web", "shop"], -0.9, -0.1)])
    for record in (lost, twice):
        each = [risk(one.rule) for one in judge(record).breaches]
        assert judge(record, each).verdict == "fail"


def test_a_failure_names_the_fix_of_each_known_cause_and_the_risk_that_has_expired(tmp_path):
    failure = Failure(at_s=at(72), reason=STAYS_OUT, blame="cluster")
    record = logging(
        paused(risks=(risk(until=date(2001, 1, 1)),)), "alpha", 60, "p", ALLEGEDLY[19:]
    )
    record = Record([*record.events, failure])
    parts = state(judge(record), record, tmp_path).parts
    assert parts["Fix"].startswith("Delay the start of Corosync")
    assert parts["Also"].startswith("Not accepted: the risk was accepted only until 2001-01-01. ")
    assert "Fix: Set `monitor_scripts`" in parts["Also"]


@pytest.mark.parametrize(
    ("record", "may"),
    [
        (under, False),
        (paused, True),
        (lambda: under(risks=(risk(),)), False),
        (lambda: under(risks=(risk("limit.writes"),)), True),
        (lambda: under(*CASES["large-packets-lost"].faults), True),
    ],
)
def test_a_wait_may_end_early_only_if_no_long_outage_can_have_a_known_cause(record, may):
    assert may_tolerate_outage(record()) is may
