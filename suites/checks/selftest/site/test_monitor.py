"""`quorate monitor`: its line, its status, its metrics and its units. `make testbed` runs them."""

import re
import shlex
from dataclasses import replace
from functools import cache

import pytest
from quorate import machine
from quorate.report import site_monitor
from quorate.site.collect import collect, probes
from quorate.site.collect.collect import Visit, as_files
from quorate.site.monitor import monitor
from quorate.site.monitor.monitor import Status
from quorate.site.remedy import fill_in_names
from quorate.site.site import Site

from suites.checks.selftest.manual import sample
from suites.checks.selftest.site.collected import visits

NOWHERE = "".join(
    f'<rsc_location id="no-{n}" rsc="WebSite" node="pcmk-{n}" score="-INFINITY"/>' for n in (1, 2)
)
NO_BRIDGE = "bravo/running/links.out | br-lan | br-old"
SAMPLE = re.compile(r'(\w+)\{((?:\w+="(?:[^"\\\n]|\\.)*",?)+)\} ([\d.]+)')


@pytest.fixture
def call(quorate, monkeypatch):
    """Call the command, with some visits in the place of the nodes."""

    def call(read, *words):
        monkeypatch.setattr(monitor, "fetch", lambda *_: read)
        return quorate("monitor", *words)

    return call


@cache
def healthy():
    return visits()


def test_a_healthy_cluster_is_ok(call):
    done = call(healthy(), "alpha", "bravo", "arbiter")
    counts = "warning=0 critical=0 unknown=0 acknowledged=0"
    assert done.out == f"QUORATE OK - nothing stays down if one of 3 nodes is lost | {counts}\n"
    assert done.code == 0


def test_one_line_has_the_cause_and_the_forecast(call):
    done = call(visits(NO_BRIDGE), "alpha")
    [line] = done.out.splitlines()
    assert (
        "bravo has no bridge br-lan [network-missing-on-node shop,bravo,br-lan]; if alpha loses"
        in line
    )
    assert (done.code, line.count("|")) == (2, 1)


@pytest.mark.parametrize("silent", [["bravo"], ["alpha", "bravo", "arbiter"]])
def test_a_silent_node_is_critical_whatever_is_acknowledged(call, silent):
    read = [
        Visit(v.host, error=f"{v.host}: no route") if v.host in silent else v for v in healthy()
    ]
    done = call(read, "alpha", "-v", "--ack=not-seen: it is in repair")
    assert done.out.startswith(
        f"QUORATE CRITICAL - {silent[0]}: no route [node-silent {silent[0]}]"
    )
    assert done.code == 2


@pytest.mark.parametrize(
    ("ssh", "said"), [("false", "ssh failed"), ("sh -c 'exec sleep 9'", "in 1 s")]
)
def test_so_is_one_that_refuses_or_hangs(quorate, ssh, said):
    done = quorate("monitor", "east", "--ssh", ssh, "--timeout=1")
    assert (done.code, said in done.out) == (2, True)


def test_a_node_alone_says_that_it_read_no_other(call):
    done = call([replace(healthy()[0], host="")])
    assert (done.code, "; only alpha was read" in done.out) == (0, True)


def test_a_host_of_another_cluster_is_not_ok():
    stranger = replace(healthy()[1], host="north", node="north")
    stranger.files = {n: text for n, text in stranger.files.items() if "cmapctl" not in n}
    alerts = monitor.judged([*healthy(), stranger]).alerts
    assert "north is no member of this cluster" in [alert.text for alert in alerts]


@pytest.mark.parametrize(
    ("lines", "status"),
    [
        (["network-missing-on-node web,bravo: known", "network-missing-on-node shop: known"], 2),
        (["network-missing-on-node bravo: known", "service-stays-down web: known"], 0),
        (["network-missing-on-node alpha: known", "service-stays-down: known"], 2),
        (["network-missing-on-nod: known"], 3),
        (["network-missing-on-node bravo"], 3),
    ],
)
def test_an_acknowledgement_covers_its_rule_and_subject_only(call, tmp_path, lines, status):
    (tmp_path / "acks").write_text("\r\n".join(["# ours", *lines[1:]]))
    done = call(visits(NO_BRIDGE), "alpha", f"--ack={lines[0]}", f"--ack-file={tmp_path}/acks")
    assert (done.code, done.out.split()[1]) == (status, Status(status).name)


def test_each_warning_alerts_and_with_strict_each_note():
    assert monitor.judged(visits("*/bridges/ifcfg-br-lan | ALL | STP=on")).status == Status.WARNING
    read = visits("*/etc/drbd.d/*.res | split-brain | # split-brain")
    assert [monitor.judged(read, strict=one).status for one in (False, True)] == [0, 1]


@pytest.mark.parametrize(
    "words",
    [
        ["--timeout=x"],
        ["--textfile=a.txt"],
        ["--ack-file=/nowhere"],
        ["--ssh='"],
        ["--ssh=/nowhere", "a"],
    ],
)
def test_a_wrong_call_is_unknown(quorate, words):
    done = quorate("monitor", *words)
    [line] = done.out.splitlines()
    assert (done.code, line.startswith("QUORATE UNKNOWN - ")) == (3, True)


def samples(file):
    lines = [line for line in file.read_text().splitlines() if not line.startswith("#")]
    found = {line.rpartition(" ")[0]: float(SAMPLE.fullmatch(line)[3]) for line in lines}
    assert len(found) == len(lines)
    return found


def test_the_metrics_have_each_alert_once_and_never_stay_ok(call, tmp_path):
    file = tmp_path / "prod.prom"
    assert call(visits(NO_BRIDGE), "alpha", f"--textfile={file}").code == 0
    which = 'cluster="prod",rule="network-missing-on-node",subject="web,bravo,br-lan"'
    which += ',severity="critical"'
    assert {
        'quorate_status{cluster="prod"}': 2,
        'quorate_failover_ok{cluster="prod",node="alpha"}': 0,
        'quorate_failover_ok{cluster="prod",node="bravo"}': 1,
        f"quorate_alert{{{which}}}": 1,
    }.items() <= samples(file).items()
    call([*healthy()[:2], Visit("bravo", error="no route")], "alpha", f"--textfile={file}")
    assert not [name for name in samples(file) if "failover_ok" in name]
    call(None, "alpha", f"--textfile={file}")
    assert samples(file)['quorate_status{cluster="prod"}'] == 3


def test_no_output_has_a_secret(call, tmp_path):
    read = visits(
        'bravo/etc/drbd.d/web.res | protocol C; | protocol C; shared-secret "hunter2";',
        "bravo/running/corosync-cmapctl.out | | totem.secret (str) = hunter2",
    )
    done = call(read, "alpha", "-v", f"--textfile={tmp_path}/a.prom")
    assert "drbd-not-adjusted" in done.out
    assert "hunter2" not in done.out + (tmp_path / "a.prom").read_text()


def test_the_unit_repeats_the_call(quorate, tmp_path):
    words = ["--ssh=ssh -i /my key", "--ack=one-ring: 100% $ure", "--sudo", "admin@east"]
    assert quorate("monitor", *words, f"--setup={tmp_path}", "--textfile=/m/prod.prom").code == 0
    [line] = re.findall("ExecStart=(.*)", (tmp_path / "quorate-prod.service").read_text())
    again = shlex.split(line.replace("%%", "%").replace("$$", "$"))
    assert again[0] == "/usr/bin/env"  # under SELinux, systemd starts nothing in a home folder
    assert again[2:] == ["monitor", "--textfile=/m/prod.prom", *words]
    assert {file.suffix for file in tmp_path.iterdir()} == {".service", ".timer", ".yml"}


def test_the_unit_has_no_control_character(quorate, tmp_path):
    quorate("monitor", "--ack=one-ring: known\r", f"--setup={tmp_path}")
    assert b'"--ack=one-ring: known\\x0d"\n' in (tmp_path / "quorate-monitor.service").read_bytes()


def test_from_the_debian_tree_it_means_the_machine(quorate, tmp_path, monkeypatch):
    monkeypatch.setattr(machine, "MARK", tmp_path)
    words = "--textfile=/host/var/m/prod.prom", "--ack-file=/host/etc/acks"
    quorate("monitor", *words, f"--setup={tmp_path}")
    unit = (tmp_path / "quorate-prod.service").read_text()
    assert " --textfile=/var/m/prod.prom --ack-file=/etc/acks\n" in unit

    (tmp_path / "unshare").write_text('#!/bin/sh\necho "$1 $5" >&2; exit 1')
    (tmp_path / "unshare").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    for user, said in ((0, "--root=/host sh"), (1000, "type the same with sudo")):
        monkeypatch.setattr(collect.os, "geteuid", lambda user=user: user)
        assert said in quorate("monitor").out


@pytest.mark.parametrize(
    ("edit", "value"),
    [
        ("pcmk-2/running/fence-status.out | 0\\tStatus | 1\\tFailed", 0),
        ("pcmk-2/running/links.out | ,LOWER_UP | ", 0),
        ("pcmk-2/running/df.out | | tmpfs 800 800 0 100% /run", None),
        ("*/cib.xml | count-WebSite | count-ipmi-1", None),
        (f"*/cib.xml | <constraints/> | <constraints>{NOWHERE}</constraints>", None),
    ],
)
def test_an_alert_that_breaks_a_step_changes_the_metric(edit, value):
    health = monitor.judged(visits("FAILED" if "count" in edit else "TESTBED", edit))
    found = re.search(r'node="pcmk-1"} (\d)', site_monitor.metrics(health, "bed", 0, 0))
    assert (found and int(found[1]), bool(health.status)) == (value, True)


def test_verbose_says_what_was_not_tested(call):
    event = 'action="reboot" target="pcmk-1" status="success" completed="2026-03-01 10:01:00.5Z"'
    edits = f"*/running/fencings.out | | <fence_event {event}/>", "pcmk-1/*/fence-st* | GONE |"
    done = call(visits("TESTBED", *edits), "pcmk-1", "-v")
    assert "really switches pcmk-1 off; its last fencing worked at 2026-03-01 10:01:00" in done.out
    assert "Not tested: whether another node reaches ipmi-2, to fence pcmk-2" in done.out


def test_a_name_in_a_file_is_only_an_argument_on_the_nodes():
    path = "/srv/$(reboot);`id` 'a"
    site = Site(as_files(visits(f"*/etc/guests/web.xml | /srv/media/initrd | {path}"), "lab"))
    [call] = (line for line in probes.script(site, "bravo").splitlines() if " paths " in line)
    assert path in shlex.split(call)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("a b;c", "Type `rm 'a b;c'` and `edit '<x id=\"ID\"/>'`. Done."),
        ("-rf", "Type `rm ID` and `edit '<x id=\"ID\"/>'`. Done."),
        ("a", "Type `rm a` and `edit '<x id=\"a\"/>'`. Done."),
        (None, "Done."),
    ],
)
def test_a_name_in_a_remedy_is_one_word(name, text):
    assert fill_in_names("Type `rm ID` and `edit '<x id=\"ID\"/>'`. Done.", {"ID": name}) == text


def test_the_manual_shows_real_output(call):
    edits = ("*/etc/guests/web.xml", "alpha/running/guest-web.out", "alpha/running/links.out")
    nodes = "alpha", "bravo", "arbiter"
    status = "\\n".join(f"fence-{node}\\t{node}\\t0\\tStatus: ON" for node in nodes)
    more = f"{edits[2]} | | 9: br1: <UP>", f"*/running/fence-status.out | | {status}"
    read = visits(*(f"{file} | br-lan | br1" for file in edits[:2]), *more)
    assert sample("monitor") == call(read, "alpha", "-v").out
