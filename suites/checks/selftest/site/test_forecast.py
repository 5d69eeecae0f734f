"""The forecast, from the real crm_simulate. `make forecast` holds it against real faults."""

from pathlib import Path

import pytest
from quorate.report.forecast_words import event, outcome

from suites.checks.selftest.site.example import EXAMPLE, OF_THE_OLD_LAB, THIRD, checked, edited

pytestmark = pytest.mark.programs
CUT = "If east loses power now"


def forecast_lines(folder):
    return {event(one): [*outcome(one)] for one in checked(folder).forecasts}


def test_a_healthy_cluster_fails_over():
    lines = forecast_lines(EXAMPLE)
    left = "1.9 GiB left beside the host and QEMU, so the next VM may have 1.8 GiB"
    moves = [
        "Promoted on west: disk",
        "Starts on west: mail",
        "Stays on west: router",
        f"Guests on west need 4 GiB of 8 GiB: {left}",
    ]
    assert lines[CUT] == ["west fences it with fence-east", *moves]
    assert lines["If east goes into standby"] == moves
    assert "Writes wait until it is fenced: disk" in lines["If west loses power now"]
    assert lines["If the quorum is lost"] == ["Down (no quorum): mail, router, disk"]


@pytest.mark.parametrize(
    ("edit", "line"),
    [
        ("corosync.conf | two_node: 1 |", "Nobody fences it: the others have no quorum"),
        ("corosync.conf | two_node | auto_tie_breaker", "Down (no quorum): mail, router, disk"),
        ("corosync.conf | two_node: 1 | device { model: net }", "Starts on west: mail"),
        ("crm.txt | -inf: east | -inf: west", "Down (the lost node is not fenced): mail, disk"),
        ("crm.txt | enabled=true | enabled=false", "Nobody fences it: fencing is off"),
        ("crm.txt | | location ban mail -inf: west", "Down (ban rules out west): mail"),
        (
            "crm.txt | west utilization hv_memory=8192 | west utilization",
            "Down (no node has the capacity): mail",
        ),
        ("crm.txt | | property maintenance-mode=true", "Down (not managed): mail, disk"),
        ("crm.txt | | property maintenance-mode=true", "Stays on west: router"),
        (
            "crm.txt | fence_apc | fence_kdump",
            "Nobody can fence it: fence_kdump switches nothing off",
        ),
        ("crm.txt | clone-max=2 | clone-max=1", "Down (west has no replica in sync): mail, disk"),
        ("COLLECTED", "Down (west lacks /etc/guests/mail.xml): mail"),
        (
            "drbd.res | internal; | internal; options { quorum majority; }",
            "Down (DRBD on west has no quorum: 1 of 2 replicas, and needs 2): mail, disk",
        ),
        (
            'drbd.res | fence-peer " | # "',
            "Down (DRBD on west has no fence-peer handler): mail, disk",
        ),
        (
            "corosync.conf | two_node: 1 | device { net { host: east } }",
            "Nobody fences it: the others have no quorum",
        ),
        (
            "corosync.conf | two_node: 1 | device { net { host: mail } }",
            "Nobody fences it: the others have no quorum",
        ),
        (
            "crm.txt | | colocation apart -inf: mail fence-east",
            "Down (apart keeps it away from fence-east on west): mail",
        ),
        ("crm.txt | clone disks | ms disks", "Promoted on west: disk"),
    ],
)
def test_what_follows_from_a_power_cut(tmp_path, edit, line):
    assert line in forecast_lines(edited(tmp_path, edit))[CUT]


def test_all_nodes_but_one_go_into_standby(tmp_path):
    lines = forecast_lines(edited(tmp_path, *THIRD))
    assert "Starts on west: mail" in lines["If east and third go into standby"]
    assert "Down (no-disk rules out third): mail, disk" in lines["If east and west go into standby"]


def test_the_labs_own_files_with_the_state_of_pacemaker_3():
    collected = Path(__file__).parents[1] / "captured" / "collected.tar.xz"
    # This collection is older than the question for the VMs' kernels.
    findings = checked(collected, forecast=False).findings
    [finding] = [finding for finding in findings if finding.rule.name not in OF_THE_OLD_LAB]
    assert all("the file /srv/media/" in spot.text for spot in finding.remarks)
    assert forecast_lines(collected)["If bravo loses power now"][:4] == [
        "arbiter fences it with fence-bravo",
        "Writes wait until it is fenced: drbd-web",
        "Promoted on alpha: drbd-shop",
        "Starts on alpha: shop",
    ]


def power_cut(folder, *edits):
    cut = checked(edited(folder, *edits)).forecasts[0]
    return cut, {fate.resource: fate for fate in cut.fates}


@pytest.mark.parametrize(
    ("targets", "what"), [("east", "down"), ("192.0.2.11", "down"), ('"east 192.0.2.1"', "starts")]
)
def test_a_ping_falls_with_its_target(tmp_path, targets, what):
    ban = "crm.txt | rule pingd: defined pingd | rule -inf: not_defined pingd or pingd lte 0"
    _, fates = power_cut(tmp_path, ban, f"crm.txt | =192.0.2.1 m | ={targets} m")
    assert (fates["mail"].what, "pingd falls to 0" in fates["mail"].why) == (what, what == "down")


def test_a_mount_goes_with_its_server(tmp_path):
    share = "crm.txt | | primitive share Filesystem device=east:/srv directory=/srv fstype=nfs"
    assert power_cut(tmp_path, share)[1]["share"].why == "its server is east"


@pytest.mark.parametrize(("score", "back"), [(50, []), (5000, ["mail", "disk"])])
def test_a_guest_follows_its_disk_back(tmp_path, score, back):
    prefers = f"crm.txt | | location disk-prefers disks role=Promoted {score}: east"
    assert power_cut(tmp_path, prefers)[0].fails_back == back


def test_the_votes_that_corosync_counts_decide(tmp_path):
    cut, fates = power_cut(
        tmp_path, "votes.txt | | Expected votes: 3\\nTotal votes: 2\\nFlags: 2Node"
    )
    assert (cut.quorate, fates["mail"].why) == (False, "no quorum")


@pytest.mark.parametrize("agent", ["fence_mpath", "fence_scsi", "fence_brocade"])
@pytest.mark.parametrize(("action", "fate"), [("off", "starts"), ("reboot", "down")])
def test_an_agent_without_reboot_has_the_timeout_of_off(tmp_path, agent, action, fate):
    waits = f"crm.txt | plug=1 | plug=1 power_wait=75 pcmk_{action}_timeout=100"
    cuts = checked(edited(tmp_path, f"crm.txt | fence_apc | {agent}", waits)).forecasts
    assert {one.resource: one.what for one in cuts[0].fates}["mail"] == fate


@pytest.mark.parametrize(
    ("levels", "how"),
    [
        ("west: fence-west", "watchdog"),
        ("east: fence-east", "impossible"),
        ("east: fence-east,watchdog", "impossible"),
        ("east: fence-east watchdog", "watchdog"),
    ],
)
def test_with_levels_the_watchdog_counts_only_if_one_names_it(tmp_path, levels, how):
    sbd = "crm.txt | | property have-watchdog=true stonith-watchdog-timeout=20"
    edits = "crm.txt | fence_apc | fence_kdump", sbd, f"crm.txt | | fencing_topology {levels}"
    found = checked(edited(tmp_path, *edits))
    errors = [one for one in found.findings if one.rule.name == "node-cannot-be-fenced"]
    is_told = any("for east" in spot.text for one in errors for spot in one.remarks)
    assert (found.forecasts[0].fencing, is_told) == (how, how == "impossible")
