"""The keys of the user's own VM, in a plan and in a twin."""

import json
import re

import pytest
from quorate import GuestStress, PanickedGuest, SlowResync
from quorate.build.sides import sides_of
from quorate.changes.change import load_change
from quorate.errors import InputError, Unsupported
from quorate.gate.choice import Candidate, untestable
from quorate.gate.concerns import concerns_of
from quorate.gate.parts import rows_of_plans
from quorate.gate.twins import Twins
from quorate.judge import limits
from quorate.night.clusters import keep
from quorate.paths import CHECKOUT
from quorate.plan.load import check_memory, load
from quorate.plan.own_vm import gateway_of
from quorate.plan.sizes import Sizes
from quorate.services.catalogue import packaged_in, stores_of
from quorate.site.check.check import clusters
from quorate.site.site import Site
from quorate.site.twin.folder import derived_in

from suites.checks.selftest.manual import sample

EXAMPLE = CHECKOUT / "examples/cluster"


def test_address_volume_and_nodes_follow_from_the_image(planned, image):
    plan = planned()
    vm = plan.own_vm
    assert ([*plan.guests], vm.image, str(vm.address)) == (
        ["shop", "web"],
        str(image),
        "192.0.2.50",
    )
    assert vm.disk.size_mib == 304
    assert all(node.guests_mib >= 512 + 128 for node in plan.data_nodes)
    assert stores_of(vm) == []


def test_its_services_are_not_built_into_the_small_guest(planned):
    plan = planned(write=["postgresql"])
    assert [store.name for store in stores_of(plan.own_vm)] == ["shop.postgresql"]
    assert packaged_in(plan) == []


def test_a_new_version_of_the_image_needs_a_new_cluster(planned, image):
    before = planned().build_digest
    assert planned().build_digest == before
    image.write_bytes(b"new")
    assert planned().build_digest != before


def test_the_cluster_of_an_earlier_night_is_read_without_its_image(planned, image, tmp_path):
    plan = planned()
    kept = keep(tmp_path, plan, "", {})
    image.unlink()
    assert kept.plan.build_digest == plan.build_digest


@pytest.mark.parametrize(
    ("address", "stated", "gateway"),
    [
        ("192.0.2.50", "", "192.0.2.1/24"),
        ("192.0.2.1", "", "192.0.2.254/24"),
        ("172.16.3.255", "172.16.0.1", "172.16.0.1/21"),
        ("10.77.2.50", "", "10.77.2.1/24"),
    ],
)
def test_the_lab_is_its_router(planned, address, stated, gateway):
    plan = planned(probe=f"ping://{address}", gateway=stated)
    assert str(gateway_of(plan, plan.own_vm)) == gateway


@pytest.mark.parametrize(
    ("keys", "told"),
    [
        ({"format": ""}, "format: missing"),
        ({"format": "vmdk"}, "raw or qcow2"),
        ({"probe": ""}, "probe: missing; write"),
        ({"probe": "192.0.2.50:5432"}, "probe: it does not begin with a scheme"),
        ({"probe": "tcp://192.0.2.50:99999"}, "probe: its port is wrong"),
        ({"probe": "http://db.example.net/"}, "probe: its host is no IPv4 address"),
        ({"probe": "tcp://127.0.0.1:5432"}, "IPv4 address"),
        ({"probe": "http://me:hunter2@192.0.2.50/"}, "without a login"),
        ({"probe": "ping://10.77.1.50"}, "overlaps networks.backplane"),
        ({"probe": "ping://10.77.2.11"}, "used twice"),
        ({"gateway": "192.0.2.50"}, "gateway: write"),
        ({"gateway": "router"}, "IPv4 address"),
        ({"mac": "'/><x"}, "a MAC address"),
        ({"card": "wlan0"}, "enp1s0 or ens3"),
        ({"gateway": 0.1}, "a whole IPv4 address"),
        ({"sector_size": 4096}, "write `firmware: uefi`"),
        ({"memory_mib": 128}, "the memory of your VM"),
        ({"login": "root"}, "both `login` and `key`"),
        ({"image": ""}, "write its `image` too"),
        ({"profiles": ["thin-volumes"]}, "its own DRBD volume"),
        ({"profiles": ["shared-disk"]}, "its own DRBD volume"),
    ],
)
def test_a_mistake_gets_one_line(planned, keys, told):
    with pytest.raises(InputError, match=re.escape(told)) as error:
        planned(**keys)
    assert not re.search("\n|hunter2", str(error.value))


def test_too_little_memory_names_a_size_that_fits(planned):
    with pytest.raises(InputError, match=r"guests\.shop\.memory_mib") as error:
        check_memory(planned(memory_mib=16384), 8192)
    check_memory(planned(memory_mib=int(str(error.value).split()[-3])), 8192)


@pytest.mark.parametrize("fault", [PanickedGuest, SlowResync, lambda *at: GuestStress(*at, "disk")])
def test_a_fault_that_needs_the_small_guest_is_skipped_only_for_the_image(planned, fault):
    plan = planned()
    fault(plan.data_nodes[0], plan.guests["web"]).check_fit(plan)
    with pytest.raises(Unsupported):
        fault(plan.data_nodes[0], plan.own_vm).check_fit(plan)


@pytest.fixture
def twin(quorate, tmp_path):
    """That of the example, with the keys of the manual typed into it."""
    folder = tmp_path / "twin"
    assert quorate("twin", EXAMPLE, "--into", folder).code == 0
    file, keys = folder / "plan.yml", sample("own-vm").partition("  db:\n")[2]
    file.write_text(file.read_text().replace("    memory_mib: 4096\n", keys, 1))
    return folder


def test_the_entry_survives_renewals_and_no_other_edit_is_lost(twin, quorate):
    before, file = load(twin).own_vm, twin / "plan.yml"
    for _ in range(2):
        assert quorate("twin", EXAMPLE, "--into", twin).code == 0
        assert load(twin).own_vm == before
    assert Sizes(load(twin)).vm_mib(before) == 1024
    file.write_text(file.read_text().replace("cpus: 1", "cpus: 2"))
    quorate("twin", EXAMPLE, "--into", twin).refuses("you have edited plan.yml")


@pytest.mark.parametrize("answer_s", [None, 9])
@pytest.mark.parametrize("token_ms", [3000, 20000])
def test_only_an_edited_limit_is_a_promise_also_after_the_timers_changed(twin, token_ms, answer_s):
    file = twin / "objectives.yml"
    if answer_s:
        file.write_text(re.sub(r"answer_s: .*", f"answer_s: {answer_s}", file.read_text()))
    timers = load(twin, settings=[f"corosync.token_ms={token_ms}"]).topology.timers
    small = limits.load(file, timers, is_derived=derived_in(file)).power_cut.hit
    own = small.of_own_vm(100).limits
    assert own.writes.longest_s == small.limits.writes.longest_s + 100
    assert own.phases.answer_s == answer_s


def test_the_twins_of_a_gate_and_a_night_have_it(twin, tmp_path):
    twins = Twins.of([Site(*clusters([EXAMPLE]))], ["mail"], tmp_path / "reports", twin)
    assert twins.sides.changed.own_vm == load(twin).own_vm


@pytest.mark.parametrize("setting", ["memory_mib=768", "image=/srv/new.qcow2"])
def test_a_gate_builds_another_size_or_image(twin, setting):
    change = load_change(f"guests.mail.{setting}")
    sides = sides_of([change], lambda changes, _=None: load(twin, changes=changes))
    assert sides.is_built
    assert not any(row.is_open for row in rows_of_plans(sides))
    assert "own-vm" in [one.topic for one in concerns_of(sides).topics]


def test_its_memory_is_unknown_without_a_test_inside_it(twin):
    change = load_change("guests.mail.memory_mib=768")
    sides = sides_of([change], lambda changes, _=None: load(twin, changes=changes))
    [row] = untestable([Candidate("survivor", 1, topics=("memory",))], concerns_of(sides))
    assert row.is_open
    assert row.text.startswith("not tested inside ")
    assert "`login` and `key`" in row.fix


def test_a_twin_takes_the_devices_of_the_definition_unless_they_are_stated(twin):
    read = {"firmware": "uefi", "card": "ens7", "mac": "52:54:00:12:34:56"}
    settings = [f"twin.devices.mail={json.dumps(read)}", "guests.mail.card=ens4"]
    vm = load(twin, settings=settings).own_vm
    assert (vm.firmware, vm.card, vm.mac) == ("uefi", "ens4", read["mac"])
