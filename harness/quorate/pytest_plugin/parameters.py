"""Makes tests for the parts of the plan, and repeats them."""

import pytest

from quorate.plan.plan import GuestPlan
from quorate.pytest_plugin.request import request_of
from quorate.pytest_plugin.settings import plan_of, settings
from quorate.runs.request import CHOSEN

REPEATS = pytest.StashKey[int]()


def parametrize(test: pytest.Metafunc, ours: set[str]) -> None:
    """Make a test for each guest or node of the plan, and for each repetition.

    `ours` are the fixtures that the test gets from Quorate.
    """
    plan = plan_of(test.config)
    if "guest" in ours:
        names = list(plan.guests)
        is_marked = test.definition.get_closest_marker("one_guest")
        if is_marked and not test.config.pluginmanager.has_plugin(CHOSEN):
            names = names[:1]
        test.parametrize("guest", [plan.guests[name] for name in names], ids=names, indirect=True)
    if "node" in ours:
        nodes = plan.topology.nodes
        test.parametrize("node", list(nodes.values()), ids=list(nodes), indirect=True)
    if REPEATS not in test.config.stash:  # the settings read files
        test.config.stash[REPEATS] = settings(test.config).repeat
    repeats = test.config.stash[REPEATS]
    if repeats > 1 and "inject" in test.fixturenames:
        test.fixturenames.append("repetition")
        test.parametrize("repetition", range(1, repeats + 1), ids="repeat{}".format)


def guest_of(item: pytest.Item) -> GuestPlan | None:
    """Return the guest that a test was made for, if any."""
    guest = getattr(getattr(item, "callspec", None), "params", {}).get("guest")
    return guest if isinstance(guest, GuestPlan) else None


def is_usual(item: pytest.Item) -> bool:
    """Return False if only a gate runs `item`: it has the mark `one_guest`, but another guest."""
    guest, first = guest_of(item), next(iter(plan_of(item.config).guests))
    return not (guest and guest.name != first and item.get_closest_marker("one_guest"))


def for_other_clusters(config: pytest.Config, items: set[pytest.Item]) -> set[pytest.Item]:
    """Return the `items` that cannot run on this run's kind of cluster, lab or existing."""
    if not settings(config).inventory:
        lacks = {"allowed_fault"}
        if not request_of(config).fixes:
            lacks.add("written_steps")
        return {item for item in items if lacks.intersection(getattr(item, "fixturenames", ()))}
    marks = ("lab_only", "as_planned")
    return {item for item in items if any(map(item.get_closest_marker, marks))}
