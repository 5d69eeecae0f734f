"""What the tests of a node without quorum have in common."""

from datetime import timedelta

from quorate import expect_failed_stop as expect_failed_stop

LOST = timedelta(seconds=60)
"""A cluster with quorum would have fenced a lost node and started its guest by then."""
