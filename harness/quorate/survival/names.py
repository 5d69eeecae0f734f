"""Names as people write them: with or without a domain, in any case, with stray quotes."""

from __future__ import annotations

import re
from collections.abc import Collection
from itertools import takewhile

QUOTES = re.compile("['\"`\u2018\u2019\u201c\u201d\u201e\u2033]")


def node_named(name: str, nodes: Collection[str]) -> str:
    """Return the one node that a name stands for, or ""."""
    if name in nodes:
        return name
    wanted = name.lower()
    exact = [node for node in nodes if node.lower() == wanted]
    same_host = [node for node in nodes if _without_domain(node.lower()) == _without_domain(wanted)]
    if len(same_host) > 1:
        same_host = [node for node in same_host if node.lower().startswith(f"{wanted}.")]
    candidates = exact or same_host
    return candidates[0] if len(candidates) == 1 else ""


def _without_domain(name: str) -> str:
    """Return the host part of `name`. An IPv4 address stays whole."""
    return name.partition(".")[0] if name.strip("0123456789.") else name


def quotable(text: str) -> str:
    """Return the leading plain words of `text`, which are safe to show, and "…" for any rest.

    After a lost quote, the rest may be a secret.
    """
    words = text.split()
    names = [*takewhile(re.compile(r"[\w.,;:/+-]+").fullmatch, words)]
    return " ".join(names if names == words else [*names, "…"])
