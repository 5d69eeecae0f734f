"""The files of systemd-networkd. See systemd.network(5) and systemd.netdev(5)."""

import shlex
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from quorate.site.read.network.facts import VIRTUAL, Facts, Flaw, Settings, Step, with_common_flaw
from quorate.site.remedy import Code

UNITS = "systemd-networkd", "systemd-networkd.socket"
USER = "systemd-network"


def steps(facts: Facts) -> Iterator[Step]:
    """Yield a `Step` for each interface or port that systemd-networkd sets up at a boot.

    Ports count only if the node has their interface now.
    """
    files = _files_with_drop_ins(facts)
    networks = [file for file in files if file.name.endswith(".network")]
    device_steps = (
        _device_step(facts, file, networks) for file in files if file.last("NetDev.Name")
    )
    yield from with_common_flaw(facts.unit_flaw(*UNITS), device_steps)
    yield from with_common_flaw(facts.unit_flaw(*UNITS), _port_steps(facts, networks))


def _files_with_drop_ins(facts: Facts) -> list[Settings]:
    """Return networkd's files in their order, with their drop-ins. /etc hides other folders."""
    main, drop_ins = dict[str, Settings](), dict[tuple[str, str], Settings]()
    for name, file in facts.of("networkd").items():
        path = PurePosixPath(name)
        if path.suffix == ".conf":
            drop_ins[path.parent.stem, path.name] = file
        else:
            main[path.name] = Settings(name, file.place)
            main[path.name].pairs += file.pairs
    for (name, _), file in sorted(drop_ins.items(), key=lambda pair: pair[0]):
        if name in main:
            main[name].pairs += [pair for pair in file.pairs if pair[0] != "mode"]
    return [main[name] for name in sorted(main)]


def _device_step(facts: Facts, netdev: Settings, networks: list[Settings]) -> Step:
    """Return the step that makes the interface of the file `netdev`, with any flaw."""
    name = netdev.last("NetDev.Name")
    network, flaw = _first_matching_network(facts, name, networks)
    if not network and name in facts.links:
        flaw = Flaw(f"no .network file matches {name}, so it stays down")
    if any(key.startswith("Match.") for key, _ in netdev.pairs):
        flaw = Flaw(f"{netdev.name} holds only on some hosts", is_sure=False)
    return Step(netdev.place, name, flaw=_permission_flaw(netdev) or flaw)


def _port_steps(facts: Facts, networks: list[Settings]) -> Iterator[Step]:
    """Yield a step for each port that the files `networks` give to a bridge, bond or VLAN."""
    chosen = {
        link.name: _first_matching_network(facts, link.name, networks)
        for link in facts.links.values()
    }
    for network in networks:
        masters = (
            network.last("Network.Bridge"),
            network.last("Network.Bond"),
            *network.words("Network.VLAN"),
        )
        for master in filter(None, masters):
            names = [name for name in chosen if _matches(facts, name, network) is not False]
            for name in names:
                first, flaw = chosen[name]
                if first and first is not network and (not flaw or flaw.is_sure):
                    flaw = Flaw(f"{master} does not get {name}, since {first.name} matches first")
                yield Step(network.place, master, name, flaw)
            if not names:
                wanted = network.words(
                    "Match.Name", "Match.MACAddress", "Match.PermanentMACAddress"
                )
                yield from (Step(network.place, master, name) for name in wanted)


def _first_matching_network(
    facts: Facts, name: str, networks: list[Settings]
) -> tuple[Settings | None, Flaw | None]:
    """Return the first of `networks` that may match the interface `name`, and any flaw of it."""
    for network in networks:
        fits = _matches(facts, name, network)
        if fits is None:
            return network, Flaw(
                f"it is not known whether {network.name} matches {name}", is_sure=False
            )
        if fits:
            is_left = network.last("Link.Unmanaged").lower() in ("yes", "true", "on", "1")
            if is_left or network.last("Link.ActivationPolicy") in (
                "manual",
                "down",
                "always-down",
            ):
                return network, Flaw(f"{network.name} does not bring {name} up")
            return network, _permission_flaw(network)
    return None, None


def _matches(facts: Facts, name: str, network: Settings) -> bool | None:
    """Return whether the [Match] of `network` fits the interface `name`; None if unknown.

    That may depend on what was not read, such as the driver.
    """
    if name not in facts.links:
        return False
    link, kind = facts.links[name], facts.kind(name)
    names = [alias for alias, other in facts.links.items() if other is link]
    known = {
        "Match.Name": names,
        "Match.MACAddress": [link.address],
        "Match.PermanentMACAddress": [link.address] if kind == "card" else [],
        "Match.Type": [kind if kind in VIRTUAL else "ether"],
        "Match.Kind": [] if kind == "card" else [kind],
    }
    keys = {key for key, _ in network.pairs if key.startswith("Match.")}
    for key in keys & known.keys():
        patterns = network.words(key)
        if "MAC" in key and kind != "card":
            return False  # a bridge, a bond and a VLAN get the address of a port only later
        if "MAC" in key:
            patterns = [word.lower().replace("-", ":") for word in patterns]
        is_hit = any(
            fnmatchcase(value, word.lstrip("!")) for value in known[key] for word in patterns
        )
        if is_hit == any(word.startswith("!") for word in patterns):
            return False
    is_masked = len(network.pairs) == 1
    if keys - known.keys() or not (keys or is_masked):
        return None
    return not is_masked


def _permission_flaw(settings: Settings) -> Flaw | None:
    """Return a flaw if networkd may not read the file of `settings`, or else None.

    networkd has a user of its own. A file may hold a key, so only its group gets the right.
    """
    mode, user, group = (*settings.words("mode"), "", "", "")[:3]
    rights = zip((user, group, USER), mode.zfill(3)[-3:], strict=True)
    if not mode or any(who == USER and digit >= "4" for who, digit in rights):
        return None
    file = shlex.quote(settings.name)
    command = Code(f"chgrp {USER} {file} && chmod g+r {file}")
    return Flaw(f"systemd-networkd may not read {settings.name}", {"COMMAND": command})
