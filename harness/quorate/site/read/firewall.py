"""Which rule of nftables drops a first packet. It reads `nft list ruleset`, and sends nothing.

Rules of iptables-nft, ufw and firewalld are in that list, too. A rule with a condition that is not
understood counts as one that does not match. `unread` names such rules.
"""

import re
from collections.abc import Iterator
from functools import lru_cache
from ipaddress import ip_address, ip_network
from typing import NamedTuple

TABLE = re.compile(r"(?ms)^table (\S+ \S+) \{$(.*?)^\}")
BLOCK = re.compile(r"(?ms)^\t(?:chain|set) (\S+) \{$(.*?)^\t\}")
HOOK = re.compile(r"type \w+ hook (\w+).*?(?:policy (\w+);)?$", re.MULTILINE)
KEYS = (
    r"ip6? [sd]addr|(?:tcp|udp|th) [sd]port|ct stat(?:e|us)|[io]if(?:name)?(?= [^m])"
    r"|meta (?:l4proto|nfproto)|ip protocol|ip6 nexthdr|icmp(?:v6)? type|fib daddr type"
)
CONDITION = re.compile(rf"({KEYS}) (!= )?(\{{[^}}]*\}}|\S+)")
MAP = re.compile(rf"({KEYS}) vmap \{{([^}}]*)\}}")
NO_CONDITION = re.compile(
    r"tcp flags (?:syn(?: / \S+)?|& \([^)]*\) == syn)(?!\S)|"
    r'counter(?: packets \d+ bytes \d+)?|comment ".*"|log(?: (?:prefix "[^"]*"|level \w+))*'
    r"|limit rate \d\S+(?: burst \d+ \w+)?"
)
TRANSLATED = re.compile(r"(?m)^add (chain|rule) (\S+ \S+) (\S+) (?:\{ )?(.*?)(?: \})?$")
"""A line of iptables-restore-translate."""
DECIDES = re.compile(r"\b(accept|drop|reject|jump|goto|return|queue|dnat|redirect)\b")
HARMLESS = re.compile(r"limit rate over|ct count over|tcp flags|frag-off|pkttype|fib .* missing")
"""Conditions for floods, broadcasts and forged packets. No ordinary client meets them."""
CLIENT_PORT = "50000"
DEEPEST = 16
"""The kernel's limit for jumps."""


class Packet(NamedTuple):
    """The first packet of a connection, or a ping."""

    source: str
    destination: str
    protocol: str
    """`tcp`, `udp` or `icmp`."""
    port: int = 0
    device: str = ""
    is_reply: bool = False
    """Whether the node's answer to it is meant."""

    @property
    def fields(self) -> dict[str, str]:
        """Its value for each key of a condition."""
        six = ":" in self.destination
        ip, icmp = ("ip6", "icmpv6") if six else ("ip", "icmp")
        protocol = "ipv6-icmp" if six and self.protocol == "icmp" else self.protocol
        own = {f"{icmp} type": "echo-request"} if self.protocol == "icmp" else {}
        ours, theirs, way = ("s", "d", "o") if self.is_reply else ("d", "s", "i")
        return own | {
            **dict.fromkeys((f"{protocol} {ours}port", f"th {ours}port"), str(self.port)),
            **dict.fromkeys((f"{protocol} {theirs}port", f"th {theirs}port"), CLIENT_PORT),
            **dict.fromkeys((f"{way}if", f"{way}ifname"), self.device),
            **dict.fromkeys(("meta l4proto", "ip6 nexthdr" if six else "ip protocol"), protocol),
            f"{ip} {theirs}addr": self.source,
            f"{ip} {ours}addr": self.destination,
            "fib daddr type": "unicast" if self.is_reply else "local",
            "meta nfproto": "ipv6" if six else "ipv4",
            "ct state": "established" if self.is_reply else "new",
        }


def dropped_by(ruleset: str, packet: Packet, hook: str = "input") -> str:
    """Return the rule or the policy that drops a packet, as the subject of a sentence; or ""."""
    return _judged(ruleset, packet, hook, [])


def stopped_by(ruleset: str, packet: Packet) -> str:
    """Return what drops a packet for the node itself, or the answer to it; or ""."""
    answer = packet._replace(is_reply=True)
    return dropped_by(ruleset, packet) or dropped_by(ruleset, answer, "output")


def unread(ruleset: str, packet: Packet) -> list[str]:
    """Return the rules that may decide on a packet or its answer, and are not understood."""
    found = list[str]()
    _judged(ruleset, packet, "input", found)
    _judged(ruleset, packet._replace(is_reply=True), "output", found)
    return found


def sources(ruleset: str) -> list[str]:
    """Return the addresses and networks that some rules name as a source."""
    named = [values for key, _, values in CONDITION.findall(ruleset) if key.endswith("saddr")]
    sets = dict(BLOCK.findall(ruleset))
    texts = (sets.get(one[1:], "") if one.startswith("@") else one for one in named)
    return [*dict.fromkeys(re.findall(r"[\da-f]*[.:][\da-f.:/]+", " ".join(texts)))]


@lru_cache(maxsize=16)
def _tables(ruleset: str) -> list[tuple[str, dict[str, str]]]:
    old: dict[str, dict[str, str]] = {}
    for _, table, chain, text in TRANSLATED.findall(ruleset):
        chains = old.setdefault(f"{table} of iptables", {})
        chains[chain] = f"{chains.get(chain, '')}{text.strip()}\n"
    own = [(name, dict(BLOCK.findall(text))) for name, text in TABLE.findall(ruleset)]
    return [*own, *old.items()]


def _judged(ruleset: str, packet: Packet, hook: str, skipped: list[str]) -> str:
    families = ("inet", "ip6" if ":" in packet.destination else "ip")
    hooks = ("postrouting" if packet.is_reply else "prerouting", hook)
    for name, blocks in _tables(ruleset):
        table = _Table(blocks, packet.fields, skipped)
        for chain, rules in blocks.items() if name.split()[0] in families else ():
            base = HOOK.search(rules)
            if not (base and base[1] in hooks):
                continue
            verdict, where, rule = table.walk(chain) or (base[2], chain, "")
            if verdict in ("drop", "reject"):
                what = f"the rule `{rule}` in" if rule else "the policy `drop` of"
                return f"{what} the chain {where} (table {name})"
    return ""


class _Table(NamedTuple):
    blocks: dict[str, str]
    """The text of each chain and each set."""
    fields: dict[str, str]
    skipped: list[str]
    """Gets the rules that are not understood."""

    def walk(self, chain: str, depth: int = 0) -> tuple[str, str, str] | None:
        """Return the verdict with its chain and its rule, or None if the chain returns."""
        for rule in _rules(self.blocks.get(chain, "") if depth < DEEPEST else ""):
            if not all(self._holds(*condition) for condition in CONDITION.findall(rule)):
                continue
            rest = CONDITION.sub("", rule).replace('xt target "REJECT"', "reject")
            match NO_CONDITION.sub("", rest).split():
                case ["accept" | "drop" | "reject" as verdict, *_]:
                    return verdict, chain, re.sub(r" packets \d+ bytes \d+", "", rule)
                case ["jump", other] if found := self.walk(other, depth + 1):
                    return found
                case ["goto", other]:
                    return self.walk(other, depth + 1)
                case ["return"]:
                    break
                case [first, *_] if first not in ("jump", "type") and DECIDES.search(rest):
                    self.skipped.extend([rule] * (not HARMLESS.search(rule)))
        return None

    def _holds(self, key: str, negated: str, values: str) -> bool:
        if values.startswith("@"):
            listed = re.findall(r"elements = (\{[^}]*\})", self.blocks.get(values[1:], ""))
            values = "".join(listed)
        has = self.fields.get(key)
        wanted = re.findall(r'[^\s{},"]+', values)
        return has is not None and any(_is_in(has, value) for value in wanted) != bool(negated)


def _rules(chain: str) -> Iterator[str]:
    """Yield each rule. A map of verdicts gives one for each of its entries."""
    # This old form of an answer would read as a condition.
    for rule in map(str.strip, re.sub(r"(with icmp\w*) type", r"\1", chain).splitlines()):
        if not (found := MAP.search(rule)):
            yield rule
            continue
        for entry in found[2].split(","):
            yield f"{rule[: found.start()]}{found[1]} {entry.strip().replace(' : ', ' ')}"


def _is_in(has: str, value: str) -> bool:
    """Return whether a value of nft covers another one: as a range, a network or a pattern."""
    low, _, high = value.partition("-")
    if has.isdecimal() and low.isdecimal() and high.isdecimal():
        return int(low) <= int(has) <= int(high)
    try:
        if high:
            return int(ip_address(low)) <= int(ip_address(has)) <= int(ip_address(high))
        return ip_address(has) in ip_network(value, strict=False)
    except ValueError:
        return has.startswith(value[:-1]) if value.endswith("*") else has == value
