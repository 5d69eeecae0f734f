"""Two defaults of DRBD fail a test, each with its fix. The record is a real power cut."""

import re
import tarfile

import pytest
from quorate.judge.verdict import judge
from quorate.plan.load import load
from quorate.plan.timers import Timers
from quorate.record.events import (
    JournalLine,
    Opened,
    OutageObjective,
    PhaseObjective,
    RedundancyObjective,
    ResyncSpedUp,
    StoreRead,
)
from quorate.record.timeline import Record
from quorate.report.failure import state
from quorate.report.sentences import sentence
from quorate.report.story import story
from quorate.risks.risk import Risk

from suites.checks.selftest.doctored import (
    CAPTURED,
    at,
    edited,
    honest,
    logging,
    running,
    unanswered,
)

NOT_OUTDATED = "(-7) Refusing to be Primary while peer is not outdated"
BACK = "block drbd1: conn( WFReportParams -> Connected )"


def twin(*, is_twin=True, ping_int_s=10, floor_kib=250):
    timers = Timers(token_s=3, consensus_s=3.6, drbd_ping_int_s=ping_int_s, drbd_ping_timeout_s=0.5)
    settings = {"timers": timers, "resync_floors_kib": {"web": floor_kib, "shop": floor_kib}}
    topology = load().topology.model_copy(update=settings)
    return edited(honest(), Opened, lambda _: {"twin": is_twin, "topology": topology})


def refused(record, after_s=14, *, vm="web", why=NOT_OUTDATED):
    """bravo misses its peer 7 s after the fault, and is promoted for web after 14.5 s."""
    lines = (
        f"ERROR: {vm}: Called drbdadm -c /etc/drbd.conf primary {vm}",
        f"ERROR: {vm}: Exit code 11",
        f"ERROR: {vm}: Command output:",
        f"ERROR: {vm}: Command stderr: 1: State change failed: {why}",
        "Command 'drbdsetup-84 primary 1' terminated with exit code 11",
    )
    return logging(record, "bravo", after_s, f"drbd(drbd-{vm})", *lines)


def plus(record, *events):
    return Record([*record.events, *events])


def unlogged(record, words):
    return edited(record, JournalLine, lambda e: {"text": e.text.replace(words, "")})


def slow(record, *, began_s=35, kib=7500, limit_s=20):
    """alpha has power again 29 s after the fault, and the resync of web ends after 65 s."""
    line = f"block drbd1: Began resync as SyncSource (will sync {kib} KB [{kib // 4} bits set])."
    record = logging(unlogged(record, "Began resync"), "bravo", began_s, "kernel", line, priority=6)
    limit = RedundancyObjective(at_s=at(0), name="cut", guest="web", longest_s=limit_s)
    return plus(record, limit)


def sped_up(record, *, began_s=50, left_kib=14000, limit_s=70):
    event = ResyncSpedUp(at_s=at(began_s + 10), volume="web", seen_kib=240, left_kib=left_kib)
    return plus(slow(record, began_s=began_s, kib=left_kib + 2384, limit_s=limit_s), event)


def asked(record, after_s):
    line = " notice: Requesting local execution of promote operation for drbd-web on bravo"
    return logging(record, "bravo", after_s, "pacemaker-controld", line, priority=5)


def refenced(record, words):
    def reworded(line):
        return {"text": line.text.replace("targeting alpha", words)}

    return edited(record, JournalLine, reworded, who="pacemaker-fenced")


BOTH = [Risk(rule=rule, reason="soon") for rule in ("lost-peer-noticed-late", "resync-slow")]


def only_cause(record):
    judged = judge(record)
    assert (judged.verdict, judged.new_lines) == ("fail", ())
    assert judge(record, BOTH).verdict == "accepted"
    [breach] = judged.breaches
    return breach


def test_a_twin_that_meets_neither_passes():
    judged = judge(twin())
    assert (judged.verdict, judged.breaches) == ("pass", ())


@pytest.mark.parametrize("harm", [refused, slow])
def test_a_twin_and_the_reference_are_judged_alike(harm):
    assert only_cause(harm(twin())) == only_cause(harm(twin(is_twin=False)))


def test_one_replica_for_70_minutes_fails_with_the_fix(tmp_path):
    record = sped_up(twin(), left_kib=2**20)
    judged = judge(record)
    assert (judged.verdict, round(judged.broken[0].value / 60)) == ("fail", 70)
    assert "Fix: For a link of 1 Gbit/s, write `c-min-rate 30M;` in `disk`." in (
        state(judged, record, tmp_path).lines
    )


def test_with_the_nodes_files_the_fix_is_that_of_check(tmp_path):
    with tarfile.open(CAPTURED.with_name("causes.tar.xz")) as archive:
        for name in ("alpha-cib.txt", "alpha-corosync-conf.txt", "alpha-drbd-conf.txt"):
            text = archive.extractfile(f"token-too-short/{name}").read().decode()
            (tmp_path / name).write_text(re.sub(r"c-min-rate .*;", "", text))
    record = sped_up(twin(), left_kib=2**20)
    fix = state(judge(record), record, tmp_path).fix
    for words in ("`c-min-rate 30M;`", "/etc/drbd.d", "`drbdadm adjust all`", "rules resync-slow"):
        assert words in fix


@pytest.mark.parametrize("why", [NOT_OUTDATED, "(-1) Multiple primaries not allowed by config"])
def test_a_promotion_that_is_repeated_in_time_is_one_finding_with_its_fix(why):
    breach = only_cause(refused(refused(twin(), 12, why=why)))
    assert sentence(breach.finding).startswith(
        "I9: the promotion of web on bravo was refused, and succeeded 2.5 s later"
    )
    assert breach.finding.rule == "I9.retried"
    assert "`ping-int 1;`" in breach.fix
    assert "web" not in breach.why


NO_RETRY = {
    "the fix is there": lambda: refused(twin(ping_int_s=1)),
    "later than the timers allow": lambda: refused(twin(ping_int_s=2), 2),
    "never promoted": lambda: refused(twin(), vm="shop"),
    "after the promotion": lambda: refused(twin(), 20),
    "the peer was not lost": lambda: refused(unlogged(twin(), "NetworkFailure")),
    "another reason": lambda: refused(twin(), why="(-2) Need access to UpToDate data"),
    "before the fencing at 9.1 s": lambda: refused(asked(twin(), 7.5), 7.5),
    "asked for before the fencing": lambda: refused(asked(twin(), 8.5), 10),
    "the peer was back after its fencing": lambda: logging(
        refused(twin()), "bravo", 11, "kernel", BACK, priority=6
    ),
    "another error": lambda: logging(
        refused(twin()), "bravo", 14, "drbd(drbd-web)", "ERROR: web: Exit code 17"
    ),
}


@pytest.mark.parametrize("case", NO_RETRY)
def test_any_other_refusal_fails(case):
    judged = judge(NO_RETRY[case](), BOTH)
    assert (judged.verdict, {one.rule for one in judged.broken}) == ("fail", {"I9.line"})


def test_a_promotion_right_after_the_fencing_has_that_cause():
    assert only_cause(refused(asked(twin(), 9.3), 9.5)).finding.rule == "I9.retried"


def test_the_fencing_of_another_node_shows_no_known_cause():
    assert not judge(refused(refenced(twin(), "targeting arbiter")), BOTH).tolerated


def test_a_promotion_before_the_fencing_is_not_blamed_on_ping_int(tmp_path):
    record = refused(asked(twin(), 7.5), 7.5)
    found = state(judge(record), record, tmp_path)
    assert "before the fencing of its peer was confirmed" in found.cause
    assert "ping-int" not in found.fix


def test_a_refusal_that_fails_has_its_cause_and_the_fix(tmp_path):
    record = logging(refused(twin()), "bravo", 11, "kernel", BACK, priority=6)
    assert "ping-int" not in state(judge(record), record, tmp_path).fix
    found = state(judge(refused(twin())), refused(twin()), tmp_path)
    assert found.cause.endswith("and has to try again (lost-peer-noticed-late).")
    assert found.fix == "Write `ping-int 1;` in `net`."


def test_a_resync_at_the_default_rate_fails_with_its_fix():
    breach = only_cause(slow(twin()))
    assert breach.finding.rule == "limit.redundant"
    assert "`c-min-rate 30M;`" in breach.fix
    assert "a real disk" in breach.why


def test_a_resync_that_was_sped_up_counts_as_long_as_it_would_have_taken():
    record = sped_up(twin())
    breach = only_cause(record)
    assert breach.finding.value == pytest.approx(60 + 14000 / 250 - 29, abs=2)
    assert "51 s are calculated" in sentence(breach.finding)
    assert any("resync of web: sped up by the test" in line for line in story(record))


@pytest.mark.parametrize(("began_s", "left_kib"), [(30, 13000), (48, 2200)])
def test_after_the_raise_it_needs_half_of_the_time_or_a_few_seconds(began_s, left_kib):
    assert only_cause(sped_up(twin(), began_s=began_s, left_kib=left_kib, limit_s=30))


NO_SLOW_RESYNC = {
    "the fix is there": lambda: slow(twin(floor_kib=30720)),
    "a rate below the default": lambda: slow(twin(floor_kib=100), kib=3000),
    "it stands still for a while": lambda: slow(twin(), kib=2000),
    "it never ends": lambda: unlogged(slow(twin()), "Resync done"),
    "it never begins": lambda: unlogged(slow(twin()), "Began resync"),
    "the node is late": lambda: slow(twin(), began_s=60, kib=1250),
    "the raise has no effect": lambda: sped_up(twin(), began_s=30, left_kib=6000, limit_s=20),
    "it was not throttled": lambda: slow(twin(), kib=500_000),
}


@pytest.mark.parametrize("case", NO_SLOW_RESYNC)
def test_any_other_late_redundancy_fails(case):
    judged = judge(NO_SLOW_RESYNC[case](), BOTH)
    assert judged.verdict == "fail"
    assert [one.rule for one in judged.breaches] == ["limit.redundant"]


def test_a_resync_that_stays_slow_is_not_blamed_on_c_min_rate(tmp_path):
    record = NO_SLOW_RESYNC["the raise has no effect"]()
    found = state(judge(record), record, tmp_path)
    assert "stayed slow after the test had raised" in found.cause
    assert "c-min-rate" not in found.fix


def longer_outage(record):
    limits = {"longest_s": 35, "further": 1, "further_s": 2}
    record = plus(
        record, OutageObjective(at_s=at(0), name="cut", guest="web", service="reads", **limits)
    )
    assert judge(record, BOTH).verdict == "accepted"
    return Record(map(unanswered("web", 0, 45), record.events))


HARMS = {
    "I5": lambda record: edited(
        record, StoreRead, lambda e: {"found": e.found[:3] + e.found[4:]}, store="web.file"
    ),
    "I1": lambda record: plus(record, *running("bravo", ["web", "shop"], -0.9, -0.1)),
    "limit.reads": longer_outage,
    "unended.reads": lambda record: Record(map(unanswered("web", 0, 999), record.events)),
}


@pytest.mark.parametrize("rule", HARMS)
def test_their_acceptance_hides_no_harm(rule):
    judged = judge(HARMS[rule](refused(sped_up(twin()))), BOTH)
    assert judged.verdict == "fail"
    assert any(one.is_of(rule) for one in judged.broken)
    assert {one.finding.rule for one in judged.tolerated} == {"I9.retried", "limit.redundant"}


@pytest.mark.parametrize(("missed_s", "is_cause"), [(0, False), (18, True)])
def test_a_vm_that_starts_before_drbd_has_missed_its_peer_gets_that_cause(
    tmp_path, missed_s, is_cause
):
    record = edited(
        twin(), JournalLine, lambda e: {"at_s": e.at_s + missed_s * ("drbd web: " in e.text)}, 0, 12
    )
    limit = PhaseObjective(at_s=at(-1), name="cut", guest="web", ends_with="answer", longest_s=0.5)
    record = plus(record, limit)
    assert ("ping-int 1;" in state(judge(record), record, tmp_path).fix) == is_cause


@pytest.mark.parametrize("is_refused", [True, False])
def test_a_late_promotion_that_drbd_had_refused_gets_that_cause(tmp_path, is_refused):
    limit = PhaseObjective(at_s=at(-1), name="cut", guest="web", ends_with="promoted", longest_s=1)
    record = plus(refused(twin()) if is_refused else twin(), limit)
    found = state(judge(record), record, tmp_path)
    assert (found.step, "ping-int 1;" in found.fix) == ("promotion", is_refused)
