"""Calls of a script that was written for version 0.1.0."""

import pytest
from quorate.errors import OldName
from quorate.host import doctor
from quorate.report.allure import ReportError, write_html
from quorate.report.comparison import show
from quorate.runs.comparison import compare

from suites.checks.selftest.stored_runs import rounds


def test_a_comparison_is_shown_and_written_in_one_call(tmp_path, capsys):
    page = tmp_path / "page.html"
    show(compare(rounds(tmp_path, (25, 5))), page)
    assert "more than noise" in capsys.readouterr().out
    assert "The change breaks none of 1 test" in page.read_text()


def test_the_speed_is_measured_for_the_file_of_a_plan(tmp_path, monkeypatch):
    monkeypatch.setattr(doctor, "speed_at", lambda clock_rate: clock_rate)
    (tmp_path / "plan.yml").write_text("version: 1\nclock_rate: 0.5\n")
    assert doctor.speed(tmp_path / "plan.yml") == 0.5


def test_results_of_allure_give_the_page_of_their_run(tmp_path):
    [(run, _)] = rounds(tmp_path, (25, 5))
    page = tmp_path / "new" / "page.html"
    with pytest.warns(OldName), pytest.raises(ReportError, match="no Allure results"):
        write_html(run / "allure", page)
    (run / "allure").mkdir()
    (run / "allure" / "result.json").write_text("{}")
    with pytest.warns(OldName):
        write_html(run / "allure", page)
    assert "1 test" in page.read_text()
