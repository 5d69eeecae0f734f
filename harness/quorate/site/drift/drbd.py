"""What DRBD has loaded, against the node's files, and the blocks in which its copies differ."""

import re
from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from quorate.site.drbd import replication
from quorate.site.drift.drift import Drift
from quorate.site.names import node_named
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.drbd import CONNECTIONS, Drbd
from quorate.site.read.drbd_show import Loaded, LoadedResource
from quorate.site.read.drbd_status import GOOD, views
from quorate.site.read.sections import Directive
from quorate.site.secrets import MASK
from quorate.site.site import Site

ADJUSTED = ("size", "al-extents", "cpu-mask", "resync-after", "rs-discard-granularity", "transport")
"""The kernel changes these, or prints them in another form."""
AGREED = re.compile(
    r"protocol|after-sb-.pri|allow-two-primaries|shared-secret|(cram-hmac|data-integrity)-alg"
    r"|address"
)
"""DRBD refuses a peer that differs in one of these."""
NESTED = ("on", "floating", "volume", *CONNECTIONS)


class _Difference(NamedTuple):
    """An option that the kernel has otherwise than the files."""

    written: Directive
    """A false entry if the files do not have it."""
    loaded: Directive


def not_loaded(site: Site) -> Iterator[Drift]:
    """Yield each option that differs between a node's files and its kernel."""
    users = _users_by_drbd(site)
    for node, resources in replication.loaded(site).items():
        for name, loaded in resources.items():
            drbd = replication.file_on(site, name, node)
            if drbd and not drbd.all("template-file"):
                for difference in _differences(drbd, node, loaded):
                    yield _drift(node, name, users.get(name, ""), difference)


def _users_by_drbd(site: Site) -> dict[str, str]:
    """Return the id of the resource that uses each DRBD resource, by the latter's name."""
    return {drbd.name: user.id for user, drbd in storage_dependencies.promoters(site)}


def _drift(node: str, name: str, user: str, difference: _Difference) -> Drift:
    """Return `difference` of the DRBD resource `name` as a drift. `user` is its resource id."""
    written, loaded = difference
    old = _format_option(loaded.name, loaded.value)
    if written:
        new = _format_option(loaded.name, written.value or "yes")
    else:
        new = f"the default of {loaded.name}"
    at_boot = f"DRBD {name} gets {new}"
    if AGREED.fullmatch(loaded.name):
        at_boot += ", and does not connect to a peer that still has the old value"
    caveat = ""
    if loaded.name == "protocol" and loaded.value in ("A", "B"):
        caveat = f"Acknowledged writes may be lost: DRBD {name} runs with {old}"
    return Drift(
        (written or loaded).place,
        node,
        f"{name} on {node} runs with {old}, and its file has {new}",
        {"NAME": name},
        at_boot=at_boot,
        caveat=caveat,
        resource=user,
        owner=name,
        part=loaded.name,
        state=" for ".join(_shown_value(loaded.name, entry.value) for entry in (loaded, written)),
    )


def _format_option(name: str, value: str) -> str:
    """Return `protocol C` or `no protocol`."""
    return f"{name} {_shown_value(name, value)}" if value else f"no {name}"


def _shown_value(name: str, value: str) -> str:
    """Return the `value` of the option `name`, "default", or a mask if it may be a secret."""
    is_plain = "secret" not in name and re.fullmatch(r"(ipv4 )?[\w./:-]*", value)
    is_numbered_mask = re.fullmatch(rf"{re.escape(MASK)}\d+", value)
    return (value or "default") if is_plain or is_numbered_mask else MASK


def _differences(drbd: Drbd, node: str, loaded: LoadedResource) -> Iterator[_Difference]:
    """Yield the options, disks and addresses that `node` has loaded, and `drbd` does not have."""
    host = node_named(node, drbd.hosts)
    yield from _different_options(drbd, host, loaded)
    written_disks = {entry.value for entry in drbd.all("disk") if entry.value}
    for disk in loaded.disks:
        if disk.value not in written_disks:
            section = drbd.on[host] if host else drbd
            yield _Difference(section["disk"], disk)
    all_values = " ".join(entry.value for _, entry in drbd.section.walk()) + " "
    if " port " in all_values or not drbd.all("address"):
        return  # drbdadm puts such addresses together
    for address in loaded.addresses:
        if f"{address.value.removeprefix('ipv4 ')} " not in all_values:
            other = Directive("address", drbd.place, "of another value")
            yield _Difference(other, Directive("address", address.place, address.value))


def _different_options(drbd: Drbd, host: str, loaded: LoadedResource) -> Iterator[_Difference]:
    """Yield each option that `host` has `loaded` with another value than `drbd` has."""
    entries = [
        entry for entry in drbd.section.entries if entry.name != "on" or host in entry.value.split()
    ]
    outer = [entry for entry in entries if entry.name not in NESTED]
    general = _lines_by_option(drbd, [drbd.common, *outer])
    nested = _lines_by_option(drbd, [entry for entry in entries if entry.name in NESTED])
    # drbdadm makes these of `disk none`: for the host itself, and for its peers.
    implied = set()
    if host in drbd.diskless:
        implied.add(("diskless", "yes"))
    if drbd.diskless - {host}:
        implied.add(("bitmap", "no"))
    for name, all_values in loaded.options.items():
        if name in ADJUSTED:
            continue
        values = [value for value in all_values if (name, value.entry.value) not in implied]
        if difference := _first_difference(values, general[name][-1:], nested[name]):
            yield difference


def _first_difference(
    values: list[Loaded], general: list[Directive], nested: list[Directive]
) -> _Difference | None:
    """Return the first of an option's loaded `values` that no line of the files has.

    `nested` are the lines of single hosts, volumes or connections. Any of these is accepted.
    """
    all_are_nested = len(nested) >= len(values)
    accepted = nested if all_are_nested else [*nested, *general]
    for value in values:
        is_default = value.is_default and not general and not all_are_nested
        if not (is_default or any(value.equals(line.value) for line in accepted)):
            written = accepted[0] if accepted else Directive("", value.entry.place)
            return _Difference(written, value.entry)
    return None


def _lines_by_option(drbd: Drbd, sections: list[Directive]) -> defaultdict[str, list[Directive]]:
    """Return the lines of `sections` that set each option, also in the syntax of DRBD 8.3."""
    lines = defaultdict[str, list[Directive]](list)
    for _, entry in Directive("", drbd.place, entries=sections).walk():
        if entry.name.startswith("no-"):
            name = entry.name.removeprefix("no-")
            lines[name].append(Directive(name, entry.place, "no"))
        elif not entry.is_section:
            lines["resync-rate" if entry.name == "rate" else entry.name].append(entry)
    return lines


def unequal_blocks(site: Site) -> Iterator[Drift]:
    """Yield the resources that are connected and up to date, and yet have blocks out of sync."""
    users = _users_by_drbd(site)
    for source in site.files.states:
        node = site.node_of(source.name)
        for view in views(source):
            for peer in view.peers.values():
                if view.local.disk == GOOD and peer.disk == GOOD and peer.unequal_kib:
                    text = f"{view.resource} has {peer.unequal_kib} KiB out of sync"
                    yield Drift(
                        peer.place,
                        node,
                        f"{text}, as {node} counts" if node else text,
                        {"NAME": view.resource},
                        caveat=f"The data may differ: DRBD {text}",
                        resource=users.get(view.resource, ""),
                        owner=view.resource,
                        value=peer.unequal_kib,
                    )
