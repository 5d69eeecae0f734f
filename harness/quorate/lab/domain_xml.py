"""libvirt's XML definitions of networks and machines, and changes to them."""

from pathlib import Path

from lxml import etree

from quorate.plan.own_vm import gateway_of
from quorate.plan.plan import Plan

POOL = """<pool type='dir'><name>lab</name><target><path>{}</path></target></pool>"""
NETWORK = """<network><name>{0}</name><bridge name='lab-{0}' stp='off' delay='0'/>
<ip address='{1}' netmask='{2}'>{3}</ip>{4}</network>"""
LEASES = "<dhcp><range start='{}' end='{}'/>{}</dhcp>"


def network_of(plan: Plan, name: str) -> str:
    """Return libvirt's XML for the network `name` of `plan`.

    On `lan`, the hypervisor is also the router of the user's own VM.
    """
    leases, router = leases_of(plan) if name == "mgmt" else "", ""
    if name == "lan" and (vm := plan.own_vm):
        lease, gateway = (
            f"<dhcp><host mac='{vm.mac}' ip='{vm.address}'/></dhcp>",
            gateway_of(plan, vm),
        )
        if gateway.ip == plan.gateway(name):
            leases = lease
        else:
            router = f"<ip address='{gateway.ip}' netmask='{gateway.netmask}'>{lease}</ip>"
    return NETWORK.format(name, plan.gateway(name), plan.segment(name).netmask, leases, router)


def leases_of(plan: Plan) -> str:
    """Return the DHCP element of the management network: a fixed address for each node's card."""
    cards = [(plan.mac(node, "mgmt"), node.addresses["mgmt"]) for node in plan.nodes.values()]
    hosts = "".join(f"<host mac='{mac}' ip='{address}'/>" for mac, address in cards)
    return LEASES.format(plan.networks["mgmt"][2], plan.networks["mgmt"][-2], hosts)


def uses_kvm(domain_xml: str) -> bool:
    """Return whether a machine runs under KVM."""
    return etree.fromstring(domain_xml.encode()).get("type") == "kvm"


def card_of(domain_xml: str, mac: str) -> etree._Element:
    """Return the interface element with a MAC address.

    Raises:
        LookupError: the machine has no such card.
    """
    tree = etree.fromstring(domain_xml.encode())
    card = tree.find(f"devices/interface/mac[@address='{mac}']/..")
    if card is None:
        raise LookupError(f"no network card {mac}")
    return card


def with_appended_consoles(domain_xml: str) -> str:
    """Return the definition with console files that are appended to at the next start.

    The console of a fenced machine so keeps its last lines from before the fence. A restored
    machine uses the definition saved with its memory, and starts its files anew.
    """
    tree = etree.fromstring(domain_xml.encode())
    for device in ("serial", "console", "channel"):
        for source in tree.findall(f"devices/{device}/source[@path]"):
            source.set("append", "on")
    return etree.tostring(tree, encoding="unicode")


def without_backing(domain_xml: str) -> str:
    """Return the definition without backing files, so that libvirt reads them from the disks."""
    tree = etree.fromstring(domain_xml.encode())
    for disk in tree.findall("devices/disk"):
        for backing in disk.findall("backingStore"):
            disk.remove(backing)
    return etree.tostring(tree, encoding="unicode")


def with_kernel(domain_xml: str, kernel: Path, initrd: Path) -> str:
    """Return the definition with another kernel for a direct boot."""
    tree = etree.fromstring(domain_xml.encode())
    for name, file in (("kernel", kernel), ("initrd", initrd)):
        for element in tree.findall(f"os/{name}"):
            element.text = str(file)
    return etree.tostring(tree, encoding="unicode")


def with_link(card: etree._Element, *, up: bool) -> str:
    """Return the XML of a card with its cable plugged or pulled."""
    for link in card.findall("link"):
        card.remove(link)
    etree.SubElement(card, "link", state="up" if up else "down")
    return etree.tostring(card, encoding="unicode")
