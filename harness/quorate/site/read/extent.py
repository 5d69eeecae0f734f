"""Whether texts hold Pacemaker's whole configuration, or a part that adds to a running cluster."""

from difflib import get_close_matches

from quorate.site.read.constraints import references
from quorate.site.read.draft import Draft

EVERYTHING = {"resources", "devices", "constraints", "properties"}
TEMPORARY_PROPERTIES = {"maintenance-mode", "stop-all-resources", "is-managed-default"}
"""Properties that are set for the time of a change."""
PRINTED = {"dc-version", "cluster-infrastructure"}
"""Properties that Pacemaker writes itself."""


def is_whole(draft: Draft) -> bool:
    """Return whether `draft` is the whole configuration, with every line understood."""
    return not (is_part(draft) or draft.problems)


def is_part(draft: Draft) -> bool:
    """Return whether the texts leave something out, even if all their lines were understood."""
    is_fencing_off = (
        draft.root.find(".//nvpair[@name='stonith-enabled'][@value='false']") is not None
    )
    known = set(draft.shown)
    if _has_fence_devices(draft) or is_fencing_off:
        known.add("devices")
    return draft.is_cut or not (EVERYTHING - {"properties"} <= known and _has_properties(draft))


def has_all_resources(draft: Draft) -> bool:
    """Return whether `draft` is known to have every resource of the cluster."""
    return "resources" in draft.shown and _has_properties(draft) and not draft.is_cut


def is_guess(draft: Draft) -> bool:
    """Return whether it is only a guess that `draft` has all resources, or only some."""
    is_open = not (_has_printed_properties(draft) or draft.is_cut or draft.problems)
    return is_open and "resources" in draft.shown


def _has_properties(draft: Draft) -> bool:
    """Return whether `draft` is taken to have all properties of the cluster."""
    return _has_printed_properties(draft) or _sets_up_fencing(draft)


def _has_printed_properties(draft: Draft) -> bool:
    """Return whether the properties in `draft` come from what a cluster has printed."""
    has_nodes = "nodes" in draft.shown and bool(draft.properties.keys() - TEMPORARY_PROPERTIES)
    return "properties" in draft.shown or has_nodes or bool(PRINTED & draft.properties.keys())


def _sets_up_fencing(draft: Draft) -> bool:
    """Return whether `draft` decides on fencing as the setup of a new cluster does.

    Who only switches the fencing off and on again has the devices already.
    """
    stated = {*draft.properties.get("stonith-enabled", ())}
    if _builds_on_others(draft):
        return False
    if _has_fence_devices(draft):
        return bool(
            stated or (draft.properties and not TEMPORARY_PROPERTIES & draft.properties.keys())
        )
    return len(stated) == 1


def _builds_on_others(draft: Draft) -> bool:
    """Return whether a constraint names a resource that is not there, and is no typing error."""
    constraints = draft.root.iterfind("configuration/constraints/*")
    unknown = {
        name for constraint in constraints for name in references(constraint)
    } - draft.by_id.keys()
    return any(not get_close_matches(name, draft.by_id, 1, 0.85) for name in unknown)


def _has_fence_devices(draft: Draft) -> bool:
    """Return whether `draft` has a STONITH resource."""
    return draft.root.find(".//primitive[@class='stonith']") is not None
