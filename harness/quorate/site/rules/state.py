"""What is wrong with a cluster at the moment of its CIB, or of a status beside it."""

from collections.abc import Iterator

from quorate.site.drbd import replica_states
from quorate.site.forecast import simulation
from quorate.site.pacemaker import cib_status
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.read import status
from quorate.site.read.source import Place
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site


def _failures(site: Site) -> Iterator[tuple[cib_status.Failure, Place]]:
    return ((f, site.cib.at(f.element)) for f in cib_status.failures(site.cib.root))


def _moment(site: Site) -> simulation.Moment:
    return simulation.present(site).began if has_state(site) else simulation.Moment()


def _is_stuck(site: Site, failure: cib_status.Failure) -> bool:
    """Return whether it is a failed stop that still counts for the scheduler."""
    is_stop = failure.operation == "stop" and failure.is_last
    return is_stop and failure.resource in _moment(site).failed


def _place_of(site: Site, node: str) -> Place:
    states = (s for s in site.cib.root.iterfind("status/node_state") if s.get("uname") == node)
    return site.cib.at(next(states, site.cib.root))


@rule("error")
def stop_failed(site: Site) -> Hits:
    """The stop of a resource has failed.

    It may still run. Pacemaker starts it nowhere else until the node is fenced, or until the
    administrator acts.

    Find the cause in that node's log. If the node is not fenced, stop the resource there by hand,
    and then type `crm_resource --cleanup --resource ID`.
    """
    for failure, place in _failures(site):
        if _is_stuck(site, failure):
            is_fenced = failure.node in _moment(site).to_fence
            text = f"{failure}; {failure.node} is {'' if is_fenced else 'not '}fenced for it"
            yield place, text, {"ID": failure.resource}


@rule("error", explains=["standby"])
def node_unclean(site: Site) -> Hits:
    """A node is unclean: it is lost or has failed, and is not fenced yet.

    Its resources start nowhere else before the fencing succeeds. The forecast supposes that.

    If it lasts, `stonith_admin --history NODE --verbose` shows why the fencing fails.
    """
    moment = _moment(site)
    stuck = {f.node for f, _ in _failures(site) if _is_stuck(site, f)}
    for node in {*moment.unclean} - stuck:
        why = moment.to_fence.get(node, "Pacemaker plans no fencing")
        yield _place_of(site, node), f"{node}: {why}", {"NODE": node}


@rule("error")
def resource_runs_twice(site: Site) -> Hits:
    """A resource for one node is active on several.

    They may write to the same data. By default Pacemaker stops it everywhere, and starts it once.

    Find what has started it outside the cluster, such as systemd or libvirt, and check its data.
    """
    moment = _moment(site)
    migrating = cib_status.migrating(site.cib.root)
    for name, nodes in moment.running.items():
        resource = site.cib.resources[name]
        is_sure = name not in migrating and name not in moment.failed
        if nodes[1:] and is_sure and not (resource.is_clone or resource.is_fence_device):
            yield resource.place, f"{name} on {' and '.join(nodes)}"


@rule("warning", explains=["quorum", "standby"])
def node_offline(site: Site) -> Hits:
    """A node is offline.

    It takes nothing over, has no vote, and its replicas fall behind.

    Find out why it has left. Then type `systemctl start pacemaker` on it.
    """
    yield from ((_place_of(site, node), node) for node in _moment(site).offline)


@rule("error", explains=["quorum"])
def quorum_lost(site: Site) -> Hits:
    """The node that wrote this CIB has no quorum.

    It starts and fences nothing. Another part of the cluster may run the resources.

    Bring the missing nodes or links back. `corosync-quorumtool` shows the votes.
    """
    is_lost = has_state(site) and site.cib.root.get("have-quorum") in ("0", "false")
    if is_lost and not site.options["no-quorum-policy"].is_("ignore"):
        yield site.cib.at(site.cib.root), "have-quorum is 0"


@rule("warning")
def operation_failed(site: Site) -> Hits:
    """An operation of a resource has failed, and nobody has cleaned that up.

    Its cause may still be there. The failure counts towards a ban of the resource from that node.

    Find the cause in that node's log, then type `crm_resource --cleanup --resource ID`.
    """
    for failure, place in _failures(site):
        if not _is_stuck(site, failure):
            is_open = failure.is_last and failure.resource in _moment(site).failed
            text = f"{failure}{'; not recovered yet' if is_open else ''}"
            yield place, text, {"ID": failure.resource}


@rule("error", explains=["promotion"])
def replica_out_of_sync(site: Site) -> Hits:
    """A DRBD replica is not in sync.

    When the node with the good data is lost, its resources stay down, or start with old data.

    See `drbdadm status` on each node. Wait for a running resync. Otherwise the kernel's log names
    the cause: a lost link, a failed disk or a split brain.
    """
    ids = {replica.params["drbd_resource"].text: replica.id for replica in site.replicas}
    for name, copies in replica_states.degraded(site).items():
        for copy in copies:
            yield copy.place, f"{ids.get(name, name)}: {copy.who} {copy.state}"


@rule("warning")
def status_shows_trouble(site: Site) -> Hits:
    """The output of crm_mon, pcs or Corosync shows a cluster that is not healthy.

    The forecast does not start from that state.

    Fix what the line names. For a forecast from that state, add the output of `cibadmin -Q`.
    """
    for source in site.files.states:
        yield from status.lost_links(source)
        yield from () if has_state(site) else status.troubles(source)
