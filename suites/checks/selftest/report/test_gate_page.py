"""The page of a gate gives its reasons first and once, and says who has accepted what."""

import json
from dataclasses import replace

import pytest
from lxml import html
from quorate.compare import page
from quorate.compare.answer import blaming_the_change, table_cells
from quorate.compare.comparison import compare
from quorate.compare.story import Proof, ProofState
from quorate.gate.answer import Answer
from quorate.risks.risk import Risk
from quorate.runs.rows import BY_OPTION, Row, Standing

from suites.checks.selftest.stored_runs import rounds

CUT = "a.py::test_cut[web]"
SLOW = [
    Row(f"limit.writes:{store}", Standing.WORSE, f"{store} is slow", CUT, "Wait less.")
    for store in "abcdef"
]
SLOW = [replace(row, cause="the handler waits", group="worse:cut-web") for row in SLOW]
UNREAD = Row("part:a.sh:1", Standing.UNKNOWN, "line 1 is not understood")
OLD_ERROR = Proof("an-old-error", "It was so before.", state=ProofState.STILL_FOUND)
PROVED = Proof("a-rule", "It gave up.", "Try again", "cut[web]", "turned green", ProofState.PROVED)


def comparison_of(rows, *risks, proofs=()):
    return replace(compare([]).with_rows(rows, risks), proofs=proofs)


def text_of(file):
    return " ".join(html.parse(file).find(".//main").text_content().split())


def stored_text(comparison, folder, *remarks):
    return text_of(page.store(comparison, page.Runs([], []), folder, remarks, "new against old"))


def test_the_reason_stands_before_an_old_error_and_has_its_cause_once(tmp_path):
    text = stored_text(comparison_of(SLOW, proofs=(OLD_ERROR,)), tmp_path)
    assert text.index("Worse: a is slow") < text.index("It was so before") < text.index("Tested by")
    assert (text.count("the handler waits"), text.count("Wait less")) == (1, 1)
    assert "f is slow" in text


def test_the_state_of_the_whole_cluster_stands_only_below_the_signatures(tmp_path):
    row = Row("expected:cut", Standing.WORSE, "not in 90 s: web runs; last seen: DC alpha", CUT)
    above, below = stored_text(comparison_of([row]), tmp_path).split("Tested by")
    assert ("web runs." in above, "DC alpha" in above, "DC alpha" in below) == (True, False, True)


def test_a_fix_that_is_not_proved_does_not_repeat_the_cause_of_its_worse_test(tmp_path):
    unproved = replace(SLOW[0], name="fix:a-rule", standing=Standing.UNKNOWN, group="")
    comparison = comparison_of(blaming_the_change([*SLOW, unproved]))
    for text in (stored_text(comparison, tmp_path), "".join(Answer(comparison).last_screen())):
        assert (text.count("the handler waits"), text.count("Wait less")) == (1, 1)
        assert "Unknown:" in text


def test_a_limit_that_the_change_meets_is_no_reason_to_correct_the_change():
    mistake, limit = blaming_the_change([SLOW[0], replace(SLOW[0], is_new_limit=True)])
    assert "correct it" in mistake.fix
    assert ("correct it" in limit.fix, "Accept the row" in limit.fix) == (False, True)


def test_the_table_of_a_night_has_each_cause_once():
    assert str([*table_cells(SLOW)]).count("the handler waits") == 1


@pytest.mark.parametrize(
    ("reason", "words"),
    [(BY_OPTION, "Accepted by: Ann, with --accept"), ("until May", "Reason: until May (Ann)")],
)
def test_page_and_terminal_say_who_has_accepted_a_worse_test(tmp_path, reason, words):
    comparison = comparison_of(SLOW, Risk(rule="worse:cut-web", reason=reason, by="Ann"))
    *lines, whose, last = Answer(comparison).last_screen()
    assert (whose, last) == ("What is worse was accepted by Ann.", "The change passes the gate.")
    assert f"    {words}" in lines
    text = stored_text(comparison, tmp_path)
    assert (text.count(f"{last} {whose}"), words in text) == (2, True)


def test_an_acceptance_that_does_not_decide_is_not_in_the_answer():
    risk = Risk(rule=UNREAD.name, reason=BY_OPTION, by="Ann")
    harmless = replace(UNREAD, standing=Standing.NOT_WORSE)
    answers = [Answer(comparison_of(rows, risk)) for rows in ([harmless], [UNREAD, *SLOW])]
    last_lines = [answer.last_line for answer in answers]
    assert last_lines == ["The change passes the gate.", "The change fails the gate."]
    assert not any("was accepted by" in line for one in answers for line in one.last_screen())


def test_a_finding_that_an_earlier_release_stored_without_a_state_is_not_counted(quorate, tmp_path):
    [(before, after)] = rounds(tmp_path, (20.0, 20.0))
    still_found = {"rule": "a-rule", "found": "It gave up.", "fixed": "", "result": "error"}
    (after / "comparison.json").write_text(json.dumps({"rows": [], "proofs": [still_found]}))
    quorate("compare", before, after, "--page", tmp_path / "page.html")
    assert html.parse(tmp_path / "page.html").findtext(".//h1") == "The change passes the gate."


def test_a_comparison_with_the_run_of_a_gate_keeps_its_fixes_and_remarks(quorate, tmp_path):
    [(before, after)] = rounds(tmp_path, (20.0, 20.0))
    gate = replace(compare([(before, after)]), proofs=(PROVED,))
    assert str(tmp_path) not in stored_text(gate, after, f"See {after.parent}/twins/new/README.")
    quorate("compare", before, after, "--page", tmp_path / "page.html")
    text = text_of(tmp_path / "page.html")
    for words in ("1 fixed and proved", "Try again", "new against old", "/twins/new/README"):
        assert words in text
