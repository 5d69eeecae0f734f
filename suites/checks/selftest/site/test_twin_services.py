"""Twins of clusters whose services run on the nodes."""

import pytest
from quorate.build.component import load_stack
from quorate.errors import InputError
from quorate.faults.operations import Move
from quorate.fixtures.stack import node_services, shared_disk
from quorate.site.forecast.simulation import present, settle
from quorate.site.twin.reading import read_back

from suites.checks.selftest.site.twins import reported, succeeds, twin_of

pytestmark = pytest.mark.programs
TWO = "node 1: east\nnode 2: west\n"
WEB = """primitive front IPaddr2 ip=192.0.2.80 nic=bond0
primitive site systemd:httpd
group web front site
"""
DATABASE = """primitive lun Filesystem device=/dev/mapper/san directory=/pg fstype=xfs
primitive server pgsql pgdata=/pg/data
group db lun server
"""
DRBD = """primitive disk ocf:linbit:drbd drbd_resource=r0
clone disks disk meta promotable=true notify=true
colocation with-disk inf: share disks:Promoted
order after-disk Mandatory: disks:promote share:start
rsc_defaults resource-stickiness=100
primitive export systemd:export
group share store export
"""
MOUNTED = f"{DRBD}primitive store Filesystem device=/dev/drbd0 directory=/srv fstype=xfs\n"
RAW = f"{DRBD}primitive store iSCSILogicalUnit path=/dev/drbd0\n"


def agents(made):
    return {resource.id: resource.type for resource in read_back(made.files).resources}


def test_web_server_on_three_nodes_with_odd_names(tmp_path, lab):
    nodes = "node 1: 1st\nnode 2: web_b\nnode 3: 192.0.2.3\nlocation home web 5: web_b\n"
    made, plan = twin_of(tmp_path, crm=nodes + WEB)
    lab.plan, web = plan, plan.guests["web"]
    lab.shell.answer("", "")

    node_services.install(lab)

    assert (web.nodes, web.prefers) == (("1st", "web-b", "lab-node3"), "web-b")
    assert (web.kind, web.signs, plan.storage) == ("resource", (f"address {web.address}",), "none")
    assert agents(made) == {"front": "IPaddr2", "site": "apache", "lab-fence": "fence_virt"}
    assert "192.0.2." not in "".join(made.files.values())
    config = read_back(made.files).cib.resources["site"].params["configfile"].text
    assert f"Listen {web.address}:80".encode() in lab.shell.files["lab-node3", config]
    assert node_services.COMPONENT in load_stack(plan.stack)


def test_database_gets_the_shared_disk_and_an_address(tmp_path):
    made, plan = twin_of(tmp_path, crm=TWO + WEB + DATABASE)

    real = {"lun": "Filesystem", "server": "pgsql", "lab-address-db": "IPaddr2"}
    assert real.items() <= agents(made).items()
    assert [guest.services for guest in plan.guests.values()] == [("http",), ("postgresql",)]
    assert "postgresql" in plan.packages["data"]
    assert shared_disk.COMPONENT in load_stack(plan.stack)
    assert "does not fail over: /dev/mapper/san of lun" in reported(plan)


@pytest.mark.parametrize(("crm", "kind"), [(MOUNTED, "resource"), (RAW, "vm")], ids=["fs", "raw"])
def test_service_moves_and_fails_back_whatever_is_added(tmp_path, crm, kind):
    made, plan = twin_of(tmp_path, crm=f"{TWO}{crm}location home share 350: east\n")
    [guest], (east, west) = plan.guests.values(), plan.data_nodes
    site, cib = read_back(made.files), tmp_path / "cib.xml"
    state, move, hosts = present(site), Move(guest, west, source=east), []

    for step in ("INJECT", "LIFT"):
        cib.write_bytes(state.cib)
        assert succeeds(move, step, plan, cib)
        state = settle(site, cib.read_bytes())
        hosts += state.running[guest.resource]

    assert (guest.kind, move.words(plan)["resource"], hosts) == (kind, "share", ["west", "east"])


def test_address_without_a_colocation_stays_free_to_leave_its_server(tmp_path):
    made, plan = twin_of(tmp_path, crm=TWO + WEB.replace("group web front site", ""))

    assert [*plan.guests] == ["site"]
    assert "rsc_colocation" not in made.files["cib.xml"]
    assert "to chance whether all resources start" in reported(plan)


def test_third_replica_is_named_and_banned(tmp_path):
    made, plan = twin_of(tmp_path, crm=f"{TWO}node 3: north\n{MOUNTED}")

    assert plan.guests["share"].nodes == plan.volumes["r0"].nodes == ("east", "west")
    assert "north" not in made.files["drbd.res"]
    assert "disks from north" in reported(plan)


@pytest.mark.parametrize(
    ("crm", "reason"),
    [
        (f"node 3: c\nnode 4: d\n{WEB}", "it has 4 nodes"),
        ("primitive proxy systemd:haproxy\nclone proxies proxy\n", "only clones"),
        (
            f"{WEB.replace('group web front site', '')}colocation apart -inf: site front\n",
            "without front",
        ),
    ],
    ids=["four nodes", "clones", "apart"],
)
def test_refusal_has_the_true_reason(tmp_path, crm, reason):
    with pytest.raises(InputError, match=reason):
        twin_of(tmp_path, crm=TWO + crm)
