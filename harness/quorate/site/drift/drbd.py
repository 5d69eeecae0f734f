"""What DRBD has loaded, against the node's files, and the blocks in which its copies differ."""

import re
from collections import defaultdict
from collections.abc import Iterator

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


def not_loaded(site: Site) -> Iterator[Drift]:
    """Yield each option that differs between a node's files and its kernel."""
    users = {drbd.name: user.id for user, drbd in storage_dependencies.promoters(site)}
    for node, resources in replication.loaded(site).items():
        for name, loaded in resources.items():
            drbd = replication.file_on(site, name, node)
            if drbd and not drbd.all("template-file"):
                for written, entry in _differences(drbd, node, loaded):
                    yield _drift(node, name, users.get(name, ""), written, entry)


def _drift(node: str, name: str, user: str, written: Directive, loaded: Directive) -> Drift:
    old, new = _stated(loaded.name, loaded.value), _stated(loaded.name, written.value or "yes")
    new = new if written else f"the default of {loaded.name}"
    refused = ", and does not connect to a peer that still has the old value"
    loses = loaded.name == "protocol" and loaded.value in ("A", "B")
    return Drift(
        (written or loaded).place,
        node,
        f"{name} on {node} runs with {old}, and its file has {new}",
        {"NAME": name},
        at_boot=f"DRBD {name} gets {new}{refused if AGREED.fullmatch(loaded.name) else ''}",
        caveat=f"Acknowledged writes may be lost: DRBD {name} runs with {old}" if loses else "",
        resource=user,
        owner=name,
        part=loaded.name,
        state=" for ".join(_shown_value(loaded.name, entry.value) for entry in (loaded, written)),
    )


def _stated(name: str, value: str) -> str:
    return f"{name} {_shown_value(name, value)}" if value else f"no {name}"


def _shown_value(name: str, value: str) -> str:
    is_plain = "secret" not in name and re.fullmatch(r"(ipv4 )?[\w./:-]*", value)
    is_numbered = re.fullmatch(rf"{re.escape(MASK)}\d+", value)
    return (value or "default") if is_plain or is_numbered else MASK


def _differences(
    drbd: Drbd, node: str, loaded: LoadedResource
) -> Iterator[tuple[Directive, Directive]]:
    """Yield what the file has (a false entry if nothing), and what the kernel has instead."""
    host = node_named(node, drbd.hosts)
    entries = [e for e in drbd.section.entries if e.name != "on" or host in e.value.split()]
    usual = _written(drbd, [drbd.common, *(one for one in entries if one.name not in NESTED)])
    own = _written(drbd, [one for one in entries if one.name in NESTED])
    # drbdadm makes these of `disk none`: for the host itself, and for its peers.
    implied = {
        "diskless": "yes" * (host in drbd.diskless),
        "bitmap": "no" * bool(drbd.diskless - {host}),
    }
    for name, every in loaded.options.items():
        each = [one for one in every if not implied.get(name) or one.entry.value != implied[name]]
        if name not in ADJUSTED and (pair := _of_option(each, usual[name][-1:], own[name])):
            yield pair
    disks = [entry for entry in drbd.all("disk") if entry.value]
    for entry in (one for one in loaded.disks if all(one.value != disk.value for disk in disks)):
        yield (drbd.on[host] if host else drbd)["disk"], entry
    written = " ".join(entry.value for _, entry in drbd.section.walk()) + " "
    for entry in loaded.addresses if " port " not in written and drbd.all("address") else ():
        if f"{entry.value.removeprefix('ipv4 ')} " not in written:
            other = Directive("address", drbd.place, "of another value")
            yield other, Directive("address", entry.place, entry.value)


def _of_option(
    each: list[Loaded], usual: list[Directive], own: list[Directive]
) -> tuple[Directive, Directive] | None:
    """A host, a volume or a connection may have a value of its `own`. Any of these is accepted."""
    for loaded in each:
        is_default = loaded.is_default and not usual and len(each) > len(own)
        accepted = own if len(own) >= len(each) else [*own, *usual]
        if not (is_default or any(loaded.equals(entry.value) for entry in accepted)):
            return [*accepted, Directive("", loaded.entry.place)][0], loaded.entry
    return None


def _written(drbd: Drbd, parts: list[Directive]) -> defaultdict[str, list[Directive]]:
    """Return the lines that set each option, also in the syntax of DRBD 8.3."""
    found = defaultdict[str, list[Directive]](list)
    for _, entry in Directive("", drbd.place, entries=parts).walk():
        if entry.name.startswith("no-"):
            found[entry.name[3:]].append(Directive(entry.name[3:], entry.place, "no"))
        elif not entry.is_section:
            found["resync-rate" if entry.name == "rate" else entry.name].append(entry)
    return found


def unequal_blocks(site: Site) -> Iterator[Drift]:
    """Yield the resources that are connected and up to date, and yet have blocks out of sync."""
    users = {drbd.name: user.id for user, drbd in storage_dependencies.promoters(site)}
    for source in site.files.states:
        node = site.node_of(source.name)
        for view in (view for view in views(source) if view.local.disk == GOOD):
            for side in view.peers.values():
                if side.disk == GOOD and side.unequal_kib:
                    text = f"{view.resource} has {side.unequal_kib} KiB out of sync"
                    yield Drift(
                        side.place,
                        node,
                        f"{text}{f', as {node} counts' if node else ''}",
                        {"NAME": view.resource},
                        caveat=f"The data may differ: DRBD {text}",
                        resource=users.get(view.resource, ""),
                        owner=view.resource,
                        value=side.unequal_kib,
                    )
