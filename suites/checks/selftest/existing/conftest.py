from contextlib import ExitStack
from socketserver import BaseRequestHandler, TCPServer
from threading import Thread

import pytest
from quorate.existing.target import ExistingCluster
from quorate.programs.safe import Aftermath
from quorate.target.inventory import FAULTS, load_inventory
from quorate.target.user_ssh import UserSsh

from suites.checks.selftest.existing.loopback import NODES, Loopback


@pytest.fixture(scope="package")
def daemons(tmp_path_factory):
    found = Loopback(tmp_path_factory.mktemp("nodes"))
    try:
        for node in NODES:
            found.start(node)
        yield found
    finally:
        for daemon in found.daemons:
            daemon.terminate()
            daemon.wait()


@pytest.fixture
def nodes(daemons, tmp_path, monkeypatch):
    """A sound cluster. Nothing reads this machine's configuration, or writes to its /run.

    Each fault is harmless to it. `test_question.py` has the real answers.
    """
    daemons.reset(tmp_path)
    monkeypatch.setattr("quorate.site.collect.collect.SCRIPT", tmp_path / "collect.sh")
    monkeypatch.setattr("quorate.cluster.snapshot.SURVEY", "\ncat survey-$NODE")
    monkeypatch.setattr("quorate.services.probes.PATIENCE", 30)
    monkeypatch.setattr("quorate.existing.fence_power.PAUSES_S", [0])
    monkeypatch.setattr("quorate.programs.safe.forecast", lambda *_: Aftermath([], [], {}, {}, []))
    for module in ("timer", "guard"):
        monkeypatch.setattr(f"quorate.existing.{module}.FOLDER", str(tmp_path))
    return daemons


@pytest.fixture
def alpha(plan):
    return plan.nodes["alpha"]


@pytest.fixture
def ssh(nodes):
    shell = UserSsh(load_inventory(nodes.inventory()))
    yield shell
    shell.close()


class Greeter(BaseRequestHandler):
    def handle(self):
        self.request.sendall(b"ready\n")


@pytest.fixture
def allowing():
    """The keys of an inventory with one service and all faults."""
    with TCPServer(("127.0.0.1", 0), Greeter) as server:
        Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        probe = f"tcp://localhost:{server.server_address[1]}"
        yield {"services": {"web": {"probe": probe}}, "allow": [*FAULTS]}
        server.shutdown()


@pytest.fixture
def connect(nodes, allowing, plan, tmp_path):
    """Return the target for an inventory with some other keys."""
    with ExitStack() as cleanup:

        def target(**keys):
            inventory = load_inventory(nodes.inventory(**allowing | keys))
            found = ExistingCluster(plan, inventory, tmp_path)
            cleanup.callback(found.shell.close)
            return found

        yield target
