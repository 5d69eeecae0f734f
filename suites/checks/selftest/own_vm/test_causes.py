"""What is said about an own VM that stays silent, ignores its power button, or runs short."""

import subprocess
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from quorate.errors import LabError
from quorate.judge.measures.shortage import shortages
from quorate.judge.verdict import judge
from quorate.observe import own_vm
from quorate.record.events import Diagnosed, DomainChange, Failure, FaultInjecting, FaultStep
from quorate.record.timeline import Record, Timeline
from quorate.report.failure import state

from suites.checks.selftest.doctored import at, changed, edited, honest, logging, unanswered
from suites.checks.selftest.fakes import FakeTarget
from suites.checks.selftest.own_vm.test_verdict import own


def stated(record, folder, *more):
    record = Record([*own(record).events, *more])
    return state(judge(record), record, folder)


@pytest.mark.parametrize(
    ("log", "cause"),
    [
        ("sh: 1: cannot create /srv/secret.lock: File exists\nFailed to start", "a lock file"),
        ("Out of memory: Killed process 412 (secret)", "the OOM killer"),
        ("secret.service: Failed with result 'exit-code'.", "its service does not answer"),
        ("postgresql@17-main[419]: Removed stale pid file.", "its service does not answer"),
        ("", "runs on bravo, but its service does not answer"),
    ],
)
def test_a_silent_vm_gets_a_cause_without_its_own_words(planned, lab, monkeypatch, log, cause):
    target, timeline = FakeTarget(planned(), lab.state.folder, lab.shell), Timeline()
    target.host = lab.host
    lab.state.own_vm.mkdir()
    lab.state.console("bravo", "shop", private=True).write_text("secret login:")
    lab.shell.answer("screenshot", code=1)
    lab.shell.answer("screenshot", "UE5H", on="bravo")
    monkeypatch.setattr(own_vm, "problem_of", lambda _: "ConnectionRefusedError")
    monkeypatch.setattr(own_vm, "_log_of", lambda _: (log, ""))

    own_vm.note_silent_vm(target, timeline)

    [seen] = timeline.of(Diagnosed)
    assert "secret" not in seen.model_dump_json()
    assert (lab.state.own_vm / "screen.png").read_text() == "PNG"
    seen = seen.model_copy(update={"subject": "web", "at_s": at(50)})
    statement = stated(changed(unanswered("web", 0, 999)), lab.state.folder, seen)
    assert cause in statement.cause
    assert "screen.png" in statement.fix


@pytest.mark.parametrize("unit_is", ["failed", "activating", "deactivating", "active"])
def test_the_log_of_a_unit_in_a_restart_loop_is_read_too(unit_is):
    tools = f"""
    systemctl() {{ case "$2," in *[=,]{unit_is},*) echo "db.service loaded {unit_is}";; esac; }}
    journalctl() {{ echo "log of $*"; }}
    dmesg() {{ :; }}"""
    log = subprocess.check_output(["sh", "-c", tools + own_vm.FAILED], text=True)
    assert ("-u db.service" in log) == (unit_is != "active")


@pytest.mark.parametrize("end", [LabError("no login"), SimpleNamespace(ok=False, stdout="")])
def test_a_failed_login_is_not_taken_for_an_empty_log(monkeypatch, end):
    monkeypatch.setattr(own_vm, "run_in", Mock(side_effect=[end]))
    log, why = own_vm._log_of(SimpleNamespace(login="admin"))
    assert not log
    assert "SSH or sudo failed" in why


@pytest.mark.parametrize(("end", "is_blamed"), [("Destroyed", True), ("Shutdown", False)])
def test_an_ignored_power_button_is_the_cause_of_a_forced_stop(tmp_path, end, is_blamed):
    text = "INFO: Issuing graceful shutdown request for domain web."
    record = logging(honest(), "bravo", 40, "VirtualDomain(web)", text, priority=6)
    start = next(one for one in record.of(DomainChange) if one.node == "bravo")
    stop = start.model_copy(update={"at_s": at(50), "detail": f"Stopped {end}"})
    failure = Failure(at_s=at(55), reason="assert ends_of(guest)", blame="cluster")
    assert ("HandlePowerKey" in stated(record, tmp_path, stop, failure).fix) == is_blamed


@pytest.mark.parametrize(("until_s", "then"), [(5, "served by"), (999, "did not come back by")])
def test_the_verdict_says_how_it_did_in_a_shortage(until_s, then):
    form = {"kind": "guest_stress", "guest": "web"}
    record = edited(
        changed(unanswered("web", 0, until_s)), FaultInjecting, lambda _: {"form": form}
    )
    assert shortages(own(record))["web"].endswith(f" writes; afterwards it {then} itself")
    assert shortages(record) == {}


def test_nothing_is_said_of_the_time_after_a_shortage_that_stayed():
    form = {"kind": "guest_stress", "guest": "web"}
    record = edited(honest(), FaultInjecting, lambda _: {"form": form}).without(FaultStep)
    assert shortages(own(record))["web"].endswith(" writes")
