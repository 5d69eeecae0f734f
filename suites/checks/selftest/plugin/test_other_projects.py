"""Quorate is installed beside a project that may or may not mean it."""

import pytest
from quorate.pytest_plugin.options import VARIABLES

pytest_plugins = ["pytester"]

OPTIONS = """
def pytest_addoption(parser):
    parser.addoption("--repeat", type=int, default=7)
    parser.addoption("--lab", dest="room")
    parser.addoption("--tariff", dest="plan", default="free")
"""
USES_OPTIONS = """
def test_it(pytestconfig):
    assert [*map(pytestconfig.getoption, ["--repeat", "--lab", "plan"])] == [7, None, "free"]
"""
TEST = "def test_it(cluster): 'It is quorate.'\n"


@pytest.fixture
def project(pytester, monkeypatch):
    for name in VARIABLES.values():
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    monkeypatch.setenv("PYTEST_PLUGINS", "quorate.pytest_plugin.plugin")
    return pytester


@pytest.mark.parametrize("words", [(), ("pkg/it",), ("--accel=tcg",)])
def test_a_conftest_in_any_folder_keeps_its_options(project, words):
    project.makepyfile(**{"pkg/it/conftest": OPTIONS, "pkg/it/test_it": USES_OPTIONS})
    project.runpytest_inprocess(*words).assert_outcomes(passed=1)


@pytest.mark.parametrize(
    ("test", "name", "words"),
    [
        (TEST, "cluster", ["--setup-plan"]),
        (TEST + "def test_more(cluster): pass", "cluster", []),
        ("def test_it(lab): pass", "lab", []),
        ("def test_it(request): request.getfixturevalue('cluster')", "cluster", []),
    ],
)
def test_a_missing_fixture_starts_no_lab(project, test, name, words):
    project.makepyfile(test)
    result = project.runpytest_inprocess(*words)
    result.stdout.fnmatch_lines([f"fixture '{name}' not found; *"] * test.count("def "))
    assert result.ret == pytest.ExitCode.TESTS_FAILED
    assert not (project.path / "reports").exists()


@pytest.mark.parametrize(
    ("files", "words"),
    [
        ({"test_it": "from quorate import settled\n" + TEST}, []),
        ({"test_it": "def test_it(cluster, guest): pass"}, []),
        ({"test_it": "def test_it(living_cluster): pass"}, []),
        ({"conftest": "import quorate"}, []),
        ({".lab/earlier": ""}, []),
        ({}, ["--accel", "tcg"]),
        ({}, ["-p", "quorate.pytest_plugin.plugin"]),
    ],
)
def test_a_project_that_has_asked_gets_the_lab(project, files, words):
    project.makepyfile(**{"test_it": TEST} | files)
    result = project.runpytest_inprocess("--setup-plan", *words)
    result.stdout.fnmatch_lines(["SETUP    S living_cluster"])
    assert result.ret == pytest.ExitCode.OK
