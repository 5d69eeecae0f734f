"""Records of broken clusters, each of another kind, fail."""

import pytest
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import CopiesCompared, IcmpSample, ReplicaChange, StoreRead, StoreUnread
from quorate.record.events.client import entry
from quorate.record.status import Replica

from suites.checks.selftest.doctored import (
    at,
    boot_of,
    changed,
    honest,
    running,
    unacknowledged,
    unanswered,
    with_events,
)
from suites.checks.selftest.judge.variations import (
    Case,
    back_on_alpha,
    configured,
    console,
    copied,
    crashed,
    end_s,
    in_store,
    journal,
    member,
    of_last,
    of_store,
    power,
    quorum,
    rebooted_in_place,
    resource,
    starved,
    surveyed,
    taken_over_early,
    traced,
    two_primaries,
    view,
)
from suites.checks.selftest.sentences import texts

STALE_PRIMARY = Replica("Primary", "UpToDate", "WFConnection", "DUnknown")


def without_echo(guest, since_s, until_s):
    """Return a change: the guest answers no echo in this time."""

    def change(event):
        lost = isinstance(event, IcmpSample) and event.guest == guest
        if lost and at(since_s) <= event.at_s < at(until_s):
            return event.model_copy(update={"answered_s": None})
        return event

    return change


def peer_of_shop(after_s, role):
    """Return bravo's report of the role that shop's replica on alpha has."""
    return ReplicaChange(
        at_s=at(after_s),
        node="bravo",
        boot=boot_of("bravo"),
        guest="shop",
        change="change",
        what="connection",
        states={"role": role},
    )


FAIL: dict[str, tuple[Case, str]] = {
    # Cases of public reports and of reviews, and others of their kinds.
    "shop took no write": (
        lambda: changed(unacknowledged("shop", 0, end_s() - 4)),
        "power_cut.bystander shop.redis writes",
    ),
    "shop takes no write in the end": (
        lambda: changed(unacknowledged("shop", 40, 999)),
        "shop.redis writes: an outage",
    ),
    "web never takes a write again": (
        lambda: changed(unacknowledged("web", 0, 999)),
        "web.redis: no write was acknowledged after the last fault",
    ),
    "web was gone again in the end": (
        lambda: changed(unanswered("web", end_s() - 8, 999)),
        "web reads: an outage",
    ),
    "web was gone four times": (
        lambda: changed(
            lambda e: unanswered("web", 40, 42)(
                unanswered("web", 45, 47)(unanswered("web", 50, 52)(e) or e) or e
            )
        ),
        "power_cut.hit web reads",
    ),
    "taken over 0.9 s too early": (taken_over_early, "I3: web"),
    "web is started before its promotion": (
        lambda: with_events(
            journal(
                *(5, "bravo", "pacemaker-controld"),
                " notice: Requesting local execution of start operation for web on bravo",
            )
        ),
        "I10: Pacemaker began to start web on bravo",
    ),
    "web ran twice on one node": (lambda: copied(40, 60), "I1: web"),
    "web ran twice on two nodes": (
        lambda: with_events(*running("alpha", ["web"], 55, 58, boot=boot_of("alpha", last=True))),
        "I1: web",
    ),
    "two primaries for 0.3 s": (lambda: two_primaries(0.3), "I2: shop"),
    "the arbitrator lost its power too": (
        lambda: with_events(power(40, "arbiter", "stopped"), power(41, "arbiter", "started")),
        "I6: arbiter lost its power",
    ),
    "the bystander's node lost its power after the lift": (
        lambda: with_events(power(45, "bravo", "stopped"), power(46, "bravo", "started")),
        "I6: bravo lost its power",
    ),
    "bravo kept its guests without quorum": (
        lambda: with_events(quorum(12, "bravo", lost=True), quorum(55, "bravo", lost=False)),
        "I4: ",
    ),
    "shop rebooted in place": (rebooted_in_place, "I11: shop"),
    "left in maintenance": (lambda: view(maintenance=True), "I7: "),
    "a node left in standby": (lambda: member("alpha", standby=True), "I7: "),
    "a node left in its own maintenance": (lambda: member("alpha", maintenance=True), "I7: "),
    "a resource left unmanaged": (lambda: resource(managed=False), "I7: "),
    "a resource left blocked": (lambda: resource(blocked=True), "I7: "),
    "a resource left stopped": (lambda: resource(role="Stopped", nodes=()), "I7: "),
    "no DC in the end": (lambda: view(dc=None), "I7: "),
    "a fence device is gone from all": (
        lambda: configured(lambda c: {k: v for k, v in c.items() if k != "fence-bravo"}),
        "I7: ",
    ),
    "a setting is another one on all": (
        lambda: configured(lambda c: c | {"stonith-enabled": "other"}),
        "I7: ",
    ),
    "a move's constraint is left": (
        lambda: configured(lambda c: c | {"cli-prefer-web": "1"}),
        "I8: ",
    ),
    "a fail count is left": (lambda: traced("fail-count-web#monitor_10000 on bravo: 2"), "I8: "),
    "a rule is left": (lambda: traced("nft: drop"), "I8: "),
    "copies of a disk differ": (
        lambda: of_last(CopiesCompared, differ={"web": 4096, "shop": None}),
        "I7: ",
    ),
    "verification found blocks out of sync": (
        lambda: with_events(
            journal(
                *(70, "bravo", "kernel"),
                "block drbd1: Online verify found 3 4k block out of sync!",
                priority=4,
            )
        ),
        "I9: bravo",
    ),
    "a severe line of Corosync": (
        lambda: with_events(journal(50, "bravo", "corosync", "it is over", priority=2)),
        "I9: bravo: corosync",
    ),
    "a guest's kernel died": (lambda: console("bravo-shop", "[  9.1] Kernel panic - dead"), "I9: "),
    "a lost write": (lambda: of_store("web.redis", in_store("web.redis")[:-9]), "lost"),
    "a write is there twice": (
        lambda: of_store("web.file", (*in_store("web.file"), in_store("web.file")[-1])),
        "I5: web.file",
    ),
    "another store's write": (
        lambda: of_store(
            "web.file", (*in_store("web.file"), entry(honest().opened.run, "shop.file", 1))
        ),
        "I5: web.file",
    ),
    "another trial's write": (
        lambda: of_store("web.file", (entry("other", "web.file", 1), *in_store("web.file"))),
        "I5: web.file",
    ),
    "a store is gone in the end": (
        lambda: changed(
            lambda e: (
                StoreUnread(at_s=e.at_s, store=e.store, problem="ConnectionRefusedError")
                if isinstance(e, StoreRead) and e.store == "web.redis"
                else e
            )
        ),
        "web.redis: cannot be read at the end",
    ),
    "a node has no quorum in the end": (
        lambda: with_events(quorum(44, "bravo", lost=True)),
        "I7: bravo has no quorum",
    ),
    "the cluster has no quorum in the end": (
        lambda: view(quorate=False),
        "I7: the cluster has no quorum",
    ),
    "web crashes again after its failover": (
        lambda: changed(crashed(55)),
        "I11: web had stopped on bravo",
    ),
    "web went back": (back_on_alpha, "I12: web"),
    "a survey sees a second copy before its node has an agent": (
        lambda: surveyed(47, "alpha", guests=("shop",)),
        "I1: shop ran on bravo, and by a survey on alpha",
    ),
    "a survey sees a second primary before its node has an agent": (
        lambda: surveyed(47, "alpha", replicas={"shop": STALE_PRIMARY}),
        "I2: shop was primary on bravo, and by a survey on alpha",
    ),
    "a primary replica reports that its peer is primary, too": (
        lambda: with_events(peer_of_shop(47, "Primary"), peer_of_shop(48, "Secondary")),
        "I2: shop was primary on bravo and on its peer",
    ),
    "a daemon is killed on the node that was not hit": (
        lambda: with_events(
            journal(
                *(40, "bravo", "pacemakerd"),
                " warning: pacemaker-attrd[812] terminated with signal 9 (Killed)",
                priority=4,
            )
        ),
        "I9: bravo: pacemakerd: warning: pacemaker-attrd[812] terminated with signal 9",
    ),
    "shop answers no echo": (
        lambda: changed(without_echo("shop", 30, 50)),
        "power_cut.bystander shop pings: longest outage 20",
    ),
    "a link of Corosync is still down": (
        lambda: with_events(
            journal(50, "bravo", "corosync", "  [KNET  ] link: host: 3 link: 1 is down")
        ),
        "I7: link 1 of Corosync from bravo to host 3 is down",
    ),
    "twice for a minute, in a lab that starved once": (lambda: starved(copied(30, 60)), "I1: web"),
    "a lost write, in a lab that starved once": (
        lambda: starved(of_store("shop.file", in_store("shop.file")[1:])),
        "lost",
    ),
}


@pytest.mark.parametrize("name", FAIL)
def test_a_broken_promise_fails(name):
    case, reason = FAIL[name]
    judgement = judge(case())
    assert judgement.verdict is Verdict.FAIL, texts(judgement.reasons)
    assert any(reason in text for text in texts(judgement.broken)), texts(judgement.broken)
