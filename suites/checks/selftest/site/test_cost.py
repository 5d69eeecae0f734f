"""What `check` asks the scheduler, and what it leaves behind."""

import gzip
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest
from quorate.site import tools
from quorate.site.check.check import check, clusters
from quorate.site.forecast import simulation, spare_nodes

from suites.checks.bench.inputs import cluster
from suites.checks.selftest.site.example import EXAMPLE, checked, edited

pytestmark = pytest.mark.programs


def forecast(monkeypatch, nodes):
    asked, schedule = [], tools.schedule
    with monkeypatch.context() as patch:
        patch.setattr(tools, "schedule", lambda *given: asked.append(1) or schedule(*given))
        return check(clusters([Path(cluster(f"of-{nodes}", 2, nodes))])[0]).forecasts, len(asked)


def test_more_nodes_without_a_replica_cost_no_more_questions(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (_, few), (forecasts, many) = forecast(monkeypatch, 4), forecast(monkeypatch, 6)
    monkeypatch.setattr(spare_nodes, "interchangeable_groups", lambda *_: [])
    each_on_its_own, more = forecast(monkeypatch, 6)
    assert forecasts == each_on_its_own
    assert few == many < more


@pytest.mark.parametrize(("failures", "nodes"), [(0, ["west"]), (2, ["west"]), (3, None)])
def test_the_scheduler_keeps_a_threshold_that_can_count(tmp_path, monkeypatch, failures, nodes):
    count = f"crm.txt | 2: west | 2: west attributes fail-count-mail#start_0={failures}"
    limit = "crm.txt | rsc_defaults | rsc_defaults migration-threshold=3"
    found = checked(edited(tmp_path, limit, *[count] * bool(failures)))
    site, now = found.site, simulation.present(found.site)
    after = simulation.state_after_event(site, now, lost=["east"], standby=(), quorum=True)
    assert after.running.get("mail") == nodes
    monkeypatch.setattr(simulation, "_drop_thresholds", lambda _: None)
    assert checked(tmp_path).forecasts == found.forecasts


def terminated(tmp_path, *words):
    """Return what a command leaves if it gets SIGTERM while it has a scratch folder."""
    (scratch := tmp_path / "scratch").mkdir()
    env = os.environ | {"TMPDIR": str(scratch), "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    with subprocess.Popen([Path(sys.executable).with_name("quorate"), *words], env=env) as process:
        while process.poll() is None and not [*scratch.glob("quorate-*/*")]:
            time.sleep(0.01)  # nothing else tells when the scratch folder is there
        process.terminate()
    assert process.returncode == 128 + signal.SIGINT
    return [*scratch.iterdir()]


def test_sigterm_to_check_leaves_no_scratch_folder(tmp_path):
    for name, text in {"slow": "#!/bin/sh\nexec sleep 60", "crm": f"#!{tmp_path}/slow"}.items():
        (tmp_path / name).write_text(f"{text}\n")
        (tmp_path / name).chmod(0o755)
    assert terminated(tmp_path, "check", EXAMPLE) == []


def test_sigterm_to_explain_leaves_no_scratch_folder(tmp_path):
    line = b"Mar  3 10:00:00 east pacemaker-controld[1]:  notice: Node west state is now lost\n"
    (tmp_path / "syslog.gz").write_bytes(gzip.compress(line * 300_000))
    assert terminated(tmp_path, "explain", tmp_path / "syslog.gz") == []
