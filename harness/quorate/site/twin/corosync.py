"""The corosync.conf of a twin: the site's timers and quorum, with the lab's addresses and key."""

import re
from collections.abc import Iterable, Iterator

from quorate.plan.names import HIGHEST_NODE_ID
from quorate.plan.plan import Plan
from quorate.plan.topology import Topology
from quorate.site import versions
from quorate.site.read.sections import Directive
from quorate.site.site import Site
from quorate.site.topology.topology import topology_of
from quorate.site.twin.notes import Notes
from quorate.site.twin.refusals import Refused

KEPT = {
    "totem": """token token_coefficient token_retransmit token_warning hold join send_join consensus
        token_retransmits_before_loss_const merge downcheck fail_recv_const seqno_unchanged_const
        max_network_delay window_size max_messages miss_count_const heartbeat_failures_allowed
        cancel_token_hold_on_retransmit crypto_cipher crypto_hash secauth link_mode
        knet_pmtud_interval block_unlisted_ips""",
    "interface": """knet_link_priority knet_ping_interval knet_ping_timeout knet_ping_precision
        knet_pong_count""",
    "quorum": """expected_votes two_node wait_for_all auto_tie_breaker auto_tie_breaker_node
        allow_downscale last_man_standing last_man_standing_window""",
    "device": "votes timeout sync_timeout",
    "net": "algorithm tie_breaker connect_timeout",
}
REPLACED = """version cluster_name transport interface key keyfile provider device net model host
    port tls ringnumber linknumber bindnetaddr mcastaddr mcastport broadcast member ttl
    ip_version"""


def corosync_of(site: Site, plan: Plan, notes: Notes) -> str:
    """Return the corosync.conf of `site` for the machines of `plan`."""
    nodes = []
    for node in plan.members:
        lines = [f"name: {node}", f"nodeid: {node.id}", f"quorum_votes: {node.votes}"]
        for number, network in enumerate(plan.corosync.rings):
            lines.append(f"ring{number}_addr: {node.addresses[network]}")
        nodes += section("node", lines)
    lines = [
        *section("totem", _totem_lines(site, plan, notes)),
        *section("nodelist", nodes),
        *section("quorum", _with_lab_node_ids(site, _quorum_lines(site, plan, notes), notes)),
        *section("logging", ["to_syslog: yes", "to_stderr: no"]),
    ]
    return "\n".join(lines) + "\n"


def section(name: str, lines: Iterable[str]) -> list[str]:
    """Return the lines of the section `name` of Corosync or DRBD: `lines`, indented, in braces."""
    return [f"{name} {{", *(f"    {line}" for line in lines), "}"]


def assumes_two_node(site: Site) -> bool:
    """Return whether the files leave open how one of two nodes keeps the quorum.

    Also if Pacemaker ignores the quorum: tests wait for a quorate survivor.
    """
    return len(site.nodes) == 2 and not site.corosync.quorum


def node_ids(topology: Topology) -> dict[int, int]:
    """Return each member's id in the lab. Corosync 2 made ids from addresses, too high for knet."""
    ids = sorted(node.id for node in topology.nodes.values())
    if ids and ids[-1] > HIGHEST_NODE_ID:
        return {node_id: rank for rank, node_id in enumerate(ids, 1)}
    return {node_id: node_id for node_id in ids}


def _with_lab_node_ids(site: Site, lines: Iterable[str], notes: Notes) -> Iterator[str]:
    """Yield the `lines` of the quorum section, with the lab's ids for its tie breakers."""
    ids = {str(old): str(new) for old, new in node_ids(topology_of(site, {})).items() if old != new}
    if ids:
        notes.replaced.add(
            "Node ids count from 1 in the same order, since yours are too high for knet"
        )
    for line in lines:
        names_ids = line.strip().startswith(("tie_breaker:", "auto_tie_breaker_node:"))
        yield " ".join(ids.get(word, word) for word in line.split(" ")) if names_ids else line


def _totem_lines(site: Site, plan: Plan, notes: Notes) -> Iterator[str]:
    """Yield the lines of the twin's totem section."""
    totem, rings = site.corosync.totem, len(plan.corosync.rings)
    real_transport = totem["transport"].value
    keys = totem["crypto_hash"] or totem["secauth"] or totem["crypto_cipher"]
    is_keyed = keys.value not in ("", "none", "off")
    transport = "udpu" if real_transport == "udpu" and not is_keyed and rings == 1 else "knet"
    is_old = () < versions.pacemaker(site) < (2,)
    if not totem:
        notes.replaced.add("The files have no corosync.conf, so one ring and defaults are assumed")
    elif real_transport != transport and (real_transport or is_old):
        notes.replaced.add("Corosync's transport is knet")
    yield from ("version: 2", f"cluster_name: {plan.corosync.cluster_name}")
    yield f"transport: {transport}"
    yield from (line for line in _copied_options(totem, notes) if line != "crypto_cipher: 3des")
    yield from _former_defaults(site, notes)
    for interface in totem.all("interface"):
        number = (interface["linknumber"] or interface["ringnumber"]).number(0)
        if (lines := [*_copied_options(interface, notes)]) and number < rings:
            yield from section("interface", [f"linknumber: {number}", *lines])


def _former_defaults(site: Site, notes: Notes) -> Iterator[str]:
    """Yield the totem lines that give Corosync 3 the token and crypto defaults of the site's own.

    Corosync 3.1 came out with Pacemaker 2.0.5.
    """
    totem, version = site.corosync.totem, versions.pacemaker(site)
    has_old_syntax = totem["rrp_mode"] or totem["interface"]["bindnetaddr"]
    if totem and not totem["token"]:
        if version < (2, 0, 5) and (version or has_old_syntax):
            notes.replaced.add("token: 1000 is written out, the default before Corosync 3.1")
            yield "token: 1000"
        elif version < (3,):
            notes.replaced.add("The token is 3000 ms; before Corosync 3.1 the default was 1000")
    cipher, digest = totem["crypto_cipher"].value, totem["crypto_hash"].value
    if cipher == "3des":
        notes.replaced.add("The cipher is aes256, because Corosync 3 lacks 3des")
        yield "crypto_cipher: aes256"
    if cipher not in ("", "none") and digest == "none":
        raise Refused(
            "Corosync does not start with a cipher but no hash; write crypto_hash: sha256"
        )
    if cipher not in ("", "none") and not digest:
        notes.replaced.add("crypto_hash: sha1 is written out, since Corosync 3 has no default")
        yield "crypto_hash: sha1"


def _quorum_lines(site: Site, plan: Plan, notes: Notes) -> Iterator[str]:
    """Yield the lines of the twin's quorum section, with its quorum device."""
    yield "provider: corosync_votequorum"
    yield from _copied_options(site.corosync.quorum, notes)
    if assumes_two_node(site):
        notes.replaced.add("The files show no quorum settings, so two_node is assumed")
        yield "two_node: 1"
    for server in plan.topology.qdevices.values():
        device = site.corosync.device
        notes.replaced.add("A quorum device on the clients' network", server.name)
        net = [f"host: {server.addresses['lan']}", *_copied_options(device["net"], notes)]
        yield from section(
            "device", ["model: net", *_copied_options(device, notes), *section("net", net)]
        )


def _copied_options(real_section: Directive, notes: Notes) -> Iterator[str]:
    """Yield the options of `real_section` that the twin keeps, and note the others."""
    names = KEPT.get(real_section.name.rstrip(":"), "").split()
    for option in real_section.entries:
        if option.name in names and re.fullmatch(r"\w+( \d+)*", option.value, re.ASCII):
            notes.own.add("Corosync", str(option))
            yield f"{option.name}: {option.value}"
        elif option.name not in REPLACED.split():
            notes.left_out.add("These options of corosync.conf are not copied", option.name)
