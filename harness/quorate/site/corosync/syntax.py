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
LARGEST = {
    r"totem token_warning": 100,
    r"totem interface (ttl|knet_link_priority)|quorum (two_node|wait_for_all|auto_tie_breaker"
    r"|allow_downscale|last_man_standing|expected_votes_tracking)": 255,
    r"totem interface mcastport": 65535,
    r"totem (nodeid|threads|token(_coefficient|_retransmit)?|\w+_const|hold|(send_)?join|consensus"
    r"|merge|downcheck|window_size|max_messages|max_network_delay|heartbeat_failures_allowed"
    r"|netmtu|knet_(mtu|pmtud_interval|compression_threshold))"
    r"|totem interface ((link|ring)number|knet_p[io]ng_\w+)|nodelist node (nodeid|quorum_votes)"
    r"|quorum ((expected_)?votes|last_man_standing_window|device ((sync_)?timeout|votes))": 2**32
    - 1,
    r"totem config_version": 2**64 - 1,
}
"""The keys with a number."""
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
    """Yield each value that its key does not take."""
    for within, entry in corosync.file.walk():
        if not entry.is_section and (wanted := _wanted(f"{within} {entry.name}", entry)):
            yield entry.place, f"{entry.name} must be {wanted}"
    for entry in (one for node in corosync.nodes for one in addresses(node)):
        if has_wrong_address(entry):
            yield entry.place, f"{entry.name} must be a name or an address, without a netmask"


def _wanted(path: str, entry: Directive) -> str:
    """Return what a value must be, if it is not. Corosync takes quotes and `#` as part of it."""
    value = entry.written.partition(" ")[2] or entry.value
    alone = ", with no comment after it" if "#" in value else ""
    for largest in (most for keys, most in LARGEST.items() if re.fullmatch(keys, path)):
        if not re.fullmatch(r"\+?[0-9]{1,20}", value):
            return f"a number{alone}"
        if int(value) > largest:
            return f"{largest} or less"
    for choices in (words for keys, words in CHOICES.items() if re.fullmatch(keys, path)):
        is_any_case = re.search("facility|level|priority", path)
        if (value.lower() if is_any_case else value) not in choices.replace("|", "").split():
            return " or ".join(choices.partition("|")[0].split()) + alone
    is_short = TIMERS.fullmatch(path) and 0 < entry.number(0) < SHORTEST_MS
    return f"{SHORTEST_MS} ms or more" if is_short else ""


def contradictions(corosync: Corosync) -> Refusals:
    """Yield each value that does not fit the others."""
    totem, quorum = corosync.totem, corosync.quorum
    is_knet = totem["transport"].value == "knet"
    usual_hash = "none" if is_knet and totem["secauth"].value != "on" else "sha1"
    has_hash = (totem["crypto_hash"].value or usual_hash) != "none"
    if totem["crypto_cipher"].value not in ("", "none") and not has_hash:
        yield totem["crypto_cipher"].place, "crypto_cipher needs a crypto_hash, such as sha256"
    if totem and quorum and corosync.nodes and not totem["version"]:
        yield totem.place, "`version: 2` is missing"
    for node in corosync.nodes if is_knet else ():
        if node["ring0_addr"] and not 0 < node["nodeid"].number(bool(node["nodeid"])) < 2**16:
            yield node.place, "with knet, each node needs a nodeid from 1 to 65535"
        if node["ring1_addr"] and not node["name"]:
            yield node.place, "with several links, each node needs a name"
    for entry in (one["ttl"] for one in totem.all("interface")):
        if entry.number(1) != 1 and totem["transport"].value in ("knet", "udpu"):
            yield entry.place, "ttl must be 1, unless the transport is udp"
    yield from _timers(corosync)


def _timers(corosync: Corosync) -> Refusals:
    totem, tries = corosync.totem, corosync.totem["token_retransmits_before_loss_const"]
    between_ms = corosync.token_ms / ((tries.number(0) or 4) + 0.2)
    is_stated = totem["token"].number(0) >= SHORTEST_MS or (tries and not totem["token"])
    if is_stated and between_ms < SHORTEST_MS and not totem["token_retransmit"]:
        yield (tries or totem["token"]).place, f"the token must leave {SHORTEST_MS} ms for each try"
    if SHORTEST_MS <= corosync.consensus_ms < totem["join"].number(50):
        yield (totem["join"] or totem["consensus"]).place, "consensus must not be less than join"


def crowded_lines(source: Source) -> Refusals:
    """Yield each line with more than a brace may have. Corosync 2 ignores a comment after one."""
    is_knet = any(source.matches(r"transport: *knet"))
    for number, line in enumerate(map(str.strip, source.text.split("\n")), start=1):
        code = line.partition("#")[0].strip()
        if re.search("[{}]", code) and not re.fullmatch(
            r"[\w:]*\s*\{|\}", line if is_knet else code
        ):
            yield Place(source.name, number), "nothing may follow `{`, or share a line with `}`"
