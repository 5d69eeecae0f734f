"""Mistakes in votes, and in what a node does without quorum. See votequorum(5)."""

from functools import partial

from quorate.site.corosync import votes
from quorate.site.edits.cib import cluster_option
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.edits.node_files import corosync_key
from quorate.site.fencing import levels as fencing
from quorate.site.read.corosync import name_of
from quorate.site.rules.hit import Hit, Hits, Subject, file_subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

HEED_QUORUM = FixLabel(
    "Let a node without quorum stop its resources, or freeze them beside a cluster file system",
    "If the cluster has no quorum when you do this, all resources stop or freeze.",
)
WAIT_FOR_PEER = FixLabel(
    "Let a node that boots wait for its peer",
    "After a blackout, one node alone starts nothing until you confirm that the other is off.",
)
COUNT_VOTES = FixLabel(
    "Expect as many votes as there are",
    "If a node is away when you do this, the others may lose their quorum.",
)


def _right_policy(site: Site) -> str:
    """Return the advised no-quorum-policy: "freeze" with a cluster file system or DLM, else "stop".

    A cluster file system cannot stop without quorum: the attempt gets all nodes fenced.
    """
    file_systems = site.cib.of_type("Filesystem")
    is_mounted = any(resource.params["fstype"].is_("gfs2", "ocfs2") for resource in file_systems)
    return "freeze" if is_mounted or site.cib.of_type("controld", "dlm", "o2cb") else "stop"


def _policy_hit(site: Site, text: str) -> Hit:
    """Return the hit with `text` for a wrong no-quorum-policy, with the edit that corrects it."""
    policy = _right_policy(site)
    return Hit(
        site.options["no-quorum-policy"].place,
        text,
        Subject(part="no-quorum-policy"),
        names={"POLICY": policy},
        edits=partial(cluster_option, site, "no-quorum-policy", policy),
    )


@rule("error", stops="splits", fix=HEED_QUORUM)
def quorum_ignored(site: Site) -> Hits:
    """A cluster with three votes or more ignores the quorum.

    A node that is cut off fences the healthy ones, or runs their resources a second time.

    While the cluster has quorum, type `crm_attribute -n no-quorum-policy -v POLICY`. A cluster file
    system needs `freeze`, and any other cluster `stop`.
    """
    option = site.options["no-quorum-policy"]
    if option.is_("ignore") and site.votes > 2:
        yield _policy_hit(site, f"{option} with {site.votes} votes")


@rule("error", stops="splits", fix=WAIT_FOR_PEER)
def two_nodes_do_not_wait(site: Site) -> Hits:
    """One of two nodes starts work without having seen the other one.

    While their link is down, a node that boots takes over from the one that serves, with old data.
    With fencing, they reboot each other in turn.

    With `two_node: 1`, remove no-quorum-policy=ignore and `wait_for_all: 0`.
    """
    if not site.corosync.two_node:
        return
    option = site.options["no-quorum-policy"]
    if option.is_("ignore"):
        yield _policy_hit(site, str(option))
    waits = site.corosync.quorum["wait_for_all"]
    if not waits.number(1):
        yield Hit(waits.place, str(waits), Subject(part="wait_for_all"), edits=_wait_for_all)


def _wait_for_all() -> Edits:
    """Raise ByHand, because a change of wait_for_all needs a restart of Corosync on all nodes."""
    raise ByHand("Corosync reads wait_for_all only when it starts on all nodes")


@rule("error", explains=["quorum"])
def quorum_provider_missing(site: Site) -> Hits:
    """corosync.conf names no provider of the quorum.

    Pacemaker ends with "Corosync quorum is not configured". After its next reboot, the node runs
    nothing.

    Write `provider: corosync_votequorum` into the section `quorum`, on each node.
    """
    installed = {source.name for source in site.files.of("corosync") if not source.is_post}
    for corosync in site.corosyncs:
        # Corosync 1 had neither a provider nor a nodelist.
        is_whole = corosync.totem and corosync.nodes and corosync.totem.place.file in installed
        if is_whole and not corosync.quorum["provider"]:
            place = (corosync.quorum or corosync.totem).place
            yield Hit(place, "no provider", file_subject(site, place))


@rule("warning", fix=HEED_QUORUM)
def quorum_freezes(site: Site) -> Hits:
    """A node without quorum keeps its guests.

    They go on serving clients until the node is fenced. Only a cluster file system needs that.

    While the cluster has quorum, type `crm_attribute -n no-quorum-policy -v stop`.
    """
    option = site.options["no-quorum-policy"]
    if option.is_("freeze") and site.guests and _right_policy(site) != "freeze":
        yield _policy_hit(site, str(option))


@rule("error", explains=["quorum"])
def survivor_has_no_quorum(site: Site) -> Hits:
    """The loss of one node takes the quorum.

    The others then fence nobody, and start nothing.

    Add a quorum device or a third node; or, with two nodes and fencing, set `two_node: 1`.
    With a third vote, DRBD 8.4 needs the wrapper of isolated-primary-writes: install it first.
    """
    corosync = site.corosync
    if corosync.votes < 2 or not site.cib.whole or site.options["no-quorum-policy"].is_("ignore"):
        return
    for node in list(map(name_of, corosync.nodes)) or site.nodes:
        if votes.lacks_quorum_without(site, node) and not _breaks_tie_for_sbd(site):
            yield Hit(corosync.quorum.place, f"without {node}", Subject(node=node))


def _breaks_tie_for_sbd(site: Site) -> bool:
    """Return whether the cluster fences by watchdog and has `auto_tie_breaker`.

    pcs sets this up for SBD without a disk. `service-stays-down` tells what it costs.
    """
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
    if corosync.two_node and (corosync.device or len(corosync.nodes) > 2):
        third = "a quorum device" if corosync.device else f"{len(corosync.nodes)} nodes"
        state = "device" if corosync.device else "nodes"
        yield Hit(corosync.quorum["two_node"].place, f"two_node with {third}", state=state)


@rule("warning", fix=COUNT_VOTES)
def expected_votes_wrong(site: Site) -> Hits:
    """`expected_votes` is not the number of votes.

    Where it takes effect, a node alone is quorate if it is too low, and the survivors are not if it
    is too high.

    Remove it if there is a `nodelist`, whose votes Corosync counts. Else write the right number.
    """
    entry = site.corosync.quorum["expected_votes"]
    count = site.corosync.votes if site.corosync.nodes else len(site.nodes)
    if count and entry.number(count) != count:
        new = "" if site.corosync.nodes else count  # Corosync needs it, or a nodelist
        yield Hit(
            entry.place,
            f"{entry}, but there are {count}",
            state=f"{entry.number(count)} for {count}",
            edits=partial(corosync_key, site, "quorum", "expected_votes", new),
        )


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
        if not entry.number(0):
            continue
        subject = Subject(part=entry.name)
        if corosync.device:
            yield Hit(entry.place, f"{entry.name} and a quorum device", subject, state="device")
        elif corosync.two_node and entry.name == "auto_tie_breaker":
            yield Hit(entry.place, "auto_tie_breaker and two_node", subject, state="two_node")


@rule("error", explains=["quorum"])
def quorum_device_on_node(site: Site) -> Hits:
    """The server of the quorum device is a node of the cluster, or runs on one.

    When that node is lost, two votes are lost, and the survivor has no quorum.

    Type `apt-get install corosync-qnetd` on a third machine, and name that in `host`.
    """
    place = site.corosync.device["net"]["host"].place
    if node := votes.device_host(site):
        yield Hit(place, node, Subject(node=node))
    elif resource := votes.device_resource(site):
        yield Hit(place, resource, Subject(resource))


@rule("error", explains=["quorum"])
def quorum_device_votes_wrong(site: Site) -> Hits:
    """The votes do not fit the algorithm of the quorum device.

    corosync-qdevice does not start, and its votes are missing when a node is lost.

    With ffsplit, write `votes: 1` in `device`, and remove each `quorum_votes`.
    """
    if why := votes.device_refusal(site):
        yield Hit(site.corosync.device["votes"].place, why)
