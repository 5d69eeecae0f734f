"""DRBD 9 with a diskless tiebreaker outside Pacemaker, as edits of the lab's healthy cluster."""

import pytest
from quorate.site.monitor import monitor
from quorate.site.monitor.monitor import Status

from suites.checks.selftest.site.collected import visits

NODES, PRIMARIES = ("alpha", "bravo", "arbiter"), {"web": "alpha", "shop": "bravo"}
FILE = """resource {name} {{
device minor {minor}; meta-disk internal;
options {{ quorum majority; on-no-quorum suspend-io; }}
net {{ ko-count 3; ping-int 1; }} disk {{ c-min-rate 30M; }}
on alpha {{ node-id 0; disk /dev/vg_guests/{name}; address 10.77.1.11:779{minor}; }}
on bravo {{ node-id 1; disk /dev/vg_guests/{name}; address 10.77.1.12:779{minor}; }}
on arbiter {{ node-id 2; disk none; address 10.77.1.13:779{minor}; }}
connection-mesh {{ hosts alpha bravo arbiter; }}
}}"""
UNIT = (
    "arbiter/systemctl_show.txt | drbd.service\nUnitFileState={} | drbd.service\nUnitFileState={}"
)


def shown(node, name):
    """`drbdsetup show`, with what drbdadm adds for a host without a disk."""
    own, of_peer = ("diskless yes;", "") if node == "arbiter" else ("", "bitmap no;")
    return f"""resource "{name}" {{
options {{\nquorum majority;\non-no-quorum suspend-io;\n}}
_this_host {{\nvolume 0 {{\ndisk {{\n{own}\n}}\n}}\n}}
connection {{\nvolume 0 {{\ndisk {{\nbitmap yes; # default\n}}\n}}\n}}
connection {{\nvolume 0 {{\ndisk {{\n{of_peer}\n}}\n}}\n}}
}}
"""


def status(node, name, apart, has_quorum):
    """`drbdsetup status --verbose`."""

    def role(of):
        return "Primary" if PRIMARIES[name] == of else "Secondary"

    def disk(of, prefix=""):
        return f"Diskless {prefix}client:yes" if of == "arbiter" else "UpToDate"

    held, quorum = ("no", "yes") if has_quorum else ("quorum", "no")
    text = f"{name} node-id:{NODES.index(node)} role:{role(node)} suspended:{held}\n"
    text += f"  volume:0 minor:1 disk:{disk(node)} quorum:{quorum}\n"
    for peer in (peer for peer in NODES if peer != node):
        state = "Connecting role:Unknown" if peer in apart else f"Connected role:{role(peer)}"
        text += f"  {peer} node-id:{NODES.index(peer)} connection:{state}\n"
        text += f"    volume:0 peer-disk:{'DUnknown' if peer in apart else disk(peer, 'peer-')}\n"
    return f"{text}\n"


def alerts(*edits, cut=()):
    """`cut` has the pairs of nodes that have no connection."""
    base = [UNIT.format("disabled", "enabled"), "*/running/kernels.out | 8.4.11 | 9.3.3"]
    base += ["*/running/drbd-version.out | ALL | version: 9.3.3 (api:2/proto:118-124)"]
    for minor, name in enumerate(PRIMARIES, 1):
        file = FILE.format(name=name, minor=minor)
        base += (f"{node}/etc/drbd.d/{name}.res | ALL | {file}" for node in NODES)
    for node in NODES:
        apart = {end for pair in cut if node in pair for end in pair} - {node}
        states = "".join(status(node, name, apart, len(apart) < 2) for name in PRIMARIES)
        settings = "".join(shown(node, name) for name in PRIMARIES)
        base += [f"{node}/drbd-status.txt | ALL | {states}"]
        base += [f"{node}/running/drbdsetup-show.out | ALL | {settings}"]
    return monitor.judged(visits(*base, *edits)).alerts


def test_a_healthy_cluster_gives_no_alert():
    assert alerts() == []


@pytest.mark.parametrize("unasked", [[], ["bravo/drbd-status.txt | GONE |"]], ids=["all", "alpha"])
def test_without_the_tiebreaker_no_vm_fails_over(unasked):
    found = alerts(*unasked, cut=[("alpha", "arbiter"), ("bravo", "arbiter")])
    down = [
        one for one in found if (one.rule, one.status) == ("service-stays-down", Status.CRITICAL)
    ]
    subjects = {",".join(alert.subject.split(",")[:2]) for alert in down}
    assert {"web,alpha", "shop,alpha", "web,bravo", "shop,bravo"} <= subjects
    assert "1 of 2 replicas, and needs 2, without the tiebreaker arbiter" in down[0].text


def test_a_primary_that_holds_its_writes_is_critical_now():
    found = alerts(cut=[("alpha", "bravo"), ("bravo", "arbiter")])
    [held] = (one for one in found if one.rule == "drbd-holds-writes")
    assert held.status == Status.CRITICAL
    assert "drbd-shop: bravo has lost DRBD's quorum (suspended:quorum, quorum:no)" in held.text


def test_a_tiebreaker_that_no_boot_brings_up_is_told_and_the_remedy_clears_that():
    disabled = UNIT.format("enabled", "disabled")
    found = alerts(disabled)
    assert {one.rule for one in found} == {"replica-not-started"}
    assert all("type `systemctl enable --now drbd` there" in one.remedy for one in found)
    targets = (f"\\nNames=drbd@{name}.target\\nUnitFileState=enabled" for name in PRIMARIES)
    assert alerts(disabled, *(f"arbiter/running/units.out | | {each}" for each in targets)) == []


def test_the_service_still_competes_on_a_node_with_a_disk():
    [alert] = alerts(UNIT.format("disabled", "enabled").replace("arbiter/", "bravo/"))
    assert alert.rule == "service-competes"
    assert alert.remedy.startswith("On bravo, type `systemctl disable drbd`.")


def test_no_bitmap_for_a_peer_is_a_drift_without_a_diskless_host():
    found = alerts("*/etc/drbd.d/web.res | disk none; | disk /dev/vg_guests/web;")
    assert any("web on alpha runs with bitmap no" in one.text for one in found)


@pytest.mark.parametrize(("utils", "is_told"), [("9.22.0", True), ("9.34.0", False)])
def test_the_handler_is_blamed_only_with_old_tools(utils, is_told):
    fencing = 'net { fencing resource-only; } handlers { fence-peer "/lib/crm-fence-peer.9.sh"; }'
    found = alerts(
        f"*/etc/drbd.d/web.res | meta-disk internal; | meta-disk internal; {fencing}",
        f"*/running/packages.out | drbd-utils 9.22.0 | drbd-utils {utils}",
    )
    remedies = [one.remedy for one in found if one.rule == "handler-misreads-cib"]
    assert bool(remedies) == is_told
    assert not any("quorate fence-peer" in remedy for remedy in remedies)
