"""Mistakes in the rings and timeouts of Corosync. See corosync.conf(5)."""

import re
from functools import partial
from itertools import combinations

from quorate.site.edits.fix import Edits, FixLabel
from quorate.site.edits.node_files import corosync_key
from quorate.site.names import node_named
from quorate.site.read.corosync import addresses, name_of
from quorate.site.read.sections import Directive
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.rules.shared_values import Use, clashes
from quorate.site.rules.spelling import nearly, question
from quorate.site.site import Site

KEYS = {
    "": """totem nodelist quorum logging system resources nozzle qb uidgid service amf aisexec event
        compatibility""",
    "totem": """version nodeid threads token token_coefficient token_retransmit token_warning hold
        token_retransmits_before_loss_const join send_join consensus merge downcheck fail_recv_const
        seqno_unchanged_const max_network_delay window_size max_messages miss_count_const netmtu
        config_version ip_version ip_dscp crypto_model crypto_cipher crypto_hash crypto_type secauth
        heartbeat_failures_allowed transport cluster_name cluster_uuid keyfile key link_mode vsftype
        clear_node_high_bit block_unlisted_ips cancel_token_hold_on_retransmit interface
        rrp_mode""",
    "totem interface": "linknumber ringnumber bindnetaddr mcastaddr broadcast mcastport ttl member",
    "nodelist": "node",
    "nodelist node": "name nodeid quorum_votes " + " ".join(f"ring{n}_addr" for n in range(8)),
    "quorum": """provider expected_votes votes two_node wait_for_all auto_tie_breaker
        allow_downscale auto_tie_breaker_node last_man_standing last_man_standing_window
        expected_votes_tracking device""",
}
"""The keys of each section, in Corosync 1 to 3."""
LONGER_TOKEN = FixLabel(
    "Keep a node that pauses for up to 3 s", "A lost node is noticed after 6.6 s."
)
USUAL_CONSENSUS = FixLabel("Let Corosync calculate `consensus` from the token")


@rule("warning")
def corosync_key_misspelt(site: Site) -> Hits:
    """A key or a section of corosync.conf is misspelt.

    Corosync ignores it without a word, and uses its default.

    Write it as in `man corosync.conf`. The name of a section has no colon.
    """
    for section, entry in site.corosync.file.walk():
        known = KEYS.get(section.replace(":", ""), "").split()
        if entry.name not in known and (meant := nearly(entry.name, known)):
            written = f"{entry.name} {{" if entry.is_section else entry.name
            text = f"`{written}`{question(meant)}"
            yield Hit(entry.place, text, Subject(part=entry.name), meant=meant)


@rule("warning")
def one_ring(site: Site) -> Hits:
    """Corosync has one ring.

    Unless that link is a bond over two switches, one cable or switch splits the cluster.

    Give each node a `ring1_addr` on another network.
    """
    if site.corosync.totem and site.corosync.rings == 1:
        yield Hit(site.corosync.totem.place, "1 ring")


@rule("warning")
def rings_on_one_network(site: Site) -> Hits:
    """Two rings seem to be on one network: their addresses differ only in the last number.

    They then fail together, and a node is fenced for one broken cable.

    Put each `ring1_addr` on a network, a card and a switch of its own.
    """
    for node in site.corosync.nodes:
        numeric = (ring for ring in addresses(node) if re.fullmatch(r"[\d.]+", ring.value))
        for first, second in combinations(numeric, 2):
            if first.value.rpartition(".")[0] == second.value.rpartition(".")[0]:
                text = f"{first.value} and {second.value}"
                yield Hit(second.place, text, Subject(part=second.value))


@rule("error")
def ring_address_missing(site: Site) -> Hits:
    """A node has fewer rings than another one.

    Corosync 3 refuses the file when it starts next.

    Give each node an address on each ring: `ring1_addr: ADDRESS`.
    """
    most = max((len(addresses(node)) for node in site.corosync.nodes), default=0)
    for node in site.corosync.nodes:
        if len(addresses(node)) < most:
            yield Hit(node.place, name_of(node), Subject(node=name_of(node)))


@rule("error")
def nodes_share_address(site: Site) -> Hits:
    """Two nodes have one address or one id.

    What is meant for one node reaches the other: a ring, a live migration, an administrator's
    login.

    Give each node its own `nodeid` and `ring0_addr`, and its own line in /etc/hosts.
    """
    for source in site.files.of("hosts"):
        uses = []
        for place, line in source.matches(r"([\da-f]*[.:][\da-f.:]+)\s+(.+)"):
            nodes = (node_named(name, site.nodes) for name in line[2].split())
            uses += [Use(line[1], node, place, node=node) for node in nodes if node]
        yield from clashes(uses)
    uses = []
    for number, section in enumerate(site.corosync.nodes, start=1):
        name = section["name"].value
        for entry in (*addresses(section), section["nodeid"]):
            uses.append(Use(str(entry), name or f"node {number}", entry.place, node=name))
    yield from clashes(uses)


@rule("error")
def ring_on_loopback(site: Site) -> Hits:
    """A ring has an address of the loopback device.

    The node sees no other one, and forms a cluster of its own. Debian gives a machine's name the
    address 127.0.1.1.

    Write the node's real address in corosync.conf: `ring0_addr: ADDRESS`.
    """
    local_names = {"localhost"}
    for hosts in site.files.of("hosts"):
        for _, line in hosts.matches(r"127\S+\s+(.+)"):
            local_names.update(line[1].split())
    for entry in ring_entries(site):
        if entry.value.startswith("127.") or entry.value in local_names:
            node = entry.value if entry.value in site.nodes else ""
            yield Hit(entry.place, str(entry), Subject(node=node, part=entry.name))


def ring_entries(site: Site) -> list[Directive]:
    """Return the addresses of the nodes in corosync.conf, or else those of the networks."""
    of_nodes = [entry for node in site.corosync.nodes for entry in addresses(node)]
    return of_nodes or [ring["bindnetaddr"] for ring in site.corosync.totem.all("interface")]


@rule("warning", "A shorter token", fix=LONGER_TOKEN, proved_by=proofs.SHORT_FREEZE)
def token_short(site: Site) -> Hits:
    """The token is a second or shorter.

    A node that pauses, as under a snapshot, is dropped. With 1000 ms, a pause of 3 s took the guest
    of the other node out for 24 to 50 s in the lab.

    Remove `consensus` if it is there, and set `token: 3000`.
    """
    token_ms = site.corosync.token_ms
    if token_ms <= 1000:
        place = site.corosync.totem["token"].place
        yield Hit(
            place, f"{token_ms} ms", state=f"{token_ms}ms", edits=partial(_longer_token, site)
        )


def _longer_token(site: Site) -> Edits:
    """Yield the edits that set Corosync's token to 3000 ms, and remove a stated consensus."""
    if site.corosync.totem["consensus"]:
        yield from corosync_key(site, "totem", "consensus", "")
    yield from corosync_key(site, "totem", "token", 3000)


@rule("warning", fix=USUAL_CONSENSUS)
def consensus_short(site: Site) -> Hits:
    """`consensus` is less than 1.2 times the token.

    After a loss, nodes may give up on each other before all have noticed it.

    Remove `consensus`: Corosync calculates it.
    """
    consensus = site.corosync.totem["consensus"]
    token_ms = site.corosync.token_ms
    if consensus and site.corosync.totem["token"] and 5 * consensus.number(0) < 6 * token_ms:
        yield Hit(
            consensus.place,
            f"{consensus}, with a token of {token_ms} ms",
            state=f"{consensus.number(0)}ms",
            edits=partial(corosync_key, site, "totem", "consensus", ""),
        )


@rule("note")
def rings_without_key(site: Site) -> Hits:
    """Corosync's messages are not authenticated.

    Whoever reaches a ring can pose as a node, and so run commands as root.

    Change all nodes at once, or the cluster splits. Run corosync-keygen on one node, and copy
    /etc/corosync/authkey to the others. Stop what uses DLM, and type `crm_attribute -n
    maintenance-mode -v true`. Set `crypto_hash: sha256` and `crypto_cipher: aes256` (Corosync 3
    needs knet for it). Stop Pacemaker and Corosync on all nodes, and then start them. When all are
    online, type `crm_attribute -n maintenance-mode -v false`.
    """
    entry = site.corosync.totem["crypto_hash"] or site.corosync.totem["secauth"]
    if entry.value in ("none", "off"):
        yield Hit(entry.place, str(entry))
