"""Each rule has a sentence, and only `report/sentences.py` makes sentences of findings."""

import re

from quorate.judge.invariants.catalogue import CATALOGUE
from quorate.paths import PACKAGE
from quorate.record.finding import Finding
from quorate.report.sentences import INVARIANTS, SENTENCES, sentence

JUDGE = PACKAGE / "judge"
RULE = re.compile(r'"((?:I\d+|limit|load|log|unseen|unended|fault|cause|gave|untested)(?:\.\w+)+)"')


def test_each_rule_of_the_judge_has_a_sentence_and_each_sentence_a_rule():
    named = {rule for file in JUDGE.rglob("*.py") for rule in RULE.findall(file.read_text())}
    assert named <= SENTENCES.keys()
    made_up = ("I11.", "unended.", "gave.")  # the last word is that of a service or of an event
    written = {rule for rule in SENTENCES if "." in rule and not rule.startswith(made_up)}
    assert written <= named


def test_the_invariants_have_their_numbers_in_front():
    assert {invariant.number for invariant in CATALOGUE} == set(INVARIANTS)
    assert sentence(Finding(rule="I7.no_dc")) == "I7: no node is DC"
