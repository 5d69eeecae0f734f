"""What Corosync, DRBD's scripts and QEMU of Debian 13 refuse or read differently."""

import re
from functools import partial

from quorate.site import versions
from quorate.site.drbd import replication
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.edits.handlers import sound_handlers
from quorate.site.edits.node_files import vm_attribute
from quorate.site.read.drbd import Drbd
from quorate.site.rules import proofs
from quorate.site.rules.handlers import SOUND_HANDLER
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import Severity, rule
from quorate.site.rules.upgrade import with_pacemaker_3
from quorate.site.site import Site
from quorate.survival.drbd_handler import READS_THEM

REMOVED_MACHINES = re.compile(r"pc-(i440fx-|q35-)?([01]\.\d+|2\.[0-3])")
NEWEST_MACHINE = FixLabel(
    "Give a VM the newest machine type of its kind",
    "From its next start, the VM sees other hardware. Windows may ask for a new activation.",
)


def _corosync_in_use(site: Site) -> Severity:
    """Return the severity of what Corosync 3 refuses: "upgrade", unless `site` runs Corosync 3."""
    if not versions.has_corosync_3(site):
        return "upgrade"
    return "error" if site.corosync.quorum else "warning"  # else it may be a part of the file


def _handler_in_use(site: Site) -> Severity:
    """Return the severity of a fence-peer handler that misreads new CIBs, by the site's versions.

    Without the version of drbd-utils, it is a guess for the script of DRBD 9.
    """
    if any(replication.misreads_cib(site, link) for link in replication.links(site)):
        return "error"
    return "warning" if versions.pacemaker(site) >= (2, 1, 7) else "upgrade"


@rule("upgrade", in_use=_corosync_in_use)
def corosync_3_differs(site: Site) -> Hits:
    """Corosync 3 refuses this configuration.

    It needs a nodelist and a quorum provider. Only its transport knet has encryption or several
    rings.

    Write a nodelist with names and ids, `provider: corosync_votequorum` and `transport: knet`. All
    nodes must change at once.
    """
    totem = site.corosync.totem
    if totem and not site.corosync.nodes:
        yield Hit(totem.place, "no nodelist", Subject(part="nodelist"))
    transport = totem["transport"]
    has_key = (totem["crypto_hash"] or totem["secauth"]).value not in ("", "none", "off")
    if transport.value.startswith("udp") and (has_key or site.corosync.rings > 1):
        text = f"{transport} with {'a key' if has_key else 'several rings'}"
        yield Hit(transport.place, text, Subject(part="transport"))


@rule(
    "upgrade",
    in_use=_handler_in_use,
    explains=["promotion"],
    fix=SOUND_HANDLER,
    proved_by=proofs.POWER_CUT,
)
def handler_misreads_cib(site: Site) -> Hits:
    """The fence-peer handler of drbd-utils before 9.28 misreads the CIB of Pacemaker 2.1.7 and 3.

    It does not see that a peer was fenced, and waits until its timeout. No replica is promoted
    meanwhile, and with `resource-and-stonith` the writes of a primary wait too. Debian 12 and 13
    have drbd-utils 9.22.

    With DRBD 8.4, type `quorate fence-peer > FILE`, and on each node type `install FILE
    /usr/local/sbin/`. Then write `fence-peer "/usr/local/sbin/fence-peer";` in `handlers`. With
    DRBD 9, install drbd-utils 9.28 or later. Then test a power cut.
    """
    if versions.drbd_utils(site) >= READS_THEM:
        return
    for drbd, link in replication.resources_with_links(site):
        if link.fences and re.search(r"/crm-fence-peer(\.9)?\.sh$", link.word("fence-peer")):
            is_9 = replication.is_version_9(site, drbd) or ".9.sh" in link.handler.value
            yield Hit(
                link.handler.place,
                "fence-peer",
                Subject(part=drbd.name),
                names={"FILE": None if is_9 else "fence-peer"},
                edits=partial(_handler_that_reads_cib, site, drbd),
            )


def _handler_that_reads_cib(site: Site, drbd: Drbd) -> Edits:
    """Return the edits that give `drbd` the fence-peer wrapper, or raise ByHand for DRBD 9."""
    if replication.is_version_9(site, drbd):
        raise ByHand("DRBD 9 needs newer drbd-utils")
    return sound_handlers(site, drbd)


@rule("upgrade", in_use=with_pacemaker_3("warning"), fix=NEWEST_MACHINE)
def machine_type_removed(site: Site) -> Hits:
    """QEMU 10 no longer has the machine type of a guest.

    The guest does not start on an upgraded node.

    Write `machine='TYPE'` or a recent type, and restart the guest.
    """
    for guest in site.definitions:
        for element in guest.root.iterfind("os/type"):
            machine = element.get("machine", "")
            if REMOVED_MACHINES.fullmatch(machine):
                newest = "q35" if machine.startswith("pc-q35-") else "pc"
                yield Hit(
                    guest.at(element),
                    f"{guest.name}: {machine}",
                    Subject(guest.name),
                    names={"TYPE": newest},
                    edits=partial(vm_attribute, site, guest.file, "type[machine]/machine", newest),
                )
