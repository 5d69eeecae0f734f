"""DRBD's resources in a twin: the site's options as 8.4 spells them, on the lab's disks."""

import re
from collections.abc import Iterator

from quorate.plan.elements import Volume
from quorate.plan.plan import Plan
from quorate.site import replication, versions, wrappers
from quorate.site.read.drbd import Drbd, Options
from quorate.site.site import Site
from quorate.site.twin.corosync import section
from quorate.site.twin.disks import LAB_GROUP
from quorate.site.twin.notes import Notes

OPTIONS = {
    "options": "on-no-data-accessible",
    "startup": "wfc-timeout degr-wfc-timeout outdated-wfc-timeout wait-after-sb",
    "disk": """on-io-error fencing disk-barrier disk-flushes disk-drain md-flushes resync-rate
        al-extents al-updates discard-zeroes-if-aligned disable-write-same c-plan-ahead
        c-delay-target c-fill-target c-max-rate c-min-rate disk-timeout read-balancing
        rs-discard-granularity""",
    "net": """protocol timeout max-epoch-size max-buffers unplug-watermark connect-int ping-int
        sndbuf-size rcvbuf-size ko-count allow-two-primaries after-sb-0pri after-sb-1pri
        after-sb-2pri always-asbp rr-conflict ping-timeout data-integrity-alg tcp-cork on-congestion
        congestion-fill congestion-extents csums-alg csums-after-crash-only verify-alg use-rle
        socket-check-timeout""",
    "handlers": "fence-peer after-resync-target",
}
"""By section, as `drbdsetup-84 xml-help` lists them."""
SECTION = {name: within for within, names in OPTIONS.items() for name in names.split()}
PLACES = "device disk meta-disk flexible-meta-disk address node-id host hosts"
UNFIT = "shared-secret cram-hmac-alg cpu-mask size resync-after after become-primary-on"
SCRIPTS = "/usr/lib/drbd"
ARGUMENT = re.compile(r" (?:-t|--(?:dc-)?timeout|--net-hickup-time)[ =]\d+\b| --suicide[a-z-]+")
ENDING = re.compile(r"\s*(?:;|&&|\|\|)\s*(?:exit \d{1,3}|true|false)\s*;?\s*$")
"""It changes the exit status, by which DRBD decides whether the peer is fenced."""
STOCK = ("crm-fence-peer.sh", "stonith_admin-fence-peer.sh")
OF_8_3 = {"ko-count": "7 (8.3: 0)", "on-io-error": "detach (8.3: pass_on)"}


def drbd_of(site: Site, plan: Plan, notes: Notes) -> str:
    """Return one file with the volumes of a plan."""
    volumes = plan.volumes.values() if plan.storage == "drbd" else ()
    return "".join(f"{line}\n" for one in volumes for line in _resource(site, one, plan, notes))


def has_stock_handler(link: Options) -> bool:
    """Return whether it calls the fence-peer script of DRBD 8 itself."""
    return link.fences and _path(link).endswith("/crm-fence-peer.sh")


def _path(link: Options) -> str:
    return re.split(r"[\s;&|]", link.handler.value)[0]


def _resource(site: Site, volume: Volume, plan: Plan, notes: Notes) -> list[str]:
    if own := site.drbd_of(site.cib.resources[volume.resource]):
        link = [*replication.links(site, own), own][0]
        options = dict((*_options(own, link, notes), *_handlers(site, link, notes)))
        is_old = own.section["syncer"] or own.common["syncer"]
        if is_old or () < versions.pacemaker(site) < (1, 1, 10):
            for name in (name for name in OF_8_3 if name not in options):
                notes.replaced.add("The defaults of DRBD 8.4", f"{name} {OF_8_3[name]}")
        if own.hosts[2:] or len(own.devices) > 1:
            notes.left_out.add("Further hosts or volumes of DRBD", own.name)
        options |= _second_primary(volume, options, notes)
    else:
        notes.replaced.add("DRBD's defaults, without fencing, since its files lack", volume.name)
        options = {"allow-two-primaries": "yes"} if volume.primaries == 2 else {}
    lines = [f"device /dev/drbd{volume.minor};", f"disk /dev/{LAB_GROUP}/{volume};"]
    lines.append("meta-disk internal;")
    for within in OPTIONS:
        stated = [
            f"{n} {value}".strip() + ";" for n, value in options.items() if SECTION[n] == within
        ]
        if stated or within in ("disk", "net"):
            lines += section(within, stated)
    for node in (plan.nodes[name] for name in volume.nodes):
        lines.append(f'on "{node}" {{ address {node.addresses[plan.replication]}:{volume.port}; }}')
    return section(f'resource "{volume}"', lines)


def _second_primary(volume: Volume, options: dict[str, str], notes: Notes) -> dict[str, str]:
    """A file system is mounted on two nodes only with this option. It may stand in another file."""
    if volume.primaries == 1 or not volume.mount or "allow-two-primaries" in options:
        return {}
    notes.replaced.add("allow-two-primaries is assumed, since two nodes mount it", volume.name)
    return {"allow-two-primaries": "yes"}


def _options(own: Drbd, link: Options, notes: Notes) -> Iterator[tuple[str, str]]:
    for within, one in (*own.common.walk(), *own.section.walk()):
        if one.is_section or one is not link[one.name] or one.name in PLACES.split():
            continue
        name, value = "resync-rate" if one.name == "rate" else one.name, link.word(one.name)
        if name.startswith("no-") and name[3:] in SECTION:
            name, value = name[3:], "no"
        if within.endswith("handlers") or SECTION.get(name) == "handlers":
            is_hook = name in ("after-resync-target", "unfence-peer")
            if one is not link.handler and not (is_hook and "crm-unfence-peer" in one.value):
                notes.left_out.add("DRBD's handlers", name)
        elif name in SECTION and re.fullmatch(r"[\w-]*", value, re.ASCII):
            notes.own.add("DRBD", f"{name} {value}".strip())
            yield name, value
        elif name in UNFIT.split():
            notes.left_out.add("Of DRBD's files", name)
        else:
            notes.left_out.add("Options that DRBD 8.4 lacks", name)


def _handlers(site: Site, link: Options, notes: Notes) -> Iterator[tuple[str, str]]:
    """Yield only programs that the lab's nodes have from Debian or from Quorate."""
    command, path = link.handler.value, _path(link)
    program, ending = path.rpartition("/")[2], "".join(ENDING.findall(command))
    arguments = "".join(ARGUMENT.findall(command)) if program in STOCK else ""
    unfences = "crm-unfence-peer" in link["after-resync-target"].value + link["unfence-peer"].value
    if program in STOCK:
        notes.own.add("DRBD", f"fence-peer {program}{arguments}{ending}")
        yield "fence-peer", f'"{SCRIPTS}/{program}{arguments}{ending}"'
    elif command:
        notes.replaced.add("The script of `quorate fence-peer`, for the fence-peer of", link.name)
        yield "fence-peer", f'"{wrappers.PATH}{ending}"'
        if not (unfences or wrappers.is_called(site, link) or "crm-fence-peer" in command):
            notes.replaced.add("crm-unfence-peer.sh is added to lift that script's ban", link.name)
            unfences = True
    if command != path + arguments + ending:
        notes.left_out.add("Further arguments and commands in the fence-peer handler of", link.name)
    if unfences:
        if link["after-resync-target"].value.split()[1:]:
            notes.left_out.add("Further arguments and commands in after-resync-target", link.name)
        yield "after-resync-target", f'"{SCRIPTS}/crm-unfence-peer.sh"'
