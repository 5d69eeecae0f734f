"""Why a server would not start on a node, by its own test and by the node that runs it now."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from quorate.site.read.cib import Resource
from quorate.site.read.listeners import ANY, Listener, parse_address_and_port
from quorate.site.read.source import Place
from quorate.site.secrets import masked_log
from quorate.site.site import Site
from quorate.site.takeover import servers

Comes = Callable[[str], bool]
"""Whether a resource that starts earlier may bring a path."""
STATUS_PAGE = "the status page"
NOT_BOUND = "Cannot assign requested address"
"""The test of nginx binds its addresses, and that of the cluster is on another node."""


class Refusal(NamedTuple):
    """Why a start fails."""

    why: str
    place: Place


def refusals(site: Site, resource: Resource, node: str, comes: Comes) -> Iterator[Refusal]:
    """Yield what would stop the start of `resource` on `node`."""
    if not _why_test_proves_nothing(site, resource, node, comes):
        for place, (status, program, output) in site.running[node].facts(resource.id, "test"):
            if status != "0":
                message = masked_log(output).strip(" .") or "no message"
                yield Refusal(f"{program} fails on {node} ({message})", place)
    active = servers.runs_on(site, resource)
    yield from _missing_needs(site, resource, node, active, comes)
    yield from _foreign_addresses(site, resource, node)
    if active and node not in active and servers.may_serve(resource):
        yield from _ports_taken(site, resource, node, active[0])


def is_proved(site: Site, resource: Resource, node: str) -> bool:
    """Return whether the configuration test of the server `resource` has passed on `node`."""
    results = {words[0] for _, words in site.running[node].facts(resource.id, "test")}
    return results == {"0"} and not site.running[node].facts(resource.id, "untested")


def why_untested(site: Site, resource: Resource, node: str, comes: Comes) -> str:
    """Return why nothing is known of a server's configuration on a node, or ""."""
    running = site.running[node]
    if excuse := _why_test_proves_nothing(site, resource, node, comes):
        return excuse
    for _, (why, *_) in running.facts(resource.id, "untested"):
        return why
    if any(running.facts(resource.id, "test")):
        return ""
    kind = servers.kind_of(resource)
    return "it cannot be read there now" if kind and kind.test else "Quorate knows no test for it"


def _why_test_proves_nothing(site: Site, resource: Resource, node: str, comes: Comes) -> str:
    """Return why the failed configuration test of `resource` on `node` proves nothing, or "".

    The test may lack a disk or an address that moves with the resource.
    """
    running = site.running[node]
    if node in servers.runs_on(site, resource):
        return ""
    if any(comes(path) for _, (path, *_) in running.facts(resource.id, "blames")):
        return "it needs a disk that moves with it"
    if any(NOT_BOUND in output for _, (*_, output) in running.facts(resource.id, "test")):
        return "it needs an address that moves with it"
    return ""


def _missing_needs(
    site: Site, resource: Resource, node: str, active: list[str], comes: Comes
) -> Iterator[Refusal]:
    """Yield what the configuration of `resource` names, and only the `active` nodes have.

    What the running server does without, its start does not need.
    """
    facts = (
        words for holder in active for _, words in site.running[holder].facts(resource.id, "needs")
    )
    used = {need for state, need, _ in facts if state == "there"}
    if resource.standard != "ocf":  # only the agent asks for that page
        used = {need for need in used if not need.endswith(STATUS_PAGE)}
    elif "server-status" not in (resource.params["statusurl"].text or "server-status"):
        used.discard(STATUS_PAGE)
    for place, (state, need, path) in site.running[node].facts(resource.id, "needs"):
        if state == "missing" and need in used and not (path and comes(path)):
            yield Refusal(f"{node} lacks {need}", place)


def _foreign_addresses(site: Site, resource: Resource, node: str) -> Iterator[Refusal]:
    """Yield each address of another node at which `resource` would listen on `node`.

    A file that was copied from another node may have that node's own address.
    """
    moving = {
        cluster_address.params["ip"].text
        for cluster_address in site.cib.of_type(*servers.ADDRESSES)
    }
    sockets = site.running[node].sockets
    stated = [
        (place, parse_address_and_port(words[0])[0])
        for place, words in own_listens(site, resource, node)
    ]
    for place, address in stated if sockets.devices and not sockets.binds_any else ():
        for other, running in site.running.items():
            if address in running.sockets.devices.keys() - sockets.devices.keys() - moving:
                yield Refusal(f"on {node} it listens at {address}, an address of {other}", place)


def own_listens(site: Site, resource: Resource, node: str) -> list[tuple[Place, tuple[str, ...]]]:
    """Return the addresses at which the server of `resource` is configured to listen on `node`."""
    return [*site.running[node].facts(resource.id, "listens")]


def _ports_taken(site: Site, resource: Resource, node: str, active: str) -> Iterator[Refusal]:
    """Yield the ports that `resource` has on the `active` node, and others have on `node`."""
    on_active = site.running[active].sockets.listeners
    needed = [
        listener for listener in on_active if servers.owns_socket(site, resource, active, listener)
    ]
    for other in site.running[node].sockets.listeners:
        is_foreign = not servers.owns_socket(site, resource, node, other)
        # One that shares the port on the active node too is no obstacle.
        if (
            is_foreign
            and other not in on_active
            and any(_collide(listener, other) for listener in needed)
        ):
            why = f"{other.program or 'the kernel'} has its port {other.port} on {node}"
            yield Refusal(why, site.running[node].place("sockets"))


def _collide(first: Listener, second: Listener) -> bool:
    """Return whether two sockets cannot be bound on one node."""
    if (first.port, first.protocol) != (second.port, second.protocol):
        return False
    if "*" in (first.address, second.address):
        return True
    is_same_family = (":" in first.address) == (":" in second.address)
    is_any = first.address in ANY or second.address in ANY
    return is_same_family and (is_any or first.address == second.address)
