"""Makes tests for the parts of the plan, and repeats them."""

import pytest

from quorate.pytest_plugin.settings import plan_of, settings


def parametrize(test: pytest.Metafunc, ours: set[str]) -> None:
    """Make a test for each guest or node of the plan, and for each repetition.

    `ours` are the fixtures that the test gets from Quorate.
    """
    plan = plan_of(test.config)
    for name, parts in (("guest", plan.guests), ("node", plan.topology.nodes)):
        if name in ours:
            first = name == "guest" and test.definition.get_closest_marker("one_guest")
            names = list(parts)[:1] if first else list(parts)
            test.parametrize(name, [parts[name] for name in names], ids=names, indirect=True)
    repeats = settings(test.config).repeat
    if repeats > 1 and "inject" in test.fixturenames:
        test.fixturenames.append("repetition")
        test.parametrize("repetition", range(1, repeats + 1), ids="repeat{}".format)
