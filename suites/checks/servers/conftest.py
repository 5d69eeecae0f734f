"""The real servers of a guest's image on loopback, each in namespaces of its own. Needs root.

Nothing is installed on this machine. `--profile debian-12` takes the servers of that release.
"""

import os
import runpy
import shutil
import subprocess
from contextlib import ExitStack, closing
from datetime import timedelta
from functools import partial
from ipaddress import IPv4Address

import psutil
import pytest
from quorate.lab.capsule import _move_to
from quorate.lab.images import debian, image, servers
from quorate.paths import CHECKOUT
from quorate.plan.load import load
from quorate.pytest_plugin.settings import settings
from quorate.services.catalogue import clients_of, packaged_in
from quorate.services.connection import RefusedError
from quorate.services.guest_service import GuestService
from quorate.services.mariadb import Mariadb, Mysql
from quorate.waiting import wait_for

INIT = """
busybox mount -t tmpfs -o mode=755 run /run
# Else MariaDB finds its log on the device of /dev/shm, and maps it as persistent memory.
busybox mount -t tmpfs shm /dev/shm
busybox hostname web
echo 127.0.0.1 localhost web > /run/hosts
busybox syslogd -l 5 -O /dev/stderr
for server in /etc/services.d/$1.*; do $server & servers="$servers $!"; done
read -r _
kill $servers
wait
"""


class RedisPackage(GuestService):
    """Only the package. The tests start the server themselves."""

    kind, packages, start = "redis", ("redis-server",), "false"


class Server:
    """One service, started and stopped as by a guest's init."""

    def __init__(self, root, guest):
        self.root, self.guest, self.process = root, guest, None
        [self.kind] = guest.services

    def start(self, sync="yes"):
        """Start it, and wait until it answers."""
        self.launch(sync)
        wait_for("it answers", self._problem, lambda seen: not seen, within=timedelta(seconds=40))

    def launch(self, sync="yes"):
        """Start it, and wait for nothing."""
        apart = (*debian.OWN_NAMESPACES, "--ipc", "--uts", f"--root={self.root}")
        shell = ("env", "-i", servers.PATH, f"QUORATE_SYNC={sync}", "sh", "-c", INIT, "sh")
        self.process = subprocess.Popen([*apart, *shell, self.kind], stdin=subprocess.PIPE)

    def run(self, script):
        """Run a script beside the running server, and return its output."""
        [init] = psutil.Process(self.process.pid).children()
        enter = ("nsenter", f"--target={init.pid}", "--mount", "--pid", "--root", "--wd")
        shell = ("env", "-i", servers.PATH, "sh", "-ec", script)
        return subprocess.check_output([*enter, *shell], text=True)

    def stop(self):
        """Send SIGTERM, and wait until it has ended."""
        self.process.communicate(timeout=30)

    def kill(self):
        """Kill all its processes at once."""
        if self.process and self.process.poll() is None:
            for init in psutil.Process(self.process.pid).children():
                init.kill()
            self.stop()

    def client(self):
        """Return a new client, for a `with` statement."""
        return closing(*clients_of(self.guest))

    def _problem(self):
        try:
            with self.client() as client:
                return client.read()
        except RefusedError as error:
            return error


@pytest.fixture(scope="session")
def root_of(plan, pytestconfig, tmp_path_factory):
    """Return the root folder with a service: of the profile `services`, MariaDB, or the example."""
    example = runpy.run_path(str(CHECKOUT / "examples/own-service/conftest.py"))["Etcd"]
    shipped = packaged_in(load(profiles=["services"]))
    folder = tmp_path_factory.mktemp("roots")

    def root(kind):
        others = {"etcd": [example], "mariadb": [Mariadb, Mysql], "redis": [RedisPackage]}
        name = kind if kind in others else "shipped"
        services = others.get(name, shipped)
        if not (folder / name).exists():
            archive = image.with_packages(settings(pytestconfig).state, plan.release, services)
            servers.configure(archive, services, folder / "new")
            (folder / "new").rename(folder / name)
        return folder / name

    yield root
    shutil.rmtree(folder)


@pytest.fixture
def idle(kind, root_of, plan):
    """The server of `kind`, not started. The test is in a network with nothing but loopback."""
    local = {"address": IPv4Address("127.0.0.1"), "services": (kind,)}
    server = Server(root_of(kind), plan.guests["web"].model_copy(update=local))
    with ExitStack() as undo:
        undo.callback(_move_to, os.open("/proc/thread-self/ns/net", os.O_RDONLY))
        os.unshare(os.CLONE_NEWNET)  # it needs root
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        undo.callback(server.kill)
        yield server


@pytest.fixture
def server(idle):
    """That server, running."""
    idle.start()
    return idle


@pytest.fixture
def changed(idle):
    """Return a function that adds a text to a file of that server, until the test ends."""
    with ExitStack() as undo:

        def add(path, text, *, at_top=False):
            [file] = [*idle.root.glob(path)] or [idle.root / path]
            before = file.read_text() if file.exists() else None
            undo.callback(file.unlink if before is None else partial(file.write_text, before))
            parts = [before or "", f"{text}\n"]
            file.write_text("".join(reversed(parts) if at_top else parts))

        yield add
        idle.kill()
