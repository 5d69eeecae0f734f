"""Twins with GFS2 or OCFS2. Pacemaker's scheduler places each."""

import textwrap

import pytest
from quorate.errors import InputError
from quorate.fixtures.stack import dlm, layers
from quorate.paths import CHECKOUT
from quorate.plan.load import load
from quorate.site.check.check import clusters
from quorate.site.forecast.simulation import present
from quorate.site.twin import folder, make
from quorate.site.twin.reading import read_back

pytestmark = pytest.mark.programs
NODES = """node 1: east
node 2: west
primitive power stonith:fence_apc ip=192.0.2.9 pcmk_host_map="east:1;west:2"
property cluster-name=a-long-name-of-a-cluster
"""
MOUNT = """primitive store Filesystem device={} directory=/vms fstype={}
clone stores store meta interleave=true
"""
DLM = """primitive gfs-locks ocf:pacemaker:controld
clone locks gfs-locks meta interleave=true
order after-locks Mandatory: locks stores
"""
DRBD = """primitive disk ocf:linbit:drbd drbd_resource=vms
clone disks disk meta promotable=true promoted-max=2 notify=true
order after-disks Mandatory: disks:promote stores:start
colocation on-disks inf: stores disks:Promoted
"""
VMS = """primitive mail VirtualDomain config=/vms/mail.xml
primitive web VirtualDomain config=/vms/web.xml
order after-stores Mandatory: stores mail
"""


@pytest.fixture
def twin(tmp_path):
    def write(*parts):
        (tmp_path / "crm.txt").write_text(NODES + "".join(parts))
        made = make.make(*clusters([tmp_path / "crm.txt"]))
        folder.write(made, tmp_path / "twin")
        return load(tmp_path / "twin"), read_back(made.files)

    return write


@pytest.mark.parametrize(
    ("below", "device", "fstype", "storage"),
    [(DRBD, "/dev/drbd0", "gfs2", "drbd"), ("", "/dev/sdx", "ocfs2", "shared-disk")],
    ids=["two primaries", "shared disk"],
)
def test_vms_share_one_real_file_system(twin, below, device, fstype, storage):
    plan, site = twin(MOUNT.format(device, fstype), DLM, below, VMS)
    [volume] = plan.volumes.values()
    script = "\n".join(layers.layer_commands(plan, volume))

    assert plan.storage == storage
    assert "linux-image-amd64" in plan.packages_of(plan.data_nodes[0])
    assert site.cib.resources["store"].params["fstype"].text == fstype
    assert site.cib.resources["gfs-locks"].params["daemon"].text == "dlm_controld"
    assert sorted(present(site).running["store"]) == ["east", "west"]
    assert (script.count(f"mkfs.{fstype}"), script.count(".img")) == (1, 2)
    assert site.corosync.totem["cluster_name"].value == "a-long-name-of-a"
    assert any(line.endswith(": web after store") for line in plan.twin.replaced)


def test_mount_alone_gets_a_vm_and_dlm(twin):
    plan, site = twin(MOUNT.format("/dev/drbd0", "ocfs2"), DRBD)
    before = {end.id for end in site.constraints.firm_orders.leaders("with-store")}

    assert before == {"store", "disk", "lab-dlm"}
    assert any("Pacemaker starts DLM" in line for line in plan.twin.replaced)


def test_mount_on_both_nodes_is_no_sign_of_a_service(twin):
    service = "primitive site nginx configfile=/vms/nginx.conf\n"
    plan, _ = twin(MOUNT.format("/dev/sdx", "gfs2"), DLM, service)

    assert plan.disk_of(plan.guests["site"]).fstype == "gfs2"
    assert [sign.split()[0] for sign in plan.guests["site"].signs] == ["address"]


def test_file_system_that_fences_by_itself_is_refused(twin):
    with pytest.raises(InputError, match="neither DLM nor STONITH"):
        twin(MOUNT.format("/dev/sdx", "ocfs2"), VMS, "property stonith-enabled=false\n")


def test_twin_names_the_fix_for_dlm_and_runs_the_command_of_the_manual(twin):
    plan, _ = twin(MOUNT.format("/dev/sdx", "gfs2"), DLM, VMS)

    assert "dlm" in plan.stack
    assert any("On Debian 13 that needs a fix" in line for line in plan.twin.replaced)
    assert textwrap.indent(dlm.LINK, "    ") in (CHECKOUT / "docs/findings.md").read_text()
