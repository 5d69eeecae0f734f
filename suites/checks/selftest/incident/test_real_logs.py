"""Incidents on a cluster that pcs has set up, with Pacemaker 3.0."""

import bz2
import re
import shutil
from functools import cache

import pytest
from quorate.incident.explain import explain
from quorate.site import tools

from suites.checks.selftest.incident.logs import HERE, explained, lines_of, log, unpack_incidents
from suites.checks.selftest.incident.test_obstacles import after_fix

REPORTS = {
    "stop_times_out": "was fenced.*Cause: the stop of Queue on pcmk-. timed out after 10 s",
    "bad_include": "WebSite stayed down.*start of WebSite.*shop.conf: No such file or directory",
    "wrong_password": "stayed down.*through ipmi-. failed.*Unable to obtain correct plug status",
    "fails_back": "web failed back.*web-at-home prefers.*resource-stickiness is 0",
    "link_cut": "pcmk-2 was fenced.*the network between pcmk-1 and pcmk-2 failed",
    "quiet": "^No incident",
}
"""The first three lines, by the function of suites/checks/testbed/incidents.sh."""
COLLECTED = {
    "wrong_plug": "Db stayed down.*through ipmi-1 failed.*plug is not available",
    "port_taken": "start of WebSite.*Address already in use",
    "old_failure": "WebSite stayed down.*start of WebSite on pcmk-1 had failed",
    "binary_missing": "Billing stayed down.*Unable to locate executable",
    "nic_missing": 'Vip stayed down.*"bond7" does not exist',
    "service_crashes": "monitor of Post.*status=11/SEGV",
    "kept_apart": "Report stayed down.*keep-apart forbids",
    "uplink_lost": "Db moved.*needs-uplink.*pcmk-1 has uplink=0",
    "too_large": "Db stayed down.*utilization ram=4",
    "agent_missing": "Erp stayed down.*not installed",
}
"""Those that `collect --since` has fetched."""


@pytest.fixture(scope="module")
def real(tmp_path_factory):
    return unpack_incidents(tmp_path_factory.mktemp("incidents"))


@pytest.fixture(scope="module")
def explanation(real):
    return cache(lambda name: explain([real / name]))


@pytest.mark.parametrize("name", REPORTS | COLLECTED)
def test_three_lines_have_the_cause(explanation, name):
    assert re.search((REPORTS | COLLECTED)[name], " ".join(lines_of(explanation(name))[:3]))


@pytest.mark.parametrize("logs", ["journal.log", "pacemaker.log*"])
@pytest.mark.parametrize("name", ["stop_times_out", "bad_include", "wrong_password", "link_cut"])
def test_one_kind_of_log_is_enough(real, name, logs):
    assert re.search(REPORTS[name], " ".join(explained(*(real / name).rglob(logs))[:3]))


def test_steps_and_resources_have_their_lines(real, explanation):
    (incident,) = explanation("bad_include").incidents
    lengths_s = [(step.what, round(step.until_s - step.from_s)) for step in incident.steps]
    assert lengths_s[:2] == [("detection", 5), ("fencing", 10)]
    assert [outcome[:4] for outcome in incident.outcomes] == [
        ("ClusterIP", "pcmk-1", "pcmk-2", False),
        ("WebSite", "pcmk-1", "", True),
    ]
    file, line = incident.chains[0].links[-1].place
    assert "shop.conf" in (real / file).read_text().split("\n")[line - 1]


def test_a_power_cut_soon_after_the_start_has_no_cause_in_the_log(explanation):
    (incident,) = explanation("bad_include").incidents
    assert incident.chains[1].links[-1].text == "pcmk-1 left the cluster"
    assert "BMC" in incident.chains[1].fetch


def test_the_move_that_shows_a_bad_stop_has_its_reason(explanation):
    first = explanation("stop_times_out").incidents[0].first
    assert "to move Queue, because the constraint cli-prefer-web" in first.text


def test_the_plans_of_the_loser_of_a_split_move_nothing(explanation):
    assert explanation("link_cut").incidents[0].outcomes == []


def test_pacemaker_logs_in_two_zones(real, tmp_path):
    for node, hour in (("pcmk-1", "Dec 29 16"), ("pcmk-2", "Dec 30 01")):
        text = (real / "stop_times_out" / node / "pacemaker.log.extract.txt").read_text()
        (tmp_path / node).write_text(text.replace("Dec 29 16", hour))
    assert re.search(
        f"^1 .*{REPORTS['stop_times_out']}.*32400 s ahead", " ".join(explained(tmp_path))
    )


def test_with_the_printed_stickiness_it_does_not_fail_back(real, tmp_path):
    copy = shutil.copytree(real / "fails_back", tmp_path / "report")
    (chain,) = explain([copy]).incidents[0].chains
    file = copy / chain.links[-1].place.file
    fixed = after_fix(chain.fix, bz2.decompress(file.read_bytes()).decode(), tmp_path / "cib.xml")
    assert b"WebSite_stop" not in tools.schedule(fixed.encode())[1]


def test_stickiness_is_no_fix_if_a_primary_moves_before_its_vm_has_started(tmp_path):
    story = """
0 arbiter -controld: notice: Node alpha state is now member
21 arbiter -schedulerd: notice: Actions: Promote drbd-web:0 ( Unpromoted -> Promoted alpha )
21 arbiter -schedulerd: notice: Actions: Demote drbd-web:1 ( Promoted -> Unpromoted bravo )
21 arbiter -schedulerd: notice: Calculated transition 14, saving inputs in /pengine/pe-warn-5.bz2
"""
    (tmp_path / "syslog").write_text(log(story))
    shutil.copy(HERE.parent / "captured" / "pe-warn-5.bz2", tmp_path)
    told = " ".join(explained(tmp_path))
    assert re.search("web-prefers.*no running resource held.*Remove that preference", told)


@pytest.mark.parametrize("is_resync", [True, False])
def test_a_primary_moves_if_it_is_the_target_of_a_resync(tmp_path, is_resync):
    state = "SyncTarget" if is_resync else "SyncSource"
    story = f"""
0 arbiter -controld: notice: Node alpha state is now member
15 bravo kernel: block drbd0: conn( WFSyncUUID -> {state} )
21 arbiter -schedulerd: notice: Actions: Promote drbd-web:0 ( Unpromoted -> Promoted alpha )
21 arbiter -schedulerd: notice: Actions: Demote drbd-web:1 ( Promoted -> Unpromoted bravo )
21 arbiter -schedulerd: notice: Calculated transition 14, saving inputs in /pengine/pe-warn-5.bz2
"""
    (tmp_path / "syslog").write_text(log(story))
    cib = bz2.decompress((HERE.parent / "captured" / "pe-warn-5.bz2").read_bytes()).decode()
    cib = re.sub(r'(status-2-master-drbd-web.*)"10000"', r'\1"10"', cib)
    (tmp_path / "pe-warn-5.bz2").write_bytes(bz2.compress(cib.encode()))

    chains = [chain for incident in explain([tmp_path]).incidents for chain in incident.chains]

    fixes = [c.fix for c in chains if "bravo was primary as the target of a resync" in c.sentence]
    assert len(fixes) == is_resync
    for fix in fixes:
        fixed = after_fix(fix, cib, tmp_path / "cib.xml")
        assert 'name="adjust_master_score" value="0 0 1000 10000"' in fixed


def test_without_a_scheduler_it_names_the_package(real, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda *_, **__: None)
    assert "apt-get install pacemaker-cli-utils" in explained(real / "fails_back")[-1]


def test_a_secret_of_the_cib_is_not_quoted(real, tmp_path):
    copy = shutil.copytree(real / "bad_include", tmp_path / "report")
    for file in copy.rglob("cib.xml*"):
        file.write_text(file.read_text().replace("****", "shop.conf"))
    assert "sites/****: No such file" in explained(copy)[2]
