"""Questions to the real scheduler, about the CIB of a cluster whose node alpha was fenced."""

import re
from dataclasses import replace

import pytest
from quorate.cluster import scheduler
from quorate.cluster.conditions import runs_on
from quorate.cluster.outlook import ASK_AFTER_S, Outlook
from quorate.plan.load import load
from quorate.record.timeline import Timeline
from quorate.site import tools
from quorate.site.forecast.what_if import may_fence, may_start

from suites.checks.selftest.broken_runs import files
from suites.checks.selftest.views import healthy, seen, started

WEB = load().guests["web"]
BAN = '<rsc_location id="{0}" rsc="web" node="bravo" score="-INFINITY"/>'
RULE = '<rsc_location id="x" rsc="web"><rule id="r" score="-INFINITY">{0}</rule></rsc_location>'


def schedule(text):
    """This machine's Pacemaker may be older than the node's."""
    older = {
        rb'validate-with="[^"]*"': b'validate-with="none"',
        rb'crm_feature_set="[^"]*"': b'crm_feature_set="3.0.14"',
        rb'in_ccm="[1-9]\d*"': b'in_ccm="true"',
        rb'crmd="[1-9]\d*"': b'crmd="online"',
    }
    for pattern, word in older.items():
        text = re.sub(pattern, word, text)
    return tools.schedule(text)[1]


def cib(constraints):
    text = files()["promotion/arbiter-cib.txt"]
    return re.sub(rb'<rsc_location id="keep-web[^>]*>', constraints.encode(), text)


@pytest.mark.parametrize(
    ("constraints", "may"),
    [
        ("", True),
        (BAN.format("x") + BAN.format("y"), False),
        ('<rsc_colocation id="x" rsc="web" with-rsc="shop" score="-INFINITY"/>', False),
        (RULE.format('<expression id="e" attribute="up" operation="not_defined"/>'), True),
        (RULE.format('<date_expression id="e" operation="lt" end="2999-01-01"/>'), True),
    ],
    ids=["nothing", "two bans", "apart", "attribute", "date"],
)
def test_what_forbids_a_start_and_whether_time_can_change_it(constraints, may):
    assert may_start(cib(constraints), WEB, schedule, may_resync=False) is may


def test_only_a_node_that_no_device_can_cover_is_given_up():
    text = files()["fencing/arbiter-cib.txt"]
    assert [may_fence(text, node) for node in ("alpha", "bravo")] == [False, True]
    assert may_fence(text.replace(b"static-list", b"dynamic-list"), "alpha")
    assert may_fence(text.replace(b'watchdog" value="false', b'watchdog" value="true'), "alpha")


def test_a_monitor_may_yet_give_a_promotion_score():
    unscored = re.sub(rb'<nvpair [^>]*name="master-drbd-web"[^>]*>', b"", cib(""))
    assert may_start(unscored, WEB, schedule, may_resync=False)


@pytest.mark.parametrize("may_resync", [False, True])
def test_a_ban_of_the_handler_ends_only_with_a_resynchronization(may_resync):
    banned = cib(BAN.format("drbd-fence-by-handler-web"))
    assert may_start(banned, WEB, schedule, may_resync=may_resync) is may_resync


@pytest.mark.parametrize(
    ("constraints", "why"),
    [(BAN.format("x"), "Pacemaker's scheduler can place web nowhere"), ("", None), ("<", None)],
    ids=["banned", "free", "no answer"],
)
def test_a_wait_asks_once_when_the_cluster_has_rested(lab, clock, monkeypatch, constraints, why):
    answers = [cib(constraints)]
    monkeypatch.setattr(scheduler, "live_cib", lambda _: answers.pop())
    monkeypatch.setattr(scheduler, "schedule", lambda _, text: schedule(text))
    status = seen(healthy(lab.plan), resources=(replace(started("web"), role="Stopped"),))
    outlook = Outlook(
        lab,
        Timeline(),
        runs_on(lab.plan.guests["web"], lab.plan.nodes["bravo"]),
        end_s=clock.now_s + 360,
    )
    assert outlook.impossible(status) is None
    clock.jump(ASK_AFTER_S)
    assert [outlook.impossible(status), outlook.impossible(status)] == [why, None]
