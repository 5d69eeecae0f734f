"""Shipped tests that had another name."""

import re

INSTALLATION = "test_installation"
RENAMED = {
    "test_both_rings_are_connected": (INSTALLATION, "test_a_node_has_the_planned_rings"),
    "test_a_node_holds_one_vote_of_three": (INSTALLATION, "test_quorum_needs_the_planned_votes"),
    "test_fencing_is_on_and_every_node_has_a_device": (
        INSTALLATION,
        "test_each_fence_device_runs_on_another_node",
    ),
    "test_guest_answers_under_its_own_name": ("test_cluster", "test_each_service_answers"),
}
"""The module and the function of each, in the same suite."""
_ID = re.compile(r"(.*\bsmoke[/.])(\w+)((?:\.py)?::)(\w+)(\[.*)?")


def current_id(test: str) -> str:
    """Return today's id of a test. One that went to another module has lost its parameters."""
    found = _ID.fullmatch(test)
    if not found or found[4] not in RENAMED:
        return test
    suite, old_module, colons, old_function, parameters = found.groups("")
    module, function = RENAMED[old_function]
    return f"{suite}{module}{colons}{function}{parameters if module == old_module else ''}"
