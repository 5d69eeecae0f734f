"""The folder of a run: made for a lab's tests only, and `latest` always names the newest."""

import logging

import pytest
from quorate.pytest_plugin import run as plugin, stash
from quorate.runs.junit import cases
from quorate.runs.run_folder import make_run, point_latest, runs

pytest_plugins = ["pytester"]


@pytest.fixture
def config(pytester):
    """A run's configuration, with nothing asked for."""
    logger = logging.getLogger("quorate")
    handlers, level = list(logger.handlers), logger.level
    yield pytester.parseconfig()
    for handler in set(logger.handlers) - set(handlers):
        logger.removeHandler(handler)
        handler.close()
    logger.setLevel(level)


USES = """
import pytest

@pytest.fixture
def lab_cluster(): return "a cluster"

def test_it({0}): pass
"""


@pytest.mark.parametrize(
    ("fixture", "option", "count"),
    [
        ("living_cluster", "-q", 1),
        ("node_host", "--collect-only", 0),
        ("living_cluster", "--setup-plan", 0),
        ("plan", "-q", 0),
    ],
)
def test_only_tests_of_a_cluster_make_a_run(pytester, fixture, option, count):
    pytester.makeini("[pytest]\naddopts = -p quorate.pytest_plugin.plugin -p no:cacheprovider")
    pytester.makepyfile(USES.format(fixture))
    pytester.runpytest(option, "--assert=plain")
    assert len([*pytester.path.glob("reports/2*")]) == count


def test_results_and_log_are_kept_in_the_runs_folder(config):
    plugin.open_run(config)
    run = config.stash[stash.RUN]
    assert config.option.allure_report_dir == str(run / "allure")
    assert config.option.xmlpath == str(run / "junit.xml")
    logging.getLogger("quorate").debug("a detail")
    assert "DEBUG a detail" in (run / "log.txt").read_text()


def test_a_person_may_ask_for_results_elsewhere(config):
    config.option.allure_report_dir, config.option.xmlpath = "here", "there.xml"
    plugin.open_run(config)
    assert config.option.allure_report_dir == "here"
    assert config.option.xmlpath == "there.xml"


def test_latest_names_the_run_that_it_was_pointed_to(tmp_path):
    for name in ("older", "newer"):
        (tmp_path / name).mkdir()
        point_latest(tmp_path / name)
        assert (tmp_path / "latest").resolve() == tmp_path / name
    assert sorted(path.name for path in tmp_path.iterdir()) == ["latest", "newer", "older"]


def test_two_runs_of_one_second_have_two_folders(tmp_path, monkeypatch):
    monkeypatch.setattr("time.strftime", lambda _: "2026-01-01_120000")
    names = [make_run(tmp_path / "reports").name for _ in range(3)]
    assert names == ["2026-01-01_120000", "2026-01-01_120000-2", "2026-01-01_120000-3"]


def test_runs_are_found_in_their_order(tmp_path):
    for name in ("b", "a", "latest", "without"):
        (tmp_path / name).mkdir()
        if name != "without":
            (tmp_path / name / "run.json").touch()
    assert [run.name for run in runs(tmp_path)] == ["a", "b"]


def test_a_folder_that_cannot_be_written_is_a_usage_error(config, pytester):
    (pytester.path / "reports").touch()
    with pytest.raises(pytest.UsageError, match=r"reports: cannot be written \("):
        plugin.open_run(config)


MADE_FOR_WEB = """
import pytest

@pytest.mark.parametrize("part", ["web"])
def test_it(part): pass
"""


def test_every_test_has_a_folder_of_its_own(pytester, tmp_path):
    pytester.makeini("[pytest]")
    file = pytester.path / "suites" / "failover" / "test_power.py"
    file.parent.mkdir(parents=True)
    file.write_text(MADE_FOR_WEB)
    [item], _ = pytester.inline_genitems("-p", "no:cacheprovider", "suites")
    item.config.stash[stash.RUN] = tmp_path / "run"
    folder = stash.folder_of(item)
    assert folder.parent == tmp_path / "run"
    assert folder == stash.folder_of(item)
    assert folder.name == "suites.failover.test_power.py.test_it[web]"
    assert folder.is_dir()


@pytest.mark.parametrize("name", ["pct 100%", "Büro%", "$HOME"])
def test_any_name_of_a_project_gets_its_junit(pytester, monkeypatch, name):
    (project := pytester.mkdir(name)).joinpath("pytest.ini").touch()
    (project / "test_it.py").write_text("def test_it(timeline): ...")
    monkeypatch.chdir(project)
    assert pytester.runpytest_inprocess("-p", "quorate.pytest_plugin.plugin").ret == 0
    assert [case.test for case in cases(project / "reports/latest")] == ["test_it.py::test_it"]
