"""Mistakes in votes, and in what a node does without quorum. See votequorum(5)."""

from quorate.site.corosync import votes
from quorate.site.fencing import levels as fencing
from quorate.site.read.corosync import name_of
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site


@rule("error", stops="splits")
def quorum_ignored(site: Site) -> Hits:
    """A cluster with three votes or more ignores the quorum.

    A node that is cut off fences the healthy ones, or runs their resources a second time.

    While the cluster has quorum, type `crm_attribute -n no-quorum-policy -v stop`.
    """
    if (option := site.options["no-quorum-policy"]).is_("ignore") and site.votes > 2:
        yield option.place, f"{option} with {site.votes} votes"


@rule("error", stops="splits")
def two_nodes_do_not_wait(site: Site) -> Hits:
    """One of two nodes starts work without having seen the other one.

    While their link is down, a node that boots takes over from the one that serves, with old data.
    With fencing, they reboot each other in turn.

    With `two_node: 1`, remove no-quorum-policy=ignore and `wait_for_all: 0`.
    """
    option, waits = site.options["no-quorum-policy"], site.corosync.quorum["wait_for_all"]
    if site.corosync.two_node and option.is_("ignore"):
        yield option.place, str(option)
    if site.corosync.two_node and not waits.number(1):
        yield waits.place, str(waits)


@rule("error", explains=["quorum"])
def quorum_provider_missing(site: Site) -> Hits:
    """corosync.conf names no provider of the quorum.

    Pacemaker ends with "Corosync quorum is not configured". After its next reboot, the node runs
    nothing.

    Write `provider: corosync_votequorum` into the section `quorum`, on each node.
    """
    installed = {source.name for source in site.files.of("corosync") if not source.is_post}
    for one in site.corosyncs:
        is_whole = one.totem and one.nodes and one.totem.place.file in installed
        if is_whole and not one.quorum["provider"]:  # Corosync 1 had neither it nor a nodelist
            yield (one.quorum or one.totem).place, "no provider"


@rule("warning")
def quorum_freezes(site: Site) -> Hits:
    """A node without quorum keeps its guests.

    They go on serving clients until the node is fenced. Only a cluster file system needs that.

    While the cluster has quorum, type `crm_attribute -n no-quorum-policy -v stop`.
    """
    option = site.options["no-quorum-policy"]
    if option.is_("freeze") and site.guests and not site.cib.of_type("controld", "dlm", "o2cb"):
        yield option.place, str(option)


@rule("error", explains=["quorum"])
def survivor_has_no_quorum(site: Site) -> Hits:
    """The loss of one node takes the quorum.

    The others then fence nobody, and start nothing.

    Add a quorum device or a third node; or, with two nodes and fencing, set `two_node: 1`.
    With a third vote, DRBD 8.4 needs the wrapper of isolated-primary-writes: install it first.
    """
    corosync = site.corosync
    if corosync.votes > 1 and site.cib.whole and not site.options["no-quorum-policy"].is_("ignore"):
        for node in [*map(name_of, corosync.nodes)] or site.nodes:
            if votes.lacks_quorum_without(site, node) and not _breaks_tie_for_sbd(site):
                yield corosync.quorum.place, f"without {node}"


def _breaks_tie_for_sbd(site: Site) -> bool:
    """pcs sets this up for SBD without a disk. `service-stays-down` tells what it costs."""
    return fencing.by_watchdog(site) and bool(site.corosync.quorum["auto_tie_breaker"].number(0))


@rule("error", stops="splits")
def two_node_with_third_vote(site: Site) -> Hits:
    """`two_node` is set beside a third node or a quorum device.

    Corosync refuses it beside a device. If a third node has no vote, each of the others is quorate
    alone, and they fence each other.

    Give each node one vote, and then remove `two_node`.
    With a third vote, DRBD 8.4 needs the wrapper of isolated-primary-writes: install it first.
    """
    corosync = site.corosync
    if corosync.two_node and (corosync.device or corosync.nodes[2:]):
        third = "a quorum device" if corosync.device else f"{len(corosync.nodes)} nodes"
        yield corosync.quorum["two_node"].place, f"two_node with {third}"


@rule("warning")
def expected_votes_wrong(site: Site) -> Hits:
    """`expected_votes` is not the number of votes.

    Where it takes effect, a node alone is quorate if it is too low, and the survivors are not if it
    is too high.

    Remove it if there is a `nodelist`, whose votes Corosync counts. Else write the right number.
    """
    entry = site.corosync.quorum["expected_votes"]
    count = site.corosync.votes if site.corosync.nodes else len(site.nodes)
    if count and entry.number(count) != count:
        yield entry.place, f"{entry}, but there are {count}"


@rule("error")
def quorum_options_conflict(site: Site) -> Hits:
    """Two options of the quorum exclude each other.

    Beside a quorum device Corosync does not start. Beside `auto_tie_breaker` it turns `two_node`
    off.

    Keep one of them. Beside a device, remove `auto_tie_breaker`, `last_man_standing` and
    `allow_downscale`.
    """
    corosync = site.corosync
    for entry in corosync.quorum.all("auto_tie_breaker", "last_man_standing", "allow_downscale"):
        if entry.number(0) and corosync.device:
            yield entry.place, f"{entry.name} and a quorum device"
        elif entry.number(0) and corosync.two_node and entry.name == "auto_tie_breaker":
            yield entry.place, "auto_tie_breaker and two_node"


@rule("error", explains=["quorum"])
def quorum_device_on_node(site: Site) -> Hits:
    """The server of the quorum device is a node of the cluster, or runs on one.

    When that node is lost, two votes are lost, and the survivor has no quorum.

    Type `apt-get install corosync-qnetd` on a third machine, and name that in `host`.
    """
    if server := votes.device_host(site) or votes.device_resource(site):
        yield site.corosync.device["net"]["host"].place, server


@rule("error", explains=["quorum"])
def quorum_device_votes_wrong(site: Site) -> Hits:
    """The votes do not fit the algorithm of the quorum device.

    corosync-qdevice does not start, and its votes are missing when a node is lost.

    With ffsplit, write `votes: 1` in `device`, and remove each `quorum_votes`.
    """
    if why := votes.device_refusal(site):
        yield site.corosync.device["votes"].place, why
