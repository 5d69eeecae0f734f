"""A node whose next boot lacks something: a mount, a bridge, a card, or the shared disk."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from string import Template
from typing import Any, Literal, NamedTuple

from pydantic.dataclasses import dataclass

from quorate.faults.fault import NodeFault
from quorate.faults.links import card_of
from quorate.faults.shared_disk import DRIVER, FIND, READABLE
from quorate.plan.features import require_features
from quorate.plan.plan import Plan
from quorate.record.events import ExpectedError
from quorate.record.expected_lines import Alarm

KEPT = "/var/quorate.boot"
"""Has what the revert needs, and the id of the boot in which the fault was injected."""
UNIT = "/etc/systemd/system/quorate-boot.service"
BOOT_ID = "/proc/sys/kernel/random/boot_id"
NETWORK = "/etc/systemd/network"
LINK = f"{NETWORK}/10-quorate.link"
MISSING, RENAMED = "/dev/disk/by-label/backup", "enp9s0"
CONNECT = "{ ! systemctl is-active --quiet pacemaker || drbdadm adjust all; }"
"""DRBD stays StandAlone if its address was missing at its start. Its agent reports no failure."""


def _install_boot_unit(command: str, settings: str) -> str:
    """Return a shell command that installs a unit to run `command`; `settings` say when."""
    unit = f"[Unit]\nDefaultDependencies=no\n{settings}\nExecStart={command}"
    return f"cat > {UNIT} <<end && systemctl --quiet --no-reload enable {UNIT}\n{unit}\nend"


class Lack(NamedTuple):
    """One thing that a boot lacks. The commands run on the node."""

    what: str
    prepare: str
    shows: str
    """Succeeds if the node has booted without it."""
    repair: str
    """Restores the files. On a node that has booted, it also does what an administrator would."""
    errors: str
    features: tuple[str, ...] = ()


LACKS = {
    "mount": Lack(
        f"{MISSING}, which its fstab names",
        f"cp -p /etc/fstab {KEPT}/ || exit\n"
        f"echo {MISSING} /mnt ext4 x-systemd.device-timeout=10 0 0 >> /etc/fstab\n"
        + _install_boot_unit(  # the harness stands for an administrator at the emergency console
            "/usr/sbin/sshd -D",
            "Wants=systemd-networkd.service\n[Install]\nWantedBy=emergency.target\n"
            "[Service]\nRuntimeDirectory=sshd\nRuntimeDirectoryPreserve=yes\nKillMode=process",
        ),
        "systemctl is-active --quiet emergency.target",
        f"cp -p {KEPT}/fstab /etc/fstab && systemctl daemon-reload && "
        "{ ! systemctl is-active --quiet emergency.target || systemctl --no-block default; }",
        r"^systemd: (.*by\\x2dlabel-backup|Timed out waiting for device|Dependency failed for )"
        r"|^sshd\S*: error: mm_reap: ",  # the revert ends the emergency's sshd during a login
    ),
    "bridge": Lack(
        "the bridge of its guests",
        f"mv {NETWORK}/*.netdev {KEPT}/",
        "! test -e /sys/class/net/$lan/brport",
        f"mv {KEPT}/*.netdev {NETWORK}/; networkctl reload && networkctl reconfigure $lan",
        r"^(systemd-networkd|corosync|ping\(\S+\)|pacemaker-execd): ",
    ),
    "card": Lack(
        f"its card $card, which now has the name {RENAMED}",
        f"printf '[Match]\\nOriginalName=$card\\n[Link]\\nName={RENAMED}\\n' > {LINK}",
        f"test -e /sys/class/net/{RENAMED}",
        f"rm -f {LINK}; udevadm control --reload; ! test -e /sys/class/net/{RENAMED} || "
        f"{{ ip link set {RENAMED} name $card && networkctl reconfigure $card && "
        f"until ip -4 address show $card | grep -q inet; do sleep 1; done && {CONNECT}; }}",
        r"^(corosync|drbd\(\S+\)|kernel: drbd|pacemaker-(controld|execd)): ?",
        ("backplane", "drbd"),
    ),
    "shared disk": Lack(
        "the shared disk",
        f"{FIND} && echo ${{slot##*/}} > {KEPT}/card || exit\n"
        + _install_boot_unit(
            f"/bin/sh -c 'cat {KEPT}/card > {DRIVER}/unbind'",
            f"RequiresMountsFor={KEPT}\nBefore=sysinit.target\n[Install]\nWantedBy=sysinit.target\n"
            "[Service]\nType=oneshot",
        ),
        f"! {READABLE}",
        f"test -e {DRIVER}/$(cat {KEPT}/card) || cat {KEPT}/card > {DRIVER}/bind",
        r"^(sbd: |udevadm: |lvm: (Cannot access device|No device set up for arg) )",
        ("shared disk",),
    ),
}


@dataclass(frozen=True)
class BrokenBoot(NodeFault):
    """From its next boot on, a node lacks something. Nothing shows until then.

    With `mount`, its fstab names a missing device, and it ends in emergency mode. With `bridge`, no
    file makes the bridge of its guests. With `card`, that of the backplane gets another name. With
    `shared disk`, the storage is late. The revert repairs it without another boot.

    Example:
        with inject(BrokenBoot(host, "bridge")):
            with inject(PowerOff(host)):
                cluster.wait_until(fenced(host))
            cluster.holds(runs_on(guest, peer))
    """

    lacks: Literal["mount", "bridge", "card", "shared disk"]
    _: KW_ONLY
    kind: Literal["broken_boot"] = "broken_boot"

    NAME = "boot of $node without its $lacks"
    INJECT = f"mkdir {KEPT} && cp {BOOT_ID} {KEPT}/id || exit\n{{ $prepare\n}} && sync"
    BITES = f"test -e {KEPT}/id && {{ grep -qf {BOOT_ID} {KEPT}/id || $shows; }}"
    GONE = f"! test -e {KEPT} && ! {{ $shows; }}"
    LIFT = f"""test -e {KEPT} || exit 0
rm -f {UNIT} /etc/systemd/system/*.wants/quorate-boot.service
{{ $repair; }} && rm -r {KEPT}"""

    disturbs_guests = False
    ends_with_boot = False

    def check_fit(self, plan: Plan) -> None:
        """Raise Unsupported if the cluster does not have what the boot shall lack."""
        require_features(plan.topology, LACKS[self.lacks].features, self.name)
        super().check_fit(plan)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the commands of the `Lack`, for this node's cards."""
        cards = {"lan": card_of(self.node, "lan"), "card": self.node.interfaces.get("backplane")}
        texts = LACKS[self.lacks]._asdict().items()
        return {key: Template(str(text)).safe_substitute(cards) for key, text in texts}

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that the node logs when it boots with that lack."""
        why = f"{self.node} has booted without {self.words(plan)['what']}"
        yield self.logs(LACKS[self.lacks].errors, why, Alarm.FAILED_AGENT)
