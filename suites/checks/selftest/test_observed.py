"""The fixtures around a test that harms: observed from before its body until its teardown."""

from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest
from quorate.cluster.cluster import Cluster
from quorate.errors import ClusterError, Invalid, LabError
from quorate.faults.inject import Injector
from quorate.fixtures import cluster as module
from quorate.lab.lab import Lab
from quorate.observe.guest_client import NoClient
from quorate.pytest_plugin.stash import TRIAL, UNFIT
from quorate.record.timeline import Timeline
from quorate.waiting import Timeout

from suites.checks.selftest.views import healthy


class FakeTrial:
    """Notes what is asked of it; may be unable to begin, or find the lab to blame for a failure."""

    trouble: Exception | None = None
    verdict: Exception | None = None

    def __init__(
        self, *_, freeze=False, returns=False, until_broken=(), fail_on_new_lines=False, **__
    ):
        self.freeze = freeze
        self.returns = returns
        self.until_broken = until_broken
        self.fail_on_new_lines = fail_on_new_lines
        self.done: list[str] = []
        self.clients = {"web": "web's client", "shop": "shop's client"}

    def begin(self):
        self.done.append("begin")
        if self.trouble:
            raise self.trouble

    def before_fault(self):
        self.done.append("before fault")

    def failed(self, error):
        self.done.append(f"failed: {error}")
        if self.verdict:
            raise self.verdict
        return True

    def close(self):
        self.done.append("close")


@pytest.fixture
def observed(monkeypatch):
    """What pytest tells a fixture of a test that is observed."""
    options = SimpleNamespace(
        freeze=True, returns=False, until_broken=["I5", "I6"], fail_on_new_lines=True
    )
    monkeypatch.setattr("quorate.trial.Trial", FakeTrial)
    monkeypatch.setattr("quorate.pytest_plugin.stash.folder_of", lambda _: Path("folder"))
    monkeypatch.setattr("quorate.pytest_plugin.settings.settings", lambda _: options)
    config = SimpleNamespace()
    node = SimpleNamespace(stash=pytest.Stash(), get_closest_marker=lambda _: None)
    return SimpleNamespace(config=config, node=node, fixturenames=["cluster", "trial"])


@pytest.fixture
def cluster(lab):
    return Cluster(lab, Timeline())


def generator(fixture, *given):
    """The fixture as pytest runs it."""
    running: Iterator[object] = fixture._get_wrapped_function()(*given)
    return running


def value(fixture, *given):
    """What a fixture that needs no teardown returns."""
    return fixture._get_wrapped_function()(*given)


def test_a_test_is_observed_until_it_is_torn_down(observed, cluster, lab):
    fixture = generator(module.trial, cluster, lab, None, observed)
    trial = next(fixture)
    assert isinstance(trial, FakeTrial)
    assert (trial.freeze, trial.done) == (True, ["begin"])
    assert trial.until_broken == ["I5", "I6"]
    assert trial.fail_on_new_lines
    assert observed.node.stash[TRIAL] is trial
    assert next(fixture, None) is None
    assert trial.done == ["begin", "close"]


@pytest.mark.parametrize(
    ("trouble", "broken"),
    [(LabError("no answer"), None), (Timeout("no write is taken"), "no write is taken")],
    ids=["the lab's", "the cluster's"],
)
def test_what_cannot_be_observed_is_judged_by_whose_failure_it_is(
    observed, cluster, lab, monkeypatch, trouble, broken
):
    monkeypatch.setattr(FakeTrial, "trouble", trouble)
    with pytest.raises(type(trouble), match=str(trouble)):
        next(generator(module.trial, cluster, lab, None, observed))
    trial = observed.node.stash[TRIAL]
    assert trial.done == ["begin", f"failed: {trouble}"]
    assert lab.baseline._distrusted == (broken or "")


def test_what_cannot_be_observed_is_invalid_when_the_judge_finds_it_so(
    observed, cluster, lab, monkeypatch
):
    monkeypatch.setattr(FakeTrial, "trouble", ClusterError("no write is taken"))
    monkeypatch.setattr(FakeTrial, "verdict", Invalid("the lab starved"))
    with pytest.raises(Invalid, match="the lab starved"):
        next(generator(module.trial, cluster, lab, None, observed))


@pytest.mark.parametrize(("gone", "lifted"), [(None, 1), ("the lab was ended", 0)])
def test_a_fault_is_lifted_unless_the_lab_is_gone(lab, cluster, gone, lifted):
    lab.gone = gone
    trial = FakeTrial()
    fixture = generator(module.inject, cluster, trial)
    injector = next(fixture)
    assert isinstance(injector, Injector)
    owed: list[int] = []
    injector._undo.callback(owed.append, 1)
    assert next(fixture, None) is None
    assert len(owed) == lifted


def test_a_test_has_the_guest_under_test_and_a_bystander(plan):
    trial, web = FakeTrial(), plan.guests["web"]
    assert value(module.clients, trial) == trial.clients
    assert value(module.probe, trial, web) == "web's client"
    others = value(module.bystanders, trial, SimpleNamespace(last_seen=healthy(plan)), web)
    assert value(module.bystander, trial, web, others) == "shop's client"


def test_a_guest_on_the_same_node_is_no_bystander(plan):
    together = SimpleNamespace(last_seen=SimpleNamespace(running=lambda _: ("alpha",)))
    others = value(module.bystanders, FakeTrial(), together, plan.guests["web"])
    trial = SimpleNamespace(clients={name: SimpleNamespace(guest=name) for name in plan.guests})
    bystander = value(module.bystander, trial, plan.guests["web"], others)
    assert isinstance(bystander, NoClient)
    assert bystander.guest == "shop"  # as in 0.2.0


@pytest.mark.parametrize(("asked_for", "verified"), [(["trial"], 0), ([], 1)])
def test_a_cluster_is_verified_unless_the_trial_does_it(
    lab, observed, monkeypatch, asked_for, verified
):
    seen: list[Lab] = []
    monkeypatch.setattr("quorate.build.settle.verify", seen.append)
    observed.fixturenames = asked_for
    timeline = Timeline()
    cluster = value(module.cluster, lab, timeline, observed)
    assert isinstance(cluster, Cluster)
    assert (cluster.target, cluster.timeline) == (lab, timeline)
    assert seen == [lab] * verified
    lab.gone = "the lab was ended"
    assert observed.node.stash[UNFIT]() == "the lab was ended"
