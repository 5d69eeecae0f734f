"""DRBD's resources in a twin: the site's options in a dialect, on the lab's disks."""

import json
import re
from collections.abc import Iterator, Sequence

from quorate.plan.elements import Volume
from quorate.plan.plan import Plan
from quorate.plan.twin import WRAPPER
from quorate.site import versions
from quorate.site.drbd import broken_handlers, installed_wrappers, replication
from quorate.site.read.drbd import Drbd, Options
from quorate.site.site import Site
from quorate.site.twin.corosync import section
from quorate.site.twin.dialects import OF_8_4, OF_9, OPTIONS, QUORUM, Dialect
from quorate.site.twin.disks import LAB_GROUP
from quorate.site.twin.notes import Notes

PLACES = "device disk meta-disk flexible-meta-disk address node-id host hosts"
UNFIT = "shared-secret cram-hmac-alg cpu-mask size resync-after after become-primary-on"
SCRIPTS = "/usr/lib/drbd"
ARGUMENT = re.compile(r" (?:-t|--(?:dc-)?timeout|--net-hickup-time)[ =]\d+\b| --suicide[a-z-]+")
ENDING = re.compile(r"\s*(?:;|&&|\|\|)\s*(?:exit \d{1,3}|true|false)\s*;?\s*$")
"""It changes the exit status, by which DRBD decides whether the peer is fenced."""
OF_8_3 = {"ko-count": "7 (8.3: 0)", "on-io-error": "detach (8.3: pass_on)"}


def drbd_of(site: Site, plan: Plan, notes: Notes) -> dict[str, str]:
    """Return DRBD's file for the volumes of `plan`, by its name. A site with DRBD 9 gets two."""
    volumes = [*plan.volumes.values()] if plan.storage == "drbd" else []

    def file_text(dialect: Dialect, notes: Notes) -> str:
        """Return the text of the twin's DRBD file, with all volumes, in the syntax of `dialect`."""
        lines = []
        for volume in volumes:
            lines += _resource_section(site, volume, plan, dialect, notes)
        return "".join(f"{line}\n" for line in lines)

    files = {OF_8_4.file: file_text(OF_8_4, notes)}
    drbds = (site.drbd_of(site.cib.resources[volume.resource]) for volume in volumes)
    if any(drbd and replication.is_version_9(site, drbd) for drbd in drbds):
        notes_of_9 = Notes()
        files[OF_9.file] = file_text(OF_9, notes_of_9)
        notes.add_further(notes_of_9, "only with your packages of DRBD 9")
    return files


def wrapper_of(
    site: Site, plan: Plan, text: str, notes: Notes
) -> tuple[list[str] | None, dict[str, str]]:
    """Return the nodes that get the site's own fence-peer wrapper, and that file by its name.

    The oldest copy counts.

    `text` is the twin's file for DRBD. With None for the nodes, this release's wrapper stands in.
    """
    if installed_wrappers.PATH not in text:
        return [], {}
    links = (link for link in replication.links(site) if installed_wrappers.is_called(site, link))
    for link in links:
        path, copies = link.word("fence-peer"), installed_wrappers.copies(site, link)
        nodes = [node.name for node in plan.data_nodes]
        lacking = [node for node in nodes if not broken_handlers.can_run(site, path, node)]
        if lacking:
            notes.own.add("These nodes lack the fence-peer wrapper, as yours do", *lacking)
        if copies := [copy for copy in copies if site.owner_of(copy.name) not in lacking]:
            notes.own.add("DRBD", "your copy of the fence-peer wrapper")
            oldest = min(
                copies, key=lambda copy: installed_wrappers.faulty_release(copy) or "sound"
            )
            return [node for node in nodes if node not in lacking], {WRAPPER: oldest.text}
        if lacking == nodes:
            return [], {}
    notes.left_out.add("Your own fence-peer handler does not run in the twin")
    return None, {}


def has_stock_handler(link: Options) -> bool:
    """Return whether `link` calls the fence-peer script of DRBD 8 directly."""
    return link.fences and _handler_path(link).endswith("/crm-fence-peer.sh")


def _handler_path(link: Options) -> str:
    """Return the program of the fence-peer handler of `link`, without its arguments."""
    return re.split(r"[\s;&|]", link.handler.value)[0]


def _resource_section(
    site: Site, volume: Volume, plan: Plan, dialect: Dialect, notes: Notes
) -> list[str]:
    """Return the twin's section `resource` for `volume`, with the options of the real one."""
    tiebreakers: tuple[str, ...] = ()
    if drbd := site.drbd_of(site.cib.resources[volume.resource]):
        link = [*replication.links(site, drbd), drbd][0]
        options = dict(_copied_options(drbd, link, dialect, notes))
        options |= _fencing_handlers(site, link, dialect, notes)
        if dialect is OF_9 and drbd.hosts[2:]:
            tiebreakers = _tiebreakers(drbd, plan, options, notes)
        is_old = drbd.section["syncer"] or drbd.common["syncer"]
        if is_old or () < versions.pacemaker(site) < (1, 1, 10):
            for name, default in OF_8_3.items():
                if name not in options:
                    notes.replaced.add("The defaults of DRBD 8.4 apply", f"{name} {default}")
        if drbd.hosts[2:] or len(drbd.devices) > 1:
            notes.left_out.add("These DRBD resources have only two hosts and one volume", drbd.name)
        options |= _assumed_second_primary(volume, options, notes)
    else:
        notes.replaced.add(
            "DRBD's defaults apply, without fencing, because your files lack the resource",
            volume.name,
        )
        options = {"allow-two-primaries": "yes"} if volume.primaries == 2 else {}
    return section(
        f'resource "{volume}"', [*_resource_lines(volume, plan, dialect, options, tiebreakers)]
    )


def _resource_lines(
    volume: Volume, plan: Plan, dialect: Dialect, options: dict[str, str], diskless: Sequence[str]
) -> Iterator[str]:
    """Yield the lines inside a section `resource`: the lab's disk, `options`, and the hosts."""
    yield f"device /dev/drbd{volume.minor};"
    yield f"disk /dev/{LAB_GROUP}/{volume};"
    yield "meta-disk internal;"
    for within in OPTIONS:
        names = (name for name in options if dialect.section[name] == within)
        stated = [f"{name} {options[name]}".strip() + ";" for name in names]
        if stated or within in ("disk", "net"):
            yield from section(within, stated)
    hosts = (*volume.nodes, *diskless)
    for number, name in enumerate(hosts):
        node_id = f"node-id {number}; " if dialect is OF_9 else ""
        no_disk = "disk none; " if name in diskless else ""
        address = f"{plan.nodes[name].addresses[plan.replication]}:{volume.port}"
        yield f'on "{name}" {{ {node_id}{no_disk}address {address}; }}'
    if diskless:
        yield f"connection-mesh {{ hosts {' '.join(map(json.dumps, hosts))}; }}"


def _tiebreakers(drbd: Drbd, plan: Plan, options: dict[str, str], notes: Notes) -> tuple[str, ...]:
    """Return the machine that stands for the third and further hosts of `drbd`.

    Two hosts alone would lose their quorum. Without such a machine, `options` lose the quorum.
    """
    if options.get("quorum", "off") == "off":
        return ()
    if not plan.third_machines:
        notes.left_out.add(
            "DRBD's quorum is off, for lack of an arbitrator or a quorum device", drbd.name
        )
        for name in QUORUM:
            options.pop(name, "")
    elif len(drbd.hosts) == 3 and drbd.diskless:
        notes.own.add("A diskless tiebreaker, which drbd.service starts", *plan.third_machines)
    else:
        notes.replaced.add("One diskless tiebreaker stands in for the further hosts of", drbd.name)
    return plan.third_machines


def _assumed_second_primary(
    volume: Volume, options: dict[str, str], notes: Notes
) -> dict[str, str]:
    """Return allow-two-primaries if two nodes mount `volume`, and `options` lack it.

    The real cluster cannot run without that option, so it must stand in another file.
    """
    if volume.primaries == 1 or not volume.mount or "allow-two-primaries" in options:
        return {}
    notes.replaced.add("allow-two-primaries is assumed, since two nodes mount it", volume.name)
    return {"allow-two-primaries": "yes"}


def _copied_options(
    drbd: Drbd, link: Options, dialect: Dialect, notes: Notes
) -> Iterator[tuple[str, str]]:
    """Yield the options in force on `link` that `dialect` takes. Note the others."""
    for within, option in (*drbd.common.walk(), *drbd.section.walk()):
        if option.is_section or option is not link[option.name] or option.name in PLACES.split():
            continue
        name = "resync-rate" if option.name == "rate" else option.name
        value = link.word(option.name)
        if name.startswith("no-") and name[3:] in dialect.section:
            name, value = name[3:], "no"
        if within.endswith("handlers") or dialect.section.get(name) == "handlers":
            is_hook = name in ("after-resync-target", "unfence-peer")
            if option is not link.handler and not (is_hook and "crm-unfence-peer" in option.value):
                notes.left_out.add("These handlers of DRBD do not run", name)
        elif name in dialect.section and re.fullmatch(r"[\w-]*", value, re.ASCII):
            notes.own.add("DRBD", f"{name} {value}".strip())
            yield name, value
        elif name in UNFIT.split():
            notes.left_out.add("These options of DRBD are not copied", name)
        else:
            notes.left_out.add(f"DRBD {dialect.version} lacks these options", name)


def _fencing_handlers(
    site: Site, link: Options, dialect: Dialect, notes: Notes
) -> Iterator[tuple[str, str]]:
    """Yield the handlers that fence and unfence the peer, as programs that the lab's nodes have."""
    command, path = link.handler.value, _handler_path(link)
    program, ending = path.rpartition("/")[2], "".join(ENDING.findall(command))
    arguments = "".join(ARGUMENT.findall(command)) if program in dialect.scripts else ""
    unfences = "crm-unfence-peer" in link["after-resync-target"].value + link["unfence-peer"].value
    if program in dialect.scripts:
        notes.own.add("DRBD", f"fence-peer {program}{arguments}{ending}")
        yield "fence-peer", f'"{SCRIPTS}/{program}{arguments}{ending}"'
    elif command and dialect is OF_9 and not installed_wrappers.is_called(site, link):
        notes.replaced.add(
            "The scripts of DRBD 9 stand in for the fence-peer handler of", link.name
        )
        yield "fence-peer", f'"{SCRIPTS}/{OF_9.scripts[0]}{ending}"'
        unfences = True
    elif command:
        if not installed_wrappers.copies(site, link):
            notes.replaced.add(
                "The script of `quorate fence-peer` stands in for the fence-peer handler of",
                link.name,
            )
        yield "fence-peer", f'"{installed_wrappers.PATH}{ending}"'
        is_known = installed_wrappers.is_called(site, link) or "crm-fence-peer" in command
        if not (unfences or is_known):
            notes.replaced.add("crm-unfence-peer.sh is added to lift that script's ban", link.name)
            unfences = True
    if command != path + arguments + ending:
        notes.left_out.add(
            "Further arguments and commands are dropped from the fence-peer handler of", link.name
        )
    if unfences:
        if link["after-resync-target"].value.split()[1:]:
            notes.left_out.add(
                "Further arguments and commands are dropped from after-resync-target of", link.name
            )
        yield _unfence_handler(link, dialect)


def _unfence_handler(link: Options, dialect: Dialect) -> tuple[str, str]:
    """Return the handler that lifts a ban. With DRBD 9, the site's hook and script are kept."""
    if dialect is OF_8_4:
        return "after-resync-target", f'"{SCRIPTS}/crm-unfence-peer.sh"'
    hooks = ("unfence-peer", "after-resync-target")
    hook = next((name for name in hooks if "crm-unfence-peer" in link[name].value), hooks[0])
    version = "" if "crm-unfence-peer.sh" in link[hook].value else ".9"
    return hook, f'"{SCRIPTS}/crm-unfence-peer{version}.sh"'
