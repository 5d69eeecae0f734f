"""What a test asks of a guest's client."""

from datetime import timedelta

import pytest
from quorate.errors import Invalid
from quorate.record.events import LossObjective, OutageObjective, Read
from quorate.waiting import Timeout


class Recovery:
    """An objective that is two events."""

    def events_for(self, guest):
        return [
            OutageObjective(
                name="power_cut",
                guest=guest,
                service="reads",
                longest_s=40.0,
                further=0,
                further_s=0.0,
            ),
            LossObjective(name="power_cut", guest=guest, most=0),
        ]


class NoLoss:
    def events_for(self, guest):
        return [LossObjective(name="isolation", guest=guest, most=0)]


def test_what_is_required_of_a_guest_is_noted_for_the_judge(web, timeline):
    web.require(Recovery(), NoLoss())
    [outage] = timeline.of(OutageObjective)
    assert (outage.guest, outage.longest_s) == ("web", 40.0)
    losses = timeline.of(LossObjective)
    assert [(e.name, e.guest) for e in losses] == [("power_cut", "web"), ("isolation", "web")]


def sample(at_s, answered_s, problem="ReadTimeout"):
    return Read(
        at_s=at_s,
        guest="web",
        connected_s=None,
        answered_s=answered_s,
        problem=None if answered_s else problem,
    )


@pytest.fixture
def now(clock):
    """It is 1000 s."""
    return clock


@pytest.mark.parametrize(
    "early", [sample(999.0, 999.5), sample(999.9, 1000.5), sample(1000.0, None)]
)
def test_only_an_answer_to_a_later_question_ends_the_wait(web, now, early):
    web.note(early)
    with pytest.raises(Timeout, match="web answers over HTTP"):
        web.wait_until_answered()
    begin_s = now.now_s
    now.after(1, lambda: web.note(sample(now.now_s, now.now_s + 0.1)))
    web.wait_until_answered()
    assert 1 <= now.now_s - begin_s < 1.2


def test_a_slow_answer_to_an_earlier_question_hides_no_later_one(web, now):
    now.after(1, lambda: web.note(sample(1000.6, 1000.7)))
    now.after(2, lambda: web.note(sample(999.5, 1001.0)))
    now.sleep(3)
    assert web.was_answered(since_s=1000.6)
    assert not web.was_answered(since_s=1000.7)


@pytest.mark.usefixtures("now")
def test_the_error_has_the_last_answer_and_the_last_problem(web):
    web.note(sample(990.0, 990.5))
    web.note(sample(999.0, None, "ConnectTimeout"))
    web.note(sample(998.0, None, "ReadTimeout"))
    last = r"last seen: no answer since 990\.5 s, for 14\.\d s; last problem: ConnectTimeout$"
    with pytest.raises(Timeout, match=last):
        web.wait_until_answered()


@pytest.mark.usefixtures("now")
def test_the_error_of_a_guest_that_never_answered_has_no_moment(web):
    with pytest.raises(Timeout, match=r"no answer so far; last problem: none$"):
        web.wait_until_answered()
    web.note(sample(999.0, None))
    with pytest.raises(Timeout, match=r"no answer so far; last problem: ReadTimeout$"):
        web.wait_until_answered()


def test_asking_lasts_until_a_question_was_asked_after_its_end(web, now):
    now.after(9, lambda: web.note(sample(now.now_s, now.now_s)))
    now.after(12, lambda: web.note(sample(now.now_s, None)))
    web.wait_while_asking(timedelta(seconds=10))
    assert 12 <= now.now_s - 1000 < 12.2


@pytest.mark.usefixtures("now")
def test_a_client_that_asks_no_more_makes_the_test_invalid(web):
    with pytest.raises(Invalid, match="no honest test: not in 20 s: web gets requests for 10 s"):
        web.wait_while_asking(timedelta(seconds=10))
