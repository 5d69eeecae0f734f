"""Names that a command, a file or Pacemaker would take for something else."""

from collections.abc import Callable
from pathlib import Path

import pytest

from suites.checks.selftest.plans import SHIPPED, write_edited, write_yaml

Complaint = Callable[[Path], str]
GUEST = {"prefers": "alpha", "address": "10.77.2.30", "memory_mib": 128}
SMALL = "write a name of letters, digits, _ and single dashes, 31 characters at most"
TAKEN = "this name has a meaning in the stack; write another one"


@pytest.mark.parametrize(
    "name", ["b;log", "-b", "b-", "b--log", "b log", "b" * 32, "blög", "1st", "a.b", "../a"]
)
def test_a_name_that_no_command_should_see_is_refused(complaint, file, name):
    write_edited(file, "guests", {name: GUEST})
    assert SMALL in complaint(file)


@pytest.mark.parametrize(
    "name",
    [
        *("ping", "defaults", "all", "global", "common", "options", "localhost", "snapshot"),
        *(
            "fence",
            "drbd",
            "cib",
            "drbd-shop",
            "fence-alpha",
            "ping-clone",
            "cib-bootstrap",
            "pvmove0",
        ),
        *("disk", "net", "host", "yes"),
        *("web-start", "web-monitor", "web-clone", "web-settings", "web-prefers"),
    ],
)
def test_a_name_that_the_stack_uses_itself_is_refused(complaint, file, name):
    write_edited(file, f"guests/{name}", GUEST)
    assert complaint(file) == f"guests.{name}: {TAKEN}"


def test_a_guest_is_not_called_like_a_node(complaint, file):
    write_edited(file, "guests/bravo", GUEST)
    assert complaint(file) == "guests.bravo: a node has this name; write another one"


def test_no_two_guests_share_the_name_of_a_console(complaint, file):
    alpha, bravo, arbiter = SHIPPED["nodes"].values()
    nodes = {"alpha": alpha, "alpha-b": bravo, "arbiter": arbiter}
    guests = {"b-c": GUEST, "c": GUEST | {"address": "10.77.2.31"}}
    write_yaml(file, SHIPPED | {"nodes": nodes, "guests": guests})
    assert "two guests' consoles are called alpha-b-c; write another name" in complaint(file)


def test_no_node_has_the_name_of_a_guests_console(complaint, file):
    write_edited(file, "nodes/alpha-web", SHIPPED["nodes"]["arbiter"])
    assert "nodes.alpha-web: the console of web on alpha has this name too" in complaint(file)
