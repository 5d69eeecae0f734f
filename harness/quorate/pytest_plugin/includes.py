"""The mark `includes`: a test has the fault and all promises of another one, and more.

A pass of the including test is then a pass of both. Its failure is none of the included test,
because it may have broken only a further promise.

Example:
    @pytest.mark.includes("suites/failover/test_node_crash.py::test_guest_moves", how="panic")
"""

from collections.abc import Sequence
from typing import Any

import pytest


def included_tests(items: Sequence[pytest.Item]) -> dict[str, tuple[str, ...]]:
    """Return the ids of the tests among `items` that each test includes, if it includes any.

    An included test has the parameters that the mark states. Its others, such as the guest, are
    those of the including test.
    """
    included: dict[str, tuple[str, ...]] = {}
    for item in items:
        ids: list[str] = []
        for mark in item.iter_markers("includes"):
            parameters = {**_parameters_of(item), **mark.kwargs}
            ids += [other.nodeid for other in items if _is_case(other, mark.args[0], parameters)]
        if ids:
            included[item.nodeid] = tuple(ids)
    return included


def _is_case(item: pytest.Item, function_id: str, parameters: dict[str, Any]) -> bool:
    """Return whether `item` runs the test `function_id` with a subset of `parameters`."""
    if item.nodeid.partition("[")[0] != function_id:
        return False
    return _parameters_of(item).items() <= parameters.items()


def _parameters_of(item: pytest.Item) -> dict[str, Any]:
    """Return the parameters of the test `item` by their names."""
    callspec = getattr(item, "callspec", None)
    return dict(callspec.params) if callspec else {}
