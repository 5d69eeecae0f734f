"""The tables that the manual asks for in a user's VM."""

from quorate.services.postgresql import TABLES

from suites.checks.selftest.manual import sample


def test_the_manual_has_the_tables_that_the_labs_own_server_gets():
    assert sample("own-vm-tables").replace(";", "").strip() == TABLES.strip()
