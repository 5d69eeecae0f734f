"""The forecast, from the real crm_simulate. `make forecast` holds it against real faults."""

from pathlib import Path

import pytest
from quorate.report.site_words import event, outcome

from suites.checks.selftest.site.example import EXAMPLE, THIRD, checked, edited

CUT = "If east loses power now"


def forecast_lines(folder):
    return {event(one): [*outcome(one)] for one in checked(folder).forecasts}


def test_a_healthy_cluster_fails_over():
    lines = forecast_lines(EXAMPLE)
    moves = [
        "Promoted on west: disk",
        "Starts on west: mail",
        "Stays on west: router",
        "Guests on west need 4096 MiB of 8192 MiB: enough",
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
    assert checked(collected, forecast=False).findings == []
    assert forecast_lines(collected)["If bravo loses power now"][:4] == [
        "arbiter fences it with fence-bravo",
        "Writes wait until it is fenced: drbd-web",
        "Promoted on alpha: drbd-shop",
        "Starts on alpha: shop",
    ]
