"""A run goes on without a checkpoint: each test leaves a cluster that is put in order."""

from io import StringIO

import pytest
from quorate.build import baseline as module
from quorate.errors import LabError
from quorate.waiting import Timeout
from rich.console import Console


@pytest.fixture
def baseline(living_cluster, monkeypatch):
    monkeypatch.setattr(module, "put_in_order", lambda lab: lab.done.append("put in order"))
    return living_cluster.baseline


def test_a_checkpoint_that_cannot_be_restored_is_given_up(baseline, living_cluster, monkeypatch):
    console = Console(file=StringIO())
    monkeypatch.setattr(module.reporter, "console", console)
    baseline.begin_test()
    living_cluster.restore = lambda: (_ for _ in ()).throw(LabError("the saved alpha is damaged"))
    baseline.begin_test()
    assert (baseline.restores, baseline.identity) == (False, None)
    baseline.begin_test()
    assert living_cluster.done == ["build", "put in order"]
    assert "no checkpoint (the saved alpha is damaged): each test starts" in console.file.getvalue()


def test_a_cluster_that_is_not_settled_when_restored_is_built_anew_once(baseline, living_cluster):
    baseline.begin_test()
    baseline.distrust("web runs nowhere")
    assert baseline.broken is None
    baseline.begin_test()
    assert living_cluster.done == ["build"]
    baseline.distrust("web runs nowhere")
    assert baseline.broken == "web runs nowhere"


def test_a_cluster_that_cannot_be_put_in_order_is_built_anew(baseline, living_cluster, monkeypatch):
    def fail(_):
        raise Timeout("not in 720 s: the cluster is settled")

    monkeypatch.setattr(module, "put_in_order", fail)
    baseline.restores = False
    baseline.begin_test()
    baseline.begin_test()
    assert living_cluster.done == ["build"]


def test_a_lab_is_frozen_only_upon_a_checkpoint(baseline, living_cluster, monkeypatch):
    monkeypatch.setattr(living_cluster, "freeze", living_cluster.note)
    baseline.begin_test()
    baseline.freeze("run/test")
    baseline.begin_test()  # the lab was restored after it was frozen
    assert living_cluster.done == ["run/test"]
    baseline.restores = False
    with pytest.raises(LabError, match="without a checkpoint cannot be frozen"):
        baseline.freeze("run/test")


def test_a_lab_that_was_killed_keeps_its_checkpoint(baseline, living_cluster, monkeypatch):
    monkeypatch.setattr(type(living_cluster), "gone", property(lambda _: "ended"), raising=False)
    with pytest.raises(LabError, match="ended"):
        baseline.go_without("libvirt does not answer")
    assert (baseline.restores, living_cluster.done) == (True, [])
