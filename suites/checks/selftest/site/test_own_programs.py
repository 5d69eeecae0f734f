"""A file that its program refuses on a node is an alert, and so is a handler that cannot run."""

import os
import subprocess

import pytest
from quorate.report import site_monitor
from quorate.site.collect import collect
from quorate.site.drbd.broken_handlers import END
from quorate.site.drbd.fence_peer import wrapper
from quorate.site.monitor import monitor
from quorate.site.monitor.monitor import Status

from suites.checks.selftest.site.collected import visits
from suites.checks.selftest.site.example import checked, edited

pytestmark = pytest.mark.programs
HANDLER, WRAPPER = "handlers/fence-peer", wrapper(80)
DAMAGES = {
    "mark": lambda text: f"\ufeff{text}",
    "no include": lambda text: text.replace("\ninclude", "\n# include"),
    "first line": lambda text: text.partition("\n")[0] + "\n",
    "windows": lambda text: text.replace("\n", "\r\n"),
    "cut": lambda text: text[:4096],
    "cut after a function": lambda text: text[: text.index("\n}\n") + 3],
    "empty": lambda _: "",
    "gone": lambda _: None,
}


def health_with(file, damage):
    read = visits()
    [files] = (visit.files for visit in read if visit.node == "bravo")
    if (text := DAMAGES[damage](files.pop(file))) is not None:
        files[file] = text
    return monitor.judged(read)


@pytest.mark.parametrize(
    ("file", "damage"),
    [
        ("etc/drbd.d/web.res", "mark"),
        ("etc/drbd.d/global_common.conf", "mark"),
        ("etc/corosync/corosync.conf", "mark"),
        *(("etc/drbd.conf", damage) for damage in ("mark", "no include", "first line")),
        *((HANDLER, damage) for damage in DAMAGES if damage != "no include"),
    ],
)
def test_the_alert_names_the_node_and_the_file(file, damage):
    health = health_with(file, damage)
    first = health.alerts[0]
    assert (first.status, "bravo" in first.subject) == (Status.CRITICAL, True)
    assert file.rpartition("/")[2] in first.text
    assert 'node="alpha"} 1' not in site_monitor.metrics(health, "lab", 0, 0)


@pytest.mark.parametrize("file", ["etc/drbd.d/web.res", "etc/corosync/corosync.conf"])
def test_both_parsers_take_windows_line_ends(file):
    assert health_with(file, "windows").alerts == []


def test_a_handler_of_ones_own_may_have_the_path_of_the_wrapper():
    own = "bravo/running/own-handlers.out | | /usr/local/sbin/fence-peer"
    assert monitor.judged(visits(f"bravo/{HANDLER} | GONE |", own)).alerts == []


def test_only_the_last_line_of_the_wrapper_is_its_end():
    assert [found.end() for found in END.finditer(WRAPPER)] == [len(WRAPPER.rstrip())]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
@pytest.mark.parametrize(("name", "is_installed"), [("drbd.res", True), ("drbd.txt", False)])
def test_a_copy_from_windows_is_read_but_is_no_file_to_install(
    tmp_path, encoding, name, is_installed
):
    file = edited(tmp_path) / "drbd.res"
    file.rename(tmp_path / name).write_text((tmp_path / name).read_text(), encoding)
    result = checked(tmp_path, forecast=False)
    assert [one.name for one in result.site.drbds] == ["mail"]
    assert [one.rule.name for one in result.of("error")] == ["encoding-refused"] * is_installed


@pytest.mark.parametrize(
    ("east", "west", "wanted"),
    [
        (WRAPPER, WRAPPER, []),
        (None, None, []),
        (WRAPPER, None, ["on west is missing"]),
        ("", "", ["on east is empty", "on west is empty"]),
    ],
    ids=["both", "not given", "one lacks it", "empty"],
)
def test_folders_of_the_nodes_show_a_lack_too(tmp_path, east, west, wanted):
    edited(tmp_path, "WRAPPER", "east/drbd.res | | @drbd.res", "west/drbd.res | | @drbd.res")
    (tmp_path / "drbd.res").unlink()
    for node, text in {"east": east, "west": west}.items():
        if text is not None:
            (tmp_path / node / "fence-peer").write_text(text)
    errors = checked(tmp_path, forecast=False).of("error")
    assert [spot.text.partition(" ")[2] for one in errors[:1] for spot in one.remarks] == wanted


@pytest.mark.parametrize(
    ("text", "runs"),
    [
        (WRAPPER, True),
        ("#! /usr/bin/env bash\ncase a in @(a|b)) touch ran ;; esac\n", True),
        ("#!/bin/sh\ntouch ran\n", True),
        ("#!/bin/sh\nif true; then\n", False),
        ("#!/nowhere/python\npass\n", False),
        *((DAMAGES[name](WRAPPER), False) for name in ("windows", "cut", "empty", "first line")),
    ],
    ids=range(9),
)
def test_a_node_tells_whether_it_can_run_a_handler_and_does_not_run_it(tmp_path, text, runs):
    (tmp_path / "handler").write_text(text)
    (tmp_path / "handler").chmod(0o755)
    script = collect.SCRIPT.read_text().partition("\noutput node")[0] + "\ncan_run ./handler"
    done = subprocess.run(["sh", "-c", script], cwd=tmp_path, capture_output=True, check=False)
    assert (done.returncode == 0, (tmp_path / "ran").exists()) == (runs, False)


NODE = """hostname east; mount -t tmpfs tmpfs /etc; mount -t tmpfs tmpfs /var/lib; cp -r etc /
mkdir /var/lib/corosync; ip link set lo up; ln -s /bin/true modinfo; PATH=$PATH:$PWD; parsers"""
RESOURCE = """resource mail { device /dev/drbd0; disk /dev/a; meta-disk internal;
on east { address 127.0.0.1:7788; } on west { address 127.0.0.2:7788; } }"""
COROSYNC = """totem {
version: 2
cluster_name: a
}
nodelist {
node {
name: east
nodeid: 1
ring0_addr: 127.0.0.1
}
}
"""


@pytest.mark.skipif(os.geteuid() != 0, reason="only root gets the namespaces")
@pytest.mark.parametrize(
    ("changed", "wanted"),
    [
        ({}, "drbdadm 0 resources mail corosync 0"),
        ({"drbd.conf": "# include"}, "drbdadm 0 resources corosync 0"),
        ({"a.res": 'resource a { hunter2 "x"; }'}, "drbdadm 10 a.res:1 corosync 0"),
        (
            {"corosync/corosync.conf": f"\ufeff{COROSYNC}"},
            "drbdadm 0 resources mail corosync 8 /etc/corosync/corosync.conf:2",
        ),
    ],
    ids=["sound", "no include", "drbd", "corosync"],
)
def test_the_real_parsers_answer_without_a_word_of_the_files(tmp_path, changed, wanted):
    (tmp_path / "etc/corosync").mkdir(parents=True)
    files = {"drbd.conf": 'include "a.res";', "a.res": RESOURCE, "corosync/corosync.conf": COROSYNC}
    for name, text in (files | changed).items():
        (tmp_path / "etc" / name).write_text(f"{text}\n")
    command = [
        "unshare",
        "--mount",
        "--uts",
        "--net",
        "sh",
        "-c",
        collect.FUNCTIONS.read_text() + NODE,
    ]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True)
    assert done.stdout.split() == wanted.split()
