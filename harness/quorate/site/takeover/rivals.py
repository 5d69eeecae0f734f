"""What only one VM of a node can have, such as a fixed port, and which other VM would take it."""

import re
from collections.abc import Iterable

from quorate.site.read.xml import Element
from quorate.survival.guest_needs import PORT, GuestNeed

FIRST_CONSOLE_PORT = 5900
"""libvirt gives each console with `autoport` the lowest free port from here."""
ANY_ADDRESS = re.compile(r"0(\.0\.0\.0)?|::|")


def is_taken(need: GuestNeed, others: Iterable[GuestNeed], domains: Iterable[Element]) -> bool:
    """Return whether another VM may occupy the port or name `need` on the same node.

    `others` are the needs of the other VMs, and `domains` their definitions.
    """
    if any(_are_rivals(need, other) for other in others):
        return True
    automatic = sum(_automatic_ports(domain) for domain in domains)
    return need.noun == PORT and 0 <= int(need.name) - FIRST_CONSOLE_PORT < automatic


def _are_rivals(first: GuestNeed, second: GuestNeed) -> bool:
    """Return whether two VMs with the needs `first` and `second` cannot share a node.

    libvirt reserves the port of a console on all addresses.
    """
    if (first.kind, first.noun, first.name) != (second.kind, second.noun, second.name):
        return False
    addresses = {
        need.element.get("host", need.element.get("address", "")) for need in (first, second)
    }
    return len(addresses) == 1 or any(map(ANY_ADDRESS.fullmatch, addresses))


def _automatic_ports(domain: Element) -> int:
    """Return how many consoles of `domain` get their port from libvirt."""
    consoles = (
        console for console in domain.iterfind("devices/graphics") if _has_tcp_port(console)
    )
    return sum(
        console.get("autoport") == "yes" or console.get("port", "-1") == "-1"
        for console in consoles
    )


def _has_tcp_port(console: Element) -> bool:
    """Return whether the <graphics> element `console` is VNC or SPICE on a TCP port."""
    kinds = {listen.get("type") for listen in console.iterfind("listen")}
    is_local = console.get("socket") or kinds & {"socket", "none"}
    return console.get("type") in ("vnc", "spice") and not is_local
