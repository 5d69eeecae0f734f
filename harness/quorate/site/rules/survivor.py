"""The steps of a failover that a node would not get through. `quorate collect` asks the nodes."""

from quorate.site.fencing import levels as fencing, status as fence_status
from quorate.site.rules.lacking import lacked
from quorate.site.rules.rule import Hits, Severity, rule
from quorate.site.site import Site
from quorate.site.takeover import reachability


def _leaves_unfenced(site: Site) -> Severity:
    unfenced = (own for own in fencing.of_each(site).values() if not own.works)
    is_cause = any(one.cause == "no status" for own in unfenced for one in own.defects)
    return "error" if is_cause else "warning"


@rule("warning", in_use=_leaves_unfenced, explains=["fencing"])
def fence_device_unreachable(site: Site) -> Hits:
    """A node that would have to fence gets no status from the fence device, or a wrong one.

    Pacemaker monitors a device on one node only. If no survivor can use it, the lost node is not
    fenced, and its resources stay down.

    Check the route and the firewall from NODE to the device, and the address, user and password of
    DEVICE.
    """
    for answer in fence_status.answers(site).values():
        if text := fence_status.complaint(site, answer):
            yield answer.place, text, {"NODE": answer.asker, "DEVICE": answer.device}


@rule("warning")
def last_fencing_failed(site: Site) -> Hits:
    """The last attempt to fence a node has failed.

    The next one may fail too. A device may report the power, and yet refuse to switch it.

    Find the cause in the log of the other nodes, and test the device. Then type `stonith_admin
    --history NODE --cleanup`.
    """
    for node, last in fence_status.last_attempts(site).items():
        if node in site.nodes and not last.has_worked:
            yield last.place, f"{node}, at {last.when}", {"NODE": node}


@rule("error", explains=["start"])
def start_would_fail(site: Site) -> Hits:
    """A server would not start on a node that may run it.

    At a failover to that node the start fails, and the resource stays down.

    Fix what the line names on NODE. Compare it with the node that runs ID. A server's own test
    prints its whole message there.
    """
    for one, place, text in lacked(site, "start"):
        yield place, text, {"NODE": one.node, "ID": one.resource.id}


@rule("error", explains=["unreached"])
def clients_locked_out(site: Site) -> Hits:
    """Clients would not reach a service on a node that may run it.

    After a failover to that node, Pacemaker shows it as started, and no client gets an answer.

    Fix what the line names on NODE, as the node that runs ID has it. Change the files too, so that
    it holds after a boot.
    """
    for one in (one for one in reachability.barriers(site) if one.is_sure):
        yield one.place, f"{one.resource.id}: {one.why}", {"NODE": one.node, "ID": one.resource.id}
