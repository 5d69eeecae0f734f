"""Calls of a script that was written for version 0.1.0."""

from datetime import timedelta
from importlib import import_module
from inspect import unwrap
from pkgutil import resolve_name
from typing import Literal

import pytest
from pydantic.dataclasses import dataclass
from quorate import Trigger
from quorate.build.baseline import LabBaseline
from quorate.errors import OldName
from quorate.faults.fault import as_json
from quorate.host import doctor
from quorate.judge.verdict import unjudged
from quorate.record.events import PowerChange
from quorate.record.status import Replica
from quorate.record.timeline import Timeline
from quorate.report.comparison import show
from quorate.runs.comparison import compare
from quorate.runs.store import stored
from quorate.services.redis import Redis
from quorate.waiting import Timeout

from suites.checks.selftest.records import opened
from suites.checks.selftest.stored_runs import rounds

pytestmark = pytest.mark.filterwarnings("ignore:the package `harness`")


def old(name):
    with pytest.warns(OldName, match=name.replace(":", ".")):
        return resolve_name(f"harness.{name}")


@pytest.mark.parametrize(
    ("name", "new"),
    [
        ("judge.objectives:Objectives", "judge.limits:Objectives"),
        ("judge.objectives:load", "judge.limits:load"),
        ("judge.invariants.boots:lives_of", "record.boots:lives_of"),
        ("observe.stores:RedisStore", "services.redis:Redis"),
        ("observe.stores:FileStore", "services.file:File"),
        ("faults.trigger:logged", "faults.trigger:Logged"),
        ("record.events.node:DrbdChange", "record.events:ReplicaChange"),
        ("runs.store:StoredVerdict", "judge.judgement:Judgement"),
    ],
)
def test_a_name_that_moved_is_found_with_a_warning(name, new):
    assert unwrap(old(name)) is unwrap(resolve_name(f"quorate.{new}"))


def test_an_attribute_that_was_renamed_is_found_with_a_warning(plan, lab):
    store = Redis(plan.guests["web"])
    lab.baseline = LabBaseline(lab, lambda: None, restores=False)
    for owner, name, value in (
        (plan.drbd, "resync_rate_mib", plan.drbd.c_min_rate_mib),
        (opened(), "profile", "tcg"),
        (store, "push", store.write),
        (store, "read", store.read_all),
        (lab, "identity", None),
        (lab, "begin_test", lab.baseline.begin_test),
    ):
        with pytest.warns(OldName, match=f"`{name}` is now"):
            assert getattr(owner, name) == value


def test_the_fixture_evidence_is_still_there(request):
    with pytest.warns(OldName, match="`evidence` does nothing"):
        request.getfixturevalue("evidence")


def test_a_module_that_lost_a_name_is_still_one_module():
    assert import_module("harness.lab.state") is import_module("quorate.lab.state")


def test_the_longest_monitor_is_found_with_a_warning(plan):
    operations = plan.operations.model_copy(update={"guest_monitor_s": 999})
    with pytest.warns(OldName):
        assert operations.longest_monitor_s == 999


def test_former_attributes_are_found_with_a_warning():
    replica = Replica(role="Primary")
    with pytest.warns(OldName):
        assert (replica.primary, replica.healthy) == (True, False)
    with pytest.warns(OldName):
        [line] = unjudged("cut short").unfit
    assert "cut short" in line


def test_a_setting_of_ones_own_hits_no_node():
    @dataclass(frozen=True)
    class Own(old("faults.fault:ClusterSetting")):
        kind: Literal["own"] = "own"

    assert (Own().victims, Own().disturbs_guests, as_json(Own())) == ((), False, {"kind": "own"})


def test_a_trigger_of_ones_own_waits_for_its_event():
    event = old("faults.trigger:reported")(lambda event: event.node == "alpha")
    assert event.met_by(PowerChange(node="alpha", change="stopped"))
    with pytest.raises(Timeout, match="alpha is off"):
        Trigger("alpha is off", event).wait(None, Timeline(), within=timedelta())


def test_a_run_is_judged_again(tmp_path):
    [(run, _)] = rounds(tmp_path, (25, 5))
    assert dict(old("runs.store:judged_again")(run)).keys() == stored(run).keys()


def test_a_comparison_is_shown_and_written_in_one_call(tmp_path, capsys):
    page = tmp_path / "page.html"
    show(compare(rounds(tmp_path, (25, 5))), page)
    assert "more than noise" in capsys.readouterr().out
    assert "The change breaks none of 1 test" in page.read_text()


def test_the_speed_is_measured_for_the_file_of_a_plan(tmp_path, monkeypatch):
    monkeypatch.setattr(doctor, "built", lambda *_: "an image")
    monkeypatch.setattr(doctor, "measure_slowness", lambda _: 2.0)
    (tmp_path / "plan.yml").write_text("version: 1\nclock_rate: 0.5\n")
    assert doctor.speed(tmp_path / "plan.yml").detail.endswith("fixed rate 0.5")


def test_results_of_allure_give_the_page_of_their_run(tmp_path):
    [(run, _)] = rounds(tmp_path, (25, 5))
    page = tmp_path / "new" / "page.html"
    write_html = old("report.allure:write_html")
    with pytest.raises(old("report.allure:ReportError"), match="no Allure results"):
        write_html(run / "allure", page)
    (run / "allure").mkdir()
    (run / "allure" / "result.json").write_text("{}")
    write_html(run / "allure", page)
    assert "1 test" in page.read_text()


def test_helpers_without_a_successor_still_answer(pytestconfig, tmp_path):
    points = {"data": {"values": [{"a": 1}]}, "mark": "point"}
    assert old("report.drawing:draw")(points).startswith("<svg")
    assert old("host.doctor:report_tool")(tmp_path).verdict == "ok"
    assert old("pytest_plugin.options:until_broken")(pytestconfig) == []
    assert old("judge.coverage:Part")("http", "web", [1.0]).observer == "http"
