"""Mistakes in the rings and timeouts of Corosync. See corosync.conf(5)."""

import re
from itertools import combinations

from quorate.site.names import node_named
from quorate.site.read.corosync import addresses, name_of
from quorate.site.rules.rule import Hits, meant, rule, shared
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


@rule("warning")
def corosync_key_misspelt(site: Site) -> Hits:
    """A key or a section of corosync.conf is misspelt.

    Corosync ignores it without a word, and uses its default.

    Write it as in `man corosync.conf`. The name of a section has no colon.
    """
    for within, entry in site.corosync.file.walk():
        known = KEYS.get(within.replace(":", ""), "").split()
        if entry.name not in known and (question := meant(entry.name, known)):
            yield entry.place, f"`{entry.name}{' {' * entry.is_section}`{question}"


@rule("warning")
def one_ring(site: Site) -> Hits:
    """Corosync has one ring.

    Unless that link is a bond over two switches, one cable or switch splits the cluster.

    Give each node a `ring1_addr` on another network.
    """
    if site.corosync.totem and site.corosync.rings == 1:
        yield site.corosync.totem.place, "1 ring"


@rule("warning")
def rings_on_one_network(site: Site) -> Hits:
    """Two rings seem to be on one network: their addresses differ only in the last number.

    They then fail together, and a node is fenced for one broken cable.

    Put each `ring1_addr` on a network, a card and a switch of its own.
    """
    for node in site.corosync.nodes:
        numeric = (one for one in addresses(node) if re.fullmatch(r"[\d.]+", one.value))
        for one, other in combinations(numeric, 2):
            if one.value.rpartition(".")[0] == other.value.rpartition(".")[0]:
                yield other.place, f"{one.value} and {other.value}"


@rule("error")
def ring_address_missing(site: Site) -> Hits:
    """A node has fewer rings than another one.

    Corosync 3 refuses the file when it starts next.

    Give each node an address on each ring: `ring1_addr: ADDRESS`.
    """
    most = max((len(addresses(node)) for node in site.corosync.nodes), default=0)
    yield from ((n.place, name_of(n)) for n in site.corosync.nodes if len(addresses(n)) < most)


@rule("error")
def nodes_share_address(site: Site) -> Hits:
    """Two nodes have one address or one id.

    What is meant for one node reaches the other: a ring, a live migration, an administrator's
    login.

    Give each node its own `nodeid` and `ring0_addr`, and its own line in /etc/hosts.
    """
    for source in site.files.of("hosts"):
        yield from shared(
            (found[1], node, place)
            for place, found in source.matches(r"([\da-f]*[.:][\da-f.:]+)\s+(.+)")
            for node in filter(None, (node_named(name, site.nodes) for name in found[2].split()))
        )
    yield from shared(
        (str(entry), node["name"].value or f"node {number}", entry.place)
        for number, node in enumerate(site.corosync.nodes, start=1)
        for entry in (*addresses(node), node["nodeid"])
    )


@rule("error")
def ring_on_loopback(site: Site) -> Hits:
    """A ring has an address of the loopback device.

    The node sees no other one, and forms a cluster of its own. Debian gives a machine's name the
    address 127.0.1.1.

    Write the node's real address in corosync.conf: `ring0_addr: ADDRESS`.
    """
    lines = (m[1] for hosts in site.files.of("hosts") for _, m in hosts.matches(r"127\S+\s+(.+)"))
    local = {"localhost", *(name for line in lines for name in line.split())}
    rings = [entry for node in site.corosync.nodes for entry in addresses(node)]
    for entry in rings or [one["bindnetaddr"] for one in site.corosync.totem.all("interface")]:
        if entry.value.startswith("127.") or entry.value in local:
            yield entry.place, str(entry)


@rule("warning", "A shorter token")
def token_short(site: Site) -> Hits:
    """The token is a second or shorter.

    A node that pauses, as under a snapshot, is dropped. With 1000 ms, a pause of 3 s took the guest
    of the other node out for 24 to 50 s in the lab.

    Remove `consensus` if it is there, and set `token: 3000`.
    """
    if site.corosync.token_ms <= 1000:
        yield site.corosync.totem["token"].place, f"{site.corosync.token_ms} ms"


@rule("warning")
def consensus_short(site: Site) -> Hits:
    """`consensus` is less than 1.2 times the token.

    After a loss, nodes may give up on each other before all have noticed it.

    Remove `consensus`: Corosync calculates it.
    """
    entry, token_ms = site.corosync.totem["consensus"], site.corosync.token_ms
    if entry and site.corosync.totem["token"] and 5 * entry.number(0) < 6 * token_ms:
        yield entry.place, f"{entry}, with a token of {token_ms} ms"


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
        yield entry.place, str(entry)
