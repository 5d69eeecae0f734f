"""Rules of Corosync. `quorate check` uses them too, so this imports no library."""

CONSENSUS = 1.2
"""Corosync's consensus timeout as a multiple of the token (corosync.conf(5))."""


def has_quorum(votes: int, expected: int, *, wins_tie: bool = False) -> bool:
    """Return whether a partition has quorum. `two_node` or `auto_tie_breaker` let it win a tie."""
    return 2 * votes > expected or (wins_tie and 2 * votes == expected)
