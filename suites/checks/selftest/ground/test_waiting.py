"""The one wait loop, on a clock that jumps."""

from datetime import timedelta

import pytest
from quorate.lab_time import Steady
from quorate.progress import reporter
from quorate.waiting import Impossible, Timeout, missing, observations, wait_for, wait_until

pytestmark = pytest.mark.usefixtures("clock")
WITHIN = timedelta(seconds=10)


class Views:
    """A world that shows one view after the other, and the last one for ever."""

    def __init__(self, *views):
        self._views = list(views)
        self.looks = 0

    def __call__(self):
        self.looks += 1
        return self._views[min(self.looks, len(self._views)) - 1]


def up(view):
    return view == "up"


def hopeless(view):
    return "the disk is gone" if view == "dead" else None


def test_what_is_true_at_once_is_not_waited_for(clock):
    begin = clock.now_s
    assert wait_for("it is up", Views("up"), up, within=WITHIN) == "up"
    assert clock.now_s == begin


def test_a_wait_names_what_is_missing_and_its_timeout_in_real_minutes(monkeypatch):
    def look():
        said.append(reporter.doing)
        return world()

    said: list[str] = []
    world, parts = Views("down", "up"), ["a disk is there", *["another thing is there"] * 20]
    monkeypatch.setattr("quorate.lab_time._source", Steady(0.1))
    wait_for("it is up", look, up, within=6 * WITHIN, lacking=lambda _: parts)
    assert [*said, reporter.doing] == [
        "waiting until it is up (timeout in 10 min)",
        "still missing: a disk is there, and 20 more (timeout in 10 min)",
        "",
    ]


def test_what_becomes_true_is_seen_at_the_next_look(clock):
    begin, world = clock.now_s, Views("down", "down", "up", "down")
    every = timedelta(seconds=3)
    assert wait_for("it is up", world, up, within=WITHIN, every=every) == "up"
    assert (world.looks, clock.now_s - begin) == (3, 6)


def test_a_look_is_taken_even_without_time():
    assert wait_for("it is up", Views("up"), up, within=timedelta()) == "up"


def test_a_timeout_tells_sentence_time_and_the_last_view():
    with pytest.raises(Timeout) as late:
        wait_for("it is up", Views("down", "booting"), up, within=WITHIN)
    assert str(late.value) == "not in 10 s: it is up; last seen: booting"


def test_an_error_names_the_parts_that_are_missing():
    with pytest.raises(Timeout) as late:
        wait_for("all is up", Views("down"), up, within=WITHIN, lacking=lambda _: ["web", "shop"])
    assert str(late.value) == "not in 10 s: all is up; missing: web, shop; last seen: down"


def test_a_sentence_is_not_repeated_as_its_own_part():
    assert missing("it is up", ["it is up"]) == missing("it is up", []) == ""


def test_the_last_look_is_at_the_limit(clock):
    begin, every = clock.now_s, timedelta(seconds=4)
    looks = list(observations(clock.monotonic, within=WITHIN, every=every))
    assert [look - begin for look in looks] == [0, 4, 8, 10]


def test_what_is_true_just_at_the_limit_is_in_time():
    world = Views(*["down"] * 10, "up")
    assert wait_for("it is up", world, up, within=WITHIN) == "up"


def test_what_cannot_come_any_more_ends_the_wait_early(clock):
    begin, world = clock.now_s, Views("down", "dead")
    with pytest.raises(Impossible) as hopeless_wait:
        wait_for("it is up", world, up, within=WITHIN, impossible=hopeless)
    assert str(hopeless_wait.value) == (
        "not in 1 s: it is up; the wait was given up: the disk is gone; last seen: dead"
    )
    assert clock.now_s - begin == 1


def test_success_counts_even_if_it_looks_hopeless():
    seen = wait_for(
        "it is dead", Views("dead"), hopeless_is_met, within=WITHIN, impossible=hopeless
    )
    assert seen == "dead"


def hopeless_is_met(view):
    return view == "dead"


def test_a_look_that_takes_longer_than_the_limit_is_followed_by_a_last_one(clock):
    world = Views("down", "up")

    def slow_look():
        clock.jump(60)
        return world()

    assert wait_for("it is up", slow_look, up, within=WITHIN) == "up"


def test_a_clock_that_jumps_still_leaves_a_last_look(clock):
    world = Views("down", "down")

    def look():
        clock.jump(3600)
        return world()

    with pytest.raises(Timeout, match="not in 7200 s"):
        wait_for("it is up", look, up, within=WITHIN)
    assert world.looks == 2


def test_a_plain_fact_is_waited_for():
    facts = iter([False, True])
    wait_until("the port is open", lambda: next(facts))
    assert list(facts) == []


def test_a_plain_fact_that_does_not_come_is_told():
    with pytest.raises(Timeout, match="not in 60 s: the port is open; last seen: False"):
        wait_until("the port is open", lambda: False)
