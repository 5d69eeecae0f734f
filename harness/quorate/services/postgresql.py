"""PostgreSQL: a commit returns when its record in the write-ahead log is on the disk."""

import math
import re

import psycopg

from quorate.services.connection import LOGIN_REFUSED
from quorate.services.database import Cursor, Database
from quorate.services.guest_service import GREETING, PASSWORD, USER

CONFIGURATION = """\
listen_addresses = '0.0.0.0'
port = 5432
unix_socket_directories = ''
external_pid_file = '/dev/shm/postgresql.pid'
ssl = off
shared_buffers = 16MB
max_connections = 30
jit = off
autovacuum = off
max_logical_replication_workers = 0
# After a crash, the default syncs each of a thousand files, and each sync waits for DRBD's peer.
recovery_init_sync_method = syncfs
"""
AS_POSTGRES = "setpriv --reuid postgres --regid postgres --init-groups"
TABLES = f"""
CREATE USER {USER} PASSWORD '{PASSWORD}'
CREATE TABLE greeting AS SELECT '{GREETING}' AS words
CREATE TABLE ledger (id bigint GENERATED ALWAYS AS IDENTITY, entry text)
GRANT ALL ON greeting, ledger TO {USER}
"""
SETUP = f"""
cd /etc/postgresql/*/main
mv /etc/postgresql/lab.conf conf.d/
echo 'host postgres {USER} 0.0.0.0/0 trust' > pg_hba.conf
{AS_POSTGRES} /usr/lib/postgresql/*/bin/postgres --single -D "$PWD" -c exit_on_error=on \
<<END{TABLES}END
# The compiler for JIT would be a third of the image.
rm -rf /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/postgresql/*/lib/bitcode
"""
START = f"""
[ "$QUORATE_SYNC" = yes ] || set -- -c synchronous_commit=off -c wal_writer_delay=10s
{AS_POSTGRES} /usr/lib/postgresql/*/bin/postgres -D /etc/postgresql/*/main "$@" &
# On SIGTERM the server would wait for its clients to leave.
trap 'kill -INT $!; wait' TERM
wait
"""
DENIED = re.compile(r"authentication failed|no password supplied|pg_hba\.conf")
"""libpq gives no code for an error during the login."""


class Postgresql(Database):
    """The tables are in the database `postgres`."""

    kind, packages = "postgresql", ("postgresql",)
    files = {"/etc/postgresql/lab.conf": CONFIGURATION}
    setup, start = SETUP, START
    errors = (psycopg.Error,)
    protocol, port = "postgresql", 5432

    def _connect(self, password: str) -> Cursor:
        """Log in to PostgreSQL with `password`, and return a cursor with autocommit."""
        seconds = math.ceil(self.timeout_s)
        connection = psycopg.Connection[tuple[str]].connect(
            # Stated in full, so that no PG… variable of the user leads to another server.
            host=self.address,
            hostaddr="",
            port=self.port,
            dbname="postgres",
            user=USER,
            password=password or None,
            options="",
            sslmode="prefer",
            gssencmode="disable",
            autocommit=True,
            connect_timeout=seconds,
            keepalives_idle=seconds,
            keepalives_interval=seconds,
            tcp_user_timeout=seconds * 1000,
        )
        self.cleanup.callback(connection.close)
        return connection.cursor()

    def _problem(self, error: Exception) -> str:
        """Return `LOGIN_REFUSED`, or else the name of the class of `error`."""
        return LOGIN_REFUSED if DENIED.search(str(error)) else type(error).__name__
