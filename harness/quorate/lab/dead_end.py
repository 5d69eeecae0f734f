"""Refuses at once what the user's own VM sends to machines that the lab does not have.

Without a route, Linux answers about once a second (ip_error() in net/ipv4/route.c), and a missing
neighbour never does. Each name lookup would wait for seconds, and lengthen the VM's outage. So its
packets get a route to a bridge without ports, and libvirt's firewall rejects them on the way there.
"""

from pathlib import Path

from quorate.command import run
from quorate.plan.plan import Plan
from quorate.services.connection import LAB_BRIDGE as LAN, address_of

DEAD_END, TABLE = "dead-end", "9"
SETTINGS = {
    "icmp_ratemask": "0",
    f"conf/{LAN}/proxy_arp": "1",  # for a name server in the VM's own subnet
    f"neigh/{LAN}/proxy_delay": "0",
}


def add(plan: Plan) -> None:
    """Add routes that refuse what the user's own VM, if any, sends to machines outside the lab.

    Call it in a new lab, once its networks exist.

    Raises:
        LabError: this thread is in no lab, or the kernel refuses a route.
    """
    if not (vm := plan.own_vm):
        return
    present = {guest.address for guest in plan.guests.values()}
    present.update(node.addresses["lan"] for node in plan.nodes.values())
    for command in (
        f"rule add from {address_of(vm)} iif {LAN} lookup {TABLE} priority 100",
        f"rule add iif {LAN} lookup {TABLE} priority 40000",  # after `main`: for further addresses
        f"link add {DEAD_END} up type bridge",
        f"route add default dev {DEAD_END} table {TABLE}",
        *(f"route add throw {address} table {TABLE}" for address in sorted(present)),
    ):
        run(["ip", *command.split()], hint="the kernel needs CONFIG_IP_MULTIPLE_TABLES")
    for name, value in SETTINGS.items():
        Path("/proc/sys/net/ipv4", name).write_text(value)
