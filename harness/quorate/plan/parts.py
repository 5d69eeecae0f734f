"""Which nodes and guests a plan has: those that it names, inherits or removes with `null`."""

from collections.abc import Iterator, Mapping
from typing import Any

from quorate.plan.mistakes import Raw, cut

KINDS = ("nodes", "guests")


def inherited(stated: Raw, reference: Raw, kind: str) -> dict[str, Any]:
    """Return the nodes or guests (`kind`) of `reference` that the plan `stated` inherits.

    A plan with a new name lists all that it wants, unless it removes the others with `null`. A plan
    without a version is whole, as the `plan.json` of a lab or a night. So is a twin.
    """
    names, known = stated.get(kind), dict(reference[kind])
    if not isinstance(names, Mapping):
        return known
    lists_all = names.keys() - known.keys() or "version" not in stated or "twin" in stated
    if lists_all and None not in names.values():
        return {name: known.get(name, {}) for name in names}
    return known


def wrong_names(base: Raw, overlay: Raw) -> Iterator[str]:
    """Yield the mistakes in the names of an overlay's packages, nodes and guests."""
    packages = overlay.get("packages")
    if isinstance(packages, Mapping) and all(wanted == {} for wanted in packages.values()):
        yield "packages: empty; write at least one, or leave the key out"
    for kind in KINDS:
        names, known = overlay.get(kind), base.get(kind)
        if not (isinstance(names, Mapping) and isinstance(known, Mapping)):
            continue
        if not names:
            yield f"{kind}: empty; write at least one, or leave the key out"
        for name, part in names.items():
            key = f"{kind}.{cut('null' if name is None else name)}"
            if not isinstance(name, str):
                yield f"{key}: YAML reads this as a value; write a name that begins with a letter"
            elif part is None and not known.get(name):
                listed = ", ".join(cut(other) for other in known if known[other])
                yield f"{key}: nothing to remove; write its keys, or one of {listed}"


def without_removed(raw: Raw) -> dict[str, Any]:
    """Return a plan without the nodes and guests that are `null`."""
    plan = dict(raw)
    for kind in KINDS:
        if isinstance(raw.get(kind), Mapping):
            plan[kind] = {name: part for name, part in raw[kind].items() if part is not None}
    return plan
