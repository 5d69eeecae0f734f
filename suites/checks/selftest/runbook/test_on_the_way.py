"""A step is judged by all that happens on the way, and by whether each start can succeed."""

import pytest

from suites.checks.selftest.runbook.paper import colocation, location, pairs, primitive, promotable
from suites.checks.selftest.runbook.terminal import paste

pytestmark = pytest.mark.programs
WEB, DB = primitive("web"), primitive("db")
OUT = {"alpha": pairs("instance_attributes", "alpha", standby="on")}
STICKY = pairs("meta_attributes", "web", resource_stickiness=100)
VM = primitive(
    "web", pairs("instance_attributes", "web", config="/etc/web.xml"), "ocf:heartbeat:VirtualDomain"
)
DOMAIN = "<domain><name>web</name><devices>{}</devices></domain>"


def order(first, then):
    return f'<rsc_order id="{then}-after-{first}" first="{first}" then="{then}"/>'


def clone(name, interleave):
    meta = pairs("meta_attributes", name, interleave=interleave)
    return f'<clone id="{name}-clone">{meta}{primitive(name)}</clone>'


def on_cluster_file_system(paper, interleave):
    resources = clone("dlm", "true") + clone("fs", interleave) + primitive("web", STICKY)
    orders = order("dlm-clone", "fs-clone") + order("fs-clone", "web")
    return paper.start(resources, orders, of_nodes=OUT)


@pytest.mark.parametrize("heading", ["Bring back", 'Undo "Take out"'])
def test_no_node_is_brought_back_if_the_vms_of_the_other_would_restart(two, heading):
    on_cluster_file_system(two, "false")
    for node in two.nodes:  # without the wait
        two.program(node, "quorate-safe", 'exec $PAPER/bin/quorate-safe "$@" --wait 0')
    status, output = paste(two, heading)
    assert (status, [line for line in two.changes if "standby" in line]) == (1, [])
    assert "orders it after dlm, and fs-clone lacks interleave=true" in output
    assert "web would restart on bravo: the constraint web-after-fs-clone orders it" in output

    on_cluster_file_system(two, "true")
    assert paste(two, heading).status == 0


def test_a_node_that_joins_anew_is_asked_about_too(two):
    on_cluster_file_system(two, "false").ask("act --node-down alpha")
    assert two.forecast("back alpha").restarts == ("fs", "web")


def test_a_vm_may_move_back_to_the_node_that_it_prefers(two):
    done = two.start(of_nodes=OUT).run("quorate-safe --if back alpha")
    assert done.stdout == "quorum: alpha, bravo\nweb: bravo -> alpha\nsafe\n"


def test_a_vm_that_is_ordered_after_one_that_moves_is_harmed(two):
    two.start(WEB + DB, location("db", "alpha", 50) + location("web", "alpha") + order("db", "web"))
    why = "web would restart on bravo: the constraint web-after-db orders it after db"
    assert (paste(two, "Take out"), two.changes) == ((1, f"not safe: {why}"), [])
    assert two.harms("standby alpha") == [f"disturbs: {why}"]
    for step in ("lose alpha", "move db bravo"):
        assert "interrupted on the way: web\n" in two.run(f"quorate-safe --if {step}").stdout


@pytest.mark.parametrize(("score", "is_harm"), [(1000, True), (10000, False)])
def test_a_replica_that_starts_elsewhere_may_draw_the_promoted_role(three, score, is_harm):
    scores = {"alpha": score, "bravo": 5}
    of_nodes = {n: pairs("instance_attributes", n, master_pg=own) for n, own in scores.items()}
    three.start(promotable("pg"), of_nodes=of_nodes)
    moves = "the promoted role of pg would move from alpha to charlie"
    harm = f"disturbs: {moves}, if pg on charlie gets a high promotion score"
    assert three.harms("stop bravo") == [harm] * is_harm


@pytest.mark.parametrize(("live", "harms"), [("false", 1), ("true", 0)])
def test_a_vm_that_is_pushed_to_a_third_node_is_harmed_unless_it_migrates(three, live, harms):
    web = primitive("web", pairs("meta_attributes", "web", allow_migrate=live))
    places = (
        location("db", "alpha", 900) + location("db", "bravo", 500) + location("web", "bravo", 9)
    )
    three.start(web + DB, places + colocation("web", "db", "-INFINITY"))
    found = three.harms("stop alpha")
    assert ["web would move from bravo to charlie" in harm for harm in found] == [True] * harms


@pytest.mark.parametrize(
    ("devices", "why"),
    [
        (None, "bravo has no file /etc/web.xml"),
        ("<unclosed>", "/etc/web.xml on bravo is no definition of a VM"),
        ("<interface type='bridge'><source bridge='br7'/></interface>", "bravo has no bridge br7"),
        ("<interface type='network'><source network='dmz'/></interface>", "network dmz running"),
        ("<disk><source file='/run/cd.iso'/></disk>", "bravo has no disk /run/cd.iso"),
        ("<interface type='bridge'><source bridge='eth0'/></interface>", ""),
        ("<interface type='network'><source network='default'/></interface>", ""),
        ("<disk><source dev='/dev/drbd/by-res/web/0'/></disk>", ""),
    ],
)
def test_no_node_is_taken_out_if_its_vm_cannot_start_on_the_other(two, devices, why):
    two.start(VM, location("web", "alpha", 50)).prints("", "virsh", "default\n")
    if devices:
        two.write("bravo", "/etc/web.xml", DOMAIN.format(devices))
    status, output = paste(two, "Take out")
    assert (status, bool(two.changes), why in output) == (bool(why), not why, True)


@pytest.mark.parametrize("listening", ["LISTEN 0 1 127.0.0.1:5901 0.0.0.0:*\n", ""])
def test_no_node_is_taken_out_if_the_port_of_its_vm_is_in_use_on_the_other(two, listening):
    two.start(VM, location("web", "alpha", 50)).prints("bravo", "ss", listening)
    two.write("bravo", "/etc/web.xml", DOMAIN.format("<graphics type='vnc' port='5901'/>"))
    status, output = paste(two, "Take out")
    assert (status, "port 5901 is in use on bravo" in output) == (bool(listening),) * 2


@pytest.mark.parametrize(
    ("all_gib", "free_gib", "more", "why"),
    [
        (8, 1, "", "web would need 6144 MiB of memory, and bravo has 1024 MiB left"),
        (10, 9, "", "bravo has 4096 MiB left"),
        (16, 9, "", ""),
        (16, 9, "<memoryBacking><hugepages/></memoryBacking>", "6144 MiB of huge pages"),
        (0, 0, "", "bravo does not tell its free memory"),
    ],
)
def test_no_node_is_taken_out_without_the_memory_for_its_vm(two, all_gib, free_gib, more, why):
    places = location("web", "alpha", 50) + location("shop", "bravo", 50)
    two.start(VM + VM.replace("web", "shop"), places)
    for name in ("web", "shop"):
        two.write(
            "bravo", f"/etc/{name}.xml", f"<domain><memory unit='G'>6</memory>{more}</domain>"
        )
    lines = f"MemTotal: {all_gib << 20} kB\nMemAvailable: {free_gib << 20} kB\n"
    two.write("bravo", "/proc/meminfo", lines * bool(all_gib))
    status, output = paste(two, "Take out")
    assert (status, bool(two.changes), why in output) == (bool(why), not why, True)


@pytest.mark.parametrize(
    ("source", "fstype", "serial", "is_safe"),
    [
        ("file='/etc/passwd'", "ext4", "", False),
        ("file='/etc/passwd'", "nfs4", "", True),
        ("dev='/dev/null'", "", "$(uname -n)", False),
        ("dev='/dev/null'", "", "lun7", True),
    ],
)
def test_no_vm_is_moved_onto_another_copy_of_its_disk(two, source, fstype, serial, is_safe):
    two.start(VM, location("web", "alpha", 50)).prints("", "findmnt", fstype)
    two.program("", "udevadm", f"echo ID_SERIAL={serial}")
    two.write("bravo", "/etc/web.xml", DOMAIN.format(f"<disk><source {source}/></disk>"))
    status, output = paste(two, "Take out")
    assert (status == 0, "would start with other data" not in output) == (is_safe, is_safe)


def test_what_moves_with_a_vm_is_not_missed_on_its_new_node(two):
    mount = pairs("instance_attributes", "fs", directory="/etc/")
    files = primitive("fs", mount, "ocf:heartbeat:Filesystem")
    two.start(f'<group id="site">{files}{VM}</group>', location("site", "alpha", 50))
    definition = two.write(
        "alpha", "/etc/web.xml", DOMAIN.format("<disk><source file='/etc/a'/></disk>")
    )
    assert two.harms("lose alpha") == []
    definition.write_text(DOMAIN.format("<disk><source file='/run/a'/></disk>"))
    assert two.harms("lose alpha") == ["stops: web would not start: bravo has no disk /run/a"]


def test_a_start_that_fails_ends_the_wait_and_the_standby(two):
    fails = "act --op-fail web_start_0@bravo=1 && act"
    script = f'/usr/sbin/crm_attribute "$@"; case $* in *--update*) {fails};; *) act;; esac'
    web = primitive("web", pairs("meta_attributes", "web", migration_threshold=1))
    two.start(web, location("web", "alpha", 50)).program("alpha", "crm_attribute", script)
    two.program("alpha", "quorate-safe", 'exec timeout 60 $PAPER/bin/quorate-safe "$@"')
    status, output = paste(two, "Take out")
    assert (status, two.changes) == (1, [])
    assert "web is stopped after a failed start" in output
    assert "Started alpha" in two.ask("crm_mon -1 --resource web")
