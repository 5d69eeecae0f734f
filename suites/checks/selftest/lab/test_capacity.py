"""How many labs a machine holds, and which lab takes which plan."""

import json

import pytest
from quorate.host.capacity import (
    Resources,
    capacity_for,
    resources_of_this_machine,
    within_control_groups,
)
from quorate.lab.assignment import assign_labs
from quorate.lab.state import State

GIB = 2**30


@pytest.mark.parametrize(
    ("cpus", "available_mib", "labs", "reason"),
    [
        (2, 64000, 1, "One lab runs at a time, because each needs 2 CPUs, and this run may use 2."),
        (0.5, 64000, 1, "and this run may use 0.5."),
        (3.9, 64000, 1, "One lab"),
        (8, 64000, 4, "4 labs run side by side, because each needs 2 CPUs"),
        (16, 8000, 2, "each needs 3584 MiB of memory, and 8000 MiB are available."),
        (16, 100, 1, "100 MiB are available."),
    ],
)
def test_the_scarcer_resource_decides(plan, cpus, available_mib, labs, reason):
    capacity = capacity_for(plan, Resources(cpus, available_mib))
    assert capacity.labs == labs
    assert reason in capacity.reason


@pytest.mark.parametrize(
    ("own_groups", "files", "expected"),
    [
        ("0::/a/b", {"a/b/cpu.max": "max 100000", "a/b/memory.max": "max"}, (16, 32000)),
        ("0::/a/b", {"a/b/cpu.max": "800000 100000", "a/cpu.max": "250000 100000"}, (2.5, 32000)),
        (
            "0::/",
            {
                "memory.max": 8 * GIB,
                "memory.current": 6 * GIB,
                "memory.stat": f"anon {GIB}\ninactive_file {3 * GIB}\nactive_file {GIB}",
            },
            (16, 6144),
        ),
        (
            "4:memory:/docker/1\n2:cpu,cpuacct:/docker/1\n0::/",
            {
                "cpu,cpuacct/cpu.cfs_quota_us": 400000,
                "cpu,cpuacct/cpu.cfs_period_us": 100000,
                "memory/memory.limit_in_bytes": 4 * GIB,
                "memory/memory.usage_in_bytes": 2 * GIB,
                "memory/memory.stat": f"inactive_file 0\ntotal_inactive_file {GIB}",
            },
            (4, 3072),
        ),
        ("1:cpu:/", {"cpu/cpu.cfs_quota_us": -1, "cpu/cpu.cfs_period_us": 100000}, (16, 32000)),
    ],
    ids=["no limit", "a parent's quota", "cache is free", "version 1", "version 1, no limit"],
)
def test_control_groups_limit_the_machine(tmp_path, own_groups, files, expected):
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(f"{content}\n")
    assert within_control_groups(Resources(16, 32000), own_groups, tmp_path) == Resources(*expected)


def test_this_machine_has_cpus_and_memory():
    resources = resources_of_this_machine()
    assert resources.cpus > 0
    assert resources.available_mib > 0


@pytest.mark.parametrize(
    ("stored", "expected"),
    [
        ({}, ["first", "second"]),
        ({"first": "old", "second": "new"}, ["first", "second"]),
        ({"second": "old"}, ["second", "first"]),
        ({"first": "new"}, ["second", "first"]),
        ({"first": "old", "second": "old"}, ["first", "second"]),
    ],
)
def test_no_lab_discards_a_checkpoint_that_the_other_plan_needs(plan, tmp_path, stored, expected):
    plans = {"old": plan, "new": plan.model_copy(update={"guest_disk_mib": 999})}
    labs = {name: State(tmp_path, name) for name in ("first", "second")}
    for lab_name, plan_name in stored.items():
        labs[lab_name].checkpoint.mkdir(parents=True)
        manifest = {"digest": f"{plans[plan_name].build_digest}-images-stack"}
        (labs[lab_name].checkpoint / "manifest.json").write_text(json.dumps(manifest))
    assigned = assign_labs([*plans.values()], [*labs.values()])
    assert [lab.name for lab in assigned] == expected
