"""A plan, and the files that the lab installs for it, describe the same cluster."""

import pytest
from quorate.judge import limits
from quorate.plan.load import PROFILES, load
from quorate.plan.plan import Acceleration
from quorate.site.check.check import clusters
from quorate.site.site import Site
from quorate.site.topology.topology import topology_of
from quorate.target.target import running_plan

from suites.checks.selftest.fake_lab import installed_files

KVM, TCG = Acceleration
NOT_IN_BOTH = {"from_templates", "gateways", "resources", "settings", "resync_floors_kib"}
PLANS = [
    *((file.stem, KVM) for file in sorted(PROFILES.glob("*.yml"))),
    ("debian-13", TCG),
    ("three-hosts shared-disk", KVM),
    ("two-nodes shared-disk", KVM),
    ("corosync.token_ms=10000 corosync.token_coefficient_ms=650 drbd.ping_int_s=10", KVM),
    ("guests.shop.prefers=alpha ping.enabled=false", KVM),
]


def site_of(lab, folder):
    folder.mkdir()
    for name, text in installed_files(lab).items():
        (folder / name).write_text(text)
    return Site(*clusters([folder]))


def in_files(topology):
    """Return all but what these files lack: the lab's access, releases, sizes, guests' insides."""
    found = topology.model_dump(mode="json", exclude=NOT_IN_BOTH)
    del found["timers"]["boot_s"], found["releases"], found["sizes_mib"]
    found["qdevices"] = [(q["votes"], q["addresses"]["lan"]) for q in found["qdevices"].values()]
    found["fencing"]["devices"].pop("fence-sbd", None)  # a plan lists those that switch power
    for node in found["nodes"].values():
        del node["interfaces"]
        node["addresses"].pop("mgmt", None)
    for volume in found["volumes"].values():
        del volume["thin"]  # only LVM knows it
    for guest in found["guests"].values():
        del guest["services"]
        if topology.storage == "shared-disk":  # Pacemaker does not know its partitions
            guest["volume"] = found["volumes"] = None
    return found


@pytest.mark.parametrize(("options", "accel"), PLANS)
def test_both_have_the_same_topology_and_limits(lab, tmp_path, options, accel):
    settings = [word for word in options.split() if "=" in word]
    lab.plan = load(profiles=[] if settings else options.split(), settings=settings)
    lab.accel = accel
    addresses = {name: str(guest.address) for name, guest in lab.plan.guests.items()}

    planned, read = lab.topology, topology_of(site_of(lab, tmp_path / "site"), addresses)

    assert in_files(read) == in_files(planned)
    assert limits.load(timers=read.timers) == limits.load(timers=planned.timers)

    lab.found = read
    assert running_plan(lab).model_dump() == lab.plan.model_dump()
    assert in_files(lab.topology) == in_files(planned)
