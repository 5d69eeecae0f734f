"""What only one VM of a node can have, such as a fixed port, and which other VM would take it."""

import re
from collections.abc import Iterable

from quorate.site.read.xml import Element
from quorate.survival.guest_needs import PORT, GuestNeed

FIRST_CONSOLE_PORT = 5900
"""libvirt gives each console with `autoport` the lowest free port from here."""
ANY_ADDRESS = re.compile(r"0(\.0\.0\.0)?|::|")


def is_taken(need: GuestNeed, others: Iterable[GuestNeed], domains: Iterable[Element]) -> bool:
    """Return whether other VMs can hold `need`, by their needs `others` and their `domains`."""
    if any(_are_rivals(need, other) for other in others):
        return True
    automatic = sum(_automatic_ports(domain) for domain in domains)
    return need.noun == PORT and 0 <= int(need.name) - FIRST_CONSOLE_PORT < automatic


def _are_rivals(first: GuestNeed, second: GuestNeed) -> bool:
    """libvirt reserves the port of a console on all addresses."""
    if (first.kind, first.noun, first.name) != (second.kind, second.noun, second.name):
        return False
    addresses = {one.element.get("host", one.element.get("address", "")) for one in (first, second)}
    return len(addresses) == 1 or any(map(ANY_ADDRESS.fullmatch, addresses))


def _automatic_ports(domain: Element) -> int:
    consoles = (one for one in domain.iterfind("devices/graphics") if _has_tcp_port(one))
    return sum(one.get("autoport") == "yes" or one.get("port", "-1") == "-1" for one in consoles)


def _has_tcp_port(console: Element) -> bool:
    kinds = {one.get("type") for one in console.iterfind("listen")}
    is_local = console.get("socket") or kinds & {"socket", "none"}
    return console.get("type") in ("vnc", "spice") and not is_local
