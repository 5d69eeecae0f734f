"""Services that are down because somebody has disabled what they need."""

from quorate.site.forecast import held_down
from quorate.site.read.cib import Resource
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site


@rule("warning", stops="nothing")
def service_held_down(site: Site) -> Hits:
    """A service is meant to run, but something that it needs is disabled.

    It runs nowhere, and the forecast says nothing of it.

    Enable what it needs: `crm_resource -r ID --meta -p target-role -v Started`. If the service is
    meant to be down, disable it too.
    """
    for held in held_down.services(site):
        disabled_ids = tuple(resource.id for resource in held.disabled)
        yield Hit(
            held.service.place,
            str(held),
            Subject(held.service.id, part="+".join(disabled_ids)),
            related=disabled_ids,
            names={"ID": _owner_of_role(held.disabled[0])},
        )


def _owner_of_role(resource: Resource) -> str:
    """Return the id of the resource, group or clone whose target-role counts for `resource`."""
    for element in (resource.element, *resource.parents):
        if element.find("meta_attributes/nvpair[@name='target-role']") is not None:
            return element.get("id", "")
    return resource.top
