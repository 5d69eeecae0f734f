"""Services that nobody has disabled, and that do not run because something below them is."""

from typing import NamedTuple

from quorate.site.once import once
from quorate.site.read.cib import Resource
from quorate.site.site import Site


class HeldDown(NamedTuple):
    """A service, and the disabled resources without which it does not start."""

    service: Resource
    disabled: list[Resource]

    def __str__(self) -> str:
        names = " and ".join(resource.id for resource in self.disabled)
        verb = "are" if len(self.disabled) > 1 else "is"
        return f"{self.service.id} cannot run, because {names} {verb} disabled"


def is_disabled(resource: Resource) -> bool:
    """Return whether its target-role keeps `resource` from serving. A replica must be promoted."""
    return resource.meta["target-role"].is_("stopped", "slave", "unpromoted")


@once
def services(site: Site) -> list[HeldDown]:
    """Return each VM that is held down, and each other such resource that nothing else needs.

    What merely follows a disabled VM, such as its address, is meant to be down.
    """
    resources = [resource for resource in site.resources if not resource.is_fence_device]
    if not any(map(is_disabled, resources)):
        return []
    needs = {resource: _requirements(site, resource) for resource in resources}
    layers = {
        lower
        for upper, lowers in needs.items()
        for lower in lowers
        if upper not in needs.get(lower, ())
    }
    held = []
    for resource, lowers in needs.items():
        disabled = [*filter(is_disabled, lowers)]
        is_service = resource not in layers and not any(lower.is_guest for lower in disabled)
        if disabled and not is_disabled(resource) and (resource.is_guest or is_service):
            held.append(HeldDown(resource, disabled))
    return held


def _requirements(site: Site, resource: Resource) -> list[Resource]:
    """Return the other resources without which `resource` does not run.

    An unpromoted replica is enough for what does not need it promoted.
    """
    required = {}
    for end in site.constraints.requirements.leaders(resource.id):
        leader = site.cib.resources[end.id]
        is_enough = is_disabled(leader) and not leader.is_stopped and not end.promoted
        if leader is not resource and not is_enough:
            required[leader.id] = leader
    return [*required.values()]
