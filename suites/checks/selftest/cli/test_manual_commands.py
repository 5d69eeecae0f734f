"""Each command of README and the manual runs, in the order of its page, up to the start of the lab.

A page begins in a new project. What needs a running lab or the reader's nodes is only parsed.
"""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.paths import CHECKOUT
from quorate.runs.run_folder import make_run, point_latest

from suites.checks.selftest.command_line import replace_lab
from suites.checks.selftest.manual import PAGES, name_of, sample
from suites.checks.selftest.project.test_manual import commands
from suites.checks.selftest.stored_runs import run
from suites.checks.selftest.verdicts import store_run, verdict_of_reads

pytest_plugins = ["pytester"]
COMMAND = re.compile(r"(?m)^(?:    |(?=quorate ))((?:quorate|cd|make check) .*)$")
OTHER = r"(?m)\.venv/bin/(py|quo)|^    pytest "
CAPTURED = CHECKOUT / "suites/checks/selftest/captured"
NEEDS_LAB = ("ssh", "status", "console", "thaw", "down", "fault")
NO_NODE = "no node in a self-test"
FIRST_PAGES = ("README.md", "first-run.md", "tutorial.md")
"""Their readers have no files yet."""


def collect_cluster(folder, since=None):
    if since:
        Path(folder).mkdir()
        subprocess.run(["tar", "-xf", CAPTURED / "incidents.tar.xz", "-C", folder], check=True)
    else:
        shutil.copytree(CHECKOUT / "examples/cluster", folder, dirs_exist_ok=True)


def store_latest():
    if not Path("reports/latest").exists():
        store_run(latest := make_run(Path("reports")))
        point_latest(latest)


def prepare_project(quorate):
    """Make what the reader has from earlier pages, and files that stand for the reader's."""
    quorate("init")
    collect_cluster("cluster")
    store_latest()
    for name in ("RUN", "RUN1", "RUN2"):
        folder = run(Path("reports", name), {"test_cut": verdict_of_reads(20)})
        (folder / "junit.xml").write_text('<a><testcase classname="a" name="b" time="1"/></a>')
    collect_cluster("new")
    Path("new/mail.xml").write_text(Path("new/mail.xml").read_text().replace(">4<", ">5<"))
    Path("kernel.yml").write_text("title: a kernel\nupgrade: [linux-image-amd64=6.1.195-1]\n")
    Path("debs").mkdir()
    Path("debs/drbd-utils.deb").touch()
    Path("drbd-9.yml").write_text(sample("drbd-9"))
    Path("change.sh").write_text("pcs property set stonith-timeout=90s\n")
    shutil.copy(CAPTURED / "cib-settled-alpha.xml", "new.xml")


def prepare_own_vm(quorate):
    """Make a twin with the VM db and its images, and type the keys of the page into it."""
    for file in filter(Path.is_file, [*Path("cluster").rglob("*")]):
        file.write_text(file.read_text().replace("mail", "db"))
        file.rename(file.with_name(file.name.replace("mail", "db")))
    quorate("twin", "cluster")
    plan, keys = Path("twin/plan.yml"), sample("own-vm").partition("  db:\n")[2]
    plan.write_text(plan.read_text().replace("    memory_mib: 4096\n", keys, 1))
    Path("db.raw").write_bytes(bytes(510) + b"\x55\xaa" + bytes(2**20 - 512))
    for name in ("db.qcow2", "db-upgraded.qcow2"):
        subprocess.run(["qemu-img", "convert", "-O", "qcow2", "db.raw", name], check=True)


def prepare_fixes():
    """Give the cluster a mistake with a plain fix, and make room for the fixed copy."""
    crm = Path("cluster/crm.txt")
    crm.write_text(crm.read_text().replace("max-attempts=INFINITY", "max-attempts=10"))
    shutil.rmtree("new")


def parsed(name, *words):
    command, words = commands()[name], [*words]
    if hasattr(command, "commands"):
        command = command.commands[words.pop(0)]
    return command.make_context(name, words).params


def type_in(words, collected):
    """Run one command, or leave what it would have fetched from the reader's nodes."""
    match words:
        case ["cd", folder]:
            os.chdir(folder)
        case ["make", "check", files]:
            type_in(["quorate", "check", files.removeprefix("FILES=")], collected)
        case ["quorate", "collect", *rest]:
            collect_cluster(*map(parsed("collect", *rest).get, ("into", "since")))
        case ["quorate", "inventory", *rest]:
            shutil.copy(
                CHECKOUT / "examples/site-inventory.yml", parsed("inventory", *rest)["into"]
            )
        case ["quorate", name, *rest] if name in NEEDS_LAB or "@" in "".join(rest):
            parsed(name, *rest)
        case ["quorate", name, *rest]:
            _, done = collected(name, *rest)
            finds = name in ("check", "doctor") and done.code == Exit.FAILED
            output = done.out + done.err
            assert done.code == Exit.OK or finds or NO_NODE in output, f"{words}: {output}"
            if name in ("test", "night"):
                store_latest()


@pytest.fixture
def _no_node(tmp_path, monkeypatch):
    """Let no command reach a host that a page names."""
    (tmp_path / "ssh").write_text(f"#!/bin/sh\necho {NO_NODE} >&2; exit 255")
    (tmp_path / "ssh").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setenv("QUORATE_LAB_DIR", str(tmp_path / ".lab"))
    replace_lab(monkeypatch, lambda *_, **__: sys.exit(Exit.OK))


@pytest.mark.parametrize(
    "page", [p for p in PAGES if COMMAND.search(p.read_text("utf-8"))], ids=name_of
)
@pytest.mark.usefixtures("_no_node")
def test_each_command_works_after_those_above_it(page, collected, quorate):
    if page.name in FIRST_PAGES:
        Path("examples").symlink_to(CHECKOUT / "examples")
    else:
        prepare_project(quorate)
    if page.name == "own-vm.md":
        prepare_own_vm(quorate)
    if page.name == "fixes.md":
        prepare_fixes()
    for line in COMMAND.findall(page.read_text("utf-8").replace("\\\n", "")):
        type_in(shlex.split(re.split(r" [>|] ", line)[0], comments=True), collected)


@pytest.mark.usefixtures("_no_node")
def test_the_gate_of_the_readme_has_time_for_an_exhaustion_test(collected):
    collect_cluster("cluster")
    _, done = collected(*sample("first-gate").split()[1:], "--collect-only")
    assert re.search(r"(?m)^suites/exhaustion/.*memory", done.out), done.out


def test_the_manual_has_one_spelling():
    assert [p.name for p in PAGES if re.search(OTHER, p.read_text("utf-8"))] == []
