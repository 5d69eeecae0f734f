"""The tables that the manual asks for in a user's VM."""

from quorate.services import mariadb, postgresql

from suites.checks.selftest.manual import sample


def statements(text):
    return text.replace("'CHOOSE ONE'", "'quorate'").replace(";", "").strip()


def test_the_manual_has_the_tables_that_the_labs_own_server_gets():
    assert statements(sample("own-vm-tables")) == statements(postgresql.TABLES)
    assert statements(sample("own-vm-mariadb")) == statements(mariadb.TABLES)
