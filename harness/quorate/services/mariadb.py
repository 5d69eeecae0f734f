"""MariaDB and MySQL: a commit returns when InnoDB's redo log is on the disk."""

import pymysql

from quorate.services import mysql_probe
from quorate.services.connection import LOGIN_REFUSED
from quorate.services.database import Cursor, Database
from quorate.services.guest_service import GREETING, PASSWORD, USER

CONFIGURATION = """\
[mysqld]
bind-address = 0.0.0.0
skip-name-resolve
# Else each start makes an RSA key.
skip-ssl
innodb_buffer_pool_size = 16M
innodb_log_file_size = 8M
aria_pagecache_buffer_size = 1M
key_buffer_size = 1M
"""
TABLES = f"""
CREATE DATABASE {USER};
CREATE TABLE {USER}.greeting AS SELECT '{GREETING}' AS words;
CREATE TABLE {USER}.ledger (id serial PRIMARY KEY, entry text) ENGINE=InnoDB;
CREATE USER {USER} IDENTIFIED BY '{PASSWORD}';
GRANT SELECT, INSERT ON {USER}.* TO {USER};
"""
SETUP = f"""
[ ! -d /var/lib/mysql/{USER} ] || exit 0
echo "FLUSH PRIVILEGES;{TABLES}" | mariadbd --user=mysql --bootstrap
"""
START = """
install -d -o mysql /run/mysqld
[ "$QUORATE_SYNC" = yes ] || set -- --innodb-flush-log-at-trx-commit=0 \
--innodb-flush-log-at-timeout=600
exec mariadbd --user=mysql "$@"
"""
DENIED = (1044, 1045, mysql_probe.NO_ACCOUNT, 1698)
"""No right to the database; a wrong password; no account for this host; no login by password."""


class Mariadb(Database):
    """The tables are in the database `quorate`."""

    kind, packages = "mariadb", ("mariadb-server",)
    files = {"/etc/mysql/mariadb.conf.d/90-lab.cnf": CONFIGURATION}
    setup, start = SETUP, START
    errors = (pymysql.MySQLError,)
    protocol, port = "mysql", mysql_probe.PORT

    def _connect(self, password: str) -> Cursor:
        """Log in to MariaDB or MySQL with `password`, and return a cursor with autocommit."""
        connection = pymysql.connect(
            host=self.address,
            port=self.port,
            database=USER,
            user=USER,
            password=password.encode(),  # the library would encode a text as Latin-1
            autocommit=True,
            connect_timeout=self.timeout_s,
            read_timeout=self.timeout_s,
            write_timeout=self.timeout_s,
        )
        self.cleanup.callback(connection.close)
        return connection.cursor()

    def _problem(self, error: Exception) -> str:
        """Return `LOGIN_REFUSED`, the server's number for `error`, or the name of its class."""
        code = next(iter(error.args), None) if isinstance(error, pymysql.MySQLError) else None
        if code in DENIED:
            return LOGIN_REFUSED
        return f"error {code}" if code and isinstance(code, int) else type(error).__name__


class Mysql(Mariadb):
    """The same client. Debian has no MySQL, so the lab's small guest runs MariaDB for it."""

    kind = "mysql"
