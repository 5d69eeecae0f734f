"""In a project of Quorate, testinfra's `host` is each node, unless the user names other hosts."""

import pytest

TYPE_CHECKING = False
if TYPE_CHECKING:
    from testinfra.host import Host

    from quorate.cluster.cluster import Cluster

CHOSEN = "quorate_host"
OPTIONS = (
    *("connection", "ssh_config", "ssh_identity_file", "sudo", "sudo_user"),
    *("ansible_inventory", "force_ansible"),
)
"""Those of testinfra that say how it reaches a host."""


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Make a test for each node. A module's `testinfra_hosts` names some nodes, or other hosts."""
    if CHOSEN not in metafunc.fixturenames:
        return
    import testinfra

    from quorate.pytest_plugin.settings import plan_of

    nodes = plan_of(metafunc.config).topology.nodes
    named = getattr(metafunc.module, "testinfra_hosts", nodes)
    names = [*dict.fromkeys(spec if spec in nodes else _short_name(spec) for spec in named)]
    if nodes.keys() >= {*names}:
        metafunc.parametrize(CHOSEN, names, indirect=True, scope="module")
    else:
        connection_options = {name: metafunc.config.getoption(name, None) for name in OPTIONS}
        hosts = testinfra.get_hosts(named, **connection_options)
        ids = [other_host.backend.get_pytest_id() for other_host in hosts]
        metafunc.parametrize(CHOSEN, hosts, ids=ids, scope="module")


def _short_name(spec: str | None) -> str:
    """Return `alpha` for `ssh://root@alpha.example.net:22`."""
    from urllib.parse import urlsplit

    url = urlsplit(spec if spec and "://" in spec else f"//{spec}")
    return url.netloc.rpartition("@")[2].partition(":")[0].partition(".")[0]


@pytest.fixture(scope="module")
def quorate_host(as_installed: Cluster, request: pytest.FixtureRequest) -> Host:
    """testinfra's host object for the node of this test."""
    from quorate.target.testinfra_backend import host_of

    return host_of(as_installed.topology.nodes[request.param], as_installed.target.shell)


@pytest.fixture(scope="module")
def host(quorate_host: Host) -> Host:
    """testinfra's host object for a node. The test runs once for each."""
    return quorate_host
