"""One file for each interface: the profiles of NetworkManager, and the ifcfg files."""

import re
import shlex
from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate.site.read.network.facts import Facts, Flaw, Settings, Step, line_flaw
from quorate.site.read.source import Place
from quorate.site.remedy import Code

BACKUP = re.compile(r".*(~|\.(bak|old|orig|rej|save|swp|tmp|rpm(new|save|orig)|augnew|augsave))")
NO = ("false", "no", "n", "f", "0")


class Profile(NamedTuple):
    """What both forms say. A master and a parent are named by interface, or by UUID."""

    place: Place
    names: list[str]
    uuid: str
    master: str
    parent: str
    starts_ports: bool
    by_hand: Flaw | None
    flaw: Flaw | None
    is_of_manager: bool = True


def steps(facts: Facts) -> Iterator[Step]:
    """Yield a `Step` for each interface or port in NetworkManager's or Red Hat's ifcfg profiles."""
    profiles = [_read_keyfile(facts, file) for file in _files_without_backups(facts, "keyfile")]
    profiles += (_read_ifcfg(facts, file) for file in _files_without_backups(facts, "ifcfg"))
    named = {key: profile for profile in profiles for key in (*profile.names, profile.uuid) if key}

    def device(key: str) -> str:
        """Return the interface of the profile with the name or UUID `key`, or else `key`."""
        return named[key].names[0] if key in named and named[key].names else key

    for profile in profiles:
        flaw = profile.flaw or _autostart_flaw(profile, named, profiles)
        for name in profile.names:
            yield Step(profile.place, name, flaw=flaw)
            if profile.master:
                yield Step(profile.place, device(profile.master), name, flaw)
            if profile.parent:
                yield Step(profile.place, name, device(profile.parent), flaw)


def _autostart_flaw(
    profile: Profile, named: dict[str, Profile], profiles: list[Profile]
) -> Flaw | None:
    """Return why a boot does not start `profile`, also not through its master; or None."""
    if not (profile.by_hand and profile.is_of_manager):
        return profile.by_hand
    if profile.master in named and named[profile.master].starts_ports:
        return None
    if any(named.get(port.master) is profile and not port.by_hand for port in profiles):
        return Flaw(f"{profile.by_hand.text}, but its port may start it", is_sure=False)
    return profile.by_hand


def _files_without_backups(facts: Facts, program: str) -> list[Settings]:
    """Return the files of `program`, without those whose name is that of a backup."""
    return [file for name, file in facts.of(program).items() if not BACKUP.fullmatch(name)]


def _interface_names(facts: Facts, name: str, address: str) -> list[str]:
    """Return the interfaces that a profile with `name` and the MAC `address` is for.

    A profile with a name and an address is for the card that has both.
    """
    if address and facts.kind(name) in ("", "card"):
        return facts.cards(name or "*", address) or [f"{name} {address}".strip()]
    return [name] if name else []


def _read_keyfile(facts: Facts, file: Settings) -> Profile:
    """Return the profile in `file`, a keyfile of NetworkManager."""
    name, parent = file.last("connection.interface-name"), file.last("vlan.parent")
    address = file.last("ethernet.mac-address", "802-3-ethernet.mac-address")
    names = _interface_names(
        facts, name or (parent and f"{parent}.{file.last('vlan.id')}"), address
    )
    flaw, by_hand = facts.unit_flaw("NetworkManager"), None
    if not names and file.last("connection.type") in ("ethernet", "802-3-ethernet"):
        names = facts.cards()
        flaw = flaw or Flaw(f"it is not known which card {file.name} takes", is_sure=False)
    if not re.match(r"\d*00 root ", file.last("mode")):
        command = "chown root {0} && chmod 600 {0}".format(shlex.quote(file.name))
        text = f"NetworkManager ignores {file.name}, because it is not for root alone"
        flaw = flaw or Flaw(text, {"COMMAND": Code(command)})
    if file.last("connection.autoconnect").lower() in NO:
        by_hand = line_flaw(f"{file.name} has autoconnect off", "autoconnect=true", file.name)
    return Profile(
        file.place,
        names,
        file.last("connection.uuid"),
        file.last("connection.master", "connection.controller"),
        parent,
        file.last("connection.autoconnect-slaves", "connection.autoconnect-ports") in ("1", "true"),
        by_hand,
        flaw,
    )


def _read_ifcfg(facts: Facts, file: Settings) -> Profile:
    """Return the profile in `file`, an ifcfg file of Red Hat's network scripts."""
    name, address = file.last("DEVICE"), file.last("HWADDR")
    parent, by_hand = file.last("PHYSDEV"), None
    if parent and not name:
        name = f"{parent}.{file.last('VLAN_ID')}"
    if name == "?" or not (name or address):
        name = PurePosixPath(file.name).name.removeprefix("ifcfg-")
    if file.last("VLAN").lower() in ("yes", "true"):
        parent = parent or name.rpartition(".")[0]
    if file.last("ONBOOT").lower() in NO:
        by_hand = line_flaw(f"{file.name} has ONBOOT off", "ONBOOT=yes", file.name)
    units = [] if file.last("NM_CONTROLLED").lower() in NO else ["NetworkManager"]
    return Profile(
        file.place,
        _interface_names(facts, name, address),
        file.last("UUID"),
        file.last("BRIDGE") or file.last("MASTER", "TEAM_MASTER"),
        parent,
        file.last("AUTOCONNECT_SLAVES").lower() in ("yes", "true"),
        # The script of a bond brings up each of its ports.
        None if file.last("MASTER") and facts.starts("network") else by_hand,
        facts.unit_flaw(*units, "network"),
        is_of_manager=facts.starts(*units),
    )


def wicked(facts: Facts) -> Iterator[Step]:
    """Yield a `Step` for each interface or port that SUSE's ifcfg files set up at a boot.

    In these files, the master names its ports.
    """
    for file in _files_without_backups(facts, "suse"):
        name, flaw = PurePosixPath(file.name).name.removeprefix("ifcfg-"), facts.unit_flaw("wicked")
        if file.last("STARTMODE") in ("", "manual", "off"):
            text = f"{file.name} does not start it"
            flaw = flaw or line_flaw(text, "STARTMODE=auto", file.name)
        keys = {key for key, _ in file.pairs} - {"mode", "STARTMODE"}
        ports = (port for key in sorted(keys) for port in file.last(key).split())
        yield from (Step(file.place, name, port, flaw) for port in ("", *ports))
