"""Before a test's body: the record is opened, and the cluster is verified."""

import gc
import re
from functools import partial

import pytest
from quorate.observe import observation
from quorate.observe.observation import Observation
from quorate.record.events import Opened, Settled
from quorate.record.timeline import Timeline
from quorate.target.target import Capability
from quorate.trial.trial import Trial
from quorate.waiting import Timeout

from suites.checks.selftest.records import OBSERVERS, STORES
from suites.checks.selftest.trial.passage import ALL, noted
from suites.checks.selftest.views import seen


def test_the_record_is_opened_before_anybody_observes(trial, stage):
    found: list[bool] = []
    for name in ALL:
        stage.acts[f"{name} start"] = lambda: found.append(stage.timeline.knows(Opened))
    trial.begin()
    assert stage.calls("start") == ALL
    assert found == [True] * len(ALL)
    assert noted(stage)[0] is Opened


def test_the_cluster_counts_as_settled_when_all_observe_and_it_was_verified(trial, stage):
    found: list[bool] = []
    for call in (*(f"{name} start" for name in ALL), "cluster status"):
        stage.acts[call] = lambda: found.append(stage.timeline.knows(Settled))
    trial.begin()
    assert stage.calls("status") == ["cluster"]
    assert found == [False] * (len(ALL) + 1)
    assert noted(stage)[-1] is Settled


def test_no_full_garbage_collection_stops_the_observers(trial, monkeypatch, request):
    def full_collections():
        before = gc.get_stats()[2]["collections"]
        _ = [[] for _ in range(len(gc.get_objects()) + 300_000)]
        return gc.get_stats()[2]["collections"] - before

    request.addfinalizer(partial(gc.set_threshold, *gc.get_threshold()))
    monkeypatch.setattr(observation, "USUAL_GC", (700, 10, 10))  # the self-tests collect less often
    monkeypatch.setattr(observation, "YOUNG_GC", (700, 10, observation.YOUNG_GC[2]))
    gc.collect()  # it still counts the objects that were frozen after an import
    trial.begin()
    assert not full_collections()
    trial.stop()
    assert full_collections()


def test_the_record_says_what_it_is_about(trial, stage):
    trial.begin()
    [opened] = stage.timeline.of(Opened)
    timings = stage.lab.timings
    assert (opened.test, opened.acceleration) == ("test_one", "tcg")
    assert opened.nodes == {"alpha": "data", "bravo": "data", "arbiter": "arbitrator"}
    assert (opened.guests, opened.stores) == (("web", "shop"), STORES)
    assert opened.observers == OBSERVERS
    assert (opened.token_s, opened.quorum_stop_s) == (
        *(stage.plan.corosync.token_ms / 1000, timings.quorum_stop_s),
    )


def test_what_a_trial_writes_names_that_trial_alone(trial, stage, folder):
    trial.begin()
    run = stage.timeline.of(Opened)[0].run
    assert re.fullmatch("[0-9a-f]{8}", run)
    assert stage.given["write_workload"]["run"] == stage.given["journals"]["run"] == run
    Trial(stage.cluster, folder)
    assert stage.given["write_workload"]["run"] != run


def test_the_record_names_what_a_target_cannot_offer(target, folder):
    target.capabilities = frozenset({Capability.LINKS})
    observation = Observation(target, Timeline(), run="3f2a")
    opened = observation.opened(folder.name, fail_on_new_lines=False)
    assert {"consoles", "power_log"} <= {*opened.unoffered} - {*opened.observers}
    assert not opened.restored


def test_a_trial_that_is_discarded_leaves_no_record(trial, folder):
    trial.begin()
    assert (folder / "timeline.jsonl").exists()
    trial.discard()
    assert not folder.exists()


@pytest.mark.usefixtures("trial")
def test_questions_and_writes_come_at_the_profiles_rate(stage):
    timings = stage.lab.timings
    echoes, writes = stage.given["icmp_probe"]["usual"], stage.given["write_workload"]["period"]
    assert [str(echoes), str(writes)] == ["0:00:00.096000", "0:00:00.192000"]
    assert (timings.echo_period_ms, timings.write_period_ms) == (96, 192)


@pytest.mark.parametrize("change", [{"failures": ("web_start on alpha",)}, {"dc": None}], ids=str)
def test_a_cluster_that_is_not_well_is_not_harmed(trial, stage, change):
    stage.status = seen(stage.status, **change)
    with pytest.raises(Timeout, match=r"^not in 30 s: the cluster is settled, and nothing has fai"):
        trial.begin()
    assert stage.clock.now_s == 30
    assert not stage.timeline.knows(Settled)
