"""The steps of a failover that a node would not get through. `quorate collect` asks the nodes."""

from quorate.site.fencing import levels as fencing, status as fence_status
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.lacking import obstacle_hit, obstacles_of_kind
from quorate.site.rules.rule import Severity, rule
from quorate.site.site import Site
from quorate.site.takeover import reachability


def _severity_of_silent_devices(site: Site) -> Severity:
    """Return "error" if a fence device without a status leaves a node unfenced, else "warning"."""
    for node_fencing in fencing.of_each(site).values():
        is_cause = any(defect.cause == "no status" for defect in node_fencing.defects)
        if is_cause and not node_fencing.works:
            return "error"
    return "warning"


@rule("warning", in_use=_severity_of_silent_devices, explains=["fencing"])
def fence_device_unreachable(site: Site) -> Hits:
    """A node that would have to fence gets no status from the fence device, or a wrong one.

    Pacemaker monitors a device on one node only. If no survivor can use it, the lost node is not
    fenced, and its resources stay down.

    Check the route and the firewall from NODE to the device, and the address, user and password of
    DEVICE.
    """
    for answer in fence_status.answers(site).values():
        if text := fence_status.complaint(site, answer):
            is_status = fence_status.is_status(answer.code, answer.said)
            yield Hit(
                answer.place,
                text,
                Subject(answer.device, answer.asker, answer.target),
                state="wrong status" if is_status else "no status",
                names={"NODE": answer.asker, "DEVICE": answer.device},
            )


@rule("warning")
def last_fencing_failed(site: Site) -> Hits:
    """The last attempt to fence a node has failed.

    The next one may fail too. A device may report the power, and yet refuse to switch it.

    Find the cause in the log of the other nodes, and test the device. Then type `stonith_admin
    --history NODE --cleanup`.
    """
    for node, attempt in fence_status.last_attempts(site).items():
        if node in site.nodes and not attempt.has_worked:
            text = f"{node}, at {attempt.when}"
            yield Hit(
                attempt.place, text, Subject(node=node), state=attempt.when, names={"NODE": node}
            )


@rule("error", explains=["start"])
def start_would_fail(site: Site) -> Hits:
    """A server would not start on a node that may run it.

    At a failover to that node the start fails, and the resource stays down.

    Fix what the line names on NODE. Compare it with the node that runs ID. A server's own test
    prints its whole message there.
    """
    for obstacle in obstacles_of_kind(site, "start"):
        yield obstacle_hit(obstacle, {"ID": obstacle.resource.id})


@rule("error", explains=["unreached"])
def clients_locked_out(site: Site) -> Hits:
    """Clients would not reach a service on a node that may run it.

    After a failover to that node, Pacemaker shows it as started, and no client gets an answer.

    Fix what the line names on NODE, as the node that runs ID has it. Change the files too, so that
    it holds after a boot.
    """
    for barrier in reachability.barriers(site):
        if barrier.is_sure:
            yield Hit(
                barrier.place,
                f"{barrier.resource.id}: {barrier.why}",
                Subject(barrier.resource.id, barrier.node),
                state=barrier.why,
                names={"NODE": barrier.node, "ID": barrier.resource.id},
            )
