"""No option that writes a file changes or loses one of the user's."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
import typer
from quorate.cli import inventory_command, lab_commands, site_commands
from quorate.cli.options import app
from quorate.cli.run import load
from quorate.errors import Exit, InputError
from quorate.night.origin import check_collected
from quorate.outputs import list_contents
from quorate.pytest_plugin.options import OPTIONS
from quorate.report import allure
from quorate.site.monitor import monitor, setup

from suites.checks.selftest.ground.test_files import full_disk
from suites.checks.selftest.site.collected import visits
from suites.checks.selftest.site.example import edited
from suites.checks.selftest.stored_runs import rounds

pytestmark = pytest.mark.programs
WRITES = {
    "check page": ("check cluster --no-forecast --page out", "out"),
    "check sarif": ("check cluster --no-forecast --sarif out", "out"),
    "check fixes": ("check cluster --fixes out", "out/drbd.res"),
    "explain page": ("explain syslog --page out", "out"),
    "report page": ("report before0 --page out", "out"),
    "compare page": ("compare before0 after0 --page out", "out"),
    "monitor textfile": ("monitor --textfile out.prom", "out.prom"),
    "monitor setup": ("monitor --setup out", "out/quorate.rules.yml"),
    "programs folder": ("programs out", "out/quorate-disk"),
    "twin into": ("twin cluster --into out", "out/drbd.res"),
    "doctor report": ("doctor --report", "quorate-doctor.txt"),
    "collect into": ("collect alpha --into out", "out/alpha/cib.xml"),
    "inventory into": ("inventory alpha --into out", "out"),
    "init folder": ("init out", "out/plan.yml"),
}
"""By the command and its parameter: a call, and a file that it writes."""
ONLY_ONCE = {"collect into", "inventory into", "init folder"}
"""What these write is the user's from then on."""
READS = """paths against ack_file ssh_config joined run runs before after plan change words profile
    objectives inventory shard_by"""
"""The parameters with a path that is only read."""
OF_THE_LAB = "lab_dir order"
"""These name what is in the lab's own folder."""


@pytest.fixture(autouse=True)
def _inputs(tmp_path, monkeypatch):
    """Give each command its input. No node is asked, and this machine is not examined."""
    monkeypatch.chdir(tmp_path)
    edited(Path("cluster"), "drbd.res | ko-count 3; | ko-count 9;")
    rounds(tmp_path, (20, 21))
    line = "2026-03-08T02:00:00+00:00 alpha corosync[1]:   [QUORUM] Members[2]: 1 2\n"
    Path("syslog").write_text(line * 5)
    monkeypatch.setattr(site_commands, "fetch", lambda *_: visits())
    monkeypatch.setattr(inventory_command, "ask", lambda *_: "nodes: [alpha, bravo]\n")
    monkeypatch.setattr(monitor, "check_hosts", lambda *_, **__: monitor.unknown("no answer"))
    monkeypatch.setattr(lab_commands, "examine", lambda *_: [])


def state():
    """Return the content of each file below the working folder, and where each link leads."""
    paths = (path for path in Path().rglob("*") if path.is_symlink() or path.is_file())
    return {path: path.readlink() if path.is_symlink() else path.read_bytes() for path in paths}


def test_each_parameter_that_may_name_a_file_is_in_a_table():
    load()
    names = set()
    for name, command in typer.main.get_command(app).commands.items():
        for parameter in command.params:
            annotation = parameter.type_descriptor.annotation
            words = f"{parameter.name} {annotation} {parameter.metavar} {parameter.help}"
            if re.search(r"(?i)path|file|folder|directory|\bwrites?\b", words):
                names.add(f"{name} {parameter.name}")
    of_pytest = (name for name, how in OPTIONS.items() if how.get("metavar") in ("FILE", "FOLDER"))
    names |= {f"test {name.replace('-', '_')}" for name in of_pytest}
    harmless = f"{READS} {OF_THE_LAB}".split()
    assert {name for name in names if name.split()[1] not in harmless} == WRITES.keys()


@pytest.mark.parametrize("option", WRITES)
@pytest.mark.parametrize("what", ["an input", "a foreign file", "a link"])
def test_a_file_of_the_user_is_refused_before_any_work(quorate, option, what):
    call, file = WRITES[option][0], Path(WRITES[option][1])
    file.parent.mkdir(parents=True, exist_ok=True)
    if what == "an input":
        file.hardlink_to("cluster/corosync.conf")
    elif what == "a link":
        file.symlink_to(Path("cluster/corosync.conf").absolute())
    else:
        file.write_text("<!doctype html>\n<title>My notes on Quorate</title>\n")
    before = state()
    done = quorate(*call.split())
    assert done.code == (Exit.UNKNOWN if "monitor" in call else Exit.USAGE)
    assert len((done.out + done.err).splitlines()) == 1
    assert state() == before


@pytest.mark.parametrize("option", ["--page", "--sarif", "--fixes"])
def test_the_name_of_the_output_was_forgotten(quorate, option):
    before = state()
    done = quorate("check", option, "cluster/corosync.conf", "cluster/crm.txt", "cluster/drbd.res")
    done.refuses("corosync.conf: ")
    assert state() == before


@pytest.mark.parametrize("option", WRITES)
def test_an_earlier_output_is_replaced_and_a_full_disk_loses_nothing(quorate, option):
    call, file = WRITES[option][0].split(), Path(WRITES[option][1])
    if option not in ONLY_ONCE:
        quorate(*call)
    before = state()
    with full_disk(room=20):
        done = quorate(*call)
    assert done.code != Exit.OK
    assert "File too large" in done.out + done.err
    assert state() == before
    assert quorate(*call).code == Exit.OK
    assert file.stat().st_size > 20


def test_an_upgrade_on_a_full_disk_keeps_the_former_file(quorate):
    quorate("init", "project")
    Path("project/plan.schema.json").write_text("mine")
    before = state()
    with full_disk():
        done = quorate("init", "--upgrade", "project")
    done.refuses("plan.schema.json: cannot be written", Exit.LAB)
    assert state() == before


def test_the_units_of_a_monitor_are_replaced_only_while_they_are_not_edited(quorate):
    Path("out").mkdir()
    for name in ("service", "timer"):  # release 0.9.0 wrote no checksum
        unit = f"quorate-monitor.{name}"
        Path("out", unit).write_text(setup.files(["quorate"], setup.TEXTFILE, 45)[unit])
    assert quorate("monitor", "--setup", "out").code == Exit.OK
    timer = Path("out/quorate-monitor.timer")
    timer.write_text(timer.read_text().replace("[Timer]", "[Timer]\nPersistent=true"))
    assert "timer: is no unedited file" in quorate("monitor", "--setup", "out").out
    assert "Persistent=true" in timer.read_text()


def test_junit_replaces_only_a_file_of_pytest():
    Path("test_nothing.py").write_text("def test_nothing():\n    assert True\n")

    def run_with(file):
        command = [sys.executable, "-m", "quorate.cli", "test", "test_nothing.py"]
        return subprocess.run([*command, f"--junitxml={file}"], capture_output=True, check=False)

    assert [run_with("junit.xml").returncode for _ in range(2)] == [Exit.OK, Exit.OK]
    done = run_with("test_nothing.py")
    assert done.returncode == Exit.USAGE
    assert b"test_nothing.py: is no JUnit file of pytest" in done.stderr
    assert Path("test_nothing.py").read_text().startswith("def test_nothing")


def test_the_settings_and_the_history_of_the_user_stay_among_the_results_for_allure():
    for folder in (Path("before0/allure"), Path("joined")):
        (folder / "history").mkdir(parents=True)
        (folder / "categories.json").write_text('[{"name": "Mine"}]')
    Path("joined/1-result.json").write_text("{}")
    for began in ("2026-03-08 02:00", "2026-03-09 02:00"):
        allure.complete(Path("before0/allure"), {"began": began})
        allure.join([Path("before0/allure")], Path("joined"))
    assert "2026-03-09" in Path("joined/environment.properties").read_text()
    for folder in (Path("before0/allure"), Path("joined")):
        assert json.loads((folder / "categories.json").read_text()) == [{"name": "Mine"}]
        assert (folder / "history").is_dir()
    assert not Path("joined/1-result.json").exists()


def test_a_night_replaces_the_collected_files_only_without_one_of_the_user():
    collected = Path("collected")
    (collected / "alpha").mkdir(parents=True)
    (collected / "alpha/cib.xml").write_text("<cib/>")
    check_collected(collected)
    Path(".collected.json").write_text(list_contents(collected))
    check_collected(collected)
    (collected / "alpha/notes").write_text("mine")
    with pytest.raises(InputError, match="alpha/notes: is yours"):
        check_collected(collected)
