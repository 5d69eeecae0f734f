"""Clusters, runs, nights and logs of any size, for the commands that need no lab."""

import json
import lzma
import os
import shutil
import subprocess
import time
from datetime import datetime, timedelta
from pathlib import Path

from suites.checks.selftest.doctored import CAPTURED
from suites.checks.selftest.gate.company import company
from suites.checks.selftest.incident.logs import unpack_incidents
from suites.checks.selftest.site.collected import visits

JUDGE = """
import pathlib, sys
from quorate.runs.store import judged_anew, write_verdict
write_verdict(test := pathlib.Path(sys.argv[1]), judged_anew(test))
"""
CASE = """<testcase classname="test_cut" name="test_it[{0}]" time="90">
<properties><property name="cluster_s" value="80"/></properties></testcase>"""
PLAIN_TESTS = "def test_a(timeline): ...\ndef test_b(timeline): ...\n"
NODE = "node {{\nname: {0}\nnodeid: {1}\nring0_addr: 198.51.100.{2}\nring1_addr: 192.0.2.{2}\n}}\n"
FENCE = "primitive fence-{0} stonith:fence_apc params ip=192.0.2.200 plug={1} pcmk_host_list={0}\n"


def cluster(name: str, vms: int, nodes: int = 2, first_gib: int = 1) -> str:
    """Write a folder of files for each node into the folder `name`, and return that name."""
    sizes = {f"vm{number}": 1 if number else first_gib for number in range(vms)}
    more = {f"node{number}": number for number in range(3, nodes + 1)}
    crm = "".join(f"node {n}: {node}\n{FENCE.format(node, n)}" for node, n in more.items())
    members = "".join(NODE.format(node, n, 20 + n) for node, n in more.items())
    edits = ("crm.txt", "", crm), ("corosync.conf", "nodelist {\n", f"nodelist {{\n{members}")
    rule = "rule -inf: #uname ne east and #uname ne west"
    bans = "".join(f"location {vm}-has-disk disks-{vm} {rule}\n" for vm in sizes)
    larger = [("crm.txt", "", bans), ("corosync.conf", "two_node: 1", "")] if more else []
    for node in ("east", "west", *more):
        company(Path(name, node), sizes, *edits, *larger)
    return name


def answers() -> list[str]:
    """Store what the lab's nodes have answered. Return them, and a stand-in for ssh."""
    nodes = visits()
    for visit in nodes:
        files = {"node": visit.node, "cib.xml": nodes[0].files["cib.xml"]} | visit.files
        Path(visit.node).write_text("".join(f"\0{name}\0{text}" for name, text in files.items()))
    ssh = """--ssh=sh -c 'cat >/dev/null; cat "$0"'"""
    return [ssh, "--no-fence-status", *(visit.node for visit in nodes)]


def power_cut(python: Path) -> Path:
    """Store a real power cut, with the verdict of the installation that has `python`."""
    if not (test := Path("power-cut")).exists():
        test.mkdir()
        (test / "timeline.jsonl").write_bytes(lzma.decompress(CAPTURED.read_bytes()))
        subprocess.run([python, "-c", JUDGE, test], check=True)
        # As at the end of each run. It leaves the test's folder as a run does.
        first_page = [python.with_name("quorate"), "report", ".", "--page=first.html"]
        subprocess.run(first_page, check=True, stdout=subprocess.DEVNULL)
    return test


def run(name: str, tests: int, like: Path) -> str:
    """Write a run with so many copies of the test `like`, and return its name."""
    for number in range(0 if Path(name).exists() else tests):
        test = shutil.copytree(
            like, Path(name, f"test_cut.py.test_it[{number}]"), copy_function=os.link
        )
        (test / "test.json").write_text(json.dumps({"id": f"test_cut.py::test_it[{number}]"}))
    cases = "".join(map(CASE.format, range(tests)))
    Path(name, "junit.xml").write_text(f"<testsuite>{cases}</testsuite>")
    Path(name, "run.json").write_text("{}")
    return name


def nights(count: int, tests: int, like: Path) -> str:
    """Make the working folder a project with earlier nights. Return tests that need no lab."""
    shutil.rmtree("reports", ignore_errors=True)
    for number in range(count):
        began = datetime.now().astimezone() - timedelta(days=count - number)
        folder = run(f"reports/{began:%Y-%m-%d_%H%M%S}", tests, like)
        night = {"began": began.isoformat(), "is_good": True}
        Path(folder, "night.json").write_text(json.dumps(night))
    Path("pytest.ini").write_text("[pytest]\naddopts = -p quorate.pytest_plugin.plugin\n")
    Path("test_plain.py").write_text(PLAIN_TESTS)
    return "--tests=test_plain.py"


def log(incidents: int) -> str:
    """Write a real log that repeats its incident every 2 hours, and return its name."""
    real = unpack_incidents(Path(f"real-{incidents}").resolve())
    text = (real / "bad_include/pcmk-2/pacemaker.log.extract.txt").read_text()
    hours = (time.gmtime(time.time() - 7200 * number) for number in range(incidents, 0, -1))
    parts = (text.replace(text[:9], time.strftime("%b %d %H", hour)) for hour in hours)
    Path("pacemaker.log").write_text("".join(parts))
    return "pacemaker.log"
