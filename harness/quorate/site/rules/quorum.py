"""Mistakes in votes, and in what a node does without quorum. See votequorum(5)."""

from quorate.site.read.corosync import addresses, name_of
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site


@rule("error")
def quorum_ignored(site: Site) -> Hits:
    """A cluster with three votes or more ignores the quorum.

    A node that is cut off fences the healthy ones, or runs their resources a second time.

    Set no-quorum-policy=stop.
    """
    if (option := site.options["no-quorum-policy"]).is_("ignore") and site.votes > 2:
        yield option.place, f"{option} with {site.votes} votes"


@rule("warning")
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


@rule("warning")
def quorum_freezes(site: Site) -> Hits:
    """A node without quorum keeps its guests.

    They go on serving clients until the node is fenced. Only a cluster file system needs that.

    Set no-quorum-policy=stop.
    """
    option = site.options["no-quorum-policy"]
    if option.is_("freeze") and site.guests and not site.cib.of_type("controld", "dlm", "o2cb"):
        yield option.place, str(option)


@rule("error")
def survivor_has_no_quorum(site: Site) -> Hits:
    """The loss of one node takes the quorum.

    The others then fence nobody, and start nothing.

    Add a quorum device or a third node; or, with two nodes and fencing, set `two_node: 1`.
    """
    corosync = site.corosync
    if corosync.votes > 1 and site.cib.whole and not site.options["no-quorum-policy"].is_("ignore"):
        for node in [*map(name_of, corosync.nodes)] or site.nodes:
            if not corosync.is_quorate_without({node}):
                yield corosync.quorum.place, f"without {node}"


@rule("error")
def two_node_with_third_vote(site: Site) -> Hits:
    """`two_node` is set beside a third node or a quorum device.

    Corosync refuses it beside a device. If a third node has no vote, each of the others is quorate
    alone, and they fence each other.

    Remove `two_node`, and give each node one vote.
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

    Remove it: Corosync counts the votes in `nodelist`.
    """
    entry = site.corosync.quorum["expected_votes"]
    votes = site.corosync.votes if site.corosync.nodes else len(site.nodes)
    if votes and entry.number(votes) != votes:
        yield entry.place, f"{entry}, but there are {votes}"


@rule("error")
def quorum_options_conflict(site: Site) -> Hits:
    """Two options of the quorum exclude each other.

    Beside a quorum device Corosync does not start. Beside `auto_tie_breaker` it turns `two_node`
    off.

    Keep one of them.
    """
    corosync = site.corosync
    for entry in corosync.quorum.all("auto_tie_breaker", "last_man_standing", "allow_downscale"):
        if entry.number(0) and corosync.device:
            yield entry.place, f"{entry.name} and a quorum device"
        elif entry.number(0) and corosync.two_node and entry.name == "auto_tie_breaker":
            yield entry.place, "auto_tie_breaker and two_node"


@rule("error")
def quorum_device_on_node(site: Site) -> Hits:
    """The server of the quorum device is a node of the cluster.

    When that node is lost, two votes are lost, and the survivor has no quorum.

    Run corosync-qnetd on a third machine.
    """
    host = site.corosync.device["net"]["host"]
    own = (entry.value for node in site.corosync.nodes for entry in addresses(node))
    if host and host.value in (*own, *site.nodes):
        yield host.place, str(host)
