"""The scripts of examples/ci, as they are typed in a project that `quorate init` has made."""

import os
import subprocess
import sys
from email import message_from_string
from pathlib import Path

import pytest
import yaml
from quorate.errors import Exit

from suites.checks.selftest.manual import sample

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
OWN = """
import os

def test_it(timeline):
    assert not os.path.exists("broken")
"""
NIGHT = "examples/ci/night --tests test_own.py -m ''"
DIED = "Incomplete: the nightly run ended without a summary"
NPX = """
output=$(echo "$*" | sed 's/.*--output \\([^ ]*\\).*/\\1/')
[ ! -e "$output" ] || output=$output/awesome
mkdir -p "$output" && echo "$*" >"$output/index.html"
"""
"""Allure 3.18 leaves a report in place, and writes the next one below it."""


@pytest.fixture(autouse=True)
def _project(pytester, quorate, monkeypatch):
    above = pytester.path
    assert quorate("init", above / "my cluster").code == Exit.OK
    monkeypatch.chdir(above / "my cluster")
    Path("test_own.py").write_text(OWN)
    (above / "bin").mkdir()
    monkeypatch.setenv("PATH", f"{above}/bin:{Path(sys.executable).parent}", prepend=os.pathsep)
    monkeypatch.setenv("QUORATE_TREE", "no")
    monkeypatch.setenv("QUORATE_LAB_DIR", str(above / "lab"))
    monkeypatch.setenv("NIGHT_MAIL", "admin@example.org")
    monkeypatch.setenv("PYTEST_ADDOPTS", "--assert=plain -p no:xdist", prepend=" ")
    program("sendmail", "cat >mail")


def program(name, text):
    Path("../bin", name).write_text(f"#!/bin/sh\n{text}\n")
    Path("../bin", name).chmod(0o755)


def typed(line):
    return subprocess.run(["sh", "-c", line], capture_output=True, text=True, check=False)


def take_mail():
    mail = message_from_string(Path("mail").read_text())
    Path("mail").unlink()
    assert mail["To"] == "admin@example.org"
    assert mail.get_payload() == Path("reports/night.txt").read_text()
    assert mail.get_payload() == Path("results/night/night.txt").read_text()
    assert mail["Subject"] == mail.get_payload().splitlines()[0]
    return mail


def test_the_subject_is_ascii_and_the_text_is_whole():
    summary = "Passed: büro is silent … 3 → 4"
    program("quorate", f"echo '{summary}' >reports/night.txt; touch -d +1min reports/night.txt")
    assert typed(f"LC_ALL=C {NIGHT}").returncode == Exit.OK
    head, text = Path("mail").read_text("utf-8").split("\n\n")
    assert head.isascii()
    assert "ro is silent ... 3 -> 4\n" in head
    assert text == f"{summary}\n"


def test_no_line_of_the_mail_is_too_long_for_smtp():
    Path("text").write_text(text := f"Failed\nWorse: {'büro_example_org, ' * 200}{'x' * 2000}\n")
    program("quorate", "cp text reports/night.txt; touch -d +1min reports/night.txt; exit 1")
    assert typed(NIGHT).returncode == Exit.FAILED
    assert max(map(len, Path("mail").read_bytes().splitlines())) <= 998
    assert Path("mail").read_text().split("\n\n")[1].replace("\n", "") == text.replace("\n", "")


def published_runs():
    return [file.parent.name for file in Path("results/night").glob("*/junit.xml")]


def test_only_the_results_of_todays_cluster_are_published_as_tests():
    Path("test_own.py").write_text(
        f"{OWN}\ndef test_token(timeline, plan):\n    assert plan.corosync.token_ms > 2000"
    )
    assert typed(NIGHT).returncode == Exit.OK
    assert typed(f"{NIGHT} --set corosync.token_ms=2000").returncode == Exit.FAILED
    assert "since these changes" in take_mail().get_payload()
    assert published_runs() == [Path("reports/latest").resolve().name]


def test_the_second_night_is_compared_with_the_accepted_one():
    assert typed(NIGHT).returncode == Exit.OK
    assert take_mail()["Subject"].startswith("Passed: 1 passed")
    [first] = published_runs()
    assert typed(f"NIGHT_ACCEPT={first} examples/ci/night").stdout.startswith("accepted: ")
    assert not Path("mail").exists()

    Path("broken").touch()
    assert typed(NIGHT).returncode == Exit.FAILED
    text = take_mail().get_payload()
    assert f"the accepted results, the last of run {first}" in text
    assert "\nNewly red: test_it" in text
    assert published_runs() == [Path("reports/latest").resolve().name]
    assert "failed 1 of 1" in Path("results/night/night.html").read_text()
    assert Path("results/night/history.html").exists()
    assert Path("results/night/night-allure/allurerc.json").exists()


@pytest.mark.parametrize(("end", "status"), [("exit 2", 2), ("kill -9 $$", 137), ("", Exit.LAB)])
def test_a_night_without_a_summary_mails_that_and_nothing_of_yesterday(end, status):
    program("quorate", "sleep .02; echo Passed | tee reports/night.txt >reports/night.html")
    assert typed(NIGHT).returncode == Exit.OK
    program("quorate", end)
    assert typed(NIGHT).returncode == status
    mail = take_mail()
    assert mail["Subject"].startswith(DIED)
    assert f"status {status}" in mail.get_payload()
    assert not Path("results/night/night.html").exists()


def test_a_stopped_night_lets_quorate_end_and_then_mails():
    ends = "trap 'sleep .1; touch ended; exit 130' TERM"
    program("quorate", f"{ends}\necho\nwhile sleep .01; do :; done")
    with subprocess.Popen(["examples/ci/night"], stdout=subprocess.PIPE, text=True) as night:
        night.stdout.readline()
        night.terminate()
        assert night.wait() == Exit.INTERRUPTED
        assert Path("ended").exists()
    assert take_mail()["Subject"].startswith(DIED)


def test_a_night_that_continues_publishes_its_earlier_part_too():
    for run in ("2001", "2002"):
        Path("reports", run).mkdir(parents=True)
        Path("reports", run, "junit.xml").touch()
    link = '<a href="2002/test_it/verdict.json">'
    program("quorate", f"sleep .02; echo '{link}' | tee reports/night.txt >reports/night.html")
    assert typed(NIGHT).returncode == Exit.OK
    assert published_runs() == ["2002"]


def test_a_mail_that_is_not_sent_fails_the_job(monkeypatch):
    program("quorate", "sleep .02; echo Passed >reports/night.txt")
    program("sendmail", "exit 75")
    done = typed(NIGHT)
    assert (done.returncode, done.stderr.count("\n")) == (Exit.LAB, 1)
    assert Path("results/night/night.txt").read_text() == "Passed\n"
    monkeypatch.setenv("NIGHT_MAIL", "")
    assert typed(NIGHT).returncode == Exit.OK


@pytest.mark.parametrize(
    ("line", "words"),
    [
        (
            "NIGHT_MINUTES=90 {} -k 'a b' --collect-only",
            "night|--minutes|90|-k|a b|--collect-only|",
        ),
        ("NIGHT_ACCEPT='1, reports/2' {}", "accept|reports/1|reports/2|"),
    ],
)
def test_a_call_that_tests_nothing_sends_no_mail(line, words):
    program("quorate", "printf '%s|' \"$@\"")
    assert typed(line.format("examples/ci/night")).stdout == words
    assert not Path("mail").exists()


SUDO_RS = 'exec env -i PATH="$PATH" "$@"'
"""It keeps no variable."""


@pytest.mark.parametrize(
    ("accept", "words"),
    [
        ("", "night --minutes 180"),
        ("7", "accept reports/7"),
        ("7,8:a test VM: rare", "accept reports/7 reports/8 --reason a test VM: rare"),
    ],
)
def test_the_variables_of_githubs_recipe_pass_through_sudo(monkeypatch, accept, words):
    recipe = yaml.safe_load(Path("examples/ci/github.yml").read_text())
    [step] = [one for one in recipe["jobs"]["night"]["steps"] if one.get("name") == "Test"]
    for name, value in (recipe["env"] | {"NIGHT_ACCEPT": accept, "NIGHT_MAIL": ""}).items():
        monkeypatch.setenv(name, str(value))
    program("sudo", SUDO_RS)
    program("quorate", 'echo "$@" $QUORATE_ACCEL >words')
    subprocess.run(["bash", "-ec", step["run"]], capture_output=True, check=False)
    assert Path("words").read_text() == f"{words} tcg\n"


@pytest.mark.parametrize(
    ("variables", "sudo"),
    [
        ("", "sudo"),
        ("QUORATE_LAB=a", 'sudo env QUORATE_LAB="$QUORATE_LAB"'),
        (
            "QUORATE_DB_PASSWORD=a http_proxy=b",
            "sudo --preserve-env=QUORATE_DB_PASSWORD,http_proxy",
        ),
    ],
)
def test_the_advice_for_root_names_the_variables_to_keep(variables, sudo):
    show = "from quorate.errors import AS_ROOT; print(AS_ROOT)"
    assert f"`{sudo}`" in typed(f"env -i {variables} {sys.executable} -c '{show}'").stdout


def test_gitlabs_recipe_accepts_a_run_by_an_input():
    head, recipe = yaml.safe_load_all(Path("examples/ci/gitlab.yml").read_text())
    assert head["spec"]["inputs"]["accept"]["default"] == ""  # a schedule gives none
    assert recipe["variables"]["NIGHT_ACCEPT"] == "$[[ inputs.accept ]]"


def test_gitlab_makes_the_allure_report_with_node_26_also_after_a_red_night():
    _, recipe = yaml.safe_load_all(Path("examples/ci/gitlab.yml").read_text())
    job = recipe["allure"]
    assert (job["image"], job["needs"], job["when"]) == ("node:26-trixie", ["night"], "always")
    assert job["cache"]["paths"] == [job["variables"]["ALLURE_HISTORY"]]


def test_a_night_is_refused_outside_the_folder_of_the_project():
    done = typed("cd examples && ci/night")
    assert done.returncode == Exit.USAGE
    assert done.stderr.endswith("call it in the folder of your project\n")


def test_a_shard_replaces_its_last_result():
    for status in (Exit.OK, Exit.FAILED):
        run = f"mkdir -p reports/1 && touch reports/1/{status:d} && ln -s 1 reports/latest"
        program("quorate", f"{run}; exit {status:d}")
        assert typed("examples/ci/shard 1/4").returncode == status
        assert [file.name for file in Path("results/shard-1").iterdir()] == [f"{status:d}"]


def test_the_shards_of_a_project_share_its_tests_and_all_suites(collected):
    program("quorate", 'echo "$@"')
    ids, _ = collected(*typed("examples/ci/shard 1/1").stdout.split())
    assert "test_own.py::test_it" in ids
    assert [test for test in ids if test.startswith("suites/failover/")]


def test_a_shard_of_a_checkout_installs_and_calls_its_pytest():
    program("pytest", 'echo "$@"')
    program("make", "mkdir -p .venv/bin && mv ../bin/pytest .venv/bin")
    Path("harness/quorate").mkdir(parents=True)
    words = typed("examples/ci/shard 2/4 -x").stdout
    assert words == "--return --confirm 2 --shard 2/4 --session-timeout=18000 -x\n"


def test_the_report_of_allure_is_never_that_of_an_earlier_call():
    program("npx", NPX)
    for folder in ("shard-1/allure", "shard-2/allure", "night/night-allure"):
        Path("results", folder).mkdir(parents=True)
        Path("results", folder, "allurerc.json").touch()
    Path("results/shard-1/allure/allurerc.json").unlink()  # that shard was killed
    page = Path("results/allure/index.html")
    assert typed("examples/ci/allure").returncode == Exit.OK
    assert page.read_text().endswith(" results/shard-1/allure results/shard-2/allure\n")
    assert "--config results/shard-2/allure/allurerc.json" in page.read_text()
    assert typed("examples/ci/allure results/night/night-allure").returncode == Exit.OK
    assert page.read_text().endswith(" results/night/night-allure\n")
    assert "no run has ended" in typed("examples/ci/allure results/none").stderr
    assert not page.exists()


def test_the_manuals_command_for_allure_shows_the_latest_run():
    program("npx", NPX)
    command = sample("allure")
    assert typed(command).returncode == Exit.OK
    assert typed(command.replace("latest/allure", "night-allure")).returncode == Exit.OK
    assert Path("reports/allure/index.html").read_text().endswith(" reports/night-allure\n")
