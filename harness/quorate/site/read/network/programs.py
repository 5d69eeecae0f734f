"""The programs that tell interface by interface: ifupdown, netplan, Open vSwitch and libvirt."""

import re
import shlex
from collections.abc import Iterator

from quorate.site.read.network.facts import Facts, Flaw, Settings, Step, line_flaw, with_common_flaw
from quorate.site.remedy import Code

INTERFACES = "/etc/network/interfaces"
VLAN = re.compile(r"(.+)\.\d+")


def ifupdown(facts: Facts) -> Iterator[Step]:
    """Yield a `Step` for each interface or port that ifupdown or ifupdown2 sets up at a boot."""
    yield from with_common_flaw(facts.unit_flaw("networking"), _stanza_steps(facts))


def _stanza_steps(facts: Facts) -> Iterator[Step]:
    """Yield the steps for the stanzas of /etc/network/interfaces."""
    stanzas = dict(facts.of("ifupdown"))
    general = stanzas.pop("", Settings("", facts.place))
    needed = {port for stanza in stanzas.values() for port in _stanza_ports(facts, stanza)}
    needed |= {port.rpartition(".")[0] for port in needed}
    for name, stanza in stanzas.items():
        if "iface" not in stanza:
            continue
        # ifupdown2 brings up what another interface needs.
        is_pulled = "version" in general and name in needed
        flaw = None if is_pulled else _auto_flaw(name, stanzas)
        if "bridge-ports" in stanza and "no-bridge-utils" in general:
            flaw = Flaw("ifupdown makes no bridge without the package bridge-utils")
        ports = _stanza_ports(facts, stanza)
        if "bridge-ports" in stanza or "ovs-type" in stanza or facts.kind(name) in ("bond", "vlan"):
            yield Step(stanza.place, name, flaw=flaw)
        yield from (Step(stanza.place, name, port, flaw) for port in ports)
        if master := stanza.last("bond-master"):
            yield Step(stanza.place, master, name, flaw)
        # A name such as eth0.7 is enough to make that VLAN.
        for vlan in filter(None, map(VLAN.fullmatch, (name, *ports))):
            yield from (Step(stanza.place, vlan[0], port, flaw) for port in ("", vlan[1]))


def _auto_flaw(name: str, stanzas: dict[str, Settings]) -> Flaw | None:
    """Return why ifupdown does not bring the interface `name` up at a boot, or None.

    A port of a bond brings the bond up, and a VLAN its parent.
    """
    stanza = stanzas[name]
    automatic = [other for other in stanzas.values() if "auto" in other or "hotplug" in other]
    leads = (other.last("bond-master", "vlan-raw-device") for other in automatic)
    if "auto" in stanza or name in (
        *leads,
        *(other.name.rpartition(".")[0] for other in automatic),
    ):
        return None
    if "hotplug" in stanza:
        is_card = "bond-master" in stanza
        return None if is_card else Flaw(f"{name} waits for an event, without `auto`", {}, False)
    return line_flaw(f"{name} has no line `auto`", f"auto {name}", INTERFACES)


def _stanza_ports(facts: Facts, stanza: Settings) -> list[str]:
    """Return the bridge ports, bond ports and VLAN parent that `stanza` names."""
    ports = *_bridge_ports(facts, stanza), *stanza.words("bond-slaves", "slaves", "vlan-raw-device")
    return [port for port in ports if port != "none"]


def _bridge_ports(facts: Facts, stanza: Settings) -> Iterator[str]:
    """Yield the `bridge-ports` of `stanza`, with `all`, `regex` and `glob` expanded.

    See bridge-utils-interfaces(5). ifupdown2 also has ranges, as `glob swp1-4`.
    """
    mode = ""
    for word in stanza.words("bridge-ports"):
        span = re.fullmatch(r"(.*?)\[?(\d{1,3})-(\d{1,3})]?(.*)", word)
        if word in ("regex", "noregex", "glob"):
            mode = word
        elif word == "all":
            yield from facts.cards("eth*") or ["eth*"]
        elif mode == "regex":
            yield from _interfaces_matching(facts, word) or [word]
        elif mode == "glob" and span:
            yield from (
                f"{span[1]}{number}{span[4]}" for number in range(int(span[2]), int(span[3]) + 1)
            )
        else:
            yield word


def _interfaces_matching(facts: Facts, pattern: str) -> list[str]:
    """Return the node's interfaces whose name matches the regular expression `pattern`."""
    try:
        return [name for name in facts.links if re.fullmatch(pattern, name)]
    except re.error:
        return []


def netplan(facts: Facts) -> Iterator[Step]:
    """Yield a `Step` for each interface or port that netplan sets up at a boot.

    Netplan starts its renderer itself.
    """
    entries = facts.of("netplan")
    for name, entry in entries.items():
        if entry.last("kind") in ("bridges", "bonds", "vlans"):
            yield Step(entry.place, name, flaw=_activation_flaw(entry))
        for port in entry.words("interfaces", "link"):
            yield from _netplan_ports(facts, entry, entries.get(port, Settings(port, entry.place)))


def _activation_flaw(entry: Settings) -> Flaw | None:
    """Return a flaw if netplan's `entry` has an `activation-mode`, or else None."""
    mode = entry.last("activation-mode")
    return Flaw(f"{entry.name} has `activation-mode: {mode}` in netplan") if mode else None


def _netplan_ports(facts: Facts, master: Settings, port: Settings) -> Iterator[Step]:
    """Yield a step for each interface that netplan's entry `port` gives to `master`."""
    pattern, address = port.last("match-name"), port.last("match-macaddress")
    names, flaw = [port.name], _activation_flaw(port)
    if address:
        names = facts.cards("*", address) or [address]
    elif pattern:  # a card that netplan has renamed no longer has the name that it matches
        names = facts.cards(pattern) or facts.cards(port.last("set-name")) or [pattern]
    elif "match-driver" in port:
        names = facts.cards(port.last("set-name") or "*")
        if "set-name" not in port:
            flaw = Flaw(f"netplan chooses {port.name} by its driver", is_sure=False)
    yield from (Step(port.place, master.name, name, flaw) for name in names)


def open_vswitch(facts: Facts) -> Iterator[Step]:
    """Yield the steps for the bridges and ports in the database of Open vSwitch."""
    flaw = facts.unit_flaw("openvswitch-switch", "openvswitch")
    for name, bridge in facts.of("ovs").items():
        yield from (Step(bridge.place, name, port, flaw) for port in ("", *bridge.words("ports")))


def libvirt(facts: Facts) -> Iterator[Step]:
    """Yield a step for each bridge that libvirt makes for one of its networks."""
    for name, network in facts.of("libvirt").items():
        if network.last("bridge") and not host_bridge(facts, name):
            command = Code(shlex.join(("virsh", "net-autostart", name)))
            flaw = Flaw(f"the libvirt network {name} has no autostart", {"COMMAND": command})
            yield Step(
                network.place, network.last("bridge"), flaw=None if "autostart" in network else flaw
            )


def host_bridge(facts: Facts, network: str) -> str:
    """Return the bridge that a network of libvirt uses and does not make, or ""."""
    settings = facts.of("libvirt").get(network)
    return settings.last("bridge") if settings and settings.last("forward") == "bridge" else ""
