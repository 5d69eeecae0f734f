"""Keys and values that a plan does not have: each is named with what to write instead."""

from collections.abc import Callable
from pathlib import Path

import pytest
from quorate.plan.plan import GuestPlan, NodePlan, Plan
from quorate.plan.settings import Timings

from suites.checks.selftest.plans import GONE, SHIPPED, write_edited, write_yaml

TOP, NODE, GUEST, TIMINGS = (
    ", ".join(model.model_fields) for model in (Plan, NodePlan, GuestPlan, Timings)
)
Complaint = Callable[[Path], str]
SECTIONS = [key for key, value in SHIPPED.items() if isinstance(value, dict)]


@pytest.mark.parametrize(
    ("key", "known"),
    [
        ("colour", TOP),
        ("nodes/alpha/colour", NODE),
        ("guests/web/colour", GUEST),
        ("timings/kvm/colour", TIMINGS),
    ],
)
def test_an_unknown_key_is_refused_with_the_known_ones(complaint, file, key, known):
    write_edited(file, key, 1)
    wanted = f"unknown key, remove it or write one of {known}"
    assert complaint(file) == f"{key.replace('/', '.')}: {wanted}"


@pytest.mark.parametrize(
    ("key", "nearest"),
    [
        ("relase", "release"),
        ("nodes/alpha/memory", "memory_mib"),
        ("pacemaker/stickiness", "resource_stickiness"),
        ("guests/web/adress", "address"),
        ("drbd/protocoll", "protocol"),
    ],
)
def test_a_misspelt_key_is_refused_with_the_nearest_one(complaint, file, key, nearest):
    write_edited(file, key, 1)
    assert complaint(file) == f"{key.replace('/', '.')}: unknown key, write {nearest}"


@pytest.mark.parametrize("key", ["nodes/alpha/name", "guests/web/name", "guests/web/minor"])
def test_what_follows_from_its_place_is_not_written(complaint, file, key):
    write_edited(file, key, "alpha")
    assert complaint(file).startswith(f"{key.replace('/', '.')}: unknown key")


@pytest.mark.parametrize(
    ("key", "wanted"),
    [
        ("nodes/bravo/role", "data, arbitrator or qdevice"),
        ("guests/shop/address", "an IPv4 address"),
    ],
)
def test_a_part_of_ones_own_needs_all_its_keys(complaint, file, key, wanted):
    kind, name, _ = key.split("/")
    write_edited(file, key, GONE)
    file.write_text(file.read_text().replace(f"  {name}:\n", "  own:\n"))
    assert f"{kind}.own.{key.split('/')[2]}: missing, write {wanted}" in complaint(file)


@pytest.mark.parametrize(
    ("key", "value", "text"),
    [
        ("release", "sid", "found 'sid', write bookworm or trixie"),
        ("nodes", [], "found [], write nodes by name, two or three with `role: data`"),
        ("nodes/alpha", 3, f"found 3, write a mapping with the keys {NODE}"),
        ("nodes/alpha/memory_mib", 100, "found 100, write MiB from 384 to 16777216"),
        ("nodes/alpha/role", "boss", "found 'boss', write data, arbitrator or qdevice"),
        ("nodes/alpha/cpus", True, "found True, write a count from 1 to 8"),
        ("guests", "none", "found 'none', write guests by name"),
        ("guests", {}, "empty; write at least one, or leave the key out"),
        ("guests/web", "alpha", f"found 'alpha', write a mapping with the keys {GUEST}"),
        ("guests/web/address", "here", "found 'here', write an IPv4 address"),
        ("guests/web/address", 172829205, "found 172829205, write an IPv4 address"),
        ("guests/web/address", "10.077.2.21", "found '10.077.2.21', write an IPv4 address"),
        ("guests/web/address", "fd00::1", "found 'fd00::1', write an IPv4 address"),
        ("nodes/alpha/addresses/lan", True, "found True, write an IPv4 address"),
        ("networks/lan", False, "found False, write networks for mgmt, "),
        ("networks/lan", "10.77.2.5/24", "found '10.77.2.5/24', write networks for mgmt, "),
        ("corosync/token_ms", -3000, "found -3000, write milliseconds from 300 to 60000"),
        ("drbd/fencing", "stonith", "found 'stonith', write dont-care, resource-only or "),
        ("guest_disk/cache", False, "found False, write none, writethrough, "),
        ("pacemaker/stonith_enabled", "yes", "found 'yes', write true or false"),
        ("timings/kvm/agent_scale", 0, "found 0, write a factor above 0, at most 100"),
        ("timings/kvm/agent_scale", float("inf"), "found inf, write a factor above 0"),
        ("timings/fpga", {}, "unknown key, remove it or write one of kvm, tcg"),
        ("packages/boss", {}, "unknown key, write 'data', 'arbitrator' or 'qdevice'"),
        ("data_disk_mib", 10**10, "found 10000000000, write MiB from 1024 to 16777216"),
    ],
)
def test_a_value_that_does_not_fit_is_shown_with_its_key(complaint, file, key, value, text):
    write_edited(file, key, value)
    assert complaint(file).startswith(f"{key.replace('/', '.')}: {text}")


@pytest.mark.parametrize("section", SECTIONS)
def test_a_section_without_a_value_is_a_mistake(complaint, file, section):
    write_edited(file, section, None)
    assert complaint(file).startswith(f"{section}: found no value, write ")


def test_all_mistakes_are_told_at_once(complaint, file):
    write_edited(file, "nodes/alpha/cpus", 0)
    file.write_text(file.read_text().replace("pacemaker:\n", "pacemakr:\n"))
    assert complaint(file).split("; ") == [
        "nodes.alpha.cpus: found 0, write a count from 1 to 8",
        "pacemakr: unknown key, write pacemaker",
    ]


def test_of_many_mistakes_the_first_are_told(complaint, file):
    write_yaml(file, {f"colour{number}": 1 for number in range(300)})
    *first, last = complaint(file).split("; ")
    assert len(first) == 4
    assert last == "and 296 more"


@pytest.mark.parametrize(
    ("key", "places"),
    [
        ("token_ms", "corosync.token_ms"),
        ("corosync/protocol", "drbd.protocol"),
        (
            "timings/stonith_timeout_s",
            "timings.kvm.stonith_timeout_s",
        ),
        ("guests/memory_mib", "guests.web.memory_mib or guests.shop.memory_mib"),
        ("packages/pacemaker", "packages.data.pacemaker or packages.arbitrator.pacemaker"),
    ],
)
def test_a_key_in_another_part_is_told_where_it_belongs(complaint, file, key, places):
    write_edited(file, key, 20)
    assert complaint(file) == f"{key.replace('/', '.')}: unknown key, write {places}"
