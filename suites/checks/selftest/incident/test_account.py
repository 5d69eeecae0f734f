"""`quorate explain` says what it has read, whose lines those are, and shows the lines."""

import json
import re
from pathlib import Path

import pytest
from quorate.incident import explain as explaining
from quorate.incident.explain import explain
from quorate.incident.read import periods
from quorate.incident.read.formats import Reader
from quorate.incident.read.times import Calendar, moment
from quorate.report.incidents import terminal_lines

from suites.checks.selftest.incident.logs import (
    BEGIN_S,
    ISO,
    STORIES,
    SYSLOG,
    log,
    unpack_incidents,
)
from suites.checks.selftest.manual import sample

BUSY = STORIES["a busy mount, Pacemaker 2.0.1"]
QUIET = "0 a -controld: notice: Result of monitor operation for fs on a: ok\n"
KILLED = """
0 a -controld: notice: Result of monitor operation for fs on a: ok
0 b -controld: notice: Result of monitor operation for ip on b: ok
9 a kernel: Out of memory: Killed process 77 (corosync)
9 a systemd: corosync.service: Main process exited, code=killed, status=9/KILL
14 b -controld: notice: Node a state is now lost
"""
UNKNOWN = "%d.%m.%y %T {node} {program}[9]: {text}"


def explain_files(folder, **files):
    for name, content in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(content)
    return [*terminal_lines(explain([folder]))]


@pytest.mark.parametrize(
    ("row", "time", "program", "words"),
    [
        ("[Mo Mär  8 02:00:07 2021] drbd r0: down", "Mar 08 02:00:07", "kernel", "drbd r0: down"),
        ("2021-03-08T02:00:07,5+00:00 eth0: down", "Mar 08 02:00:07", "kernel", "eth0: down"),
        ("[Mar 8 02:00] up\n[  +7.000100] eth0: down", "Mar 08 02:00:07", "kernel", "eth0: down"),
        ("[   93.100000] drbd r0: down", "uptime 93 s", "kernel", "drbd r0: down"),
        ("[   93.100000] sbd[4]: segfault at", "uptime 93 s", "kernel", "sbd[4]: segfault at"),
        ("[   93.100000] a kernel: drbd r0: down", "uptime 93 s", "kernel", "drbd r0: down"),
        ("sbd: [4]: WARN: slow", "", "sbd", "slow"),
        ("block drbd0: down", "", "kernel", "block drbd0: down"),
        ("Mar 08 02:00:07 kernel: drbd r0: down", "Mar 08 02:00:07", "kernel", "drbd r0: down"),
        ("Mar 08 02:00:07 corosync [TOTEM ] gone", "Mar 08 02:00:07", "corosync", "[TOTEM ] gone"),
        ("Mar 08 02:00:07 notice  [TOTEM ] gone", "Mar 08 02:00:07", "corosync", "[TOTEM ] gone"),
        ("Mar 08 02:00:07 a /sbin/fence_x[4]: off", "Mar 08 02:00:07", "fence_x", "off"),
        ("LVM(vg)[4]: Mar 08 02:00:07  ERROR: busy", "Mar 08 02:00:07", "LVM(vg)", "busy"),
        ("LVM(vg)[4]:\t2021/03/08_02:00:07 ERROR: busy", "Mar 08 02:00:07", "LVM(vg)", "busy"),
        ("2021-03-08 02:00:07.100+0000: 8: error : full", "Mar 08 02:00:07", "libvirtd", "full"),
        ("2021-03-08T02:00:07.1Z qemu-kvm: stopped", "Mar 08 02:00:07", "qemu(db)", "stopped"),
        ("2021-03-08 02:00:07.100+0000: stopped", "Mar 08 02:00:07", "qemu(db)", "stopped"),
    ],
)
def test_a_line_without_a_host_has_its_time_and_its_program(row, time, program, words):
    *_, line = Reader("qemu/db.log", row, Calendar(BEGIN_S)).lines(row)
    assert (moment(line.at_s), line.program) == (time, program)
    assert line.text.endswith(words)


def test_the_last_words_of_qemu_get_the_time_of_its_end():
    rows = "2021-03-01 09:00:00.000+0000: starting up\n-m 512\nqemu-kvm: out of buffers\n"
    rows += "2021-03-08 02:00:00.000+0000: shutting down, reason=crashed\n"
    _, words, _ = Reader("db.log", rows, Calendar(BEGIN_S)).lines(rows)
    assert (words.at_s, words.place.line) == (BEGIN_S, 3)


@pytest.mark.parametrize(
    "host", ["localhost ", "localhost.localdomain ", "debian ", "", "*** ", "<my host> "]
)
def test_the_results_in_a_file_name_its_node(tmp_path, host):
    form = SYSLOG.replace("{node} ", host)
    lines = explain_files(tmp_path, x=log(KILLED, form, only="b"), y=log(KILLED, form, only="a"))
    assert lines[0].startswith("1 incident in the logs of a, b,")
    assert "corosync on a died" in lines[4]


@pytest.mark.parametrize(
    ("names", "nodes"),
    [
        (["sos-a-2021/dmesg", "sos-b-2021/dmesg"], "a, b"),
        (["dmesg-n1.txt", "dmesg-n2.txt"], "a, b, n1, n2"),
        (["n1/kern.log", "n1/kern.log.1"], "a, b, n1"),
    ],
)
def test_without_results_the_path_names_the_node(tmp_path, names, nodes):
    dmesg = dict.fromkeys(names, "[Mon Mar  8 02:00:00 2021] eth0: up\n")
    assert f"in the logs of {nodes}, Mar" in explain_files(tmp_path, all=log(KILLED), **dmesg)[0]


def test_the_first_lines_name_each_file_that_gave_no_line(tmp_path):
    others = {"notes": "Call the vendor, password=opensesame", "luks": "opensesame", "empty": ""}
    lines = explain_files(tmp_path, a=log(QUIET), b=log(KILLED, UNKNOWN, only="b"), **others)
    assert lines[0].startswith("Not all could be read")
    assert lines[1] == f"Read 1 line of {tmp_path}/a."
    assert lines[2].startswith("  b gave no line: its form is unknown; save it with `LC_ALL=C jour")
    assert lines[3].startswith("    | 08.03.21 02:00:00 b pacemaker-controld[9]: notice: Result")
    assert lines[4:7] == [
        "  notes gave no line: it is no log:",
        "    | Call the vendor, password=****",
        "  No line of a log is in empty, luks.",
    ]


def test_logs_of_other_programs_are_no_kernel_logs_and_no_gap(tmp_path):
    others = {
        "error.log": "[Mon Mar 08 02:00:00.100000 2021] [core:error] [pid 7] I/O error\n",
        "Xorg.0.log": "[    93.100] (EE) I/O error\n",
        "dpkg.log": "2021-03-08 02:00:00 upgrade pacemaker:amd64 2.0 2.1\n",
    }
    lines = explain_files(tmp_path, a=log(QUIET, f"a: {SYSLOG}"), **others)
    assert lines[0].startswith("No incident in the logs of a,")
    assert lines[1].startswith("Read 1 line of")


def test_lines_that_were_not_understood_forbid_the_all_clear(tmp_path):
    lines = explain_files(tmp_path, a=log(QUIET) + log(KILLED, UNKNOWN))
    assert lines[0].startswith("Not all could be read")
    assert lines[2] == "  a: 5 lines not understood, first line 2:"


def test_no_incident_lists_the_errors_that_were_set_aside(tmp_path):
    warning = "5 a -based: warning: Could not archive cib.xml, password=opensesame\n"
    lines = explain_files(tmp_path, a=log(QUIET + warning + warning.replace("5", "8")))
    assert lines[0].startswith("No incident")
    (shown,) = (line for line in lines if line.startswith("  | "))
    assert re.search(r"warning: Could not archive cib.xml, password=\*\*\*\*  \[a:\d\]$", shown)


def test_a_refusal_shows_the_line_or_names_the_other_command(tmp_path, quorate):
    (tmp_path / "a.log").write_text(log(QUIET, UNKNOWN))
    quorate("explain", f"{tmp_path}/a.log").refuses('for example "08.03.21 02:00:00 a pacemaker')
    quorate("check", f"{tmp_path}/a.log").refuses("`quorate explain`")
    (tmp_path / "saved.txt").write_text("totem {\n  version: 2\n}\n")
    quorate("explain", f"{tmp_path}/saved.txt").refuses("`quorate check`")


def test_the_manual_shows_real_output(tmp_path, monkeypatch):
    (unpack_incidents(tmp_path) / "stop_times_out").rename(tmp_path / "incident")
    monkeypatch.chdir(tmp_path)
    shown = sample("explain")
    assert "\n".join(terminal_lines(explain([Path("incident")]))).startswith(shown)


def test_the_title_has_the_period_that_was_looked_at(tmp_path):
    (tmp_path / "a").write_text(log(QUIET, ISO) + log(QUIET, ISO, lead_s=600))
    assert next(terminal_lines(explain([tmp_path], BEGIN_S + 60))).endswith(
        "02:01:00 to Mar 08 02:10:00 (UTC)"
    )
    assert "--since" in explain([tmp_path], BEGIN_S + 601).unseen[0]


def test_times_with_and_without_a_year_share_it(tmp_path):
    lines = explain_files(tmp_path, a=log(QUIET) + log(QUIET, ISO, lead_s=60))
    assert lines[0].endswith("Mar 08 02:00:00 to Mar 08 02:01:00 (UTC)")


def test_below_each_link_stands_its_line_without_secrets(tmp_path, quorate):
    story = BUSY.replace("is busy", "is busy for passwd=opensesame today")
    lines = explain_files(tmp_path, a=log(story, only="a"), b=log(story, only="b"))
    links = [n for n, line in enumerate(lines[: lines.index("  Steps:")]) if line.endswith("]")]
    for number in (n for n in links if not lines[n].lstrip().startswith("|")):
        file, row = re.search(r"\[(\w+):(\d+)\]$", lines[number]).groups()
        own = (tmp_path / file).read_text().split("\n")[int(row) - 1].replace("opensesame", "****")
        assert lines[number + 1].split() == ["|", *own.split()]
    assert len(links) > 2
    assert "\n".join(lines).count(str(tmp_path)) == 1
    data = quorate("explain", str(tmp_path), "--json", f"--page={tmp_path}/p").out
    page = (tmp_path / "p").read_text()
    assert "passwd=****" in json.loads(data)["incidents"][0]["chains"][0]["links"][-1]["quote"]
    assert re.search(r"<samp>Mar  8 02:00:09 a .*passwd=\*\*\*\*", page)
    assert "opensesame" not in "".join((*lines, data, page))


@pytest.mark.parametrize("small", [periods.SMALL, 0])
def test_equal_incidents_are_told_once_with_their_number(tmp_path, monkeypatch, small):
    monkeypatch.setattr(periods, "SMALL", small)
    days = (log(KILLED.replace("77", f"77{day}"), ISO, lead_s=day * 86400) for day in range(30))
    lines = explain_files(tmp_path, all="".join(days))
    assert lines[0].startswith("30 incidents")
    assert sum(line.startswith("  Cause") for line in lines) == 1
    assert any(line.startswith("  30 times; before this one: Apr 05 02:00:14,") for line in lines)


def test_a_count_that_would_take_long_is_a_lower_bound(tmp_path, monkeypatch):
    monkeypatch.setattr(periods, "SMALL", 0)
    monkeypatch.setattr(explaining, "MOST_PARSED", 0)
    lines = explain_files(
        tmp_path, all="".join(log(KILLED, ISO, lead_s=day * 86400) for day in range(30))
    )
    assert lines[0].startswith("The last 20 of at least 21 incidents")
