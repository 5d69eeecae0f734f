"""Each rule is one value, and words its findings."""

import re

from quorate.judge.invariants.catalogue import CATALOGUE
from quorate.paths import PACKAGE
from quorate.record.finding import Finding
from quorate.record.rules import conduct
from quorate.record.rules.catalogue import RULES, sentence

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
