"""A cause begins with the test's fault, goes on to what gave up, and ends in a fix."""

import os
import re
import subprocess
from pathlib import Path

import pytest
from quorate import KilledGuest, KilledProcess, Pressure, Stress
from quorate.faults.fault import as_json
from quorate.fixtures.stack.memory import SETTINGS
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.line import Line
from quorate.incident.trial.injected import beyond_faults
from quorate.incident.trial.recorded_evidence import RECORD, evidence_of
from quorate.judge.judgement import Judgement, Verdict
from quorate.plan.load import load
from quorate.record.events import FaultInjecting, FaultStep, JournalLine, NodeLoad, ObservationEnds
from quorate.record.finding import Finding
from quorate.record.rules import conduct, ending, promises
from quorate.record.timeline import Record
from quorate.report.failure import state

from suites.checks.selftest.doctored import at, edited, honest, logging

ALPHA = load().nodes["alpha"]
BARE = "CPUWeight=[not set]\n/sys/kernel/mm/lru_gen/min_ttl_ms:0\n"
PROTECTED = "CPUWeight=100\n/sys/kernel/mm/lru_gen/min_ttl_ms:1000\n"
TIMED_OUT = (
    " notice: High CPU load detected: 280.5",
    (
        " error: Result of monitor operation for drbd-web on alpha: Timed Out after 20s "
        "(Resource agent did not complete within 20s)"
    ),
)


def under(*faults):
    """Return a settled cluster that then has each fault for a minute."""
    events = [event for event in honest().events if event.at_s < at(0)]
    line = next(line for line in honest().of(JournalLine) if line.node == "alpha")
    events.append(line.model_copy(update={"at_s": at(-1), "text": "a line"}))
    for number, fault in enumerate(faults):
        at_s, name = at(61 * number), fault.name
        events += [
            FaultInjecting(
                at_s=at_s, fault=name, victims=("alpha",), may_be_fenced=(), form=as_json(fault)
            ),
            FaultStep(at_s=at_s + 60, fault=name, step="lifted"),
        ]
    return Record(events)


def told(record, folder, settings=BARE, from_s=30, broken=None):
    (folder / "alpha-protection.txt").write_text(settings)
    period = at(from_s), at(from_s + 16)
    broken = broken or promises.writes("web.file", period, 16, 3, objective="unaffected")
    return state(Judgement(verdict=Verdict.FAIL, broken=(broken,)), record, folder).parts


def timed_out(resource):
    return logging(under(Stress(ALPHA, resource)), "alpha", 25, "pacemaker-controld", *TIMED_OUT)


def pasted(fix, folder):
    """Run the command of a fix, with a folder for /etc/tmpfiles.d. Return the calls of systemd."""
    for program in ("systemctl", "systemd-tmpfiles"):
        (folder / program).write_text('#!/bin/sh\necho "$@"\n')
        (folder / program).chmod(0o755)
    command = re.findall("`(.*?)`", fix)[0].replace("/etc/tmpfiles.d", str(folder))
    env = {"PATH": f"{folder}:{os.defpath}"}
    return subprocess.check_output(["sh", "-c", command], env=env, text=True).strip()


def test_busy_cpus_lead_to_the_monitor_and_to_the_weight(tmp_path):
    parts = told(timed_out("processors"), tmp_path)
    assert parts["Cause"] == (
        "the test injected a fault (processors of alpha used up). The cluster did not cope, "
        "because the monitor of drbd-web on alpha timed out, "
        "because Pacemaker has no CPU share of its own there."
    )
    assert pasted(parts["Fix"], tmp_path) == "set-property pacemaker.service CPUWeight=100"


def test_a_weight_for_pacemaker_is_no_fix_if_only_the_vms_are_slow(tmp_path):
    parts = told(under(Stress(ALPHA, "processors")), tmp_path)
    assert pasted(parts["Fix"], tmp_path) == "set-property system.slice CPUWeight=50"


def test_used_up_memory_leads_to_the_settings_of_the_reference(tmp_path):
    parts = told(under(Stress(ALPHA, "memory")), tmp_path)
    assert [*parts] == ["Cause", "Fix"]
    assert parts["Cause"].endswith("(min_ttl_ms is 0).")
    assert pasted(parts["Fix"], tmp_path) == "--create memory.conf"
    assert (tmp_path / "memory.conf").read_text() == SETTINGS.format(min_ttl_ms=1000)


@pytest.mark.parametrize("resource", ["processors", "memory"])
def test_a_protection_is_called_missing_only_if_the_node_has_said_so(tmp_path, resource):
    assert told(timed_out(resource), tmp_path, PROTECTED)["Fix"].startswith("Limit what one")
    assert not re.search("share|is 0", told(timed_out(resource), tmp_path, "")["Cause"])


def test_nobody_is_sent_to_search_for_the_load_of_the_test(tmp_path):
    assert told(timed_out("tasks"), tmp_path)["Fix"].startswith("Limit what one service")


@pytest.mark.parametrize(
    ("from_s", "named"), [(-30, []), (30, ["300"]), (80, ["75"]), (200, ["75"])]
)
def test_only_the_level_at_which_it_broke_is_named(tmp_path, from_s, named):
    record = under(Pressure(ALPHA, "memory", 300), Pressure(ALPHA, "memory", 75))
    assert re.findall(r"(\d+) MiB left", str(told(record, tmp_path, from_s=from_s))) == named


def test_a_load_explains_no_lost_write(tmp_path):
    lost = promises.lost_writes("web", None, 1, 0, objective="unaffected")
    assert "min_ttl" not in str(told(under(Stress(ALPHA, "memory")), tmp_path, broken=lost))


def test_a_node_that_hangs_without_memory_gets_the_fix_without_its_journal(tmp_path):
    events = [e for e in under(Stress(ALPHA, "memory")).events if not isinstance(e, FaultStep)]
    heard = NodeLoad.model_construct(node="alpha", at_s=at(5))
    record = Record([*events, heard, ObservationEnds(at_s=at(50))])
    broken = Finding(rule="expected", facts={"reason": "did not hold: web runs on alpha"})
    parts = told(record, tmp_path, "", broken=broken)
    assert "alpha hung, and was not fenced, because alpha had no free memory" in parts["Cause"]
    assert pasted(parts["Fix"], tmp_path) == "--create memory.conf"


@pytest.mark.parametrize(("delay", "is_cause"), [("30s", True), ("1s", False)])
def test_a_start_that_pacemaker_delays_has_that_setting_as_its_cause(tmp_path, delay, is_cause):
    (tmp_path / "bravo-cib.txt").write_text(
        f"""<cib have-quorum="1"><configuration><resources>
        <primitive id="{honest().topology.guests["web"].resource}" class="ocf" type="VirtualDomain">
        <operations><op id="a" name="start" interval="0" start-delay="{delay}"/></operations>
        </primitive></resources></configuration></cib>"""
    )
    late = promises.reads("web", (at(0), at(45)), 45, 34, objective="power_cut.hit")
    parts = told(honest(), tmp_path, broken=late)
    assert ("start-delay=" in parts.get("Cause", "")) is is_cause
    assert parts.get("Fix", "").startswith("Take start-delay out") is is_cause


def test_nobody_is_sent_to_find_out_why_the_killed_vm_has_ended():
    died = logged("a VM had ended", Line(0, "alpha", "kernel", 5, "", RECORD))
    cause = died.because(not_found("what QEMU has logged", from_resource=True))
    faults = under(KilledGuest(ALPHA, load().guests["web"])).faults
    evidence = evidence_of(honest(), Path("none"), None)
    assert beyond_faults(cause, faults, evidence) == Chain()
    assert beyond_faults(cause, honest().faults, evidence) == cause


@pytest.mark.parametrize("program", ["pacemaker-based", "pacemaker-execd"])
def test_nobody_searches_for_what_ended_the_daemon_that_the_test_killed(tmp_path, program):
    died = " error: pacemaker-based[511] terminated with signal 9 (Killed)"
    record = logging(under(KilledProcess(ALPHA, program)), "alpha", 1, "pacemakerd", died)
    left = ending.failure("fence-bravo_monitor_0 on alpha: Lost connection to fencer")

    statement = " ".join(map(str, told(record, tmp_path, broken=left).items()))

    assert ("what ended pacemaker-based" in statement) is (program != "pacemaker-based")


@pytest.mark.parametrize("may_be_fenced", [("alpha",), ()])
def test_nobody_searches_for_who_has_asked_for_the_fencing_of_the_test(tmp_path, may_be_fenced):
    asked = " notice: Client stonith_admin.1442 wants to fence (reboot) alpha using any device"
    others = (e for e in honest().events if not re.search("wants to fence|Requesting", str(e)))
    record = logging(Record(others), "bravo", 0.2, "pacemaker-fenced", asked)
    record = edited(record, FaultInjecting, lambda _: {"may_be_fenced": may_be_fenced})
    broken = conduct.failback("web", at(50), node="alpha", from_="bravo")
    found = state(Judgement(verdict=Verdict.FAIL, broken=(broken,)), record, tmp_path)
    assert ("Find out who ran stonith_admin" in found.fix) == (not may_be_fenced)
