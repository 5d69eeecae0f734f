"""What listens on a node's ports, and which addresses the node has."""

import re
from collections.abc import Mapping
from ipaddress import ip_address
from typing import NamedTuple

QUERY = r"""ip -o address show
grep -sx 1 /proc/sys/net/ipv4/ip_nonlocal_bind | sed 's/1/binds any address/'
{ ss -Hltnp | sed 's/^/listens /'; ss -Hlunp | sed 's/^/receives /'; } |
while read -r verb _ _ _ at _ users; do
    pid=${users##*pid=}
    echo "$verb $at ${users:-?} $(grep -so '[^/]*\.service' /proc/${pid%%,*}/cgroup | tail -n 1)"
done"""
ANY = ("*", "0.0.0.0", "::")


class Listener(NamedTuple):
    """A socket that takes connections."""

    address: str
    port: int
    program: str = ""
    unit: str = ""
    """That of systemd, without `.service`. What an OCF agent has started is in `pacemaker`."""
    protocol: str = "tcp"

    def serves(self, address: str) -> bool:
        """Return whether this socket takes connections to `address`."""
        other_family = self.address == "0.0.0.0" and ":" in address
        return self.address in (address, *ANY) and not other_family


class Sockets(NamedTuple):
    """What a node answers to `QUERY`."""

    devices: dict[str, str]
    """The network device of each address."""
    listeners: list[Listener]
    networks: Mapping[str, str] = frozendict()
    """Each address with the length of its prefix."""
    binds_any: bool = False
    """Whether a server may listen at an address that the node does not have."""


def parse_sockets(answer: str) -> Sockets:
    """Return the addresses and listeners in a node's `answer` to `QUERY`."""
    addresses = re.findall(r"(?m)^(?:\d+: )?(\S+) +inet6? ([^/ ]+)(\S*)", answer)
    sockets = re.findall(
        r"(?m)^(listens|receives) \[?([^\s\]%]+)\S*:(\d+) "
        r'(?:users:\(\("([^"]*)")?.*?(?: (\S+)\.service)? ?$',
        answer,
    )
    return Sockets(
        {address: device for device, address, _ in addresses},
        [
            Listener(address, int(port), program, unit, "tcp" if verb == "listens" else "udp")
            for verb, address, port, program, unit in sockets
        ],
        {address: address + prefix for _, address, prefix in addresses},
        "binds any address" in answer,
    )


def parse_address_and_port(text: str) -> tuple[str, int]:
    """Return the address and port in `80`, `:80` or `[::1]:80`. A host's name gives `*`."""
    address, _, port = text.rpartition(":")
    if not port.isdecimal():
        address, port = text, "80"
    if address in ("localhost", "loopback-only"):
        return "127.0.0.1", int(port)
    try:
        return str(ip_address(address.strip("[]"))), int(port)
    except ValueError:
        return "*", int(port)
