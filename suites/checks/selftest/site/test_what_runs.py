"""What the check says of idle fence actions, disabled storage, guest nodes and a node's memory."""

import pytest
from lxml import etree
from quorate.fixtures import real_memory
from quorate.gate.checked import rows_of_check
from quorate.plan.sizes import Sizes
from quorate.report import site_check
from quorate.report.failover_verdict import conclusion
from quorate.report.forecast_words import event, outcome
from quorate.site.check.check import clusters
from quorate.site.check.compare import compare
from quorate.site.forecast.simulation import present
from quorate.site.read.files import find
from quorate.site.rules.catalogue import RULES
from quorate.site.site import Site
from quorate.survival.cib_edits import add_set
from quorate.survival.node_memory import headroom

from suites.checks.selftest.site.example import EXAMPLE, checked, edited
from suites.checks.selftest.site.twins import reported, twin_of

pytestmark = pytest.mark.programs


def texts(rule, folder, *edits):
    return [hit.text for hit in RULES[rule].hits(Site(find(edited(folder, *edits))))]


def after_power_cut(folder, node, *edits):
    forecasts = checked(edited(folder, *edits)).forecasts
    return next([*outcome(one)] for one in forecasts if event(one) == f"If {node} loses power now")


SECOND = "crm.txt | | primitive second stonith:fence_apc ip=192.0.2.203 plug=1 pcmk_host_list=east"
IN_ONE_LEVEL = (SECOND, "crm.txt | | fencing_topology east: fence-east,second")
WITH_KDUMP = (
    "crm.txt | | primitive dump stonith:fence_kdump pcmk_host_list=east",
    SECOND,
    "crm.txt | | fencing_topology east: fence-east,dump second",
)


@pytest.mark.parametrize(
    ("setting", "edits", "is_idle"),
    [
        ("pcmk_reboot_action=diag", (), True),
        ("pcmk_reboot_action=status", (), True),
        ("action=on", (), True),
        ("pcmk_off_action=monitor", ("crm.txt | | property stonith-action=off",), True),
        ("pcmk_reboot_action=diag", (SECOND,), True),
        ("pcmk_reboot_action=off", (), False),
        ("pcmk_off_action=monitor", (), False),
        ("action=on pcmk_reboot_action=reboot", (), False),
        ("pcmk_reboot_action=diag", ("crm.txt | | property stonith-action=off",), False),
        ("action=on", IN_ONE_LEVEL, False),
        ("action=diag", WITH_KDUMP, False),
    ],
)
def test_a_fence_action_must_switch_the_node_off(tmp_path, setting, edits, is_idle):
    edit = f"crm.txt | delay_base=15 | delay_base=15 {setting}"
    said = texts("fence-action-leaves-node-on", tmp_path, edit, *edits)
    assert said == ([f"fence-east: {setting}"] if is_idle else [])


def test_an_idle_fence_action_is_in_the_verdict_and_in_the_twin(tmp_path):
    made, _ = twin_of(tmp_path, "crm.txt | plug=1 | plug=1 pcmk_reboot_action=diag")
    assert "does not switch east off" in conclusion(checked(tmp_path / "site"))
    assert 'name="pcmk_reboot_action" value="monitor"' in made.files["cib.xml"]


DISK_STOPPED = "crm.txt | notify=true | notify=true target-role=Stopped"
VM_STOPPED = "crm.txt | =4096 | =4096 meta target-role=Stopped"
WEB = (
    "crm.txt | | primitive a Dummy meta target-role=Stopped\\nprimitive b Dummy\\nprimitive c Dummy"
)
HELD = "mail cannot run, because disk is disabled"


@pytest.mark.parametrize(
    ("edits", "said"),
    [
        ([DISK_STOPPED], [HELD]),
        (["crm.txt | notify=true | notify=true target-role=Unpromoted"], [HELD]),
        ([WEB, "crm.txt | | group web a b c"], ["c cannot run, because a is disabled"]),
        ([WEB, "crm.txt | | group web b c a"], []),
        ([WEB, "crm.txt | | order later Optional: a mail"], []),
        ([DISK_STOPPED, VM_STOPPED], []),
        ([VM_STOPPED, "crm.txt | | primitive b Dummy\\ncolocation with inf: b mail"], []),
    ],
)
def test_a_service_behind_something_disabled_is_named(tmp_path, edits, said):
    assert texts("service-held-down", tmp_path, *edits) == said


def test_the_verdict_stands_first_and_names_a_vm_that_is_held_down(tmp_path):
    view = site_check.View(with_verdict=True)
    lines = [*site_check.text(checked(edited(tmp_path, DISK_STOPPED)), view=view)]
    assert lines[1].startswith(f"  {HELD}.")
    assert lines.index("Findings") < lines.index("Forecast") < lines.index("The cluster")


GUEST_NODE = (
    "crm.txt | =4096 | =4096 meta remote-node=inner",
    "crm.txt | | primitive imap Dummy",
    "crm.txt | | location not-on-east imap -inf: east\\nlocation not-on-west imap -inf: west",
    "crm.txt | | location no-disk disks -inf: inner\\nlocation no-ping routers -inf: inner",
)


@pytest.mark.parametrize(
    ("node", "edits", "line"),
    [
        ("east", (), "Restarts on inner: imap"),
        ("west", (), "Stays on inner: imap"),
        (
            "east",
            ("crm.txt | list=east | list=other",),
            "Down (the lost node is not fenced): mail, disk, imap",
        ),
    ],
)
def test_a_service_in_a_guest_node_shares_the_fate_of_its_vm(tmp_path, node, edits, line):
    assert line in after_power_cut(tmp_path, node, *GUEST_NODE, *edits)


def test_the_verdict_names_a_service_that_restarts_with_its_vm(tmp_path):
    monitored = "crm.txt | imap Dummy | imap Dummy op monitor interval=9"
    verdict = conclusion(checked(edited(tmp_path, "WRAPPER", *GUEST_NODE, monitored)))
    assert verdict.endswith("If east loses power, imap will restart too.")


@pytest.mark.parametrize("fault", ["PACEMAKER_3", 'drbd.res | fence-peer " | # "'])
def test_with_resource_only_a_broken_handler_stops_only_a_promotion(tmp_path, fault):
    edits = fault, "drbd.res | resource-and-stonith | resource-only", "crm.txt | =120s | =90s"
    bystander = after_power_cut(tmp_path, "west", *edits)
    assert "Stays on east: mail, router, disk" in bystander
    assert "Writes wait until DRBD misses its peer: disk" in bystander
    assert any(line.startswith("Down (DRBD") for line in after_power_cut(tmp_path, "east", *edits))


@pytest.mark.parametrize("setter", ["clone checks check", ""])
def test_a_twin_leaves_out_a_rule_on_an_attribute_in_the_status(tmp_path, setter):
    site = Site(find(edited(tmp_path / "text", f"crm.txt | | {RULE_ON_PATH}\\n{setter}")))
    root = with_status(site, {"path": "up"})
    _, plan = twin_of(tmp_path, f"cib.xml | | {root}")
    assert "because nothing sets them in the lab: path" in reported(plan)


RULE_ON_PATH = "primitive check ocf:own:check\\nlocation on-path mail rule -inf: not_defined path"


def with_status(site, attributes):
    """Return the CIB of a site that has booted, and whose nodes have some more attributes."""
    root = etree.fromstring(present(site).cib)
    root.replace(root.find("configuration"), site.cib.root.find("configuration"))
    for passing in root.iter("transient_attributes"):
        add_set(passing, "instance_attributes", attributes)
    return etree.tostring(root, encoding="unicode")


def ram(size):
    return [f"{node}/meminfo | | MemTotal: {size}" for node in ("east", "west")]


@pytest.mark.parametrize("size", ["8 GiB", "8G", "8192 MiB", "8388608 kB", "0.0078125 TiB"])
def test_a_file_states_the_ram_of_a_node(tmp_path, size):
    site = Site(find(edited(tmp_path, "NO_UTILIZATION", *ram(size))))
    assert (site.ram_mib("east"), site.room_mib("west")) == (8192, 8192)


@pytest.mark.parametrize(
    ("edits", "is_tight"),
    [
        (["NO_UTILIZATION", *ram("5 GiB")], True),
        (["NO_UTILIZATION", *ram("6 GiB")], False),
        (["crm.txt | hv_memory=8192 | hv_memory=4096"], True),
        (["crm.txt | hv_memory=8192 | hv_memory=4096", *ram("8 GiB")], False),
        (["NO_UTILIZATION", *ram("3 GiB")], False),  # that is memory-short
        (["NO_UTILIZATION"], False),
    ],
)
def test_the_host_and_qemu_need_memory_too(tmp_path, edits, is_tight):
    assert bool(texts("memory-tight", tmp_path, *edits)) == is_tight


@pytest.mark.parametrize("ram_mib", [8192, 48012, 2**20])
def test_the_next_vm_fits_and_a_larger_one_does_not(ram_mib):
    next_mib = headroom([2048], ram_mib, ram_mib).next_vm_mib
    left = [headroom([2048, next_mib + more], ram_mib, ram_mib).left_mib for more in (0, 2)]
    assert left[0] >= 0 > left[1]


@pytest.mark.parametrize(
    ("vm_mib", "standing", "words"),
    [(5120, "NOT_WORSE", "the next VM may have 849 MiB"), (7168, "WORSE", "1.1 GiB too little")],
)
def test_the_gate_says_what_a_survivor_has_left(tmp_path, vm_mib, standing, words):
    larger = edited(tmp_path, f"crm.txt | hv_memory=4096 | hv_memory={vm_mib}")
    rows = rows_of_check(compare(*clusters([larger]), *clusters([EXAMPLE])))
    assert {row.standing.name for row in rows if words in row.text} == {standing}


def test_a_twin_knows_what_the_real_survivor_has_left(tmp_path):
    _, plan = twin_of(tmp_path)
    assert Sizes(plan).real_headroom(plan.data_nodes[0]) == (1952, 1873)
    real_memory.check(plan, "east")
    assert "east has 1.9 GiB left beside the host and QEMU" in reported(plan)


def test_the_capacity_test_fails_if_the_real_survivor_has_too_little(tmp_path):
    _, plan = twin_of(tmp_path, "crm.txt | hv_memory=8192 | hv_memory=4608")
    with pytest.raises(pytest.fail.Exception, match=r"the real west has 736 MiB too little"):
        real_memory.check(plan, "west")
