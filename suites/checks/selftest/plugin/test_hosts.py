"""In a project, testinfra's `host` is each node."""

import pytest

pytest_plugins = ["pytester"]
FAKE_CLUSTER = """
from types import SimpleNamespace

import pytest
from quorate.target.shell import Result

@pytest.fixture(scope="module")
def as_installed(plan):
    shell = SimpleNamespace(run=lambda node, command, **_: Result("", command, 0, node.name, ""))
    return SimpleNamespace(topology=plan.topology, target=SimpleNamespace(shell=shell))
"""
USERS_FILE = """
import pytest

@pytest.fixture(scope="module")
def name(host):
    return host.check_output("echo here")

def test_it(name):
    print(f"<{name}>")
"""
NODES = ["alpha", "bravo", "arbiter"]
OWN_HOST = "@pytest.fixture(scope='module')\ndef host(host):\n with host.sudo(): yield host"


@pytest.mark.parametrize(
    ("more", "options", "machines"),
    [
        ("", [], NODES),
        (OWN_HOST, [], NODES),
        ("testinfra_hosts = ['ssh://root@bravo.example.net:22', 'alpha']", [], NODES[1::-1]),
        ("testinfra_hosts = ['local://']", [], ["here"]),
        ("", ["--hosts=local://"], ["here"]),
    ],
)
def test_an_unchanged_file_examines_each_node(suite, more, options, machines):
    suite.makeconftest(FAKE_CLUSTER)
    suite.makepyfile(test_users=f"{USERS_FILE}\n{more}")
    done = suite.runpytest_inprocess("test_users.py", "-s", *options)
    done.assert_outcomes(passed=len(machines))
    done.stdout.fnmatch_lines([f"*<{name}>" for name in machines])


def test_a_projects_own_host_comes_first(suite):
    suite.makeconftest("import pytest\n@pytest.fixture\ndef host(): return 'own'")
    suite.makepyfile(test_users="def test_it(host): assert host == 'own'")
    suite.runpytest_inprocess("test_users.py").assert_outcomes(passed=1)


def test_in_another_project_it_stays_this_machine(pytester):
    pytester.makeini("[pytest]")
    pytester.makeconftest("pytest_plugins = ['quorate.pytest_plugin' + '.plugin']")
    pytester.makepyfile(test_users=USERS_FILE)
    done = pytester.runpytest_inprocess("-s")
    done.assert_outcomes(passed=1)
    done.stdout.fnmatch_lines(["*<here>"])
