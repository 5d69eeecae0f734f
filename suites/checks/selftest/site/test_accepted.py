"""`check` and `monitor` act on what they know, until the cluster's owner accepts the risk."""

import json
import re

import pytest
from quorate.site.monitor import monitor
from quorate.site.monitor.monitor import Status

from suites.checks.selftest.site.collected import visits
from suites.checks.selftest.site.example import checked, edited

UNSAFE = "mail.xml | cache='none' | cache='unsafe'"
USB = "*/etc/guests/web.xml | </devices> | <hostdev mode='subsystem' type='usb'/></devices>"
ENTRY = "- rule: {}\n  reason: it is a test VM\n  by: Ann\n"


def accept(folder, rule, more=""):
    (folder / "accepted-risks.yml").write_text(ENTRY.format(rule) + more)
    return folder


@pytest.mark.parametrize(
    ("rule", "edit"),
    [
        ("service-stays-down", "crm.txt | | location pin mail -inf: west"),
        ("replication-asynchronous", "drbd.res | protocol C | protocol B"),
        ("isolated-primary-writes", "drbd.res | resource-and-stonith | resource-only"),
        ("memory-short", "crm.txt | hv_memory=8192 | hv_memory=2048"),
        ("startup-fencing-off", "crm.txt | | property startup-fencing=false"),
        ("two-nodes-do-not-wait", "corosync.conf | two_node: 1 | two_node: 1\\nwait_for_all: 0"),
    ],
)
def test_a_harm_that_check_foretells_is_an_error(tmp_path, quorate, rule, edit):
    done = quorate("check", "--json", edited(tmp_path / "with", edit))
    found = {
        one["rule"]: one["severity"] for one in json.loads(done.out)["clusters"][0]["findings"]
    }
    assert (done.code, found[rule]) == (1, "error")
    assert quorate("check", edited(tmp_path / "without")).code == 0


@pytest.mark.parametrize(
    ("rule", "edit"),
    [
        ("device-stays-behind", USB),
        (
            "isolated-primary-writes",
            "*/etc/drbd.d/web.res | /usr/local/sbin/fence-peer | /usr/lib/drbd/crm-fence-peer.sh",
        ),
    ],
)
def test_and_it_is_critical_for_monitor(rule, edit):
    assert (Status.CRITICAL, rule) in [
        (a.status, a.rule) for a in monitor.judged(visits(edit)).open
    ]


def test_a_guess_is_a_warning(tmp_path):
    cd = "<disk device='cdrom'><source file='/srv/a.iso'/><readonly/></disk>"
    folder = edited(tmp_path, f"mail.xml | </devices> | {cd}</devices>")
    found = checked(folder)
    assert (found.of("error"), bool(found.of("warning"))) == ([], True)


@pytest.mark.parametrize(
    "edit",
    [
        "mail.xml | | <!-- quorate: ignore cache-unsafe: it is a test VM -->",
        ".quorate-ignore | | cache-unsafe mail: it is a test VM",
    ],
)
def test_a_comment_accepts_a_risk(tmp_path, quorate, edit):
    done = quorate("check", "--no-forecast", edited(tmp_path, UNSAFE, edit))
    assert re.search(r"\[cache-unsafe mail\S*\]: it is a test VM", " ".join(done.out.split()))
    assert done.code == 0


def test_each_form_shows_the_reason_and_who_has_accepted(tmp_path, quorate):
    folder = accept(edited(tmp_path / "a", UNSAFE), "cache-unsafe", "  until: 2999-01-01\n")
    done = quorate("check", folder, f"--page={tmp_path}/p.html", f"--sarif={tmp_path}/s.sarif")
    assert (done.code, "0 errors, 0 warnings, 1 accepted risk" in done.out) == (0, True)
    assert "accepted-risks.yml" not in done.out
    for text in (done.out, *((tmp_path / name).read_text() for name in ("p.html", "s.sarif"))):
        assert "it is a test VM (Ann, until 2999-01-01)" in " ".join(text.split())
    [form] = json.loads(quorate("check", folder, "--json").out)["clusters"]
    [one] = form["accepted"]
    assert (one["rule"], one["by"], one["until"]) == ("cache-unsafe", "Ann", "2999-01-01")


@pytest.mark.parametrize(
    ("more", "status", "said"),
    [
        ("  subject: mail\n", 0, "Accepted risks"),
        ("  bound: 90\n", 1, "up to 90"),
        ("  subject: web\n", 1, "1 error"),
        ("  until: 2001-01-01\n", 1, "accepted only until 2001-01-01"),
        ("  untill: 2001-01-01\n", 2, "unknown key untill"),
    ],
)
def test_an_entry_covers_its_subject_until_its_last_day(tmp_path, quorate, more, status, said):
    folder = accept(edited(tmp_path, UNSAFE), "cache-unsafe", more)
    done = quorate("check", "--no-forecast", folder)
    assert (done.code, said in " ".join((done.out + done.err).split())) == (status, True)


def test_the_file_of_the_project_counts(tmp_path, quorate):
    folder = edited(tmp_path / "cluster", UNSAFE)
    accept(tmp_path, "cache-unsafe")
    assert quorate("check", "--no-forecast", folder).code == 1
    (tmp_path / "pytest.ini").write_text("[pytest]\nquorate_files = cluster\n")
    assert quorate("check", "--no-forecast", folder).code == 0


def test_monitor_reads_the_same_file(tmp_path, quorate, monkeypatch):
    monkeypatch.setattr(monitor, "fetch", lambda *_: visits(USB))
    file = accept(tmp_path, "device-stays-behind") / "accepted-risks.yml"
    done = quorate("monitor", "alpha", "-v", f"--ack-file={file}")
    assert done.out.startswith("QUORATE OK - no open alert; 1 accepted")
    assert "\n  it is a test VM (Ann)\n" in done.out
    monkeypatch.chdir(tmp_path)
    assert quorate("monitor", "alpha").code == 0
    quorate("monitor", "alpha", "--setup=units")
    assert f" --ack-file={file} " in (tmp_path / "units/quorate-monitor.service").read_text()
