"""Records of observers that saw nothing, each of another kind, are invalid."""

import pytest
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import (
    AgentStarted,
    Blind,
    ClockReading,
    ClusterView,
    Configuration,
    CopiesCompared,
    Failure,
    FaultInjecting,
    FaultStep,
    HostLoad,
    IcmpSample,
    JournalLine,
    JournalRead,
    KnownGap,
    NodeSample,
    NodeSurvey,
    Opened,
    PowerState,
    Read,
    Recovered,
    RedundancyObjective,
    ReplicaChange,
    StoreRead,
    Traces,
    Write,
)
from quorate.record.status import Pacemaker
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import at, boot_of, changed, honest, with_events, without
from suites.checks.selftest.judge.variations import (
    Case,
    configured,
    copied,
    journal,
    of_last,
    power,
    starved,
)
from suites.checks.selftest.sentences import texts


def dropped(*kinds):
    return without(lambda e: isinstance(e, kinds))


def cut_off(name, since_s, *kinds):
    """Events of these types about that part end."""
    return without(
        lambda e: (
            isinstance(e, kinds)
            and e.at_s > at(since_s)
            and name in {getattr(e, key, "") for key in ("guest", "store", "node")}
        )
    )


def thinned(kind, keep):
    """Only each so-manieth event of a type."""
    kept = {id(e) for e in honest().of(kind)[::keep]}
    return without(lambda e: isinstance(e, kind) and id(e) not in kept)


def stepped(by_s):
    def change(event):
        if isinstance(event, ClockReading) and event.node == "bravo" and event.reader == "journals":
            return event.model_copy(update={"offset_s": event.offset_s + by_s})
        return event

    return changed(change)


def contradicted():
    """The survey sees web on bravo all the time, the agent never."""

    def change(event):
        if isinstance(event, NodeSample) and event.node == "bravo":
            rest = tuple(q for q in event.runs if q.guest != "web")
            return event.model_copy(update={"runs": rest})
        return event

    return changed(change)


def suspended(node, since_s, until_s):
    """This machine suspends a node, and its clock with it."""

    def change(event):
        late = isinstance(event, ClockReading) and event.node == node and event.at_s > at(until_s)
        if isinstance(event, ClockReading) and late:
            return event.model_copy(update={"offset_s": event.offset_s - (until_s - since_s)})
        return event

    pause = power(since_s, node, "suspended"), power(until_s, node, "resumed")
    return Record([*changed(change).events, *pause])


def excused(*kinds):
    """Without events of these types, and the test ended with a failure that is a known gap."""
    failure = Failure(at_s=at(72), reason="not in 600 s: alpha is online", blame="cluster")
    gap = KnownGap(at_s=at(0), pattern="^not in .* online", why="it stays out", remedy="none")
    return Record([*dropped(Recovered, *kinds).events, failure, gap])


def half_the_writes():
    """Every other write to web.file is neither on record nor in the store."""

    def change(event):
        if isinstance(event, Write) and event.store == "web.file" and event.number % 2:
            return None
        if isinstance(event, StoreRead) and event.store == "web.file":
            even = tuple(text for text in event.found if int(text.split()[2]) % 2 == 0)
            return event.model_copy(update={"found": even})
        return event

    return changed(change)


def without_replicas():
    """DRBD reported nothing, and the time to redundancy has a limit."""
    limit = RedundancyObjective(at_s=at(0), name="power_cut.hit", guest="web", longest_s=1)
    return Record([*dropped(ReplicaChange).events, limit])


INVALID: dict[str, tuple[Case, str]] = {
    "the arbitrator was suspended": (
        lambda: suspended("arbiter", 32, 62),
        "arbiter was suspended for 30.0 s by no fault",
    ),
    "a console was not read": (
        lambda: with_events(
            Blind(at_s=at(73), observer="consoles", part="alpha", reason="it has none")
        ),
        "consoles: alpha: it has none",
    ),
    "a known gap excuses the end, and no store was read": (
        lambda: excused(StoreRead),
        "the final content of web.redis",
    ),
    "the test has no end": (lambda: dropped(Recovered), "how the test ended"),
    "half of the writes are missing": (half_the_writes, "writes before the last one are not"),
    "nobody saw the replicas": (without_replicas, "redundant again: not seen"),
    "the cluster's view is older than the lift": (
        lambda: without(lambda e: isinstance(e, ClusterView) and e.at_s > at(1)),
        "the cluster's own view after the fault",
    ),
    "no fault at all": (lambda: dropped(FaultInjecting, FaultStep), "no fault was injected"),
    "a fault that never bit": (lambda: dropped(FaultStep), "not proved that it takes effect"),
    "a fault that ended by itself": (
        lambda: without(lambda e: isinstance(e, FaultStep) and e.step == "still bites"),
        "still in effect",
    ),
    "web was never asked": (
        lambda: without(lambda e: isinstance(e, Read) and e.guest == "web"),
        "http_probe saw nothing of web",
    ),
    "the probe died": (lambda: cut_off("web", 20, Read), "http_probe saw nothing of web"),
    "the echoes died": (lambda: cut_off("shop", 20, IcmpSample), "icmp_probe saw nothing of shop"),
    "the probe is sparse": (lambda: thinned(Read, 3), "http_probe asked"),
    "the probe began late": (
        lambda: without(lambda e: isinstance(e, Read) and e.at_s < honest().settled_s + 2),
        "http_probe saw nothing of web",
    ),
    "the writers stopped at the fault": (
        lambda: without(lambda e: isinstance(e, Write) and e.at_s > at(0)),
        "write_workload saw nothing of web.redis",
    ),
    "one writer stopped": (
        lambda: cut_off("shop.file", 30, Write),
        "write_workload saw nothing of shop.file",
    ),
    "bravo's agent was silent from the fault on": (
        lambda: cut_off("bravo", 0, NodeSample, ReplicaChange),
        "node_agent saw nothing of bravo",
    ),
    "alpha's agent was never started again": (
        lambda: cut_off("alpha", 20, NodeSample, ReplicaChange, AgentStarted),
        "node_agent saw nothing of alpha",
    ),
    "an agent that was started again and again": (
        lambda: with_events(
            *(AgentStarted(at_s=at(10 * n), node="bravo", boot=boot_of("bravo")) for n in range(4))
        ),
        "node_agent on bravo was started",
    ),
    "agent and survey contradict each other": (contradicted, "contradict each other"),
    "nobody watched this machine": (lambda: dropped(HostLoad), "host_load saw nothing of alpha"),
    "an observer did not take part": (
        lambda: changed(
            lambda e: (
                e.model_copy(
                    update={
                        "observers": {k: v for k, v in e.observers.items() if k != "node_agent"}
                    }
                )
                if isinstance(e, Opened)
                else e
            )
        ),
        "node_agent did not take part",
    ),
    "bravo's journal has a hole": (
        lambda: with_events(
            journal(30, "bravo", "systemd-journald", "Suppressed 4312 messages from x")
        ),
        "the journal of bravo has a hole",
    ),
    "bravo's journal had no room": (
        lambda: with_events(
            journal(
                *(30, "bravo", "systemd-journald"),
                "Failed to write entry (22 items, 700 bytes), ignoring: No space left on device",
            )
        ),
        "the journal of bravo has a hole",
    ),
    "no journal could be read": (
        lambda: dropped(JournalLine, JournalRead),
        "the journal of bravo was not read",
    ),
    "one node's journal could not be read": (
        lambda: cut_off("arbiter", -999, JournalRead),
        "the journal of arbiter was not read",
    ),
    "bravo's clock was stepped": (lambda: stepped(90), "the clock of bravo was stepped by 90"),
    "bravo's clock was stepped back": (lambda: stepped(-2), "the clock of bravo was stepped by 2"),
    "no node's configuration was seen": (
        lambda: configured(lambda _: {}),
        "not observed: the configuration at the end of alpha",
    ),
    "nobody looked for what is left": (
        lambda: without(lambda e: isinstance(e, Traces) and e.moment == "end"),
        "not observed: the leftovers at the end of alpha",
    ),
    "no disk was compared": (lambda: dropped(CopiesCompared), "not observed: both copies"),
    "one guest's disk was left out": (
        lambda: of_last(CopiesCompared, differ={"web": None}),
        "not observed: both copies of the disk of shop",
    ),
    "a store was not read": (
        lambda: without(lambda e: isinstance(e, StoreRead) and e.store == "shop.file"),
        "not observed: the final content of shop.file",
    ),
    "nobody surveyed a node after the fault": (
        lambda: cut_off("bravo", 0, NodeSurvey),
        "not observed: the state after the fault of bravo",
    ),
    "the hypervisor was not asked": (lambda: dropped(PowerState), "the hypervisor was not asked"),
    "the hypervisor missed a change": (
        lambda: of_last(PowerState, on=False),
        "and no change of it was reported",
    ),
    "a second cut of the same node was not proved": (
        lambda: with_events(honest().faults[0].model_copy(update={"at_s": at(60)})),
        "power cut of alpha: it was not proved that it takes effect",
    ),
    "DRBD's events on bravo end at the fault": (
        lambda: cut_off("bravo", 0, ReplicaChange),
        "DRBD's events on bravo do not show that alpha came back",
    ),
    "bravo's journal ends without a word": (
        lambda: cut_off("bravo", 5, JournalLine),
        "the journal of bravo does not show that alpha came back",
    ),
    "each view after the fault is empty": (
        lambda: changed(
            lambda e: (
                e.model_copy(update={"view": Pacemaker()})
                if isinstance(e, ClusterView) and e.at_s > at(0)
                else e
            )
        ),
        "not observed: the cluster's own view after the fault",
    ),
    "no configuration file has a digest": (
        lambda: changed(
            lambda e: e.model_copy(update={"files": {}}) if isinstance(e, Configuration) else e
        ),
        "not observed: the configuration at the end of alpha",
    ),
    "bravo's clock is known to 20 s only": (
        lambda: changed(
            lambda e: (
                e.model_copy(update={"uncertainty_s": 20.0})
                if isinstance(e, ClockReading) and e.node == "bravo"
                else e
            )
        ),
        "the clock of bravo is known to 20.0 s only",
    ),
    "bravo's clock was read only at the beginning": (
        lambda: cut_off("bravo", 0, ClockReading),
        "the clock of bravo was not read at the end",
    ),
    "the victim's journal lacks its beginning": (
        lambda: changed(
            lambda e: (
                e.model_copy(update={"since_s": at(64)})
                if isinstance(e, JournalRead) and e.boot == boot_of("alpha", last=True)
                else e
            )
        ),
        "was not read from its beginning",
    ),
    "this machine suspended the victim after its return": (
        lambda: suspended("alpha", 60, 64),
        "alpha was suspended for 4.0 s by no fault",
    ),
}


@pytest.mark.parametrize("name", INVALID)
def test_a_blind_observer_makes_a_test_invalid(name):
    case, reason = INVALID[name]
    judgement = judge(case())
    assert judgement.verdict is Verdict.INVALID, texts(judgement.reasons)
    assert any(reason in text for text in texts(judgement.doubts)), texts(judgement.doubts)


LOADED: dict[str, tuple[Case, str]] = {
    "Corosync was not scheduled": (
        lambda: with_events(
            journal(
                *(8, "bravo", "corosync"),
                "  [MAIN  ] Corosync main process was not scheduled (@1) for 2890.1 ms "
                "(threshold is 2400.0 ms). Consider token timeout increase.",
            )
        ),
        "bravo: Corosync was not scheduled for 2.9 s",
    ),
    "the lab starved": (lambda: starved(honest()), "other processes took 90%"),
}


@pytest.mark.parametrize("name", LOADED)
def test_a_cluster_that_kept_its_promises_under_load_has_passed(name):
    case, reason = LOADED[name]
    judgement = judge(case())
    assert judgement.verdict is Verdict.PASS
    assert any(reason in text for text in texts(judgement.doubts))


def test_a_starved_lab_and_a_broken_promise_are_both_reported():
    judgement = judge(starved(copied(30, 60)))
    assert any("other processes took" in reason for reason in texts(judgement.reasons))
