"""In `check` and `monitor`, another part or another state is another finding."""

import json

import pytest
from quorate.risks.risk import Risk
from quorate.site.monitor import monitor
from quorate.site.monitor.monitor import Status

from suites.checks.selftest.site.collected import visits
from suites.checks.selftest.site.example import checked, edited

DISK = (
    "mail.xml | </devices> | <disk type='block' device='disk'><driver name='qemu' cache='none'/>"
    "<source dev='/dev/vg0/{}'/><target dev='{}'/></disk></devices>"
)
SWAP, DATA = DISK.format("swap", "vdb"), DISK.format("data", "vdc")


def entry(rule, **keys):
    more = "".join(f", {key}: '{value}'" for key, value in keys.items() if key != "bound")
    bound = f", bound: {keys['bound']}" if "bound" in keys else ""
    return f"- {{rule: {rule}, reason: known, by: Ann{more}{bound}}}\n"


def cluster_with(tmp_path, entries, *edits):
    folder = edited(tmp_path, *edits)
    (folder / "accepted-risks.yml").write_text("".join(entries))
    return folder


def open_subjects(result, rule):
    findings = [finding for finding in result.of("error") if finding.rule.name == rule]
    return [spot.subject for finding in findings for spot in finding.remarks]


def check_json(quorate, folder):
    done = quorate("check", "--no-forecast", "--json", folder)
    return done.code, json.loads(done.out)["clusters"][0]


@pytest.mark.parametrize(
    ("subjects", "disks", "still_open"),
    [
        (["mail,/dev/vg0/swap"], [SWAP], []),
        (["mail,/dev/vg0/swap"], [SWAP, DATA], ["data"]),
        (["mail,/dev/vg0/swap"], [DATA], ["data"]),
        (["mail"], [SWAP], []),
        (["mail"], [SWAP, DATA], ["swap", "data"]),
        (["mail", "mail,/dev/vg0/data"], [SWAP, DATA], []),
    ],
)
def test_another_disk_is_another_finding(tmp_path, quorate, subjects, disks, still_open):
    entries = [entry("disk-stays-behind", subject=subject) for subject in subjects]
    _, result = check_json(quorate, cluster_with(tmp_path, entries, *disks))
    findings = [one for one in result["findings"] if one["rule"] == "disk-stays-behind"]
    expected = {f"mail,/dev/vg0/{name}" for name in still_open}
    assert {finding["subject"] for finding in findings} == expected
    assert all(finding["subject"] in finding["detail"] for finding in findings)


def test_an_entry_for_the_whole_rule_shows_each_disk_that_it_covers(tmp_path, quorate):
    folder = cluster_with(tmp_path, [entry("disk-stays-behind")], SWAP, DATA)
    out = quorate("check", "--no-forecast", folder).out
    accepted = out.partition("Accepted risks")[2]
    assert "mail,/dev/vg0/swap" in accepted
    assert "mail,/dev/vg0/data" in accepted


def test_a_comment_can_name_a_part(tmp_path):
    comment = "mail.xml | | <!-- quorate: ignore disk-stays-behind mail,/dev/vg0/swap: no data -->"
    result = checked(edited(tmp_path, SWAP, DATA, comment))
    assert open_subjects(result, "disk-stays-behind") == ["mail,/dev/vg0/data"]


def status_of_web(connection, disk):
    """Return the nodes after bravo's replica of web has got this connection and this disk."""
    view = (
        "{node}/drbd-status.txt | ALL | web role:{role}\\n  volume:0 minor:1 disk:{disk}\\n"
        "  peer connection:{connection} role:{peer_role}\\n    volume:0 peer-disk:{peer_disk}"
    )
    is_connected = connection == "Connected"
    sides = (
        ("alpha", "Primary", "UpToDate", "Secondary", disk),
        ("bravo", "Secondary", disk, "Primary", "UpToDate"),
    )
    edits = [
        view.format(
            node=node,
            role=role,
            disk=own_disk,
            connection=connection,
            peer_role=peer_role if is_connected else "Unknown",
            peer_disk=peer_disk if is_connected else "DUnknown",
        )
        for node, role, own_disk, peer_role, peer_disk in sides
    ]
    return visits(*edits)


@pytest.fixture(scope="module")
def risks_of_resync():
    """The entries for each alert of a resync: as shown today, and without a state as in 0.9.0."""
    alerts = monitor.judged(status_of_web("Connected", "Inconsistent")).alerts
    assert "replica-out-of-sync" in {alert.rule for alert in alerts}
    subjects = {(alert.rule, alert.subject) for alert in alerts}
    subjects |= {(rule, ",".join(subject.split(",")[:2])) for rule, subject in subjects}
    return [Risk(rule=rule, subject=subject, reason="a resync") for rule, subject in subjects]


@pytest.mark.parametrize(
    ("connection", "disk", "status"),
    [
        ("Connected", "Inconsistent", Status.OK),
        ("StandAlone", "UpToDate", Status.CRITICAL),
        ("StandAlone", "Inconsistent", Status.CRITICAL),
        ("Connected", "Diskless", Status.CRITICAL),
    ],
)
def test_another_state_of_a_replica_is_another_alert(risks_of_resync, connection, disk, status):
    assert monitor.judged(status_of_web(connection, disk), risks_of_resync).status == status


def test_a_grave_state_can_be_accepted_by_its_name():
    nodes = status_of_web("Connected", "Diskless")
    alerts = monitor.judged(nodes).alerts
    risks = [Risk(rule=alert.rule, subject=alert.subject, reason="repair") for alert in alerts]
    assert monitor.judged(nodes, risks).status == Status.OK


@pytest.mark.parametrize(("bound", "is_open"), [(1, True), (100_000, False)])
def test_a_bound_holds_in_the_check(tmp_path, quorate, bound, is_open):
    small = "crm.txt | hv_memory=8192 | hv_memory=2048"
    folder = cluster_with(tmp_path, [entry("memory-short", bound=bound)], small)
    _, result = check_json(quorate, folder)
    assert ("memory-short" in {finding["rule"] for finding in result["findings"]}) == is_open


@pytest.mark.parametrize(
    ("risk", "words"),
    [
        (entry("disk-stay-behind"), "no such rule; did you mean disk-stays-behind?"),
        (entry("limit.read"), "no such rule; did you mean limit.reads?"),
        (entry("disk-stays-behind", subject="east"), "have the subject mail,/dev/vg0/swap"),
        (entry("cache-unsafe"), "cache-unsafe covers nothing: the rule finds nothing here"),
        (entry("disk-stays-behind", subject="mail"), ""),
        (entry("paused-vm-unnoticed", bound=60), ""),
        (entry("limit.reads"), ""),
        (entry("'part:fence-east:ip'"), ""),
    ],
)
def test_check_names_an_entry_that_covers_nothing(tmp_path, quorate, risk, words):
    folder = cluster_with(tmp_path, [risk], SWAP)
    out = " ".join(quorate("check", "--no-forecast", folder).out.split())
    assert ("covers nothing" in out, words in out) == (bool(words), True)


def test_monitor_names_an_entry_that_covers_nothing(tmp_path, quorate, monkeypatch):
    monkeypatch.setattr(monitor, "fetch", lambda *_: visits())
    (tmp_path / "risks.yml").write_text(entry("one-rink"))
    done = quorate("monitor", "alpha", f"--ack-file={tmp_path}/risks.yml")
    assert done.code == Status.OK
    assert "The accepted risk one-rink covers nothing" in done.out
