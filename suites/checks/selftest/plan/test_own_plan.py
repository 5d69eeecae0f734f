"""A plan of ones own states only what differs from the reference plan."""

import pytest
from quorate.errors import InputError
from quorate.plan.load import DEFAULT_PLAN, load, origins
from quorate.plan.plan import Role

from suites.checks.selftest.plans import SHIPPED, write_edited, write_yaml


@pytest.fixture
def file(tmp_path):
    return tmp_path / "own.yml"


def test_what_a_plan_leaves_out_is_as_in_the_reference_plan(file, plan):
    write_yaml(file, {"version": 1, "corosync": {"token_ms": 5000}})
    assert load(file) == load(settings=["corosync.token_ms=5000"]) != plan


def test_a_part_of_the_reference_plan_may_differ_in_one_key(file, plan):
    """The order of the guests stays, which numbers their devices."""
    write_yaml(file, {"version": 1, "guests": {"web": {"memory_mib": 256}}})
    guests = load(file).guests
    assert list(guests) == ["web", "shop"]
    assert (guests["web"].memory_mib, guests["shop"]) == (256, plan.guests["shop"])


def test_whoever_names_a_guest_of_ones_own_names_all(file, plan):
    db = {"prefers": "alpha", "address": "10.77.2.30", "memory_mib": 128}
    write_yaml(file, {"version": 1, "guests": {"db": db, "web": {}}})
    guests = load(file).guests
    assert list(guests) == ["db", "web"]
    assert guests["web"].address == plan.guests["web"].address


@pytest.mark.parametrize("how", ["file", "setting"])
def test_a_release_brings_its_packages(file, how):
    write_yaml(file, {"version": 1, "release": "bookworm"})
    given = load(file) if how == "file" else load(settings=["release=bookworm"])
    assert given == load(profiles=["debian-12"])


def test_a_package_may_have_another_version(file, plan):
    write_yaml(file, {"version": 1, "packages": {"data": {"pacemaker": "3.0.1*"}}})
    packages = load(file).packages
    assert packages[Role.DATA] == plan.packages[Role.DATA] | {"pacemaker": "3.0.1*"}
    assert packages[Role.ARBITRATOR] == plan.packages[Role.ARBITRATOR]


def test_a_whole_plan_of_an_earlier_release_means_the_same(file):
    """It has no version, and lists all guests and packages."""
    write_yaml(file, SHIPPED)
    assert load(file).digest == load(DEFAULT_PLAN).digest
    write_edited(file, "packages", {"data": {"lvm2": "*"}, "arbitrator": {"corosync": "*"}})
    assert load(file).packages == {Role.DATA: {"lvm2": "*"}, Role.ARBITRATOR: {"corosync": "*"}}
    write_edited(file, "guests", {"shop": SHIPPED["guests"]["shop"]})
    assert list(load(file).guests) == ["shop"]


@pytest.mark.parametrize("version", [2, 0, "1", True, 1.5])
def test_another_version_is_refused(file, version):
    write_yaml(file, {"version": version})
    how = ", without quotes" if version == "1" else ""
    with pytest.raises(InputError, match=rf"version: found .*, write 1{how}, or update Quorate$"):
        load(file)


DB = "db: {prefers: alpha, address: 10.77.2.30, memory_mib: 128}"


@pytest.mark.parametrize(
    ("guests", "built", "said"),
    [
        ("web: {}", "web, shop", "taken from the reference plan: shop (`shop: null` removes one)"),
        ("web: {}, shop: null", "web", ""),
        (
            f"shop: ~, {DB}",
            "web, db",
            "taken from the reference plan: web (`web: null` removes one)",
        ),
        (f"web: {{}}, shop: {{}}, {DB}", "web, shop, db", ""),
        (DB, "db", "not taken from the reference plan: web, shop (`web: {}` keeps one)"),
    ],
)
def test_a_run_says_what_it_builds_beyond_the_file(file, guests, built, said):
    file.write_text(f"version: 1\nnodes: {{alpha: {{}}, bravo: {{}}}}\nguests: {{{guests}}}")
    plan = load(file)
    nodes, *others = origins(file, plan)
    assert ", ".join(plan.guests) == built
    assert nodes == "own.yml: nodes alpha, bravo, arbiter; taken from the reference plan: arbiter"
    assert others == ([f"own.yml: guests {built}; {said}"] if said else [])


def test_a_plan_without_a_version_removes_a_guest(file):
    file.write_text("guests: {shop: null}")
    assert list(load(file).guests) == ["web"]


def test_a_setting_removes_a_guest():
    plan = load(settings=["guests.web=null"])
    assert [(guest.name, guest.minor) for guest in plan.guests.values()] == [("shop", 1)]
    assert not [*origins(DEFAULT_PLAN, plan)]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("guests: {}", "guests: empty; write at least one"),
        ("nodes: {}", "nodes: empty; write at least one"),
        ("guests: {web: null, shop: null}", "guests: found {}, write guests by name"),
        ("guests: {shpo: null}", "guests.shpo: nothing to remove; .* one of web, shop"),
        ("nodes: {bravo: null}", "two nodes with `role: data`"),
        ("stack: [packages]", "stack: builds no cluster; write also network, .*, resources"),
        ("storage: shared-disk\nstack: [packages, shared_disk]", "stack: builds no cluster"),
        ("volumes: {web: {port: 22}}", "volumes.web.port: sshd listens there"),
        ("nodes: {alpha: {id: 65536}}", "nodes.alpha.id: .*write 65535 or less"),
        ("guests: {web: {volume: web_cdata}}", "LVM refuses a name with _cdata"),
        ("guests: {web: {resource: 1web}}", "web.resource: .*begins with a digit"),
        ("guests: {web: {resource: fence-alpha}}", "has the id fence-alpha already"),
        ("guests: {web: {resource: drbd-shop-clone}}", "has the id drbd-shop-clone already"),
        ("volumes: {web: {resource: ping}}", "volumes.web.resource: .*has the id ping already"),
        ("guests: {42: {}}", "guests.42: .*write a name"),
        ("guests: {~: {}}", "guests.null: .*write a name"),
        ("nodes: {2024-01-01: {}}", "nodes.2024-01-01: .*write a name"),
        ("timings: {kvm: {agent_scale: 0.0001}}", "ping.timeout_s: .*timings.kvm.agent_scale"),
        ("timings: {kvm: {monitor_scale: 0.001}}", "_monitor_s: .*timings.kvm.monitor_scale"),
        ("timings: {tcg: {agent_scale: 4}}", "unknown key, write timings.kvm.agent_scale"),
        ("guests: {web: {services: []}}", "services: .*write names of services"),
        ("guests: {web: {services: dns}}", "services: .*write names of services"),
        ("guests: {web: {services: [a b]}}", "services.0: .*write names of services"),
        ("guests: {web: {services: [dns, dns]}}", "dns is there twice"),
        ("guests: {web: {services: [http]}}", "nothing takes writes"),
        ("guests: {? LONG : {}}", "guests.x{40}…"),
        (f"guests: {{? LONG{DB}}}", "guests.x{40}…: write a name"),
        ("guests: {web: {prefers: LONG}}", "no data node 'x+…"),
        ("? LONG\n: 1", "x{40}…: unknown key"),
    ],
)
def test_a_mistake_gets_a_short_line_with_the_way_out(file, text, message):
    file.write_text(f"version: 1\n{text}".replace("LONG", "x" * 5000))
    with pytest.raises(InputError, match=message) as refused:
        load(file)
    assert len(str(refused.value)) < 900
