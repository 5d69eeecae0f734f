"""A survivor that is too small in reality is too small in the lab."""

import pytest
from lxml import etree
from quorate.build.sides import sides_of
from quorate.changes.change import load_change
from quorate.errors import InputError
from quorate.fixtures.stack import guests
from quorate.gate.parts import rows_of_plans
from quorate.plan.load import load
from quorate.plan.sizes import OWN_MIB, Sizes
from quorate.site.twin import overrides

from suites.checks.selftest.gate.company import company, twin_of

VMS = {"shop": 24, "mail": 12, "dns": 2}


def spare_mib(plan):
    """What the limit of a node leaves if it runs all VMs, each with its QEMU."""
    sizes = Sizes(plan)
    taken_mib = sum(sizes.vm_mib(vm) + OWN_MIB for vm in plan.vms)
    return sizes.limit_mib(plan.data_nodes[0]) - taken_mib


@pytest.fixture(scope="module")
def twin(tmp_path_factory):
    return twin_of(company(tmp_path_factory.mktemp("sized") / "files", VMS, node_gib=40))


def test_a_twin_states_the_real_sizes_and_the_lab_keeps_their_ratio(twin):
    plan = load(twin)
    sizes, scale = Sizes(plan), plan.twin.scale
    assert (plan.guests["shop"].memory_mib, plan.nodes["east"].memory_mib) == (24576, 40960)
    assert sizes.vm_mib(plan.guests["shop"]) == 24576 // scale
    assert sizes.vm_mib(plan.guests["dns"]) == 128
    assert sizes.are_enforced
    assert sizes.lab_mib < 5000
    assert "one CPU" in " ".join(plan.twin.replaced)


@pytest.mark.parametrize(("mail_gib", "fits"), [(12, True), (14, True), (17, False), (30, False)])
def test_the_limit_holds_all_vms_only_if_the_real_node_does(twin, mail_gib, fits):
    plan = load(twin, settings=[f"guests.mail.memory_mib={mail_gib * 1024}"])
    assert (spare_mib(plan) >= 0) is fits


@pytest.mark.parametrize("overfull", [False, True])
def test_the_vms_of_an_overfull_plain_plan_take_their_memory_below_a_limit(lab, overfull):
    lab.plan = load(settings=[f"guests.shop.memory_mib={600 if overfull else 512}"])
    lab.shell.answer("")
    guests.install(lab)
    written = " ".join(map(str, lab.shell.files.values()))
    assert ("<allocation mode='immediate'/>" in written) is overfull
    assert ("echo 752M > /sys/fs/cgroup/machine/memory.max" in written) is overfull


def test_a_change_of_a_size_reaches_pacemakers_utilization(twin):
    plan = load(twin, settings=["guests.mail.memory_mib=9000", "nodes.west.memory_mib=50000"])
    root = etree.fromstring(overrides.cib(plan, {}))
    values = root.xpath("//utilization/nvpair[@name='hv_memory']/@value")
    assert values == ["40960", "50000", "24576", "9000", "2048"]


def test_a_twin_says_that_its_nodes_memory_is_unknown_until_a_setting_states_it(tmp_path):
    twin = twin_of(company(tmp_path / "files", VMS))
    plan = load(twin, settings=["guests.mail.memory_mib=900000"])
    assert Sizes(plan).unknown == ["east", "west"]
    assert {Sizes(plan).vm_mib(vm) for vm in plan.vms} == {128}
    assert "No test shows a lack of memory until" in " ".join(plan.twin.left_out)
    stated = [f"nodes.{node}.memory_mib=32768" for node in ("east", "west")]
    assert spare_mib(load(twin, settings=stated)) < 0


@pytest.mark.parametrize(("node_gib", "fits"), [(40, True), (32, False)])
def test_the_vms_that_are_not_real_still_take_their_memory(tmp_path, node_gib, fits):
    plan = load(twin_of(company(tmp_path / "files", VMS, node_gib=node_gib), "mail"))
    assert Sizes(plan).are_enforced
    assert (spare_mib(plan) >= 0) is fits


def sides(change, file=None):
    def read(changes, other=None):
        return load(*filter(None, [other or file]), changes=changes)

    return sides_of([load_change(change)], read)


@pytest.mark.parametrize(
    ("change", "is_built"),
    [
        ("corosync.token_ms=1000", False),
        ("guests.shop.memory_mib=600", False),
        ("guests.shop.prefers=alpha", True),
        ("nodes.alpha.memory_mib=2048", True),
        ("guests.blog={prefers: alpha, address: 10.77.2.30, memory_mib: 128}", True),
        ("packages.data.lvm2=2.03.31-2", True),
    ],
)
def test_what_a_running_cluster_cannot_take_is_built(change, is_built):
    both = sides(change)
    assert both.built is (both.changed if is_built else both.unchanged)


def test_limits_grow_for_a_further_vm_and_for_nothing_else(tmp_path):
    file = tmp_path / "both.yml"
    blog = "blog: {prefers: alpha, address: 10.77.2.30, memory_mib: 128}"
    file.write_text(f"title: t\nplan: {{corosync: {{token_ms: 9000}}, guests: {{{blog}}}}}")
    timers = sides(str(file)).timers
    assert (timers.token_s, timers.starts) == (3, 2)


@pytest.mark.parametrize(
    ("change", "why"),
    [
        ("guests.web.memory_mib=256", "the twin has no VM web; it has shop, mail, dns"),
        ("guests.mail.prefers=east", "your files decide that; edit a copy of them"),
        ("guests.shop.memory_mib=65536", "the guests that start on it do not fit; write 67584"),
    ],
)
def test_a_change_that_a_twin_would_not_show_is_refused(twin, change, why):
    with pytest.raises(InputError, match=why):
        sides(change, twin)


@pytest.mark.parametrize(("vm", "is_unknown"), [("mail", False), ("dns", True)])
def test_beside_an_image_only_the_memory_of_that_vm_is_tested(twin, vm, is_unknown):
    keys = "image=/srv/mail.raw", "format=raw", "probe=ping://192.0.2.50"

    def read(changes, _=None):
        return load(twin, settings=[f"guests.mail.{key}" for key in keys], changes=changes)

    [row] = rows_of_plans(sides_of([load_change(f"guests.{vm}.memory_mib=1024")], read))
    assert row.is_open is is_unknown
    assert ("only the memory of mail is real" in row.text) is is_unknown


def test_check_says_the_new_need_if_the_nodes_memory_is_unknown(tmp_path, quorate):
    old, new = company(tmp_path / "old", VMS), company(tmp_path / "new", VMS | {"wiki": 8})
    printed = " ".join(quorate("check", new, "--against", old).out.split())
    assert "No forecast gets worse" not in printed
    assert "Guests on west need 46 GiB; its memory is not known" in printed
    assert "Whether east has 47104 MiB, west has 47104 MiB for its guests" in printed
    assert "No forecast gets worse" in quorate("check", old, "--against", new).out
