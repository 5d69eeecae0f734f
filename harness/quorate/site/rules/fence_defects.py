"""Fence devices and options with which a fencing fails or never begins."""

from collections.abc import Callable, Iterator
from functools import partial

from quorate.site.edits.cib import cluster_option, fencing_timeout, meta_attribute
from quorate.site.edits.constraints import added_constraint, deleted_constraint
from quorate.site.edits.fix import Edits, FixLabel
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.names import quotable
from quorate.site.remedy import Names
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site
from quorate.survival.fencing import Cause, Defect

BEGINS_AT_ONCE = "A fencing that has waited for the device begins at once."
START_DEVICE = FixLabel("Start the fence device", BEGINS_AT_ONCE)
ALLOW_DEVICE = FixLabel("Let another node use the fence device", BEGINS_AT_ONCE)
MORE_TIME = FixLabel("Give a fencing more time than its device waits")
NEVER_GIVE_UP = FixLabel("Repeat a fencing until it succeeds")
STARTUP_FENCING = FixLabel(
    "Fence a node that was never seen",
    "A node that is away now, and was not seen since the cluster's start, is fenced at once.",
)


def _fatal_defects(site: Site, *causes: Cause) -> Iterator[tuple[str, Defect]]:
    """Yield each node without any fencing, with each of its defects that has one of `causes`."""
    for node, node_fencing in fencing.of_each(site).items():
        for defect in node_fencing.defects:
            if defect.cause in causes and not node_fencing.works:
                yield node, defect


def _unfenced_hit(
    site: Site, node: str, defect: Defect, edits: Callable[[], Edits] | None = None
) -> Hit:
    """Return the hit that reports `defect` in the fencing of `node`."""
    return Hit(
        defect.place,
        f"for {node}: {defect.text}",
        Subject(defect.ban, node, defect.device)
        if defect.ban in site.cib.by_id
        else Subject(defect.device, node),
        state=defect.cause,
        related=(defect.device,),
        names=_remedy_names(site, node, defect),
        edits=edits,
    )


def _hits_of_cause(site: Site, cause: Cause) -> Hits:
    """Yield a hit for each fencing defect with `cause`, even if another device can fence."""
    for node, node_fencing in fencing.of_each(site).items():
        for defect in node_fencing.defects:
            if defect.cause == cause:
                yield Hit(
                    defect.place,
                    defect.text,
                    Subject(defect.device, defect.switched or node, node),
                    state=defect.switched,
                    related=(node,),
                    names=_remedy_names(site, node, defect),
                )


def _remedy_names(site: Site, node: str, defect: Defect) -> Names:
    """Return the values for the placeholders, such as NODE, in the remedy of `defect`."""
    names: dict[str, str | None] = {"NODE": node, "DEVICE": defect.device, "BAN": None}
    others = [other for other in site.nodes if other != node]
    if others:
        names |= {"OTHER": others[0], "ID": f"{defect.device}-on-{others[0]}"}
    if defect.ban in site.cib.by_id:
        names |= {"BAN": defect.ban, "OTHER": None}
    return names


@rule("error", explains=["fencing"])
def node_cannot_be_fenced(site: Site) -> Hits:
    """None of a node's fence devices can switch it off after a power cut.

    Pacemaker waits for the fencing for ever, and the node's resources stay down.

    Give the node a fencing level with a device that cuts its power, whose id stands for SWITCH.
    With pcs, type `pcs stonith level add 2 NODE SWITCH`. With crmsh, type `crm configure edit`, and
    add the device after the node's name in `fencing_topology`. Remove a level that cannot work. Put
    the node into standby, and test it with `stonith_admin --reboot NODE`. With SBD, the device of
    the last level may be "watchdog".
    """
    if site.cib.whole:
        for node, defect in _fatal_defects(site, "helper", "other"):
            yield _unfenced_hit(site, node, defect)


@rule("error", explains=["fencing"], fix=START_DEVICE, proved_by=proofs.POWER_CUT)
def fence_device_stopped(site: Site) -> Hits:
    """A fence device is stopped.

    Pacemaker does not use it. When its node is lost, that node's resources stay down.

    Type `crm_resource -r DEVICE --meta -p target-role -v Started`.
    """
    for node, defect in _fatal_defects(site, "stopped"):
        yield _unfenced_hit(site, node, defect, partial(_start_device, site, defect.device))
    if not fencing.of_each(site) and all(device.is_stopped for device in fencing.devices(site)):
        for device in fencing.devices(site):
            yield Hit(
                device.meta["target-role"].place,
                device.id,
                Subject(device.id),
                names={"DEVICE": device.id},
                edits=partial(_start_device, site, device.id),
            )


def _start_device(site: Site, device_id: str) -> Edits:
    """Return the edits that set the target-role of the fence device `device_id` to Started."""
    return meta_attribute(site, site.cib.resources[device_id], "target-role", "Started")


@rule("error", explains=["fencing"], fix=ALLOW_DEVICE, proved_by=proofs.POWER_CUT)
def fence_device_banned(site: Site) -> Hits:
    """No other node may use the fence device of a node.

    A node uses a device only if it may run it, with a score of 0 or more. So nobody can fence the
    lost node, and its resources stay down.

    Keep a device only from the node that it fences: `cibadmin --delete -X '<rsc_location
    id="BAN"/>'`. With symmetric-cluster=false, allow it on OTHER, and likewise on each other node.
    With pcs, type `pcs constraint location add ID DEVICE OTHER 0`. With crmsh, type `crm configure
    location ID DEVICE 0: OTHER`.
    """
    for node, defect in _fatal_defects(site, "banned"):
        yield _unfenced_hit(site, node, defect, partial(_allowed_elsewhere, site, node, defect))


def _allowed_elsewhere(site: Site, target: str, defect: Defect) -> Edits:
    """Yield the edits that let the fence device of `defect` run on other nodes than `target`."""
    if defect.ban in site.cib.by_id:
        yield deleted_constraint(site, defect.ban)
        return
    for node in site.nodes:
        if node != target:
            location = {"rsc": defect.device, "node": node, "score": "0"}
            yield added_constraint(site, "rsc_location", f"{defect.device}-on-{node}", location)


@rule("error", explains=["fencing"])
def fence_devices_swapped(site: Site) -> Hits:
    """A fence device cuts the power of another node.

    When a node is lost, the survivor is switched off, and the lost one counts as fenced.

    Map each node to its own plug. Put one node at a time into standby, and test it with
    `stonith_admin --reboot NODE`.
    """
    return _hits_of_cause(site, "swapped")


@rule("error", explains=["fencing"])
def fence_plug_missing(site: Site) -> Hits:
    """A fence device is for a node that its host map lacks.

    The agent gets the node's name for a plug, does not find it, and the fencing fails.

    Map each node that the device switches, and no other: `crm_resource -r DEVICE -p pcmk_host_map
    -v 'NODE1:PLUG1;NODE2:PLUG2'`.
    """
    return _hits_of_cause(site, "no plug")


@rule("error", explains=["fencing"])
def fence_level_broken(site: Site) -> Hits:
    """A fencing level names a device that does not exist.

    That level always fails. Pacemaker tries no device outside the levels of a node.

    Write the id of a fence device; `stonith_admin --list-registered` has them.
    """
    if not site.cib.whole:
        return
    for level in site.cib.find("fencing-topology/*"):
        for name in level.get("devices", "").replace(",", " ").split():
            if name not in site.cib.resources and name != "watchdog":
                yield Hit(
                    site.cib.at(level), name, Subject(part=name), state=level.get("target", "")
                )


@rule("error", explains=["fencing"])
def fence_agent_for_tests(site: Site) -> Hits:
    """A node's only fence agent needs the node itself, needs the administrator, or does nothing.

    A node that hangs or has lost its network is not switched off.

    Use a switched socket, the node's management controller, or SBD. `stonith_admin
    --list-installed` has the agents.
    """
    for node, defect in _fatal_defects(site, "for tests"):
        yield _unfenced_hit(site, node, defect)
    for node, node_fencing in fencing.of_each(site).items():
        if all(device.type in fence_device.PRETEND for device in node_fencing.devices):
            for device in node_fencing.devices:
                text = f"{device.id}: {device.type}"
                yield Hit(device.place, text, Subject(device.id, part=node), state=device.type)


@rule("error", explains=["fencing"], fix=MORE_TIME)
def fence_delay_too_long(site: Site) -> Hits:
    """A fence agent waits for as long as a fencing may take.

    Each fencing times out before the agent acts.

    Write pcmk_delay_base instead of delay, or type `crm_attribute -n stonith-timeout -v SECONDS`.
    Raise the device's own timeout: `crm_resource -r DEVICE -p LIMIT -v LONGER`.
    """
    for device in fencing.devices(site):
        for defect in fencing.too_slow(site, device):
            needed_s = defect.wait_s + 60
            seconds = f"{needed_s:.0f}"
            names: Names = {"SECONDS": seconds, "LIMIT": None}
            if parameter := fencing.own_timeout(site, device):
                names = {
                    "SECONDS": None,
                    "DEVICE": device.id,
                    "LIMIT": parameter,
                    "LONGER": seconds,
                }
            edits = partial(fencing_timeout, site, needed_s, device.id, parameter)
            yield Hit(defect.place, defect.text, Subject(device.id), names=names, edits=edits)


@rule("warning", "A guest stays down when the fence device refuses", fix=NEVER_GIVE_UP)
def fencing_gives_up(site: Site) -> Hits:
    """Pacemaker gives up a fencing after ten attempts or fewer.

    If a device refuses while it restarts, the attempts are used up quickly: after 26 s in the lab.
    Guests then stay down until the next recheck, by default for 15 minutes.

    Type `crm_attribute -n stonith-max-attempts -v INFINITY`. That needs Pacemaker 1.1.17 or later.
    """
    option = site.options["stonith-max-attempts"]
    if site.cib.whole and fencing.devices(site) and option.number <= 10:
        edits = partial(cluster_option, site, "stonith-max-attempts", "INFINITY")
        yield Hit(option.place, str(option), state=quotable(option.text), edits=edits)


@rule("error", fix=STARTUP_FENCING)
def startup_fencing_off(site: Site) -> Hits:
    """A node that was never seen is not fenced.

    A node that boots without its network starts resources that still run on the other one.

    Type `crm_attribute -n startup-fencing --delete`.
    """
    option = site.options["startup-fencing"]
    if option.off and fencing.is_on(site):
        yield Hit(
            option.place, str(option), edits=partial(cluster_option, site, "startup-fencing", "")
        )
