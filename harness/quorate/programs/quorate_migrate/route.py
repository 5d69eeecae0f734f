"""The route of a live migration's disks and memory: through SSH, or else over plain TCP."""

import random
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from .hosts import HERE, Host, Refusal

PORTS, SELINUX_PORTS = range(49216, 61000), range(49152, 49216)
"""SELinux lets QEMU listen only at the latter, which libvirt also gives to other migrations."""
ENTRY, EXIT = "127.0.0.1", "127.0.0.2"
"""ssh listens at the first on the sending host, and QEMU at the second on the receiving one."""
OPTIONS = ("ExitOnForwardFailure=yes", "ClearAllForwardings=no", "ControlPath=none")


@contextmanager
def route(host: Host, destination: Host, address: str, unencrypted: bool) -> Iterator[list[str]]:
    """Yield the options of `virsh migrate` for a migration between this node and `host`."""
    if unencrypted:
        address = address or destination.name.rpartition("@")[2]
        uri = f"tcp://[{address}]" if ":" in address else f"tcp://{address}"
        yield ["--migrateuri", uri] if address else []
        return
    memory, disks = _free_ports(host, destination)
    with _tunnel(host, "-R" if destination == HERE else "-L", (memory, disks)):
        places = ["--migrateuri", f"tcp://{ENTRY}:{memory}", "--listen-address", EXIT]
        yield [*places, "--disks-port", str(disks)]


def _free_ports(host: Host, destination: Host) -> list[int]:
    """Return two random TCP ports at which nothing listens on this node or on `host`.

    They are random because libvirt keeps the port of a broken migration reserved, without a socket.
    """
    sockets = "".join(machine.run("ss", "-Htln") for machine in (HERE, host))
    ports = SELINUX_PORTS if destination.succeeds("selinuxenabled") else PORTS
    return random.sample([port for port in ports if f":{port} " not in sockets], 2)


@contextmanager
def _tunnel(host: Host, direction: str, ports: tuple[int, ...]) -> Iterator[None]:
    """Forward `ports` through ssh to or from `host` during the body; `direction` is -L or -R.

    ssh ends with its input, and so with this program.
    """
    command = ["ssh", "-T", *(f"-o{option}" for option in OPTIONS)]
    for port in ports:
        command += [direction, f"{ENTRY}:{port}:{EXIT}:{port}"]
    command += ["--", host.name, "echo ready; exec cat"]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=subprocess.STDOUT) as ssh:
        try:
            last_line = b""
            for line in ssh.stdout or ():
                if line.endswith(b"ready\n"):
                    yield
                    return
                last_line = line.strip()
        finally:
            with suppress(subprocess.TimeoutExpired):  # it waits for its connections
                ssh.communicate(timeout=2)
            ssh.terminate()
    way_out = "set AllowTcpForwarding in its sshd_config, or add --unencrypted"
    raise Refusal(f"{host} forwards no port ({last_line.decode(errors='replace')}); {way_out}")
