"""The stack is built in its order; each part is verified before one that needs it."""

import pytest
from quorate.build.component import Component, build, digest, load_stack
from quorate.errors import InputError, LabError
from quorate.plan.load import load
from quorate.plan.plan import Plan


@pytest.fixture
def done():
    """What was done, in order."""
    return []


def noting(done, what):
    return lambda _: done.append(what)


def part(done, name, *after):
    install, verify = noting(done, f"install {name}"), noting(done, f"verify {name}")
    return Component(name, f"the {name}", install, verify, after=after)


def test_a_part_is_verified_as_late_as_it_can_be(lab, done):
    build(lab, [part(done, "a"), part(done, "b"), part(done, "c", "a"), part(done, "d", "a", "c")])
    assert done == [
        *("install a", "install b"),
        *("verify a", "install c"),
        *("verify c", "install d"),
        *("verify b", "verify d"),
    ]


def test_what_is_needed_and_not_built_was_there_before(lab, done):
    """As where a change asks for a part of the stack only."""
    build(lab, [part(done, "d", "a", "c")])
    assert done == ["install d", "verify d"]


def test_a_part_that_is_not_there_ends_it(lab, done):
    def refuse(_):
        raise LabError("bravo lacks a volume")

    ill = Component("a", "a", noting(done, "install a"), refuse)
    with pytest.raises(LabError, match="bravo lacks a volume"):
        build(lab, [ill, part(done, "b", "a")])
    assert done == ["install a"]


def test_the_shipped_stack_is_whole(plan):
    stack = load_stack(plan.stack)
    assert [component.name for component in stack] == plan.stack
    sections = {key.partition(".")[0] for component in stack for key in component.reads}
    assert sections <= set(Plan.model_fields)


@pytest.mark.parametrize(
    ("names", "why"),
    [
        (["zfs"], "stack: zfs: no such component"),
        (["component"], "stack: component: no such component"),
        (["packages", "drbd"], "stack: drbd: needs network; write that before it"),
    ],
)
def test_a_list_that_cannot_be_built_is_refused(names, why):
    with pytest.raises(InputError, match=f"^{why}"):
        load_stack(names)


@pytest.mark.parametrize(
    ("setting", "changed"),
    [
        ("corosync.token_ms=1000", ["membership"]),
        ("pacemaker.resource_stickiness=0", ["resources"]),
        ("guest_disk.cache=unsafe", ["guests"]),
        ("guests.shop.memory_mib=256", ["guests", "resources"]),
        ("drbd.protocol=A", ["drbd"]),
        ("timings.kvm.ping_dampen_s=5", ["drbd", "resources"]),
        ("guest_disk_mib=600", []),
    ],
)
def test_a_part_knows_what_of_the_plan_it_takes_anew(plan, setting, changed):
    now = load(settings=[setting])
    stack = load_stack(plan.stack)
    assert [one.name for one in stack if one.is_changed(plan, now)] == changed


def test_the_stack_has_a_digest_of_its_code_and_templates():
    assert digest() == digest()
    assert len(digest()) == 12
