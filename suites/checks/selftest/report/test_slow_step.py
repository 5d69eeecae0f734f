"""A late recovery is explained by the step that took the time, never by what each one logs."""

import re
from dataclasses import replace

import pytest
from quorate.incident.chain import Chain, logged
from quorate.incident.pacemaker.placement import why_down
from quorate.incident.trial.cause import Inquiry
from quorate.incident.trial.delays import why_detected_late
from quorate.incident.trial.recorded_evidence import evidence_of
from quorate.incident.trial.running_state import running_site
from quorate.incident.trial.usual import without_usual
from quorate.judge.breaches import why_pacemaker_stopped
from quorate.judge.judgement import Phase
from quorate.judge.recovery import recovery
from quorate.judge.verdict import judge
from quorate.record.events import JournalLine
from quorate.record.timeline import Record
from quorate.report.failure import state
from quorate.site.drbd.fence_peer import wrapper

from suites.checks.selftest.broken_runs import unpacked
from suites.checks.selftest.doctored import changed, honest, named, unacknowledged, unanswered
from suites.checks.selftest.judge.variations import journal
from suites.checks.selftest.site.test_wrappers import RELEASED

CALL = "drbd {}: helper command: /sbin/drbdadm fence-peer {}"
PING_ACK = "drbd web: PingAck did not arrive in time."
STARTS = journal(60, "alpha", "pacemakerd", "notice: Starting Pacemaker")
BACK = journal(25, "bravo", "pacemaker-controld", "notice: Node alpha state is now member")


def is_replaced(event):
    return "helper" in getattr(event, "text", "") or getattr(event, "who", "") == "pacemakerd"


def with_handler(record, guest, from_s, until_s, *more):
    """Return `record` with one call of the handler on bravo, and none of its own."""
    call = CALL.format(guest, guest)
    lines = [journal(from_s, "bravo", "kernel", call), *more]
    lines += [journal(until_s, "bravo", "kernel", f"{call} exit code 5 (0x500)")] if until_s else []
    own = (e for e in record.events if not is_replaced(e))
    return Record([*own, *lines])


def with_drbds_script(folder, pacemaker):
    for file in folder.glob("*-drbd-conf.txt"):
        script = "/usr/lib/drbd/crm-fence-peer.sh"
        file.write_text(file.read_text().replace("/usr/local/sbin/fence-peer", script))
    for file in folder.glob("*-cib.txt"):
        text = re.sub(r'(name="dc-version" value=")[^"]*', rf"\g<1>{pacemaker}", file.read_text())
        file.write_text(text)
    return folder


@pytest.mark.parametrize(("pacemaker", "is_blamed"), [("3.0.0", True), ("2.1.5", False)])
def test_a_handler_that_misses_the_fencing_is_the_cause(tmp_path, pacemaker, is_blamed):
    record = with_handler(changed(unanswered("web", 0, 75)), "web", 20, 70, STARTS)
    found = state(judge(record), record, with_drbds_script(unpacked("start", tmp_path), pacemaker))
    assert (
        "alpha was fenced, but DRBD's fence-peer handler of web on bravo ended only" in found.cause
    )
    assert ("rules handler-misreads-cib" in found.fix) == is_blamed
    assert ("quorate fence-peer" in found.fix) == is_blamed
    assert ".txt" not in found.fix


def test_a_handler_that_ends_with_the_fencing_is_not_blamed(tmp_path):
    record = changed(unanswered("web", 0, 75))
    found = state(judge(record), record, with_drbds_script(unpacked("start", tmp_path), "3.0.0"))
    assert "handler" not in found.cause + found.fix


@pytest.mark.parametrize(
    ("script", "is_blamed"),
    [((RELEASED / "0.8.0.txt").read_text(), True), ("", True), (wrapper(80), False)],
    ids=["0.8.0", "not collected", "today's"],
)
def test_writes_that_stay_held_are_an_outage_that_never_ended(tmp_path, script, is_blamed):
    folder = unpacked("start", tmp_path)
    (folder / "bravo-fence-peer.txt").write_text(script)
    record = with_handler(changed(unacknowledged("shop", 1, 999)), "shop", 3, None, BACK)
    found = state(judge(record), record, folder)
    assert re.match(r"shop took no writes for \d+ s, until the test ended", found.what)
    assert "fence-peer handler of shop on bravo had not ended after" in found.cause
    assert ("rules wrapper-outdated" in found.fix) == is_blamed


@pytest.mark.parametrize("is_started", [False, True])
def test_a_pacemaker_that_stays_down_is_named(tmp_path, is_started):
    record = changed(unanswered("web", 0, 75))
    end_s = record.observed_until_s - record.faults[0].at_s
    texts = ["Shutting down and staying down after fatal error", *["Starting"] * is_started]
    lines = (journal(end_s - 0.2 + n / 10, "alpha", "pacemakerd", t) for n, t in enumerate(texts))
    found = state(judge(record), Record([*record.events, *lines]), tmp_path)
    assert ("Pacemaker on alpha stopped, and stayed down." in found.what) != is_started


@pytest.mark.parametrize("state_of_alpha", ["node is pending", "node is offline"])
def test_a_node_without_pacemaker_blocks_a_start_elsewhere(tmp_path, state_of_alpha):
    record = changed(unanswered("web", 0, 999))
    texts = [
        f"warning: Action web_monitor_0 on alpha is unrunnable ({state_of_alpha})",
        "notice: Calculated transition 99, saving inputs in /var/lib/pacemaker/pe-input-99.bz2",
    ]
    end_s = record.end_s - record.faults[0].at_s
    lines = [journal(end_s - 0.01, "bravo", "pacemaker-schedulerd", text) for text in texts]
    evidence = evidence_of(Record([*record.events, *lines]), tmp_path, None)
    found = why_down(evidence, "web", record.settled_s, record.end_s)
    is_blocked = found.fix == "On alpha, type `systemctl start pacemaker`."
    assert is_blocked == ("pending" in state_of_alpha)


def with_phases(record, **lengths_s):
    """Return the judgement of an outage that is 3 s too long, and has these phases."""
    judged = judge(record)
    phases = tuple(
        Phase(phase=f"any → {end}", length_s=length_s, uncertainty_s=0, distinct=True)
        for end, length_s in lengths_s.items()
    )
    [late] = (one for one in judged.broken if one.is_of("limit.reads"))
    value = sum(lengths_s.values())
    times = {"value": value, "limit": value - 3, "until_s": late.from_s + value}
    reads = judged.reads | {"web": judged.reads["web"].model_copy(update={"phases": phases})}
    return judged.model_copy(update={"reads": reads, "broken": (late.model_copy(update=times),)})


def with_timers(record, **timers):
    topology = record.topology
    own = topology.model_copy(update={"timers": topology.timers.model_copy(update=timers)})
    opened = record.opened.model_copy(update={"topology": own})
    return Record(opened if event is record.opened else event for event in record.events)


@pytest.mark.parametrize(
    ("lengths_s", "words"),
    [
        ({"membership": 7, "fenced": 1, "promoted": 6, "started": 1}, "The promotion took 6.0 s."),
        ({"membership": 7, "fenced": 1, "promoted": 1, "answer": 6}, "The start took 6.0 s."),
        ({"membership": 7, "fenced": 1, "promoted": 1, "started": 1}, "The detection took 7.0 s."),
        ({"fenced": 7.5, "answer": 1}, "The detection took 7.5 s."),
        ({"fenced": 30, "answer": 1}, "The fencing took 30.0 s."),
    ],
)
def test_the_usual_wait_for_corosync_is_the_last_suspect(tmp_path, lengths_s, words):
    record = changed(unanswered("web", 0, 75))
    judged = with_phases(record, **lengths_s)
    assert words in state(judged, with_timers(record, token_s=3, consensus_s=3.6), tmp_path).what


@pytest.mark.parametrize(
    ("token_ms", "device_s", "took_s", "fix"),
    [
        (3000, 0, 6.7, "Allow for that time"),
        (3000, 10, 12.4, "Allow for that time"),
        (5000, 10, 12.4, "Allow for that time"),
        (10000, 10, 22.1, "Write `token: 3000`"),
        (3000, 30, 35, "Write `timeout: 10000`"),
        (3000, 0, 40, ""),
    ],
)
def test_only_a_timer_above_its_default_is_to_be_lowered(tmp_path, token_ms, device_s, took_s, fix):
    text = (
        "[TOTEM ] A processor failed, forming new configuration: "
        f"token timed out ({token_ms}ms), waiting {token_ms * 6 // 5}ms for consensus."
    )
    others = (e for e in honest().events if not isinstance(e, JournalLine))
    record = Record([*others, journal(3, "bravo", "corosync", text)])
    record = with_timers(record, qdevice_timeout_s=device_s)
    evidence, loaded = evidence_of(record, tmp_path, None), running_site(tmp_path, None)
    found = why_detected_late(record, evidence, loaded, took_s)
    assert (found.fix.startswith(fix), bool(found)) == (True, bool(fix))


def test_a_replica_that_goes_back_before_the_start_is_the_cause(tmp_path):
    plans = [
        "notice: Actions: Demote     drbd-web:0     ( Promoted -> Unpromoted bravo )",
        "notice: Actions: Promote    drbd-web:1     ( Unpromoted -> Promoted alpha )",
    ]
    record = changed(unanswered("web", 0, 75))
    lines = [journal(2, "bravo", "pacemaker-schedulerd", text) for text in plans]
    judged = with_phases(record, membership=1, fenced=1, promoted=1, answer=9)
    found = state(judged, Record([*record.events, *lines]), unpacked("start", tmp_path))
    assert found.cause.startswith("Pacemaker moved drbd-web back to alpha before web started")
    assert "`cibadmin --delete" in found.fix


def test_what_each_power_cut_logs_is_no_cause_and_nothing_new(tmp_path):
    boot = ["Linux version 6.12.0", "Command line: root=/dev/vda1 panic=0"]
    lines = [journal(66, "bravo", "kernel", PING_ACK, priority=3)]
    lines += [journal(67, "alpha", "kernel", text) for text in boot]
    record = Record([*changed(unanswered("web", 0, 75)).events, *lines])
    assert not re.search("PingAck|Command line", str(state(judge(record), record, tmp_path).lines))

    evidence = evidence_of(record, tmp_path, None)
    line = evidence.lines("bravo")[0]
    failed, lost = logged("the promotion failed", line), logged(PING_ACK, line, "Check the link.")
    assert without_usual(failed.because(lost), evidence) == Chain(failed.links)
    deeper = lost.because(logged("eth1 lost its carrier", line, "Check the cable."))
    assert without_usual(deeper, evidence) == deeper


def test_a_pacemaker_that_stops_after_its_fencing_is_why_the_last_vm_stays_down(tmp_path):
    record = named("pacemaker-stays-down")
    found = state(judge(record), record, tmp_path)
    assert found.what.endswith("Pacemaker on hv1 stopped, and stayed down.")
    assert re.match(r"the start of vm-erp waits for its probe on hv1.*allegedly", found.cause)
    assert "start-delay.conf" in found.fix
    assert not found.known


@pytest.mark.parametrize("is_told", [True, False])
def test_a_node_that_was_promoted_before_its_pacemaker_ended_holds_the_vm(tmp_path, is_told):
    record = changed(unanswered("web", 0, 999))
    told = [journal(30, "bravo", "pacemaker-controld", "crit: We were allegedly just fenced by x")]
    end_s = record.observed_until_s - record.faults[0].at_s
    ended = journal(end_s - 0.2, "bravo", "pacemakerd", "Shutting down and staying down")
    events = [one for one in record.events if not is_replaced(one)]
    record = Record([*events, *told * is_told, ended])
    inquiry = Inquiry(record, evidence_of(record, tmp_path, None), running_site(tmp_path, None))
    found = inquiry.of_outage(replace(recovery(record, "web", record.faults[0].at_s), step="start"))
    assert found.sentence.startswith("Pacemaker on bravo ended while that node had the disk of web")
    assert bool(why_pacemaker_stopped(record)) is is_told
