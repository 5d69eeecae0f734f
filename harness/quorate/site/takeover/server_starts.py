"""Why a server would not start on a node, by its own test and by the node that runs it now."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from quorate.site.read.cib import Resource
from quorate.site.read.listeners import ANY, Listener, at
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
    """Yield what would stop the start of a resource on a node."""
    own = site.running[node]
    if not _excuse(site, resource, node, comes):
        for place, (status, program, said) in own.facts(resource.id, "test"):
            if status != "0":
                yield Refusal(
                    f"{program} fails on {node} ({masked_log(said).strip(' .') or 'no message'})",
                    place,
                )
    active = servers.runs_on(site, resource)
    yield from _missing(site, resource, node, active, comes)
    yield from _foreign_addresses(site, resource, node)
    if active and node not in active and servers.may_serve(resource):
        yield from _ports_taken(site, resource, node, active[0])


def is_proved(site: Site, resource: Resource, node: str) -> bool:
    """Return whether a server's own test has passed on a node."""
    results = {words[0] for _, words in site.running[node].facts(resource.id, "test")}
    return results == {"0"} and not site.running[node].facts(resource.id, "untested")


def why_untested(site: Site, resource: Resource, node: str, comes: Comes) -> str:
    """Return why nothing is known of a server's configuration on a node, or ""."""
    own = site.running[node]
    if excuse := _excuse(site, resource, node, comes):
        return excuse
    for _, (why, *_) in own.facts(resource.id, "untested"):
        return why
    if any(own.facts(resource.id, "test")):
        return ""
    kind = servers.kind_of(resource)
    return "it cannot be read there now" if kind and kind.test else "Quorate knows no test for it"


def _excuse(site: Site, resource: Resource, node: str, comes: Comes) -> str:
    """Return why a failed test proves nothing: it lacks what moves with the resource."""
    own = site.running[node]
    if node in servers.runs_on(site, resource):
        return ""
    if any(comes(path) for _, (path, *_) in own.facts(resource.id, "blames")):
        return "it needs a disk that moves with it"
    if any(NOT_BOUND in said for _, (*_, said) in own.facts(resource.id, "test")):
        return "it needs an address that moves with it"
    return ""


def _missing(
    site: Site, resource: Resource, node: str, active: list[str], comes: Comes
) -> Iterator[Refusal]:
    """What the running server does without, its start does not need."""
    facts = (words for one in active for _, words in site.running[one].facts(resource.id, "needs"))
    used = {thing for state, thing, _ in facts if state == "there"}
    if resource.standard != "ocf":  # only the agent asks for that page
        used = {thing for thing in used if not thing.endswith(STATUS_PAGE)}
    elif "server-status" not in (resource.params["statusurl"].text or "server-status"):
        used.discard(STATUS_PAGE)
    for place, (state, thing, path) in site.running[node].facts(resource.id, "needs"):
        if state == "missing" and thing in used and not (path and comes(path)):
            yield Refusal(f"{node} lacks {thing}", place)


def _foreign_addresses(site: Site, resource: Resource, node: str) -> Iterator[Refusal]:
    """A file that was copied from another node may have that node's own address."""
    moving = {one.params["ip"].text for one in site.cib.of_type(*servers.ADDRESSES)}
    sockets = site.running[node].sockets
    stated = [(place, at(words[0])[0]) for place, words in own_listens(site, resource, node)]
    for place, address in stated if sockets.devices and not sockets.binds_any else ():
        for other, theirs in site.running.items():
            if address in theirs.sockets.devices.keys() - sockets.devices.keys() - moving:
                yield Refusal(f"on {node} it listens at {address}, an address of {other}", place)


def own_listens(site: Site, resource: Resource, node: str) -> list[tuple[Place, tuple[str, ...]]]:
    """Return where a node's configuration lets a server listen."""
    return [*site.running[node].facts(resource.id, "listens")]


def _ports_taken(site: Site, resource: Resource, node: str, active: str) -> Iterator[Refusal]:
    ours = site.running[active].sockets.listeners
    needed = [one for one in ours if servers.is_of(site, resource, active, one)]
    for other in site.running[node].sockets.listeners:
        is_foreign = not servers.is_of(site, resource, node, other)
        # One that shares the port on the active node too is no obstacle.
        if is_foreign and other not in ours and any(_collide(one, other) for one in needed):
            why = f"{other.program or 'the kernel'} has its port {other.port} on {node}"
            yield Refusal(why, site.running[node].place("sockets"))


def _collide(one: Listener, other: Listener) -> bool:
    if (one.port, one.protocol) != (other.port, other.protocol):
        return False
    if "*" in (one.address, other.address):
        return True
    is_same_family = (":" in one.address) == (":" in other.address)
    is_any = one.address in ANY or other.address in ANY
    return is_same_family and (is_any or one.address == other.address)
