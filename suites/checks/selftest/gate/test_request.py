"""One request goes into the gate, and one answer comes out, without the command line."""

import json
from pathlib import Path

import pytest
from quorate.errors import Exit, InputError
from quorate.gate import gate
from quorate.gate.request import Request
from quorate.project.options import parse_options
from quorate.runs.pytest_process import Ended
from quorate.runs.request import RunRequest

from suites.checks.selftest.gate.stand_in import STUCK, judged, lost

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
TOKEN = "corosync.token_ms=2000"


@pytest.mark.parametrize(("after", "status"), [({}, Exit.OK), ({"power": [STUCK]}, Exit.FAILED)])
def test_the_gate_returns_its_answer_and_prints_nothing(stand_in, capsys, after, status):
    stand_in.after, said = after, list[str]()
    answer = gate.run(Request(TOKEN), said.append)
    assert (answer.status, capsys.readouterr().out) == (status, "")
    assert "part:corosync.token_ms" in [row.name for row in answer.comparison.rows]
    assert {one.test for one in answer.comparison.outcomes} <= {*said}
    assert answer.page
    assert json.loads(answer.page.with_suffix(".json").read_text())["status"] == status


def test_a_list_of_tests_is_no_final_answer(stand_in):
    answer = gate.run(Request(TOKEN, ["--collect-only"]))
    assert (answer.is_final, answer.page, stand_in.runs) == (False, None, [])


@pytest.mark.usefixtures("stand_in")
def test_a_mistake_that_pytest_finds_comes_with_its_words():
    Path("test_my_cluster.py").write_text("import nothing_of_that_name")
    with pytest.raises(Ended) as ended:
        gate.run(Request(TOKEN))
    assert "nothing_of_that_name" in ended.value.unprinted


def test_a_worker_gets_the_request_without_its_file(pytester):
    pytester.makeconftest(
        "import os\n"
        "def pytest_xdist_setupnodes(config):\n"
        "    from quorate.pytest_plugin.request import request_of\n"
        "    request_of(config)\n"
        "    os.truncate(config.option.quorate_request, 0)\n"
    )
    pytester.makepyfile(test_it="def test_a(): pass\ndef test_b(): assert 0")
    plugins = ("-p", "quorate.pytest_plugin.plugin", "-p", "quorate.pytest_plugin.named_tests")
    with RunRequest(chosen=["test_it.py::test_a"]).passed() as words:
        done = pytester.runpytest_subprocess(*plugins, *words, "-n1", "test_it.py")
    done.assert_outcomes(passed=1)


def test_both_names_and_both_forms_of_an_option_are_read():
    words = ["-k", "a b", "--plan", "one", "suite", "--quorate-plan=my plan", "--planet", "x"]
    options = parse_options(words)
    assert options.values("plan") == ["one", "my plan"]
    assert options.others == ["-k", "a b", "suite", "--planet", "x"]
    with pytest.raises(InputError, match="--plan: its value is missing"):
        parse_options(["--plan"])


ENTRY = "- rule: limits\n  reason: the storage pauses for 15 s\n  by: Ann\n  until: {}\n"


@pytest.mark.parametrize(
    ("until", "status", "words"),
    [
        ("2999-01-01", Exit.OK, "Reason: the storage pauses for 15 s (Ann)"),
        ("2001-01-01", Exit.FAILED, "[limits] the risk was accepted only until 2001-01-01"),
    ],
)
def test_the_file_of_accepted_risks_accepts_a_row_until_its_last_day(
    stand_in, until, status, words
):
    Path("accepted-risks.yml").write_text(ENTRY.format(until))
    answer = gate.run(Request("corosync.token_ms=20000"))
    assert (answer.status, words in "\n".join(answer.last_screen())) == (status, True)
    assert {one.limits_of for one in stand_in.requests} == (set() if status else {"changed"})


def test_nobody_can_accept_a_lost_write(stand_in):
    stand_in.after = {"power": [judged(lost(2))]}
    rows = gate.run(Request(TOKEN)).comparison.rows
    names = [name for row in rows if row.is_open for name in (row.name, row.group)]
    answer = gate.run(Request(TOKEN, accepts=names))
    assert answer.status == Exit.FAILED
    assert "Nobody can accept a lost write." in answer.last_screen()
