"""The report has the end of the console of each guest that did not answer."""

import pytest
from quorate.incident.trial.consoles import LAST_LINES, last_console_lines
from quorate.record.events import ConsoleLine

from suites.checks.selftest.client_events import sample
from suites.checks.selftest.records import record

TEXTS = [f"line {number}" for number in range(100)]
LINES = [
    ConsoleLine(at_s=19, machine=machine, text=text)
    for machine in ("bravo", "bravo-web", "bravo-shop")
    for text in TEXTS
]


def reads(silent):
    return [sample(at_s, good=at_s not in silent) for at_s in range(20)]


@pytest.mark.parametrize("since_s", [0, 5])
def test_a_silent_guest_shows_the_end_of_its_own_console(since_s):
    found = last_console_lines(record(reads(range(since_s, 20)), LINES))
    assert found == {"web on bravo": TEXTS[-LAST_LINES:]}


def test_a_silent_guest_without_output_is_named():
    assert last_console_lines(record(reads(range(5, 20)))) == {"web": []}


def test_a_guest_that_answers_again_shows_nothing():
    assert last_console_lines(record(reads(range(5, 15)), LINES)) == {}
