"""Why a guest whose node has kept its power could not write: DRBD waited for a fencing."""

import pytest
from quorate import FaultyFenceAgent
from quorate.faults.fault import as_json
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.verdict import judge
from quorate.plan.load import load
from quorate.record.events import FaultInjecting
from quorate.record.rules import promises
from quorate.report.failure import state

from suites.checks.selftest.doctored import at, named, with_events
from suites.checks.selftest.judge.variations import journal

HELD = "DRBD held the writes of shop while alpha was not fenced, because "
REFUSED = " error: Operation 'reboot' [15] targeting alpha using fence-alpha returned 1"
ASKED = " notice: Requesting fencing (reboot) of node alpha"
GAVE_UP = " warning: Too many failures (10) to fence alpha, giving up"
DELAYED = " notice: Delaying 'reboot' action targeting alpha using fence-alpha for 8s"


def statement(folder, *events, period=(0, 11.6)):
    broken = promises.writes("shop.file", (*map(at, period),), 11.6, 3, objective="bystander")
    judged = Judgement(verdict=Verdict.FAIL, broken=(broken,))
    return state(judged, with_events(*events), folder)


def fencer(text):
    return journal(8.8, "bravo", "pacemaker-fenced", text)


@pytest.mark.parametrize("until_s", [11.6, 9.0], ids=["fenced", "the handler has timed out"])
def test_pacemaker_has_given_up_the_fencing(tmp_path, until_s):
    gave_up = journal(8.9, "bravo", "pacemaker-controld", GAVE_UP)
    found = statement(tmp_path, fencer(REFUSED), gave_up, period=(0, until_s))
    assert found.cause.startswith(f"{HELD}Pacemaker gave up the fencing of alpha after 10 attempts")
    assert found.fix.startswith("Type `crm_attribute -n stonith-max-attempts -v INFINITY`")
    assert found.fix.endswith("plug of the fence device fence-alpha.")


def test_a_device_that_the_test_has_broken_needs_no_check(tmp_path):
    fault = FaultyFenceAgent((load().nodes["bravo"],), "refusing")
    injected = FaultInjecting(
        at_s=at(0.1), fault=fault.name, victims=("bravo",), may_be_fenced=(), form=as_json(fault)
    )
    found = statement(tmp_path, fencer(REFUSED), injected)
    assert found.cause.startswith(f"{HELD}the fencing of alpha through fence-alpha failed")
    assert "password" not in found.fix


def test_the_fencing_was_delayed(tmp_path):
    found = statement(tmp_path, fencer(DELAYED))
    assert found.cause == f"{HELD}the fencing of alpha waited 8 s for the delay of fence-alpha."


def test_a_slow_device_holds_the_writes_of_a_guest_without_a_limit_of_its_own(tmp_path):
    """The device confirms after 40 s. The test had set no limit for wiki, on the third host."""
    record = named("slow-device-holds-third-host")
    found = state(judge(record), record, tmp_path)
    assert found.cause == (
        "DRBD held the writes of wiki while alpha was not fenced, because "
        "the fence device did not confirm that fencing for 32 s."
    )
    assert found.fix.startswith("Make the fence device answer sooner")


def test_a_prompt_fencing_is_no_cause(tmp_path):
    assert HELD not in statement(tmp_path).cause


def test_a_fencing_explains_no_later_outage(tmp_path):
    assert HELD not in statement(tmp_path, fencer(REFUSED), period=(20, 40)).cause


def test_the_writes_of_a_volume_with_a_longer_name_are_no_cause(tmp_path):
    other = journal(21, "alpha", "kernel", "drbd shop2: susp( 0 -> 1 ) ")
    asked = journal(22, "bravo", "pacemaker-controld", ASKED)
    refused = journal(23, "bravo", "pacemaker-fenced", REFUSED)
    assert HELD not in statement(tmp_path, other, asked, refused, period=(20, 40)).cause
    own = other.model_copy(update={"text": "drbd shop: susp( 0 -> 1 ) "})
    assert HELD in statement(tmp_path, own, asked, refused, period=(20, 40)).cause
