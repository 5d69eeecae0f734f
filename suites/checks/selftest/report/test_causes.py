"""The cause and the fix of a broken cluster of `make prove`, from its record on the real lab.

The records are cut to their faults, the nodes' samples, and what the cluster stack has logged.
"""

import tarfile

import pytest
from quorate.changes.change import load_change
from quorate.record.events import JournalLine, PowerChange
from quorate.record.timeline import Record, read
from quorate.report.failure import state
from quorate.runs.store import read_verdict

from suites.checks.prove.__main__ import wanted_of
from suites.checks.selftest.doctored import CAPTURED

WORDS = {
    "after-sb-discards": ("after-sb-0pri discard-younger-primary", "discard-zero-changes"),
    "arbitrator-runs-guests": ("a replica on a node that has none", '"arbiter" score="-INFINITY"'),
    "dampen-0": ("`dampen` is shorter", "-p dampen -v 71"),
    "guests-autostart": ("libvirt starts shop", "`virsh autostart --disable shop`"),
    "handler-missing": ("handler on alpha ended with 127", "`quorate fence-peer`"),
    "handler-says-fenced": ("on alpha reported bravo as fenced", "`quorate fence-peer`"),
    "handler-waits-a-day": ("on bravo had not ended after 138 s", "`--timeout`"),
    "libvirt-guests-on": ("web was saved", "`systemctl disable libvirt-guests`"),
    "lvm-scans-volumes": ("web) failed: Device or resource busy", "rules lvm-scans-guests"),
    "one-ring": ("Corosync has no other", "rules one-ring"),
    "placement-default": ("placement-strategy=default", "rules utilization-ignored"),
    "quorum-ignored": ("alpha was cut off, and fenced bravo", "no-quorum-policy -v stop"),
    "replica-drops-writes": ("has reached only one of them", "`drbdadm verify`"),
    "rings-on-one-network": ("Corosync has no other", "rules rings-on-one-network"),
    "stop-timeout-short": ("the agent destroyed web 0.3 s after", "timeout of `op stop`"),
    "store-syncs-once-a-second": ("web.redis probably confirms writes", "`appendfsync always`"),
    "token-too-short": ("dropped alpha after 1.8 s, because the token is a", "`token: 3000`"),
}


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    folder = tmp_path_factory.mktemp("runs")
    with tarfile.open(CAPTURED.with_name("causes.tar.xz")) as archive:
        for member in archive:
            if file := archive.extractfile(member):
                (folder / member.name).parent.mkdir(exist_ok=True)
                (folder / member.name).write_bytes(file.read())
    return folder


def statement(test, *events, files=None):
    record = Record([*read(test / "timeline.jsonl").events, *events])
    return state(read_verdict(test), record, files or test)


@pytest.mark.parametrize("name", WORDS)
def test_the_statement_names_the_mistake_and_its_fix(runs, name):
    found, (cause, fix) = statement(runs / name), WORDS[name]
    assert cause in found.cause
    assert fix in found.fix


@pytest.mark.parametrize("name", WORDS)
def test_make_prove_takes_the_cluster_as_caught(runs, name):
    broken = read_verdict(runs / name).broken
    assert all(any(map(one.is_met_by, broken)) for one in wanted_of(load_change(name)))


@pytest.mark.parametrize(
    "name",
    [
        "after-sb-discards",
        "dampen-0",
        "placement-default",
        "quorum-ignored",
        "arbitrator-runs-guests",
    ],
)
def test_a_sound_setting_is_not_blamed(runs, name):
    assert WORDS[name][0] not in statement(runs / name, files=runs / "handler-missing").cause


def test_a_handler_may_report_a_peer_that_has_lost_its_power(runs):
    test = runs / "handler-says-fenced"
    at_s = read(test / "timeline.jsonl").faults[0].at_s
    cut = PowerChange(at_s=at_s, node="bravo", change="stopped")
    assert "handler" not in statement(test, cut).cause


def test_a_handler_that_has_ended_holds_up_no_promotion(runs):
    test = runs / "handler-waits-a-day"
    [call] = (e for e in read(test / "timeline.jsonl").of(JournalLine) if "helper com" in e.text)
    end = {"at_s": call.at_s + 1, "text": f"{call.text} exit code 7 (0x700)"}
    assert "had not ended" not in statement(test, call.model_copy(update=end)).cause


def test_a_handler_that_ran_and_failed_is_not_called_missing(runs):
    test = runs / "handler-missing"
    events = (
        e.model_copy(update={"text": e.text.replace("127", "1")})
        if isinstance(e, JournalLine)
        else e
        for e in read(test / "timeline.jsonl").events
    )
    assert "Install" not in state(read_verdict(test), Record(events), test).fix


def test_a_node_that_is_dropped_in_a_short_freeze_needs_a_longer_token(runs):
    found = statement(runs / "token-too-short", files=runs / "handler-missing")
    assert (found.cause, found.fix) == (
        "Corosync dropped alpha after 1.8 s.",
        "Raise `token` in corosync.conf.",
    )


def test_a_server_is_not_blamed_if_its_neighbour_has_lost_writes_too(runs):
    test = runs / "store-syncs-once-a-second"
    judged = read_verdict(test)
    both = {**judged.losses, "web.file": judged.losses["web.redis"]}
    found = state(judged.model_copy(update={"losses": both}), read(test / "timeline.jsonl"), test)
    assert "confirms writes" not in found.cause
