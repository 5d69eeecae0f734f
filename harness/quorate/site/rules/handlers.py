"""Mistakes in the programs that DRBD calls. See `handlers` in drbd.conf(5)."""

import re
from itertools import product

from quorate.site import versions
from quorate.site.drbd import broken_handlers, installed_wrappers, replication
from quorate.site.read.source import Place
from quorate.site.rules.drbd import lack
from quorate.site.rules.rule import Hits, Severity, rule
from quorate.site.site import Site


@rule("error", stops="divergence", explains=["promotion"])
def fence_handler_missing(site: Site) -> Hits:
    """DRBD has a fencing policy, but no program for it that runs.

    When the peer is lost, writes stay held, or the survivor is not promoted.

    Install the script of `quorate fence-peer` on each node. Write `after-resync-target
    "/usr/lib/drbd/crm-unfence-peer.sh";` and `fence-peer "/usr/local/sbin/fence-peer";` in
    `handlers`. DRBD 9 calls its own `.9.sh` scripts in `fence-peer` and `unfence-peer`.
    """
    for one in replication.links(site):
        if one.fences and one.tells("fence-peer") and not one.handler:
            yield lack(site, one, "fence-peer", one["fencing"].place)
    for place, node, program, why in broken_handlers.every(site):
        yield place, f"{program}{f' on {node}' * bool(node)} {why}", {"PROGRAM": program}


@rule("error")
def unfence_handler_missing(site: Site) -> Hits:
    """Nothing removes the constraint that DRBD's fence-peer handler sets.

    After the first loss of the link, the peer is never promoted again. The next failover fails.

    Write `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";` in `handlers`; with DRBD 9,
    `unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";`.
    """
    by_agent = {drbd.name for one, drbd in site.managed if one.params["unfence_if_all_uptodate"].on}
    for one in replication.links(site):
        undoes = one["unfence-peer"] or "unfence" in one["after-resync-target"].value
        bans = one.handler_wait_s or installed_wrappers.is_called(site, one)
        if bans and not undoes and one.name not in by_agent:
            yield lack(site, one, "after-resync-target", one.handler.place)


@rule("error", explains=["promotion"])
def wrapper_outdated(site: Site) -> Hits:
    """The fence-peer wrapper is a faulty one, of Quorate 0.8.0 or older.

    If a fenced node returns within seconds, the VMs of the healthy node can stay frozen. With that
    of 0.3.0 or older, two primaries can both write, and a survivor without quorum hangs.

    Type `quorate fence-peer > fence-peer`, and on each node `install fence-peer /usr/local/sbin/`.
    Nothing needs a restart.
    """
    for copy in site.files.of("wrapper"):
        if release := installed_wrappers.faulty_release(copy):
            yield Place(copy.name), f"from Quorate {release}"


@rule("note")
def split_brain_unnoticed(site: Site) -> Hits:
    """DRBD tells nobody of a split brain.

    The data then has one copy until someone looks, or until the next failure.

    Set `split-brain "/usr/lib/drbd/notify-split-brain.sh root";` in `handlers`.
    """
    for one in site.drbds:
        if one.tells("split-brain") and not one["split-brain"]:
            yield one.place, one.stated("split-brain")


@rule("error")
def handlers_swapped(site: Site) -> Hits:
    """DRBD calls the script that fences where it should unfence, or the other way round.

    A peer with old data is not banned, or one that is in sync stays banned.

    Install the script of `quorate fence-peer` on each node. Write `after-resync-target
    "/usr/lib/drbd/crm-unfence-peer.sh";` and `fence-peer "/usr/local/sbin/fence-peer";`. DRBD 9
    calls its own `.9.sh` scripts in `fence-peer` and `unfence-peer`.
    """
    wrong = {"fence-peer": "unfence", "unfence-peer": "fence", "after-resync-target": "fence"}
    for link, hook in product(replication.links(site), wrong):
        is_wrapper = wrong[hook] == "fence" and installed_wrappers.is_called(site, link, hook)
        if is_wrapper or (link.fences and f"crm-{wrong[hook]}-peer" in link.word(hook)):
            yield link[hook].place, link.stated(hook)


@rule("warning")
def unfence_on_wrong_hook(site: Site) -> Hits:
    """The script that removes DRBD's ban is called at the wrong moment.

    In `after-resync-target`, DRBD 9 does not tell it which peers are up to date, and the ban can
    stay. Before a resynchronisation, it frees a peer that still has old data.

    Move the call. With DRBD 9, write `unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";`; with
    8.4, `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";`.
    """
    for one in site.drbds:
        hooks = ["before-resync-target", "before-resync-source"]
        is_9 = replication.is_version_9(site, one) or ".9.sh" in one.word("after-resync-target")
        if is_9 and not one["unfence-peer"]:
            hooks.append("after-resync-target")
        for hook in (hook for hook in hooks if "crm-unfence-peer" in one[hook].value):
            yield one[hook].place, f"{one.name}: in {hook}"


def _with_drbd_9(site: Site) -> Severity:
    """The wrapper refuses DRBD 9. What DRBD's script does depends on its version."""
    on_9 = (drbd for drbd in site.drbds if replication.is_version_9(site, drbd))
    refuses = any(installed_wrappers.is_called(site, drbd) for drbd in on_9)
    return "error" if refuses else "warning"


@rule("warning", in_use=_with_drbd_9, explains=["promotion"])
def handler_for_drbd_8(site: Site) -> Hits:
    """A resource of DRBD 9 calls a script for DRBD 8.

    The script reads the state of the disks in /proc/drbd, where DRBD 9 has none. It then sets no
    ban, or does not remove it.

    Write `fence-peer "/usr/lib/drbd/crm-fence-peer.9.sh";` and
    `unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";`.
    """
    for one, hook in product(site.drbds, ("fence-peer", "unfence-peer")):
        is_script = re.search(r"/crm-(un)?fence-peer\.sh$", one.word(hook))
        if replication.is_version_9(site, one) and (
            is_script or installed_wrappers.is_called(site, one, hook)
        ):
            yield one[hook].place, one.stated(hook)


@rule("error")
def handler_for_drbd_9(site: Site) -> Hits:
    """DRBD 8.4 is loaded, and a resource has a script or options of DRBD 9.

    The script needs the ids of the peers, which 8.4 does not give it, so it fences nothing. The
    drbdadm of 8.4 refuses the options.

    Load DRBD 9. Or write `fence-peer "/usr/lib/drbd/crm-fence-peer.sh";` and
    `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";`, and no option of DRBD 9.
    """
    for one in site.drbds if () < versions.drbd(site) < (9,) else ():
        for hook in ("fence-peer", "after-resync-target"):
            if one.word(hook).endswith("fence-peer.9.sh"):
                yield one[hook].place, one.stated(hook)
        if one["quorum"]:
            yield one["quorum"].place, f"{one.stated('quorum')}, which 8.4 refuses"
        elif one.has_syntax_of_9:
            yield one.place, f"{one.name} is written for DRBD 9"
