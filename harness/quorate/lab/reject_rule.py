"""libvirt closes each network with a rule of iptables, for which some kernels lack a module."""

import shutil

from quorate.command import run

REMEDY = (
    "the kernel needs the modules nft_compat and ipt_REJECT; on RHEL, Rocky or AlmaLinux, type "
    "`dnf install kernel-modules-extra-$(uname -r)`"
)


def require() -> None:
    """Check that the kernel takes a REJECT rule, by trying one in a new network namespace.

    Without iptables, libvirt uses nftables.

    Raises:
        LabError: it is refused.
    """
    if shutil.which("iptables"):
        rule = ("iptables", "--wait", "--append", "FORWARD", "--jump", "REJECT")
        run(["unshare", "--net", *rule], hint=REMEDY, deadline_s=20)
