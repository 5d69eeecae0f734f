"""The statement of a failure names the true cause, on records of the real lab."""

import re
from dataclasses import replace

import pytest
from lxml import html
from quorate.errors import Unmet
from quorate.incident.trial.unmet import settings_that_are_no_cause
from quorate.judge.judgement import Verdict
from quorate.judge.recovery import is_dead_end, recovery
from quorate.judge.verdict import judge
from quorate.record.events import (
    ClusterView,
    ConsoleLine,
    Diagnosed,
    Failure,
    JournalLine,
    PhaseObjective,
    StoreRead,
)
from quorate.record.finding import Finding
from quorate.record.timeline import Record, read
from quorate.report.failure import state
from quorate.report.page import write_report
from quorate.report.verdicts import reasons
from quorate.runs.store import write_verdict
from quorate.site.read.files import find
from quorate.site.site import Site

from suites.checks.selftest.broken_runs import unpacked
from suites.checks.selftest.doctored import (
    CAPTURED,
    at,
    captured,
    changed,
    honest,
    unanswered,
    with_events,
)
from suites.checks.selftest.incident.logs import unpack_incidents
from suites.checks.selftest.judge.variations import journal

WORDS = {
    "fencing": ("alpha was detected, but it was not fenced", "No fence device", "device-missing"),
    "promotion": (
        "fenced, but bravo was not promoted",
        "keep-web-off-bravo forbids",
        "--delete",
    ),
    "start": ("promoted, but web did not start", "'br-guests': No such device", "of web on bravo"),
}


@pytest.fixture(scope="module")
def broken(tmp_path_factory):
    """Judgement, record and folder, by the step."""
    folders = {step: unpacked(step, tmp_path_factory.mktemp("run")) for step in WORDS}
    records = {step: read(folder / "timeline.jsonl") for step, folder in folders.items()}
    return {step: (judge(record), record, folders[step]) for step, record in records.items()}


@pytest.mark.parametrize("step", WORDS)
def test_three_lines_have_the_step_the_cause_and_the_fix(broken, step):
    found = state(*broken[step])
    assert found.step == step
    assert found.what.startswith("web did not come back within ")
    for words, line in zip(WORDS[step], found.lines[:3], strict=True):
        assert words in line


def test_the_effects_of_the_fault_are_no_causes(broken):
    assert {one.subject for one in broken["promotion"][0].causes} <= {"shop"}


def test_each_reason_stands_once_with_seconds_since_the_fault(broken):
    text = "\n".join(reasons(broken["promotion"][0]))
    assert text.count("times slower") == 1
    assert "shop did not answer from 5.7 to 6.3 s" in text


@pytest.mark.parametrize(
    "caused", [{"failures": ("timed out",)}, {"bans": ("drbd-fence-by-handler-drbd-web-clone",)}]
)
def test_load_excuses_only_a_dead_end_that_it_can_have_caused(broken, caused):
    judged, record, _ = broken["promotion"]
    assert (judged.verdict, judged.doubts[0].is_of("load")) == (Verdict.FAIL, True)
    last = record.of(ClusterView)[-1]
    later = last.model_copy(update={"view": replace(last.view, **caused)})
    assert is_dead_end(record, judged.broken[0])
    assert not is_dead_end(Record([*record.events, later]), judged.broken[0])


def test_the_page_leads_with_the_statement(broken):
    judged, _, folder = broken["promotion"]
    write_verdict(folder, judged)
    write_report({"run": folder.parent}, folder / "page.html")
    first = html.parse(folder / "page.html").xpath("string(//header//ol)")
    assert all(words in first for words in WORDS["promotion"])


def test_the_page_tells_a_cause_once_for_all_tests_that_have_it(broken, tmp_path):
    for name, step in {"a": "promotion", "b": "promotion", "c": "start"}.items():
        write_verdict(unpacked(step, tmp_path).rename(tmp_path / name), broken[step][0])
    write_report({"run": tmp_path}, tmp_path / "page.html")
    failed = html.parse(tmp_path / "page.html").xpath("//main/article[p/b='Failed']")[:3]
    assert ["are those of" in one.text_content() for one in failed] == [False, True, False]
    assert [bool(one.xpath(".//dt[.='Fix']")) for one in failed] == [True, False, True]


def test_without_evidence_the_step_is_still_known(broken, tmp_path):
    found = state(*broken["promotion"][:2], tmp_path)
    assert (found.step, found.cause) == ("promotion", "")
    assert found.what.endswith(
        "The test stopped waiting, because Pacemaker's scheduler can place web nowhere."
    )


def test_a_setting_as_the_cause_needs_no_further_lines_of_the_log(broken):
    assert [step for step in WORDS if state(*broken[step]).new_before] == ["start"]


def test_a_loss_that_nobody_logs_was_not_detected(broken):
    record = Record(e for e in broken["fencing"][1].events if not isinstance(e, JournalLine))
    assert recovery(record, "web", record.faults[0].at_s).step == "detection"


@pytest.mark.parametrize(
    ("until_s", "words"),
    [
        (999, "web was started on bravo, but did not answer."),
        (65, "(limit 45 s). The answer took 44.8 s."),
    ],
)
def test_a_guest_that_answers_late_or_never(tmp_path, until_s, words):
    record = changed(unanswered("web", 0, until_s))
    found = state(judge(record), record, tmp_path)
    assert found.step == "answer"
    assert words in found.what


def test_a_late_fencing_is_not_blamed_on_what_would_prevent_it(broken):
    limit = PhaseObjective(at_s=at(-1), name="own", guest="web", ends_with="fenced", longest_s=0.01)
    record = with_events(limit)
    found = state(judge(record), record, broken["fencing"][2])
    assert found.step == "fencing"
    assert "device-missing" not in found.fix


def test_lost_writes_come_first_and_get_the_rule_that_explains_them(tmp_path):
    def lose(event):
        if isinstance(event, StoreRead) and event.store == "web.file":
            return event.model_copy(update={"found": event.found[2:]})
        return unanswered("web", 0, 65)(event)

    record, folder = changed(lose), unpacked("start", tmp_path)
    assert state(judge(record), record, folder).cause == ""
    file = folder / "bravo-drbd-conf.txt"
    file.write_text(file.read_text().replace(" C;", " A;"))
    found = state(judge(record), record, folder)
    assert found.what == "Acknowledged writes were lost: 2 in web.file."
    assert "replication-asynchronous" in found.fix


def with_finding(record, **fields):
    return judge(record).model_copy(update={"broken": (Finding(**fields),)})


def test_a_mistake_of_another_guest_is_not_shown(tmp_path):
    folder = unpacked("start", tmp_path)
    file = folder / "bravo-drbd-conf.txt"
    file.write_text(re.sub(r"(?s)(resource shop .*?protocol +)C", r"\1A", file.read_text()))
    lost = with_finding(honest(), rule="I5", subject="web.file", facts={"losses": {"lost": [1]}})
    found = state(lost, honest(), folder)
    assert (found.cause, found.fix) == ("", "")
    assert "replication-asynchronous" in found.also
    assert (
        "(power cut of alpha). Why the cluster did not cope is not known: fetch " in found.lines[1]
    )
    assert "replication-asynchronous" not in "".join(found.lines)


def test_one_ring_does_not_explain_a_kernel_panic(tmp_path):
    nodes = "".join(f"node {{\nring0_addr: 192.0.2.{n}\nnodeid: {n}\n}}\n" for n in (1, 2, 3))
    conf = f"totem {{\nversion: 2\n}}\nnodelist {{\n{nodes}}}\n"
    (tmp_path / "bravo-corosync-conf.txt").write_text(conf)
    panic = "[  99.000001] Kernel panic - not syncing: Fatal exception"
    record = with_events(ConsoleLine(at_s=at(60), machine="arbiter", text=panic))
    rebooted = with_finding(record, rule="I6.reboot", subject="arbiter", from_s=at(70))
    found = state(rebooted, record, tmp_path)
    assert "Kernel panic - not syncing" in found.cause
    assert "one-ring" in found.also


def test_a_late_fencing_in_a_split_is_about_the_node_that_was_fenced(tmp_path):
    split = captured(CAPTURED.with_name("split-qdevice.jsonl.xz"))
    fault = split.faults[0]
    of_survivor = fault.model_copy(update={"victims": ("alpha",)})
    limit = PhaseObjective(
        at_s=fault.at_s, name="own", guest="shop", ends_with="fenced", longest_s=0.01
    )
    record = Record([*(of_survivor if e is fault else e for e in split.events), limit])
    found = state(judge(record), record, tmp_path)
    assert (found.step, "bravo" in found.fix, "alpha" in found.fix) == ("fencing", True, False)
    assert "quorum" not in found.cause


def test_a_failback_leads_with_its_constraint(tmp_path):
    folder = unpack_incidents(tmp_path) / "test-failback"
    record = read(folder / "timeline.jsonl")
    found = state(judge(record), record, folder)
    assert found.what.startswith("web failed back from pcmk-2 to pcmk-1")
    assert found.cause.startswith("the constraint location-web-pcmk-1-50 prefers pcmk-1")
    assert "resource-stickiness" in found.fix


def waited_in_vain(record, *found):
    """Return a test whose first fault is still in place, and its judgement."""
    at_s, unmet = record.faults[0].at_s, Unmet("any words", (), 31.0, "nothing more is planned")
    failure = Failure(at_s=at_s + 31, reason="any words", blame="cluster", unmet=unmet)
    ended = Record([*(e for e in record.events if e.at_s <= at_s), failure, *found])
    return with_finding(record, rule="expected", facts={"reason": "any words"}), ended


@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [
        ('score="50"', 'score="INFINITY"', "location-web-pcmk-1-50 keeps "),
        ('stickiness" value="0"', 'stickiness" value="INFINITY"', "resource-stickiness=INFINITY"),
    ],
)
def test_a_move_that_is_not_made_has_the_score_that_keeps_the_service(tmp_path, old, new, cause):
    folder = unpack_incidents(tmp_path) / "test-failback"
    move = '<rsc_location id="cli-prefer-web" rsc="web" node="pcmk-2" score="INFINITY"/>'
    for file in folder.glob("*-cib.txt"):
        text = file.read_text().replace("<constraints>", f"<constraints>{move}")
        file.write_text(text.replace(old, new))
    for file in folder.glob("*-pe-*"):
        file.unlink()
    found = state(*waited_in_vain(read(folder / "timeline.jsonl")), folder)
    assert found.what.startswith("web did not move to pcmk-2.")
    assert cause in found.cause
    assert "cli-prefer" not in found.cause


@pytest.mark.parametrize(
    ("is_on", "since_start"), [(True, True), (True, False), (False, True)], ids=str
)
def test_a_cluster_in_maintenance_mode_gets_one_command(tmp_path, is_on, since_start):
    folder = unpacked("start", tmp_path)
    pair = f'<nvpair id="m" name="maintenance-mode" value="{str(is_on).lower()}"/>'
    for file in folder.glob("*-cib.txt"):
        file.write_text(re.sub("(<cluster_property_set[^>]*>)", rf"\1{pair}", file.read_text()))
    first = honest().of(ClusterView)[0]
    view = replace(first.view, maintenance=since_start)
    earlier = first.model_copy(update={"at_s": first.at_s - 0.001, "view": view})
    record = Record([*honest().events, earlier])
    judged = with_finding(honest(), rule="expected", facts={"reason": "did not hold: any words"})
    commands = re.findall("`(crm_[^`]*)`", state(judged, record, folder).fix)
    assert ["maintenance-mode" in command for command in commands] == [True] * (
        is_on and since_start
    )


def test_a_broken_limit_that_ends_a_wait_is_not_given_as_its_own_cause(tmp_path):
    why = "web is down for longer than its limit of 34 s"
    unmet = Unmet("web answers", (), 88.0, why)
    failure = Failure(at_s=at(88), reason="any words", blame="cluster", unmet=unmet)
    record = Record([*changed(unanswered("web", 0, 999)).events, failure])
    found = state(judge(record), record, tmp_path)
    assert found.what.endswith(f"The test stopped waiting, because {why}.")
    assert (found.cause, bool(found.fetch)) == ("", True)


def test_the_standby_of_an_arbitrator_is_no_cause(tmp_path):
    standby = '<instance_attributes id="{0}"><nvpair id="{0}-rests" name="standby" value="on"/>'
    nodes = "".join(
        f'<node id="{number}" uname="{name}">{standby.format(name)}</instance_attributes></node>'
        for number, name in enumerate(["bravo", "arbiter"], start=1)
    )
    cib = f"<cib><configuration><nodes>{nodes}</nodes><resources/></configuration></cib>"
    (tmp_path / "cib.xml").write_text(cib)
    site = Site(find(tmp_path / "cib.xml"))
    assert [pair.get("id") for pair in settings_that_are_no_cause(honest(), site)] == [
        "arbiter-rests"
    ]


def test_what_the_nodes_have_shown_is_the_cause(tmp_path):
    seen = {"cause": "a rule drops it", "fix": "Open the port."}
    record = changed(unanswered("web", 0, 999))
    silent = Record([*record.events, Diagnosed(at_s=at(99), subject="web", node="bravo", **seen)])
    assert state(judge(record), silent, tmp_path).lines[1:3] == [
        (
            "Cause: the test injected a fault (power cut of alpha). "
            "The cluster did not cope, because a rule drops it."
        ),
        "Fix: Open the port.",
    ]
    alone = Diagnosed(at_s=at(99), subject="alpha", node="alpha", **seen)
    found = state(*waited_in_vain(honest(), alone), tmp_path)
    assert found.what.startswith("alpha did not rejoin the cluster.")
    assert found.cause == "a rule drops it."


def test_a_vm_that_the_oom_killer_ends_after_a_failover_has_the_memory_as_its_cause(tmp_path):
    text = "Memory cgroup out of memory: Killed process 3562 (qemu-system-x86) total-vm:1297528kB"
    last = [line for line in honest().of(JournalLine) if line.node == "bravo"][-1]
    kill = last.model_copy(update={"at_s": at(40), "who": "kernel", "priority": 3, "text": text})
    record = Record([*changed(unanswered("web", 0, 999)).events, kill])
    found = state(judge(record), record, tmp_path)
    assert found.cause.startswith("bravo has too little memory for web, shop, so its OOM killer")
    assert found.fix.startswith("Give bravo more memory")


@pytest.mark.parametrize(("fails_s", "is_cause"), [(None, True), (150, True), (64, False)])
def test_a_thin_pool_is_the_cause_if_it_holds_writes_beyond_a_minute(tmp_path, fails_s, is_cause):
    full = "device-mapper: thin: 253:2: switching pool to out-of-data-space ({} IO) mode"
    modes = [(4, "queue"), *([(fails_s, "error")] if fails_s else []), (180, "")]
    lines = [journal(s, "alpha", "kernel", full.format(how) if how else "") for s, how in modes]
    judged, ended = waited_in_vain(honest(), *lines)
    assert ("thin pool of alpha" in state(judged, ended, tmp_path).cause) is is_cause
