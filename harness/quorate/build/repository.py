"""A repository of packages inside the lab's capsule, from which its nodes install."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from datetime import timedelta
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

from quorate.lab.lab import Lab
from quorate.plan.elements import Node
from quorate.target.shell import ShellError

INSTALL_DEADLINE = timedelta(minutes=30)
"""Unpacking the stack is slow on an emulated node. Hardware needs one minute."""


def install_from(
    url: str, lab: Lab, node: Node, packages: Iterable[str], *, anew: bool = False
) -> None:
    """Install packages with apt from one repository alone, without starting services.

    The scripts of libvirt-guests and drbd are disabled: they would start guests and replicas
    without Pacemaker. Debian's initrd is not built, because the nodes have their own.
    `anew` also installs a version that the node has.
    """
    reinstall = "--reinstall " if anew else ""
    lab.shell.put(node, "/etc/apt/sources.list", f"deb [trusted=yes] {url} ./\n")
    lab.shell.put(node, "/usr/sbin/policy-rc.d", "#!/bin/sh\nexit 101\n", mode=0o755)
    lab.shell.check(
        node,
        "export DEBIAN_FRONTEND=noninteractive INITRD=No; apt-get update -q && "
        "apt-get install -q -y -o Dpkg::Options::=--force-confold --no-install-recommends "
        f"--allow-downgrades {reinstall}{' '.join(packages)}; "
        "code=$?; rm /usr/sbin/policy-rc.d; "
        "systemctl disable -q libvirt-guests drbd; exit $code",
        deadline=INSTALL_DEADLINE,
    )


@contextmanager
def serving(lab: Lab, folder: Path) -> Iterator[str]:
    """Serve a repository over HTTP on the management network, and yield its URL."""
    if not folder.is_dir():
        raise ShellError("the node image lacks packages and has no repository; `make clean`")
    with _Server((str(lab.plan.gateway("mgmt")), 0), folder) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://{lab.plan.gateway('mgmt')}:{server.server_port}/"
        finally:
            server.shutdown()


class _Server(ThreadingHTTPServer):
    """An HTTP server for the files of one folder, without a log."""

    def __init__(self, address: tuple[str, int], folder: Path) -> None:
        super().__init__(address, partial(_Handler, directory=str(folder)))


class _Handler(SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        """Log nothing."""
