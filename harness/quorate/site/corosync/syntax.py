"""The lines that Corosync refuses.

`corosync -t` is not asked: it looks up the names in the file, and fails on any machine that is no
node. It also misses a wrong provider of the quorum, which Corosync refuses only when it starts.
"""

import re
from collections.abc import Iterator

from quorate.site.read.corosync import Corosync, addresses
from quorate.site.read.sections import Directive, has_wrong_address
from quorate.site.read.source import Place, Source

Refusals = Iterator[tuple[Place, str]]
MAX_32 = 2**32 - 1
LARGEST = {
    r"totem token_warning": 100,
    r"totem interface (ttl|knet_link_priority)|quorum (two_node|wait_for_all|auto_tie_breaker"
    r"|allow_downscale|last_man_standing|expected_votes_tracking)": 255,
    r"totem interface mcastport": 65535,
    r"totem (nodeid|threads|token(_coefficient|_retransmit)?|\w+_const|hold|(send_)?join|consensus"
    r"|merge|downcheck|window_size|max_messages|max_network_delay|heartbeat_failures_allowed"
    r"|netmtu|knet_(mtu|pmtud_interval|compression_threshold))"
    r"|totem interface ((link|ring)number|knet_p[io]ng_\w+)|nodelist node (nodeid|quorum_votes)"
    r"|quorum ((expected_)?votes|last_man_standing_window|device ((sync_)?timeout|votes))": MAX_32,
    r"totem config_version": 2**64 - 1,
}
"""The largest value of each key that takes a number."""
TIMERS = re.compile(r"totem (token(_retransmit)?|join|consensus|merge|downcheck|max_network_delay)")
SHORTEST_MS = 30
LOGGING = r"logging (logger_subsys |logging_daemon )?"
CHOICES = {
    "totem version": "2",
    "totem transport": "knet udp udpu iba",
    "totem crypto_cipher": "none aes256 aes192 aes128 3des",
    "totem crypto_hash": "none md5 sha1 sha256 sha384 sha512",
    "totem crypto_model": "nss openssl gcrypt",
    "totem knet_compression_model": "none zlib lz4 lz4hc lzo2 lzma bzip2 zstd",
    "totem link_mode": "passive active rr",
    "totem ip_version": "ipv4 ipv6 ipv4-6 ipv6-4",
    "totem interface knet_transport": "udp sctp",
    "quorum provider": "corosync_votequorum | corosync_ykd quorum_cman",
    "quorum device model": "net",
    "quorum device net algorithm": "ffsplit lms 2nodelms test",
    f"{LOGGING}to_(stderr|syslog|logfile)": "yes no | on off",
    f"{LOGGING}debug": "on off trace",
    "logging timestamp": "on off hires",
    "logging (fileline|function_name|blackbox)": "on off",
    f"{LOGGING}syslog_facility": "daemon local0 local1 local2 local3 local4 local5 local6 local7 |"
    " auth authpriv cron ftp kern lpr mail news security syslog user uucp",
    f"{LOGGING}(syslog_level|(syslog|logfile)_priority)": "emerg alert crit err warning notice info"
    " debug | error",
    "system qb_ipc_type": "native shm socket",
    "system (sched_rr|allow_knet_handle_fallback)": "yes no",
    "system move_to_root_cgroup": "yes no auto",
}
"""The values that Corosync 2 or 3 takes. Those after `|` are not advised."""


def wrong_values(corosync: Corosync) -> Refusals:
    """Yield the place and a message for each invalid value in corosync.conf."""
    for section, entry in corosync.file.walk():
        if not entry.is_section and (demand := _unmet_demand(f"{section} {entry.name}", entry)):
            yield entry.place, f"{entry.name} must be {demand}"
    for node in corosync.nodes:
        for entry in filter(has_wrong_address, addresses(node)):
            yield entry.place, f"{entry.name} must be a name or an address, without a netmask"


def _unmet_demand(path: str, entry: Directive) -> str:
    """Return what the value of `entry` must be and is not, as "a number"; or "".

    `path` has its sections and its key, as `totem token`.
    """
    value = entry.written.partition(" ")[2] or entry.value  # Corosync keeps quotes and `#` in it
    no_comment = ", with no comment after it" if "#" in value else ""
    for keys, largest in LARGEST.items():
        if not re.fullmatch(keys, path):
            continue
        if not re.fullmatch(r"\+?[0-9]{1,20}", value):
            return f"a number{no_comment}"
        if int(value) > largest:
            return f"{largest} or less"
    for keys, choices in CHOICES.items():
        if not re.fullmatch(keys, path):
            continue
        advised, _, tolerated = choices.partition("|")
        is_any_case = re.search("facility|level|priority", path)
        if (value.lower() if is_any_case else value) not in (*advised.split(), *tolerated.split()):
            return " or ".join(advised.split()) + no_comment
    is_short = TIMERS.fullmatch(path) and 0 < entry.number(0) < SHORTEST_MS
    return f"{SHORTEST_MS} ms or more" if is_short else ""


def contradictions(corosync: Corosync) -> Refusals:
    """Yield the place and a message for each setting of corosync.conf that contradicts another."""
    totem, quorum = corosync.totem, corosync.quorum
    is_knet = totem["transport"].value == "knet"
    usual_hash = "none" if is_knet and totem["secauth"].value != "on" else "sha1"
    has_hash = (totem["crypto_hash"].value or usual_hash) != "none"
    if totem["crypto_cipher"].value not in ("", "none") and not has_hash:
        yield totem["crypto_cipher"].place, "crypto_cipher needs a crypto_hash, such as sha256"
    if totem and quorum and corosync.nodes and not totem["version"]:
        yield totem.place, "`version: 2` is missing"
    if is_knet:
        yield from _nodes_refused_by_knet(corosync)
    for interface in totem.all("interface"):
        if interface["ttl"].number(1) != 1 and totem["transport"].value in ("knet", "udpu"):
            yield interface["ttl"].place, "ttl must be 1, unless the transport is udp"
    yield from _contradicting_timers(corosync)


def _nodes_refused_by_knet(corosync: Corosync) -> Refusals:
    """Yield the place and a message for each node that lacks the nodeid or name that knet needs."""
    for node in corosync.nodes:
        # `wrong_values` reports an id that is no number.
        has_valid_id = node["nodeid"] and 0 < node["nodeid"].number(1) < 2**16
        if node["ring0_addr"] and not has_valid_id:
            yield node.place, "with knet, each node needs a nodeid from 1 to 65535"
        if node["ring1_addr"] and not node["name"]:
            yield node.place, "with several links, each node needs a name"


def _contradicting_timers(corosync: Corosync) -> Refusals:
    """Yield a place and a message if the token is too short to resend, or consensus below join."""
    totem, tries = corosync.totem, corosync.totem["token_retransmits_before_loss_const"]
    between_ms = corosync.token_ms / ((tries.number(0) or 4) + 0.2)
    is_stated = totem["token"].number(0) >= SHORTEST_MS or (tries and not totem["token"])
    if is_stated and between_ms < SHORTEST_MS and not totem["token_retransmit"]:
        yield (tries or totem["token"]).place, f"the token must leave {SHORTEST_MS} ms for each try"
    if SHORTEST_MS <= corosync.consensus_ms < totem["join"].number(50):
        yield (totem["join"] or totem["consensus"]).place, "consensus must not be less than join"


def crowded_lines(source: Source) -> Refusals:
    """Yield each line that has more than a brace, or than a section's name and its brace."""
    is_knet = any(source.matches(r"transport: *knet"))
    for number, line in enumerate(map(str.strip, source.text.split("\n")), start=1):
        code = line.partition("#")[0].strip()
        parsed = line if is_knet else code  # Corosync 2 ignores a comment after a brace
        if re.search("[{}]", code) and not re.fullmatch(r"[\w:]*\s*\{|\}", parsed):
            yield Place(source.name, number), "nothing may follow `{`, or share a line with `}`"
