"""Fixtures of earlier releases."""

import warnings

import pytest

from quorate.errors import OldName


@pytest.fixture
def evidence() -> None:
    """Deprecated: each test of the cluster has its evidence collected."""
    warnings.warn("the fixture `evidence` does nothing; leave it out", OldName, stacklevel=1)
