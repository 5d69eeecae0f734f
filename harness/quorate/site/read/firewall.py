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
        """The packet's value for each key of nft's conditions, such as `tcp dport`."""
        is_ipv6 = ":" in self.destination
        ip, icmp = ("ip6", "icmpv6") if is_ipv6 else ("ip", "icmp")
        protocol = "ipv6-icmp" if is_ipv6 and self.protocol == "icmp" else self.protocol
        icmp_fields = {f"{icmp} type": "echo-request"} if self.protocol == "icmp" else {}
        ours, theirs, way = ("s", "d", "o") if self.is_reply else ("d", "s", "i")
        return icmp_fields | {
            **dict.fromkeys((f"{protocol} {ours}port", f"th {ours}port"), str(self.port)),
            **dict.fromkeys((f"{protocol} {theirs}port", f"th {theirs}port"), CLIENT_PORT),
            **dict.fromkeys((f"{way}if", f"{way}ifname"), self.device),
            **dict.fromkeys(
                ("meta l4proto", "ip6 nexthdr" if is_ipv6 else "ip protocol"), protocol
            ),
            f"{ip} {theirs}addr": self.source,
            f"{ip} {ours}addr": self.destination,
            "fib daddr type": "unicast" if self.is_reply else "local",
            "meta nfproto": "ipv6" if is_ipv6 else "ipv4",
            "ct state": "established" if self.is_reply else "new",
        }


def dropped_by(ruleset: str, packet: Packet, hook: str = "input") -> str:
    """Return the rule or policy of `ruleset` that drops `packet`, in words for a message; or ""."""
    return _find_drop(ruleset, packet, hook, [])


def stopped_by(ruleset: str, packet: Packet) -> str:
    """Return the rule or policy that drops `packet` on its way in, or its answer; or ""."""
    answer = packet._replace(is_reply=True)
    return dropped_by(ruleset, packet) or dropped_by(ruleset, answer, "output")


def unread(ruleset: str, packet: Packet) -> list[str]:
    """Return the rules that may decide on `packet` or its answer, and are not understood."""
    rules = list[str]()
    _find_drop(ruleset, packet, "input", rules)
    _find_drop(ruleset, packet._replace(is_reply=True), "output", rules)
    return rules


def sources(ruleset: str) -> list[str]:
    """Return the addresses and networks that the rules of `ruleset` name as a source."""
    named = [values for key, _, values in CONDITION.findall(ruleset) if key.endswith("saddr")]
    sets = dict(BLOCK.findall(ruleset))
    texts = (sets.get(value[1:], "") if value.startswith("@") else value for value in named)
    return [*dict.fromkeys(re.findall(r"[\da-f]*[.:][\da-f.:/]+", " ".join(texts)))]


@lru_cache(maxsize=16)
def _tables(ruleset: str) -> list[tuple[str, dict[str, str]]]:
    """Return each table of `ruleset` as its name and the text of each of its chains and sets."""
    iptables: dict[str, dict[str, str]] = {}
    for _, table, chain, text in TRANSLATED.findall(ruleset):
        chains = iptables.setdefault(f"{table} of iptables", {})
        chains[chain] = f"{chains.get(chain, '')}{text.strip()}\n"
    nftables = [(name, dict(BLOCK.findall(text))) for name, text in TABLE.findall(ruleset)]
    return [*nftables, *iptables.items()]


def _find_drop(ruleset: str, packet: Packet, hook: str, skipped: list[str]) -> str:
    """Return what drops `packet` at `hook`, or "".

    Rules that are not understood go to `skipped`.
    """
    families = ("inet", "ip6" if ":" in packet.destination else "ip")
    hooks = ("postrouting" if packet.is_reply else "prerouting", hook)
    for name, blocks in _tables(ruleset):
        if name.split()[0] not in families:
            continue
        table = _Table(blocks, packet.fields, skipped)
        for chain, rules in blocks.items():
            base = HOOK.search(rules)
            if not (base and base[1] in hooks):
                continue
            verdict, where, rule = table.walk(chain) or (base[2], chain, "")
            if verdict in ("drop", "reject"):
                what = f"the rule `{rule}` in" if rule else "the policy `drop` of"
                return f"{what} the chain {where} (table {name})"
    return ""


class _Table(NamedTuple):
    """One table of nftables, as it judges the packet with `fields`."""

    blocks: dict[str, str]
    """The text of each chain and each set."""
    fields: dict[str, str]
    skipped: list[str]
    """Gets the rules that are not understood."""

    def walk(self, chain: str, depth: int = 0) -> tuple[str, str, str] | None:
        """Run the packet through the rules of `chain`, and return the verdict.

        Return the verdict with its chain and rule, or None if the chain returns.
        """
        if depth >= DEEPEST:
            return None
        for rule in _rules(self.blocks.get(chain, "")):
            if not all(self._condition_holds(*condition) for condition in CONDITION.findall(rule)):
                continue
            rest = CONDITION.sub("", rule).replace('xt target "REJECT"', "reject")
            match NO_CONDITION.sub("", rest).split():
                case ["accept" | "drop" | "reject" as verdict, *_]:
                    return verdict, chain, re.sub(r" packets \d+ bytes \d+", "", rule)
                case ["jump", other] if result := self.walk(other, depth + 1):
                    return result
                case ["goto", other]:
                    return self.walk(other, depth + 1)
                case ["return"]:
                    break
                case [first, *_] if first not in ("jump", "type") and DECIDES.search(rest):
                    if not HARMLESS.search(rule):
                        self.skipped.append(rule)
        return None

    def _condition_holds(self, key: str, negated: str, values: str) -> bool:
        """Return whether the packet meets the condition `key [!=] values`."""
        if values.startswith("@"):
            listed = re.findall(r"elements = (\{[^}]*\})", self.blocks.get(values[1:], ""))
            values = "".join(listed)
        actual = self.fields.get(key)
        wanted = re.findall(r'[^\s{},"]+', values)
        if actual is None:
            return False
        is_listed = any(_is_covered(actual, value) for value in wanted)
        return not is_listed if negated else is_listed


def _rules(chain: str) -> Iterator[str]:
    """Yield each rule in the text of `chain`. A map of verdicts gives one for each entry."""
    # This old form of an answer would read as a condition.
    for rule in map(str.strip, re.sub(r"(with icmp\w*) type", r"\1", chain).splitlines()):
        if not (verdict_map := MAP.search(rule)):
            yield rule
            continue
        for entry in verdict_map[2].split(","):
            value_and_verdict = entry.strip().replace(" : ", " ")
            yield f"{rule[: verdict_map.start()]}{verdict_map[1]} {value_and_verdict}"


def _is_covered(actual: str, value: str) -> bool:
    """Return whether nft's `value`, also as a range, network or pattern, covers `actual`."""
    low, _, high = value.partition("-")
    if actual.isdecimal() and low.isdecimal() and high.isdecimal():
        return int(low) <= int(actual) <= int(high)
    try:
        if high:
            return int(ip_address(low)) <= int(ip_address(actual)) <= int(ip_address(high))
        return ip_address(actual) in ip_network(value, strict=False)
    except ValueError:
        return actual.startswith(value[:-1]) if value.endswith("*") else actual == value
