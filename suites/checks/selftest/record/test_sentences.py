"""Each rule is one value, and words its findings."""

import re

import pytest
from quorate.judge.invariants.catalogue import CATALOGUE
from quorate.paths import PACKAGE
from quorate.record.finding import Finding
from quorate.record.rules import conduct, disturbed, notes, promises
from quorate.record.rules.catalogue import RULES, sentence
from quorate.record.rules.first_wording import first_wording
from quorate.report.limits import missed_limit_sentence

NAMED = re.compile(r'"((?:I\d+|limit|load|unseen|unended|fault|cause|gave|untested)(?:\.\w+)+)"')


def test_each_name_in_the_judge_is_that_of_a_rule():
    files = (PACKAGE / "judge").rglob("*.py")
    assert {rule for file in files for rule in NAMED.findall(file.read_text())} <= RULES.keys()


def test_the_invariants_have_their_numbers_in_front():
    numbers = {name.partition(".")[0] for name in RULES if name.startswith("I")}
    assert {invariant.number for invariant in CATALOGUE} == numbers
    assert sentence(Finding(rule="I7.no_dc")) == "I7: no node is DC"


def test_a_fact_may_have_the_name_of_a_keyword():
    found = conduct.failback("web", 12, node="alpha", from_="bravo")
    assert found.facts == {"node": "alpha", "from": "bravo"}
    assert sentence(found) == "I12: web ran on alpha again at 12.0 s, it had gone to bravo"


OTHERS = {"further": 2, "most_further": 1, "further_s": 3, "most_further_s": 2, "after_s": [30, 40]}
FIRST = {
    "o web echoes: longest 9.0 s of 8 s, 2 further of 1, 3.0 s of 2 s (from 30, 40 s)": (
        promises.echoes("web", 0, 9, 8, objective="o", **OTHERS)
    ),
    "o web lost writes: 3 of 0 (web.file 3)": (
        promises.lost_writes("web", 0, 3, 0, objective="o", stores={"web.file": 3})
    ),
    "o web answer: 7.4 s of 30 s": (
        promises.in_phase("web", 0, 7.4, 30, objective="o", phase="answer")
    ),
    "a's processor was stalled for 2.0 s, the limit is 1 s (half of the token)": (
        disturbed.stalled("a", 0, 2, 1)
    ),
    "cut: it was not proved that it bites": disturbed.unproved("cut", missing="bites"),
    "cut: it was not proved that it still bites before it was lifted": (
        disturbed.unproved("cut", missing="still bites")
    ),
    "a had no memory left: its kernel ended dd": notes.killed("a", program="dd"),
    "its CPU (limit 2)": promises.expected(reason="its CPU (limit 2)"),
}


@pytest.mark.parametrize("text", FIRST)
def test_programs_still_get_the_first_wording(text):
    assert first_wording(FIRST[text]) == text


@pytest.mark.parametrize(
    ("value_s", "shown"), [(1.504, "1.504"), (1.514, "1.51"), (1.56, "1.6"), (1.496, "1.5")]
)
def test_a_limit_that_is_barely_missed_shows_it(value_s, shown):
    finding = promises.reads("web", 0, value_s, 1.5, objective="o")
    assert f"outage {shown} s (limit 1.5 s)" in sentence(finding)
    assert f"outage {shown} s (limit 1.5 s)" in missed_limit_sentence(finding)
