"""Each service is judged by its own reads and terms. The file store of a real record plays one."""

import pytest
from quorate.judge.measures.write_loss import losses
from quorate.judge.verdict import judge
from quorate.record.events import Opened, StoreRead
from quorate.record.events.client import ServiceRead, Terms
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import at, changed, honest

SERVICE = "shop.file"


def record_of(*, content=tuple, out=(), unasked=(), slow=None, **terms):
    """`out` and `unasked` are seconds after the fault with a failed read, and with none."""

    def change(event):
        if isinstance(event, Opened):
            return event.model_copy(update={"services": {SERVICE: Terms(timeout_s=4, **terms)}})
        if isinstance(event, StoreRead) and event.store == SERVICE:
            return event.model_copy(update={"found": content(event.found)})
        return event

    seconds = range(int(honest().settled_s - at(0)), int(honest().observed_until_s - at(0)))
    reads = [
        ServiceRead(
            at_s=at(s),
            ended_s=at(s + (slow or {}).get(s, 0)),
            service=SERVICE,
            problem="no" if s in out else None,
        )
        for s in seconds
        if s not in unasked
    ]
    return Record([*changed(change).events, *reads])


def test_the_outage_of_one_service_fails_though_its_guest_answers():
    judged = judge(record_of(out=range(20, 40)))
    assert [(one.rule, one.subject) for one in judged.broken] == [("limit.reads", SERVICE)]
    assert [outage.length_s for outage in judged.reads[SERVICE].outages] == [21]
    assert (judged.verdict, judged.reads["shop"].outages) == ("fail", ())


@pytest.mark.parametrize(("took_s", "verdict"), [(1.4, "pass"), (2.6, "fail"), (3.5, "fail")])
def test_a_slow_read_is_an_outage(took_s, verdict):
    record = record_of(slow={20: took_s}, unasked=range(21, 21 + int(took_s)))
    assert judge(record).verdict == verdict


@pytest.mark.parametrize(("pause_s", "verdict"), [(5, "pass"), (20, "invalid")])
def test_a_reader_may_wait_for_its_timeout_but_not_be_silent(pause_s, verdict):
    assert judge(record_of(unasked=range(20, 20 + pause_s))).verdict == verdict


@pytest.mark.parametrize(
    ("content", "terms", "breaches"),
    [
        (lambda found: found[::-1], {}, {"reordered"}),
        (lambda found: found[::-1], {"keeps_order": False}, set()),
        (lambda found: found[::-1], {"may_duplicate": True}, {"reordered"}),
        (lambda found: found * 2, {"keeps_order": False}, {"duplicated"}),
        (lambda found: found * 2, {"may_duplicate": True}, set()),
        (lambda found: found[1:] * 2, {"keeps_order": False, "may_duplicate": True}, {"lost"}),
        (lambda found: (*found, "x"), {"keeps_order": False, "may_duplicate": True}, {"torn"}),
    ],
)
def test_terms_allow_only_what_they_say(content, terms, breaches):
    found = losses(record_of(content=content, **terms), SERVICE)
    assert found.model_dump(exclude_defaults=True).keys() == breaches
