"""`quorate gate` without named tests, in a project: pytest collects, and the lab is left out."""

import json
import re
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.judge.judgement import Verdict
from quorate.record.rules import promises

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import (
    INVALID,
    SKIPPED,
    STUCK,
    judged,
    limit,
    outage,
    resync,
)

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
VMS = {"shop": 8, "mail": 4, "dns": 4}
CUT = "suites/failover/test_power_cut.py::test_guest_moves_when_its_node_loses_power"
LATE = [judged(outage(90))]
STOP = "pcs resource update vm-dns op stop interval=0 timeout=240s\n"


@pytest.fixture(autouse=True)
def lab(stand_in):
    company(Path("today"), VMS, node_gib=32)
    return stand_in


def stored():
    return json.loads(Path("reports/latest/comparison.json").read_text())


def test_a_harmless_change_runs_once_and_ends_on_one_screen(quorate, lab):
    done = quorate("gate", "corosync.token_ms=2000")
    [(side, tests, arguments)] = lab.runs
    assert (done.code, side) == (Exit.OK, "changed")
    assert [f"{CUT}[web]", f"{CUT}[shop]"] == [test for test in tests if "power_cut" in test][:2]
    assert done.out.count("a power cut of each node") == 3
    assert re.search(r"tests in about \d+ minutes, of which building takes \d+\.\n", done.out)
    assert "test_my_cluster" not in done.out
    assert "--keep-lab" in arguments
    end = done.out.split("\n\n")[-1].splitlines()
    assert end[:3] == ["The change:", "  corosync.token_ms: 3000 -> 2000", "Tested:"]
    assert (len(end) < 24, end[-1]) == (True, "The change passes the gate.")


def test_an_edited_sample_test_is_the_projects_own(quorate):
    sample = Path("test_my_cluster.py")
    sample.write_text(sample.read_text() + "    assert cluster\n")
    done = quorate("gate", "guests.dns.memory_mib=5120", "--against", "today", "--co", "-v")
    for words in ("the project's own", "Booted in the twin: shop, mail, dns", "tests left out: "):
        assert words in done.out


@pytest.mark.parametrize(("before", "code"), [({}, Exit.FAILED), ({".": LATE}, Exit.OK)])
def test_only_a_failed_test_runs_without_the_change(quorate, lab, before, code):
    lab.before, lab.after = before, {r"its_node_loses_power\[shop": LATE}
    assert quorate("gate", "corosync.token_ms=2000").code == code
    assert [run[1] for run in lab.runs if run[0] == "unchanged"] == [[f"{CUT}[shop]"]]


@pytest.mark.parametrize(
    ("result", "words"),
    [(STUCK, "does not recover without the change"), (None, "not run"), (SKIPPED, "it cannot")],
)
def test_a_deciding_test_that_shows_nothing_on_both_sides_gives_no_answer(
    quorate, lab, result, words
):
    lab.before = lab.after = {r"its_node_loses_power\[shop": [result]}
    done = quorate("gate", "corosync.token_ms=2000")
    assert (done.code, words in done.out) == (Exit.INVALID, True)


@pytest.mark.parametrize(("before", "code"), [({".": LATE}, Exit.OK), ({}, Exit.FAILED)])
def test_the_gate_ends_only_at_a_failure_by_the_change(quorate, lab, before, code):
    lab.before, lab.after = before, {r"its_node_loses_power\[web": LATE}
    assert quorate("gate", "corosync.token_ms=2000").code == code
    assert lab.sides == ["changed", "unchanged", *(["changed"] if code == Exit.OK else [])]
    assert not {*lab.runs[0][1]} & {test for run in lab.runs[2:] for test in run[1]}


def test_a_new_vm_is_built_in_a_second_lab_and_compared_with_another(quorate, lab, pytester):
    company(Path("new"), VMS | {"wiki": 4}, node_gib=32)
    lab.after = {r"after_a\[wiki": [judged(outage(90, "wiki"))]}
    done = quorate("gate", "new", "--against", "today", "--test-anyway")
    (_, tests, arguments), (_, others, _) = lab.runs
    assert "newly broken: power_cut.hit wiki" in done.out
    assert others == ["suites/rejoin/test_return.py::test_node_returns_after_a[mail-power cut]"]
    assert "Booted in the twin: shop, mail, wiki." in done.out
    assert [test for test in tests if CUT in test] == [f"{CUT}[shop]"]
    assert others[0].replace("mail", "wiki") in tests, "it includes the power cut of its node"
    assert [test for test in tests if "/exhaustion/" in test]
    assert "--quorate-lab=default-changed" in arguments
    assert "--keep-lab" not in arguments
    calls = lab.first_again(pytester.inline_run, "--co").getcalls("pytest_collection_finish")
    assert [item.nodeid for item in calls[0].session.items] == tests


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ("new --against today --guest shop", "a survivor needs 36 GiB, and has 32 GiB"),
        ("new --against today --guest shop,wiki", "a survivor needs 36 GiB, and has 32 GiB"),
        ("guests.shop.memory_mib=28672 --against today --guest shop", "needs 36 GiB, and has 32"),
        ("drbd.protocol=B --against today", "[check:replication-asynchronous]"),
        ("pacemaker.stonith_enabled=false", "fencing is off"),
    ],
)
def test_each_form_of_a_change_is_checked_before_any_lab(quorate, lab, change, words):
    company(Path("new"), VMS | {"wiki": 20}, node_gib=32)
    done = quorate("gate", *change.split())
    assert (done.code, stored()["status"], lab.runs) == (Exit.FAILED, Exit.FAILED, [])
    assert words in done.out


def test_a_node_without_a_vm_is_cut_too(quorate):
    done = quorate("gate", "corosync.token_ms=4000", "--against", "today", "--guest=shop", "--co")
    assert re.search("without_guests_loses_power\n.*; decides", done.out)


def test_ignored_lines_give_no_answer_until_the_printed_option_accepts_them(quorate):
    ignored = ["virsh setmaxmem shop 48G", "sed -i s/C/A/ a.res", "echo 0 >/proc/sys/kernel/panic"]
    Path("a.sh").write_text(
        "\n".join([ignored[0], STOP + "crm_mon -1", *ignored[1:], "pcs cluster disable\n"])
    )
    done = quorate("gate", "a.sh", "--against", "today")
    option = done.out.splitlines()[-2].partition(": ")[2].split()
    lines = re.findall(r"part:a\.sh:(\d):[0-9a-f]{8}(?:,|$)", option[1])  # with each line's digest
    assert (done.code, lines, option[1].count(",")) == (10, ["1", "4", "5", "6"], 3)
    assert quorate("gate", "a.sh", "--against", "today", *option).code == Exit.OK
    assert sum(bool(row["accepted_by"]) for row in stored()["rows"]) == 4
    page = Path("reports/latest/comparison.html").read_text()
    assert re.search(r"(?s)unknown, accepted by.*line 4 of a.sh \(sed\)", page)


def test_accepted_limits_are_those_of_the_new_timers(quorate, lab, pytester):
    Path("test_it.py").write_text(
        "from quorate.pytest_plugin.settings import settings, sides\n"
        "def test_it(timeline, pytestconfig):\n"
        "    assert 'twins' not in str(settings(pytestconfig).objectives)\n"
        "    assert sides(pytestconfig).limits_of.corosync.token_ms == 20000\n"
    )
    words = ["gate", "corosync.token_ms=20000", "--against", "today", "--repeat", "1", "test_it.py"]
    refused = quorate(*words).out
    assert "[limits] with the new timers, a failover may take" in refused
    assert re.search(r"Cause: Corosync's `token` goes from [\d.]+ to 20 s", refused)
    assert "`dampen`" not in refused
    done = quorate(*words, "--accept=limits,limitz", "--test-anyway")
    assert "--accept limitz: no row has that name" in done.out
    assert lab.first_again(pytester.inline_run).ret == Exit.OK
    assert Path("reports/latest/junit.xml").read_text().count("test_it") == 2


def test_a_script_of_commands_is_a_change_of_the_files(quorate):
    Path("change.sh").write_text("pcs resource defaults update resource-stickiness=0\n")
    done = quorate("gate", "change.sh", "--against", "today", "--collect-only")
    assert done.code == Exit.OK
    assert re.search(r"returns_after_a\[shop-power cut\]\n +\d+ min; placement: ", done.out)


def test_a_script_changes_the_copy_of_each_node(quorate):
    for node in ("east", "west"):
        company(Path("both", node), VMS, node_gib=32)
    Path("a.sh").write_text(
        "pcs resource update vm-dns op stop interval=0 timeout=240s\n"
        "pcs constraint location fence-east avoids east\n"
    )
    done = quorate("gate", "a.sh", "--against", "both", "--collect-only")
    assert "finds nothing worse" in done.out
    assert "a twin does not have it" not in done.out
    assert "min; fencing: constraint location location-fence-east" in done.out


def test_the_choice_for_a_package_is_blind(quorate):
    Path("kernel.yml").write_text("title: t\nupgrade: [linux-image-amd64=6.1.140-1]\n")
    done = quorate("gate", "kernel.yml", "--against", "today", "--collect-only")
    assert "tests matter for packages (linux-image-amd64=6.1.140-1)" in done.out
    assert len(re.findall("a power cut of each node.*; decides", done.out)) == 2


def test_a_change_that_no_twin_has_gets_no_pass(quorate):
    edits = ("crm.txt", "192.0.2.201", "192.0.2.9 password=sesame"), ("dns.xml", "br0", "br1")
    done = quorate("gate", company(Path("new"), VMS, *edits, node_gib=32), "--against", "today")
    assert "ip of fence-east: 192.0.2.201 -> 192.0.2.9; not tested" in done.out
    assert re.search(
        "<interface> of dns: source bridge=br0.* -> source bridge=br1.*; not", done.out
    )
    assert "sesame" not in done.out + str(stored())
    assert done.code == Exit.INVALID


def test_a_new_error_of_the_check_fails_the_gate_though_the_tests_pass(quorate, lab):
    company(Path("new"), VMS, ("crm.txt", "enabled=true", "enabled=false"), node_gib=32)
    done = quorate("gate", "new", "--against", "today", "--test-anyway")
    assert "new error of the check: " in done.out
    assert done.code == stored()["status"] == 1
    assert len(lab.runs) == 1


def test_the_gate_says_that_the_nodes_memory_is_unknown(quorate):
    company(Path("old"), VMS)
    done = quorate("gate", company(Path("new"), VMS | {"a": 8}), "--against", "old", "--co")
    assert "a survivor needs 24 GiB, and has an unknown size" in done.out


def test_repeat_runs_the_chosen_tests_on_both_sides(quorate, lab):
    assert quorate("gate", "corosync.token_ms=2000", "--repeat", "1").code == Exit.OK
    assert lab.sides == ["changed", "unchanged"]
    assert lab.runs[0][1] == lab.runs[1][1]


@pytest.mark.parametrize(
    ("words", "why"),
    [
        ("today", "today: for the files of a cluster, add --against OLD"),
        ("plan.yml", "this is a plan; a change has a `title`"),
        ("corosync.token_ms=2000 --minutes 9 -- failover", "--minutes is for the tests that"),
        ("corosync.token_ms=2000 --guest web", "add --against FILES"),
    ],
)
def test_a_wrong_call_is_refused(quorate, words, why):
    quorate("gate", *words.split()).refuses(why)


def test_an_unknown_topic_is_refused(quorate):
    Path("test_a.py").write_text("import pytest\n@pytest.mark.concerns('ram')\ndef test_a(): pass")
    quorate("gate", "corosync.token_ms=2000").refuses("concerns 'ram': unknown, write some of ")


def test_a_change_that_only_drbd_9_has_is_named_as_not_tested(quorate):
    """Without packages of DRBD 9, the lab loads the twin's file for 8.4."""
    for name, policy in (("old", "suspend-io"), ("new", "io-error")):
        options = f"options {{ quorum majority; on-no-quorum {policy}; }} net {{"
        company(Path(name), VMS, ("drbd.res", "net {", options), node_gib=32)
    done = quorate("gate", "new", "--against", "old", "--co")
    assert re.search(r"on-no-quorum.*not tested, because a twin does not have it", done.out)


def test_a_larger_current_memory_is_a_change_of_the_twin(quorate):
    for name, gib in (("old", 2), ("new", 4)):
        current = f"</memory><currentMemory unit='GiB'>{gib}</currentMemory>"
        company(Path(name), VMS, ("shop.xml", "</memory>", current), node_gib=32)
    done = quorate("gate", "new", "--against", "old")
    assert (done.code, "[shop-memory]: 1 pass" in done.out) == (Exit.OK, True)
    assert "<currentMemory> of shop: 2 GiB -> 4 GiB" in done.out


@pytest.mark.parametrize(
    ("fixture", "more", "is_told"), [("", [], False), ("", ["-v"], True), ("broken", [], True)]
)
def test_pytest_repeats_a_failure_only_with_v(quorate, lab, pytester, fixture, more, is_told):
    broken = "import pytest\n@pytest.fixture\ndef broken(): raise KeyError\n"
    Path("test_it.py").write_text(f"{broken}def test_it(timeline, {fixture}): assert 0")
    quorate("gate", "corosync.token_ms=2000", "--repeat=1", "test_it.py", *more)
    done = lab.first_again(pytester.runpytest)
    assert done.ret
    assert bool(re.search("= (FAILURES|ERRORS) =", done.stdout.str())) is is_told


def test_a_failed_gate_has_one_line_for_its_test_and_blames_the_change(quorate, lab):
    def outages(seconds):
        writes = promises.writes("shop.file", None, seconds, 45, objective="power_cut.hit")
        return [judged(outage(seconds), writes)]

    lab.before, lab.after = {".": outages(13.9)}, {".": outages(64.9)}
    done = quorate("gate", "corosync.token_ms=2000")
    assert (done.code, [len(tests) for _, tests, _ in lab.runs]) == (Exit.FAILED, [1, 1])
    worse, cause, _, ended = done.out.partition("Worse:\n")[2].splitlines()[:4]
    assert worse.endswith("reads of shop: 13.9 -> 64.9 s (limit 45 s); the page has 1 more")
    assert cause == "    Cause: the change (corosync.token_ms: 3000 -> 2000)."
    assert ended.startswith("The gate ended at the first worse test.")
    lab.after = {re.escape(lab.runs[0][1][0]): outages(64.9)}
    released = ",".join(row["name"] for row in stored()["rows"] if row["standing"] == "worse")
    for names in (re.findall(r"--accept (\S+)", done.out)[0], released):
        assert quorate("gate", "corosync.token_ms=2000", "--accept", names).code == Exit.OK


def test_the_tests_go_on_after_an_invalid_one(quorate, lab):
    lab.after = {"three_seconds": [INVALID], r"its_node_loses_power\[shop": LATE}
    assert quorate("gate", "corosync.token_ms=2000").code == Exit.FAILED


@pytest.mark.parametrize(("verdict", "runs"), [(Verdict.ACCEPTED, 1), (Verdict.LIMIT, 2)])
def test_an_accepted_risk_needs_no_run_without_the_change(quorate, lab, verdict, runs):
    lab.before = lab.after = {"its_node_loses_power": [limit(resync(96), verdict)]}
    edit = ("drbd.res", "net {", "disk { c-max-rate 200M; } net {")
    new = company(Path("new"), VMS, edit, node_gib=32)
    done = quorate("gate", new, "--against", "today")
    assert (done.code, len(lab.runs)) == (Exit.OK, runs), done.out


@pytest.mark.parametrize(("results", "code"), [({}, Exit.OK), ({".": LATE}, Exit.FAILED)])
def test_a_move_by_hand_needs_a_pass_of_its_move_test(quorate, lab, results, code):
    lab.before = lab.after = results
    Path("a.sh").write_text("pcs resource move vm-dns west\npcs resource clear vm-dns\n")
    assert quorate("gate", "a.sh", "--against", "today").code == code
    assert [test.rpartition("_by_")[2] for test in lab.runs[0][1]] == ["a_person[dns]"]


def test_a_typo_is_told_once_and_cannot_be_accepted_by_copying(quorate):
    Path("a.sh").write_text(STOP.replace("vm-dns", "vm-mial"))
    done = quorate("gate", "a.sh", "--against", "today")
    assert (done.code, done.out.count("did you mean vm-mail?")) == (Exit.INVALID, 1)
    assert "--accept" not in done.out
