"""Mistakes in the programs that DRBD calls. See `handlers` in drbd.conf(5)."""

import re
from dataclasses import replace
from functools import partial
from itertools import product

from quorate.site import versions
from quorate.site.drbd import broken_handlers, installed_wrappers, replication
from quorate.site.drbd.scripts import SCRIPTS
from quorate.site.edits.drbd import drbd_option
from quorate.site.edits.fix import FixLabel
from quorate.site.edits.handlers import sound_handlers, sound_wrappers, unfencing_hook
from quorate.site.read.source import Place
from quorate.site.rules import proofs
from quorate.site.rules.drbd_hits import missing_option_hit, option_hit
from quorate.site.rules.hit import Hit, Hits, Subject, file_subject
from quorate.site.rules.rule import Severity, rule
from quorate.site.site import Site

SOUND_HANDLER = FixLabel(
    "Give DRBD a working fence-peer handler that ends before a promotion times out"
)
UNFENCE = FixLabel("Lift DRBD's ban when the replicas are in sync again")
NEW_WRAPPER = FixLabel("Install this release's fence-peer wrapper")
NOTIFY = FixLabel("Mail a split brain to root")
WRONG_SCRIPTS = frozendict(
    {"fence-peer": "unfence", "unfence-peer": "fence", "after-resync-target": "fence"}
)
"""What the script does that each hook must not call."""


@rule(
    "error",
    stops="divergence",
    explains=["promotion"],
    fix=SOUND_HANDLER,
    proved_by=proofs.POWER_CUT,
)
def fence_handler_missing(site: Site) -> Hits:
    """DRBD has a fencing policy, but no program for it that runs.

    When the peer is lost, writes stay held, or the survivor is not promoted.

    Install the script of `quorate fence-peer` on each node. Write `after-resync-target
    "/usr/lib/drbd/crm-unfence-peer.sh";` and `fence-peer "/usr/local/sbin/fence-peer";` in
    `handlers`. DRBD 9 calls its own `.9.sh` scripts in `fence-peer` and `unfence-peer`.
    """
    for drbd, link in replication.resources_with_links(site):
        if link.fences and link.tells("fence-peer") and not link.handler:
            hit = missing_option_hit(site, link, "fence-peer", partial(sound_handlers, site, drbd))
            yield replace(hit, place=link["fencing"].place)
    for place, node, program, why in broken_handlers.find_broken(site):
        where = f" on {node}" if node else ""
        yield Hit(
            place,
            f"{program}{where} {why}",
            Subject(node=node, part=program),
            state=why,
            names={"PROGRAM": program},
            edits=partial(sound_wrappers, site),
        )


@rule("error", explains=["promotion"], proved_by=proofs.POWER_CUT)
def handler_misses_peer(site: Site) -> Hits:
    """DRBD and Pacemaker have different names for a node.

    DRBD's fence-peer handler compares them letter by letter. It does not see that its peer was
    fenced, so the survivor's writes stay held. Its ban can keep all nodes from being primary.

    Give each node one name in `uname -n`, in `crm_node --name` and in an `on` section of DRBD.
    Rename a node only while its cluster is stopped.
    """
    if not site.cib.nodes:
        return
    for drbd, link in replication.resources_with_links(site):
        calls_wrapper = installed_wrappers.is_called(site, link)
        if calls_wrapper and drbd.section["floating"]:
            yield Hit(link.handler.place, f"{drbd.name}: floating addresses", Subject(drbd.name))
        if calls_wrapper or link.handler_wait_s:
            unless = ""
        elif not (link.handler or replication.has_quorum_rule(drbd)):
            unless = "as soon as DRBD gets a handler"
        else:
            continue
        for node, host in replication.other_spellings(site, drbd).items():
            if host in link.hosts:
                text = f"{drbd.name}: {node} is {host} for DRBD"
                yield Hit(drbd.place, text, Subject(drbd.name, node), state=host, unless=unless)


@rule("error", fix=UNFENCE, proved_by=proofs.REPLICATION_CUT)
def unfence_handler_missing(site: Site) -> Hits:
    """Nothing removes the constraint that DRBD's fence-peer handler sets.

    After the first loss of the link, the peer is never promoted again. The next failover fails.

    Write `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";` in `handlers`; with DRBD 9,
    `unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";`.
    """
    unfenced_by_agent = {
        drbd for replica, drbd in site.managed if replica.params["unfence_if_all_uptodate"].on
    }
    for drbd, link in replication.resources_with_links(site):
        lifts_ban = link["unfence-peer"] or "unfence" in link["after-resync-target"].value
        bans = link.handler_wait_s or installed_wrappers.is_called(site, link)
        if bans and not lifts_ban and drbd not in unfenced_by_agent:
            edits = partial(unfencing_hook, site, drbd)
            hit = missing_option_hit(site, link, "after-resync-target", edits)
            yield replace(hit, place=link.handler.place)


@rule("error", explains=["promotion"], fix=NEW_WRAPPER, proved_by=proofs.QUICK_RETURN, is_race=True)
def wrapper_outdated(site: Site) -> Hits:
    """The fence-peer wrapper is a faulty one, of Quorate 0.8.0 or older.

    If a fenced node returns within seconds, the VMs of the healthy node can stay frozen. With that
    of 0.3.0 or older, two primaries can both write, and a survivor without quorum hangs.

    Type `quorate fence-peer > fence-peer`. Copy that file to each node, and there type `install
    fence-peer /usr/local/sbin/`. Nothing needs a restart.
    """
    for copy in site.files.of("wrapper"):
        if release := installed_wrappers.faulty_release(copy):
            edits = partial(sound_wrappers, site)
            place = Place(copy.name)
            yield Hit(
                place,
                f"from Quorate {release}",
                file_subject(site, place),
                state=release,
                edits=edits,
            )


@rule("note", fix=NOTIFY)
def split_brain_unnoticed(site: Site) -> Hits:
    """DRBD tells nobody of a split brain.

    The replicas then stay disconnected until someone looks, or until the next failure.

    Set `split-brain "/usr/lib/drbd/notify-split-brain.sh root";` in `handlers`.
    """
    command = f"{SCRIPTS}/notify-split-brain.sh root"
    for drbd in site.drbds:
        if drbd.tells("split-brain") and not drbd["split-brain"]:
            edits = partial(drbd_option, site, drbd, "handlers", "split-brain", command)
            yield option_hit(drbd, "split-brain", edits)


@rule("error", fix=SOUND_HANDLER, proved_by=proofs.POWER_CUT)
def handlers_swapped(site: Site) -> Hits:
    """DRBD calls the script that fences where it should unfence, or the other way round.

    A peer with old data is not banned, or one that is in sync stays banned.

    Install the script of `quorate fence-peer` on each node. Write `after-resync-target
    "/usr/lib/drbd/crm-unfence-peer.sh";` and `fence-peer "/usr/local/sbin/fence-peer";`. DRBD 9
    calls its own `.9.sh` scripts in `fence-peer` and `unfence-peer`.
    """
    for drbd, link in replication.resources_with_links(site):
        for hook, wrong_job in WRONG_SCRIPTS.items():
            is_wrapper = wrong_job == "fence" and installed_wrappers.is_called(site, link, hook)
            if is_wrapper or (link.fences and f"crm-{wrong_job}-peer" in link.word(hook)):
                yield option_hit(link, hook, partial(sound_handlers, site, drbd))


@rule("warning", fix=UNFENCE, proved_by=proofs.REPLICATION_CUT)
def unfence_on_wrong_hook(site: Site) -> Hits:
    """The script that removes DRBD's ban is called at the wrong moment.

    In `after-resync-target`, DRBD 9 does not tell it which peers are up to date, and the ban can
    stay. Before a resynchronisation, it frees a peer that still has old data.

    Move the call. With DRBD 9, write `unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";`; with
    8.4, `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";`.
    """
    for drbd in site.drbds:
        wrong_hooks = ["before-resync-target", "before-resync-source"]
        is_9 = replication.is_version_9(site, drbd) or ".9.sh" in drbd.word("after-resync-target")
        if is_9 and not drbd["unfence-peer"]:
            wrong_hooks.append("after-resync-target")
        for hook in wrong_hooks:
            if "crm-unfence-peer" in drbd[hook].value:
                yield Hit(
                    drbd[hook].place,
                    f"{drbd.name}: in {hook}",
                    Subject(drbd.name, part=hook),
                    edits=partial(unfencing_hook, site, drbd),
                )


def _severity_with_drbd_9(site: Site) -> Severity:
    """Return "error" if a resource of DRBD 9 calls the fence-peer wrapper, or else "warning".

    The wrapper refuses DRBD 9. What DRBD's script does depends on its version.
    """
    on_9 = (drbd for drbd in site.drbds if replication.is_version_9(site, drbd))
    refuses = any(installed_wrappers.is_called(site, drbd) for drbd in on_9)
    return "error" if refuses else "warning"


@rule(
    "warning",
    in_use=_severity_with_drbd_9,
    explains=["promotion"],
    fix=SOUND_HANDLER,
    proved_by=proofs.POWER_CUT,
)
def handler_for_drbd_8(site: Site) -> Hits:
    """A resource of DRBD 9 calls a script for DRBD 8.

    The script reads the state of the disks in /proc/drbd, where DRBD 9 has none. It then sets no
    ban, or does not remove it.

    Write `fence-peer "/usr/lib/drbd/crm-fence-peer.9.sh";` and
    `unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";`.
    """
    for drbd, hook in product(site.drbds, ("fence-peer", "unfence-peer")):
        is_script_of_8 = re.search(r"/crm-(un)?fence-peer\.sh$", drbd.word(hook))
        is_for_8 = is_script_of_8 or installed_wrappers.is_called(site, drbd, hook)
        if is_for_8 and replication.is_version_9(site, drbd):
            yield option_hit(drbd, hook, partial(sound_handlers, site, drbd))


@rule("error", fix=SOUND_HANDLER, proved_by=proofs.POWER_CUT)
def handler_for_drbd_9(site: Site) -> Hits:
    """DRBD 8.4 is loaded, and a resource has a script or options of DRBD 9.

    The script needs the ids of the peers, which 8.4 does not give it, so it fences nothing. The
    drbdadm of 8.4 refuses the options.

    Load DRBD 9. Or write `fence-peer "/usr/lib/drbd/crm-fence-peer.sh";` and
    `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";`, and no option of DRBD 9.
    """
    if not () < versions.drbd(site) < (9,):
        return
    for drbd in site.drbds:
        for hook in ("fence-peer", "after-resync-target"):
            if drbd.word(hook).endswith("fence-peer.9.sh"):
                yield option_hit(drbd, hook, partial(sound_handlers, site, drbd))
        if drbd["quorum"]:
            text = f"{drbd.stated('quorum')}, which 8.4 refuses"
            yield Hit(drbd["quorum"].place, text, Subject(drbd.name, part="quorum"))
        elif drbd.has_syntax_of_9:
            text = f"{drbd.name} is written for DRBD 9"
            yield Hit(drbd.place, text, Subject(drbd.name, part="syntax"))
