"""What is wrong with a cluster at the moment of its CIB, or of a status beside it."""

from dataclasses import replace

from quorate.site.drbd import replica_states, replication
from quorate.site.forecast import simulation
from quorate.site.pacemaker import cib_status, node_attributes
from quorate.site.read import status
from quorate.site.read.source import Place
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.remarks import hits_of_remarks
from quorate.site.rules.rule import rule
from quorate.site.site import Site


def _moment(site: Site) -> simulation.Moment:
    """Return the cluster's state as the CIB's status shows it; an empty one without a status."""
    return (
        simulation.present(site).began if node_attributes.has_state(site) else simulation.Moment()
    )


def _is_stuck(site: Site, failure: cib_status.Failure) -> bool:
    """Return whether `failure` is a failed stop that still counts for the scheduler."""
    is_stop = failure.operation == "stop" and failure.is_last
    return is_stop and failure.resource in _moment(site).failed


def _place_of_state(site: Site, node: str) -> Place:
    """Return the file and line of the <node_state> of `node`, or else those of the CIB."""
    for element in site.cib.root.iterfind("status/node_state"):
        if element.get("uname") == node:
            return site.cib.at(element)
    return site.cib.at(site.cib.root)


def _failure_hit(site: Site, failure: cib_status.Failure, text: str, state: str) -> Hit:
    """Return the hit with `text` and `state` for the failed operation `failure`."""
    return Hit(
        site.cib.at(failure.element),
        text,
        Subject(failure.resource, failure.node, failure.operation),
        state=state,
        names={"ID": failure.resource},
    )


@rule("error")
def stop_failed(site: Site) -> Hits:
    """The stop of a resource has failed.

    It may still run. Pacemaker starts it nowhere else until the node is fenced, or until the
    administrator acts.

    Find the cause in that node's log. If the node is not fenced, stop the resource there by hand,
    and then type `crm_resource --cleanup --resource ID`.
    """
    for failure in cib_status.failures(site.cib.root):
        if _is_stuck(site, failure):
            state = "fenced" if failure.node in _moment(site).to_fence else "not fenced"
            yield _failure_hit(site, failure, f"{failure}; {failure.node} is {state} for it", state)


@rule("error", explains=["quorum", "standby"])
def node_unclean(site: Site) -> Hits:
    """A node is unclean: it is lost or has failed, and is not fenced yet.

    Its resources start nowhere else before the fencing succeeds. The forecast supposes that.

    If it lasts, `stonith_admin --history NODE --verbose` shows why the fencing fails.
    """
    moment = _moment(site)
    failures = cib_status.failures(site.cib.root)
    with_failed_stop = {failure.node for failure in failures if _is_stuck(site, failure)}
    for node in set(moment.unclean) - with_failed_stop:
        yield Hit(
            _place_of_state(site, node),
            f"{node}: {moment.to_fence.get(node, 'Pacemaker plans no fencing')}",
            Subject(node=node),
            state="fencing" if node in moment.to_fence else "no fencing",
            names={"NODE": node},
        )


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
        if len(nodes) > 1 and is_sure and not (resource.is_clone or resource.is_fence_device):
            yield Hit(resource.place, f"{name} on {' and '.join(nodes)}", Subject(name, nodes[0]))


@rule("warning", explains=["quorum", "standby"])
def node_offline(site: Site) -> Hits:
    """A node is offline.

    It takes nothing over, has no vote, and its replicas fall behind.

    Find out why it has left. Then type `systemctl start pacemaker` on it.
    """
    for node in _moment(site).offline:
        yield Hit(_place_of_state(site, node), node, Subject(node=node))


@rule("error", explains=["quorum"])
def quorum_lost(site: Site) -> Hits:
    """The node that wrote this CIB has no quorum.

    It starts and fences nothing. Another part of the cluster may run the resources.

    Bring the missing nodes or links back. `corosync-quorumtool` shows the votes.
    """
    is_lost = node_attributes.has_state(site) and site.cib.root.get("have-quorum") in ("0", "false")
    if is_lost and not site.options["no-quorum-policy"].is_("ignore"):
        yield Hit(site.cib.at(site.cib.root), "have-quorum is 0")


@rule("warning")
def operation_failed(site: Site) -> Hits:
    """An operation of a resource has failed, and nobody has cleaned that up.

    Its cause may still be there. The failure counts towards a ban of the resource from that node.

    Find the cause in that node's log, then type `crm_resource --cleanup --resource ID`.
    """
    for failure in cib_status.failures(site.cib.root):
        if _is_stuck(site, failure):
            continue
        if failure.is_last and failure.resource in _moment(site).failed:
            hit = _failure_hit(site, failure, f"{failure}; not recovered yet", "not recovered")
            yield replace(hit, is_grave=True)
        else:
            yield _failure_hit(
                site, failure, str(failure), f"status {failure.element.get('rc-code')}"
            )


@rule("error", explains=["promotion"])
def replica_out_of_sync(site: Site) -> Hits:
    """A DRBD replica is not in sync.

    When the node with the good data is lost, its resources stay down, or start with old data.

    See `drbdadm status` on each node. Wait for a running resync. Otherwise the kernel's log names
    the cause: a lost link, a failed disk or a split brain.
    """
    for name, copies in replica_states.degraded(site).items():
        replica = replication.id_in_cib(site, name)
        for copy in copies:
            yield Hit(
                copy.place,
                f"{replica}: {copy.who} {copy.state}",
                Subject(replica, copy.node),
                state="+".join(sorted(copy.conditions)),
                is_grave=not copy.is_as_in_resync,
            )


@rule("warning")
def status_shows_trouble(site: Site) -> Hits:
    """The output of crm_mon, pcs or Corosync shows a cluster that is not healthy.

    The forecast does not start from that state.

    Fix what the line names. For a forecast from that state, add the output of `cibadmin -Q`.
    """
    for source in site.files.states:
        yield from hits_of_remarks(site, status.lost_links(source))
        if not node_attributes.has_state(site):
            yield from hits_of_remarks(site, status.troubles(source))
