"""What breaks the next boot of a node: its fstab, and the files of its network. See `drift/`."""

from quorate.site.drift import bridges, mounts
from quorate.site.rules.drifts import hits_of_drifts
from quorate.site.rules.hit import Hits
from quorate.site.rules.rule import Severity, rule
from quorate.site.site import Site


@rule("error")
def fstab_device_missing(site: Site) -> Hits:
    """A device of /etc/fstab is missing, so the node would not rejoin after a boot.

    After a fencing or a reboot, the node waits for the device, and then stops in emergency mode,
    without SSH. If the line is that of the root file system, that may stay read-only.

    On NODE, correct or remove the line of SOURCE in /etc/fstab. If the node can do without the
    device, the option `nofail` keeps it out of emergency mode. `findmnt --verify` checks the file.
    """
    return hits_of_drifts(mounts.missing_devices(site))


@rule("warning")
def fstab_swap_missing(site: Site) -> Hits:
    """A line of /etc/fstab names swap that the node does not have.

    The next boot waits 90 s for such a device, and the node then runs without that swap.

    On NODE, correct or remove the line of SOURCE in /etc/fstab.
    """
    return hits_of_drifts(mounts.missing_swap(site))


def _severity_of_mounts(site: Site) -> Severity:
    """Return "error" if a boot waits for a device of the cluster, or else "warning"."""
    return "error" if mounts.stop_a_boot(site) else "warning"


@rule("error", in_use=_severity_of_mounts)
def fstab_mounts_cluster_device(site: Site) -> Hits:
    """A line of /etc/fstab mounts a device of DRBD or of the cluster at a boot.

    If the device is not there yet, the boot stops in emergency mode, and the node does not rejoin.
    If it is there, the node mounts it while another one may write to it.

    On NODE, add the option `noauto` to the line of SOURCE in /etc/fstab, or remove the line.
    """
    return hits_of_drifts(mounts.cluster_devices_in_fstab(site))


@rule("error")
def bridge_lost_at_boot(site: Site) -> Hits:
    """A node has a bridge, a bond or a VLAN that its next boot does not make as it is.

    After a fencing or a reboot, a VM or an address that needs it does not start on that node, or no
    client reaches it. If a ring uses it too, the node may not rejoin.

    On NODE, write DEVICE with the ports that it has now in the network's files, so that it starts
    at a boot. On NODE, write `LINE` in FILE. On NODE, type `COMMAND`.
    """
    return hits_of_drifts(bridges.lost(site))
