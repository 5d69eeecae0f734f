"""The page of a run says what was seen, and no more. Its records are those of a real power cut."""

import hashlib
import json
import lzma
import re
import shutil
from functools import cache
from urllib.parse import unquote

import pytest
from lxml import html
from quorate.judge.judgement import Verdict
from quorate.judge.measures.write_loss import Losses
from quorate.judge.verdict import judge
from quorate.plan.load import load, resolve
from quorate.pytest_plugin.options import MARKS
from quorate.record.events import FaultInjecting, LossObjective, StoreRead
from quorate.record.finding import Finding
from quorate.report.ending import brief
from quorate.report.lanes import lanes
from quorate.report.overview import FAMILIES
from quorate.report.page import write_report
from quorate.runs import test_file as files
from quorate.runs.request import RunRequest
from quorate.runs.results import by_name
from quorate.runs.store import write_verdict

from suites.checks.selftest.doctored import CAPTURED, edited, honest, without
from suites.checks.selftest.stored_runs import rounds
from suites.checks.selftest.verdicts import tolerated

CUT = files.About(id="a.py::test_cut[web]", promise="It\n  moves.\n\n a sketch", marks=("power",))
OTHER = files.About(id="a.py::test_other_fault")
MARKUP = '<script>alert("&")</script>'
NOWHERE = Finding(rule="expected", facts={"reason": "web is nowhere"})


@cache
def passed():
    return judge(honest())


def store(run, about=CUT, **changed):
    folder = run / files.folder_name(about.id)
    folder.mkdir(parents=True)
    files.write(folder, about)
    write_verdict(folder, passed().model_copy(update=changed))
    return folder


def page_of(*runs):
    write_report(by_name(runs), runs[0] / "report.html")
    return html.parse(runs[0] / "report.html")


def text(page, path="//header"):
    return " ".join(" ".join(one.text_content() for one in page.xpath(path)).split())


def test_a_passed_run_has_its_figures_its_timeline_and_its_digest(tmp_path):
    record = lzma.decompress(CAPTURED.read_bytes())
    (store(tmp_path) / "timeline.jsonl").write_bytes(record)
    worst = max((o for o in passed().limits if o.rule == "limit.writes"), key=lambda o: o.value)

    page = page_of(tmp_path)

    assert text(page, "//h1") == "The cluster passed 1 of 1 test"
    assert f"{worst.value:.1f} s of {worst.limit:g} s allowed ({worst.subject}" in text(page)
    assert f"None of {sum(passed().acknowledged.values())} acknowledged writes" in text(page)
    assert "TestedPower and whole machines: 1 test. Not tested Networks; disks" in text(page)
    assert "do not carry over to hardware" in text(page)
    assert text(page, "//article/h3") == "Passed: Cut web"
    assert text(page, "//article/p[1]") == "It moves."
    assert "web detection web fencing web promotion" in text(page, "//figure/svg/text")
    assert text(page, "//tr[th='Measured']/th") == "What Measured Limit Result"
    before = sum(one.acknowledged for one in passed().at_stake.values())
    assert f"{before} of them were written before a fault" in text(page)
    assert hashlib.sha256(record).hexdigest() in text(page, "//article")


def test_the_lanes_show_the_failover_in_its_order():
    bars = lanes(honest()).bars
    [off], [dropped] = bars["alpha power"], bars["alpha member"]
    before, after = bars["web runs"]
    assert (before.text, after.text) == ("alpha", "bravo")
    assert 0 <= off.from_s < dropped.from_s < bars["web primary"][1].from_s < after.from_s
    assert after.from_s < bars["web reads"][0].until_s < dropped.until_s
    assert bars["bravo power"] == []
    assert lanes(without(lambda event: isinstance(event, FaultInjecting))) is None


@pytest.mark.parametrize("order", [("good", "bad"), ("bad", "good")])
def test_a_failure_in_one_run_decides_and_its_reason_needs_no_click(tmp_path, order):
    store(tmp_path / "good")
    store(tmp_path / "bad", verdict=Verdict.FAIL, broken=(NOWHERE,))
    page = page_of(*(tmp_path / name for name in order))
    assert text(page, "//h1") == "The cluster failed 1 of 1 test"
    assert text(page, "//td/a/b") == "Failed Passed"
    assert (
        text(page, "(//li[not(ancestor::details)])[1]")
        == "Failed: web is nowhere. In Cut [web]. No fix is known yet. The test has the evidence."
    )


def test_the_summary_counts_a_flood_of_one_rule_and_hides_no_other_rule(tmp_path):
    last = Finding(rule="no_write", subject="shop.file")
    flood = [Finding(rule="expected", facts={"reason": f"web is nowhere {n}"}) for n in range(30)]
    store(tmp_path, verdict=Verdict.FAIL, broken=(*flood, *flood, last))
    page = page_of(tmp_path)
    summary = text(page, "(//article)[1]//ul")
    assert summary.count("web is nowhere") == 2
    assert "shop.file" in summary
    assert "28 more like these" in summary
    assert text(page, "//article[@class='test']/ul").count("web is nowhere") == 30


@pytest.mark.parametrize(
    ("changed", "words"),
    [
        ({"verdict": Verdict.INVALID}, "no verdict on the cluster in 1 of 1"),
        ({"verdict": Verdict.INVALID}, "Worst outage Not measured. Lost writes Not measured."),
        ({"losses": {"web.file": Losses(lost=(3,))}}, "writes were lost or altered in 1 test"),
        ({"losses": {"web.file": "lost 1 (3)"}}, "writes were lost or altered in 1 test"),
        ({"losses": {}}, "Not measured. In 1 test, not all writes could be checked"),
        ({"limits": ()}, "no limit stated"),
        (
            {"untested": (Finding(rule="untested.end"),)},
            "Whether the cluster returns to normal, in 1 test",
        ),
        (tolerated(NOWHERE), "passed 0 of 1 test; 1 met a limit of the stack"),
    ],
)
def test_the_first_screen_hides_nothing(tmp_path, changed, words):
    store(tmp_path, **changed)
    assert words in text(page_of(tmp_path))


@pytest.mark.parametrize("most", [0, 2])
def test_a_loss_within_its_limit_is_shown_with_that_limit(tmp_path, most):
    record = edited(honest(), StoreRead, lambda read: {"found": read.found[1:]}, store="web.file")
    judged = judge(edited(record, LossObjective, lambda _: {"most": most}))
    store(tmp_path, **dict(judged))
    summary, line = text(page_of(tmp_path)), "".join(brief("test_cut", judged, tmp_path))
    assert "lost or altered in 1 test" in summary
    assert ("In 1, the test's limit allows that" in summary) == bool(most)
    assert ("lost within its limit: 1 on web, limit 2: power_cut.hit" in line) == bool(most)


def test_an_outage_that_misses_its_limit_is_worse_than_a_longer_one(tmp_path):
    own = (one for one in passed().limits if one.subject == "shop.file")
    store(tmp_path, limits=tuple(one.model_copy(update={"limit": 1.0}) for one in own))
    assert "of 1 s allowed (shop.file writes). The longest: " in text(page_of(tmp_path))


def test_no_limit_is_met_by_an_outage_without_an_end_or_a_store_that_was_not_read(tmp_path):
    unread = judge(without(lambda e: isinstance(e, StoreRead) and e.store == "web.file"))
    unended = Finding(rule="unended.reads", subject="web", facts={"resolution_s": 0.1})
    store(tmp_path, broken=(unended,), losses=unread.losses, invariants=unread.invariants)
    page = page_of(tmp_path)
    unknown = page.xpath("//tr[.//b='not known']/td[1]/text()")
    assert unknown == ["web: longest outage", "web: lost writes"]
    assert text(page, "//tr[starts-with(th, 'I5')]/td") == "0 0 1"
    assert passed().invariants["I5"] == "held"


def test_a_run_that_ended_early_is_incomplete_until_another_has_the_rest(tmp_path):
    one, two = store(tmp_path / "one").parent, store(tmp_path / "two", OTHER).parent
    files.write_selection(one, files.Selection(selected=(CUT, OTHER)))
    assert text(page_of(one), "//h1") == "Incomplete: no verdict on the cluster in 1 of 2 tests"
    assert text(page_of(one, two), "//h1") == "The cluster passed 2 of 2 tests"


def test_what_was_left_out_or_skipped_has_its_reason(tmp_path):
    store(tmp_path)
    raid = (files.About(id="a.py::test_raid"),)
    files.write_selection(tmp_path, files.Selection(mark="quick", selected=raid, left_out=(OTHER,)))
    case = '<testcase classname="a" name="test_raid"><skipped message="one disk"/></testcase>'
    (tmp_path / "junit.xml").write_text(f"<testsuites>{case}</testsuites>")
    page = page_of(tmp_path)
    assert text(page, "//h1") == "The cluster passed 1 of 2 tests, but 1 more did not run"
    assert "0 invalid, 1 skipped. Not selected: 1 other test" in text(page)
    found = text(page, "//main/details")
    assert found == '1 test: left out by -m "quick" Other fault 1 test: skipped: one disk RAID'


def test_a_run_of_a_gate_names_no_option_for_what_the_gate_did_not_choose(tmp_path):
    store(tmp_path)
    files.write_selection(tmp_path, files.Selection(mark="not slow", left_out=(OTHER,)))
    RunRequest(chosen=[CUT.id]).written_into(tmp_path)
    page = page_of(tmp_path)
    assert "is on the gate's page" in text(page)
    found = text(page, "//main/details/summary")
    assert found == "1 test: the gate did not choose them for this run"


def test_the_cluster_is_named_with_what_differs_from_the_reference(tmp_path):
    store(tmp_path)
    resolve(load(settings=["corosync.token_ms=5000"]), tmp_path / "plan.json")
    page = page_of(tmp_path)
    assert "Nodes alpha, bravo, arbiter; VMs web, shop" in text(page)
    assert text(page, "//table[.//th='Setting']//td") == "corosync.token_ms 3000 5000"


@pytest.mark.parametrize(("rate", "named"), [("1", False), ("0.5", True), ("1, then 0.5", True)])
def test_slower_clocks_are_named(tmp_path, rate, named):
    store(tmp_path)
    (tmp_path / "run.json").write_text(json.dumps({"clock_rate": rate, "profile": "tcg"}))
    assert ("in slow motion, at 50% of real time" in text(page_of(tmp_path), "//main")) is named


def test_repeats_are_shown_as_a_distribution(tmp_path):
    for number in (1, 2):
        store(tmp_path, files.About(id=f"a.py::test_cut[web-repeat{number}]"))
    assert "web reads, longest 2 " in text(page_of(tmp_path), "//table[.//th='median']//td")


def test_texts_stay_text_and_links_survive_a_move(tmp_path):
    about = files.About(id=f"a.py::test_it[#?% {MARKUP}]", promise=MARKUP)
    run = store(tmp_path / "run", about, broken=(Finding(rule="lab", facts={"reason": MARKUP}),))
    (run.parent / "run.json").write_text(json.dumps({"changes": MARKUP, "user": MARKUP}))
    page = page_of(run.parent)
    moved = run.parent.rename(tmp_path / "moved")
    assert not page.xpath("//script")
    assert f"Changed: {MARKUP}" in text(page)
    assert page.xpath("//a[.='verdict.json']")
    for link in page.xpath("//a/@href"):
        assert link[1:] in page.xpath("//@id") or (moved / unquote(link)).is_file()


@pytest.mark.parametrize("number", [1, 3])
def test_a_verdict_of_an_earlier_release_is_shown(tmp_path, number):
    folder = tmp_path / "suites.a.py.test_guest_moves[web]"
    folder.mkdir()
    shutil.copy(CAPTURED.with_name(f"verdict-format-{number}.json"), folder / "verdict.json")
    assert text(page_of(tmp_path), "//article/h3").endswith(": Guest moves web")


def test_a_run_without_a_result_is_no_pass(tmp_path):
    assert text(page_of(tmp_path), "//h1") == "Incomplete: no test has a result"


def test_each_family_is_a_mark():
    assert FAMILIES.keys() <= {mark.partition(":")[0] for mark in MARKS}


def test_a_comparison_begins_with_its_conclusion_and_names_the_change(quorate, tmp_path):
    [(before, after)] = rounds(tmp_path, (20.0, 30.0), verdict="fail", broken=[MARKUP])
    (after / "run.json").write_text('{"changes": "a shorter token"}')
    quorate("compare", before, after, "--page", tmp_path / "page.html")
    found = text(html.parse(tmp_path / "page.html"))
    assert "The change fails the gate. It breaks 1 of 1 test." in found
    assert "Runs before before0 Runs after after0 (a shorter token)" in found
    assert f"newly broken: {MARKUP}" in found


@pytest.mark.parametrize("folder", ["suites/failover", "failover"])
def test_a_failure_leads_to_the_finding_of_the_manual(tmp_path, folder):
    about = files.About(id=f"{folder}/test_maintenance.py::test_it")
    store(tmp_path / "good", about)
    store(tmp_path / "bad", about, verdict=Verdict.FAIL, broken=(NOWHERE,))
    assert "From the manual" not in text(page_of(tmp_path / "good"), "//h2")
    page = page_of(tmp_path / "bad")
    [link] = page.xpath("//a[contains(., 'Pacemaker is stopped')]/@href")
    assert "fence_peer_timeout_s" in text(page, f"//*[@id='{link[1:]}']")


def test_a_new_log_line_stands_beside_a_pass(tmp_path):
    facts = {"machines": ["alpha"], "text": MARKUP, "key": MARKUP}
    store(tmp_path, new_lines=(Finding(rule="log.new", subject="cron", facts=facts),))
    page = page_of(tmp_path)
    assert "1 passed, 0 failed, 0 invalid. 1 new error in the logs" in text(page)
    assert MARKUP in text(page, "//*[@id='lines']/following-sibling::p/code")


def test_first_screen_says_that_it_was_a_twin(tmp_path):
    store(tmp_path)
    twin = {"of": "office", "replaced": [MARKUP], "left_out": ["Alerts: pager"]}
    (tmp_path / "plan.json").write_text(json.dumps({"twin": twin}))

    page = page_of(tmp_path)

    assert all("a twin of office" in text(page, f"//{part}") for part in ("header", "div[@id]"))
    assert "2 parts that the twin replaces or lacks" in text(page)
    assert text(page, "//*[@id='cluster']/following-sibling::ul") == f"{MARKUP} Alerts: pager"


def test_a_joined_report_names_its_cluster_once_and_counts_its_interrupted_runs(tmp_path):
    facts = {"began": "2027-01-08T13:00:19+00:00", "release": "trixie", "unfinished": [OTHER.id]}
    for name, more in {"old": {}, "new": {"changes": "a shorter token"}}.items():
        store(tmp_path / name)
        (tmp_path / name / "plan.json").write_text('{"nodes": {"a": {}}, "guests": {"web": {}}}')
        (tmp_path / name / "run.json").write_text(json.dumps(facts | more))
    page = page_of(tmp_path / "old", tmp_path / "new")
    assert text(page).endswith(
        "Cluster Nodes a; VMs web; a lab with Debian trixie. Changed in some runs: a shorter token."
    )
    assert "2 runs did not finish." in text(page)
    assert text(page, "//dt[.='Ended in']/following-sibling::dd[1]") == "Other fault Other fault"


def test_a_joined_report_has_each_part_of_its_twins_once(tmp_path):
    for name in ("old", "new"):
        store(tmp_path / name)
        twin = {"of": "office", "folder": name, "replaced": ["Disks"], "left_out": ["Alerts", name]}
        (tmp_path / name / "plan.json").write_text(json.dumps({"twin": twin}))
    page = page_of(tmp_path / "old", tmp_path / "new")
    assert text(page).count("that the twin replaces or lacks") == 1
    assert page.xpath("//*[@id='cluster']/following-sibling::ul/li/text()") == [
        "Disks",
        "Alerts",
        "old",
        "new",
    ]


@pytest.mark.parametrize(("name", "is_above"), [("web", False), ("accounting-database", True)])
def test_a_long_name_has_its_own_line_in_the_timeline(tmp_path, name, is_above):
    record = re.sub(rb"\bweb\b", name.encode(), lzma.decompress(CAPTURED.read_bytes()))
    (store(tmp_path) / "timeline.jsonl").write_bytes(record)
    [label] = page_of(tmp_path).xpath(f"//figure/svg/text[.='{name} detection']")
    assert (label.get("x") is None) is is_above
